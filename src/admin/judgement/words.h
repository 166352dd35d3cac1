// The states of upstreams, members and certificates as parts of a sentence.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "service/application/conditions.h"
#include "swim/types.h"

namespace scrimp::admin {

/// Adds the time since `since` before any final full stop: "b7 is offline (2 h)."
[[nodiscard]] std::string with_age(std::string text, std::int64_t now,
                                   std::optional<std::int64_t> since);

/// The meaning of a code, with its details: "it answers with an unexpected status (503)".
/// An operator's text stays unchanged.
[[nodiscard]] std::string reason_words(std::string_view reason);
/// An upstream that is not healthy: "its health check fails: no answer in time".
[[nodiscard]] std::string state_words(service::Availability state, std::string_view reason);
/// A member: "alive", "suspected: other machines get no answer from it" …
[[nodiscard]] std::string member_words(swim::State state);
/// "other machines get no answer from it"; empty if it is alive.
[[nodiscard]] std::string member_state_meaning(swim::State state);
/// ", 5% of a full share"; empty for a full share.
[[nodiscard]] std::string share_words(const RouteRow& route, const UpstreamRow& upstream);
/// What `scrimplb release` takes to forget the site. A path may have the name of the site around
/// it, whose guards must stay.
[[nodiscard]] std::string release_subject(const RouteRow& site);

/// "its last backend, b1, has gone; `scrimplb release admin` …; open by itself in 2 days".
[[nodiscard]] std::string closed_words(const ClosedRow& row, std::int64_t now);
/// "expires in 12 days", "has expired: clients refuse it".
[[nodiscard]] std::string certificate_words(std::int64_t not_after, std::int64_t now);

}  // namespace scrimp::admin
