#include "admin/views/typed_application.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "admin/judgement/typed_domain.h"
#include "base/quoting.h"
#include "service/input/site.h"
#include "service/table/places.h"
#include "service/table/site_key.h"
#include "text/text_format.h"

namespace scrimp::admin {

namespace {

/// Finds an internationalized domain among those of the applications.
Result<std::string> announced_punycode(std::span<const service::Application> applications,
                                       const std::string& typed) {
    for (const service::Application& each : applications) {
        for (const service::Domain& domain : each.domains) {
            std::string name = domain.text().substr(domain.text().starts_with('*') ? 2 : 0);
            if (typed_domain(name) == typed) return name;
        }
    }
    return fail("is not served");
}

}  // namespace

Result<std::string> application_meant(std::span<const service::Application> applications,
                                      const std::string& typed) {
    for (const service::Application& each : applications) {
        if (equal_but_for_case(each.name.text(), typed)) return each.name.text();
    }
    const Result<service::Site> site =
        service::parse_site(typed, std::bind_front(announced_punycode, applications));
    if (!site) return typed;
    // By the length of the matching path, plus 1. A domain alone also means one at another path.
    std::map<std::size_t, std::set<std::string>> names;
    for (const service::Application& each : applications) {
        const auto has_domain = [&each](const std::string& domain) {
            return std::ranges::count(each.domains, domain, &service::Domain::text) > 0;
        };
        if (!std::ranges::all_of(site->domains, has_domain) || !site->matches_listener(each))
            continue;
        for (const std::string& path : service::paths_of(each)) {
            const std::string prefix = std::string(service::without_slash(path)) + "/";
            const bool matches = (site->path + "/").starts_with(prefix);
            if (matches || site->path.empty())
                names[matches ? prefix.size() : 0].insert(each.name.text());
        }
    }
    if (names.empty()) return typed;
    const std::set<std::string>& best = names.rbegin()->second;
    if (best.size() == 1) return *best.begin();
    return fail(in_quotes(typed) + " has several applications: name one of " +
                shortened_list(best));
}

}  // namespace scrimp::admin
