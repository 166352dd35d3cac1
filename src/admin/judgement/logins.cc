#include "admin/judgement/logins.h"

#include <algorithm>
#include <utility>

#include "admin/judgement/typed_domain.h"
#include "service/routing/places.h"

namespace scrimp::admin {

Notice open_login_notice(const service::Application& site) {
    const service::ForwardAuth& login = *site.options->forward_auth;
    return {"the login admits everybody: " + login.application + login.path +
                " accepts an anonymous request for " + typed_domain(site.domains.front().text()) +
                service::paths_of(site).front(),
            "give forward-auth the path at which the service checks requests (Authelia: " +
                login.application +
                "/api/authz/forward-auth), or make the service's rules require a login there"};
}

void judge_logins(const std::vector<service::Application>& open, std::vector<Site>& sites) {
    for (Site& site : sites) {
        const auto found = std::ranges::find_if(open, [&site](const service::Application& each) {
            return each.name.text() == site.application && each.listen_port == site.listen_port &&
                   std::ranges::count(site.domains, each.domains.front().text()) > 0;
        });
        if (found == open.end() || site.state == SiteState::Down) continue;
        Notice notice = open_login_notice(*found);
        site.state = SiteState::Degraded;
        site.is_planned = false;
        site.cause = SiteCause::Other;
        site.reason = std::move(notice.reason);
        site.remedy = std::move(notice.remedy);
        site.since.reset();
    }
}

}  // namespace scrimp::admin
