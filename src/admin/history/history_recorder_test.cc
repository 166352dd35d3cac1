#include "admin/history/history_recorder.h"

#include <gtest/gtest.h>

#include "admin/history/history_view.h"
#include "base/random.h"
#include "problems/proxy_kinds.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

class RecordedHistory : public testing::Test {
  protected:
    void pass(int seconds, SiteState state) {
        site.set(state, {&problems::proxy_not_running, "", "nginx is not responding."});
        for (int i = 0; i < seconds; ++i) {
            time = {time.now + 1s, time.unix_now + 1};
            recorder.sample(time, 10s, {&site, 1});
        }
    }
    /// Stores all hours as one, through their text.
    SiteFigures total() {
        for (const auto& [hour, record] : recorder.take())
            stored.add(parse_hour(render_hour(record)));
        return stored.sites[site.place];
    }

    /// Starts another process, which knows only what total() has stored.
    void restart(int seconds) {
        time = {time.now + std::chrono::seconds{seconds}, time.unix_now + seconds};
        recorder = {};
        recorder.resume(time, stored.events);
    }
    std::vector<std::int64_t> outage_lengths() {
        total();
        std::vector<std::int64_t> lengths;
        lengths.reserve(stored.events.size());
        for (const SiteEvent& each : stored.events) lengths.push_back(each.until - each.at);
        return lengths;
    }

