// Makes balancers agree on which application has a site that several claim with equally many
// backends. A balancer keeps the application that it routed first, and two balancers may learn of
// the claims in different orders. So they compare their holders of contested sites: the application
// that has had a route for longest wins, then the first by name.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::service {

/// Each is compared with each of a peer's. Further ties stay as each balancer has decided them.
inline constexpr std::size_t site_holders_max = 32;

struct SiteHolder {
    Application place;
    std::int64_t since = 0;  ///< Unix seconds.
    friend bool operator==(const SiteHolder&, const SiteHolder&) = default;
};

class Ties {
  public:
    /// Call with each new table. `refused`: the applications that have lost a claim.
    void update(std::int64_t now, std::span<const Route> routes,
                const std::deque<Application>& refused);
    /// Takes a peer's holders. Returns whether one of them wins against ours.
    bool merge(const std::vector<SiteHolder>& theirs);

    /// Our routes on the domains and ports that refused applications claim.
    [[nodiscard]] const std::vector<SiteHolder>& holders() const { return holders_; }
    /// The peers' holders that are to win their ties in the next table.
    [[nodiscard]] const std::vector<SiteHolder>& winners() const { return winners_; }
    /// Grows with each change of holders().
    [[nodiscard]] std::uint64_t revision() const { return revision_; }

  private:
    std::map<std::pair<Name, std::uint16_t>, std::int64_t> routed_since_;
    std::vector<SiteHolder> holders_;
    std::vector<SiteHolder> winners_;
    std::uint64_t revision_ = 0;
};

/// Whether the two claim a same site, or one needs a whole domain or port that the other uses.
[[nodiscard]] bool claims_overlap(const Application& a, const Application& b);

}  // namespace scrimp::service
