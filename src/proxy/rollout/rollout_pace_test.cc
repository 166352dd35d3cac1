// When a Rollout goes: bursts, removals, the rate limit, old workers.
#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "proxy/rollout/fake_proxy_test.h"

namespace scrimp::proxy {
namespace {

using namespace rollout_world;

/// The generation tells upstreams apart here, as a real generator's does.
Result<Rendered> render_hosts(const service::RoutingTable& table, const RenderOptions&) {
    std::string names;
    for (const auto& route : table.routes) {
        names += route.application.name.text();
        for (const auto& upstream : route.upstreams) names += "+" + upstream.member_name;
        names += ",";
    }
    if (table.bans) names += "bans";
    return Rendered{.text = "begin " + names + " end", .generation = "of " + names};
}

const Generator hosts{.name = "hosts",
                      .render = render_hosts,
                      .default_check_command = {},
                      .default_reload_command = {},
                      .serves_generation = true,
                      .generation_in = generation_in_names,
                      .counts_old_workers = true};

service::RoutingTable web(std::uint64_t revision, int hosts_from, int hosts_to) {
    std::vector<int> numbers(static_cast<std::size_t>(hosts_to - hosts_from));
    std::iota(numbers.begin(), numbers.end(), hosts_from);
    return with_upstreams(table(revision, {"web"}), numbers);
}

TEST(RolloutDebounce, makes_two_reloads_of_ten_hosts_that_die_at_once) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 60));
    for (int dead = 1; dead <= 10; ++dead) {
        stage.give(web(static_cast<std::uint64_t>(1 + dead), 10 + dead, 60));
        stage.run_for(milliseconds{25});
    }
    stage.run_for(seconds{5});
    EXPECT_EQ(stage.rollout().reloads(), 3u) << "the first is the start's";
    EXPECT_EQ(stage.ended.back().why, "web: -9 upstreams");
}

TEST(RolloutDebounce, lets_hosts_that_join_share_reloads_the_more_the_more_these_cost) {
    for (const auto& [apart, generations, reloads] :
         {std::tuple(25, 0U, 2U), std::tuple(60, 0U, 10U), std::tuple(60, 2U, 2U)}) {
        Stage stage(config(), hosts);
        stage.world.old_workers = {.generations = generations, .workers = generations};
        stage.settle_on(web(1, 10, 11));
        stage.run_for(seconds{5});
        for (int joined = 1; joined <= 10; ++joined) {
            stage.give(web(static_cast<std::uint64_t>(1 + joined), 10, 11 + joined));
            stage.run_for(milliseconds{apart});
        }
        stage.run_for(seconds{5});
        EXPECT_EQ(stage.rollout().reloads(), 1 + reloads) << apart << " ms, " << generations;
    }
}

TEST(RolloutDebounce, reloads_for_one_changed_upstream_once_and_for_an_equal_table_not_at_all) {
    Stage stage(config(), hosts);
    std::vector<std::string> names;
    for (int i = 0; i < 1000; ++i) names.push_back("app" + std::to_string(10000 + i));
    const std::vector<std::string_view> views(names.begin(), names.end());
    std::vector<int> fifty(50);
    std::iota(fifty.begin(), fifty.end(), 10);
    service::RoutingTable next = with_upstreams(table(1, views), fifty);
    stage.settle_on(next);
    for (next.revision = 2; next.revision < 10; ++next.revision) {
        stage.give(next);
        stage.run_for(seconds{1});
    }
    EXPECT_EQ(stage.rollout().reloads(), 1u);
    EXPECT_TRUE(stage.world.steps.empty());
    next.routes[500].upstreams[7].endpoint.port = 81;
    next.routes[500].upstreams[7].member_name = "b17x";
    stage.give(next);
    stage.run_for(seconds{10});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
    EXPECT_EQ(stage.ended.back().why, "app10500: +10.0.0.17:81 (b17x), -10.0.0.17:80 (b17)");
}

TEST(RolloutDebounce, takes_an_upstream_out_sooner_than_it_would_add_one_in_a_burst) {
    for (const bool removes : {false, true}) {
        Stage stage(config(), hosts);
        stage.world.old_workers = {.generations = 2, .workers = 4};
        stage.settle_on(web(1, 10, 20));
        stage.give(web(2, 10, 21));
        stage.run_for(milliseconds{150});
        const Instant start = stage.now;
        stage.give(removes ? web(3, 11, 21) : web(3, 10, 22));
        while (stage.ended.size() < 2) stage.run_for(milliseconds{10});
        EXPECT_EQ(stage.now - start <= milliseconds{200}, removes);
    }
}

