#include "service/sites/failovers.h"

#include <gtest/gtest.h>

#include "service/application/go_balancers.h"
#include "service/application/options_json.h"
#include "service/queries/list_fixture_test.h"
#include "service/routing/operator_commands.h"
#include "service/routing/peer_records.h"
#include "service/routing/probe_results.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/sites/site_records.h"
#include "service/upstreams/overload.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

Application shop_with(const Json& options) {
    Application shop = make_applications("shop", 1).front();
    shop.options = SharedOptions(parse_options(options).value());
    return shop;
}

/// A balancer with the backends "primary" and "standby", on virtual time.
struct FailoverScene {
    static inline const Condition failing{Availability::Unhealthy, std::string(reason::refused)};
    static inline const Condition starting{Availability::Initial, std::string(reason::initial)};
    static inline const Condition drained{Availability::Draining, std::string(reason::draining)};
    static inline const Condition stopping{Availability::Draining,
                                           std::string(reason::node_stopping)};

    Registry registry;
    Instant now{};
    Instant complete_since = Instant::min();
    bool is_standby_idle = true;
    std::map<std::string, Application> shops{{"primary", shop_with(Json::object())},
                                             {"second", shop_with(Json::object())},
                                             {"standby", shop_with({{"standby", true}})}};

    [[nodiscard]] std::string address_of(const std::string& name) const {
        return "10.0.0." + std::to_string(std::distance(shops.begin(), shops.find(name)) + 1);
    }
    [[nodiscard]] Endpoint endpoint_of(const std::string& name) const {
        return *parse_ip(address_of(name), shops.at(name).application_port);
    }
    void hear(const std::string& name, const Condition& condition = {},
              Change change = Change::Updated) {
        const Application& shop = shops.at(name);
        const auto metadata =
            encode_metadata(Role::Backend, {shop}, {.conditions = {{shop.name, condition}}});
        registry.handle_event(now, event_of(change, name, address_of(name), metadata->bytes));
        pass(100ms);
    }
    void begin() {
        hear("primary");
        hear("standby");
        pass(2min);
    }
    void pass(Duration time) {
        const Instant until = now + time;
        while (now < until) {
            // A failback needs a check of the standby after it has become due.
            const Instant step = std::min<Instant>(now + (until - now > 2s ? 1000ms : 10ms), until);
            registry.update(now, [&](RoutingFacts& facts) {
                return facts.ledger.failovers.handle_check(
                    now, {complete_since,
                          is_standby_idle ? registry.facts().ledger.failovers.unproven_standbys()
                                          : std::set<Endpoint>()});
            });
            while (registry.next_deadline() <= step) {
                now = std::max(now, registry.next_deadline());
                registry.handle_deadline(now);
            }
            now = step;
        }
    }
    void write_to(const std::string& name) {
        registry.update(now, [&](RoutingFacts& facts) {
            return facts.ledger.failovers.handle_write(
                {shops.at(name).name.folded(), endpoint_of(name)});
        });
        pass(100ms);
    }
    /// The primary fails and returns.
    void fail_over() {
        begin();
        hear("primary", failing);
        hear("primary");
    }
    Result<std::size_t> fail_back() {
        return service::fail_back(registry, now, shops.at("primary").name.text(), "");
    }
    [[nodiscard]] bool awaits_failback() const {
        return registry.plan().upstreams.at(0).awaits_failback;
    }
    /// Takes the records of another balancer, as they travel.
    void hear_peer(const FailoverScene& peer) {
        const auto metadata = encode_metadata(Role::LoadBalancer, {}, {.acknowledges = true});
        registry.handle_event(now, event_of(Change::Updated, "peer", "10.0.0.9", metadata->bytes));
        Json body = Json::object();
        write_failovers(body,
                        routing_memory(peer.registry.facts(), peer.registry.table()).failovers);
        merge_peer_records(registry, now, "peer", {.failovers = read_failovers(body)});
        pass(100ms);
    }
    /// The members that get requests.
    [[nodiscard]] std::string serving() const {
        std::string names;
        for (const Route& route : registry.table().routes) {
            for (const Upstream& each : route.upstreams) names += each.member_name;
        }
        return names;
    }
    [[nodiscard]] const Options& options() const {
        return *registry.table().routes.at(0).application.options;
    }
};

