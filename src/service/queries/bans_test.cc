#include "service/queries/bans.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "text/json_writer.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t ban_day = 86'400;
constexpr std::int64_t first_ban_at = 1'800'000'000;

Result<std::string> run_ban(BanList& list, std::int64_t now, BanRequest request) {
    request.at += now * 1000;
    const std::vector<ProtectedNetwork> proxies{{*parse_network("192.0.2.0/24"), "a proxy"}};
    return list.change(now, request, proxies);
}

TEST(BanList, ends_a_ban_at_its_time) {
    BanList list;
    ASSERT_TRUE(run_ban(list, first_ban_at, {.networks = {" 203.0.113.7"}, .seconds = 60}));
    EXPECT_EQ(list.in_force(first_ban_at + 59).size(), 1U);
    EXPECT_EQ(list.in_force(first_ban_at + 60).size(), 0U);
}

TEST(BanList, never_shortens_a_ban_even_if_a_peer_has_missed_it) {
    for (const std::int64_t seconds : {std::int64_t{0}, ban_day}) {
        BanList list;
        BanList peer;
        ASSERT_TRUE(run_ban(list, first_ban_at, {.networks = {"203.0.113.7"}, .seconds = seconds}));
        const BanRequest brief{.networks = {"203.0.113.7"}, .seconds = 60};
        EXPECT_TRUE(run_ban(list, first_ban_at + 1, brief).value().ends_with("in force for it"));
        ASSERT_TRUE(run_ban(peer, first_ban_at + 1, brief));
        list.merge(first_ban_at + 1, peer.changed_after(0));
        peer.merge(first_ban_at + 1, list.changed_after(0));
        EXPECT_EQ(list.in_force(first_ban_at + 100).size(), 1U);
        EXPECT_EQ(peer.changed_after(0), list.changed_after(0));
        ASSERT_TRUE(run_ban(list, first_ban_at + 2, {.networks = brief.networks, .lifts = true}));
        ASSERT_TRUE(run_ban(list, first_ban_at + 3, brief));
        EXPECT_TRUE(list.in_force(first_ban_at + 100).empty());
    }
}

TEST(BanList, lifts_all_bans_within_a_network) {
    BanList list;
    const auto lift = [&list](const char* network) {
        return run_ban(list, first_ban_at + 1, {.networks = {network}, .lifts = true}).value();
    };
    ASSERT_TRUE(run_ban(list, first_ban_at,
                        {.networks = {"198.51.100.0,198.51.100.7", "198.51.100.128/25",
                                      "198.51.101.0", "::2", "2001:db8::7"}}));
    BanList peer = list;
    EXPECT_EQ(lift("198.51.100.0/24"), "3 networks are not banned any more");
    EXPECT_EQ(lift("198.51.100.7"), "198.51.100.7 is not banned, so no ban has ended");
    EXPECT_EQ(lift("::/0"), "2 networks are not banned any more");
    peer.merge(first_ban_at + 1, list.changed_after(0));
    EXPECT_EQ(peer.in_force(first_ban_at + 1).size(), 1U);
    EXPECT_EQ(lift("0.0.0.0/0"), "198.51.101.0 is not banned any more");
}

TEST(BanList, changes_nothing_if_one_address_is_refused) {
    BanList list;
    for (const char* refused :
         {"192.0.2.9", "192.0.0.0/8", "::ffff:192.0.2.9", "example.com", "all"}) {
        EXPECT_FALSE(run_ban(list, first_ban_at, {.networks = {"203.0.113.7", refused}}))
            << refused;
    }
    EXPECT_EQ(list.revision(), 0U);
}

TEST(BanList, a_stale_peer_does_not_bring_back_a_lifted_ban) {
    BanList list;
    BanList stale;
    for (BanList* const each : {&list, &stale})
        ASSERT_TRUE(run_ban(*each, first_ban_at, {.networks = {"2001:db8::/64"}}));
    // The clock of the machine that runs `unban` is behind.
    ASSERT_TRUE(run_ban(list, first_ban_at - 3600, {.networks = {"2001:db8::/64"}, .lifts = true}));
    const std::int64_t later = first_ban_at + (20 * ban_day);
    const std::uint64_t revision = list.revision();
    list.merge(later, stale.changed_after(0));
    EXPECT_EQ(list.revision(), revision);
    const std::string sent = json_text(struct_json(BanRecords{.bans = list.changed_after(0)}));
    stale.merge(later, parse_struct<BanRecords>(sent).value().bans);
    EXPECT_TRUE(stale.in_force(later).empty());
    list.merge(later + (20 * ban_day), {});
    EXPECT_TRUE(list.changed_after(0).empty());
}

TEST(BanList, lifts_a_ban_in_the_same_second_although_a_peer_has_stored_it_twice) {
    BanList list;
    BanList peer;
    const BanRequest ban{.networks = {"203.0.113.7"}, .at = 80};
    ASSERT_TRUE(run_ban(list, first_ban_at, ban));
    peer.merge(first_ban_at, list.changed_after(0));
    ASSERT_TRUE(run_ban(peer, first_ban_at, ban));
    ASSERT_TRUE(run_ban(list, first_ban_at, {.networks = ban.networks, .lifts = true, .at = 980}));
    list.merge(first_ban_at, peer.changed_after(0));
    EXPECT_TRUE(list.in_force(first_ban_at).empty());
}

