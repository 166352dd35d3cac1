#include "admin/judgement/site.h"

#include <gtest/gtest.h>

#include "admin/judgement/judgement.h"
#include "admin/judgement/planned_rows_test.h"

namespace scrimp::admin {
namespace {

using Names = std::vector<std::string>;

/// Returns the names of sites that have the domain a.example, and these protocols and ports.
Names names_on(const std::vector<std::pair<std::string, std::uint16_t>>& ports,
               const std::vector<std::string>& paths = {}) {
    RoutesView routes;
    routes.routes.reserve(ports.size());
    for (const auto& [protocol, port] : ports) {
        routes.routes.push_back({.application = "a",
                                 .listen_port = port,
                                 .protocol = protocol,
                                 .domains = {"a.example"},
                                 .paths = paths});
    }
    const Judgement judgement = judge_rows({.routes = &routes});
    Names names;
    names.reserve(ports.size());
    for (const Site& site : judgement.sites) names.push_back(site.name);
    return names;
}

TEST(SiteName, of_a_tcp_or_udp_site_has_its_protocol_and_port) {
    EXPECT_EQ(
        names_on({{"http", 443}, {"udp", 53}, {"udp", 54}, {"tcp", 53}}),
        (Names{"a.example", "udp://a.example:53", "udp://a.example:54", "tcp://a.example:53"}));
}

TEST(SiteName, of_a_web_site_has_its_port_only_if_the_name_would_be_ambiguous) {
    EXPECT_EQ(names_on({{"http", 8443}}), Names{"a.example"});
    EXPECT_EQ(names_on({{"http", 443}, {"http", 8443}}), (Names{"a.example", "a.example:8443"}));
    EXPECT_EQ(names_on({{"http", 80}, {"http", 443}}, {"/api"}),
              (Names{"a.example:80/api", "a.example/api"}));
}

}  // namespace
}  // namespace scrimp::admin
