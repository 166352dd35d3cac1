#include "service/routing/balancer_start.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "service/application/access_control.h"
#include "service/routing/registry.h"
#include "service/table/guard_record.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t start_time = 1'800'000'000;

Application vault_allowing(const char* network) {
    Options options;
    if (network != nullptr) options.allow = {*parse_network(network)};
    return {.name = *Name::parse("vault"),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*Domain::parse("vault.example")},
            .options = SharedOptions(std::move(options))};
}

RoutingTable table_allowing(const char* network) {
    return {.routes = {{vault_allowing(network), {{"b1", *parse_endpoint("10.0.0.2:8080")}}}}};
}

/// Runs a start in which a member is met after one second. Returns the time of the first rollout.
std::optional<Duration> first_rollout(BalancerStart& start, bool meets = true) {
    EXPECT_FALSE(start.poll_action());
    start.begin(Instant(), false);
    for (Instant now{}; now < Instant() + 1h; now += 250ms) {
        if (meets && now == Instant() + 1s) start.handle_met(now);
        if (now >= start.next_deadline()) start.handle_deadline(now);
        if (start.poll_action()) return now - Instant();
    }
    return std::nullopt;
}

enum class StoredMembers : std::uint8_t { Intact, DamagedRule, DamagedChange, Lost };
enum class StoredRecord : std::uint8_t { Intact, Missing, Truncated, Outdated };

StartFacts facts_after(StoredMembers members, StoredRecord record, bool has_text, bool is_guarded) {
    StartFacts facts{
        .remembers_members = members != StoredMembers::Lost,
        .routing = {.is_incomplete = members != StoredMembers::Intact,
                    .lacks_changes = members >= StoredMembers::DamagedChange},
        .proxy_has_text = has_text,
        .guard_record = render_guard_record(table_allowing(is_guarded ? "10.0.0.0/8" : nullptr)),
        .is_record_outdated = record == StoredRecord::Outdated,
        .may_have_served_guards = is_guarded};
    if (record == StoredRecord::Missing) facts.guard_record.clear();
    if (record == StoredRecord::Truncated) facts.guard_record.resize(20);
    return facts;
}

TEST(BalancerStart, replaces_a_destroyed_text_even_if_the_guards_are_unknown) {
    for (const bool meets : {true, false}) {
        StartFacts facts = facts_after(StoredMembers::Lost, StoredRecord::Missing, true, true);
        facts.is_text_destroyed = true;
        BalancerStart start(start_time, std::move(facts));
        EXPECT_TRUE(start.take_memory().value().lost_guards.value().closes_all);
        EXPECT_TRUE(first_rollout(start, meets));
    }
}

void check_start(StoredMembers members, StoredRecord record, bool has_text, bool is_guarded) {
    SCOPED_TRACE(fmt::format("members {}, record {}, text {}, guarded {}",
                             static_cast<int>(members), static_cast<int>(record), has_text,
                             is_guarded));
    BalancerStart start(start_time, facts_after(members, record, has_text, is_guarded));
    const bool loses_guards = is_guarded && members >= StoredMembers::DamagedChange;
    const RoutingMemory memory = start.take_memory().value_or(RoutingMemory());
    EXPECT_EQ(memory.lost_guards.has_value(), loses_guards);
    if (loses_guards && record != StoredRecord::Intact) {
        EXPECT_EQ(first_rollout(start), std::nullopt);
        // A restart does not end the wait.
        BalancerStart again(start_time, {.routing = {.lost_guards = memory.lost_guards}});
        EXPECT_EQ(first_rollout(again), std::nullopt);
        start.handle_accepted();
        EXPECT_TRUE(start.poll_action());
        return;
    }
    const Duration settle = members == StoredMembers::Lost ? 2s : Duration(250ms);
    EXPECT_EQ(first_rollout(start), has_text ? 1s + settle : Duration());
    EXPECT_FALSE(start.poll_action());
    start.handle_table(Instant() + 1h);
    EXPECT_TRUE(start.poll_action());
}

TEST(BalancerStart, serves_or_waits_for_each_state_of_its_files) {
    for (int members = 0; members < 4; ++members) {
        for (int record = 0; record < 4; ++record) {
            for (const unsigned flags : {0U, 1U, 2U, 3U}) {
                check_start(static_cast<StoredMembers>(members), static_cast<StoredRecord>(record),
                            (flags & 1U) != 0, (flags & 2U) != 0);
            }
        }
    }
}

TEST(BalancerStart, waits_for_a_member_unless_the_proxy_serves_nothing) {
    for (const bool has_site : {false, true}) {
        BalancerStart start(start_time, {.remembers_members = true,
                                         .proxy_has_text = true,
                                         .proxy_has_latest_generation = true,
                                         .guard_record = render_guard_record(
                                             has_site ? table_allowing(nullptr) : RoutingTable())});
        EXPECT_EQ(first_rollout(start, false),
                  has_site ? std::nullopt : std::optional(confirmation_grace));
    }
}

TEST(BalancerStart, serves_what_the_probes_of_missing_backends_have_found) {
    BalancerStart start(start_time, {.remembers_members = true, .proxy_has_text = true});
    start.begin(Instant(), true);
    start.handle_table(Instant());
    EXPECT_EQ(start.next_deadline(), never);
    start.handle_missing_backend();
    start.handle_table(Instant() + 10s);
    EXPECT_FALSE(start.poll_action());
    start.handle_deadline(start.next_deadline());
    EXPECT_TRUE(start.poll_action());
}

TEST(LostGuards, close_a_weaker_site_unless_set_has_changed_it_since) {
    const RoutingTable served =
        *parse_guard_record(render_guard_record(table_allowing("10.0.0.0/8")));
    const std::vector<std::tuple<const char*, std::int64_t, bool>> rows = {
        {"10.0.0.0/8", 0, false},
        {"10.1.0.0/16", 0, false},
        {nullptr, 0, true},
        {"192.168.0.0/16", 0, true},
        {"192.168.0.0/16", start_time - 1, true},
        {"192.168.0.0/16", start_time, false}};
    for (const auto& [network, set_at, is_closed] : rows) {
        const RoutingTable table = table_allowing(network);
        SiteMemory changes;
        if (set_at != 0) {
            changes.merge(std::vector<OptionChange>{{.application = vault_allowing(network),
                                                     .key = "allow",
                                                     .at = set_at,
                                                     .writer = "w",
                                                     .version = 1}});
        }
        EXPECT_EQ(find_weakened(table, served, start_time, changes).contains(table.routes.data()),
                  is_closed);
    }
}

TEST(LostGuards, are_stored_and_a_damaged_change_counts_as_lost) {
    const LostGuards lost{start_time, render_guard_record(table_allowing("10.0.0.0/8"))};
    RoutingMemory read;
    ASSERT_TRUE(parse_snapshot(render_snapshot({}, {.lost_guards = lost}), &read));
    EXPECT_EQ(read.lost_guards, lost);
    EXPECT_FALSE(read.lacks_changes);
    for (const char* const member : {R"("changes":[{}])", R"("changes":1)", R"("lost-guards":1)"}) {
        ASSERT_TRUE(
            parse_snapshot(fmt::format(R"({{"version":1,"members":[],{}}})", member), &read));
        EXPECT_TRUE(read.lacks_changes) << member;
    }
}

}  // namespace
}  // namespace scrimp::service