/// Host 10 has been replaced by one that serves something else.
service::RoutingTable replaced(std::uint64_t revision, std::string_view now = "payroll") {
    service::RoutingTable next = with_upstreams(table(revision, {now, "web"}), {10});
    next.routes[1] = web(revision, 11, 12).routes[0];
    return next;
}

TEST(RolloutDebounce, waits_for_nothing_while_visitors_are_led_astray) {
    Stage stage(config(), hosts);
    stage.takes = milliseconds{300};
    stage.settle_on(web(1, 10, 12));
    stage.world.old_workers = {.generations = 20, .workers = 40};
    const Instant start = stage.now;
    stage.give(replaced(2));
    while (stage.world.loaded.find("payroll") == std::string::npos) stage.run_for(milliseconds{1});
    EXPECT_LE(stage.now - start, 6 * stage.takes) << "write, check, swap, reload, confirm, keep";
}

TEST(RolloutDebounce, does_not_wait_if_old_workers_cannot_be_counted) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    stage.world.old_workers = {.generations = 20, .workers = 40};
    stage.world.counts_fail = true;
    stage.give(web(2, 10, 13));
    stage.run_for(seconds{1});
    EXPECT_EQ(stage.verdicts(), Verdicts{Verdict::Activated});
    EXPECT_EQ(stage.rollout().view().old_workers, OldWorkers{});
}

TEST(RolloutDebounce, rolls_out_a_table_that_comes_during_a_drift_check) {
    Stage stage;
    stage.settle_on(with_upstreams(table(1, {"a"}), {10}));
    stage.give(with_upstreams(table(2, {"bad"}), {11}));
    bool is_given = false;
    stage.meanwhile = [&] {
        if (stage.rollout().view().phase != Phase::Idle || std::exchange(is_given, true)) return;
        stage.give(with_upstreams(table(3, {"a", "b"}), {10}));
    };
    while (!is_given) stage.run_for(milliseconds{50});
    EXPECT_EQ(stage.world.loaded, text_of({"a", "b"}));
}

TEST(RolloutDebounce, reports_no_output_of_an_older_table_with_a_newer_one) {
    Stage stage;
    stage.takes = milliseconds{300};
    stage.meanwhile = [&] {
        if (stage.rollout().view().latest == 1) stage.give(table(2, {"endless"}));
    };
    stage.give(table(1, {"a", "bad"}));
    stage.run_for(seconds{1});
    ASSERT_EQ(stage.verdicts(), Verdicts{Verdict::Rejected});
    EXPECT_EQ(stage.ended[0].detail, "the text is too long");
    EXPECT_EQ(stage.ended[0].refusal, "");
}

TEST(RolloutDebounce, drops_a_table_on_its_way_for_one_that_hurries) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    bool is_given = false;
    stage.meanwhile = [&] {
        if (!std::exchange(is_given, true)) stage.give(replaced(3));
    };
    stage.give(web(2, 10, 13));
    stage.run_for(seconds{5});
    EXPECT_EQ(stage.rollout().reloads(), 2U);
    EXPECT_EQ(stage.world.loaded, "begin payroll+b10,web+b11, end");
    ASSERT_EQ(stage.ended.size(), 1U);
    EXPECT_EQ(stage.ended.front().revision, 3U);
}

using Generations = std::vector<std::string>;

/// Serves web(1, 10, 12) to clients that have just sent a write on a kept connection.
class RolloutClosing : public testing::Test {
  protected:
    RolloutClosing() {
        stage_.rollout().set_traffic(&traffic_);
        stage_.settle_on(web(1, 10, 12));
        traffic_.note_kept_write(stage_.now);
    }
    static RolloutConfig with_socket() {
        RolloutConfig made = config();
        made.options.hold_socket = "/run/hold.sock";
        return made;
    }

    TrafficCounts traffic_{Instant{}};
    Stage stage_{with_socket(), hosts};
};

