#include "service/health/health.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const CheckOutcome well{.well = true};
const CheckOutcome refused{.well = false, .reason = std::string(reason::refused)};

/// A backend whose applications answer as told, in virtual time.
struct Place {
    struct Answer {
        CheckOutcome outcome = well;
        Duration after = milliseconds{1};  ///< `never_answers`: the timeout.
    };
    static constexpr Duration never_answers = seconds{3600};

    Instant now{};
    Health health{Instant{}, 1};
    std::map<std::string, Answer> answers;
    std::map<std::pair<Instant, CheckId>, CheckOutcome> under_way;
    std::vector<std::pair<Instant, ConditionChanged>> changes;
    std::vector<Instant> started;
    std::function<void(const RunCheck&)> on_run;
    std::size_t most_at_once = 0;
    std::size_t wakeups = 0;  ///< Calls of handle_deadline().

    void take_actions() {
        while (const auto action = health.poll_action()) {
            if (const auto* run = std::get_if<RunCheck>(&*action)) {
                started.push_back(now);
                if (on_run) on_run(*run);
                const Answer& answer = answers[run->application];
                const bool in_time = answer.after <= run->check.timeout;
                under_way[{now + std::min(answer.after, run->check.timeout), run->id}] =
                    in_time ? answer.outcome
                            : CheckOutcome{.well = false, .reason = std::string(reason::timeout)};
            } else if (const auto* stop = std::get_if<StopCheck>(&*action)) {
                std::erase_if(under_way, [&](const auto& e) { return e.first.second == stop->id; });
            } else {
                changes.emplace_back(now, std::get<ConditionChanged>(*action));
            }
        }
        most_at_once = std::max(most_at_once, under_way.size());
    }

    void run_for(Duration duration) {
        const Instant end = now + duration;
        take_actions();
        while (true) {
            const Instant outcome_at = under_way.empty() ? never : under_way.begin()->first.first;
            const Instant next = std::min(outcome_at, std::max(now, health.next_deadline()));
            if (next > end) break;
            now = next;
            if (outcome_at == next) {
                const auto ended = under_way.extract(under_way.begin());
                health.handle_outcome(now, ended.key().second, ended.mapped());
            } else {
                ++wakeups;
                health.handle_deadline(now);
            }
            take_actions();
        }
        now = end;
    }

    [[nodiscard]] Availability state(const std::string& name = "shop") const {
        const auto conditions = health.conditions();
        const auto found = conditions.find(name);
        return found == conditions.end() ? Availability::Healthy : found->second.state;
    }
};

struct OneChecked : testing::Test, Place {
    OneChecked() {
        health.set_subjects(now, {{"shop", Check{.port = 8080}}});
        health.begin(now);
    }

    /// From break to out, at most, over fifty phases of the interval.
    Duration longest_until_out(const Answer& before, const Answer& after, std::string_view why) {
        Duration longest{};
        for (int round = 0; round < 50; ++round) {
            answers["shop"] = before;
            run_for(seconds{20} + milliseconds{137 * round});
            EXPECT_EQ(state(), Availability::Healthy);
            answers["shop"] = after;
            const Instant broken = now;
            run_for(seconds{20});
            EXPECT_EQ(state(), Availability::Unhealthy);
            EXPECT_EQ(changes.back().second.now.reason, why);
            longest = std::max(longest, changes.back().first - broken);
        }
        return longest;
    }
};

TEST_F(OneChecked, is_initial_until_a_single_check_went_well) {
    EXPECT_EQ(state(), Availability::Initial);
    EXPECT_TRUE(health.any_unknown());
    run_for(milliseconds{10});
    EXPECT_EQ(state(), Availability::Healthy);
    EXPECT_FALSE(health.any_unknown());
    EXPECT_TRUE(health.conditions().empty());
}

TEST_F(OneChecked, is_asked_once_an_interval_and_not_in_step) {
    run_for(seconds{500});
    EXPECT_GE(started.size(), 100U);
    EXPECT_LE(started.size(), 112U);
    std::set<Duration> gaps;
    for (std::size_t i = 1; i < started.size(); ++i) gaps.insert(started[i] - started[i - 1]);
    EXPECT_GT(gaps.size(), 50U);
}

