// What operators have decided about machines, for the whole cluster. Nodes exchange these records
// and keep them in NODE.decisions.json:
//
//   {"version":1,"decisions":[{"kind":"maintenance","node":"b7","application":"shop","on":true,
//                              "reason":"new disk","version":1790000000000}]}
//
// Of two decisions about the same thing the one with the higher version wins, as in
// service/sites/site_memory.h. One that is taken back stays as a record that is not `on`.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "service/members/policy.h"
#include "text/json.h"

namespace scrimp::service {

/// Beyond it the oldest goes, but no maintenance that is on.
inline constexpr std::size_t decisions_max = 4096;

struct Decision {
    enum class Kind : std::uint8_t {
        Left,         ///< The machine has left the cluster in order.
        Forgotten,    ///< `scrimplb force-leave`.
        Maintenance,  ///< On all balancers.
    };
    Kind kind = Kind::Left;
    MaintenanceTarget target{};  ///< Only maintenance may name an application.
    bool is_on = true;
    std::string reason{};
    std::int64_t version = 0;
};

class Decisions {
  public:
    /// Records a decision made on this node; `now` is in Unix seconds. The end of a machine's
    /// maintenance ends that of its applications too.
    void decide(std::int64_t now, Decision decision);
    /// The machine is back, so it is neither forgotten nor gone. Returns whether it was.
    bool handle_joined(std::int64_t now, const std::string& member);
    /// Takes decisions of the previous run or of a peer. Returns the new ones, the oldest first.
    std::vector<Decision> merge(std::int64_t now, const std::vector<Decision>& decisions);

    [[nodiscard]] std::vector<Decision> all() const;
    /// The machines for which a decision of this kind is on, with its Unix time.
    [[nodiscard]] std::map<std::string, std::int64_t> machines(Decision::Kind kind) const;

  private:
    void prune(std::int64_t now);

    std::map<std::pair<Decision::Kind, MaintenanceTarget>, Decision> all_;
};

/// Adds "decisions" to the object.
void write_decisions(Json& object, const std::vector<Decision>& decisions);
/// Skips what is malformed, and counts that in `skipped` unless it is null.
[[nodiscard]] std::vector<Decision> read_decisions(const Json& object,
                                                   std::size_t* skipped = nullptr);

}  // namespace scrimp::service
