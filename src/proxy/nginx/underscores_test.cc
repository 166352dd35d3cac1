#include "proxy/nginx/underscores.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "proxy/generator/input_note.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

/// One site on port 443 with these further members.
service::RoutingTable table_with_members(std::string_view members) {
    const auto json = parse_json(fmt::format(
        R"({{"name": "web", "listen-port": 443, "application-port": 80, "protocol": "http", )"
        R"("domains": ["a.example"]{}}})",
        members));
    return {.routes = {{.application = service::parse_application(json.value()).value(),
                        .upstreams = {{"b1", *parse_endpoint("10.0.0.1:80")}}}}};
}

RenderOptions beside_ports(std::optional<std::vector<std::uint16_t>> ports) {
    return {.tls_chain_path = "/chain.pem",
            .tls_key_path = "/key.pem",
            .target_path = "/lb/scrimplb.conf",
            .foreign_ports = std::move(ports)};
}

/// Returns "forwarded", the cause of the removal, or "removed" if the text names no cause.
std::string fate_of_underscores(const RenderOptions& options, std::string_view members = "") {
    const std::string text = render_nginx(table_with_members(members), options).value().text;
    EXPECT_TRUE(check_nginx_rendering(text, options)) << "a text without a note is understood";
    const bool forwards = text.find(nginx_allow_underscores) != std::string::npos;
    EXPECT_EQ(text.find("proxy_set_header x_real-ip '';") != std::string::npos, forwards);
    const auto removal = removed_underscores_in(text);
    if (removal && !forwards) return removal->substr(removal->find("because"));
    return forwards && !removal ? "forwarded" : "removed";
}

TEST(NginxUnderscores, are_forwarded_on_a_port_without_servers_of_the_operator) {
    EXPECT_EQ(fate_of_underscores(beside_ports({{80, 8443}})), "forwarded");
    EXPECT_EQ(fate_of_underscores(beside_ports({{80, 443}})),
              "because your own nginx sites also use port 443");
    EXPECT_EQ(fate_of_underscores(beside_ports(std::nullopt)), "removed");
    EXPECT_EQ(fate_of_underscores(beside_ports({{80, 443}}), R"(, "underscore-headers": true)"),
              "forwarded");
}

TEST(NginxUnderscores, are_removed_if_a_look_alike_could_be_believed) {
    for (const auto list : {&RenderOptions::trusted_proxies, &RenderOptions::identity_proxies}) {
        RenderOptions options = beside_ports({{80, 81}});
        options.*list = {parse_network("10.0.0.0/8").value()};
        EXPECT_EQ(fate_of_underscores(options),
                  "because trusted-proxies or identity-proxies is set");
    }
    for (const std::string_view members :
         {R"(, "request-headers": {"a-b-c-d-e-f-g-h": "1"})",
          R"(, "forward-auth": {"application": "sso", "headers": ["a-b-c-d-e-f-g-h"]})"}) {
        EXPECT_EQ(fate_of_underscores(beside_ports({{80, 81}}), members),
                  "because the header a-b-c-d-e-f-g-h has over 6 hyphens");
    }
}

TEST(NginxUnderscores, are_decided_alike_by_the_root_helper) {
    using Ports = std::optional<std::vector<std::uint16_t>>;
    for (const Ports& ports : {Ports(), Ports(std::in_place), Ports({80, 443})}) {
        RenderOptions read = beside_ports({{1, 2}});
        ASSERT_TRUE(read_input_note(input_note(table_with_members(""), beside_ports(ports)), read));
        EXPECT_EQ(read.foreign_ports, ports);
    }
}

}  // namespace
}  // namespace scrimp::proxy
