#include "proxy/nginx/stream.h"

#include <gtest/gtest.h>

#include "proxy/nginx/http_block.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"

namespace scrimp::proxy {
namespace {

constexpr const char* stream_path = "/etc/nginx/scrimplb.stream";

RenderOptions options() {
    return {.tls_chain_path = "/etc/ssl/chain.pem",
            .tls_key_path = "/etc/ssl/key.pem",
            .ipv6 = false,
            .stream_target_path = stream_path};
}

service::Route route(std::string_view name, std::uint16_t port, service::Protocol protocol,
                     service::Options asked = {}) {
    service::Route made{.application = {.name = *service::Name::parse(name),
                                        .listen_port = port,
                                        .application_port = 5432,
                                        .protocol = protocol,
                                        .domains = {*service::Domain::parse("db.example")}},
                        .upstreams = {}};
    if (asked != service::Options()) made.application.options = service::SharedOptions(asked);
    service::Upstream upstream;
    upstream.endpoint = *parse_endpoint("10.0.0.7:5432");
    made.upstreams.push_back(upstream);
    return made;
}

service::RoutingTable table() {
    return {.revision = 1,
            .routes = {route("db", 5432, service::Protocol::Tcp),
                       route("names", 53, service::Protocol::Udp),
                       route("web", 443, service::Protocol::Http)}};
}

TEST(NginxStream, keeps_tcp_and_udp_in_a_file_of_their_own) {
    const std::string text = render_nginx(table(), options())->text;
    const auto file = nginx_stream_in(text);
    ASSERT_TRUE(file);
    EXPECT_EQ(file->path, stream_path);
    EXPECT_EQ(file->contents,
              "# Written by Scrimp LB and overwritten with the next change: do not edit.\n"
              "limit_conn_zone $pid/$protocol/$server_port zone=scrimp_share_ports:1m;\n"
              "limit_conn_zone $pid/$server_addr zone=scrimp_share_passthrough:1m;\n"
              "upstream scrimp_db {\n"
              "    zone scrimp_streams 1028k;\n"
              "    server 10.0.0.7:5432 max_fails=3 fail_timeout=1s;\n"
              "}\n"
              "server {\n"
              "    listen 5432;\n"
              "    limit_conn scrimp_share_ports 1600;\n"
              "    proxy_connect_timeout 2000ms;\n"
              "    proxy_next_upstream_timeout 6000ms;\n"
              "    proxy_timeout 3600000ms;\n"
              "    proxy_half_close on;\n"
              "    proxy_pass scrimp_db;\n"
              "}\n"
              "upstream scrimp_names {\n"
              "    zone scrimp_streams;\n"
              "    server 10.0.0.7:5432 max_fails=3 fail_timeout=1s;\n"
              "}\n"
              "server {\n"
              "    listen 53 udp reuseport;\n"
              "    limit_conn scrimp_share_ports 1600;\n"
              "    proxy_connect_timeout 2000ms;\n"
              "    proxy_next_upstream_timeout 6000ms;\n"
              "    proxy_timeout 60000ms;\n"
              "    proxy_pass scrimp_names;\n"
              "}\n");
    EXPECT_NE(text.find("\nupstream scrimp_web {\n    zone scrimp_upstreams "), std::string::npos);
    EXPECT_EQ(text.find("\nupstream scrimp_db"), std::string::npos) << "http has nothing of it";
}

TEST(NginxStream, omits_half_close_for_an_nginx_that_lacks_it) {
    RenderOptions old = options();
    old.proxy_version = 1'018'000;
    EXPECT_EQ(render_nginx(table(), old)->text.find("proxy_half_close"), std::string::npos);
}

TEST(NginxStream, writes_a_stream_block_only_if_it_is_needed_and_the_operator_has_none) {
    RenderOptions packaged = options();
    packaged.target_path = "/lb/lb.conf";
    const auto main_block = [&packaged](const service::RoutingTable& routes) {
        return nginx_main_block_in(render_nginx(routes, packaged)->text).value();
    };
    EXPECT_EQ(main_block(table()).path, "/lb/.lb.conf.main");
    EXPECT_EQ(main_block(table()), main_block({}));
    packaged.learned = nginx_http_sentence({.needs_stream_block = true});
    EXPECT_NE(main_block(table()).contents.find("\nstream {\nlimit_conn_zone "), std::string::npos);
    EXPECT_EQ(main_block({}).contents.find("stream"), std::string::npos);
}

TEST(NginxStream, lets_in_and_tells_who_asks_as_the_application_wishes) {
    const service::Options asked{.balance = service::Balance::LeastConnections,
                                 .proxy_protocol = true,
                                 .allow = {*parse_network("10.0.0.0/8")},
                                 .deny = {*parse_network("10.0.0.9/32")}};
    const auto file = nginx_stream_in(
        render_nginx({.revision = 1, .routes = {route("db", 5432, service::Protocol::Tcp, asked)}},
                     options())
            ->text);
    for (const char* line : {"\n    least_conn;\n", "\n    proxy_protocol on;\n",
                             "\n    deny 10.0.0.9/32;\n    allow 10.0.0.0/8;\n    deny all;\n"}) {
        EXPECT_NE(file->contents.find(line), std::string::npos) << line << file->contents;
    }
}

TEST(NginxStream, is_no_part_of_a_text_without_a_place_for_it) {
    RenderOptions without = options();
    without.stream_target_path.clear();
    EXPECT_FALSE(nginx_stream_in(render_nginx({}, without)->text));
    const auto empty = nginx_stream_in(render_nginx({}, options())->text);
    ASSERT_TRUE(empty) << "who has a place for it gets the file, so that the old one is emptied";
    EXPECT_EQ(empty->contents.find("server"), std::string::npos);
}

TEST(NginxStream, is_read_back_by_who_activates_as_root) {
    const std::string text = render_nginx(table(), options())->text;
    const auto checked = check_nginx_rendering(text, options());
    EXPECT_TRUE(checked) << checked.error().message;
    std::string bent = text;
    bent.replace(bent.find("#|     listen 5432;"), 0, "#|     include /etc/shadow;\n");
    EXPECT_FALSE(check_nginx_rendering(bent, options()));
    RenderOptions elsewhere = options();
    elsewhere.stream_target_path = "/etc/nginx/other.stream";
    EXPECT_FALSE(check_nginx_rendering(text, elsewhere)) << "the path is the helper's own";
}

TEST(NginxStream, refuses_what_speaks_of_requests) {
    const auto said = [](service::Protocol protocol, const service::Options& asked) {
        return lacks_nginx_with_streams(route("db", 5432, protocol, asked).application);
    };
    EXPECT_EQ(said(service::Protocol::Tcp, {}), std::nullopt);
    EXPECT_EQ(said(service::Protocol::Udp, {}), std::nullopt);
    EXPECT_EQ(said(service::Protocol::Tcp, {.paths = {"/a"}}),
              "paths: of tcp traffic, nginx sees no HTTP requests");
    EXPECT_EQ(said(service::Protocol::Udp, {.proxy_protocol = true}),
              "proxy-protocol: nginx sends it at the beginning of a connection, and udp has no "
              "connections");
}

}  // namespace
}  // namespace scrimp::proxy
