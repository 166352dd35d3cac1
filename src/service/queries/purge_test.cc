#include "service/queries/purge.h"

#include <gtest/gtest.h>

#include "service/table/route_samples.h"

namespace scrimp::service {
namespace {

TEST(Purge, finds_the_site_that_serves_an_address) {
    RoutingTable table;
    const auto add = [&table](std::uint16_t port, const char* domain, const char* path) {
        table.routes.push_back(placeholder_route(port, *Domain::parse(domain), path));
    };
    add(443, "blog.x", "/");
    add(443, "blog.x", "/api");
    add(8443, "blog.x", "/");
    add(443, "*.apps.x", "/");
    add(443, "own.apps.x", "/shop");
    using Sites = std::set<std::string>;
    for (const auto& [subject, sites] :
         std::map<std::string, Sites>{{"blog.x", {}},
                                      {"blog.x/api", {}},
                                      {"*.apps.x", {}},
                                      {"blog.x/post/1", {"blog.x"}},
                                      {"blog.x:80/post/1", {"blog.x"}},
                                      {"blog.x:8443/api/1", {"blog.x:8443"}},
                                      {"blog.x:443/%61pi/1", {"blog.x/api"}},
                                      {"one.apps.x", {"*.apps.x"}},
                                      {"a.b.apps.x:443/page", {"*.apps.x"}},
                                      {"own.apps.x/page", {}},
                                      {"other.x/page", {}}})
        EXPECT_EQ(sites_at_address(table, subject), sites) << subject;
    table.routes[1].cache.epoch = 1;
    EXPECT_TRUE(has_cache_of(table, "blog.x"));
    EXPECT_FALSE(has_cache_of(table, "*.apps.x"));
}

TEST(Purge, says_that_no_balancer_caches_a_site_only_if_that_is_known) {
    const auto has = [](const PurgeResponses& responses, bool is_success, const char* words) {
        const Result<std::string> outcome = purge_outcome("a.x/1", responses);
        return outcome.has_value() == is_success &&
               (outcome ? *outcome : outcome.error().message).find(words) != std::string::npos;
    };
    const PurgeResponse found =
        read_struct<PurgeResponse>(struct_json(PurgeResponse{1, {}, {"a.x"}})).value();
    EXPECT_TRUE(has({{"lb", found}}, true, "the whole site a.x is empty"));
    EXPECT_TRUE(has({{"lb", PurgeResponse{0, {}, {"a.x"}}}}, false, "caches a.x."));
    EXPECT_EQ(struct_json(found)["finds_addresses"], true) << "version 0.6.0 needs this member";
    EXPECT_TRUE(has({{"lb", PurgeResponse{0, {}, {}, true}}}, false, "does not allow"));
    EXPECT_TRUE(has({}, false, "not connected"));
}

}  // namespace
}  // namespace scrimp::service