TEST_F(OneChecked, is_out_within_an_interval_and_a_tenth_when_it_refuses) {
    EXPECT_LE(longest_until_out({}, {.outcome = refused}, reason::refused), milliseconds{5510});
}

TEST_F(OneChecked, is_out_within_one_and_a_half_intervals_when_it_hangs) {
    EXPECT_LE(longest_until_out({}, {.after = never_answers}, reason::timeout), milliseconds{7510});
}

TEST_F(OneChecked, that_usually_is_slow_and_hangs_is_out_later_by_twice_its_usual) {
    // One interval, twice the usual, a pause, and a timeout.
    EXPECT_LE(
        longest_until_out({.after = milliseconds{700}}, {.after = never_answers}, reason::timeout),
        milliseconds{5000 + 1400 + 250 + 2000});
}

TEST_F(OneChecked, is_back_as_fast_as_it_was_out) {
    answers["shop"].outcome = refused;
    run_for(seconds{30});
    ASSERT_EQ(state(), Availability::Unhealthy);
    answers["shop"].outcome = well;
    const Instant mended = now;
    run_for(seconds{30});
    ASSERT_EQ(state(), Availability::Healthy);
    EXPECT_LE(changes.back().first - mended, milliseconds{5510});
}

TEST_F(OneChecked, survives_fewer_failures_than_fall) {
    run_for(seconds{20});
    const std::size_t before = changes.size();
    for (int round = 0; round < 20; ++round) {
        answers["shop"].outcome = refused;
        const std::size_t had = started.size();
        while (started.size() < had + 2) run_for(milliseconds{10});
        run_for(milliseconds{10});
        answers["shop"].outcome = well;
        run_for(seconds{7});
    }
    EXPECT_EQ(changes.size(), before);
}

TEST_F(OneChecked, that_is_slow_is_not_asked_twice_at_a_time_for_long) {
    answers["shop"].after = milliseconds{700};
    run_for(seconds{100});
    EXPECT_EQ(state(), Availability::Healthy);
    EXPECT_LE(most_at_once, 3U);
    started.clear();
    run_for(seconds{100});
    EXPECT_LE(started.size(), 25U);
}

TEST_F(OneChecked, changes_its_reason_only_for_another_kind_of_failure) {
    run_for(seconds{20});
    answers["shop"].outcome = refused;
    run_for(seconds{20});
    const std::size_t told = changes.size();
    answers["shop"].outcome.reason = "Target.ResponseCodeMismatch: 502";
    run_for(seconds{60});
    answers["shop"].outcome.reason = "Target.ResponseCodeMismatch: 503";
    run_for(seconds{60});
    EXPECT_EQ(changes.size(), told + 1);
    EXPECT_EQ(health.conditions().at("shop").reason, "Target.ResponseCodeMismatch: 502");
    EXPECT_EQ(health.checkups().front().last->reason, "Target.ResponseCodeMismatch: 503");
}

TEST_F(OneChecked, that_is_unhealthy_is_checked_at_once_when_an_operator_ends_a_drain) {
    answers["shop"].outcome = refused;
    run_for(seconds{20});
    const std::size_t checks = started.size();
    while (started.size() == checks) run_for(milliseconds{100});
    answers["shop"].outcome = {.well = true};
    run_for(milliseconds{100});
    health.clear_draining(now, "shop");
    run_for(seconds{2});
    EXPECT_TRUE(health.conditions().empty());
}

TEST_F(OneChecked, that_hangs_from_the_beginning_becomes_unhealthy) {
    answers["shop"].after = never_answers;
    health.set_subjects(now, {});
    health.set_subjects(now, {{"shop", Check{.port = 8080}}});
    EXPECT_EQ(state(), Availability::Initial);
    run_for(seconds{10});
    EXPECT_EQ(state(), Availability::Unhealthy);
}

TEST_F(OneChecked, begins_a_changed_check_on_the_state_of_the_one_before) {
    run_for(seconds{20});
    const std::size_t told = changes.size();
    health.set_subjects(now, {{"shop", Check{.port = 8081}}});
    EXPECT_EQ(state(), Availability::Healthy);
    const std::size_t had = started.size();
    run_for(milliseconds{5});
    EXPECT_EQ(started.size(), had + 1);
    EXPECT_EQ(changes.size(), told);
    health.set_subjects(now, {{"shop"}});
    run_for(seconds{60});
    EXPECT_EQ(started.size(), had + 1);
    EXPECT_EQ(state(), Availability::Healthy);
}

