#include "admin/views/event_log.h"

#include <gtest/gtest.h>

#include "text/json.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z

TEST(EventLog, tells_what_is_behind_a_number) {
    EventLog journal;
    journal.record(now, Severity::Info, "one");
    journal.record(now + 1, Severity::Warning, "two");
    const std::vector<Event> both{{1, now, Severity::Info, "one"},
                                  {2, now + 1, Severity::Warning, "two", {}, "two"}};
    EXPECT_EQ(journal.behind(0), both);
    EXPECT_EQ(journal.behind(1), std::vector<Event>{both[1]});
    EXPECT_TRUE(journal.behind(2).empty());
    // Of a life before this one.
    EXPECT_EQ(journal.behind(77), both);
    EXPECT_EQ(events_text(both), "2026-11-23T18:12:31Z one\n2026-11-23T18:12:32Z WARNING two\n");
    EXPECT_EQ(parse_json(events_json(both)).value()["events"][1]["severity"], "warning");
    EXPECT_EQ(event_json(both[0]),
              R"({"number":1,"at":"2026-11-23T18:12:31Z","severity":"info","text":"one"})");
}

TEST(EventLog, keeps_news_longer_than_log_lines_and_shows_it_once) {
    EventLog journal;
    journal.record(
        now, Severity::Info, "member failed: b1",
        {{"kind", "member"}, {"outcome", "failed"}, {"member", "b1"}, {"role", "backend"}});
    for (std::size_t i = 0; i < events_max; ++i) {
        journal.record(now, Severity::Info, "rollout activated", {{"kind", "rollout"}});
        journal.record(now, Severity::Warning, "b1 does not respond", routine_event());
        journal.record(now, Severity::Warning, "no certificate");
    }
    EXPECT_EQ(events_text(only_news(journal.behind(0))),
              "2026-11-23T18:12:31Z The backend b1 is offline.\n"
              "2026-11-23T18:12:31Z WARNING no certificate\n");
}

TEST(EventLog, forgets_the_oldest_and_cuts_the_longest) {
    EventLog journal;
    for (std::size_t i = 0; i < events_max + 3; ++i)
        journal.record(now, Severity::Error, std::to_string(i));
    EXPECT_EQ(journal.behind(0).size(), events_max);
    EXPECT_EQ(journal.behind(0).front().number, 4u);
    const Event& long_one = journal.record(now, Severity::Info, std::string(5000, 'x'));
    EXPECT_EQ(long_one.text, std::string(event_text_bytes_max - 3, 'x') + "...");
    EXPECT_EQ(journal.counts(), (std::array<std::uint64_t, severities_count>{1, 0, events_max + 3}))
        << "of all, also those that are forgotten";
}

TEST(EventLog, finds_the_events_since_a_time) {
    EventLog journal;
    EXPECT_EQ(journal.number_before(now), 0U);
    for (int i = 0; i < 3; ++i) journal.record(now + i, Severity::Info, "one");
    EXPECT_EQ(journal.number_before(now - 5), 0U);
    EXPECT_EQ(journal.number_before(now + 1), 1U);
    EXPECT_EQ(journal.number_before(now + 5), 3U);
}

TEST(EventLog, tells_the_latest_warnings_once) {
    EventLog journal;
    journal.record(now - 10, Severity::Warning, "old");
    journal.record(now, Severity::Warning, "again");
    journal.record(now + 1, Severity::Info, "all is well");
    journal.record(now + 2, Severity::Error, "worse");
    journal.record(now + 3, Severity::Warning, "again");
    const std::vector<Event> warnings = journal.warnings(now, 5);
    ASSERT_EQ(warnings.size(), 2U);
    EXPECT_EQ(warnings[0].at, now + 3);
    EXPECT_EQ(warnings[1].text, "worse");
    EXPECT_EQ(journal.warnings(now, 1).size(), 1U);
}

}  // namespace
}  // namespace scrimp::admin
