// Probes the ports of backends that the cluster suspects. A dead backend loses its traffic before
// the cluster has agreed on its death, and a running one keeps it although its agent is dead.
//
// A guard (panic threshold) keeps upstreams in rotation if too many would go at once, since then
// the balancer itself may be cut off. An open port is no identity, though: the guard keeps no
// member whose agent is proven absent, since another machine may have its address.
//
// Cost: none without suspicions, else O(ports of the suspects) a call, at most ports_max each.
// Forged suspicions cause at most one connection a second to each member. A silent host costs one
// connection at a time, every second at first, every 8 s in the end.
// Source: our own. The guard follows Eureka's self-preservation and Envoy's panic threshold, but
// neither of these ends by itself.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/endpoint.h"
#include "base/machine.h"
#include "swim/types.h"

namespace scrimp::service {

struct Members;

struct UpstreamMonitorConfig {
    /// How long a member keeps its traffic if its agent is dead but its port answers. An upgrade or
    /// a restart after a crash takes less. Zero: the member goes when the cluster declares it dead.
    Duration agent_grace = std::chrono::seconds{30};
    /// In percent of all upstreams. With 100, the guard holds only if all would go.
    int unavailable_share_max = 50;
    friend bool operator==(const UpstreamMonitorConfig&, const UpstreamMonitorConfig&) = default;
};

/// The guard adds up losses within this time. It is longer than a cluster takes to agree on a
/// death.
inline constexpr Duration loss_window = std::chrono::seconds{30};

/// How long a guarded host must be silent before it can count as gone. Network repairs, switch
/// restarts and passing overload take seconds.
inline constexpr Duration guard_hold = std::chrono::seconds{10};
/// How long a silent host is kept if its applications answer nowhere, while other hosts do. Keeping
/// it costs a connection now and then; dropping it gains little, since users get an error either
/// way.
inline constexpr Duration guard_patience = std::chrono::minutes{5};

/// How long the agent of a host that has returned may take to rejoin. The sides of a divided
/// network need a minute; an agent that takes longer belongs to another cluster.
inline constexpr Duration rejoin_patience = std::chrono::minutes{2};

enum class PortAnswer : std::uint8_t { Open, Refused, Unreachable, Silent };

/// Try to connect, and pass the result to handle_probed().
struct ProbePort {
    std::string member_name;
    Endpoint endpoint;
    /// Goes before all waiting probes: the suspicion is new, so the host may be dying now.
    bool is_urgent = false;
    bool is_of_agent = false;  ///< The gossip port, not that of an application.
    friend bool operator==(const ProbePort&, const ProbePort&) = default;
};
/// For Registry::handle_event.
struct PassEvent {
    swim::MemberEvent event;
};
/// The upstream gets no more traffic, unless `stays` says why it does. If `reason` is empty, the
/// upstream responds, and only `stays` is shown.
struct UpstreamDown {
    std::string member_name;
    Endpoint endpoint;
    std::string reason;
    std::string stays;
    friend bool operator==(const UpstreamDown&, const UpstreamDown&) = default;
};
struct UpstreamUp {
    std::string member_name;
    Endpoint endpoint;
    friend bool operator==(const UpstreamUp&, const UpstreamUp&) = default;
};
/// The guard starts or stops holding upstreams.
struct GuardTurned {
    bool holds = false;
    friend bool operator==(const GuardTurned&, const GuardTurned&) = default;
};
using UpstreamMonitorAction =
    std::variant<ProbePort, PassEvent, UpstreamDown, UpstreamUp, GuardTurned>;

class UpstreamMonitor {
  public:
    /// Reads the registry but never changes it. The caller applies the actions to the registry, in
    /// order, before the next call.
    /// `may_be_restarting` tells whether a member's node is stopping for a restart.
    UpstreamMonitor(UpstreamMonitorConfig config, const Members& members,
                    std::function<bool(const std::string&)> may_be_restarting)
        : config_(config), members_(members), may_be_restarting_(std::move(may_be_restarting)) {}

    /// Takes events of other members. The registry gets them only as PassEvent.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// The member's agent did not answer a ping; the cluster does not suspect it yet.
    void handle_doubt(Instant now, const std::string& member_name);
    void handle_probed(Instant now, const ProbePort& probe, PortAnswer answer);
    void set_config(Instant now, const UpstreamMonitorConfig& config);
    /// Our own node leaves the cluster and rejoins. All suspicions are dropped.
    void handle_blackout(Instant now);
    /// Also call this after Registry::handle_forgotten. A dead member that is forgotten loses its
    /// routes at once, even if the guard or `agent_grace` would keep them.
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<UpstreamMonitorAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    /// Whether the cluster has lost the member, but the registry still has its applications. The
    /// name is escaped, as in UpstreamStatus.
    [[nodiscard]] bool keeps_offline(const std::string& shown_name) const;
    /// Whether the guard holds upstreams in rotation.
    [[nodiscard]] bool guards() const { return guards_; }
    /// How many upstreams the guard holds.
    [[nodiscard]] std::size_t guarded() const { return guards_ ? lost_ : 0; }

