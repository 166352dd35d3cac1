#include "service/sites/site_caches.h"

#include <gtest/gtest.h>

#include "service/application/access_control.h"
#include "service/queries/list_fixture_test.h"
#include "service/queries/purge.h"
#include "service/routing/operator_commands.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/sites/cache_records.h"

namespace scrimp::service {
namespace {

class CachedBlog : public testing::Test {
  protected:
    static Application blog(std::uint16_t port = 8080, Options options = {.cache = true}) {
        Application application = make_applications("blog", 1).front();
        application.application_port = port;
        application.options = SharedOptions(std::move(options));
        return application;
    }

    /// Describes what has become of the copies since the previous call.
    std::string copies() {
        now_ += std::chrono::seconds{1};
        registry_->handle_deadline(now_);
        const RoutingTable table = with_offline_routes(registry_->table());
        const RouteCache cache = table.routes.empty() ? RouteCache() : table.routes[0].cache;
        if (cache.epoch == 0) return "none";
        EXPECT_GE(cache.epoch, epoch_);
        return std::string(std::exchange(epoch_, cache.epoch) == cache.epoch ? "kept" : "new") +
               (cache.is_failing ? ", failing" : "") + (cache.is_offline ? ", offline" : "");
    }

    std::string announce(const std::vector<Application>& applications,
                         const Condition& condition = {}, const std::string& member = "b1") {
        const Conditions conditions = sorted_conditions({{blog().name, condition}});
        const auto metadata =
            encode_metadata(Role::Backend, applications, {.conditions = conditions});
        registry_->handle_event(now_, event_of(swim::Change::Updated, member,
                                               "10.0.0." + member.substr(1), metadata->bytes));
        return copies();
    }

    std::string lose(const std::string& member = "b1") {
        registry_->handle_event(
            now_, event_of(swim::Change::Failed, member, "10.0.0." + member.substr(1), {}));
        return copies();
    }

    /// Reports that the balancer's probes of b1 fail for this reason, or pass if it is empty.
    std::string probe(std::string_view reason) {
        OutlierFindings findings;
        if (!reason.empty())
            findings[first_] = {{Availability::Unavailable, std::string(reason)}, "kept"};
        registry_->update(
            now_, [&](RoutingFacts& facts) { return facts.health.history.set_outliers(findings); });
        return copies();
    }

    std::string visit(std::optional<VisitFinding> finding) {
        registry_->update(now_, [&](RoutingFacts& facts) {
            return facts.health.set_visits(finding ? VisitFindings{{first_, *finding}}
                                                   : VisitFindings());
        });
        return copies();
    }

