#include "service/table/guard_record.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using Texts = std::vector<std::string>;

Application at(const std::string& name, const std::string& domain, const std::string& path,
               const std::string& allowed = "") {
    Options options{.paths = {path}};
    if (!allowed.empty()) options.allow = {*parse_network(allowed)};
    return {.name = *Name::parse(name),
            .listen_port = 443,
            .application_port = 80,
            .domains = {*Domain::parse(domain)},
            .options = SharedOptions(std::move(options))};
}

RoutingTable table_of(const std::vector<Application>& routed,
                      const std::vector<Application>& closed = {}) {
    RoutingTable table;
    for (const Application& each : routed) table.routes.push_back({each, {}});
    table.closed = closed;
    return table;
}

const Application site = at("site", "a.example", "/");
const Application guarded = at("admin", "a.example", "/admin", "10.0.0.0/8");
const Application open = at("admin", "a.example", "/admin");

TEST(LostGuards, are_named_when_the_earlier_table_would_admit_more) {
    const Texts lost = {"admin at a.example/admin (allow)"};
    const RoutingTable present = table_of({site, guarded});
    EXPECT_EQ(lost_guards(present, table_of({site, open})), lost);
    EXPECT_EQ(lost_guards(present, table_of({site})), lost) << "the site would answer";
    EXPECT_EQ(lost_guards(present, table_of({at("all", "*.example", "/")})), lost);
    EXPECT_EQ(lost_guards(present, table_of({at("admin", "a.example", "/admin", "0.0.0.0/0")})),
              lost);
    EXPECT_EQ(lost_guards(table_of({site}, {guarded}), table_of({site, open})), lost);
}

TEST(LostGuards, are_those_of_a_wildcard_whose_domain_another_application_had) {
    const Application vault = at("vault", "*.example", "/z", "10.0.0.0/8");
    const Application own = at("own", "b.example", "/");
    EXPECT_EQ(lost_guards(table_of({vault}), table_of({vault, own})),
              Texts{"vault at b.example/z (allow)"});
    const Application strict = at("own", "b.example", "/", "10.0.0.0/8");
    EXPECT_EQ(lost_guards(table_of({strict}), table_of({at("all", "*.example", "/z")})),
              Texts{"own at b.example/z (allow)"});
    EXPECT_TRUE(lost_guards(table_of({vault, own}), table_of({vault, own})).empty());
}

TEST(LostGuards, are_none_where_nothing_is_opened) {
    const RoutingTable present = table_of({site, guarded});
    EXPECT_TRUE(lost_guards(present, present).empty());
    EXPECT_TRUE(lost_guards(present, table_of({at("admin", "a.example", "/admin", "10.1.0.0/16")}))
                    .empty());
    EXPECT_TRUE(lost_guards(present, table_of({site}, {open})).empty()) << "it is closed there";
    EXPECT_TRUE(lost_guards(present, table_of({at("b", "b.example", "/")})).empty());
    EXPECT_TRUE(lost_guards(table_of({site, open}), table_of({site})).empty());
}

TEST(LostGuards, include_parts_of_a_place_that_were_open_by_themselves) {
    const RoutingTable present = table_of({at("site", "a.example", "/", "10.0.0.0/8")});
    const RoutingTable earlier =
        table_of({at("site", "a.example", "/", "10.0.0.0/8"), at("api", "a.example", "/api")});
    EXPECT_EQ(lost_guards(present, earlier), Texts{"site at a.example/api (allow)"});
}

TEST(LostGuards, may_be_more_than_are_looked_for) {
    std::vector<Application> wildcard;
    for (const char* path : {"/", "/a", "/b", "/c"}) {
        wildcard.push_back(at("w", "*.example", path, "10.0.0.0/8"));
    }
    std::vector<Application> more = wildcard;
    more.push_back(at("d", "d.example", "/", "10.0.0.0/8"));
    // The wildcard's places twice, then one and four.
    EXPECT_TRUE(lost_guards(table_of(more), table_of(wildcard), 13).empty());
    EXPECT_EQ(lost_guards(table_of(more), table_of(wildcard), 12),
              Texts{"perhaps others, since there are too many places to compare"});
}

TEST(GuardRecord, is_read_as_it_was_written) {
    const RoutingTable table = table_of({guarded, site}, {open});
    const auto back = parse_guard_record(render_guard_record(table));
    ASSERT_TRUE(back) << back.error().message;
    EXPECT_EQ(back->routes, table.routes);
    EXPECT_EQ(back->closed, table.closed);
    for (const char* text : {"", "[]", "{}", R"({"routes":[]})"}) {
        EXPECT_FALSE(parse_guard_record(text)) << text;
    }
}

}  // namespace
}  // namespace scrimp::service
