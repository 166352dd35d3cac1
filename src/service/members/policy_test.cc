#include "service/members/policy.h"

#include <gtest/gtest.h>

#include "service/application/access_control.h"

namespace scrimp::service {
namespace {

Application ruled_site(const std::string& name, std::uint16_t port, const Options& options = {}) {
    return {.name = Name::parse(name).value(),
            .listen_port = port,
            .application_port = 8080,
            .domains = {Domain::parse("shop.example").value()},
            .options = SharedOptions(options)};
}

TEST(RoutingPolicy, rejects_a_folder_that_overlaps_private_files) {
    const RoutingPolicy policy{.private_paths = {"/srv/lb/key.pem", "/home/lb"},
                               .private_directories = {"/etc/scrimplb"}};
    for (const char* folder : {"/", "/srv", "/srv/lb/", "//srv/./lb", "/var/../srv", "/../srv",
                               "/home/lb", "/etc", "/etc/scrimplb", "/etc/scrimplb/www"}) {
        EXPECT_TRUE(private_folder_refusal(policy, folder)) << folder;
    }
    for (const char* folder : {"", "/srv/l", "/srv/lb/www", "/home/lb/www", "/etc/scrimplb-www"}) {
        EXPECT_EQ(private_folder_refusal(policy, folder), std::nullopt) << folder;
    }
    EXPECT_EQ(private_folder_refusal(policy, "/srv"),
              "folder: /srv would publish /srv/lb/key.pem, which is private to the balancer; move "
              "the site's files to a folder of their own, such as /srv/www");
}

TEST(RoutingPolicy, keeps_an_inner_path_only_within_the_paths_of_a_rule) {
    using Paths = std::vector<std::string>;
    const auto paths_with = [](const OptionsOverride& rule, bool is_inner) {
        const auto parts = overridden({.overrides = {{"shop", rule}}}, "b1",
                                      ruled_site("shop", 443, {.paths = {"/a/admin"}}), nullptr,
                                      nullptr, [is_inner](const auto&...) { return is_inner; });
        return parts.at(0).options->paths;
    };
    EXPECT_EQ(paths_with({.said = {.paths = {"/"}}}, true), Paths{"/a/admin"});
    EXPECT_EQ(paths_with({.said = {.paths = {"/a/", "/b"}}}, true), Paths{"/a/admin"});
    EXPECT_EQ(paths_with({.unsaid = {option_key::paths}}, true), Paths{"/a/admin"});
    EXPECT_EQ(paths_with({.said = {.paths = {"/a/ad"}}}, true), Paths{"/a/ad"});
    EXPECT_EQ(paths_with({.said = {.paths = {"/"}}}, false), Paths{"/"});
}

TEST(RoutingPolicy, gives_a_plain_twin_only_the_guards_of_the_rule_for_its_original) {
    const std::vector office{parse_network("10.0.0.0/8").value()};
    const RoutingPolicy policy{.overrides = {{"shop", {.said = {.allow = office, .hsts = true}}}}};
    EXPECT_EQ(*overridden(policy, "b1", ruled_site("Shop-80", 80)).at(0).options,
              Options{.allow = office});
    EXPECT_TRUE(overridden(policy, "b1", ruled_site("shop-80", 443)).empty());
    EXPECT_TRUE(overridden(policy, "b1", ruled_site("shop-81", 80)).empty());

    EXPECT_TRUE(sets_guard(policy, "shop-80")) << "so that its name is remembered";
    const auto former = [](const auto&...) { return std::vector<std::string>{"shop-80"}; };
    EXPECT_EQ(overridden(policy, "b1", ruled_site("renamed-80", 80), former).at(0).options->allow,
              office);
}

TEST(RoutingPolicy, rejects_an_allow_list_that_accepts_the_container_engine) {
    const RoutingPolicy policy{.engine_addresses = {parse_ip("172.18.0.1").value()}};
    const auto rejects = [&policy](const char* allow, const char* deny = "192.0.2.0/24") {
        const Options options{.allow = {parse_network(allow).value()},
                              .deny = {parse_network(deny).value()}};
        return unsupported(policy, ruled_site("shop", 443, options)).has_value();
    };
    EXPECT_TRUE(rejects("172.16.0.0/12"));
    EXPECT_FALSE(rejects("172.16.0.0/12", "172.18.0.1/32"));
    EXPECT_FALSE(rejects("192.168.0.0/16"));
    EXPECT_FALSE(rejects("0.0.0.0/0"));
    EXPECT_FALSE(unsupported(policy, ruled_site("shop", 443)));
}

}  // namespace
}  // namespace scrimp::service
