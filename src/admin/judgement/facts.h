// What a node knows of its cluster, its proxy and its own applications, as rows for a person. The
// views show them, and judgement.h judges them. Texts are printable ASCII; times are Unix seconds.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "problems/problem.h"
#include "proxy/generator/certificates.h"
#include "proxy/generator/traffic.h"
#include "proxy/rollout/view.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"
#include "service/routing/site_verdict.h"
#include "swim/types.h"

namespace scrimp::admin {

/// True if an operator has taken the application out of service.
[[nodiscard]] inline bool is_planned_state(service::Availability state) {
    return state == service::Availability::Draining || state == service::Availability::Maintenance;
}

[[nodiscard]] inline bool is_failing_state(service::Availability state) {
    return state == service::Availability::Unhealthy || state == service::Availability::Unavailable;
}

/// What a balancer has recently seen of one backend's responses (admin/reach/visit_watch.h).
struct VisitorEvidence {
    bool visitors_get_pages = false;
    bool visit_gets_page = false;  ///< The balancer's own visit.
    Problem visit_problem{};
    /// It serves visitors, but has never responded to GET. A crawler's errors are therefore normal.
    bool speaks_only_websocket = false;
    friend bool operator==(const VisitorEvidence&, const VisitorEvidence&) = default;

    [[nodiscard]] bool has_pages() const { return visitors_get_pages || visit_gets_page; }
};
using EvidenceSource = std::function<VisitorEvidence(const service::UpstreamStatus&)>;

/// One backend of an application.
struct UpstreamRow {
    std::string member_name{};
    std::string endpoint{};  ///< "10.0.0.7:8080".
    service::Availability state = service::Availability::Healthy;
    std::string reason{};  ///< Empty if healthy.
    bool in_rotation = true;
    int weight = 100;  ///< Relative to the others: of 100, or of up to 256 with a canary.
    std::optional<std::int64_t> since{};  ///< Start of that state.
    /// Other facts for the operator, such as a rule that keeps it in rotation.
    std::string note{};
    std::optional<proxy::TrafficFigures> traffic{};  ///< Nothing: there are no figures.
    bool is_outlier = false;  ///< It announces health, and this balancer has found otherwise.
    std::string device{};     ///< The `application-host` of an application on another device.
    bool is_tunnelled = false;
    bool is_machine_silent = false;  ///< Gossip suspects the machine, or has declared it dead.
    bool is_standby = false;
    bool is_reserve = false;  ///< See service::Fitness::is_reserve.
    bool is_damped = false;   ///< It has failed several times within minutes.
    VisitorEvidence evidence{};
    std::optional<service::Refusal> refusal{};  ///< See service::UpstreamStatus::refusal.
    friend bool operator==(const UpstreamRow&, const UpstreamRow&) = default;
};

struct RouteRow {
    std::string application{};
    std::uint16_t listen_port = 0;
    std::string protocol{};  ///< Between balancer and backend.
    std::vector<std::string> domains{};
    std::vector<std::string> paths{};  ///< Empty: the domains as a whole.
    /// When the first certificate for its domains expires; nothing if unknown.
    std::optional<std::int64_t> certified_until{};
    Problem certificate_fault{};  ///< Why a certificate file for its domains cannot be used.
    Problem certificate_gap{};    ///< See SiteCertificate::problem.
    /// The options of the application as the members of a JSON object; usually empty.
    std::string options{};
    std::vector<UpstreamRow> upstreams{};  ///< Includes those out of rotation.
    std::optional<proxy::TrafficFigures> traffic{};
    /// Whether the running proxy sends its requests to one of the upstreams in rotation.
    bool is_in_proxy = true;
    bool is_certificate_overdue = false;  ///< See proxy::is_overdue.
    /// Of OfflineRow::served: how many backends it had, the machine included; 0: not known.
    std::size_t backends_before = 0;
    friend bool operator==(const RouteRow&, const RouteRow&) = default;
    bool is_tls_stream = false;         ///< The proxy terminates TLS for this TCP site.
    bool passes_tls = false;            ///< The application has the certificate itself.
    std::vector<std::string> guards{};  ///< The keys of those that the running proxy applies.
    bool is_plain = false;              ///< Clients use no TLS.
    std::string login{};                ///< The application of its `forward-auth`, in lower case.
    bool has_open_part = false;         ///< Some requests need no login.
    /// The first name in the certificate that expires at `certified_until`.
    std::string certified_name{};
    std::string missing_standby{};        ///< The machine that was its standby, and is gone.
    std::uint32_t concurrency_limit = 0;  ///< 0 if it has none.
    bool has_cache = false;               ///< The running proxy caches one of its places.
    bool awaits_failback = false;         ///< Its standby may have newer data.
    bool has_lost_guards = false;         ///< It rejects all clients until the loss is accepted.
    bool has_guard_conflict = false;      ///< Its guards have no client in common.
    service::SiteVerdict verdict{};       ///< It refers to `upstreams`.
};

/// What a balancer has found wrong with an application of a backend.
struct FaultRow {
    std::string node{};  ///< The other node: on a balancer the backend, and vice versa.
    std::string application{};
    std::uint16_t application_port = 0;
    Problem problem{};  ///< As the balancer describes it.
    /// The code from service::reason, with which the backend describes the problem itself. It is
    /// empty if the balancer's proxy rejects the application.
    std::string reason{};
    bool is_blocked = false;  ///< No connection or no TLS handshake is possible.

