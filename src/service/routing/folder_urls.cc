#include "service/routing/folder_urls.h"

#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"

namespace scrimp::service {

const RouteMatcher* file_owner(const HostRoutes& host, std::string_view url) {
    const RouteMatcher* owner = nullptr;
    for (const RouteMatcher& each : host.rules()) {
        if (owner != nullptr && (owner->is_restricted() || each.path.size() < owner->path.size()))
            break;
        if (each.contains(url)) owner = &each;
    }
    return owner;
}

bool is_weaker(const RouteMatcher& matcher, const RouteMatcher& other) {
    if (matcher.is_closed()) return false;
    return other.is_closed() || !weaker_rules(matcher.options(), other.options()).empty() ||
           (other.options().rate_limit && !matcher.options().rate_limit);
}

bool share_folder(const RouteMatcher& a, const RouteMatcher& b) {
    return a.serves_folder() && b.serves_folder() && a.options().folder == b.options().folder &&
           stripped_prefix(a.options(), a.path) == stripped_prefix(b.options(), b.path);
}

bool names_file(const RouteMatcher& matcher) {
    return !matcher.path.ends_with('/') &&
           stripped_prefix(matcher.options(), matcher.path) != matcher.path;
}

bool takes_aliases(const HostRoutes& host, const RouteMatcher& matcher) {
    if (!names_file(matcher) || !matcher.is_restricted()) return false;
    if (!matcher.serves_folder()) return matcher.is_closed();
    const RouteMatcher* const around =
        file_owner(host, matcher.path.substr(0, matcher.path.rfind('/') + 1));
    if (around == nullptr || !around->serves_folder()) return false;
    return !is_weaker(matcher, *around) ||
           !weaker_rules(around->options(), matcher.options()).empty();
}

}  // namespace scrimp::service
