#include "admin/judgement/weakened_options.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "service/application/access_control.h"
#include "service/sites/site_caches.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::admin {

std::vector<Problem> weakened_options(const proxy::Generator& generator,
                                      const service::RoutingTable& table,
                                      std::string_view cache_proxies) {
    using CauseAndFix = std::pair<std::string, std::string>;
    std::map<CauseAndFix, std::set<std::string>> names;
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        const auto add = [&](std::string cause, std::string fix) {
            names[{std::move(cause), std::move(fix)}].insert("'" + application.name.text() + "'");
        };
        if (auto how = generator.weakens != nullptr ? generator.weakens(application) : std::nullopt)
            add(*std::move(how), "Handle this in the application, or use another proxy.");
        if (route.cache.epoch != 0 || !service::wants_cache(*application.options)) continue;
        if (service::is_cacheable(application)) {
            add("cache: this balancer serves it without a cache",
                fmt::format("The cache needs {}.", cache_proxies));
        } else if (service::has_guard(*application.options) &&
                   service::paths_of(application).front() == "/") {
            // A guarded path is not reported, because it usually only inherits the option.
            add("cache: nothing is stored behind a guard",
                "Move the guard to the paths that need it, or turn the cache off.");
        }
    }
    std::vector<Problem> found;
    found.reserve(names.size());
    for (const auto& [limitation, all] : names) {
        const std::string applications = shortened_list(all);
        found.push_back({&problems::proxy_limitation, applications,
                         fmt::format("An option of {} is not fully enforced: {}.", applications,
                                     limitation.first),
                         limitation.second});
    }
    return found;
}

}  // namespace scrimp::admin