TEST_F(OneChecked, ignores_outcomes_of_checks_that_were_stopped) {
    take_actions();
    const CheckId first = under_way.begin()->first.second;
    health.set_subjects(now, {{"shop", Check{.port = 8081}}});
    health.handle_outcome(now, first, well);
    EXPECT_EQ(state(), Availability::Initial);
}

TEST_F(OneChecked, stays_as_it_was_while_checks_cannot_be_made) {
    const CheckOutcome hindered{.reason = "Too many open files", .hindered = true};
    run_for(seconds{20});
    answers["shop"].outcome = hindered;
    const std::size_t had = started.size();
    run_for(seconds{60});
    EXPECT_EQ(state(), Availability::Healthy);
    EXPECT_EQ(health.checkups().front().hindrance, "Too many open files");
    EXPECT_GE(started.size() - had, 11U);
    EXPECT_LE(started.size() - had, 14U) << "the next turn is not sooner than otherwise";
    EXPECT_EQ(health.counts(), (CheckCounts{.well = had, .hindered = started.size() - had}));
    answers["shop"].outcome = refused;
    run_for(seconds{10});
    EXPECT_EQ(state(), Availability::Unhealthy);
    EXPECT_EQ(health.checkups().front().hindrance, "");
    answers["shop"].outcome = hindered;
    run_for(seconds{60});
    EXPECT_EQ(state(), Availability::Unhealthy);
}

TEST_F(OneChecked, is_unknown_until_a_check_could_be_made) {
    answers["shop"].outcome = {.reason = "Too many open files", .hindered = true};
    run_for(seconds{20});
    EXPECT_EQ(state(), Availability::Initial);
    EXPECT_TRUE(health.any_unknown());
}

TEST_F(OneChecked, is_in_maintenance_whatever_its_checks_find_and_as_they_have_it_afterwards) {
    run_for(seconds{20});
    health.set_maintenance(now, "shop", "new disk");
    EXPECT_EQ(state(), Availability::Maintenance);
    EXPECT_EQ(health.conditions().at("shop").reason, "Target.Maintenance: new disk");
    answers["shop"].outcome = refused;
    run_for(seconds{20});
    EXPECT_EQ(state(), Availability::Maintenance);
    health.clear_maintenance(now, std::nullopt);
    EXPECT_EQ(state(), Availability::Initial);
    run_for(seconds{2});
    EXPECT_EQ(state(), Availability::Unhealthy);
}

TEST_F(OneChecked, drains_until_it_is_told_otherwise) {
    run_for(seconds{20});
    health.set_draining(now, std::nullopt);
    EXPECT_EQ(state(), Availability::Draining);
    run_for(seconds{20});
    EXPECT_EQ(state(), Availability::Draining);
    health.clear_draining(now, std::nullopt);
    EXPECT_EQ(state(), Availability::Initial) << "it may have been restarted since the last check";
    run_for(seconds{1});
    EXPECT_EQ(state(), Availability::Healthy);
}

TEST(Health, takes_out_who_comes_while_everything_is_in_maintenance) {
    Place place;
    place.health.set_maintenance(place.now, std::nullopt, "");
    place.health.set_subjects(place.now, {{"blog"}});
    EXPECT_EQ(place.state("blog"), Availability::Maintenance);
    EXPECT_EQ(place.health.conditions().at("blog").reason, reason::maintenance);
    place.health.set_maintenance(place.now, "blog", "its own");
    EXPECT_EQ(place.health.conditions().at("blog").reason, "Target.Maintenance: its own");
    place.health.clear_maintenance(place.now, "blog");
    EXPECT_EQ(place.state("blog"), Availability::Maintenance);
}

TEST(Health, checks_nothing_before_it_begins_and_never_who_has_no_check) {
    Place place;
    place.health.set_subjects(place.now, {{"blog"}, {"shop", Check{.port = 1}}});
    place.run_for(seconds{20});
    EXPECT_TRUE(place.started.empty());
    EXPECT_EQ(place.state("blog"), Availability::Healthy);
    place.health.begin(place.now);
    place.run_for(milliseconds{10});
    EXPECT_EQ(place.started.size(), 1U);
}

