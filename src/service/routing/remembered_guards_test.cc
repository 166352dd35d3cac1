// The guards of an offline backend, together with paths, other names and the expiry of its sites.
#include <gtest/gtest.h>

#include "service/application/access_control.h"
#include "service/queries/list_fixture_test.h"
#include "service/routing/closed_places_test.h"
#include "service/routing/peer_records.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/table/places.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

class RememberedGuards : public testing::Test {
  protected:
    /// Each text has the JSON members in which an application differs from shop.example.
    void hear(const std::string& member, const std::vector<std::string>& sites,
              swim::Change change = swim::Change::Updated) {
        std::vector<Application> applications;
        for (std::string members : sites) {
            std::ranges::replace(members, '\'', '"');
            Json site = parse_json(R"({"name": "shop", "listen-port": 443, "protocol": "http",
                "application-port": 8080, "domains": ["shop.example"]})")
                            .value();
            site.update(parse_json("{" + members + "}").value());
            applications.push_back(parse_application(site).value());
        }
        const Bytes metadata = encode_metadata(Role::Backend, applications).value().bytes;
        registry.handle_event(now,
                              event_of(change, member, "10.0.0." + member.substr(1), metadata));
        pass(1s);
    }
    void switch_off(const std::string& member) { hear(member, {}, swim::Change::Left); }
    void pass(Duration time) {
        now += time;
        registry.handle_clock(now, 1'000'000 + (now.time_since_epoch() / 1s));
        registry.handle_deadline(now);
    }
    /// Returns the network that may visit the path, "everybody", "nobody" or "503".
    [[nodiscard]] std::string visitors(const std::string& path,
                                       const std::string& host = "shop.example") const {
        const Application* const site = answering(registry.table(), host, path);
        if (site == nullptr) return "503";
        if (refuses_everybody(*site->options)) return "nobody";
        return site->options->allow.empty() ? "everybody" : site->options->allow.front().text();
    }

    const std::string office = "'allow':['10.0.0.0/8']";
    const std::string desk = "'allow':['10.1.0.0/16']";
    const std::string admin = "'paths':['/admin'],'hsts':false";
    Registry registry;
    Instant now = Instant{} + 1h;
};

TEST_F(RememberedGuards, leave_a_path_that_only_inherits_them_to_the_other_backends) {
    hear("b1", {office, admin + "," + office});
    hear("b2", {""});
    switch_off("b1");
    EXPECT_EQ(visitors("/admin"), "10.0.0.0/8");
    EXPECT_EQ(routing_memory(registry.facts(), registry.table()).records.rules.size(), 1U);
    EXPECT_TRUE(registry.release(now, "shop.example/"));
    EXPECT_EQ(visitors("/admin"), "everybody");
}

TEST_F(RememberedGuards, keep_a_path_closed_if_it_had_its_own_target_or_no_exception) {
    const std::string login = "'basic-auth':['ann:$1$salt$abcdefghijklmnopqrstuv']," + office;
    hear("b1", {login + ",'satisfy':'any'", admin + "," + login,
                "'paths':['/api'],'application-port':8081,'satisfy':'any'," + login});
    hear("b2", {""});
    switch_off("b1");
    EXPECT_EQ(visitors("/admin"), "503");
    EXPECT_EQ(visitors("/api"), "503");
}

TEST_F(RememberedGuards, of_a_path_apply_before_those_of_the_site) {
    hear("b1", {office, admin + "," + desk});
    hear("b2", {"", admin});
    switch_off("b1");
    EXPECT_EQ(visitors("/"), "10.0.0.0/8");
    EXPECT_EQ(visitors("/admin"), "10.1.0.0/16");
}

TEST_F(RememberedGuards, of_a_path_are_not_replaced_by_a_weaker_value_that_it_inherits) {
    hear("b1", {office, admin + "," + desk});
    hear("b2", {office});
    switch_off("b1");
    EXPECT_EQ(visitors("/admin"), "503");
    hear("b2", {office, admin + "," + office});
    EXPECT_EQ(visitors("/admin"), "nobody");
    EXPECT_EQ(visitors("/"), "10.0.0.0/8");
    EXPECT_EQ(registry.plan().refusals.at(0).reason,
              "allow: the rule of b1, which no longer serves the site, still applies; set the key "
              "here, or drop that rule on a balancer: scrimplb release shop.example/admin");
    hear("b2", {office, admin + ",'allow':['10.2.0.0/16']"});
    EXPECT_EQ(visitors("/admin"), "10.2.0.0/16");
    hear("b2", {office, admin + "," + office});
    EXPECT_EQ(visitors("/admin"), "10.0.0.0/8") << "a backend has removed the path's own guard";
}

TEST_F(RememberedGuards, of_a_path_leave_a_stricter_value_that_it_inherits) {
    hear("b1", {desk, admin + "," + office});
    hear("b2", {desk, admin + "," + desk});
    switch_off("b1");
    EXPECT_EQ(visitors("/admin"), "10.1.0.0/16");
    EXPECT_TRUE(registry.plan().refusals.empty());
}

TEST_F(RememberedGuards, that_an_earlier_version_recorded_for_an_inheriting_path_end) {
    hear("b1", {admin + "," + office});
    SiteRecords of_peer = routing_memory(registry.facts(), registry.table()).records;
    of_peer.rules.at(0).holders["b0"] = {"a replaced machine"};
    of_peer.rules.at(0).version += 1000;
    hear("b1", {office, admin + "," + office});
    hear("b9", {});
    const std::uint64_t revision = registry.facts().ledger.revision();
    merge_peer_records(registry, now, "b9", {.sites = of_peer});
    pass(1s);
    EXPECT_EQ(registry.facts().ledger.revision(), revision)
        << "the peer would record the rule again";
    switch_off("b1");
    hear("b2", {"'allow':['192.0.2.0/24']", admin + ",'allow':['192.0.2.0/24']"});
    EXPECT_EQ(visitors("/admin"), "192.0.2.0/24");
}