struct Failover : testing::Test, FailoverScene {};

TEST_F(Failover, uses_the_standby_only_when_no_regular_backend_is_healthy) {
    begin();
    hear("second");
    EXPECT_EQ(serving(), "primarysecond");
    hear("primary", failing);
    EXPECT_EQ(serving(), "second");
    hear("second", failing);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, fails_back_only_after_the_primary_has_stayed_healthy) {
    begin();
    for (int i = 0; i < 3; ++i) {
        hear("primary", failing);
        hear("primary");
        pass(59s);
        EXPECT_EQ(serving(), "standby");
    }
    pass(1s);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, fails_back_at_once_if_the_standby_fails) {
    begin();
    hear("primary", failing);
    hear("primary");
    hear("standby", deploying_condition(30s));
    EXPECT_NE(serving(), "primary");
    hear("standby", failing);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, uses_the_standby_exactly_as_long_as_the_primary_is_drained) {
    begin();
    hear("primary", drained);
    EXPECT_EQ(serving(), "standby");
    hear("primary", starting);
    EXPECT_EQ(serving(), "standby");
    hear("primary");
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, applies_on_all_unhealthy_to_one_group_only) {
    begin();
    hear("primary", failing);
    hear("standby", failing);
    EXPECT_EQ(serving(), "primary");
    registry.configure(now, [&](RoutingSettings& settings) {
        settings.rotation = {.on_all_unhealthy = OnAllUnhealthy::None};
    });
    pass(1s);
    EXPECT_EQ(serving(), "");
    hear("standby");
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, waits_for_a_deployment_of_the_primary) {
    begin();
    hear("primary", deploying_condition(30s));
    note_probe(registry, now,
               UpstreamDown{"primary", endpoint_of("primary"), std::string(reason::refused), {}});
    pass(5min);
    EXPECT_NE(serving(), "standby");
    note_probe(registry, now,
               UpstreamDown{"primary", endpoint_of("primary"), std::string(reason::timeout), {}});
    pass(1s);
    EXPECT_EQ(serving(), "standby") << "its machine has vanished meanwhile";
}

TEST_F(Failover, keeps_a_primary_whose_node_restarts_until_its_port_closes) {
    begin();
    hear("primary", stopping);
    EXPECT_EQ(serving(), "primary");
    EXPECT_TRUE(may_be_restarting(registry.facts(), "primary"));
    hear("primary", starting);
    EXPECT_EQ(serving(), "primary");
    hear("primary", stopping);
    note_probe(registry, now,
               UpstreamDown{"primary", endpoint_of("primary"), std::string(reason::refused), {}});
    pass(1s);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, drains_a_stopping_node_if_another_primary_is_healthy_or_there_is_no_standby) {
    hear("primary", stopping);
    EXPECT_EQ(serving(), "");
    EXPECT_FALSE(may_be_restarting(registry.facts(), "primary"));
    hear("second");
    hear("standby");
    EXPECT_EQ(serving(), "second");
}

TEST_F(Failover, gives_up_on_a_primary_that_never_finishes_starting) {
    begin();
    hear("primary", starting);
    pass(primary_start_longest - 1s);
    EXPECT_EQ(serving(), "primary");
    pass(1s);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, waits_for_the_primary_if_it_hears_the_standby_first) {
    hear("standby");
    pass(standby_settle - 1s);
    EXPECT_EQ(serving(), "");
    pass(1s);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, overrides_the_panic_threshold_only_while_the_standby_responds) {
    begin();
    for (const char* const name : {"primary", "standby"}) {
        note_probe(registry, now,
                   UpstreamDown{name, endpoint_of(name), std::string(reason::timeout), "kept"});
    }
    pass(1min);
    EXPECT_EQ(serving(), "primary");
    note_probe(registry, now, UpstreamUp{"standby", endpoint_of("standby")});
    pass(standby_settle - 1s);
    EXPECT_EQ(serving(), "primary");
    pass(2s);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, ignores_the_options_of_the_standby) {
    shops.at("primary") = shop_with({{"body-limit", "1m"}});
    shops.at("standby") = shop_with({{"standby", true}, {"body-limit", "2m"}});
    begin();
    hear("primary", drained);
    EXPECT_EQ(serving(), "standby");
    EXPECT_EQ(options(), *shops.at("primary").options);
}

