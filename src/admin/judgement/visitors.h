// Decides what the visitors of a route get. Real traffic is the first witness, and the balancer's
// own visit is the second. Health checks decide only if neither knows.
#pragma once

#include <cstdint>
#include <optional>

#include "admin/judgement/situation.h"

namespace scrimp::admin {

enum class VisitorVerdict : std::uint8_t { Unknown, Pages, VisitPage, Errors, VisitFails };

[[nodiscard]] VisitorVerdict judge_visitors(const RouteRow& route);

/// Returns true if failed requests are normal, because the backends speak only WebSocket.
[[nodiscard]] bool expects_errors(const RouteRow& route);

/// Whether nearly all requests of the last minute failed, and still do.
[[nodiscard]] bool fails_now(const std::optional<proxy::TrafficFigures>& traffic);
/// Whether a notable share of the requests of the last minute failed.
[[nodiscard]] bool fails_often(const std::optional<proxy::TrafficFigures>& traffic);

/// Explains why all or many requests of a site fail.
[[nodiscard]] Problem requests_problem(const Situation& situation, const RouteRow& route,
                                       bool do_all_fail);
/// Returns the problem of the first backend whose visits fail, if there is one.
[[nodiscard]] Problem visit_problem(const RouteRow& route);

}  // namespace scrimp::admin
