#include "service/files/path_options.h"

#include <gtest/gtest.h>

#include "service/application/local.h"
#include "service/application/metadata.h"

namespace scrimp::service {
namespace {

Result<Application> shop_with_paths(const char* entries, const Options& own) {
    Application shop{.name = Name::parse("shop").value(),
                     .listen_port = 443,
                     .application_port = 8080,
                     .domains = {Domain::parse("shop.example").value()},
                     .options = SharedOptions(own)};
    Json object{{"path-options", Json::parse(entries)}};
    return read_path_options(object, shop, {}).map([&shop] { return shop; });
}

TEST(PathOptions, a_path_keeps_the_guards_of_its_site_and_of_the_paths_around_it) {
    const std::vector denied{parse_network("192.0.2.0/24").value()};
    const auto shop =
        shop_with_paths(R"([{"path": "/admin/keys/"}, {"path": "/admin", "allow": "10.0.0.0/8"},)"
                        R"( {"path": "/administration"}])",
                        {.deny = denied});
    const std::vector office{parse_network("10.0.0.0/8").value()};
    const std::vector<Options>& paths = *shop.value().path_options;
    ASSERT_EQ(paths.size(), 3U);
    for (const Options& each : paths) {
        EXPECT_EQ(each.deny, denied);
        EXPECT_EQ(each.allow == office, each.paths.front() != "/administration");
    }
}

TEST(PathOptions, a_path_in_a_folder_strips_the_prefix_of_the_folder) {
    const char* const entries = R"([{"path": "/docs/v2/admin"}, {"path": "/other"}])";
    Options own{.paths = {"/", "/docs", "/docs/v2/"}, .strip_prefix = true};
    EXPECT_FALSE(shop_with_paths(entries, own)) << "older balancers would strip the wrong prefix";
    own.folder = "/srv/www";
    auto all = with_paths_apart({shop_with_paths(entries, own).value()});
    EXPECT_EQ(all.at(0).options->folder_prefix, "");
    EXPECT_EQ(all.at(1).options->folder_prefix, "/docs/v2");
    EXPECT_EQ(all.at(2).options->strip_prefix, std::nullopt);
    EXPECT_EQ(parse_application(Json::parse(render_list({all[1]})).at(0)), all[1]);
    Conditions conditions;
    conceal_local(all, conditions);
    EXPECT_EQ(all[1].options->folder_prefix, "");
}

TEST(PathOptions, refuses_an_entry_that_would_not_be_in_force) {
    EXPECT_TRUE(shop_with_paths(R"({"path": "/shop/a"})", {.paths = {"/shop"}}));
    for (const char* const entries :
         {R"({"allow": "10.0.0.0/8"})", R"({"path": "/shop"})", R"({"path": "/shopping"})",
          R"({"path": "/shop/a", "alow": "10.0.0.0/8"})",
          R"({"path": "/shop/a", "strip-prefix": true})",
          R"({"path": "/shop/a", "folder-prefix": "/shop"})",
          R"([{"path": "/shop/a"}, {"path": "/shop/a/"}])"}) {
        EXPECT_FALSE(shop_with_paths(entries, {.paths = {"/shop"}})) << entries;
    }
}

}  // namespace
}  // namespace scrimp::service