TEST_F(RolloutClosing, tells_the_old_workers_a_second_before_the_reload) {
    stage_.give(web(2, 10, 13));
    stage_.run_for(seconds{1});
    EXPECT_EQ(stage_.world.closing, Generations{"of web+b10+b11,"});
    EXPECT_EQ(stage_.rollout().reloads(), 1U);
    stage_.run_for(milliseconds{200});
    EXPECT_EQ(stage_.rollout().reloads(), 2U);
    EXPECT_EQ(stage_.world.closing, Generations{"of web+b10+b11,"})
        << "they still accept connections";

    stage_.run_for(seconds{5});
    stage_.give(web(3, 10, 12));
    stage_.run_for(milliseconds{400});
    EXPECT_EQ(stage_.rollout().reloads(), 3U) << "the writes have stopped";
    EXPECT_EQ(stage_.world.closing, Generations{}) << "that generation runs again";
}

TEST_F(RolloutClosing, keeps_telling_the_old_workers_when_the_next_reload_follows) {
    const auto change = [this](std::uint64_t revision, int end) {
        traffic_.note_kept_write(stage_.now);
        stage_.give(web(revision, 10, end));
        stage_.run_for(seconds{2});
    };
    change(2, 13);
    change(3, 14);
    EXPECT_EQ(stage_.world.closing, (Generations{"of web+b10+b11,", "of web+b10+b11+b12,"}));
    change(4, 15);
    EXPECT_EQ(stage_.world.closing,
              (Generations{"of web+b10+b11+b12,", "of web+b10+b11+b12+b13,"}));
    change(5, 14);
    EXPECT_EQ(stage_.world.closing, Generations{"of web+b10+b11+b12+b13+b14,"})
        << "the previous generation runs again";
}

TEST_F(RolloutClosing, ends_if_the_reload_fails) {
    stage_.world.reload_command_fails = true;
    stage_.give(web(2, 10, 13));
    stage_.run_for(milliseconds{1500});
    EXPECT_EQ(stage_.verdicts(), Verdicts{Verdict::ReloadFailed});
    EXPECT_EQ(stage_.world.closing, Generations{});
}

TEST_F(RolloutClosing, does_not_delay_the_end_of_misrouted_requests) {
    stage_.give(web(2, 10, 13));
    stage_.run_for(milliseconds{300});
    stage_.give(replaced(3));
    stage_.run_for(milliseconds{200});
    EXPECT_EQ(stage_.world.loaded, "begin payroll+b10,web+b11, end");
}

TEST(RolloutDebounce, is_not_stopped_by_addresses_that_change_hands_all_the_time) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    std::uint64_t revision = 1;
    stage.meanwhile = [&] {
        ++revision;
        stage.give(replaced(revision, "app" + std::to_string(revision % 5)));
    };
    stage.give(replaced(++revision));
    stage.run_for(seconds{5});
    EXPECT_GT(stage.rollout().reloads(), 3U);
}

TEST(RolloutDebounce, keeps_newcomers_to_the_rate_and_lets_removals_go_before) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 11));
    const Instant start = stage.now;
    std::uint64_t revision = 1;
    const auto change_for = [&](seconds duration, auto make) {
        const Instant until = stage.now + duration;
        while (stage.now < until) {
            stage.give(make(++revision));
            stage.run_for(milliseconds{20});
        }
    };
    change_for(seconds{60},
               [](std::uint64_t r) { return web(r, 10, 11 + static_cast<int>(r / 20)); });
    const auto spent = std::chrono::duration_cast<seconds>(stage.now - start).count();
    EXPECT_LE(stage.rollout().reloads(), static_cast<std::uint64_t>(1 + 10 + spent));
    EXPECT_GE(stage.rollout().reloads(), static_cast<std::uint64_t>(spent));
    EXPECT_EQ(stage.rollout().view().waits_for, "the rate limit of reloads");
    const auto before = stage.rollout().reloads();
    stage.give(web(++revision, 11, 200));
    stage.run_for(milliseconds{400});
    EXPECT_EQ(stage.rollout().reloads(), before + 1);
}

TEST(RolloutDebounce, lets_the_first_backend_of_a_site_borrow_as_removals_do) {
    for (const bool is_first : {false, true}) {
        Stage stage(config(), hosts);
        stage.settle_on(web(1, 10, 100));
        std::uint64_t revision = 1;
        for (int last = 99; last >= 83; --last) {
            stage.give(web(++revision, 10, last));
            stage.run_for(milliseconds{200});
        }
        service::RoutingTable next = web(++revision, 10, 84);
        if (is_first) {
            next = with_upstreams(table(revision, {"shop", "web"}), {200});
            next.routes[1] = web(revision, 10, 83).routes[0];
        }
        const auto before = stage.rollout().reloads();
        stage.give(next);
        stage.run_for(milliseconds{400});
        EXPECT_EQ(stage.rollout().reloads() > before, is_first);
    }
}

