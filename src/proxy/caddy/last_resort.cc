#include "proxy/caddy/last_resort.h"

#include <string>

#include <fmt/format.h>

#include "base/lines.h"

namespace scrimp::proxy {
namespace {

/// Status 503 means that no backend was tried, so any request can be sent. The other errors matter
/// after a reload, when the old configuration's first handler no longer retries: the balancer
/// aborts the connections to a dead machine, and a dead application's port refuses new ones.
constexpr std::string_view match_retryable =
    R"([{"vars": {"{http.error.status_code}": ["503"]}}, {"method": ["GET", "HEAD"], )"
    R"("vars_regexp": {"{http.error.message}": {"pattern": "connection abort|connection refused"}}}])";

std::string match_error_status(int status) {
    return fmt::format(R"([{{"vars": {{"{{http.error.status_code}}": ["{}"]}}}}])", status);
}

}  // namespace

void write_with_last_resort(JsonWriter& json, const std::function<void(bool)>& write_proxy) {
    const auto write_route = [&](bool skips_failed) {
        json.begin_object();
        if (!skips_failed) json.raw_field("match", match_retryable);
        json.begin_list("handle");
        write_proxy(skips_failed);
        json.end_list();
        json.end_object();
    };
    const auto write_raise = [&](std::string_view match, std::string_view status,
                                 std::string_view message) {
        json.raw(fmt::format(
            R"({{"match": {}, "handle": [{{"handler": "error", "status_code": "{}", "error": "{}"}}]}})",
            match, status, message));
    };
    json.begin_object();
    json.field("handler", "subroute");
    json.begin_list("routes");
    write_route(true);
    json.end_list();
    json.begin_object("errors");
    json.begin_list("routes");
    write_route(false);
    write_raise(match_error_status(502), "{http.error.message}", "");
    write_raise(match_error_status(504), "504", "timeout awaiting the backend's response");
    write_raise("[]", "{http.error.status_code}", "the request could not be forwarded");
    json.end_list();
    json.end_object();
    json.end_object();
}

std::string_view unquoted_caddy_failure(std::string_view message) {
    if (!skip(message, "strconv.Atoi: parsing \"")) return message;
    return message.substr(0, message.rfind('"'));
}

}  // namespace scrimp::proxy
