#include <gtest/gtest.h>

#include "proxy/engines.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"

namespace scrimp::proxy {
namespace {

RenderOptions with_http3() {
    return {.tls_chain_path = "/etc/ssl/chain.pem",
            .tls_key_path = "/etc/ssl/chain.pem.key",
            .proxy_version = 1'026'003,
            .http3 = true,
            .target_path = "/etc/lb.conf"};
}

service::Route http3_route(std::string_view name, std::uint16_t port, service::Protocol protocol,
                           service::Options options = {}) {
    return {.application = {.name = *service::Name::parse(name),
                            .listen_port = port,
                            .application_port = 80,
                            .protocol = protocol,
                            .domains = {*service::Domain::parse(name)},
                            .options = service::SharedOptions(std::move(options))},
            .upstreams = {{.member_name = "b", .endpoint = *parse_endpoint("10.0.0.1:80")}}};
}

std::string http3_text(std::string_view engine, const RenderOptions& options,
                       std::vector<service::Route> routes) {
    const auto rendered =
        find_generator(engine)->render({.revision = 1, .routes = std::move(routes)}, options);
    EXPECT_TRUE(rendered) << rendered.error().message;
    return rendered.value_or(Rendered{}).text;
}

std::size_t count_of(const std::string& text, std::string_view part) {
    std::size_t found = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
    return found;
}

const std::vector<service::Route>& served_by_http3() {
    using service::Protocol;
    static const std::vector<service::Route> routes = {
        http3_route("a.example", 443, Protocol::Http),
        http3_route("b.example", 443, Protocol::Http, {.body_limit_bytes = 1}),
        http3_route("c.example", 8443, Protocol::Http)};
    return routes;
}

TEST(Http3, listens_beside_each_server_of_nginx_on_the_https_port) {
    const std::string text = http3_text("nginx", with_http3(), served_by_http3());
    // nginx takes `reuseport` once for each address.
    EXPECT_EQ(count_of(text, "listen 443 quic reuseport default_server;"), 1U);
    EXPECT_EQ(count_of(text, "listen [::]:443 quic reuseport default_server;"), 1U);
    EXPECT_EQ(count_of(text, "listen 443 quic"), count_of(text, "listen 443 ssl"));
    EXPECT_EQ(count_of(text, "listen 8443 quic"), 0U);
    EXPECT_EQ(count_of(text, R"(set $scrimp_alt_svc 'h3=":443"; ma=86400';)"), 2U);
    EXPECT_EQ(count_of(text, "quic_host_key \"/etc/ssl/chain.pem.key\";"), 1U);
    EXPECT_TRUE(check_nginx_rendering(text, with_http3()));
    RenderOptions without = with_http3();
    without.http3 = false;
    EXPECT_TRUE(check_nginx_rendering(text, without)) << "the helper's nginx may be older";
    const std::string plain = http3_text("nginx", without, served_by_http3());
    for (const char* word : {"quic", "Alt-Svc", "alt_svc"}) EXPECT_EQ(count_of(plain, word), 0U);
}

TEST(Http3, leaves_the_datagrams_of_a_port_to_an_application) {
    auto routes = served_by_http3();
    routes.push_back(http3_route("dns", 443, service::Protocol::Udp));
    RenderOptions options = with_http3();
    options.stream_target_path = "/etc/streams.conf";
    EXPECT_EQ(count_of(http3_text("nginx", options, routes), " quic"), 0U);
}

TEST(Http3, is_offered_at_the_port_that_clients_reach) {
    RenderOptions options = with_http3();
    options.https_port = 8443;
    options.public_https_port = 9443;
    for (const char* engine : {"nginx", "haproxy", "caddy"}) {
        const std::string text = http3_text(engine, options, served_by_http3());
        EXPECT_NE(text.find("9443"), std::string::npos) << engine;
        EXPECT_EQ(text.find("h3=\\\":8443"), std::string::npos) << engine;
        EXPECT_EQ(text.find("h3=\":8443"), std::string::npos) << engine;
    }
}

TEST(Http3, is_limited_in_haproxy_where_its_library_is) {
    RenderOptions options = with_http3();
    const std::string whole = http3_text("haproxy", options, served_by_http3());
    EXPECT_EQ(count_of(whole, "    bind quic4@:443 ssl crt /etc/ssl/chain.pem alpn h3 "), 1U);
    EXPECT_EQ(count_of(whole, "    bind quic6@[::]:443 v6only ssl "), 1U);
    EXPECT_EQ(count_of(whole, "limited-quic"), 0U);
    options.has_limited_quic = true;
    EXPECT_EQ(
        count_of(http3_text("haproxy", options, served_by_http3()), "\nglobal\n    limited-quic\n"),
        1U);
}

TEST(Http3, is_spoken_by_caddy_only_if_wished) {
    RenderOptions options = with_http3();
    EXPECT_EQ(count_of(http3_text("caddy", options, served_by_http3()), "\"h3\""), 1U);
    options.http3 = false;
    EXPECT_EQ(count_of(http3_text("caddy", options, served_by_http3()), "\"h3\""), 0U);
}

}  // namespace
}  // namespace scrimp::proxy
