#include "proxy/generator/private_responses.h"

#include <algorithm>
#include <string>

#include "base/lines.h"
#include "base/strings.h"
#include "proxy/generator/caching.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

std::string private_cache_control(std::string_view value) {
    if (equal_but_for_case(value, "no-store")) return std::string(value);
    std::string result = "private";
    while (!value.empty()) {
        const std::string_view directive = trimmed(take_until(value, ','));
        if (!equal_but_for_case(directive, "public") && !equal_but_for_case(directive, "private"))
            result.append(", ").append(directive);
    }
    return result;
}

}  // namespace

std::vector<service::Header> private_response_headers(const service::Options& options) {
    std::vector<service::Header> headers = options.response_headers;
    if (!has_guard(options)) return headers;
    for (service::Header& each : headers) {
        if (equal_but_for_case(each.name, cache_control_header))
            each.value = private_cache_control(each.value);
    }
    for (const std::string_view name : shared_cache_headers) {
        std::erase_if(headers, [name](const service::Header& each) {
            return equal_but_for_case(each.name, name);
        });
        headers.push_back({std::string(name), ""});
    }
    return headers;
}

}  // namespace scrimp::proxy