  private:
    struct Port {
        std::optional<PortAnswer> answer{};
        int silences = 0;  ///< In a row.
        Instant silent_since{};
        bool is_probed = false;
        Instant probed_at = Instant::min();
        Instant probe_at{};
        Duration pause{};
    };
    struct Verdict {
        std::string reason;
        std::string stays;
        friend bool operator==(const Verdict&, const Verdict&) = default;
    };
    /// A member whose ports are probed.
    struct Suspect {
        bool doubted = true;  ///< Since the latest probe.
        bool suspected = false;
        std::optional<swim::MemberEvent> death{};  ///< Not yet passed to the registry.
        Instant died_at{};
        bool is_new = true;                      ///< Not probed yet.
        std::optional<Instant> silent_since{};   ///< The whole host.
        Instant probe_host_at{};                 ///< The next probe of a silent host.
        Instant silent_at{};                     ///< Start of the latest probe without an answer.
        std::optional<Instant> others_answer{};  ///< Since when its applications answer elsewhere.
        bool given_up = false;                   ///< The host is proven to be gone.
        /// When a port that was lost answered again, while the agent was missing.
        std::optional<Instant> returned_at{};
        Endpoint agent_endpoint{};  ///< Known once the member is suspected or dead.
        Port agent{};
        std::map<Endpoint, Port> ports;
        std::map<Endpoint, Verdict> reported;  ///< Passed to the registry.
    };

    Suspect* open(Instant now, const std::string& name, bool all_ports, bool is_dead = false);
    [[nodiscard]] bool has_only_udp(const std::string& name) const;
    [[nodiscard]] std::vector<Endpoint> probed_endpoints(const std::string& name) const;
    void widen(Instant now, Suspect& suspect, const std::string& name);
    void probe_others(Instant now);
    void probe_ports(Instant now, const std::string& name, Suspect& suspect);
    [[nodiscard]] static Port* next_port(Instant now, Suspect& suspect);
    void probe_agent(Instant now, const std::string& name, Suspect& suspect);
    static void note_agent(Instant now, Port& agent, PortAnswer answer);
    void note_silence(Instant now, Suspect& suspect, Port& port);
    void note_answer(Instant now, const ProbePort& probe, PortAnswer answer);
    [[nodiscard]] static bool is_over(Instant now, const Suspect& suspect);
    void close(const std::string& name);
    [[nodiscard]] static bool is_silent(const Suspect& suspect);
    [[nodiscard]] static bool has(const Suspect& suspect, PortAnswer answer);
    [[nodiscard]] static bool is_unclear(const Suspect& suspect);
    [[nodiscard]] static bool awaits_agent(const Suspect& suspect);
    [[nodiscard]] bool may_be_another(Instant now, const Suspect& suspect) const;
    [[nodiscard]] bool is_past_grace(Instant now, const Suspect& suspect) const;
    [[nodiscard]] static bool is_hung(Instant now, const Port& port);
    [[nodiscard]] std::size_t blind_count(Instant now, const std::string& name,
                                          const Suspect& suspect) const;
    void weigh(Instant now, const std::string& name, Suspect& suspect);
    [[nodiscard]] bool is_proven(Instant now, const Suspect& suspect) const;
    void turn_guard(Instant now);
    void rebuild_verdicts(Instant now);
    void report_verdicts(Instant now, const std::string& name, Suspect& suspect);
    [[nodiscard]] std::map<Endpoint, Verdict> verdicts_on(Instant now, const std::string& name,
                                                          const Suspect& suspect) const;
    [[nodiscard]] bool is_forgotten(const std::string& name, const Suspect& suspect) const;
    [[nodiscard]] bool may_go(Instant now, const std::string& name, const Suspect& suspect) const;

    UpstreamMonitorConfig config_;
    const Members& members_;
    std::function<bool(const std::string&)> may_be_restarting_;
    std::map<std::string, Suspect> suspects_;
    std::deque<std::pair<Instant, std::size_t>> released_;  ///< Dropped upstreams: when, how many.
    std::optional<Instant> probed_others_at_;
    std::string probed_up_to_;  ///< The last member probed in that round.
    /// When an upstream of each application last answered, within guard_patience.
    std::map<std::string, Instant> answered_;
    Instant answered_at_ = Instant::min();  ///< The latest answer of any upstream.
    Instant answering_since_{};             ///< Start of the answers without a gap.
    bool guards_ = false;
    std::size_t lost_ = 0;
    ActionQueue<UpstreamMonitorAction> actions_;
};
static_assert(Machine<UpstreamMonitor>);

}  // namespace scrimp::service