TEST(Health, runs_a_bounded_number_of_checks_and_gets_through_all) {
    Place place;
    std::vector<Subject> subjects;
    for (int i = 0; i < 1000; ++i) {
        const std::string name = "a" + std::to_string(i);
        subjects.push_back({name, Check{.port = static_cast<std::uint16_t>(1 + i)}});
        place.answers[name].after = milliseconds{50};
    }
    place.health.set_subjects(place.now, subjects);
    place.health.begin(place.now);
    place.run_for(seconds{3});
    EXPECT_LE(place.most_at_once, checks_running_max);
    EXPECT_TRUE(place.health.conditions().empty());
}

/// Many applications, named "a0", "a1" and so on.
struct ManyChecked : testing::Test, Place {
    /// The applications take turns on `ports` ports, from port 1 upwards.
    void start(int applications, int ports, Check check = {}) {
        for (int i = 0; i < applications; ++i) {
            check.port = static_cast<std::uint16_t>(1 + i % ports);
            subjects.push_back({"a" + std::to_string(i), check});
        }
        health.set_subjects(now, subjects);
        health.begin(now);
        run_for(seconds{30});
        started.clear();
        changes.clear();
        wakeups = 0;
    }

    void answer_all(const Answer& answer) {
        for (const Subject& each : subjects) answers[each.application] = answer;
    }

    std::vector<Subject> subjects;
};

TEST_F(ManyChecked, share_one_run_and_each_receives_its_result) {
    start(1000, 1);
    const std::uint64_t before = health.counts().well;
    run_for(seconds{100});
    EXPECT_GE(started.size(), 20U);
    EXPECT_LE(started.size(), 23U);
    EXPECT_EQ(wakeups, started.size());
    EXPECT_EQ(health.counts().well - before, 1000 * started.size());
}

TEST_F(ManyChecked, share_runs_on_more_ports_than_checks_run_at_once) {
    start(1000, 100);
    run_for(seconds{100});
    EXPECT_LE(started.size(), 100 * 23U);
    EXPECT_LE(most_at_once, checks_running_max);
}

TEST_F(ManyChecked, are_all_out_and_back_as_fast_as_a_single_application) {
    const std::pair<Answer, Duration> outages[] = {{{.outcome = refused}, milliseconds{5520}},
                                                   {{.after = never_answers}, milliseconds{7520}}};
    start(60, 6);
    for (int round = 0; round < 10; ++round) {
        for (const auto& [answer, longest] : outages) {
            answer_all(answer);
            run_for(longest);
            EXPECT_EQ(health.conditions().size(), 60U);
            run_for(seconds{10} + milliseconds{137 * round});
            answer_all({});
            run_for(longest);
            EXPECT_TRUE(health.conditions().empty());
            run_for(seconds{10});
        }
    }
}

