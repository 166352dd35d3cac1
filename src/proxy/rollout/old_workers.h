// When a reload waits for the workers of earlier reloads.
//
// Each generation is a copy of the proxy, and constant churn with endless connections would fill
// the memory. So changes slow down once old workers have half of the memory that would be free
// without them. A removal of an upstream slows down only at twice as many generations. If a reload
// still does not fit into memory afterwards, the oldest workers are ended. A ban waits on instead,
// because it must not close the connections of others.
#pragma once

#include <string>

#include "base/time.h"
#include "proxy/rollout/rollout.h"
#include "proxy/rollout/view.h"

namespace scrimp::proxy::rollout {

/// What a change does, as far as that shortens its wait.
struct WaitingChange {
    bool removes = false;    ///< It removes an upstream, or changes a site's options or guards.
    bool adds_site = false;  ///< It gives a backend to a site that has none.
    bool only_bans = false;  ///< It changes nothing but the bans.
};

/// Whether old workers exist, and too little memory is free for another reload.
[[nodiscard]] bool lacks_memory(const OldWorkers& workers);

/// Overdue workers stay only while all old workers need less than a tenth of the memory.
[[nodiscard]] bool must_end_overdue(const OldWorkers& workers);

/// Whether a change that has `waited` so long waits on.
[[nodiscard]] bool must_wait_for(const OldWorkers& workers, const RolloutConfig& config,
                                 WaitingChange change, Duration waited);

/// What such a change waits for, as RolloutView::waits_for.
[[nodiscard]] std::string wait_in_words(const OldWorkers& workers);

}  // namespace scrimp::proxy::rollout
