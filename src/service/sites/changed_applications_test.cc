#include "service/sites/changed_applications.h"

#include <gtest/gtest.h>

#include "base/bytes.h"
#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/routing/option_intake.h"
#include "service/routing/registry.h"
#include "service/sites/site_records.h"

namespace scrimp::service {
namespace {

Json shop_json(std::string members) {
    std::ranges::replace(members, '\'', '"');
    Json object{{"name", "shop"},
                {"listen-port", 443U},
                {"application-port", 8080U},
                {"protocol", "http"},
                {"domains", {"a.example"}}};
    object.update(parse_json("{" + members + "}").value());
    return object;
}

std::vector<Application> shops_with(const std::vector<std::string>& members) {
    std::vector<Application> all;
    all.reserve(members.size());
    for (const std::string& each : members)
        all.push_back(parse_application(shop_json(each)).value());
    return all;
}

std::vector<OptionChange> shop_change(const std::string& members) {
    Json entry{{"machine", "b1"}, {"at", 1U}, {"writer", "w"}, {"version", 1U}};
    entry.update(shop_json(members));
    return read_changes({{"changes", Json::array({entry})}});
}

TEST(AppliedChanges, replace_one_option_of_the_right_sites) {
    struct Row {
        std::vector<std::string> announced;
        std::string change;
        std::vector<std::string> expected;
    };
    const std::string allow = "'allow':['10.0.0.0/8']";
    const std::string set_allow = "'key':'allow'," + allow;
    const std::string other = "'allow':['192.0.2.0/24']";
    const std::string path = "'paths':['/p'],";
    const std::string two = "'domains':['a.example','b.example'],";
    const std::vector<Row> rows = {
        {{"'weight':5,'standby':true," + other}, set_allow, {"'weight':5,'standby':true," + allow}},
        {{"'listen-port':80"}, set_allow, {"'listen-port':80"}},
        {{"'protocol':'tcp'," + two + other},
         "'protocol':'tcp'," + set_allow,
         {"'protocol':'tcp'," + two + allow}},
        // A guard reaches the other domains and paths, but its removal does not.
        {{two + "'paths':['/','/p']"}, set_allow, {two + "'paths':['/','/p']," + allow}},
        {{two + allow}, "'key':'allow'", {"", "'domains':['b.example']," + allow}},
        // A path inherits unless it has its own value, and a new ban reaches it in any case.
        {{"", path + "'hsts':false"}, set_allow, {allow, path + "'hsts':false," + allow}},
        {{allow, path + other}, "'key':'allow'", {"", path + other}},
        {{"", path + "'deny':['10.0.0.1/32']"},
         "'key':'deny','deny':['10.0.0.2/32']",
         {"'deny':['10.0.0.2/32']", path + "'deny':['10.0.0.1/32','10.0.0.2/32']"}},
        {{"'deny':['10.0.0.2/32']"},
         path + "'inner':true,'key':'deny','deny':['10.0.0.1/32']",
         {"'deny':['10.0.0.2/32']", path + "'deny':['10.0.0.1/32','10.0.0.2/32']"}},
        {{"'satisfy':'any'"},
         path + "'inner':true," + set_allow,
         {"'satisfy':'any'", path + allow}},
        {{allow, path + other}, path + "'inner':true,'key':'allow'", {allow}},
        // An application at a path is separate from the one around it.
        {{"'paths':['/']", path + "'name':'api'"},
         "'paths':['/p/q'],'inner':true,'within':'/p'," + set_allow,
         {"'paths':['/']", path + "'name':'api'", "'name':'api','paths':['/p/q']," + allow}},
        {{"'paths':['/']"}, path + set_allow, {"'paths':['/']"}},
        {{path + other}, path + "'inner':true,'key':'allow'", {path + other}},
        {{"'application-port':9,'folder':'/srv'," + path + allow},
         path + "'key':'strip-prefix','strip-prefix':true",
         {"'application-port':9,'folder':'/srv'," + path + allow}},
    };
    for (const Row& row : rows) {
        SiteMemory changes;
        ASSERT_TRUE(changes.merge(shop_change(row.change))) << row.change;
        EXPECT_EQ(render_list(effective_applications(shops_with(row.announced), changes)),
                  render_list(shops_with(row.expected)))
            << row.change;
    }
}

TEST(AppliedChanges, cannot_name_what_belongs_to_a_backend) {
    for (const char* const change :
         {"'key':'application-host','application-host':'10.0.0.9'",
          "'key':'standby','standby':true", "'key':'weight','weight':1", "'key':'paths'",
          "'key':'hsts','application-host':'10.0.0.9'", "'key':'hsts','version':'x'"}) {
        EXPECT_TRUE(shop_change(change).empty()) << change;
    }
}

TEST(AppliedChanges, are_limited_without_losing_or_freezing_a_known_option) {
    SiteMemory changes;
    const auto merge = [&changes](int site, const std::string& more) {
        return changes.merge(shop_change(
            "'key':'error-page','error-page':'" + base64_encode(std::string(8'000, 'x')) +
            "','domains':['s" + std::to_string(site) + ".example']" + more));
    };
    int sites = 0;
    while (sites < 1000 && merge(sites, "")) ++sites;
    EXPECT_TRUE(changes.is_full());
    EXPECT_EQ(std::ssize(changes.in_force()), sites);
    EXPECT_TRUE(merge(0, ",'version':2,'replaces':[{'writer':'w','version':1}]"));
    changes.merge(std::array{changes.at(changes.in_force().at(0)->change.option()).clearing()});
    EXPECT_TRUE(merge(sites, ""));
}

class AcceptedChanges : public testing::Test {
  protected:
    void SetUp() override {
        registry.configure(registry.latest(),
                           [](RoutingSettings& settings) { settings.fetches_changes = true; });
    }
    void join(const std::string& name, const std::vector<std::string>& sites,
              const std::string& digest = "", swim::Change change = swim::Change::Joined) {
        const swim::Profile profile{
            .name = name,
            .endpoint = parse_ip(std::string("10.0.0.") + name.back(), 9999).value(),
            .metadata = encode_metadata(Role::Backend, shops_with(sites), {.changes = digest})
                            .value()
                            .bytes};
        registry.handle_event(
            now, {change, {.profile = std::make_shared<const swim::Profile>(profile)}});
        registry.handle_deadline(now += std::chrono::seconds{10});
    }
    bool opens(const std::string& member, const std::string& more = "") {
        registry.handle_changes(now, member, "d", shop_change("'key':'allow'" + more));
        registry.handle_deadline(now += std::chrono::seconds{10});
        return !has_guard(*registry.table().routes.at(0).application.options);
    }

    Registry registry;
    Instant now{};
};

TEST_F(AcceptedChanges, need_an_admitted_sender_and_relay) {
    registry.configure(now, [&](RoutingSettings& settings) {
        settings.admission = {.rules = {{.nodes = {"b*", "lb*"}}}};
    });
    join("b1", {"'allow':['10.0.0.0/8']"});
    join("x2", {""});
    join("b3", {"'name':'zrival'"});
    EXPECT_FALSE(opens("x2"));
    EXPECT_FALSE(opens("b3", ",'name':'zrival'"));
    EXPECT_FALSE(opens("b1", ",'relays':['x2','x9']"));
    EXPECT_TRUE(opens("b1", ",'relays':['lb9']"));
    EXPECT_TRUE(changes_for(registry.facts(), "x2", {{443, "a.example"}}).value().empty());
    EXPECT_EQ(changes_for(registry.facts(), "b1", {{443, "a.example"}}).value().size(), 1U);
}

TEST_F(AcceptedChanges, are_awaited_for_a_new_site_but_never_close_a_routed_one) {
    join("b1", {""}, "d");
    EXPECT_TRUE(registry.table().routes.empty());
    EXPECT_EQ(registry.plan().refusals.size(), 1U);
    EXPECT_TRUE(opens("b1"));
    join("b2", {""}, "e");
    EXPECT_EQ(registry.table().routes.at(0).upstreams.size(), 2U);
    EXPECT_TRUE(registry.plan().refusals.empty());
}

TEST_F(AcceptedChanges, are_awaited_when_an_application_moves_to_another_domain) {
    join("b1", {""}, "d");
    EXPECT_TRUE(opens("b1"));
    join("b1", {"'domains':['b.example']"}, "e", swim::Change::Updated);
    EXPECT_TRUE(registry.table().routes.empty());
    registry.handle_changes(now, "b1", "e", {});
    registry.handle_deadline(now += std::chrono::seconds{10});
    EXPECT_EQ(registry.table().routes.size(), 1U);
}

TEST_F(AcceptedChanges, close_a_site_whose_guard_does_not_fit) {
    join("b1", {""}, "d");
    EXPECT_TRUE(opens("b1"));
    OptionChange filler = shop_change("'key':'allow','allow':['10.0.0.0/8']").at(0);
    filler.history.replaced.resize(10'000);
    for (int site = 0; site < 100 && !registry.facts().ledger.sites.is_exhausted(); ++site) {
        filler.application.domains = {Domain::parse("s" + std::to_string(site) + ".test").value()};
        registry.update(
            now, [&](RoutingFacts& facts) { return facts.ledger.sites.merge({&filler, 1}); });
    }
    ASSERT_TRUE(registry.facts().ledger.sites.is_exhausted());
    registry.handle_changes(now, "b1", "d", shop_change("'key':'deny','deny':['10.0.0.1/32']"));
    registry.handle_deadline(now += std::chrono::seconds{10});
    EXPECT_TRUE(registry.table().routes.empty());
    EXPECT_EQ(registry.plan().refusals.size(), 1U);
}

TEST_F(AcceptedChanges, end_with_their_site_unless_they_are_guards) {
    join("b1", {""}, "d");
    for (const char* const change :
         {"'key':'hsts','hsts':false", "'key':'allow'", "'key':'deny','deny':['10.0.0.1/32']"})
        registry.handle_changes(now, "b1", "d", shop_change(change));
    join("b1", {""}, "d", swim::Change::Updated);
    join("b1", {""}, "d", swim::Change::Failed);
    EXPECT_EQ(registry.facts().ledger.sites.in_force().size(), 3U)
        << "an offline backend keeps its site";
    join("b1", {});
    ASSERT_EQ(registry.facts().ledger.sites.in_force().size(), 1U);
    EXPECT_EQ(registry.facts().ledger.sites.in_force().at(0)->change.key, "deny");
}

TEST_F(AcceptedChanges, list_the_replica_of_a_path_only_under_that_path) {
    join("b1", {"'paths':['/']"});
    join("b2", {"'paths':['/api'],'application-port':8081"});
    EXPECT_EQ(registry.plan().upstreams.size(), 3U);
    EXPECT_TRUE(std::ranges::all_of(registry.plan().upstreams, &UpstreamStatus::in_rotation));
}

TEST_F(AcceptedChanges, return_a_path_to_a_site_that_an_offline_backend_guards) {
    const std::string allow = "'allow':['10.0.0.0/8']";
    const std::string path = "'paths':['/p'],'deny':['10.0.0.1/32']";
    join("b1", {allow, path + "," + allow});
    join("b2", {"", path});
    join("b1", {allow, path + "," + allow}, "", swim::Change::Left);
    registry.handle_changes(now, "b2", "d",
                            shop_change("'paths':['/p'],'inner':true,'key':'deny'"));
    join("b2", {""}, "d", swim::Change::Updated);
    EXPECT_TRUE(registry.table().closed.empty());
    ASSERT_EQ(registry.table().routes.size(), 1U);
    EXPECT_EQ(registry.table().routes[0].application.options->allow.size(), 1U);
}

}  // namespace
}  // namespace scrimp::service