TEST_F(Failover, keeps_the_decision_and_the_guards_of_a_lost_primary_across_a_restart) {
    shops.at("primary") = shop_with({{"allow", {"10.1.0.0/16"}}});
    shops.at("standby") = shop_with({{"standby", true}, {"allow", {"10.0.0.0/8"}}});
    begin();
    hear("primary", {}, Change::Failed);
    EXPECT_EQ(serving(), "standby");
    EXPECT_EQ(options().allow, shops.at("primary").options->allow);

    const SnapshotMember standby{"standby", *parse_ip(address_of("standby"), 9999),
                                 encode_metadata(Role::Backend, {shops.at("standby")})->bytes};
    RoutingMemory memory;
    const auto members = parse_snapshot(
        render_snapshot({standby}, routing_memory(registry.facts(), registry.table())), &memory);
    FailoverScene restarted;
    restarted.registry.restore(restarted.now, members.value(), memory);
    EXPECT_EQ(restarted.serving(), "standby");
    EXPECT_EQ(restarted.options().allow, shops.at("primary").options->allow);

    EXPECT_TRUE(registry.release(now, shops.at("primary").name.text()));
    EXPECT_EQ(options().allow, shops.at("standby").options->allow);
}

TEST_F(Failover, keeps_the_guards_of_two_lost_primaries_on_a_site_with_changes) {
    shops.at("primary") = shop_with({{"allow", {"10.1.0.0/16", "10.2.0.0/16"}}});
    shops.at("second") = shop_with({{"allow", {"10.2.0.0/16", "10.3.0.0/16"}}});
    shops.at("standby") = shop_with({{"standby", true}, {"allow", {"10.0.0.0/8"}}});
    const OptionChange change{.application = shop_with({{"body-limit", "1m"}}),
                              .key = "body-limit",
                              .writer = "w",
                              .version = 1};
    registry.update(now,
                    [&](RoutingFacts& facts) { return facts.ledger.sites.merge({&change, 1}); });
    hear("second");
    begin();
    registry.handle_event(now, event_of(Change::Failed, "second", address_of("second"), {}));
    hear("primary", {}, Change::Failed);
    EXPECT_EQ(serving(), "standby");
    EXPECT_EQ(options().allow, std::vector{*parse_network("10.2.0.0/16")});
}

TEST_F(Failover, does_not_trust_a_check_from_before_the_failback_was_due) {
    begin();
    hear("primary", drained);
    pass(1s);
    const Application& shop = shops.at("primary");
    registry.handle_event(now, event_of(Change::Updated, "primary", address_of("primary"),
                                        encode_metadata(Role::Backend, {shop})->bytes));
    now += 500ms;
    registry.handle_deadline(now);
    EXPECT_EQ(serving(), "standby");
    pass(1s);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, reports_a_standby_that_is_gone_but_not_one_that_gives_up_the_role) {
    begin();
    hear("standby", {}, Change::Left);
    EXPECT_EQ(registry.plan().upstreams.at(0).missing_standby, "standby");
    hear("standby");
    shops.at("standby") = shop_with(Json::object());
    hear("standby");
    pass(failover_news_delay);
    EXPECT_EQ(serving(), "primarystandby");
    EXPECT_TRUE(routing_memory(registry.facts(), registry.table()).failovers.empty());
}

