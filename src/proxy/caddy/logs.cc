#include "proxy/caddy/logs.h"

#include <charconv>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace scrimp::proxy {
namespace {

/// "shop:443|10.0.0.5:8080|12" becomes "shop/10.0.0.5:8080". The name of a user, which applications
/// with basic-auth have there, becomes "/".
constexpr std::string_view upstream_filter =
    R"({"filter": "regexp", "regexp": "^(?:([A-Za-z0-9._-]+):[0-9]+[|]([^|]*)[|].*|.*)$", )"
    R"("value": "$1/$2"})";

void write_access_log(JsonWriter& json, const RenderOptions& options) {
    if (options.access_log_path.empty()) return;
    json.begin_object("scrimp_access");
    json.raw_field("include", caddy_access_logger);
    json.raw_field("writer", fmt::format(R"({{"output": "file", "filename": {}}})",
                                         json_string(options.access_log_path)));
    json.begin_object("encoder");
    json.field("format", "filter");
    json.raw_field("fields",
                   fmt::format(R"({{"request>headers": {{"filter": "delete"}}, )"
                               R"("resp_headers": {{"filter": "delete"}}, "user_id": {}}})",
                               upstream_filter));
    json.raw_field("wrap", R"({"format": "filter", "wrap": {"format": "json"}, )"
                           R"("fields": {"user_id": {"filter": "rename", "name": "upstream"}}})");
    json.end_object();
    json.end_object();
}

/// Caddy logs an error that has an error page at the level of debugging.
void write_error_log(JsonWriter& json, const std::string& path) {
    if (path.empty()) return;
    json.begin_object("scrimp_errors");
    json.raw_field("include", R"(["http.log.error"])");
    json.field("level", "DEBUG");
    json.raw_field(
        "writer",
        fmt::format(R"({{"output": "file", "filename": {}, "roll_size_mb": 8, "roll_keep": 1}})",
                    json_string(path)));
    json.raw_field("encoder", R"({"format": "filter", "wrap": {"format": "json"}, )"
                              R"("fields": {"request>headers": {"filter": "delete"}}})");
    json.end_object();
}

}  // namespace

std::string caddy_error_log(std::string_view access_log) {
    constexpr std::string_view ending = "-requests.log";
    if (!access_log.ends_with(ending)) return "";
    access_log.remove_suffix(ending.size());
    return std::string(access_log) + "-errors.log";
}

void write_caddy_logs(JsonWriter& json, const RenderOptions& options) {
    json.begin_object("logging");
    json.begin_object("logs");
    // The errors of a single request contain the client's address and the URL.
    constexpr std::string_view request_loggers = R"(["http.log", "http.handlers"])";
    json.raw_field("default", fmt::format(R"({{"exclude": {}}})", options.access_log_path.empty()
                                                                      ? request_loggers
                                                                      : caddy_access_logger));
    write_caddy_traffic_log(json, options);
    write_access_log(json, options);
    write_error_log(json, caddy_error_log(options.access_log_path));
    json.end_object();
    json.end_object();
}

