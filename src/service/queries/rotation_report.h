// What a balancer reports to a backend about its applications, and the turns that it grants for
// deployments. The messages are calls (calls.h) with the topic rotation_topic.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "service/table/lockouts.h"
#include "service/upstreams/upstream_history.h"
#include "text/struct_fields.h"

namespace scrimp::service {

inline constexpr const char* rotation_topic = "rotation";

/// What a deployment asks for beside the report.
enum class TurnWish : std::uint8_t {
    None,     ///< It is no deployment.
    Wait,     ///< It waits for another balancer's grant first.
    Take,     ///< It wants the turn.
    Keep,     ///< It has the turn, even if this balancer does not know.
    Finish,   ///< It has ended.
    StopAll,  ///< It has failed, so those that wait are to give up.
};

struct RotationRequest {
    std::string application{};  ///< Empty: all of the backend's.
    TurnWish wish = TurnWish::None;
    std::int64_t ticket = 0;  ///< Identifies a deployment.
    /// The instance_name() of one target, as it is announced. The backend's other targets then
    /// count as other backends.
    std::string instance{};
};

inline constexpr std::size_t reported_machines_max = 20;

/// An address of an application to which the proxy sends no new requests.
struct DrainedTarget {
    std::string address{};  ///< An IP address with a port, or the path of a Unix socket.
    TargetTraffic traffic{};
    bool passes_tls = false;
    bool has_queue = false;  ///< Requests that wait behind `concurrency-limit` still arrive.
    bool is_shared = false;  ///< Another site still uses the address.
};

/// One application of the backend that asks, in the configuration that the proxy serves. With
/// several routes, the one with the fewest other backends counts.
struct ApplicationReport {
    std::string name{};
    bool gets_traffic = false;
    bool is_healthy = false;  ///< As the balancer sees it.
    std::size_t others = 0;
    std::size_t others_serving = 0;
    bool others_drain = false;
    std::string starting{};                  ///< Another backend that may be healthy soon.
    std::size_t connections = 0;             ///< From the balancer, once it sends no new requests.
    std::vector<DrainedTarget> targets{};    ///< Where they go; not part of the message.
    std::set<std::string> other_machines{};  ///< Up to reported_machines_max of them.
    /// It is a standby while the primaries serve, or the reverse, so it is not meant to get
    /// traffic.
    bool is_reserve = false;
    bool can_hold = false;       ///< Its requests wait during a deployment of the last backend.
    std::size_t long_lived = 0;  ///< Those of `connections` that will not end by themselves.
    /// Those that may be either a request or a stream, such as a slow response that has begun, a
    /// gRPC call or a TCP connection.
    std::size_t undecided = 0;

    /// Whether visitors lose the application if this backend drains.
    [[nodiscard]] bool is_last() const { return gets_traffic && is_healthy && others_serving == 0; }
};

struct Turn {
    bool is_granted = false;
    std::string holder{};      ///< Of another deployment.
    std::string stopped_by{};  ///< The backend whose deployment failed while this one waited.
};

struct RotationReport {
    std::vector<ApplicationReport> applications{};
    Turn turn{};
    std::string count_error{};  ///< Why the counts are incomplete.
};

/// A backend that has been unhealthy for longer is not expected back soon.
inline constexpr Duration start_longest = std::chrono::minutes{2};

/// `served`: the routes that the proxy serves.
[[nodiscard]] std::vector<ApplicationReport> report_applications(
    Instant now, std::span<const UpstreamStatus> statuses, std::span<const Route> served,
    const std::string& member, const std::string& application, const std::string& instance = "");

void visit_fields(StructFields& json, RotationRequest& request);
void visit_fields(StructFields& json, RotationReport& report);

/// A turn, or a place among those that wait, ends if it is not renewed within this time.
inline constexpr Duration turn_lease = std::chrono::seconds{10};

/// What a balancer knows when a backend asks for its report.
struct RotationFacts {
    std::span<const UpstreamStatus> statuses{};
    std::span<const Route> served{};
    bool is_proxy_silent = false;
    Instant met_at = never;       ///< When the balancer first met another member.
    bool holds_requests = false;  ///< The proxy can make requests wait for a deployment.
};

/// Grants one turn at a time for each application.
class Turns {
  public:
    /// The whole answer, without the count of connections.
    [[nodiscard]] RotationReport report(Instant now, const RotationFacts& facts,
                                        const std::string& member, const RotationRequest& request);
    /// `may_begin`: the site does not need this backend, and turns from before a restart of the
    /// balancer have had time to be renewed.
    [[nodiscard]] Turn answer(Instant now, const std::string& member,
                              const RotationRequest& request, bool may_begin);

  private:
    struct Ticket {
        std::int64_t number = 0;
        Instant until{};
        bool has_turn = false;
        std::string stopped_by{};
    };
    /// By application, then by member.
    std::map<std::string, std::map<std::string, Ticket>> tickets_;
};

}  // namespace scrimp::service
