#include "plan/sites/served_values.h"

#include <gtest/gtest.h>

namespace scrimp::plan {
namespace {

service::Application shop_allowing(std::vector<Network> networks) {
    return {.name = *service::Name::parse("shop"),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*service::Domain::parse("shop.example")},
            .options = service::SharedOptions(service::Options{.allow = std::move(networks)})};
}

TEST(ServeCommand, for_all_backends_includes_a_guard_unless_it_is_already_in_force) {
    const service::Application guarded = shop_allowing({*parse_network("10.0.0.0/8")});
    service::SiteMemory changes;
    const auto records_allow = [&changes](const service::Application& served) {
        return std::ranges::any_of(
            serve_command(served, changes, {}, true, false).set,
            [](const service::FileValue& each) { return each.place.option.key == "allow"; });
    };
    EXPECT_TRUE(records_allow(guarded));
    ASSERT_TRUE(changes.merge(std::vector<service::OptionChange>{
        {.application = guarded, .key = "allow", .machine = "b1", .writer = "w", .version = 1}}));
    EXPECT_FALSE(records_allow(guarded));
    EXPECT_TRUE(records_allow(shop_allowing({*parse_network("192.168.0.0/16")})));
    EXPECT_TRUE(records_allow(shop_allowing({})));
}

}  // namespace
}  // namespace scrimp::plan
