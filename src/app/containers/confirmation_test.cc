#include "app/containers/confirmation.h"

#include <gtest/gtest.h>

#include "app/containers/site_keys.h"

namespace scrimp::app {
namespace {

using UnknownKind = plan::Unknown::Kind;

TEST(Confirmation, is_not_needed_for_a_container_that_is_confirmed_or_already_served) {
    const plan::Container web{.name = "web"};
    const auto after = [&web](const ContainerEntry& entry) {
        return may_need_confirmation(web, {&entry, 1}, {});
    };
    const Json open = Json::array({Json::object()});
    const Json closed = Json::array({Json{{"deny", all_clients()}}});
    EXPECT_FALSE(may_need_confirmation(web, {}, {.move = {.confirmed = {"web"}}}));
    EXPECT_FALSE(may_need_confirmation(web, {}, {.moved_unchecked = true}));
    EXPECT_FALSE(after({.service = "web", .applications = open}));
    EXPECT_TRUE(after({.service = "other", .applications = open}));
    EXPECT_TRUE(after({.service = "web", .applications = closed}));
    EXPECT_TRUE(after({.service = "web", .refusal = "a typo", .applications = open}));
    EXPECT_TRUE(after({.service = "web", .applications = open, .is_unconfirmed = true}));
}

TEST(Confirmation, a_missing_proxy_closes_only_a_container_that_is_known_to_be_moving) {
    const plan::Container web{.name = "web"};
    const std::set<plan::Unknown> both{{UnknownKind::Unread}, {UnknownKind::Missing}};
    const ContainerEntry unconfirmed{.service = "web", .is_unconfirmed = true};
    EXPECT_EQ(closing_unknowns(both, web, {}, {}).size(), 1U);
    EXPECT_EQ(closing_unknowns(both, web, {}, {.unconfirmed = {"web"}}).size(), 2U);
    EXPECT_EQ(closing_unknowns(both, web, {&unconfirmed, 1}, {}).size(), 2U);
}

TEST(Confirmation, only_a_loopback_proxy_on_a_balancer_leaves_the_site_open_to_local_clients) {
    const auto allowed = [](const std::set<plan::Unknown>& unknowns, bool is_balancer,
                            const Json& keys = Json::object()) {
        plan::ContainerSites sites = std::vector<plan::ContainerSite>(1);
        sites->front().keys = keys;
        close_unconfirmed(sites, unknowns, is_balancer);
        return sites ? sites->front().keys["allow"].dump() : "closed";
    };
    const plan::Unknown loopback{UnknownKind::LoopbackOnly};
    EXPECT_EQ(allowed({}, true), "null");
    EXPECT_EQ(allowed({loopback}, true), R"(["127.0.0.0/8","::1/128"])");
    EXPECT_EQ(allowed({loopback}, false), "closed");
    EXPECT_EQ(allowed({loopback}, true, {{"satisfy", "any"}}), "closed");
    EXPECT_EQ(allowed({loopback, {UnknownKind::Unread}}, true), "closed");
}

}  // namespace
}  // namespace scrimp::app