TEST(BanList, stores_a_command_once_although_a_peer_has_sent_its_record) {
    BanList list;
    BanList peer;
    const BanRequest ban{.networks = {"203.0.113.7"}};
    ASSERT_TRUE(run_ban(list, first_ban_at, ban));
    peer.merge(first_ban_at, list.changed_after(0));
    ASSERT_TRUE(run_ban(peer, first_ban_at, ban));
    // The peer is offline, and the clock of the machine that runs `unban` is behind.
    ASSERT_TRUE(run_ban(list, first_ban_at - 60, {.networks = ban.networks, .lifts = true}));
    list.merge(first_ban_at, peer.changed_after(0));
    EXPECT_TRUE(list.in_force(first_ban_at).empty());
}

TEST(BanList, is_limited_and_makes_room_by_dropping_ended_bans) {
    BanList list;
    for (std::int64_t day = 0; day < 3; ++day) {
        const std::int64_t now = first_ban_at + (day * ban_day);
        BanRequest request{.seconds = 60};
        for (std::size_t i = 0; i < bans_max; ++i) {
            request.networks.push_back("10." + std::to_string(day) + "." + std::to_string(i / 256) +
                                       "." + std::to_string(i % 256));
        }
        ASSERT_TRUE(run_ban(list, now, request));
        EXPECT_FALSE(run_ban(list, now, {.networks = {"203.0.113.7"}}));
        EXPECT_EQ(list.in_force(now).size(), bans_max);
        EXPECT_LE(list.changed_after(0).size(), ban_records_max);
    }
}

TEST(BannedNetworks, omit_only_the_addresses_that_have_become_protected) {
    const auto network = [](const char* text) { return parse_network(text).value(); };
    const std::vector<Ban> bans{{.network = network("203.0.113.0/30")},
                                {.network = network("2001:db8::/126")},
                                {.network = network("192.0.2.9/32")}};
    const std::vector<ProtectedNetwork> members{{network("203.0.113.2/32"), "a member"},
                                                {network("2001:db8::1/128"), "a member"},
                                                {network("192.0.2.0/24"), "a proxy"}};
    std::vector expected{network("203.0.113.0/31"), network("203.0.113.3/32"),
                         network("2001:db8::/128"), network("2001:db8::2/127")};
    std::ranges::sort(expected);
    EXPECT_EQ(banned_networks(bans, members), expected);
}

TEST(BanPace, allows_few_reloads_in_a_burst_and_recovers) {
    BanPace pace;
    const Instant start = Instant() + 1h;
    int reloads = 0;
    for (Instant now = start; now < start + 10min; now += 100ms) {
        if (now < pace.next_allowed()) continue;
        pace.handle_applied(now);
        ++reloads;
    }
    EXPECT_LE(reloads, 18);
    pace.handle_applied(start + 20min);
    EXPECT_EQ(pace.next_allowed(), start + 20min);
}

TEST(BanSchedule, stores_the_first_change_at_once_and_a_burst_every_second) {
    const Instant now = Instant() + 1h;
    BanSchedule schedule(7);
    EXPECT_EQ(schedule.save_at(7), never);
    EXPECT_LE(schedule.save_at(8), now);
    schedule.handle_saved(now, 8);
    EXPECT_EQ(schedule.save_at(8), never);
    EXPECT_EQ(schedule.save_at(9), now + 1s);
}

TEST(BanSchedule, reviews_the_table_when_a_ban_ends_and_at_least_every_minute) {
    const Instant now = Instant() + 1h;
    const auto review_of = [now](const std::vector<Ban>& bans) {
        BanSchedule schedule;
        schedule.handle_reviewed(now, first_ban_at, 1, bans);
        EXPECT_LE(schedule.review_at(2), now);
        return schedule.review_at(1);
    };
    EXPECT_EQ(review_of({}), never);
    EXPECT_EQ(review_of({Ban(), {.expires = first_ban_at + ban_day}}), now + 1min);
    EXPECT_EQ(review_of({Ban(), {.expires = first_ban_at + 5}}), now + 5s);
}

TEST(TableBans, contain_every_ban_that_the_files_or_the_firewall_do_not_cover) {
    const Network single = *parse_network("203.0.113.7/32");
    const std::vector wide{*parse_network("::102:304/128"), *parse_network("198.51.100.0/24")};
    const std::vector all{wide[0], wide[1], single};
    EXPECT_EQ(single_addresses(all), std::vector{single.base});
    for (const bool by_files : {false, true}) {
        for (const bool by_firewall : {false, true}) {
            const TableBans bans = table_bans(all, {by_files, by_firewall});
            EXPECT_EQ(bans.usual, by_files ? wide : all);
            EXPECT_EQ(bans.with_streams, by_files && by_firewall ? wide : all);
        }
    }
}

}  // namespace
}  // namespace scrimp::service
