// Finds backends that announce health but do not serve this balancer's visitors, as a Machine.
//
//   a new upstream ──────────────► probe: connection, TLS handshake
//   its requests fail or hang ───► probe: connection, TLS handshake, answer to a GET
//   the probe fails, or all its requests do while those of a sibling succeed ─► an outlier
//
// A request that times out or that its client abandons only leads to a probe: it may be a long
// poll, a slow page, or deliberate. An upstream that serves is never probed again. A probe requests
// only `/`, and not after a refusal, because an application may lock its owner out after many.
//
// An outlier loses its traffic only while a sibling answers, and never more than half of an
// application's upstreams do. One that cannot be connected to is back with the first probe that
// succeeds. Others are tried again after a time that grows with each ejection.
// Source: Envoy's outlier detection; the probes are our own.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "base/endpoint.h"
#include "base/machine.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

/// Requests that a proxy has sent to one upstream.
struct RequestOutcomes {
    std::uint64_t answered = 0;  ///< With a status below 500.
    std::uint64_t failed = 0;
    std::uint64_t unanswered = 0;   ///< Timed out, abandoned by the client, or still waiting.
    bool is_sample = false;         ///< The proxy reports each failure, and few of the others.
    std::uint64_t pages = 0;        ///< Those of `answered` that are neither redirects nor errors.
    std::uint64_t upgrades = 0;     ///< Those of `answered` with status 101.
    bool may_have_written = false;  ///< Only reported if TrafficSource::reports_writes.
    bool has_early_hints = false;   ///< The proxy has taken status 103 for the final one.
};

enum class ProbeStep : std::uint8_t { Connection, Handshake, Answer };

/// Run the steps in order, and pass the first failure to handle_probed().
struct ProbeUpstream {
    InstanceKey instance;
    std::string host;  ///< For the handshake and the request.
    bool with_handshake = false;
    std::string path{};  ///< Of a GET; empty: no request.
    /// The routed application, whose headers the request has.
    std::optional<Application> application{};
};
/// Returns the probe with all steps that the upstream's protocol allows. It must be routed.
[[nodiscard]] ProbeUpstream probe_of(const UpstreamStatus& status);
struct ProbeFailure {
    ProbeStep step;
    std::string reason;  ///< As in Condition.
};

inline constexpr Duration probe_answer_longest = std::chrono::seconds{10};
inline constexpr Duration ejection_step = std::chrono::seconds{30};
inline constexpr Duration ejection_longest = std::chrono::minutes{5};
/// Failed requests in a row that make an outlier.
inline constexpr std::uint64_t outlier_failures = 5;

class Outliers {
  public:
    /// Without ejection, outliers are reported and keep their traffic.
    void set_ejection(Instant now, bool is_on);
    /// Takes RoutingPlan::upstreams.
    void set_upstreams(Instant now, std::span<const UpstreamStatus> statuses);
    void handle_requests(Instant now, const InstanceKey& instance, const RequestOutcomes& outcomes);
    void handle_probed(Instant now, const ProbeUpstream& probe,
                       const std::optional<ProbeFailure>& failure);
    /// The upstream has rejected a probe's GET. It gets no further one until a visitor gets a page.
    void handle_rejection(const InstanceKey& instance) { rejecting_.insert(instance); }
    [[nodiscard]] bool has_rejected(const InstanceKey& instance) const {
        return rejecting_.contains(instance);
    }
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<ProbeUpstream> poll_action() { return probes_.take(); }
    [[nodiscard]] Instant next_deadline() const;

    /// For UpstreamHistory::set_outliers().
    [[nodiscard]] const OutlierFindings& findings() const { return findings_; }

  private:
    /// Requests since the last one that was answered.
    struct Streak {
        RequestOutcomes outcomes{};
        Instant began{};
        [[nodiscard]] bool is_empty() const { return outcomes.failed + outcomes.unanswered == 0; }
    };
    struct Watched {
        ProbeUpstream probe;  ///< With all steps that its protocol allows.
        Streak streak{};
        Instant answered_at = Instant::min();  ///< A visitor's request.
        Instant failed_at = Instant::min();
        Instant passed_at = Instant::min();  ///< A probe with a request.
        Instant probe_at = never;
        Instant probed_at = Instant::min();
        Duration pause{};
        bool is_probed = false;
        bool is_reached = false;   ///< The latest probe got as far as it had to.
        bool is_compared = false;  ///< The next probe has a request, for a sibling's sake.
        bool missed_once = false;
        std::optional<ProbeFailure> fault{};
        Instant out_until = Instant::min();  ///< Instant::min(): it has its traffic.
        int ejections = 0;
        Instant ejected_at = Instant::min();
    };
    using Upstreams = std::map<InstanceKey, Watched>;

    [[nodiscard]] std::ranges::subrange<Upstreams::iterator> pool_of(
        const std::string& application);
    void schedule(Watched& watched, Instant at);
    [[nodiscard]] std::optional<ProbeFailure> fault_of(Instant now, Watched& watched,
                                                       const std::optional<ProbeFailure>& failure);
    [[nodiscard]] bool has_answering_sibling(Instant now, const Watched& watched);
    void eject(Instant now, Watched& watched);
    void judge_pool(Instant now, const std::string& application);

    Upstreams upstreams_;
    std::set<std::pair<Instant, InstanceKey>> due_;
    std::set<InstanceKey> rejecting_;
    OutlierFindings findings_;
    ActionQueue<ProbeUpstream> probes_;
    std::size_t running_ = 0;
    Instant may_probe_at_{};
    bool ejects_ = true;
};
static_assert(Machine<Outliers>);

}  // namespace scrimp::service