TEST_F(Failover, routes_to_a_standby_at_once_when_it_is_promoted) {
    begin();
    hear("primary", {}, Change::Failed);
    shops.at("standby") = shop_with(Json::object());
    hear("standby");
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, follows_a_balancer_that_cannot_use_the_primary) {
    FailoverScene peer;
    peer.begin();
    hear_peer(peer);
    begin();
    note_probe(peer.registry, peer.now,
               UpstreamDown{"primary", endpoint_of("primary"), std::string(reason::timeout), {}});
    peer.pass(1s);
    hear_peer(peer);
    pass(5min);
    EXPECT_EQ(serving(), "standby");

    note_probe(peer.registry, peer.now, UpstreamUp{"primary", endpoint_of("primary")});
    peer.pass(1s);
    hear_peer(peer);
    EXPECT_EQ(serving(), "standby");
    peer.pass(1min);
    hear_peer(peer);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, does_not_follow_a_balancer_that_was_cut_off) {
    begin();
    FailoverScene peer;
    peer.begin();
    peer.hear("primary", {}, Change::Failed);
    hear_peer(peer);
    pass(standby_settle - 1s);
    EXPECT_EQ(serving(), "primary");
    peer.hear("primary");
    hear_peer(peer);
    EXPECT_EQ(serving(), "primary");
    peer.hear_peer(*this);
    EXPECT_EQ(peer.serving(), "primary");
}

TEST_F(Failover, is_adopted_by_a_new_balancer) {
    begin();
    hear("primary", failing);
    hear("primary");
    FailoverScene newcomer;
    newcomer.hear_peer(*this);
    newcomer.hear("primary");
    newcomer.hear("standby");
    EXPECT_EQ(newcomer.serving(), "standby");
}

TEST_F(Failover, stays_on_a_standby_with_a_write_until_the_operator_fails_back) {
    begin();
    hear("primary", failing);
    write_to("standby");
    EXPECT_FALSE(fail_back()) << "the primary is down";
    hear("primary");
    pass(1h);
    EXPECT_EQ(serving(), "standby");
    EXPECT_TRUE(awaits_failback());
    EXPECT_EQ(fail_back(), 1U);
    write_to("standby");
    EXPECT_EQ(serving(), "primary") << "a running request does not undo the command";

    hear("primary", failing);
    hear("primary");
    pass(1min);
    EXPECT_EQ(serving(), "primary") << "nothing was written this time";
}

