#include "proxy/generator/table_diff.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

/// Each word is an application and the last byte of an upstream's address: "shop10".
service::RoutingTable table(const std::vector<std::string>& words,
                            const std::string& domain = "a.example") {
    service::RoutingTable made;
    for (const std::string& word : words) {
        const std::string name = word.substr(0, word.size() - 2);
        if (made.routes.empty() || made.routes.back().application.name.text() != name) {
            made.routes.push_back({.application = {.name = *service::Name::parse(name),
                                                   .listen_port = 443,
                                                   .application_port = 80,
                                                   .protocol = service::Protocol::Http,
                                                   .domains = {*service::Domain::parse(domain)}},
                                   .upstreams = {}});
        }
        service::Upstream upstream;
        upstream.member_name = "b" + word.substr(name.size());
        upstream.endpoint = *parse_ip("10.0.0." + word.substr(name.size()), 80);
        made.routes.back().upstreams.push_back(upstream);
    }
    return made;
}

bool hands(const service::RoutingTable& before, const service::RoutingTable& after) {
    return hands_over(routes_of(before), routes_of(after));
}

TEST(HandsOver, tells_an_upstream_that_serves_another_application_now) {
    const auto before = table({"shop10", "shop11"});
    EXPECT_TRUE(hands(before, table({"payroll10", "shop11"})));
    EXPECT_TRUE(hands(before, table({"payroll10", "payroll11"})));
    EXPECT_FALSE(hands(before, table({"payroll12", "shop11"}))) << "one is gone, another has come";
    EXPECT_FALSE(hands(before, table({"payroll10", "shop10", "shop11"}))) << "it serves both";
    EXPECT_FALSE(hands(before, before));
}

TEST(OnlyAdds, holds_if_an_old_worker_would_still_serve_its_sites_correctly) {
    const auto before = table({"shop10"});
    EXPECT_TRUE(only_adds(before, table({"api12", "shop10", "shop11"})));
    EXPECT_FALSE(only_adds(before, table({"shop11"})));
    EXPECT_FALSE(only_adds(before, table({"shop10"}, "b.example")));
    auto held = before;
    held.routes[0].is_held = true;
    EXPECT_FALSE(only_adds(before, held));
    EXPECT_TRUE(only_adds(held, before));
}

TEST(HandsOver, takes_no_other_domain_for_another_application) {
    EXPECT_FALSE(hands(table({"shop10", "shop11"}), table({"shop10", "shop11"}, "b.example")));
    EXPECT_FALSE(hands(table({"api10", "shop10"}), table({"shop10"}))) << "api is withdrawn";
    service::RoutingTable renamed = table({"shop10"});
    renamed.routes[0].upstreams[0].member_name = "c10";
    EXPECT_FALSE(hands(table({"shop10"}), renamed)) << "its node has another name";
}

}  // namespace
}  // namespace scrimp::proxy
