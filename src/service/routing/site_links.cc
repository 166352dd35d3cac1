#include "service/routing/site_links.h"

#include <algorithm>
#include <set>
#include <string>

#include "service/application/share_links.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// The wall clock may jump, so the next expiry is checked at least this often.
constexpr std::int64_t link_check_seconds = 3600;

/// The domains whose visitors may have a cookie with keys. That includes those of closed sites.
class SharedDomains {
  public:
    void add(const Application& application) {
        if (!application.options->share) return;
        for (const Domain& domain : application.domains) {
            domains_.insert(domain.text());
            for (const std::string& each : wildcards_around(domain.text())) wildcards_.insert(each);
        }
    }
    [[nodiscard]] bool empty() const { return domains_.empty(); }
    [[nodiscard]] bool overlaps(const Domain& domain) const {
        const auto is_shared = [this](const std::string& each) { return domains_.contains(each); };
        return is_shared(domain.text()) || wildcards_.contains(domain.text()) ||
               std::ranges::any_of(wildcards_around(domain.text()), is_shared);
    }

  private:
    std::set<std::string> domains_;
    std::set<std::string> wildcards_;  ///< The wildcards that match one of `domains_`.
};

}  // namespace

void prepare_links(Planning& planning, const Claims& claims, RoutingTable& table) {
    SharedDomains domains;
    for (const SiteMemory::Announced& each : planning.admitted) domains.add(*each.application);
    for (const StandingGuard& each : claims.remembered_guards) domains.add(*each.application);
    for (const Route& route : table.routes) domains.add(route.application);
    if (domains.empty()) return;
    const std::int64_t now = planning.facts.members.clock.at(planning.now);
    planning.plan.unix_seconds = now;
    for (Route& route : table.routes) {
        Application& site = route.application;
        route.receives_share_keys =
            has_requests(site) && std::ranges::any_of(site.domains, [&](const Domain& each) {
                return domains.overlaps(each);
            });
        site.options = without_expired_links(site.options, now);
        for (const ShareLink& each : site.options->share.value_or(std::vector<ShareLink>())) {
            if (each.expires == 0) continue;
            const std::int64_t left = std::min(each.expires + 1 - now, link_check_seconds);
            planning.expire_at(planning.now + std::chrono::seconds{left});
        }
    }
}

}  // namespace scrimp::service
