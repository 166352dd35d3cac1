// Decides the options of a route whose backends disagree. site_guards.h then decides its guards.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <vector>

#include "service/routing/allotment.h"

namespace scrimp::service {

/// The options that most backends announce win, then those in force, then the first in sort order.
/// Standbys vote only if there is no regular backend.
class OptionVote {
  public:
    explicit OptionVote(const RouteGroup& group);
    OptionVote(const OptionVote&) = delete;
    OptionVote& operator=(const OptionVote&) = delete;

    /// Returns the group's application with the winning options.
    [[nodiscard]] const Application& site() const { return site_; }
    /// Returns the backends' options, the winner first. It is empty if no vote was needed.
    [[nodiscard]] std::span<const Options* const> ranked() const { return ranked_; }

  private:
    Application site_;
    std::map<Options, std::size_t> votes_;
    std::vector<const Options*> ranked_;
};

/// Sets what `routed` takes from single backends: its port, and its folder or socket.
void set_target(Application& routed, const RouteGroup& group);

}  // namespace scrimp::service
