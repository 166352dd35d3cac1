#include "admin/judgement/site.h"

#include <gtest/gtest.h>

#include "admin/judgement/site_problems.h"
#include "admin/judgement/visitors.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

RouteRow shop_route(std::vector<std::string> paths, std::uint16_t port = 443) {
    return {.application = "shop",
            .listen_port = port,
            .protocol = "http",
            .domains = {"*.shop.example", "shop.example"},
            .paths = std::move(paths),
            .traffic = proxy::TrafficFigures{.requests = 7}};
}

TEST(TunnelBackend, is_told_to_open_its_firewall_if_only_the_balancer_times_out) {
    const auto fix = [](const AppTarget& target) {
        return health_problem(target, service::Availability::Unavailable, "Target.Timeout").fix;
    };
    EXPECT_EQ(fix({.application = "shop", .is_tunnelled = true, .observer = "vps"}),
              "Allow connections on the interface scrimplb0 in this machine's firewall.");
    EXPECT_EQ(fix({.machine = "home", .is_tunnelled = true, .observer = "the balancer"}),
              "Run `scrimplb status` on home to see what blocks the connection.");
}

TEST(SiteUrl, has_the_scheme_the_port_and_the_path) {
    EXPECT_EQ(site_of(shop_route({})).url, "https://shop.example/");
    EXPECT_EQ(site_of(shop_route({"/api"}, 8443)).url, "https://shop.example:8443/api");
    EXPECT_EQ(site_of(shop_route({}, 80)).url, "http://shop.example/");
    RouteRow route = shop_route({}, 8080);
    route.is_plain = true;
    EXPECT_EQ(site_of(route).url, "http://shop.example:8080/");
    route.protocol = "tcp";
    EXPECT_EQ(site_of(route).url, "");
}

TEST(SitePaths, count_as_one_site_with_the_worst_state_and_have_their_traffic_once) {
    std::vector sites{site_of(shop_route({"/admin"})), site_of(shop_route({})),
                      site_of(shop_route({"/api"})), site_of(shop_route({}, 8443))};
    EXPECT_EQ(counts_of(sites).up, 2U);
    sites[2].set(SiteState::Down, {&problems::app_errors, "shop", "It fails."});
    EXPECT_EQ(counts_of(sites).up, 1U);
    EXPECT_EQ(counts_of(sites).down, 1U);
    keep_traffic_once(sites);
    for (std::size_t i = 0; i < sites.size(); ++i)
        EXPECT_EQ(sites[i].traffic.has_value(), i % 2 == 1) << i;
}

TEST(SiteErrors, end_when_the_latest_successes_cannot_be_luck) {
    const auto after = [](double share, std::uint64_t successes) {
        return fails_often(proxy::TrafficFigures{.errors = 100,
                                                 .per_second = 10,
                                                 .error_share = share,
                                                 .successes_since_error = successes});
    };
    EXPECT_TRUE(after(0.95, 4));
    EXPECT_FALSE(after(0.95, 5));
    EXPECT_TRUE(after(0.25, 20));
    EXPECT_FALSE(after(0.25, 25));
}

}  // namespace
}  // namespace scrimp::admin