    friend bool operator==(const FaultRow&, const FaultRow&) = default;
    friend auto operator<=>(const FaultRow& a, const FaultRow& b) {
        return std::tie(a.node, a.application, a.application_port, a.problem.cause) <=>
               std::tie(b.node, b.application, b.application_port, b.problem.cause);
    }
};

/// A site that no backend announces any more.
struct VacantRow {
    RouteRow route{};  ///< Without upstreams.
    std::string last_backend{};
    std::int64_t since = 0;
    std::optional<std::string> maintenance{};  ///< The reason, which may be empty.
    bool has_backend_left = false;             ///< `last_backend` is not a living member.
};

/// Places of an application that answer with 503, since no other application may serve them.
struct ClosedRow {
    std::string application{};
    std::uint16_t listen_port = 0;
    std::vector<std::string> places{};  ///< "shop.example/admin".
    std::string why{};
    std::optional<std::int64_t> since{};
    std::optional<std::int64_t> until{};  ///< When they open automatically, if ever.
    std::string release{};                ///< How to open them earlier, as text; may be empty.
};

struct RoutesView {
    std::int64_t now = 0;
    std::uint64_t revision = 0;
    std::vector<RouteRow> routes{};
    std::vector<service::Refusal> refusals{};
    std::vector<ClosedRow> closed{};
    std::vector<VacantRow> vacant{};
};

struct MemberRow {
    std::string name{};
    std::string address{};  ///< "10.0.0.7:9999".
    service::Role role = service::Role::Unknown;
    swim::State state = swim::State::Alive;
    std::uint32_t incarnation = 0;
    std::int64_t since = 0;        ///< Start of that state.
    std::size_t applications = 0;  ///< Number of announced applications.
    bool self = false;
};

/// A machine that is gone without having left the cluster in order.
struct OfflineRow {
    std::string name{};
    std::string address{};  ///< "10.0.0.7:9999".
    service::Role role = service::Role::Unknown;
    std::int64_t since = 0;
    /// The applications that it served, as far as this node knew them. They have no upstreams.
    std::vector<RouteRow> served{};
    /// How many living members had its role, itself included; 0: not known.
    std::size_t peers_before = 0;
    /// Its sites have as many backends as before. If none are known: its role has as many members.
    bool is_replaced = false;
    friend bool operator==(const OfflineRow&, const OfflineRow&) = default;
};

struct MembersView {
    std::int64_t now = 0;
    std::vector<MemberRow> members{};
    std::vector<OfflineRow> offline{};  ///< None of them is alive in `members`.
};

/// An application of the current table that is not rolled out.
struct LeftOutRow {
    std::string application{};
    std::uint16_t listen_port = 0;
    std::string nodes{};  ///< The nodes that serve it.
    std::string reason{};
    proxy::FailureCause cause{};
    std::string balancer{};  ///< The node whose proxy rejects the application.
};

/// The state of the rollout on a balancer.
struct RolloutStatus {
    proxy::Phase phase = proxy::Phase::Idle;
    std::string generation{};    ///< The one that the proxy serves; empty: unknown.
    std::uint64_t revision = 0;  ///< Of the table that is served.
    std::uint64_t latest = 0;    ///< Of the latest table.
    std::uint64_t reloads = 0;
    std::size_t old_workers = 0;
    std::string waits_for{};  ///< Why the latest table is delayed; usually empty.
    std::string pinned{};     ///< The generation that an operator pinned; else empty.
    std::string failure{};    ///< Why the last rollout failed; else empty.
    bool unheard = false;     ///< The proxy does not answer.
    std::vector<LeftOutRow> left_out{};
    proxy::FailureCause cause{};  ///< Classifies `failure`.
    std::string balancer{};       ///< The name of this node.
};

/// A certificate that the proxy may present to clients.
struct CertificateRow {
    std::string name{};  ///< Of its files; empty: the certificate of tls-chain-location.
    std::vector<std::string> domains{};
    std::string fingerprint{};
    std::int64_t not_after = 0;
    std::int64_t not_before = 0;
    std::string renewal_fault{};  ///< Of an automatic one that is overdue.

    [[nodiscard]] bool is_overdue(std::int64_t now) const {
        return proxy::is_overdue(not_before, not_after, now);
    }
};

/// A domain whose certificate the balancer cannot order yet.
struct WaitingCertificate {
    std::string domain{};
    std::string reason{};
    std::int64_t next_try = 0;
};

/// On a backend: an application of its own that gets no traffic, or soon will not. On a balancer:
/// what its operator has taken out of service there.
struct WithheldRow {
    std::string application{};  ///< Empty: all applications of the node.
    service::Availability state = service::Availability::Healthy;
    std::string reason{};
    std::string node{};  ///< The backend; on a balancer only.
};

/// An application on the backend that serves it.
struct OwnApplication {
    std::string name{};
    std::uint16_t listen_port = 0;
    std::uint16_t application_port = 0;
    std::string protocol{};
    std::vector<std::string> domains{};
    service::Availability state = service::Availability::Healthy;
    std::string reason{};    ///< Empty if healthy.
    std::int64_t since = 0;  ///< Start of that state.
    std::string check{};     ///< "tcp", "http", "grpc", "exec"; empty: no health check.
    /// The result of the latest check: "well" or a failure. Empty: no check has ended yet.
    std::string found{};
    std::chrono::milliseconds took{};  ///< Duration of that check.
    std::string hindrance{};           ///< Why a later check could not run; usually empty.
    int weight = 0;
    int configured_weight = 0;          ///< Differs from `weight` if an operator has changed it.
    std::vector<std::string> guards{};  ///< The keys of those that it announces.
    std::string device{};  ///< Its `application-host`, unless that is a loopback address.
    bool is_standby = false;
    std::vector<std::string> paths{};  ///< Empty if it serves its domains as a whole.
    bool is_plain = false;             ///< It has the option `plain-http`.
};

}  // namespace scrimp::admin
