// The state of the cluster and of this node on one screen: GET /v1/status and `scrimplb status`.
//
// The problems come first, each with its sites and its fix (problems.h). The other sites and the
// figures of the node follow. The node is degraded while it has an error or a warning.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/http/http.h"
#include "admin/judgement/entrance.h"
#include "admin/judgement/facts.h"
#include "admin/judgement/judgement.h"
#include "admin/judgement/tunnel.h"
#include "admin/views/event_log.h"

namespace scrimp::admin {

/// Totals of the applications that a balancer routes.
struct TrafficStatus {
    std::size_t applications = 0;
    std::size_t upstreams = 0;
    std::size_t in_rotation = 0;
    std::size_t serving = 0;  ///< Those that answer; see Site::serving.
    std::size_t refusals = 0;
    std::uint64_t revision = 0;
    std::vector<ClosedRow> closed{};
};

struct StatusView {
    std::string version{};
    std::string node_name{};
    service::Role role = service::Role::Unknown;
    std::int64_t now = 0;  ///< Unix seconds, like all times here.
    std::int64_t started = 0;
    std::string address{};  ///< Where other members reach this node; empty until it is known.
    std::size_t alive = 0;
    std::size_t suspect = 0;
    std::size_t applications = 0;  ///< Our own, on a backend.
    std::vector<WithheldRow> withheld{};
    std::optional<TrafficStatus> traffic{};
    std::optional<RolloutStatus> rollout{};
    std::vector<CertificateRow> certificates{};
    std::vector<WaitingCertificate> waiting_certificates{};
    std::vector<EntranceRow> entrance{};
    std::string published{};  ///< "published at TIME", or why publishing fails; may be empty.
    bool is_published = false;
    std::string gossip{};  ///< What follows from missing encryption; else empty.
    Judgement judged{};
    /// The latest warnings of the log, newest first. Most have passed, or are in `judged` too.
    std::vector<Event> lately{};
    std::optional<TunnelStatus> tunnel{};
};

[[nodiscard]] std::string status_json(const StatusView& view);
[[nodiscard]] std::string status_text(const StatusView& view);

// Whether the node is ready for traffic: GET /readyz, for other balancers, orchestrators and
// monitoring, without a token. So the reasons contain no names.

/// The facts that decide it.
struct ReadinessView {
    bool is_balancer = false;
    bool is_stopping = false;
    std::size_t alive = 0;   ///< Members including this node; 0: it has not joined a cluster yet.
    bool is_served = false;  ///< On a balancer: the proxy has confirmed a configuration.
    std::size_t applications = 0;  ///< Our own, on a backend.
    std::size_t taken_out = 0;     ///< Those of them that drain or are in maintenance.
    bool is_proxy_silent = false;
    bool is_all_refused = false;  ///< There are routes, and the proxy has accepted none.
};

/// Why the node is not ready, a sentence each; empty if it is.
[[nodiscard]] std::vector<std::string> why_not_ready(const ReadinessView& view);

/// 200, or 503 with the reasons: as JSON if `Accept` asks for it, else as text.
[[nodiscard]] Response readiness_page(const Request& request, const ReadinessView& view);

/// Always 200. A response proves that the event loop runs.
[[nodiscard]] Response health_page(const Request& request);

}  // namespace scrimp::admin
