#include "plan/sites/unserve.h"

#include "plan/sites/machine_test.h"

namespace scrimp::plan {
namespace {

using tests::NamedTexts;

TEST(UnservePlanner, removes_only_what_is_typed) {
    const MachineFacts machine = tests::machine_with({
        {"api", "{'name':'api','domains':['a.x'],'paths':['/api']}"},
        {"root", "{'domains':['a.x'],'paths':['/']}"},
        {"twin", "{'name':'twin','domains':['a.x'],'listen-port':80}"},
        {"tcp", "{'name':'t','domains':['g.x'],'listen-port':7,'protocol':'tcp'}"},
        {"udp", "{'name':'u','domains':['g.x'],'listen-port':7,'protocol':'udp'}"},
        {"two", "{'domains':['www.b.x','b.x']}"},
        {"paths", "{'domains':['p.x'],'paths':['/a','/b']}"},
        {"wild", "{'domains':['*.w.x']}"},
        {"rest", "{'domains':['*.r.x'],'redirect-to':'https://a.x'}"},
        {"list", "[{'domains':['l.x']},{'domains':['m.x']}]"},
        {"container", "{'domains':['c.x']}"},
        {"gone", "{'domains':['gone.x']}"},
    });
    for (const auto& [site, expected] : std::vector<std::pair<std::string, NamedTexts>>{
             {"a.x", {{"root", "remove"}, {"twin", "remove"}, {"api", "remove"}}},
             {"a.x:443", {{"root", "remove"}, {"api", "remove"}}},
             {"https://a.x/*", {{"root", "remove"}}},
             {"http://a.x", {{"twin", "remove"}}},
             {"a.x/api/", {{"api", "remove"}}},
             {"g.x:7", {{"tcp", "remove"}, {"udp", "remove"}}},
             {"udp://g.x:7", {{"udp", "remove"}}},
             {"www.b.x", {{"two", "remove"}}},
             {"b.x,www.b.x", {{"two", "remove"}}},
             {"a.x:8443", {}},
             {"other.x", {}},
             {"gone.x", {}},
             {"one.r.x", {}},
             {"api", {{"error", "scrimplb unserve a.x/api"}}},
             {"b.x", {{"error", "other domains too"}}},
             {"p.x/a", {{"paths", "{'domains':['p.x'],'paths':['/b']}"}, {"note", "keeps /b"}}},
             {"p.x", {{"paths", "remove"}}},
             {"a.x/api/v1", {{"error", "is a part of"}}},
             {"one.w.x", {{"error", "the wildcard *.w.x"}}},
             {"l.x", {{"error", "which also contains other configuration"}}},
             {"c.x", {{"error", "Remove the container"}}},
         }) {
        SCOPED_TRACE("unserve " + site);
        tests::expect_plan(plan_unserve(tests::site_of(site), machine), expected);
    }
}

TEST(UnservePlanner, does_not_drain_a_folder) {
    const MachineFacts machine =
        tests::machine_with({{"a", "{'domains':['a.x'],'folder':'/srv'}"}});
    EXPECT_TRUE(plan_unserve(tests::site_of("a.x"), machine)->drained.empty());
}

TEST(UnservePlanner, does_not_drain_a_name_that_another_site_has) {
    const MachineFacts machine = tests::machine_with(
        {{"a", "{'name':'app','domains':['a.x']}"}, {"b", "{'name':'app','domains':['b.x']}"}});
    EXPECT_TRUE(plan_unserve(tests::site_of("a.x"), machine)->drained.empty());
    EXPECT_EQ(plan_unserve(tests::site_of("a.x,b.x"), machine)->drained.size(), 1U);
}

}  // namespace
}  // namespace scrimp::plan