TEST(RolloutDebounce, lets_who_is_led_astray_go_before_removals) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 100));
    std::uint64_t revision = 1;
    for (int last = 99; last > 20; --last) {
        stage.give(web(++revision, 10, last));
        stage.run_for(milliseconds{200});
    }
    EXPECT_EQ(stage.rollout().view().waits_for, "the rate limit of reloads");
    const auto before = stage.rollout().reloads();
    stage.give(replaced(++revision));
    stage.run_for(milliseconds{50});
    EXPECT_EQ(stage.rollout().reloads(), before + 1);
}

TEST(RolloutDebounce, holds_a_newcomer_back_while_too_many_old_workers_live) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    stage.world.old_workers = {.generations = 4, .workers = 8};
    stage.give(web(2, 10, 13));
    stage.run_for(seconds{8});
    EXPECT_EQ(stage.rollout().reloads(), 1u);
    EXPECT_EQ(stage.notices.size(), 1u);
    EXPECT_EQ(stage.rollout().view().waits_for, "workers of 4 earlier reloads to end");
    EXPECT_EQ(stage.rollout().view().phase, Phase::Waiting);
    stage.world.old_workers = {.generations = 3, .workers = 6};
    stage.run_for(seconds{2});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
    EXPECT_EQ(stage.rollout().view().waits_for, "");
    EXPECT_EQ(stage.rollout().view().old_workers.workers, 6u);
}

TEST(RolloutDebounce, holds_a_newcomer_back_the_longer_the_more_old_workers_live) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    for (const auto& [generations, wait] :
         {std::pair(4U, 10), std::pair(5U, 20), std::pair(7U, 80)}) {
        const std::uint64_t before = stage.rollout().reloads();
        stage.world.old_workers = {.generations = generations, .workers = generations};
        stage.give(web(generations, 10, static_cast<int>(10 + generations)));
        stage.run_for(seconds{wait - 2});
        EXPECT_EQ(stage.rollout().reloads(), before) << generations;
        stage.run_for(seconds{4});
        EXPECT_EQ(stage.rollout().reloads(), before + 1) << generations;
    }
}

OldWorkers of_30_megabytes(std::uint32_t generations, std::uint64_t free_megabytes) {
    return {.generations = generations,
            .workers = generations,
            .generation_bytes = std::uint64_t{30} << 20,
            .free_bytes = free_megabytes << 20};
}

TEST(RolloutDebounce, slows_down_once_old_workers_have_half_of_the_free_memory) {
    for (const auto& [generations, free_megabytes, waits] :
         {std::tuple(9U, 400U, false), std::tuple(9U, 270U, true), std::tuple(3U, 90U, true),
          std::tuple(32U, 100'000U, true)}) {
        Stage stage(config(), hosts);
        stage.settle_on(web(1, 10, 12));
        stage.world.old_workers = of_30_megabytes(generations, free_megabytes);
        stage.give(web(2, 10, 13));
        stage.run_for(seconds{5});
        EXPECT_EQ(stage.rollout().reloads(), waits ? 1U : 2U) << free_megabytes;
        stage.run_for(seconds{10});
        EXPECT_EQ(stage.rollout().reloads(), 2U) << free_megabytes;
    }
}

TEST(RolloutDebounce, does_not_reload_while_old_workers_leave_no_memory_for_it) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 13));
    stage.world.old_workers = of_30_megabytes(1, 70);
    stage.give(web(2, 10, 12));
    stage.run_for(seconds{8});
    EXPECT_EQ(stage.rollout().reloads(), 1U);
    EXPECT_EQ(stage.rollout().view().waits_for,
              "workers of 1 earlier reload to end, since a reload needs 76 MB and 70 MB are free; "
              "a restart of the proxy ends their connections");
    stage.world.old_workers = {};
    stage.run_for(seconds{2});
    EXPECT_EQ(stage.rollout().reloads(), 2U);
}

