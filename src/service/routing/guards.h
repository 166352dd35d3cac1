// Keeps guards in force when routes change: when their backend is gone, and before a rollback.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "service/application/application.h"
#include "service/routing/routing_table.h"
#include "service/routing/site_key.h"

namespace scrimp::service {

// Guards of announcements that have no route of their own: the backend is gone, announces another
// port, or asks for something that this balancer cannot do. Such a guard still applies to the place
// that it was announced for, whatever application answers there.
//
// It applies to applications of the same name within its place. If the place was its own, it also
// applies to others that take exactly this place, or a part of a domain that it had whole.

struct StandingGuard {
    const Application* application = nullptr;
    const std::string* member_name = nullptr;  ///< Printable.
    /// The member. Its rules then apply only where the application has none of that key.
    bool is_gone = false;
    bool is_known = true;      ///< If not, it refuses everybody where there is no other guard.
    bool is_shadowed = false;  ///< See RuleRecord. It then rejects all clients of a weaker site.
    /// The application that now has the place. The guard also applies to its paths within it.
    const Application* successor = nullptr;
};

class StandingGuards {
  public:
    /// `had` has the domains on which the place was its own.
    void add(const StandingGuard& guard, const std::vector<Domain>& had);
    /// Those that apply to the application, each once, in the order in which they were added. Valid
    /// until the next add().
    [[nodiscard]] std::vector<const StandingGuard*> on(const Application& application) const;

  private:
    struct Entry {
        std::size_t guard;  ///< In `all_`.
        bool had;
    };
    std::vector<StandingGuard> all_;
    std::multimap<SiteKey, Entry> by_place_;
};

/// Makes the options as strict as they are with all guards together.
void enforce(Options& options, const std::vector<const StandingGuard*>& guards);

// The guards of one routing table, kept so that an operator who goes back to it learns which guards
// would be lost.

/// The places and guards of the table as JSON: `{"routes":[…],"closed":[…]}`, with applications as
/// they are announced. Closed places take their guards from `guarded`, which has single sites.
[[nodiscard]] std::string render_guard_record(const RoutingTable& table,
                                              const std::vector<Application>& guarded = {});
/// The routes have no upstreams. Applications that cannot be read are left out.
[[nodiscard]] Result<RoutingTable> parse_guard_record(std::string_view text);

/// Returns the endpoint, folder or socket that receives the requests. It is empty if there is none.
[[nodiscard]] std::string target_address(const Application& application, const Endpoint& endpoint);
/// Returns the pairs of a lower-case name and a target_address() in a guard record. Versions before
/// 0.4 did not record them.
[[nodiscard]] std::optional<std::set<std::pair<std::string, std::string>>> recorded_targets(
    std::string_view record);

/// Enough for 5,000 new domains beside a wildcard with 100 paths.
inline constexpr std::size_t compared_places_max = 600'000;

/// Names each application that would have a place of `present` with a weaker guard if `earlier`
/// were served: "admin at shop.example/admin (allow, basic-auth)". `present.closed` has the guards
/// of closed applications too. A place that `earlier` answers with 503 or not at all is not lost.
/// After `most` places, the last text says that there may be others.
[[nodiscard]] std::vector<std::string> lost_guards(const RoutingTable& present,
                                                   const RoutingTable& earlier,
                                                   std::size_t most = compared_places_max);

}  // namespace scrimp::service
