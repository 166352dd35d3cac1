// What a balancer has observed of its upstreams: which do not answer, which are new, and which fail
// too often. choose() then decides which of them get traffic.
//
// A finding is about one address and port and holds until the opposite is found. It overrides an
// announced health, but not an operator's maintenance or drain.
//
// Damping follows that of BGP routes (RFC 2439). Each failure adds a penalty, which halves with
// every half-life. An upstream is held back from penalty_suppress until penalty_reuse: four
// failures within about a minute cost a little more than one minute. Leaving, draining and
// maintenance cost nothing. The penalty outlives the member, so that a process that crashes at
// every start is damped too.
//
// Cost: none for upstreams that never fail. Limits: 4,096 members, with applications_max
// applications, ports and findings each. Beyond them, members that are gone and failed least are
// dropped first.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/time.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"
#include "service/members/announced_backend.h"
#include "service/members/refusal.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

// Chooses which backends of an application get traffic.
//
// Healthy backends do. A backend that failed repeatedly is held back while its penalty lasts,
// unless no other is healthy. If no backend is healthy, those that might still answer are tried:
// first checks under way, failed checks, no answer to this balancer. Draining backends and those in
// maintenance never get traffic: an operator took them out and may have switched them off.

/// What to do if no backend of an application is healthy.
enum class OnAllUnhealthy : std::uint8_t {
    All,   ///< Try those that might answer: failed checks can be wrong.
    None,  ///< The proxy answers with an error.
};

inline constexpr std::uint8_t whole_percent = 100;

/// What the choice knows of one backend.
struct Fitness {
    Availability state = Availability::Healthy;
    bool damped = false;
    std::uint8_t start_percent = whole_percent;  ///< Of its weight, during slow start.
    /// A deployment is restarting it, and the proxy can make requests wait until it is back.
    bool can_hold = false;
    bool is_restarting = false;  ///< Prospect::Restarting (failovers.h).
    /// It gets no requests: it is a standby while the primaries serve, or the reverse.
    bool is_reserve = false;
    bool is_slow = false;  ///< Its checks time out, but it counts as healthy (overload.h).
    /// It has not been checked yet, or has had no time to show that it is only slow.
    bool is_unproven = false;
};

/// Which group of backends gets the traffic, best first.
enum class Choice : std::uint8_t { Fit, Slow, Damped, Hold, FailOpen, None };
[[nodiscard]] Choice choose(std::span<const Fitness> candidates, OnAllUnhealthy policy);
/// Whether the backend belongs to the chosen group.
[[nodiscard]] bool is_chosen(const Fitness& candidate, Choice choice);

struct RotationConfig {
    OnAllUnhealthy on_all_unhealthy = OnAllUnhealthy::All;
    Duration slow_start = Duration::zero();                 ///< Zero: full weight at once.
    Duration damping_half_life = std::chrono::seconds{60};  ///< Zero: no damping.
    bool ejects_outliers = true;                            ///< See outliers.h.
    /// How long a primary must be healthy before it takes over from its standby again.
    Duration failback_delay = std::chrono::seconds{60};
    friend bool operator==(const RotationConfig&, const RotationConfig&) = default;
};

/// The penalty of one failure, the unit of the numbers below.
inline constexpr double penalty_of_failure = 1.0;
/// The penalty decays between failures, so three in quick succession stay below this. The fourth
/// exceeds it.
inline constexpr double penalty_suppress = 3.0;
/// One half-life after penalty_suppress.
inline constexpr double penalty_reuse = 1.5;
/// Limits the time for which an upstream is held back to two half-lives.
inline constexpr double penalty_max = 6.0;

struct Finding {
    Condition condition;  ///< Unavailable with a reason; Healthy if only `stays` matters.
    /// Why the upstream gets traffic all the same; empty if it gets none.
    std::string stays{};
    Instant since{};
    friend bool operator==(const Finding&, const Finding&) = default;
};

/// An application's folded name, and where one of its backends listens.
using InstanceKey = std::pair<std::string, Endpoint>;
/// What service/upstreams/outliers.h has found. It counts only against an announced health.
using OutlierFindings = std::map<InstanceKey, Finding>;

struct Observation {
    const Finding* finding = nullptr;  ///< Null: nothing was found.
    const Finding* outlier = nullptr;
    Instant damped_until = Instant::min();
    std::uint8_t start_percent = whole_percent;
    Instant changed_at = Instant::min();
};

class UpstreamHistory {
  public:
    explicit UpstreamHistory(RotationConfig config) : config_(config) {}
    void set_config(const RotationConfig& config) { config_ = config; }
    [[nodiscard]] const RotationConfig& config() const { return config_; }

