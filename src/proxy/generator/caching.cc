#include "proxy/generator/caching.h"

#include <string>

#include "base/strings.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/private_responses.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

/// Whether a directive has a number above zero, as `max-age=60` and `stale-if-error=60` do.
bool has_positive_seconds(std::string_view value) {
    for (auto at = value.find('='); at != std::string_view::npos; at = value.find('=', at + 1)) {
        const auto digit = value.find_first_not_of("0 ", at + 1);
        if (digit != std::string_view::npos && value[digit] >= '1' && value[digit] <= '9')
            return true;
    }
    return false;
}

bool grants_lifetime(const service::Header& header) {
    const std::string name = lower(header.name);
    // Caches treat an invalid date, usually "0" or "-1", as already expired.
    if (name == "expires") return header.value.find("GMT") != std::string::npos;
    // CDNs have their own variants, such as CDN-Cache-Control.
    const bool controls_caches = name.ends_with("cache-control") || name == "surrogate-control";
    return controls_caches && (has_positive_seconds(header.value) ||
                               lower(header.value).find("immutable") != std::string::npos);
}

}  // namespace

ResponseHeaders response_headers_of(const service::Options& options) {
    ResponseHeaders headers;
    for (const service::Header& header : private_response_headers(options)) {
        if (is_static_folder(options) && !header.value.empty() &&
            lower(header.name) == "content-type") {
            headers.content_type = header.value;
        } else {
            (grants_lifetime(header) ? headers.lifetimes : headers.always).push_back(header);
        }
    }
    if (find_header(headers.always, cache_control_header) != nullptr) return headers;
    headers.marks_errors = !headers.lifetimes.empty();
    const bool is_set = find_header(headers.lifetimes, cache_control_header) != nullptr ||
                        find_header(headers.lifetimes, "Expires") != nullptr;
    if (is_static_folder(options) && !is_set) {
        // Otherwise browsers reuse a file for a tenth of its age, and miss a new build.
        headers.always.push_back({std::string(cache_control_header),
                                  has_guard(options) ? "private, no-cache" : "no-cache"});
        headers.marks_errors = false;
    }
    return headers;
}

}  // namespace scrimp::proxy
