#include "proxy/nginx/logs.h"

#include <gtest/gtest.h>

#include "proxy/engines.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/verify.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

constexpr const char* access_log = "/var/log/nginx/scrimplb.log";

service::Route logged_route(std::string_view name, std::uint16_t port, std::string_view domain,
                            service::Options options = {}) {
    return {.application = {.name = *service::Name::parse(name),
                            .listen_port = port,
                            .application_port = 80,
                            .protocol = service::Protocol::Http,
                            .domains = {*service::Domain::parse(domain)},
                            .options = service::SharedOptions(std::move(options))},
            .upstreams = {{.member_name = "b", .endpoint = *parse_endpoint("10.0.0.1:80")}}};
}

/// An application in a shared server, one in its own, and one whose upstream has another name.
service::RoutingTable logged_table() {
    return {.revision = 1,
            .routes = {logged_route("shop", 443, "shop.example", {.paths = {"/a"}}),
                       logged_route("web", 80, "web.example"),
                       logged_route("web", 443, "web.example")}};
}

std::string logged_text(std::string_view engine, const RenderOptions& options) {
    const auto rendered = find_generator(engine)->render(logged_table(), options);
    EXPECT_TRUE(rendered) << rendered.error().message;
    return rendered.value_or(Rendered{}).text;
}

RenderOptions logging() {
    return {.tls_chain_path = "/etc/ssl/chain.pem",
            .tls_key_path = "/etc/ssl/chain.pem.key",
            .access_log_path = access_log,
            .target_path = "/etc/lb.conf"};
}

std::size_t times(const std::string& text, std::string_view part) {
    std::size_t found = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
    return found;
}

TEST(AccessLog, is_off_by_default) {
    RenderOptions options = logging();
    options.access_log_path.clear();
    for (const char* engine : {"nginx", "haproxy", "caddy"}) {
        const std::string text = logged_text(engine, options);
        EXPECT_EQ(text.find("http.log.access"), std::string::npos) << engine;
        EXPECT_EQ(text.find("scrimp_log"), std::string::npos) << engine;
    }
    EXPECT_EQ(nginx_access_log_in(logged_text("nginx", options)), "");
}

TEST(AccessLog, replaces_the_operators_logs_in_each_server_of_nginx) {
    const std::string line =
        "access_log \"" + std::string(access_log) + "\" scrimp_access buffer=32k flush=100ms;";
    const std::string text = logged_text("nginx", logging());
    EXPECT_EQ(times(text, "\n    " + line), 3U);
    EXPECT_EQ(times(text, "\naccess_log"), 0U);
    EXPECT_EQ(nginx_access_log_in(text), access_log);
}

TEST(AccessLog, goes_through_links_once_the_check_of_nginx_has_made_them) {
    RenderOptions options = logging();
    options.learned = nginx_http_sentence({.links_logs = true, .error_level = "warn"});
    const std::string text = logged_text("nginx", options);
    EXPECT_EQ(times(text, "access_log \"/etc/.lb.conf.requests\" scrimp_access buffer="), 3U);
    EXPECT_EQ(times(text, "error_log \"/etc/.lb.conf.errors\" warn;"), 3U);
    EXPECT_EQ(times(text, " buffer="), 3U);
    EXPECT_EQ(nginx_access_log_in(text), access_log);
    EXPECT_TRUE(check_nginx_rendering(text, logging()));

    options.learned = nginx_http_sentence({.links_logs = true, .error_level = "debug"});
    EXPECT_EQ(times(logged_text("nginx", options), "error_log"), 0U);
}

TEST(AccessLog, names_applications_of_nginx_as_they_are_called) {
    const std::string text = logged_text("nginx", logging());
    EXPECT_NE(text.find("    http://scrimp_web_2 web;\n"), std::string::npos);
    EXPECT_EQ(text.find("    http://scrimp_web web;\n"), std::string::npos);
    EXPECT_NE(text.find("set $scrimp_site scrimp_shop;"), std::string::npos);
}

TEST(AccessLog, matches_long_names_in_nginx_by_a_pattern) {
    const std::string name(50, 'A');
    const service::RoutingTable table{.routes = {logged_route(name, 443, "a.example")}};
    const std::string text = find_generator("nginx")->render(table, logging()).value().text;
    EXPECT_LT(text.find("\\Qscrimp_" + std::string(50, 'a') + "\\E$\" " + name + ";"),
              text.find("$scrimp_named;"));
    EXPECT_TRUE(check_nginx_rendering(text, logging()));
}

TEST(AccessLog, is_read_back_with_the_path_of_the_configuration_only) {
    RenderOptions options = logging();
    const std::string text = logged_text("nginx", options);
    const auto read = check_nginx_rendering(text, options);
    EXPECT_TRUE(read) << read.error().message;
    options.access_log_path = "/etc/shadow";
    EXPECT_FALSE(check_nginx_rendering(text, options));
}

TEST(AccessLog, has_no_headers_of_requests_in_caddy) {
    RenderOptions options = logging();
    options.traffic_socket = "127.83.67.82:10443";
    const Json logs = Json::parse(logged_text("caddy", options))["logging"]["logs"];
    EXPECT_EQ(logs["scrimp_access"]["writer"]["filename"], access_log);
    EXPECT_EQ(logs["scrimp_access"]["encoder"]["fields"]["request>headers"]["filter"], "delete");
    EXPECT_EQ(logs["scrimp_access"]["include"], logs["scrimp_traffic"]["include"]);
    EXPECT_EQ(logs["default"]["exclude"], logs["scrimp_traffic"]["include"]);
}

TEST(AccessLog, goes_to_a_socket_from_haproxy) {
    const std::string text = logged_text("haproxy", logging());
    EXPECT_EQ(times(text, "    log /var/log/nginx/scrimplb.log len 8192 local0 err info\n"), 2U);
    EXPECT_EQ(times(text, "log global"), 0U);
    EXPECT_EQ(times(text, "set-var(txn.scrimp_log_application) str(web)"), 2U);
    RenderOptions other = logging();
    other.access_log_path = "/dev/log with";
    EXPECT_FALSE(find_generator("haproxy")->render({}, other));
}

}  // namespace
}  // namespace scrimp::proxy
