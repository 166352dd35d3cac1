#include "proxy/caddy/caching.h"

#include <string>
#include <vector>

#include <fmt/format.h>

namespace scrimp::proxy {

void write_caddy_lifetimes(JsonWriter& json, const ResponseHeaders& headers) {
    if (headers.lifetimes.empty()) return;
    std::vector<std::string> names;
    names.reserve(headers.lifetimes.size());
    std::string values;
    for (const auto& [name, value] : headers.lifetimes) {
        names.push_back(name);
        values += fmt::format("{}{}: [{}]", values.empty() ? "" : ", ", json_string(name),
                              json_string(value));
    }
    // The handler that comes last changes the response first.
    const auto change = [&json](std::string_view members) {
        json.raw(fmt::format(R"({{"handler": "headers", "response": {{"deferred": true, {}}}}})",
                             members));
    };
    change(fmt::format(R"("delete": ["{}"])", caddy_fallback_marker));
    constexpr std::string_view on_errors = R"("require": {"status_code": [4, 5]})";
    if (headers.marks_errors) {
        change(fmt::format(R"({}, "set": {{"Cache-Control": ["no-store"]}})", on_errors));
        change(fmt::format(
            R"("require": {{"headers": {{"{}": []}}}}, "set": {{"Cache-Control": ["no-cache"]}})",
            caddy_fallback_marker));
    }
    change(fmt::format(R"({}, "delete": {})", on_errors, json_strings(names)));
    change(fmt::format(R"("require": {{"headers": {{"{}": null}}}}, "set": {{{}}})",
                       caddy_fallback_marker, values));
}

}  // namespace scrimp::proxy