namespace {

constexpr std::string_view logger_name = "scrimp_traffic";
constexpr std::string_view logger_key = "\"logger\":\"http.log.access.scrimp_traffic.";
constexpr std::string_view said_key = "\"user_id\":\"";
constexpr std::string_view status_key = "\"status\":";

std::string caddy_site_name(const service::Route& route) {
    return fmt::format("{}:{}", route.application.name.text(), route.application.listen_port);
}

/// What follows the key; empty if it is not there.
std::string_view text_behind(std::string_view text, std::string_view key, char end) {
    const std::size_t at = text.find(key);
    if (at == std::string_view::npos) return {};
    text.remove_prefix(at + key.size());
    return text.substr(0, text.find(end));
}

template <class Number>
Number caddy_number(std::string_view text, Number otherwise) {
    std::from_chars(text.data(), text.data() + text.size(), otherwise);
    return otherwise;
}

/// The loggers of applications with basic-auth, by domain. Where two of them share a domain, none
/// can be named.
std::map<std::string_view, std::string> caddy_loggers(const Routes& routes) {
    std::map<std::string_view, std::string> loggers;
    for (const service::Route* const route : routes) {
        if (route->application.options->basic_auth.empty()) continue;
        for (const service::Domain& domain : route->application.domains) {
            const auto [at, is_new] = loggers.try_emplace(
                domain.text(), fmt::format("{}.{}", logger_name, caddy_site_name(*route)));
            if (!is_new) at->second = logger_name;
        }
    }
    return loggers;
}

class CaddyTrafficReader final : public TrafficReader {
  public:
    void read(Instant now, std::string_view text, TrafficCounts& traffic) override {
        const std::string_view said = text_behind(text, said_key, '"');
        const std::size_t first = said.find('|');
        const std::size_t last = said.rfind('|');
        const unsigned status = caddy_number(text_behind(text, status_key, '}'), 0U);
        ServedRequests served{
            .errors = status >= 500 ? 1U : 0U,
            .client_errors = status / 100 == 4 ? 1U : 0U,
            .bytes = caddy_number(text_behind(text, R"("size":)", ','), std::uint64_t{0})};
        if (first == last) {  // A user's name.
            return traffic.add(now, text_behind(text, logger_key, '"'), served);
        }
        if (last + 1 < said.size()) {
            served.latency = caddy_number(said.substr(last + 1), 0.0) / 1000;
        }
        traffic.add(now, said.substr(0, first), served);
        const std::string_view endpoint = said.substr(first + 1, last - first - 1);
        traffic.add(now, said.substr(0, first), endpoint, served);
        traffic.observe(now, said.substr(0, first), endpoint, outcome_of_status(status));
    }
};

}  // namespace

bool has_caddy_entries(const RenderOptions& options) {
    return !options.traffic_socket.empty() || !options.access_log_path.empty();
}

void write_caddy_traffic_log(JsonWriter& json, const RenderOptions& options) {
    if (options.traffic_socket.empty()) return;
    json.begin_object("scrimp_traffic");
    json.raw_field("include", caddy_access_logger);
    json.raw_field("writer", fmt::format(R"({{"output": "net", "address": "udp/{}"}})",
                                         options.traffic_socket));
    json.begin_object("encoder");
    json.field("format", "filter");
    json.raw_field("wrap", R"({"format": "json"})");
    json.raw_field("fields",
                   R"({"request": {"filter": "delete"}, "resp_headers": {"filter": "delete"}})");
    json.end_object();
    json.end_object();
}

void write_caddy_traffic(JsonWriter& json, const RenderOptions& options, const Routes& routes) {
    if (!has_caddy_entries(options)) return;
    json.begin_object("logs");
    json.field("default_logger_name", logger_name);
    const auto loggers = caddy_loggers(routes);
    if (!loggers.empty()) {
        json.begin_object("logger_names");
        for (const auto& [domain, logger] : loggers) {
            json.field(domain, logger);
        }
        json.end_object();
    }
    json.end_object();
}

void write_caddy_site(JsonWriter& json, const RenderOptions& options, const service::Route& route) {
    if (!has_caddy_entries(options)) return;
    json.raw(fmt::format(
        R"({{"handler": "map", "source": "-", "destinations": ["{{http.auth.user.id}}"], )"
        R"("defaults": ["{}|{{http.reverse_proxy.upstream.hostport}}|)"
        R"({{http.reverse_proxy.upstream.latency_ms}}"]}})",
        caddy_site_name(route)));
}

TrafficSource caddy_traffic() {
    return {.make_reader = [] { return std::unique_ptr<TrafficReader>(new CaddyTrafficReader); },
            .names =
                [](const Routes& routes) {
                    std::vector<std::string> names;
                    for (const service::Route* route : routes) {
                        names.push_back(caddy_site_name(*route));
                    }
                    return names;
                },
            .takes_udp = true};
}

}  // namespace scrimp::proxy
