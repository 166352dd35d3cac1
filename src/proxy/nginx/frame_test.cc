#include "proxy/nginx/frame.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "proxy/nginx/nginx.h"

namespace scrimp::proxy {
namespace {

service::RoutingTable table(const std::vector<std::string_view>& endpoints,
                            std::string_view domain = "a.example") {
    service::Route route{.application = {.name = *service::Name::parse("web"),
                                         .listen_port = 443,
                                         .application_port = 80,
                                         .protocol = service::Protocol::Http,
                                         .domains = {*service::Domain::parse(domain)}},
                         .upstreams = {}};
    for (const std::string_view endpoint : endpoints) {
        route.upstreams.push_back({.member_name = "b", .endpoint = *parse_endpoint(endpoint)});
    }
    return {.revision = 1, .routes = {route}};
}

std::string frame_of(const service::RoutingTable& table) {
    return nginx_frame(render_nginx(table, {.tls_chain_path = "/c", .tls_key_path = "/k"})->text)
        .text;
}

TEST(NginxFrame, is_the_same_whatever_the_backends) {
    const std::string one = frame_of(table({"10.0.0.1:80"}));
    EXPECT_EQ(frame_of(table({"10.0.0.9:8080"})), one);
    service::RoutingTable many = table({"[fd00::7]:80"});
    for (int i = 1; i < 100; ++i) {
        many.routes[0].upstreams.push_back(
            {.member_name = "b",
             .endpoint = *parse_endpoint("10.0.0." + std::to_string(i) + ":80"),
             .weight = static_cast<std::uint16_t>(i)});
    }
    EXPECT_EQ(frame_of(many), one);
    EXPECT_NE(frame_of({}), one);
}

TEST(NginxFrame, is_the_same_with_more_applications_of_one_form) {
    const std::string one = frame_of(table({"10.0.0.1:80"}));
    EXPECT_EQ(frame_of(table({"10.0.0.1:80"}, "b.example")), one);
    service::RoutingTable more = table({"10.0.0.1:80"});
    more.routes.push_back(table({"10.0.0.2:80"}, "b.example").routes[0]);
    more.routes[1].application.name = *service::Name::parse("other");
    EXPECT_EQ(frame_of(more), one);
    const std::string text =
        render_nginx(more, {.tls_chain_path = "/c", .tls_key_path = "/k"})->text;
    const std::vector<std::string_view> domains = nginx_frame(text).domains;
    EXPECT_NE(std::ranges::find(domains, "b.example"), domains.end());
    const auto with = [&more](auto change) {
        service::RoutingTable changed = more;
        change(changed.routes[1].application);
        return frame_of(changed);
    };
    const std::string long_domain = std::string(50, 'l') + ".example";
    EXPECT_NE(with([&](auto& app) { app.domains = {*service::Domain::parse(long_domain)}; }), one);
    EXPECT_EQ(with([](auto& app) { app.domains = {*service::Domain::parse("*.b.example")}; }), one);
    EXPECT_NE(with([](auto& app) { app.protocol = service::Protocol::Https; }), one);
    EXPECT_NE(with([](auto& app) { app.listen_port = 8443; }), one);
    EXPECT_NE(with([](auto& app) {
                  app.options = service::SharedOptions(service::Options{.body_limit_bytes = 1});
              }),
              one);
}

service::RoutingTable sites(int count) {
    service::RoutingTable all;
    for (int i = 100; i < 100 + count; ++i) {
        const std::string name = "site" + std::to_string(i);
        all.routes.push_back(table({"10.0.0.1:80"}, name + ".example").routes[0]);
        all.routes.back().application.name = *service::Name::parse(name);
    }
    return all;
}

TEST(NginxFrame, is_the_same_with_more_domains_in_a_map) {
    const std::string forty = frame_of(sites(40));
    service::RoutingTable more = sites(400);
    EXPECT_EQ(frame_of(more), forty);
    more.routes.back().application.protocol = service::Protocol::Https;
    EXPECT_NE(frame_of(more), forty);
    for (const std::string line : {"include http://a;", "a.example http://a; b", "a.example $b;"}) {
        const std::string text = "map $host $scrimp_on_443 {\n    " + line + "\n}\n";
        EXPECT_EQ(nginx_frame(text).text, text);
    }
}

TEST(NginxFrame, is_the_same_with_more_encrypted_certificates) {
    const auto frame = [](int count, bool is_last_encrypted) {
        const service::RoutingTable all = sites(count);
        std::vector<Certificate> certificates;
        for (const service::Route& route : all.routes) {
            const std::string& name = route.application.name.text();
            certificates.push_back({.name = name,
                                    .chain_path = "/" + name,
                                    .key_path = "/" + name,
                                    .fingerprint = "0",
                                    .domains = route.application.domains,
                                    .encrypted_copy = name.substr(name.size() - 3)});
        }
        if (!is_last_encrypted) certificates.back().encrypted_copy.clear();
        RenderOptions options{.tls_chain_path = "/c", .tls_key_path = "/k"};
        options.certificates = std::make_shared<const Certificates>(std::move(certificates));
        return nginx_frame(render_nginx(all, options)->text).text;
    };
    EXPECT_EQ(frame(41, true), frame(40, true));
    EXPECT_NE(frame(41, false), frame(40, true));
}

TEST(NginxFrame, keeps_what_no_upstream_of_ours_has) {
    const auto in_upstream = [](const std::string& line) {
        return nginx_frame("upstream scrimp_a {\n    " + line + "\n}\n").text;
    };
    const std::string server = in_upstream("server 10.0.0.1:80 max_fails=3 fail_timeout=1s;");
    EXPECT_EQ(in_upstream("server 10.0.0.2:81 backup max_fails=3 fail_timeout=1s;"), server);
    for (const std::string line :
         {"", "server a.example:80 down;", "server 10.0.0.1:80 x; include /etc/shadow;",
          "server 10.0.0.1:80 \"x\";", "server 10.0.0.1:80 x", "include /etc/a;",
          "keepalive 5; } server { listen 1;"}) {
        EXPECT_NE(in_upstream(line), server) << line;
        EXPECT_NE(in_upstream(line).find(line), std::string::npos);
    }
    for (const std::string text :
         {"server 10.0.0.1:80 a;", "server_name a.example b.example;", "server_name a.example",
          "if ($host = a.example) {\n    return 301 /b;\n}\n",
          "if ($host = a.example) {\n    set $scrimp_on_443 http://a b;\n}\n"}) {
        EXPECT_TRUE(nginx_frame(text).text.starts_with(text)) << text;
    }
}

}  // namespace
}  // namespace scrimp::proxy