    void SetUp() override {
        registry_->handle_clock(now_, 1'800'000'000);
        ASSERT_EQ(announce({blog()}), "new");
    }

    const Condition unhealthy_{Availability::Unhealthy, std::string(reason::refused)};
    const Condition stopping_{Availability::Draining, std::string(reason::node_stopping)};
    const Condition starting_{Availability::Initial, std::string(reason::initial)};
    const InstanceKey first_{blog().name.folded(), *parse_ip("10.0.0.1", 8080)};
    const RoutingPolicy policy_{.holds_requests = true, .has_cache = true};
    std::unique_ptr<Registry> registry_ =
        std::make_unique<Registry>(std::vector<std::uint16_t>(), policy_);
    Instant now_{};
    std::uint64_t epoch_ = 0;
};

TEST_F(CachedBlog, keeps_its_copies_through_crashes_and_restarts_of_the_node) {
    EXPECT_EQ(announce({blog()}, unhealthy_), "kept, failing");
    EXPECT_EQ(announce({blog()}), "kept");
    EXPECT_EQ(announce({blog()}, stopping_), "kept, offline");
    EXPECT_EQ(lose(), "kept, offline");
    EXPECT_EQ(announce({blog()}), "kept");
}

TEST_F(CachedBlog, is_failing_while_probes_or_visits_fail_although_its_check_passes) {
    EXPECT_EQ(probe(reason::timeout), "kept, failing");
    EXPECT_EQ(visit(VisitFinding::Hangs), "kept, failing");
    EXPECT_EQ(probe(""), "kept, failing");
    EXPECT_EQ(visit(std::nullopt), "kept");
    EXPECT_EQ(visit(VisitFinding::Fails), "kept, failing");
    EXPECT_EQ(visit(std::nullopt), "kept");
}

TEST_F(CachedBlog, is_not_failing_if_it_is_only_slow) {
    EXPECT_EQ(visit(VisitFinding::Slow), "kept");
    EXPECT_EQ(probe(reason::timeout), "kept");
    EXPECT_EQ(announce({blog()}, {Availability::Unhealthy, std::string(reason::timeout)}), "kept");
    EXPECT_EQ(announce({blog()}, unhealthy_), "kept, failing");
}

TEST_F(CachedBlog, with_a_long_lifetime_gets_new_copies_when_its_application_returns) {
    const Application lasting = blog(8080, {.cache_lifetime = std::chrono::seconds{31}});
    ASSERT_EQ(announce({lasting}), "new");
    EXPECT_EQ(announce({lasting}, unhealthy_), "kept, failing");
    EXPECT_EQ(announce({lasting}), "new");
    EXPECT_EQ(lose(), "kept, offline");
    EXPECT_EQ(announce({lasting}, starting_), "kept");
    EXPECT_EQ(announce({lasting}), "new");

    const Application brief = blog(8080, {.cache_lifetime = cache_lifetime_max});
    ASSERT_EQ(announce({brief}), "new");
    EXPECT_EQ(announce({brief}, unhealthy_), "kept, failing");
    EXPECT_EQ(announce({brief}), "kept");
}

TEST_F(CachedBlog, with_a_long_lifetime_keeps_its_copies_through_a_node_restart_or_an_overload) {
    const Application lasting = blog(8080, {.cache_lifetime = std::chrono::hours{1}});
    ASSERT_EQ(announce({lasting}), "new");
    EXPECT_EQ(announce({lasting}, stopping_), "kept, offline");
    registry_->handle_event(now_, event_of(swim::Change::Left, "b1", "10.0.0.1", {}));
    EXPECT_EQ(copies(), "kept, offline");
    EXPECT_EQ(announce({lasting}, starting_), "kept");
    EXPECT_EQ(announce({lasting}), "kept");
    EXPECT_EQ(probe(reason::timeout), "kept, failing");
    EXPECT_EQ(probe(""), "kept");
}

TEST_F(CachedBlog, keeps_its_copies_in_an_outage_until_a_replacement_is_healthy) {
    ASSERT_EQ(announce({blog()}, unhealthy_), "kept, failing");
    EXPECT_EQ(announce({blog(8081)}, starting_), "kept");
    EXPECT_EQ(announce({blog(8081)}, unhealthy_), "kept, failing");
    EXPECT_EQ(lose(), "kept, offline");
    EXPECT_EQ(announce({blog(8082)}, starting_, "b2"), "kept");
    EXPECT_EQ(announce({blog(8082)}, unhealthy_, "b2"), "kept, failing");
    EXPECT_EQ(announce({blog(8082)}, {}, "b2"), "new");
}

TEST_F(CachedBlog, stays_with_its_failing_standby_until_the_primary_is_healthy) {
    const Application standby = blog(8080, {.standby = true, .cache = true, .shared_data = true});
    ASSERT_EQ(announce({standby}, {}, "b2"), "kept");
    now_ += std::chrono::minutes{10};
    ASSERT_EQ(probe(reason::requests_fail), "new");
    EXPECT_EQ(announce({standby}, unhealthy_, "b2"), "kept, failing");
    EXPECT_EQ(registry_->table().routes.at(0).upstreams.at(0).member_name, "b2");
    EXPECT_EQ(lose("b2"), "kept, offline");
    EXPECT_EQ(probe(""), "new");
}

TEST_F(CachedBlog, loses_its_copies_unless_a_pinned_configuration_uses_them) {
    keep_caches(*registry_, now_, {epoch_});
    EXPECT_EQ(copies(), "kept");
    keep_caches(*registry_, now_, {epoch_ - 1});
    EXPECT_EQ(copies(), "new");
}

TEST_F(CachedBlog, keeps_its_copies_while_its_container_is_stopped) {
    EXPECT_EQ(announce({blog(discard_port)}, unhealthy_), "kept, offline");
}

TEST_F(CachedBlog, gets_new_copies_only_when_a_deployment_has_succeeded) {
    EXPECT_EQ(announce({blog()}, deploying_condition(std::chrono::seconds{30})), "kept");
    EXPECT_EQ(announce({blog()}, unhealthy_), "kept, failing");
    EXPECT_EQ(announce({blog()}), "new");
    EXPECT_EQ(announce({blog()}), "kept");
}

TEST_F(CachedBlog, gets_new_copies_at_once_with_another_port_or_other_options) {
    EXPECT_EQ(announce({blog(8081)}, unhealthy_), "new, failing");
    EXPECT_EQ(announce({blog(8081, {.hsts = false, .cache = true})}), "new");
}

TEST_F(CachedBlog, gets_new_copies_when_a_backend_joins_or_is_drained_but_not_when_one_dies) {
    EXPECT_EQ(announce({blog()}, {}, "b2"), "new");
    EXPECT_EQ(lose("b2"), "kept");
    EXPECT_EQ(announce({blog()}, {}, "b2"), "kept");
    EXPECT_EQ(announce({blog()}, {Availability::Draining, std::string(reason::draining)}), "new");
}

TEST_F(CachedBlog, gets_new_copies_at_each_switch_between_a_primary_and_its_standby) {
    registry_->configure(
        now_, [&](RoutingSettings& settings) { settings.rotation = {.failback_delay = {}}; });
    EXPECT_EQ(
        announce({blog(8080, {.standby = true, .cache = true, .shared_data = true})}, {}, "b2"),
        "kept");
    for (int round = 0; round < 2; ++round) {
        now_ += std::chrono::minutes{10};
        EXPECT_EQ(announce({blog()}, unhealthy_), "new");
        EXPECT_EQ(announce({blog()}), "new");
    }
}

TEST_F(CachedBlog, has_no_copies_behind_a_guard_or_after_it) {
    Options guarded{.cache = true};
    refuse_everybody(guarded);
    EXPECT_EQ(announce({blog(discard_port, guarded)}, unhealthy_), "none");
    EXPECT_EQ(announce({blog(8080, guarded)}), "none");
    EXPECT_EQ(announce({blog()}), "new");
}

TEST_F(CachedBlog, loses_its_copies_if_it_gets_a_guard_while_it_is_offline) {
    ASSERT_EQ(lose(), "kept, offline");
    RoutingPolicy guarding = policy_;
    refuse_everybody(guarding.overrides[blog().name.folded()].said);
    registry_->configure(now_, [&](RoutingSettings& settings) { settings.policy = guarding; });
    EXPECT_EQ(copies(), "none");
}

TEST_F(CachedBlog, loses_its_copies_if_set_adds_a_guard_while_it_is_offline) {
    ASSERT_EQ(lose(), "kept, offline");
    Options guarded{.paths = {"/admin"}, .allow = {*parse_network("10.0.0.0/8")}};
    const OptionChange change{.application = blog(8080, guarded),
                              .key = "allow",
                              .is_inner = true,
                              .writer = "w",
                              .version = 1};
    registry_->update(now_,
                      [&](RoutingFacts& facts) { return facts.ledger.sites.merge({&change, 1}); });
    EXPECT_EQ(copies(), "none");
}

TEST_F(CachedBlog, serves_no_copies_during_a_maintenance_or_after_its_removal) {
    EXPECT_EQ(announce({blog()}, {Availability::Maintenance, std::string(reason::maintenance)}),
              "none");
    EXPECT_EQ(lose(), "none");
    EXPECT_EQ(announce({blog()}), "new");
    EXPECT_EQ(announce({}), "none");
    EXPECT_EQ(announce({blog()}), "new");
}

TEST_F(CachedBlog, keeps_its_offline_copies_across_a_restart_of_the_balancer) {
    ASSERT_EQ(lose(), "kept, offline");
    RoutingMemory memory;
    ASSERT_TRUE(parse_snapshot(
        render_snapshot({}, routing_memory(registry_->facts(), registry_->table())), &memory));
    registry_ = std::make_unique<Registry>(std::vector<std::uint16_t>(), policy_);
    registry_->handle_clock(now_, 1'800'000'060);
    registry_->restore(now_, {}, memory, 1'800'000'030);
    EXPECT_EQ(copies(), "kept, offline");
    EXPECT_TRUE(registry_->release(now_, blog().name.text()));
    EXPECT_EQ(copies(), "none");
}

TEST_F(CachedBlog, is_purged_only_by_a_member_that_may_announce_it) {
    const std::string domain = blog().domains.front().text();
    EXPECT_EQ(purge_caches(*registry_, now_, domain, "stranger"), 0U);
    EXPECT_EQ(purge_caches(*registry_, now_, "other.example", "b1"), 0U);
    EXPECT_EQ(copies(), "kept");
    EXPECT_EQ(purge_caches(*registry_, now_, domain, "b1"), 1U);
    EXPECT_EQ(copies(), "new");
}

TEST(Purge, succeeds_only_if_no_balancer_can_still_serve_a_copy) {
    const PurgeResponse emptied{.caches = 1};
    EXPECT_TRUE(purge_outcome("blog", {{"a", emptied}, {"b", PurgeResponse()}}));
    EXPECT_FALSE(purge_outcome("blog", {{"a", PurgeResponse()}}));
    EXPECT_FALSE(purge_outcome("blog", {{"a", emptied}, {"b", std::nullopt}}));
    EXPECT_FALSE(purge_outcome("blog", {{"a", PurgeResponse{1, {Delivery::State::Stuck}}}}));
}

TEST_F(CachedBlog, epochs_do_not_continue_from_a_stored_one_after_a_restart) {
    SiteCaches caches;
    caches.seed(10);
    constexpr std::uint64_t least = std::uint64_t{1} << 51U;
    caches.restore({{blog(1, {}), CacheRecord{.epoch = least + 100}}});
    RoutingTable table;
    table.routes.push_back({.application = blog(), .upstreams = {}});
    caches.update(table, {}, SiteCaches::Present());
    EXPECT_EQ(table.routes[0].cache.epoch, least + 11);
}

class CacheSlots : public testing::Test {
  protected:
    using Slots = std::vector<std::uint32_t>;

    static Application site(std::size_t index) {
        Application application = make_applications("site" + std::to_string(index), 1).front();
        application.application_port = discard_port;
        application.options = SharedOptions(Options{.cache = true});
        return application;
    }

    /// Returns the slots of the routed sites, followed by those of the offline ones.
    Slots slots(const std::vector<std::size_t>& routed, const std::vector<std::size_t>& away = {}) {
        RoutingTable table;
        for (const std::size_t each : routed) table.routes.push_back({site(each), {}});
        for (const std::size_t each : away) table.closed.push_back(site(each));
        caches_.update(table, {},
                       {.is_member = [](const auto&) { return false; },
                        .is_guarded = [](const auto&) { return false; },
                        .is_away = [](const auto&) { return true; }});
        Slots found;
        for (const Route& route : with_offline_routes(table).routes)
            found.push_back(route.cache.slot);
        return found;
    }

    SiteCaches caches_;
};

TEST_F(CacheSlots, a_site_keeps_its_slot_and_a_new_one_gets_the_lowest_free_one) {
    EXPECT_EQ(slots({1, 2, 3}), (Slots{0, 1, 2}));
    EXPECT_EQ(slots({3}, {1}), (Slots{2, 0}));
    EXPECT_EQ(slots({0, 2, 3}, {1}), (Slots{1, 3, 2, 0}));
    EXPECT_EQ(caches_.purge([](const Application&) { return true; }), 4U);
    EXPECT_EQ(slots({2, 3}), (Slots{3, 2}));

    Json stored = Json::object();
    write_cache_records(stored, caches_.records());
    caches_ = {};
    caches_.restore(read_cache_records(stored));
    EXPECT_EQ(slots({0, 2, 3}), (Slots{0, 3, 2}));
}

TEST_F(CacheSlots, stored_records_without_a_valid_slot_get_distinct_ones) {
    caches_.restore({{site(0), {.epoch = 101}},
                     {site(1), {.epoch = 102, .slot = 0}},
                     {site(2), {.epoch = 103, .slot = 0}},
                     {site(3), {.epoch = 104, .slot = cache_slot_max + 1}}});
    EXPECT_EQ(slots({0, 1, 2}, {3}), (Slots{1, 0, 2, 3}));
    EXPECT_EQ(caches_.records().at(site(1)).epoch, 102U);
    EXPECT_NE(caches_.records().at(site(0)).epoch, 101U) << "0.5.0 has stored its copies";
}

TEST(CacheSpace, needs_100_megabytes_and_1000_inodes_if_those_are_counted) {
    constexpr std::uint64_t enough = std::uint64_t{200} << 20U;
    EXPECT_TRUE(leaves_room_for_copies(enough, 1000));
    EXPECT_TRUE(leaves_room_for_copies(enough, std::nullopt));
    EXPECT_FALSE(leaves_room_for_copies(enough - 1, 1000));
    EXPECT_FALSE(leaves_room_for_copies(enough, 999));
}

}  // namespace
}  // namespace scrimp::service
