#include "proxy/nginx/logs.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include <fmt/format.h>

#include "base/replace.h"
#include "proxy/generator/names.h"
#include "proxy/generator/traffic.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/upstream_names.h"
#include "proxy/nginx/variables.h"
#include "service/routing/site_caches.h"
#include "text/url.h"

namespace scrimp::proxy {
namespace {

/// nginx knows no other header's secrets from its contents, so only these two are in the log.
constexpr std::string_view access_format =
    R"(log_format scrimp_access escape=json '{"level":"info","ts":$msec,)"
    R"("logger":"http.log.access","msg":"handled request",)"
    R"("request":{"remote_ip":"$remote_addr","client_ip":"$remote_addr",)"
    R"("proto":"$server_protocol","method":"$request_method","host":"$host","uri":"$request_uri",)"
    R"("headers":{"User-Agent":["$http_user_agent"],"Referer":["$http_referer"]}},)"
    R"("upstream":"$scrimp_application/$upstream_addr",)"
    R"("duration":$request_time,"size":$body_bytes_sent,"status":$status}';)";

constexpr std::string_view log_words = "access_log \"";

}  // namespace

void write_nginx_access_log(Text& text, const RenderOptions& options,
                            const service::RoutingTable& table,
                            const std::vector<std::string>& upstream_names) {
    if (options.access_log_path.empty()) return;
    // The name of an upstream is that of its application, but for capital letters and numbers.
    text.open(nginx_application_map);
    text.line("default '';");
    for (std::size_t i = 0; i < upstream_names.size(); ++i) {
        const service::Application& application = table.routes[i].application;
        if (!has_requests(application)) continue;
        if (without_padding(upstream_names[i]) ==
            std::string(upstream_prefix) + application.name.text())
            continue;
        for (const std::string& scheme :
             {std::string(), fmt::format("{}://", service::name_of(application.protocol))}) {
            const std::string key = nginx_name_key(scheme + upstream_names[i]);
            text.line(fmt::format("{} {};", key, application.name.text()));
        }
    }
    text.line(
        fmt::format("\"~^([a-z]+://)?{}(?<scrimp_named>[^+]+)\" $scrimp_named;", upstream_prefix));
    text.close();
    std::string format(access_format);
    if (has_caches(table)) replace_all(format, "$upstream_addr", "$scrimp_upstream");
    text.line(format);
}

void write_nginx_access(Text& text, const RenderOptions& options) {
    const std::string& path = options.access_log_path;
    if (path.empty() || options.is_cache_origin) {
        // `access_log off` would also disable the server's reports to the node.
        text.line("access_log syslog:server=unix:/dev/null combined if=0;");
    } else {
        const bool is_linked = nginx_http(options).links_logs;
        // nginx still opens the file, which tells the node which nginx to signal.
        if (is_linked) text.line(fmt::format("{}{}\" scrimp_access if=0;", log_words, path));
        // The buffer saves a system call for each request of a busy site.
        text.line(fmt::format(
            "{}{}\" scrimp_access buffer=32k flush=100ms;", log_words,
            is_linked ? nginx_log_link(options.target_path, nginx_request_link) : path));
    }
    write_nginx_error_log(text, options);
}

void write_nginx_error_log(Text& text, const RenderOptions& options) {
    // The error of a single request contains the client's address and the URL.
    if (options.access_log_path.empty()) return text.line("error_log stderr alert;");
    const std::string level = nginx_http(options).error_level;
    if (level.empty()) return;
    text.line(fmt::format("error_log \"{}\" {};",
                          nginx_log_link(options.target_path, nginx_error_link), level));
}

std::string nginx_log_link(std::string_view target, std::string_view kind) {
    return dot_file_beside(target, fmt::format(".{}", kind));
}

std::string nginx_access_log_in(std::string_view text) {
    const std::size_t format = text.find(access_format.substr(0, access_format.find("$upstream")));
    if (format == std::string_view::npos) return {};
    const std::size_t begin = text.find(log_words, format);
    if (begin == std::string_view::npos) return {};
    text.remove_prefix(begin + log_words.size());
    return std::string(text.substr(0, text.find('"')));
}

namespace {

constexpr std::string_view log_tag = "scrimp: ";
constexpr std::string_view log_format =
    "log_format scrimp_traffic '$scrimp_told|$scrimp_site|$status|$upstream_addr|$upstream_status|"
    "$upstream_header_time|$bytes_sent";
constexpr std::string_view origin_word = "origin";

std::string log_line(const RenderOptions& options) {
    return fmt::format(
        "access_log syslog:server=unix:{},nohostname,tag=scrimp scrimp_traffic "
        "if={}$scrimp_told;",
        options.traffic_socket, nginx_answer);
}

/// Takes the text before the next `end`, and drops both.
std::string_view take_value(std::string_view& text, std::string_view end) {
    const std::size_t at = text.find(end);
    const std::string_view taken = text.substr(0, at);
    text.remove_prefix(at == std::string_view::npos ? text.size() : at + end.size());
    return taken;
}

/// Takes the value of the next attempt: "A, B : C" has three.
std::string_view take_attempt(std::string_view& values) {
    const std::size_t comma = values.find(", ");
    const std::size_t colon = values.find(" : ");
    return take_value(values, comma < colon ? ", " : " : ");
}

template <class Number>
std::optional<Number> number_of(std::string_view text) {
    Number number{};
    const auto read = std::from_chars(text.begin(), text.end(), number);
    if (read.ec != std::errc() || read.ptr != text.end()) return std::nullopt;
    return number;
}

/// `scale`: how many requests it stands for.
ServedRequests served_with(std::uint32_t scale, std::string_view status,
                           std::optional<double> latency) {
    const bool is_error = number_of<unsigned>(status).value_or(0) >= 500;
    return {.requests = scale, .errors = is_error ? scale : 0U, .latency = latency};
}

class NginxTrafficReader final : public TrafficReader {
  public:
    void read(Instant now, std::string_view text, TrafficCounts& traffic) override {
        const std::size_t begin = text.find(log_tag);
        if (begin == std::string_view::npos) return;
        text.remove_prefix(begin + log_tag.size());
        const std::uint32_t scale = std::clamp(
            number_of<std::uint32_t>(take_value(text, "|")).value_or(0), 0U, sample_scale);
        if (scale == 0) return;
        if (scale > 1) traffic.note_sample(now);
        std::string_view site = take_value(text, "|");
        take_scheme(site);
        const std::string_view status = take_value(text, "|");
        std::string_view endpoints = take_value(text, "|");
        std::string_view statuses = take_value(text, "|");
        std::string_view latencies = take_value(text, "|");
        const auto bytes = number_of<std::uint64_t>(take_value(text, "|"));
        const std::string_view cache = text;
        std::optional<double> latency;
        while (!endpoints.empty()) {
            const std::string_view endpoint = take_attempt(endpoints);
            latency = number_of<double>(take_attempt(latencies));
            const std::string_view attempt = take_attempt(statuses);
            if (endpoint.starts_with(nginx_inner_network)) continue;
            traffic.add(now, site, endpoint, served_with(scale, attempt, latency));
            traffic.observe(now, site, endpoint,
                            outcome_of_status(number_of<unsigned>(attempt).value_or(0)));
        }
        if (cache == origin_word) return;
        ServedRequests served = served_with(scale, status, latency);
        served.cached = cache.empty() || cache == "MISS" || cache == "EXPIRED" ? 0 : scale;
        served.client_errors = status.starts_with('4') ? scale : 0;
        served.bytes = scale * bytes.value_or(0);
        traffic.add(now, site, served);
    }
};

}  // namespace

void write_nginx_traffic_log(Text& text, const RenderOptions& options, bool has_caches) {
    if (options.traffic_socket.empty()) return;
    text.open("split_clients $request_id $scrimp_sample");
    text.line(fmt::format("{}% {};", 100.0 / sample_scale, sample_scale));
    text.line("* '';");
    text.close();
    if (has_caches) write_nginx_variable(text, "scrimp_hop", "");
    text.line(
        fmt::format("{}{}';", log_format, has_caches ? "|$scrimp_hop$scrimp_cache_status" : ""));
}

void write_nginx_traffic(Text& text, const RenderOptions& options, std::string_view site,
                         std::string_view application) {
    if (!site.empty()) write_nginx_site(text, options, site, application);
    if (options.traffic_socket.empty()) return;
    const std::string link = traffic_link_of(options.traffic_socket);
    if (options.is_cache_origin) text.line(fmt::format("set $scrimp_hop {};", origin_word));
    // These servers open no files but the link. Without a cache each test is a system call.
    text.line("open_file_cache max=8;");
    text.line("open_file_cache_valid 1s;");
    text.line("open_file_cache_errors on;");
    text.line("# The node uses this link to request statistics for some or all requests.");
    text.open(fmt::format("if (-e {})", link));
    text.line("set $scrimp_error 1;");
    text.line("set $scrimp_told $scrimp_sample;");
    text.close();
    text.open(fmt::format("if (-f {})", link));
    text.line("set $scrimp_told 1;");
    text.close();
    text.line(log_line(options));
}

void write_nginx_site(Text& text, const RenderOptions& options, std::string_view site,
                      std::string_view application) {
    text.line(fmt::format("set $scrimp_site {};", site));
    if (application.empty() || options.access_log_path.empty() || options.is_cache_origin) return;
    text.line(fmt::format("set $scrimp_application {};", application));
}

TrafficSource nginx_traffic() {
    return {.make_reader = [] { return std::unique_ptr<TrafficReader>(new NginxTrafficReader); },
            .names = nginx_upstream_names,
            .is_default = true};
}

}  // namespace scrimp::proxy
