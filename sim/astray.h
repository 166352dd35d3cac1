// The rule about visitors: no request reaches an application that did not announce its domain. A
// machine that is destroyed leaves its address to the next, which serves something else there.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "service/table/routing_table.h"
#include "sim/world.h"

namespace scrimp::sim {

/// Whether a balancer sends requests to a machine that announces something else at that port: the
/// first such upstream as a sentence. Where nothing is announced, nothing answers.
[[nodiscard]] Finding find_astray(const World& world);

/// A request that a balancer would send: the machine at the upstream's address, and what is asked.
struct Visit {
    const Host* machine;
    const service::Upstream* upstream;
    const service::Application* asked;
};

/// How long a balancer may go on once it has heard of the newcomer.
inline constexpr Duration astray_longest = std::chrono::seconds{2};

/// Watches a storm. A pair of balancer and newcomer is not judged any more once one of them stood
/// still or was slow, or the link between them was cut: the question who is there may be lost then.
class AstrayWatch {
  public:
    explicit AstrayWatch(const World& world) : world_(world) {}

    /// Call it several times a second, and after each cut. Returns the first broken rule.
    [[nodiscard]] Finding look();

  private:
    struct Acquaintance {
        Instant since;
        bool is_disturbed = false;
    };

    /// As of one revision of the balancer's table and one number of processes started.
    struct Strangers {
        std::pair<std::uint64_t, std::uint64_t> version{};
        std::vector<Visit> visits{};
    };

    void meet(const Host& balancer, const Host& machine);
    [[nodiscard]] const std::vector<Visit>& strangers_of(const Host& balancer);

    const World& world_;
    std::map<HostId, Strangers> strangers_;
    /// By the balancer and the newcomer's name.
    std::map<std::pair<HostId, std::string>, Acquaintance> known_;
};

}  // namespace scrimp::sim