TEST(RolloutDebounce, ends_old_workers_instead_of_waiting_for_memory_without_limit) {
    service::RoutingTable guarded = web(2, 10, 13);
    guarded.routes[0].application.options =
        service::SharedOptions(service::Options{.deny = {*parse_network("192.0.2.0/24")}});
    service::RoutingTable restored = with_upstreams(table(2, {"shop", "web"}), {200});
    restored.routes[1] = web(2, 10, 13).routes[0];
    // The fake proxy's text has no options, so this table also has a further backend.
    guarded.routes[0].upstreams = web(2, 10, 14).routes[0].upstreams;
    for (const auto& [next, wait] : {std::pair(web(2, 10, 12), 10), std::pair(guarded, 10),
                                     std::pair(restored, 10), std::pair(web(2, 10, 14), 300)}) {
        Stage stage(config(), hosts);
        stage.settle_on(web(1, 10, 13));
        stage.world.old_workers = of_30_megabytes(1, 70);
        stage.give(next);
        stage.run_for(seconds{wait - 2});
        EXPECT_EQ(stage.rollout().reloads(), 1U);
        EXPECT_EQ(stage.world.old_workers.workers, 1U);
        stage.run_for(seconds{4});
        EXPECT_EQ(stage.rollout().reloads(), 2U);
        EXPECT_EQ(stage.world.old_workers.workers, 0U);
    }
}

TEST(RolloutDebounce, ends_no_worker_for_a_ban) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 13));
    stage.world.old_workers = of_30_megabytes(1, 70);
    service::RoutingTable banning = web(2, 10, 13);
    banning.bans = service::Shared(std::vector{*parse_network("192.0.2.0/24")});
    stage.give(banning);
    stage.run_for(std::chrono::minutes{20}, 10000);
    EXPECT_EQ(stage.rollout().reloads(), 1U);
    EXPECT_EQ(stage.world.old_workers.workers, 1U);
    stage.world.old_workers = {};
    stage.run_for(seconds{2});
    EXPECT_EQ(stage.rollout().reloads(), 2U);
}

TEST(RolloutDebounce, restores_a_site_soon_and_ends_no_worker_while_memory_is_free) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 13));
    stage.world.old_workers = of_30_megabytes(40, 1000);
    service::RoutingTable restored = with_upstreams(table(2, {"shop", "web"}), {200});
    restored.routes[1] = web(2, 10, 13).routes[0];
    stage.give(restored);
    stage.run_for(seconds{12});
    EXPECT_EQ(stage.rollout().reloads(), 2U);
    EXPECT_EQ(stage.world.old_workers.workers, 40U);
}

TEST(RolloutDebounce, holds_a_newcomer_back_for_five_minutes_at_most) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    stage.world.old_workers = {.generations = 9, .workers = 18};
    stage.give(web(2, 10, 13));
    stage.run_for(std::chrono::minutes{5} + seconds{2});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
}

TEST(RolloutDebounce, takes_an_upstream_out_though_old_workers_live_but_not_without_bound) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 15));
    stage.world.old_workers = {.generations = 4, .workers = 8};
    stage.give(web(2, 10, 16));  // Waits.
    stage.run_for(seconds{3});
    stage.give(web(3, 11, 16));
    stage.run_for(milliseconds{300});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
    stage.world.old_workers = {.generations = 8, .workers = 16};
    stage.give(web(4, 12, 16));
    stage.run_for(seconds{9});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
    stage.run_for(seconds{3});
    EXPECT_EQ(stage.rollout().reloads(), 3u);
}

TEST(RolloutDebounce, pins_a_text_and_lets_tables_wait_until_it_is_unpinned) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    stage.rollout().handle_pin(stage.now, "of old,", text_of({"old"}));
    stage.run_for(seconds{1});
    EXPECT_EQ(stage.world.loaded, text_of({"old"}));
    EXPECT_EQ(stage.ended.back().why, "pinned");
    stage.give(web(2, 10, 13));
    stage.run_for(seconds{60});
    EXPECT_EQ(stage.world.loaded, text_of({"old"}));
    EXPECT_EQ(stage.rollout().view().pinned, "of old,");
    EXPECT_EQ(stage.rollout().view().latest, 2u);
    stage.rollout().handle_unpin(stage.now);
    stage.run_for(seconds{1});
    EXPECT_EQ(stage.world.loaded, "begin web+b10+b11+b12, end");
    EXPECT_EQ(stage.rollout().view().pinned, "");
}

TEST(RolloutDebounce, keeps_to_a_pin_that_was_there_before_any_table) {
    Stage stage(config(), hosts);
    stage.rollout().handle_pin(stage.now, "of old,", text_of({"old"}));
    stage.run_for(seconds{1});
    stage.give(web(1, 10, 13));
    stage.run_for(seconds{10});
    EXPECT_EQ(stage.world.loaded, text_of({"old"}));
}

