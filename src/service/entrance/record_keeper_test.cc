#include "service/entrance/record_keeper.h"

#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "service/entrance/world_test.h"

namespace scrimp::service::entrance_test {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

const RecordValues first_alone{"192.0.2.1"};
const RecordValues both_addresses{"192.0.2.1", "192.0.2.2"};

void start_all(World& world) {
    for (std::size_t i = 0; i < world.balancers.size(); ++i) world.start(i);
    world.run_for(minutes{2});
}

TEST(RecordKeeper, a_lost_machine_goes_within_20_s_and_is_back_within_20_s) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        World world(2, Writes::OnCondition, seed);
        start_all(world);
        world.run_for(world.dice.below(minutes{1}));
        world.plug(1, false);
        world.run_for(seconds{20});
        EXPECT_EQ(world.sets["A"], first_alone);
        world.run_for(world.dice.below(minutes{15}));
        world.plug(1, true);
        world.run_for(seconds{20});
        EXPECT_EQ(world.sets["A"], both_addresses);
        EXPECT_EQ(world.removals, 1) << "the one that was cut off has removed the other";
    }
}

TEST(RecordKeeper, a_returning_balancer_spares_a_peer_that_it_reaches_later_than_the_provider) {
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        World world(2, Writes::OnCondition, seed);
        start_all(world);
        world.plug(1, false);
        world.run_for(seconds{20} + world.dice.below(seconds{20}));
        world.balancers[1].reaches[0] = false;
        world.plug(1, true);
        world.run_for(seconds{5});
        world.balancers[1].reaches[0] = true;
        world.run_for(minutes{1});
        EXPECT_EQ(world.removals, 1) << seed;
    }
}

TEST(RecordKeeper, of_balancers_that_are_cut_off_only_the_last_one_stays) {
    for (std::uint64_t seed = 0; seed < 30; ++seed) {
        World world(2, static_cast<Writes>(seed % 3), seed);
        start_all(world);
        const auto records_if_cut_off = [&world](bool first, bool second) {
            world.balancers[0].is_cut_off = first;
            world.balancers[1].is_cut_off = second;
            world.gossip();
            world.run_for(minutes{3});
            return world.sets["A"];
        };
        EXPECT_EQ(records_if_cut_off(true, true).size(), 1U);
        EXPECT_EQ(records_if_cut_off(false, true), first_alone);
        EXPECT_EQ(records_if_cut_off(false, false), both_addresses);
        EXPECT_FALSE(world.was_emptied) << seed;
    }
}

TEST(RecordKeeper, a_dead_daemon_with_a_working_proxy_stays) {
    World world(2, Writes::OnCondition);
    start_all(world);
    world.kill_daemon(1);
    world.run_for(minutes{10});
    world.start(1);
    world.run_for(minutes{2});
    EXPECT_EQ(world.removals, 0);
}

TEST(RecordKeeper, a_living_balancer_that_was_never_reached_stays) {
    World world(2, Writes::OnCondition);
    world.balancers[0].reaches[1] = false;
    start_all(world);
    world.run_for(minutes{10});
    EXPECT_EQ(world.removals, 0);
}

TEST(RecordKeeper, a_living_balancer_goes_after_a_minute_without_an_answer) {
    World world(2, Writes::OnCondition);
    start_all(world);
    world.balancers[0].reaches[1] = false;
    world.run_for(seconds{55});
    EXPECT_EQ(world.removals, 0);
    world.run_for(seconds{20});
    EXPECT_EQ(world.removals, 1);
}

TEST(RecordKeeper, waits_until_it_can_serve_unless_nobody_else_does) {
    World world(2, Writes::OnCondition);
    world.start(0);
    world.run_for(seconds{5});
    world.balancers[1].lack = "it has no certificate";
    world.start(1);
    world.run_for(minutes{2});
    EXPECT_EQ(world.sets["A"], first_alone);
    EXPECT_EQ(world.balancers[1].keeper.value().view().absence, "it has no certificate");
    world.power_off(0);
    world.run_for(seconds{20});
    EXPECT_EQ(world.sets["A"], RecordValues{"192.0.2.2"});
}

TEST(RecordKeeper, follows_its_address_and_leaves_no_mark_behind) {
    World world(1, Writes::Blindly);
    start_all(world);
    world.balancers[0].address = "192.0.2.9";
    world.gossip();
    world.run_for(seconds{10});
    EXPECT_EQ(world.sets["A"], RecordValues{"192.0.2.9"});
    world.run_for(minutes{12});
    EXPECT_EQ(world.sets["TXT"], RecordValues{"scrimplb cluster=c balancer=b0 address=192.0.2.9"});
    EXPECT_FALSE(world.was_emptied);
}

TEST(RecordKeeper, a_planned_stop_waits_for_the_ttl_and_the_last_one_stays) {
    World world(2, Writes::OnCondition);
    start_all(world);
    world.balancers[1].keeper.value().hand_over(world.now);
    world.run_for(seconds{60});
    EXPECT_EQ(world.sets["A"], first_alone);
    EXPECT_FALSE(world.balancers[1].handed_over);
    world.balancers[0].keeper.value().hand_over(world.now);
    world.run_for(seconds{10});
    EXPECT_TRUE(world.balancers[0].handed_over && world.balancers[1].handed_over);
    EXPECT_EQ(world.sets["A"], first_alone);
}

Balancer& stop_second_before_it_knows_its_address(World& world) {
    start_all(world);
    Balancer& second = world.balancers[1];
    second.knows_address = false;
    world.start(1);
    second.keeper.value().hand_over(world.now);
    return second;
}

