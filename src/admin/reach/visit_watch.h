// Collects what visitors get from each backend, and decides when the balancer visits one itself.
//
// A backend is visited when it enters the rotation, then every minute, and sooner if its health
// check or its visitors fail. A status is a failure only if the site has responded better before
// (baseline.h), so an API with 404 at "/" raises no alarm.
//
// An application may count the requests that it refuses, and lock its owner out. A refusal is
// therefore stored in the baseline, and replaces all further visits to that target until the owner
// deploys or tests the site. A target that has never responded is visited less and less often.
//
// For a cached site, the visits also tell a slow backend from one that hangs or fails. A visit that
// takes far longer than the previous one is reported at once, so that a probe can confirm the hang.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/notifier.h"
#include "admin/reach/baseline.h"
#include "admin/reach/site_visit.h"
#include "service/sites/site_caches.h"
#include "service/upstreams/outliers.h"

namespace scrimp::admin {

inline constexpr Duration visit_interval = std::chrono::minutes{1};
/// The interval while something fails. A visitor's page also counts as evidence for this long.
inline constexpr Duration urgent_visit_interval = std::chrono::seconds{10};

struct DueVisit {
    service::InstanceKey instance;
    std::string member_name;
    int refusal = 0;  ///< If set, send no request, and pass this status to handle_result().
};

/// A visit to a cached site that is overdue, or that has received its response after all.
struct LateVisit {
    service::InstanceKey instance;
    service::RequestOutcomes outcome;
};

class VisitWatch {
  public:
    /// `baseline` must outlive this object. The sites of `alerted`, from the previous run, are
    /// visited first, so that they are not reported as up without a visit.
    explicit VisitWatch(Baseline& baseline, OpenAlerts alerted = {})
        : baseline_(baseline), alerted_(std::move(alerted)) {}

    void set_upstreams(Instant now, std::span<const service::UpstreamStatus> statuses);
    void handle_requests(Instant now, const service::InstanceKey& instance,
                         const service::RequestOutcomes& outcomes);
    /// Each visit must be followed by a call of handle_result().
    [[nodiscard]] std::optional<DueVisit> next_visit(Instant now);
    void handle_result(Instant now, const service::InstanceKey& instance,
                       const VisitResult& result);
    /// Visits the application's targets again if they have refused a visit or never responded.
    void resume(Instant now, const std::string& application);
    /// Returns true if the target has ever responded to a visit. Returns nothing until a visit has
    /// ended.
    [[nodiscard]] std::optional<bool> has_responded(const service::InstanceKey& instance) const;
    /// Returns true if the target's visits get no response, and no target of its application has
    /// ever given one. That is normal for a server that speaks only WebSocket.
    [[nodiscard]] bool ignores_get(const service::InstanceKey& instance) const;
    /// Pass each to Outliers::handle_requests().
    [[nodiscard]] std::vector<LateVisit> take_late_visits(Instant now);
    /// Returns when to call next_visit(), take_late_visits() and take_change() again.
    [[nodiscard]] Instant next_deadline() const;
    /// Returns true if the evidence about a failing backend, or findings(), may have changed since
    /// the last call.
    [[nodiscard]] bool take_change(Instant now);

    [[nodiscard]] VisitorEvidence evidence(Instant now,
                                           const service::UpstreamStatus& status) const;
    [[nodiscard]] const service::VisitFindings& findings() const { return findings_; }

  private:
    struct Subject {
        std::string application{};
        std::string member_name{};
        service::Condition condition{};
        bool is_wanted = false;
        bool is_running = false;
        bool is_outdated = false;  ///< The condition has changed during the running visit.
        bool has_cache = false;
        bool is_overdue = false;  ///< The running visit.
        bool is_replay = false;   ///< A stored refusal replaces the running visit.
        std::optional<bool> has_responded{};
        Duration silent_pause{};  ///< Between the visits to a target that ignores GET.
        Instant refused_at = Instant::min();
        Instant due = never;
        Instant began_at{};
        std::optional<Duration> usual_time{};  ///< Of the latest visit without a server error.
        Instant visited_at = Instant::min();
        Instant visit_page_at = Instant::min();
        Instant visitor_page_at = Instant::min();
        double page_share = 0;  ///< Among the latest `responses`.
        double responses = 0;
        std::uint64_t pages_since_failure = 0;
        int failures = 0;
        int misses = 0;  ///< Visits in a row that could not be made.
        service::Shared<Problem> problem{};
    };
    /// The visits that wait, and the earliest time for the next one.
    struct Queue {
        Duration pause;
        std::set<std::pair<Instant, service::InstanceKey>> due{};
        Instant paid_until = Instant::min() + std::chrono::hours{1};

        [[nodiscard]] Instant next_at() const;
    };

    void schedule(const service::InstanceKey& instance, Subject& subject, Instant at,
                  bool is_urgent);
    static void handle_condition(Subject& subject, const service::Condition& condition);
    [[nodiscard]] Problem failure_of(Instant now, const service::InstanceKey& instance,
                                     const Subject& subject, const VisitResult& result);
    void set_finding(Instant now, const service::InstanceKey& instance,
                     std::optional<service::VisitFinding> finding);
    void time_visit(Instant now, const service::InstanceKey& instance, Subject& subject,
                    const VisitResult& result);
    void note_refusal(Instant now, const service::InstanceKey& instance, Subject& subject,
                      const VisitResult& result);
    void watch_evidence(Instant now, const Subject& subject);

    [[nodiscard]] bool was_alerted(const service::Application& application) const;

    Baseline& baseline_;
    OpenAlerts alerted_;
    std::map<service::InstanceKey, Subject> subjects_;
    /// The routine and the urgent visits. The pauses limit the CPU time with many sites.
    std::array<Queue, 2> queues_{Queue{std::chrono::seconds{3}},
                                 Queue{std::chrono::milliseconds{200}}};
    service::VisitFindings findings_;
    std::map<service::InstanceKey, Instant> overdue_at_;  ///< Of running visits.
    std::vector<LateVisit> late_;
    std::size_t running_ = 0;
    Instant change_at_ = never;
    Instant changes_until_ = Instant::min();
};

}  // namespace scrimp::admin
