#include "service/table/format_urls.h"

#include <algorithm>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/table/folder_urls.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

bool have_common_target(const Route& a, const Route& b) {
    if (a.application.name == b.application.name) return true;
    return a.application.options->application_socket == b.application.options->application_socket &&
           std::ranges::find_first_of(a.upstreams, b.upstreams, {}, &Upstream::endpoint,
                                      &Upstream::endpoint) != a.upstreams.end();
}

}  // namespace

bool takes_formats(const HostRoutes& host, const RouteMatcher& matcher) {
    if (!matcher.ignores_case || matcher.path == "/" || !matcher.needs_rule ||
        matcher.serves_folder())
        return false;
    const std::string stem(without_slash(matcher.path));
    const auto has_stem = [&stem](const RouteMatcher& each) {
        return equal_but_for_case(each.path, stem);
    };
    // "/admin/" would take the URL of the site "/Admin".
    if (stem != matcher.path && std::ranges::any_of(host.rules(), has_stem)) return false;
    const RouteMatcher* const around = host.match(stem + ".*");
    if (around == nullptr || around->is_closed() || around->serves_folder()) return false;
    if (matcher.is_closed()) return true;  // Its target and its guards are not known.
    if ((matcher.options().strip_prefix == true && !matcher.serves_php()) ||
        !have_common_target(*matcher.route, *around->route))
        return false;
    return !weaker_rules(around->options(), matcher.options()).empty() ||
           (is_weaker(*around, matcher) && !is_weaker(matcher, *around));
}

std::optional<std::size_t> front_controller_offset(const HostRoutes& host,
                                                   const RouteMatcher& matcher) {
    if (!matcher.ignores_case || !(matcher.is_closed() || matcher.serves_php())) return {};
    for (const std::string_view outer : paths_around(matcher.path)) {
        const RouteMatcher* const around = host.find(outer);
        if (around == nullptr || around == &matcher || !around->serves_php()) continue;
        if (!matcher.is_closed() && around->options().folder != matcher.options().folder) break;
        return stripped_prefix(around->options(), around->path).size();
    }
    return {};
}

}  // namespace scrimp::service
