// Codes, states and refusals as sentences: what is wrong, and what to do about it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "service/application/conditions.h"
#include "swim/types.h"

namespace scrimp::admin {

/// A fault and its remedy, without full stops. Both are free of ages, so that equal facts give
/// equal texts.
struct Notice {
    std::string reason{};
    std::string remedy{};  ///< In the imperative; may be empty.
    friend bool operator==(const Notice&, const Notice&) = default;
};
/// "REASON; REMEDY".
[[nodiscard]] std::string notice_text(const Notice& notice);
/// The notice of such a text: what follows the last semicolon is the remedy.
[[nodiscard]] Notice notice_of(std::string_view text);

/// An upstream that is neither healthy nor out as planned: "nothing listens at 10.0.0.7:8080 on
/// b1"; "start shop on b1".
[[nodiscard]] Notice upstream_fault(const std::string& application, const UpstreamRow& upstream);
/// An upstream that drains or is in maintenance.
[[nodiscard]] Notice planned_notice(const std::string& application, const UpstreamRow& upstream);
/// The one of these two that fits an upstream that is not healthy.
[[nodiscard]] Notice upstream_notice(const std::string& application, const UpstreamRow& upstream);
[[nodiscard]] Notice refusal_notice(const RefusalRow& refusal);
/// The same on the backend; `member_name` is the balancer's.
[[nodiscard]] Notice own_refusal_notice(const RefusalRow& refusal);
[[nodiscard]] Notice left_out_notice(const LeftOutRow& out, const std::string& proxy);
[[nodiscard]] Notice vacant_notice(const VacantRow& site, bool is_offline);
/// Why the running proxy lacks a site that has healthy backends.
[[nodiscard]] Notice unserved_notice(const std::string& proxy, const RolloutStatus& rollout);
/// `proxy`: "nginx"; empty: not known.
[[nodiscard]] Notice silent_proxy(const std::string& proxy);
[[nodiscard]] Notice offline_notice(const std::string& machine);

/// The meaning of a code, with the code itself for reference: "no answer in time (Target.Timeout)".
/// An operator's text stays unchanged.
[[nodiscard]] std::string reason_words(std::string_view reason);
/// An upstream that is not healthy: "its health check fails: no answer in time (Target.Timeout)".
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