TEST_F(ManyChecked, on_ports_of_their_own_keep_their_intervals_with_few_wakeups) {
    start(1000, 1000);
    std::map<std::string, Instant> checked_at;
    on_run = [&](const RunCheck& run) {
        const auto [before, is_first] = checked_at.try_emplace(run.application, now);
        if (is_first) return;
        // A check may wait some milliseconds for one of the 64 places.
        EXPECT_GE(now - before->second, milliseconds{4500});
        EXPECT_LE(now - before->second, milliseconds{5020});
        before->second = now;
    };
    run_for(seconds{100});
    EXPECT_GE(started.size(), 20'000U);
    EXPECT_LE(started.size(), 22'000U);
    EXPECT_LE(wakeups, 1000U);
}

TEST_F(ManyChecked, do_not_share_checks_that_differ_or_commands) {
    const Check command{.kind = CheckKind::Exec, .command = {"look"}};
    health.set_subjects(now, {{"a", Check{.port = 1}},
                              {"b", Check{.port = 1, .timeout = seconds{1}}},
                              {"c", Check{.kind = CheckKind::Http, .port = 1, .host = "c"}},
                              {"d", Check{.kind = CheckKind::Http, .port = 1, .host = "d"}},
                              {"e", command},
                              {"f", command}});
    health.begin(now);
    take_actions();
    EXPECT_EQ(started.size(), 6U);
}

TEST_F(ManyChecked, check_a_new_application_at_once_and_then_with_the_others) {
    start(10, 1);
    subjects.push_back({"new", Check{.port = 1}});
    health.set_subjects(now, subjects);
    EXPECT_EQ(state("new"), Availability::Initial);
    run_for(milliseconds{2});
    EXPECT_EQ(state("new"), Availability::Healthy);
    started.clear();
    run_for(seconds{100});
    EXPECT_LE(started.size(), 23U);
}

TEST_F(ManyChecked, do_not_use_a_run_that_began_before_a_drain_ended) {
    start(2, 1);
    answer_all({.after = milliseconds{100}});
    health.set_draining(now, "a1");
    while (under_way.empty()) run_for(milliseconds{10});
    const CheckId earlier = under_way.begin()->first.second;
    health.clear_draining(now, "a1");
    EXPECT_EQ(health.applications_of(earlier), std::vector<std::string>{"a0"});
    health.handle_outcome(now, earlier, well);
    EXPECT_EQ(state("a1"), Availability::Initial);
}

TEST_F(ManyChecked, stop_a_shared_run_only_when_no_application_needs_it) {
    start(2, 1);
    answer_all({.after = milliseconds{100}});
    while (under_way.empty()) run_for(milliseconds{10});
    health.set_subjects(now, {subjects.back()});
    take_actions();
    ASSERT_EQ(under_way.size(), 1U);
    EXPECT_EQ(health.applications_of(under_way.begin()->first.second),
              std::vector<std::string>{"a1"});
    health.set_subjects(now, {});
    take_actions();
    EXPECT_TRUE(under_way.empty());
    EXPECT_EQ(health.next_deadline(), never);
}

TEST(Health, does_not_double_commands) {
    Place place;
    place.answers["shop"].after = seconds{1};
    place.health.set_subjects(place.now,
                              {{"shop", Check{.kind = CheckKind::Exec, .command = {"look"}}}});
    place.health.begin(place.now);
    place.run_for(seconds{60});
    EXPECT_EQ(place.most_at_once, 1U);
    place.answers["shop"].after = Place::never_answers;
    place.run_for(seconds{60});
    EXPECT_EQ(place.most_at_once, 1U);
    EXPECT_EQ(place.state(), Availability::Unhealthy);
}

TEST(ContainerHealth, shows_whether_the_own_check_of_an_unhealthy_container_fails_too) {
    const Condition unhealthy{Availability::Unhealthy, "Target.Container: shop is unwell"};
    const auto reason_of = [&unhealthy](std::uint16_t port, const CheckOutcome& outcome) {
        Check check{.port = port};
        check.of_container = unhealthy;
        Place place;
        place.answers["shop"].outcome = outcome;
        place.health.set_subjects(place.now, {{"shop", check}});
        place.health.begin(place.now);
        place.run_for(seconds{30});
        return place.health.conditions().at("shop").reason;
    };
    EXPECT_EQ(reason_of(8080, well), unhealthy.reason);
    EXPECT_EQ(reason_of(8080, refused), "Target.FailedHealthChecks: shop is unwell");
    EXPECT_EQ(reason_of(discard_port, refused), unhealthy.reason) << "it is not running";
}

TEST_F(OneChecked, needs_an_http_response_after_a_drain_and_at_no_other_time) {
    Subject shop{"shop", Check{.port = 8080}};
    shop.readiness = [](const CheckOutcome&) {
        return Check{.kind = CheckKind::Http, .port = 8080};
    };
    health.set_subjects(now, {shop});
    CheckOutcome response = refused;
    on_run = [&](const RunCheck& run) {
        answers["shop"].outcome = run.check.kind == CheckKind::Http ? response : well;
    };
    run_for(seconds{30});
    EXPECT_EQ(state(), Availability::Healthy);
    health.set_draining(now, "shop");
    health.clear_draining(now, "shop");
    run_for(seconds{20});
    EXPECT_NE(state(), Availability::Healthy);
    response = well;
    run_for(seconds{2});
    EXPECT_EQ(state(), Availability::Healthy);
    response = refused;
    run_for(seconds{60});
    EXPECT_EQ(state(), Availability::Healthy);
}

}  // namespace
}  // namespace scrimp::service