TEST_F(RememberedGuards, that_were_recovered_for_an_inheriting_path_end) {
    hear("b1", {office, admin + "," + office});
    RoutingMemory recovered;
    complete_from(registry.table(), 1'000'000, recovered);
    registry.restore(now, {}, recovered);
    hear("b1", {"'allow':['192.0.2.0/24']", admin + ",'allow':['192.0.2.0/24']"});
    EXPECT_EQ(visitors("/admin"), "192.0.2.0/24");
}

TEST_F(RememberedGuards, of_a_primary_limit_each_path_of_its_standby_as_they_limited_the_primary) {
    const std::string standby = "'standby':true,";
    hear("b1", {desk, admin + "," + office});
    hear("b2", {standby + office, standby + admin + "," + office,
                standby + "'paths':['/api']," + office});
    switch_off("b1");
    pass(1min);
    EXPECT_EQ(visitors("/"), "10.1.0.0/16");
    EXPECT_EQ(visitors("/api"), "10.1.0.0/16");
    EXPECT_EQ(visitors("/admin"), "10.0.0.0/8");
}

TEST_F(RememberedGuards, of_a_primary_are_not_replaced_by_its_guard_for_a_path_of_a_wildcard) {
    const std::string standby = "'standby':true,";
    hear("b1", {desk, "'domains':['*.example']," + admin + "," + office});
    hear("b2", {standby + office, standby + admin + "," + office});
    switch_off("b1");
    pass(1min);
    EXPECT_EQ(visitors("/admin"), "10.1.0.0/16");
}

TEST_F(RememberedGuards, of_a_closed_path_include_those_that_it_inherits) {
    hear("b1", {office, admin + ",'deny':['10.0.0.1/32']," + office});
    switch_off("b1");
    const std::vector<Application> closed = registry.plan().guarded_table().closed;
    ASSERT_EQ(closed.size(), 2U);
    for (const Application& each : closed) EXPECT_EQ(each.options->allow.size(), 1U);
}

TEST_F(RememberedGuards, combine_the_bans_of_a_path_and_of_its_site) {
    hear("b1", {"", admin + ",'deny':['10.0.0.1/32']"});
    switch_off("b1");
    hear("b2", {"'deny':['10.0.0.2/32']"});
    switch_off("b2");
    hear("b3", {admin});
    EXPECT_EQ(answering(registry.table(), "shop.example", "/admin")->options->deny.size(), 2U);
}

TEST_F(RememberedGuards, of_a_path_do_not_bring_back_a_password_that_the_site_has_revoked) {
    const std::string login = "'basic-auth':['ann:$1$salt$abcdefghijklmnopqrstuv']";
    hear("b1", {login + ",'satisfy':'any'," + office, admin + "," + login + "," + desk});
    hear("b2", {admin});
    switch_off("b1");
    EXPECT_EQ(visitors("/admin"), "10.1.0.0/16");
    const Application site = registry.plan().vacant.at(0).application;
    const Options old{
        .basic_auth = answering(registry.table(), "shop.example", "/admin")->options->basic_auth};
    const Options next{.basic_auth = {{"bob", old.basic_auth.at(0).hash}}};
    OptionChange change{.application = place_with(site, next), .key = "basic-auth", .writer = "w"};
    change.history.add(change.key, digests_of(old), digests_of(next), ChangeSource::Set);
    registry.update(now,
                    [&](RoutingFacts& facts) { return facts.ledger.sites.merge({&change, 1}); });
    pass(1s);
    EXPECT_EQ(visitors("/admin"), "nobody");
}

TEST_F(RememberedGuards, apply_where_the_balancer_overrides_the_paths) {
    registry.configure(now, [&](RoutingSettings& settings) {
        settings.policy = {.overrides = {{"shop", {.said = {.paths = {"/shop"}}}}}};
    });
    hear("b1", {office});
    hear("b2", {""});
    switch_off("b1");
    EXPECT_EQ(visitors("/shop"), "10.0.0.0/8");
}

TEST_F(RememberedGuards, reach_the_paths_of_a_renamed_application_but_not_its_neighbors) {
    hear("b1", {"'paths':['/']," + office});
    switch_off("b1");
    hear("b2", {"'name':'store','paths':['/']", "'name':'store'," + admin,
                "'name':'api','paths':['/api']"});
    EXPECT_EQ(visitors("/"), "10.0.0.0/8");
    EXPECT_EQ(visitors("/admin"), "10.0.0.0/8");
    EXPECT_EQ(visitors("/api"), "everybody");
}

TEST_F(RememberedGuards, do_not_expire_while_they_protect_another_path_or_domain) {
    hear("b1", {office, "'domains':['*.apps.example']," + office});
    hear("b2", {admin, "'domains':['x.apps.example']"});
    switch_off("b1");
    for (int hour = 0; hour < 200; ++hour) pass(1h);
    switch_off("b2");
    pass(30h);
    hear("b2", {admin, "'domains':['x.apps.example']"});
    EXPECT_EQ(visitors("/admin"), "10.0.0.0/8");
    EXPECT_EQ(visitors("/", "x.apps.example"), "10.0.0.0/8");
    hear("b2", {});
    pass(73h);
    EXPECT_TRUE(registry.plan().vacant.empty());
}

}  // namespace
}  // namespace scrimp::service
