#include "proxy/caddy/caching.h"

#include <string>
#include <vector>

#include <fmt/format.h>

#include "proxy/generator/private_responses.h"

namespace scrimp::proxy {

void write_caddy_private_caching(JsonWriter& json) {
    // RE2 has no lookahead, so the third step undoes the second where that was not needed.
    json.raw(fmt::format(
        R"({{"handler": "headers", "response": {{"deferred": true, "replace": {{"Cache-Control": [)"
        R"re({{"search_regexp": "(?i){}", "replace": "${{1}}private$2"}}, )re"
        R"({{"search_regexp": "^", "replace": "private, "}}, )"
        R"re({{"search_regexp": "(?i)^private, (.*{}.*)", "replace": "$1"}}]}}}}}})re",
        public_pattern, private_pattern));
    json.raw(R"({"handler": "headers", "response": {"deferred": true, "require": {"headers": )"
             R"({"Cache-Control": null}}, "set": {"Cache-Control": ["private"]}}})");
}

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
