#include <gtest/gtest.h>

#include "proxy/engines.h"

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

TEST(Http3, stays_off_in_nginx) {
    const std::string text = http3_text("nginx", with_http3(), served_by_http3());
    for (const char* word : {"quic", "Alt-Svc"}) EXPECT_EQ(count_of(text, word), 0U);
}

TEST(Http3, is_offered_at_the_port_that_clients_reach) {
    RenderOptions options = with_http3();
    options.https_port = 8443;
    options.public_https_port = 9443;
    for (const char* engine : {"haproxy", "caddy"}) {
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
    EXPECT_EQ(count_of(whole, "\nglobal\n    setcap cap_net_bind_service\n"), 1U);
    EXPECT_EQ(count_of(whole, "limited-quic"), 0U);
    options.has_limited_quic = true;
    EXPECT_EQ(count_of(http3_text("haproxy", options, served_by_http3()), "\n    limited-quic\n"),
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
