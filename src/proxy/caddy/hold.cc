#include "proxy/caddy/hold.h"

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

std::string caddy_hold(const RenderOptions& options, const service::Route& route) {
    constexpr std::string_view mark = R"({"handler": "vars", "scrimp_gate": "responded"})";
    // The daemon limits the size of a request's head, and needs none of the visitor's headers.
    const std::string question = fmt::format(
        R"({{"handler": "reverse_proxy", "upstreams": [{{"dial": {0}}}], "transport": {{)"
        R"("protocol": "http", "response_header_timeout": "{1}s", "keep_alive": {{"enabled": )"
        R"(false}}}}, "rewrite": {{"method": "GET", "uri": "{2}?"}}, "headers": {{"request": {{)"
        R"("delete": ["*-*", "Authorization", "Connection", "Cookie", "Expect", "Referer", )"
        R"("Upgrade"]}}}}, "handle_response": [{{"match": {{"status_code": [{3}]}}, "routes": [{{)"
        R"("handle": [{4}, {{"handler": "error", "status_code": 503}}]}}]}}, {{"routes": [{{)"
        R"("handle": [{4}]}}]}}]}})",
        json_string("unix/" + options.hold_socket), hold_response_timeout.count(), hold_path(route),
        hold_rejected_status, mark);
    // The subroute ignores a failure to reach the daemon. It also catches the errors of all later
    // handlers, which it must raise again.
    return fmt::format(
        R"({{"handler": "subroute", "routes": [{{"handle": [{}]}}], "errors": {{"routes": [{{)"
        R"("match": [{{"vars": {{"scrimp_gate": ["responded"]}}}}], "handle": [{{"handler": )"
        R"("error", "status_code": "{{http.error.status_code}}"}}]}}]}}}})",
        question);
}

}  // namespace scrimp::proxy
