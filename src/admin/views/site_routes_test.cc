#include "admin/views/site_routes.h"

#include <array>

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

/// Returns true if the balancer connects to `asking`, whose sibling serves the same site.
bool is_probed(service::UpstreamStatus asking) {
    const service::Application shop{.name = service::Name::parse("shop").value(),
                                    .listen_port = 443,
                                    .application_port = 8080,
                                    .protocol = service::Protocol::Http,
                                    .domains = {service::Domain::parse("shop.example").value()}};
    asking.application = &shop;
    asking.member_name = "b2";
    asking.endpoint = parse_ip("10.0.0.2", 8080).value();
    const std::array statuses{service::UpstreamStatus{.application = &shop,
                                                      .member_name = "b1",
                                                      .endpoint = *parse_ip("10.0.0.1", 8080),
                                                      .in_rotation = true},
                              asking};
    const SiteQuestion question{.domain = "shop.example", .listen_port = 443, .probe = 8080};
    return site_routes(question, "b2", statuses, {}, {nullptr, true}).probed == &statuses[1];
}

TEST(SiteRoutes, probe_the_asking_backend_even_after_the_balancer_has_ejected_it) {
    EXPECT_TRUE(is_probed({.in_rotation = true}));
    EXPECT_TRUE(is_probed({.is_reserve = true}));
    EXPECT_TRUE(is_probed({.is_outlier = true}));
}

TEST(SiteRoutes, do_not_probe_a_backend_that_has_withdrawn_itself) {
    EXPECT_FALSE(is_probed({.condition = {.state = service::Availability::Maintenance}}));
}

}  // namespace
}  // namespace scrimp::admin