    HistoryRecorder recorder;
    HistoryRecorder::Time time{{}, (500'000 * hour_seconds) - 50};
    Site site{.application = "shop", .place = "shop.example:443"};
    HourRecord stored;
};

TEST_F(RecordedHistory, has_one_outage_across_hours_and_writes) {
    pass(30, SiteState::Up);
    pass(10, SiteState::Down);
    EXPECT_EQ(total().down, 9U);
    pass(50, SiteState::Down);
    pass(11, SiteState::Degraded);
    EXPECT_EQ(total(), (SiteFigures{.up = 40, .down = 60}));
    ASSERT_EQ(stored.events.size(), 1U);
    EXPECT_EQ(as_logged(stored.events[0]).text,
              "shop.example was down for 60 s. nginx is not responding.");
}

TEST_F(RecordedHistory, stores_an_outage_while_it_lasts_and_less_often_as_it_grows) {
    pass(30, SiteState::Up);
    EXPECT_EQ(recorder.store_pause(time.unix_now), 15min);
    pass(95, SiteState::Down);
    EXPECT_EQ(recorder.store_pause(time.unix_now), 10s);
    pass(506, SiteState::Down);
    EXPECT_EQ(recorder.store_pause(time.unix_now), 1min);
    EXPECT_EQ(recorder.store_pause(time.unix_now + 86'400), 15min);
}

TEST_F(RecordedHistory, continues_an_outage_after_a_restart_in_which_the_site_seems_up) {
    pass(31, SiteState::Up);
    pass(95, SiteState::Down);
    const std::uint64_t up_before = total().up;
    restart(10);
    pass(5, SiteState::Up);
    pass(40, SiteState::Down);
    EXPECT_EQ(total().up, up_before);
    pass(1, SiteState::Up);
    EXPECT_EQ(outage_lengths(), std::vector<std::int64_t>{150});
}

TEST_F(RecordedHistory, does_not_continue_an_outage_that_has_ended_or_is_long_ago) {
    pass(30, SiteState::Up);
    pass(31, SiteState::Down);
    total();
    restart(10);
    pass(30, SiteState::Up);
    total();
    restart(10);
    pass(41, SiteState::Down);
    total();
    restart(3600);
    pass(51, SiteState::Down);
    EXPECT_EQ(outage_lengths(), (std::vector<std::int64_t>{30, 40, 50}));
}

TEST_F(RecordedHistory, continues_an_outage_after_a_short_drain_but_not_after_maintenance) {
    const auto take_out = [this](int seconds) {
        site.is_planned = true;
        for (int i = 0; i < seconds; ++i) {
            time = {time.now + 1s, time.unix_now + 1};
            recorder.sample(time, 10s, {&site, 1});
        }
    };
    pass(30, SiteState::Up);
    pass(20, SiteState::Down);
    take_out(5);
    pass(20, SiteState::Down);
    take_out(120);
    pass(10, SiteState::Down);
    take_out(5);
    pass(1, SiteState::Up);
    pass(4, SiteState::Down);
    EXPECT_EQ(outage_lengths(), (std::vector<std::int64_t>{45, 10, 3}));
}

TEST_F(RecordedHistory, keeps_the_order_of_events_within_a_second) {
    pass(30, SiteState::Up);
    const auto add = [this, at = time.unix_now + 1](const char* text) {
        recorder.add_event(
            {.at = at, .kind = SiteEvent::Kind::Access, .text = text, .places = {site.place}});
    };
    add("removed");
    add("added");
    pass(1, SiteState::Down);
    add("removed");
    pass(5, SiteState::Down);
    total();
    std::string texts;
    for (const SiteEvent& each : stored.events) texts += each.text + "|";
    EXPECT_EQ(texts, "removed|added|nginx is not responding.|removed|");
}

TEST_F(RecordedHistory, has_no_outage_for_a_start_or_a_single_sample) {
    pass(15, SiteState::Down);
    pass(10, SiteState::Up);
    pass(1, SiteState::Down);
    pass(1, SiteState::Up);
    EXPECT_EQ(total(), SiteFigures{.up = 10});
    EXPECT_TRUE(stored.events.empty());
}

TEST_F(RecordedHistory, leaves_a_pause_and_a_clock_jump_unknown) {
    pass(11, SiteState::Up);
    for (const auto& [elapsed, jump] : {std::pair(60s, 60), {0s, 86'400}, {0s, -1'700'000'000}}) {
        time = {time.now + elapsed, time.unix_now + jump};
        pass(11, SiteState::Up);
    }
    EXPECT_EQ(total(), SiteFigures{.up = 40});
}

TEST_F(RecordedHistory, counts_requests_across_a_reset_and_marks_samples) {
    for (const unsigned requests : {5U, 7U, 3U, 303U}) {
        site.traffic = {.requests = requests, .is_sample = requests > 100, .bytes = requests};
        pass(1, SiteState::Up);
    }
    EXPECT_EQ(total(), (SiteFigures{.up = 3, .requests = 310, .bytes = 310, .estimated = 300}));
}

TEST(StoredHours, stay_below_5_mb_with_20_flapping_sites_and_keep_an_access_change) {
    HourRecord storm{.events = {{.kind = SiteEvent::Kind::Access, .text = "x", .places = {"a:1"}}}};
    for (int i = 0; i < 2000; ++i) {
        const std::string place =
            "a-rather-long-name-" + std::to_string(i % 20) + ".example.com:443";
        storm.sites[place] = {1800,    1700,           100,         9'000'000, 900'000,
                              900'000, 90'000'000'000, 900'000'000, 9'000'000, 9'000'000};
        storm.events.push_back({.at = i, .until = i + 1, .text = "down", .places = {place}});
    }
    HourRecord stored;
    stored.add(storm);
    EXPECT_LT(render_hour(stored).size() * history_hours_max, 5'000'000U);
    EXPECT_EQ(stored.events.front(), storm.events.front());
    EXPECT_EQ(stored.events.back(), storm.events.back());
    EXPECT_EQ(stored.events.size() + stored.omitted_events, storm.events.size());
}

TEST(StoredHours, lose_only_the_lines_that_are_damaged) {
    const HourRecord record{{{"a:1", {1, 2}}, {"b:1", {3}}, {"c:1/x", {4}}},
                            {{.at = 5, .text = "x", .places = {"a:1"}}},
                            2};
    ASSERT_EQ(parse_hour(render_hour(record)), record);
    Random random(1);
    for (int i = 0; i < 2000; ++i) {
        std::string text = render_hour(record);
        text[random.below(text.size())] = static_cast<char>(random.below(std::size_t{256}));
        const HourRecord read = parse_hour(text);
        EXPECT_GE(read.sites.size() + read.events.size(), 2U) << text;
        HistoryView view(0, 1, {}, true);
        view.add(0, read);
        EXPECT_TRUE(parse_json(view.json({}))) << text;
    }
}

TEST(StoredHours, keep_an_access_change_among_many_outages) {
    HourRecord record{.events = {{.at = 1, .kind = SiteEvent::Kind::Access, .places = {"a:1"}}}};
    for (std::int64_t at = 2; at <= 1200; ++at)
        record.events.push_back({.at = at, .places = {"b:1"}});
    HistoryView view(0, 1, {}, true);
    EXPECT_EQ(view.omission_text(), "");
    view.add(0, record);
    view.finish();
    EXPECT_EQ(view.events().front(), record.events.front());
    EXPECT_EQ(view.events().back(), record.events.back());
    EXPECT_TRUE(view.omission_text().starts_with("This list omits 200 events."));
}

TEST(StoredHours, stay_with_a_site_that_gains_a_domain) {
    const std::vector sites{Site{.domains = {"a", "b"}, .place = "a:1/x"}};
    HistoryView view(0, 1, {"a:1/x"}, true);
    view.follow_domains(sites);
    view.add(0, {.sites = {{"a:1/x", {.up = 1}}, {"b:1", {.up = 9}}, {"b:1/x", {.down = 3}}},
                 .events = {{.at = 1, .places = {"b:1/x"}}}});
    view.finish();
    EXPECT_EQ(parse_json(view.json({})).value().at("sites").at(0).at("uptime_percent"), 25);
    EXPECT_EQ(view.events().at(0).places, std::vector<std::string>{"a:1/x"});
}

TEST(StoredHours, are_not_expired_by_a_wrong_clock) {
    std::vector<std::int64_t> hours{900'000};
    for (std::int64_t hour = 1000; hours.size() <= history_hours_max; ++hour) hours.push_back(hour);
    EXPECT_EQ(expired_hours(hours, 900'000), std::vector<std::int64_t>{1000});
    EXPECT_EQ(expired_hours(hours, 1720), std::vector<std::int64_t>{900'000});
}

}  // namespace
}  // namespace scrimp::admin
