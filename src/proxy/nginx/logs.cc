#include "proxy/nginx/logs.h"

#include <cstddef>
#include <string>

#include <fmt/format.h>

#include "base/replace.h"
#include "proxy/generator/names.h"
#include "proxy/generator/traffic.h"
#include "proxy/nginx/closing.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/links.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/traffic_reader.h"
#include "proxy/nginx/upstream_names.h"
#include "proxy/nginx/variables.h"
#include "service/sites/site_caches.h"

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
    R"("has_credentials":$scrimp_has_credentials,)"
    R"("duration":$request_time,"size":$body_bytes_sent,"status":$status}';)";

constexpr std::string_view log_words = "access_log \"";

}  // namespace

void write_nginx_access_log(Text& text, const RenderOptions& options,
                            const service::RoutingTable& table,
                            const std::vector<std::string>& upstream_names, bool expects_keys) {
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
    // Many clients send their password only after a 401, which is therefore no failed login.
    text.line("map $http_authorization $scrimp_has_credentials { default true; '' false; }");
    std::string format(access_format);
    if (has_caches(table)) replace_all(format, "$upstream_addr", "$scrimp_upstream");
    if (expects_keys) adapt_log_to_links(format);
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
    const std::size_t format =
        text.find(access_format.substr(0, access_format.find("$request_uri")));
    if (format == std::string_view::npos) return {};
    const std::size_t begin = text.find(log_words, format);
    if (begin == std::string_view::npos) return {};
    text.remove_prefix(begin + log_words.size());
    return std::string(text.substr(0, text.find('"')));
}

namespace {

constexpr std::string_view log_format =
    "log_format scrimp_traffic '$scrimp_told $request_method{}|$scrimp_site $host|$status{}|"
    "$upstream_addr|$upstream_status|$upstream_header_time|$bytes_sent{}$scrimp_own';";

std::string log_line(const RenderOptions& options) {
    return fmt::format(
        "access_log syslog:server=unix:{},nohostname,tag=scrimp scrimp_traffic "
        "if={}$scrimp_told;",
        options.traffic_socket, nginx_answer);
}

}  // namespace

void write_nginx_traffic_log(Text& text, const RenderOptions& options, bool has_caches,
                             bool blocks_requests) {
    if (options.traffic_socket.empty()) return;
    text.open("split_clients $request_id $scrimp_sample");
    text.line(fmt::format("{}% {};", 100.0 / sample_scale, sample_scale));
    text.line("* '';");
    text.close();
    if (has_caches) {
        // A log would show each missing value as a hyphen.
        text.line(
            R"(map '' $scrimp_hop { default "$upstream_cache_status $sent_http_x_cache_reason"; })");
    }
    text.open(R"(map "$request_method $http_user_agent" $scrimp_own)");
    text.line(fmt::format(R"("~^GET scrimplb-(?:serve|explain)$" {};)", nginx_own_request_mark));
    text.close();
    text.line(
        fmt::format(log_format, closes_before_reload(options) ? " $http2$connection_requests" : "",
                    blocks_requests ? "$scrimp_blocked" : "", has_caches ? "|$scrimp_hop" : ""));
}

void write_nginx_traffic(Text& text, const RenderOptions& options, std::string_view site,
                         std::string_view application) {
    if (!site.empty()) write_nginx_site(text, options, site, application);
    if (options.traffic_socket.empty()) return;
    const std::string link = traffic_link_of(options.traffic_socket);
    if (options.is_cache_origin) text.line(fmt::format("set $scrimp_hop {};", nginx_origin_word));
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

}  // namespace scrimp::proxy