TEST_F(Failover, stays_on_a_written_standby_that_fails_or_is_gone_or_after_a_drain) {
    begin();
    hear("primary", drained);
    write_to("standby");
    hear("primary");
    EXPECT_EQ(serving(), "standby");
    hear("standby", failing);
    EXPECT_EQ(serving(), "standby");
    hear("standby", {}, Change::Left);
    pass(std::chrono::seconds{site_keep_seconds} + 1min);
    EXPECT_EQ(serving(), "");
    EXPECT_EQ(fail_back(), 1U);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, assumes_a_write_if_a_report_may_be_missing) {
    fail_over();
    complete_since = now;
    pass(1h);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, assumes_a_write_on_a_tcp_site) {
    for (auto& [name, shop] : shops) {
        shop.protocol = Protocol::Tcp;
        shop.listen_port = 5432;
    }
    fail_over();
    pass(1h);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(Failover, assumes_a_write_after_a_restart) {
    fail_over();
    RoutingMemory memory;
    ASSERT_TRUE(parse_snapshot(
        render_snapshot({}, routing_memory(registry.facts(), registry.table())), &memory));
    FailoverScene restarted;
    restarted.registry.restore(restarted.now, {}, memory);
    restarted.begin();
    EXPECT_EQ(restarted.serving(), "standby");
}

TEST_F(Failover, does_not_fail_back_while_a_request_runs_on_the_standby) {
    is_standby_idle = false;
    fail_over();
    pass(1min);
    EXPECT_FALSE(awaits_failback());
    pass(failback_overdue);
    EXPECT_EQ(serving(), "standby");
    EXPECT_TRUE(awaits_failback());
    is_standby_idle = true;
    pass(1s);
    EXPECT_EQ(serving(), "primary");
    EXPECT_FALSE(awaits_failback());
}

TEST_F(Failover, undoes_a_failback_that_a_write_has_crossed_unless_the_primary_has_one) {
    fail_over();
    pass(1min);
    ASSERT_EQ(serving(), "primary");
    write_to("standby");
    EXPECT_EQ(serving(), "standby");

    FailoverScene other;
    other.fail_over();
    other.pass(1min);
    other.write_to("primary");
    other.write_to("standby");
    EXPECT_EQ(other.serving(), "primary");
}

TEST_F(Failover, fails_back_despite_writes_if_the_data_is_shared) {
    complete_since = never;
    shops.at("standby") = shop_with({{"standby", true}, {"shared-data", true}});
    fail_over();
    write_to("standby");
    EXPECT_FALSE(awaits_failback());
    pass(1min);
    EXPECT_EQ(serving(), "primary");
    hear("primary", failing);
    write_to("standby");
    hear("primary");
    hear("standby", {}, Change::Left);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Failover, follows_the_data_when_the_roles_are_swapped) {
    fail_over();
    write_to("standby");
    std::swap(shops.at("primary"), shops.at("standby"));
    hear("primary");
    hear("standby");
    pass(1h);
    EXPECT_EQ(serving(), "standby") << "it is the primary now";
    EXPECT_FALSE(awaits_failback());
}

/// Both balancers use the standby, and the primary has just returned.
struct TwoFailovers : Failover {
    void SetUp() override {
        exchange();
        fail_over();
        peer.fail_over();
        exchange();
    }
    void exchange(Duration after = {}) {
        pass(after);
        peer.pass(after);
        for (int round = 0; round < 2; ++round) {
            hear_peer(peer);
            peer.hear_peer(*this);
        }
    }
    [[nodiscard]] std::string both() const { return serving() + " " + peer.serving(); }

    FailoverScene peer;
};

TEST_F(TwoFailovers, fail_back_only_when_both_agree) {
    peer.is_standby_idle = false;
    exchange(5min);
    EXPECT_EQ(both(), "standby standby");
    peer.is_standby_idle = true;
    exchange(1s);
    EXPECT_EQ(both(), "primary primary");
}

TEST_F(TwoFailovers, stay_after_a_write_through_one_and_follow_the_command_on_the_other) {
    peer.write_to("standby");
    exchange(5min);
    EXPECT_EQ(both(), "standby standby");
    EXPECT_TRUE(awaits_failback());
    ASSERT_TRUE(fail_back());
    exchange();
    peer.write_to("standby");
    exchange();
    EXPECT_EQ(both(), "primary primary");
}

TEST_F(TwoFailovers, assume_a_write_through_a_balancer_whose_node_is_gone) {
    const auto metadata = encode_metadata(Role::LoadBalancer, {}, {.acknowledges = true});
    registry.handle_event(now, event_of(Change::Failed, "peer", "10.0.0.9", metadata->bytes));
    pass(1h);
    EXPECT_EQ(serving(), "standby");
}

TEST_F(TwoFailovers, ignore_the_hold_of_a_balancer_that_has_missed_the_command) {
    peer.write_to("standby");
    ASSERT_TRUE(fail_back());
    exchange(5min);
    EXPECT_EQ(both(), "primary primary");
}

TEST(StandbyAnnouncement, is_unreadable_for_earlier_balancers) {
    const Application standby = shop_with({{"standby", true}});
    const Json announced = application_json(standby);
    EXPECT_EQ(announced["redirects"][0], "needs-a-later-scrimplb-6");
    EXPECT_EQ(parse_application(announced).value(), standby);
}

TEST(StandbyAnnouncement, keeps_its_own_entries_in_the_marked_lists) {
    const Application standby =
        shop_with({{"standby", true},
                   {"cors-origins", Json::array({"https://app.example"})},
                   {"redirects", Json::array({{{"from", "/a"}, {"to", "/b"}}})}});
    EXPECT_EQ(parse_application(application_json(standby)).value(), standby);
}

TEST(StandbyAnnouncement, is_accepted_with_the_two_marks_of_the_previous_release) {
    const Application standby = shop_with({{"standby", true}});
    Json announced = application_json(standby);
    announced["cors-origins"] = announced["redirects"];
    announced["redirects"][0] = "needs-a-later-scrimplb-5";
    EXPECT_EQ(parse_application(announced).value(), standby);
}

TEST(StandbyAnnouncement, with_the_mark_of_a_later_level_asks_for_an_upgrade) {
    Json announced = application_json(shop_with({{"standby", true}}));
    announced["redirects"][0] = "needs-a-later-scrimplb-1000";
    const Result<Application> read = parse_application(announced);
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().message,
              "it has an option that requires a newer version of Scrimp LB on the balancer");
}