    /// This and note_available() return whether anything changed. `member` is the unescaped name.
    /// An empty `reason` means that the upstream answers. `is_failure`: the upstream is announced
    /// as healthy, so the finding adds a penalty.
    bool note_unavailable(Instant now, const std::string& member, const Endpoint& endpoint,
                          std::string_view reason, std::string_view stays, bool is_failure = true);
    bool note_available(Instant now, const std::string& member, const Endpoint& endpoint);
    /// Returns whether anything changed.
    bool set_outliers(const OutlierFindings& findings);
    /// The member joined after this balancer had started.
    void note_newcomer(Instant now, const std::string& member);
    /// The member announces another condition of the application.
    void note_change(Instant now, const std::string& member, const std::string& application,
                     Availability before, Availability after);
    /// Removes the penalty for failed checks of an application that was only slow.
    void forgive(const std::string& member, const std::string& application, std::uint16_t port);
    /// The cluster has declared the member dead.
    void note_failed(Instant now, const std::string& member);
    /// The member has another address, so findings no longer apply.
    void drop_findings(const std::string& member);
    /// The member is gone. Drops its findings and keeps its penalties.
    void note_gone(const std::string& member);

    [[nodiscard]] Observation observe(Instant now, const std::string& member,
                                      const std::string& application,
                                      const Endpoint& endpoint) const;
    /// Drops history that no longer matters, and findings of members that are gone. `announced`
    /// returns what a member announces, or null if the member is not known.
    void prune(Instant now,
               const std::function<const Announcement*(const std::string& member)>& announced);
    /// How many members have a history.
    [[nodiscard]] std::size_t size() const { return members_.size(); }
    /// When observe() returns something else without a new note: the end of a damping, or a step of
    /// a slow start.
    [[nodiscard]] Instant next_change(Instant now) const;

  private:
    struct FlapPenalty {
        Instant changed_at = Instant::min();
        Instant entered_at = Instant::min();
        Instant damped_until = Instant::min();
        double penalty = 0;  ///< As of penalised_at.
        Instant penalised_at{};
    };
    /// The history of one member, its applications and its ports.
    struct MemberTracks {
        FlapPenalty whole;
        std::map<std::string, FlapPenalty> applications;
        std::map<std::uint16_t, FlapPenalty> ports;
        std::map<Endpoint, Finding> findings;
        bool gone = false;
    };

    MemberTracks& tracks_of(Instant now, const std::string& member);
    template <class Key>
    FlapPenalty& track_of(Instant now, std::map<Key, FlapPenalty>& tracks, const Key& key) const;
    void make_room(Instant now);
    void drop_tracks(Instant now, MemberTracks& tracks, const Announcement* announcement) const;
    [[nodiscard]] double worst_penalty(Instant now, const MemberTracks& tracks) const;
    [[nodiscard]] bool matters(Instant now, const FlapPenalty& track) const;
    void penalise(Instant now, FlapPenalty& track) const;
    [[nodiscard]] double penalty_at(Instant now, const FlapPenalty& track) const;
    [[nodiscard]] std::uint8_t start_percent_at(Instant now, Instant entered_at) const;
    template <class Visit>
    static void for_each(const MemberTracks& tracks, Visit visit);

    RotationConfig config_;
    std::map<std::string, MemberTracks> members_;
    OutlierFindings outliers_;
};

// The status of each upstream, for display.

/// One backend of one route, whether it gets traffic or not. A backend whose application has no
/// route has one status, too.
struct UpstreamStatus {
    /// As the backend announces it. Never null. The pointers are valid as long as the plan.
    const Application* application = nullptr;
    const Application* routed = nullptr;  ///< As it is routed; null if it has no route.
    std::string member_name{};            ///< Escaped where it is not printable ASCII.
    Endpoint endpoint{};                  ///< The member's address with the application's port.
    Condition condition{};                ///< As announced, or as the balancer found it.
    bool in_rotation = false;
    std::uint16_t weight = 0;  ///< 1 to weight_max in rotation, relative to the others; else 0.
    Instant since{};           ///< When the condition began, as far as known.
    std::string source{};      ///< As BackendView::source.
    /// Why the upstream is held back, kept, or tried though unhealthy. Mostly empty.
    std::string note{};
    /// When what the note describes ends; `never` if that is unknown.
    Instant until = never;
    bool is_outlier = false;        ///< The condition is one of OutlierFindings.
    bool is_reserve = false;        ///< See Fitness::is_reserve.
    bool is_damped = false;         ///< It has failed several times within minutes.
    std::string missing_standby{};  ///< The member that was the application's standby, and is gone.
    bool awaits_failback = false;   ///< The application's standby may have newer data.
    /// Of this application, or else of the member's whole announcement. Null if there is none.
    const Refusal* refusal = nullptr;

    [[nodiscard]] const Application& shown() const { return routed ? *routed : *application; }
};

/// An operator's drain or maintenance comes first, then the balancer's finding, then what is
/// announced.
[[nodiscard]] const Condition& condition_that_counts(const Condition& announced,
                                                     const Observation& seen);
/// The input to choose() for one upstream.
[[nodiscard]] Fitness fitness_of(Instant now, const Condition& announced, const Observation& seen);

/// All announced applications, sorted by application, then by member.
[[nodiscard]] std::vector<UpstreamStatus> upstream_statuses(
    Instant now, const std::map<std::string, AnnouncedBackend>& announcers,
    const UpstreamHistory& history, const RoutingTable& table);

}  // namespace scrimp::service