TEST(RecordKeeper, a_stop_just_after_a_start_waits_for_the_address_and_removes_the_record) {
    World world(2, Writes::OnCondition);
    Balancer& second = stop_second_before_it_knows_its_address(world);
    world.run_for(seconds{5});
    EXPECT_FALSE(second.handed_over);
    second.knows_address = true;
    world.gossip();
    world.run_for(seconds{80});
    EXPECT_TRUE(second.handed_over);
    EXPECT_EQ(world.sets["A"], first_alone);
}

TEST(RecordKeeper, an_address_that_stays_unknown_delays_a_stop_by_30_s) {
    World world(2, Writes::OnCondition);
    Balancer& second = stop_second_before_it_knows_its_address(world);
    world.run_for(seconds{29});
    EXPECT_FALSE(second.handed_over);
    world.run_for(seconds{2});
    EXPECT_TRUE(second.handed_over);
}

TEST(RecordKeeper, a_failing_provider_is_reported_and_delays_a_stop_by_30_s) {
    World world(2, Writes::OnCondition);
    start_all(world);
    world.failures = 1;
    world.balancers[1].keeper.value().hand_over(world.now);
    world.run_for(seconds{31});
    EXPECT_TRUE(world.balancers[1].handed_over);
    EXPECT_EQ(world.balancers[1].keeper.value().view().failure, "no answer");
    EXPECT_EQ(world.sets["A"], both_addresses);
}

/// One random fault, or the end of one.
void strike(World& world, int& last_host) {
    const std::size_t i = world.dice.below(world.balancers.size());
    const std::size_t other = world.dice.below(world.balancers.size());
    const bool works = world.dice.chance(0.5);
    Balancer& one = world.balancers[i];
    const std::array<std::function<void()>, 12> faults{
        [&] { world.start(i); },
        [&] { world.power_off(i); },
        [&] { world.kill_daemon(i); },
        [&] { world.plug(i, works); },
        [&] { world.link(i, other, works); },
        [&] { one.reaches.at(other) = works; },
        [&] { one.hears.at(other) = works; },
        [&] { one.is_proxy_up = works; },
        [&] { one.reaches_provider = works; },
        [&] { one.address = "192.0.2." + std::to_string(++last_host); },
        [&] { one.keeper ? one.keeper->hand_over(world.now) : void(); },
        [&] {
            world.latency = works ? seconds{1} : seconds{10};
            world.failures = world.dice.chance(0.5) ? 0.3 : 0;
        }};
    faults.at(world.dice.below(faults.size()))();
    world.gossip();
}

/// Ends all faults; machines that are off may stay so. Returns the addresses that serve.
RecordValues calm_down(World& world) {
    RecordValues serving;
    world.failures = 0;
    for (std::size_t i = 0; i < world.balancers.size(); ++i) {
        Balancer& one = world.balancers[i];
        world.plug(i, true);
        one.is_proxy_up = true;
        if (one.is_on || i == 0) serving.insert(one.address);
        if ((one.is_on || i == 0) && (!one.keeper || one.handed_over)) world.start(i);
    }
    return serving;
}

/// Returns whether the set was ever empty.
bool run_storm(std::uint64_t seed, Writes writes) {
    World world(1 + seed / 3 % 3, writes, seed);
    const RecordValues foreign_texts{"scrimplb cluster=other balancer=x address=198.51.100.2", "x"};
    RecordValues foreign;
    if (world.dice.chance(0.3)) {
        world.sets["A"] = foreign = {"198.51.100.1", "198.51.100.2"};
        world.sets["TXT"] = foreign_texts;
    }
    world.gossip_delay = seconds{world.dice.chance(0.5) ? 4 : 30};
    start_all(world);
    int last_host = 3;
    for (std::uint64_t left = 1 + world.dice.below(std::uint64_t{12}); left > 0; --left) {
        strike(world, last_host);
        world.run_for(world.dice.below(seconds{world.dice.chance(0.5) ? 5 : 90}));
    }
    world.run_for(minutes{2});
    if (world.dice.chance(0.1)) {
        // In an hour of the same splits each removes each other one three times at most.
        const int before = world.removals;
        world.run_for(hours{1});
        EXPECT_LE(world.removals - before,
                  3 * world.balancers.size() * (world.balancers.size() - 1) + 3);
    }
    RecordValues wanted = calm_down(world);
    wanted.insert(foreign.begin(), foreign.end());
    world.run_for(minutes{2});
    for (int minute = 0; minute < 100 && world.sets["A"] != wanted; ++minute) {
        world.run_for(minutes{1});
    }
    const int settled = world.removals;
    world.run_for(minutes{3});
    EXPECT_EQ(world.sets["A"], wanted);
    EXPECT_EQ(world.removals, settled);
    EXPECT_TRUE(foreign.empty() || std::ranges::includes(world.sets["TXT"], foreign_texts));
    return world.was_emptied;
}

TEST(RecordKeeper, storms_end_with_the_balancers_that_serve_and_never_empty_the_set) {
    const char* const wish = std::getenv("SCRIMP_STORMS");  // NOLINT(concurrency-mt-unsafe)
    const std::uint64_t storms = wish != nullptr ? std::stoull(wish) : 60;
    int emptied = 0;
    for (std::uint64_t seed = 0; seed < storms && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        const auto writes = static_cast<Writes>(seed % 3);
        const bool was_emptied = run_storm(seed, writes);
        EXPECT_TRUE(!was_emptied || writes == Writes::Blindly);
        emptied += was_emptied ? 1 : 0;
    }
    std::cout << storms << " storms; without a condition the set was empty in " << emptied << "\n";
}

}  // namespace
}  // namespace scrimp::service::entrance_test