TEST(StandbyAnnouncement, is_hidden_from_the_original_and_does_not_hide_the_primary) {
    Application standby = shop_with({{"standby", true}});
    ++standby.application_port;
    EXPECT_TRUE(applications_for_the_original({standby}, {}).empty());
    GoBalancers primary("b2");
    primary.remember("go", encode_metadata(Role::LoadBalancer, {})->bytes);
    primary.remember("b1", encode_metadata(Role::Backend, {standby})->bytes);
    EXPECT_TRUE(primary.hide({shop_with(Json::object())}).empty());
}

TEST_F(Failover, waits_a_limited_time_for_the_first_check_of_an_active_standby) {
    begin();
    hear("primary", failing);
    hear("primary");
    hear("standby", starting);
    pass(2s);
    EXPECT_EQ(serving(), "standby");
    pass(primary_start_longest);
    EXPECT_EQ(serving(), "primary");
}

struct Overload : Failover {
    static inline const Condition late{Availability::Unhealthy, std::string(reason::timeout)};

    void SetUp() override {
        begin();
        hear("second");
    }
    void respond_for(int seconds) {
        for (int i = 0; i < seconds; ++i) {
            registry.update(now, [&](RoutingFacts& facts) {
                return facts.health.slow.handle_response(
                    now, {shops.at("second").name.folded(), endpoint_of("second")}, false);
            });
            pass(1s);
        }
    }
};

TEST_F(Overload, keeps_a_backend_only_while_it_completes_requests) {
    for (int i = 0; i < 10; ++i) {
        respond_for(3);
        hear("second", i % 2 == 0 ? Condition() : late);
        EXPECT_EQ(serving(), "primarysecond");
    }
    pass(6s);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Overload, does_not_prefer_a_slow_backend_to_one_that_may_be_slow_too) {
    hear("primary", starting);
    respond_for(1);
    hear("second", late);
    respond_for(10);
    EXPECT_EQ(serving(), "primarysecond");
    hear("primary", late);
    respond_for(3);
    EXPECT_EQ(serving(), "primarysecond");
    EXPECT_TRUE(hung_upstreams(registry.plan().upstreams).empty());
    respond_for(3);
    EXPECT_EQ(serving(), "second");
}

TEST_F(Overload, gives_up_the_requests_of_a_hung_backend_only_for_a_healthy_sibling) {
    hear("second", late);
    EXPECT_EQ(hung_upstreams(registry.plan().upstreams),
              (std::map<Endpoint, Instant>{{endpoint_of("second"), Instant()}}));
    hear("primary", late);
    EXPECT_EQ(serving(), "standby");
    EXPECT_TRUE(hung_upstreams(registry.plan().upstreams).empty());
}

TEST_F(Overload, gives_the_requests_of_a_backend_that_fails_only_a_probe_more_time) {
    const Instant found = now;
    registry.update(now, [&](RoutingFacts& facts) {
        return facts.health.history.set_outliers(
            {{{shops.at("second").name.folded(), endpoint_of("second")},
              {.condition = {Availability::Unavailable, std::string(reason::timeout)},
               .since = found}}});
    });
    pass(1s);
    EXPECT_EQ(hung_upstreams(registry.plan().upstreams).at(endpoint_of("second")),
              found + outlier_release_delay);
}

TEST_F(Overload, removes_a_hung_backend_and_a_failing_one_at_once) {
    hear("second", late);
    EXPECT_EQ(serving(), "primary");
    hear("second", failing);
    respond_for(3);
    EXPECT_EQ(serving(), "primary");
}

TEST_F(Overload, probes_only_if_most_backends_time_out) {
    hear("second", late);
    EXPECT_TRUE(overload_probes(registry.plan().upstreams).empty());
    hear("standby", {}, Change::Left);
    hear("primary", late);
    EXPECT_EQ(overload_probes(registry.plan().upstreams).size(), 2U);
}

}  // namespace
}  // namespace scrimp::service
