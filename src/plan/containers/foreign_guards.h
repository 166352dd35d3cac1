// Finds requests that another proxy guarded by labels, and that the sites of containers would not.
//
// That happens if our labels replace the other proxy's, if Traefik prefers a router with a shorter
// path, or if a guarded container is refused and another one gets its requests. So the other
// proxy's labels are read a second time, in a way that never fails: what is not understood counts
// as a guard, and as matching more requests.
//
// Cost: the sites of the machine times its guarded routes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "plan/containers/rule.h"
#include "plan/containers/sites.h"

namespace scrimp::plan {

struct ForeignGuard {
    std::string label;  ///< For the operator.
    std::string key;    ///< Our option of that kind; empty if none is known.
    Json value{};       ///< As ContainerSite::inherited would have it; null if it is not known.
    /// It keeps requests from its own container only. Others may have answered them.
    bool is_local = false;
};

/// A router of Traefik, or a site of another proxy.
struct ForeignRoute {
    std::set<RulePlace> places = {{"", ""}};  ///< As in RuleOutline.
    bool is_exact = false;                    ///< It matches all requests of its places.
    std::set<std::uint16_t> ports{};          ///< Empty: all.
    std::int64_t priority = 0;                ///< The highest gets a request.
    std::vector<ForeignGuard> guards{};
    /// The places whose path also matches within a segment, as /admin matches /admin.php.
    std::set<RulePlace> partial_places{};
    std::string unpublished_entry_point{};  ///< See EntryPoints::unpublished_name.
};

[[nodiscard]] std::vector<ForeignRoute> traefik_routes(const Container& container,
                                                       std::span<const Container> all);
[[nodiscard]] std::vector<ForeignRoute> nginx_proxy_routes(const Labels& labels,
                                                           std::span<const Container> all);
[[nodiscard]] std::vector<ForeignRoute> caddy_routes(const Container& container,
                                                     std::span<const Container> all);

class ForeignGuards {
  public:
    /// One domain and path of a site, spelled as in an application's file.
    struct Place {
        std::uint16_t port = 0;
        std::string domain;
        std::string path;                     ///< "/" for all.
        std::size_t container = 0;            ///< Its index.
        const ContainerSite* site = nullptr;  ///< Null: the place is closed.
    };

    /// `containers` must outlive this object.
    explicit ForeignGuards(std::span<const Container> containers);

    /// The paths to close if the container is refused, so that the site around them can stay.
    [[nodiscard]] std::vector<Place> guarded_paths(std::size_t container) const;
    /// Fails if `place`, which is one of `all`, would answer a request without its guard.
    [[nodiscard]] Result<void> check(const Place& place, std::span<const Place> all) const;
    /// The guarded prefixes whose longer names `place` would serve without the guard. For example,
    /// the old proxy's guard on /wp-login also covered /wp-login.php.
    [[nodiscard]] std::vector<RulePlace> partly_guarded(const Place& place,
                                                        std::span<const Place> all) const;

  private:
    /// The guard that a request for `target` had, and would not have if `place` served it.
    [[nodiscard]] std::optional<ForeignGuard> lost_guard(const Place& place,
                                                         const RulePlace& target,
                                                         std::span<const Place> all) const;
    /// The guards that a request had. `request` has its host and path, and our container for it.
    [[nodiscard]] std::vector<ForeignGuard> own_guards(const Place& request) const;
    [[nodiscard]] std::vector<ForeignGuard> guards_of_others(const Place& request) const;

    std::span<const Container> containers_;
    std::vector<std::vector<ForeignRoute>> routes_;  ///< For each container.
    std::set<RulePlace> guarded_;                    ///< The places of all routes with a guard.
    std::set<RulePlace> partial_;  ///< Those of them that also match within a segment.
};

}  // namespace scrimp::plan
