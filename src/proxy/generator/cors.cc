#include "proxy/generator/cors.h"

#include <algorithm>

#include "base/replace.h"
#include "proxy/generator/defaults.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {

bool mirrors_origin(const service::Options& options) {
    return !options.cors_origins.empty() &&
           find_header(options.response_headers, allowed_origin_header) == nullptr;
}

std::string origins_pattern(const service::Options& options) {
    std::string pattern;
    for (const service::Origin& origin : options.cors_origins)
        pattern += (pattern.empty() ? "^(?:" : "|") + origin.text;
    replace_all(pattern, ".", "[.]");
    return pattern + ")$";
}

bool allows_any_origin(const service::Options& options) {
    return std::ranges::count(options.cors_origins, "*", &service::Origin::text) > 0;
}

bool forwards_preflights(const service::Options& options) {
    return skips_preflights(options) && options.redirect_to.empty() && !is_static_folder(options);
}

std::vector<service::Header> preflight_headers(const service::Options& options) {
    std::vector<service::Header> headers = options.response_headers;
    std::erase_if(headers, [](const service::Header& each) {
        return each.value.empty() || !each.name.starts_with("access-control-");
    });
    return headers;
}

}  // namespace scrimp::proxy