TEST(RolloutDebounce, survives_an_unpin_before_any_table_at_any_step) {
    for (const bool reload_fails : {false, true}) {
        for (std::size_t actions = 0; actions < 8; ++actions) {
            Stage stage(config(), hosts);
            stage.world.files[std::string(target)] = text_of({"found"});
            stage.restart();
            stage.world.reload_command_fails = reload_fails;
            stage.rollout().handle_pin(stage.now, "of old,", text_of({"old"}));
            stage.run_for(seconds{1}, actions);
            stage.rollout().handle_unpin(stage.now);
            if (stage.next_action) {
                stage.perform(*stage.next_action);
            }
            stage.run_for(seconds{100});
            EXPECT_TRUE(stage.is_at_rest());
            EXPECT_EQ(stage.rollout().view().phase, Phase::Idle);
            stage.world.reload_command_fails = false;
            stage.give(web(1, 10, 12));
            stage.run_for(seconds{10});
            EXPECT_EQ(stage.world.loaded, "begin web+b10+b11, end");
        }
    }
}

TEST(RolloutDebounce, takes_out_who_left_behind_a_pin_as_soon_as_anybody) {
    for (const bool changes_again : {false, true}) {
        Stage stage(config(), hosts);
        stage.settle_on(web(1, 11, 15));
        // Of the time before host 10 left.
        stage.rollout().handle_pin(stage.now, "of web+b10,", "begin web+b10, end");
        stage.run_for(seconds{1});
        stage.give(web(2, 12, 15));
        stage.world.old_workers = {.generations = 4, .workers = 8};
        stage.run_for(seconds{10});
        stage.rollout().handle_unpin(stage.now);
        if (changes_again) stage.give(web(3, 11, 16));
        stage.run_for(milliseconds{400});
        EXPECT_EQ(stage.world.loaded, "begin web+b12+b13+b14, end") << "the newcomers wait";
    }
}

TEST(RolloutDebounce, tries_a_removal_that_failed_as_soon_as_one_that_is_new) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 15));
    stage.world.disk_full = true;
    stage.give(web(2, 11, 15));
    stage.run_for(milliseconds{300});
    EXPECT_EQ(stage.verdicts(), Verdicts{Verdict::WriteFailed});
    stage.world.disk_full = false;
    stage.world.old_workers = {.generations = 4, .workers = 8};
    stage.run_for(seconds{3});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
}

TEST(RolloutDebounce, knows_a_removal_under_way_for_urgent_when_a_newcomer_comes) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 15));
    stage.world.old_workers = {.generations = 4, .workers = 8};
    stage.give(web(2, 11, 15));
    stage.run_for(milliseconds{200}, 0);
    ASSERT_TRUE(stage.next_action);
    stage.give(web(3, 11, 16));
    stage.perform(*stage.next_action);
    stage.run_for(milliseconds{400});
    EXPECT_EQ(stage.rollout().reloads(), 2u);
}

TEST(RolloutDebounce, waits_no_longer_for_old_workers_when_what_waited_is_gone) {
    Stage stage(config(), hosts);
    stage.settle_on(web(1, 10, 12));
    stage.world.old_workers = {.generations = 4, .workers = 8};
    stage.give(web(2, 10, 13));
    stage.run_for(seconds{3});
    stage.give(web(3, 10, 12));  // As it was.
    stage.run_for(seconds{3});
    EXPECT_EQ(stage.ended.back().verdict, Verdict::Unchanged);
    EXPECT_EQ(stage.rollout().view().waits_for, "");
    stage.run_for(std::chrono::minutes{10});
    stage.give(web(4, 10, 13));
    stage.run_for(seconds{8});
    EXPECT_EQ(stage.rollout().reloads(), 1u) << "the next one waits as long as the first would";
    EXPECT_EQ(stage.notices.size(), 2u);
}

TEST(RolloutDebounce, tells_once_what_the_check_has_to_say_of_a_text_that_it_accepts) {
    Stage stage;
    stage.world.check_says = "conflicting server name in line 7";
    stage.give(table(1, {"a"}));
    stage.run_for(seconds{1});
    stage.world.check_says = "conflicting server name in line 19";
    stage.give(table(2, {"b"}));
    stage.run_for(seconds{1});
    EXPECT_EQ(stage.notices, Steps{"asked warns: conflicting server name in line 7"});
}

}  // namespace
}  // namespace scrimp::proxy
