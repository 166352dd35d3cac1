#include "admin/judgement/notifier.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "admin/judgement/alerts.h"
#include "admin/judgement/planned_rows_test.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

class Notifying : public testing::Test {
  protected:
    /// The messages that are sent while the shop is in this state.
    std::vector<std::string> pass(Duration time, bool is_down, std::size_t rank = 0) {
        std::vector<std::string> sent;
        for (const Instant end = now_ + time; now_ < end; now_ += 1s) {
            Alert alert{"shop", is_down, is_down ? "down" : "up"};
            alert.code = code;
            const auto due = notifier.update(now_, {alert}, rank);
            if (due.empty()) continue;
            notifier.handle_sent(now_, due, is_received);
            sent.push_back(notification_text(due));
        }
        return sent;
    }

    Notifier notifier;
    bool is_received = true;
    std::string code;

  private:
    Instant now_ = Instant{} + 1h;
};

TEST_F(Notifying, one_message_for_each_change_that_lasts) {
    EXPECT_TRUE(pass(1min, false).empty());
    EXPECT_TRUE(pass(3s, true).empty());
    EXPECT_TRUE(pass(1min, false).empty());
    EXPECT_EQ(pass(1h, true), std::vector<std::string>{"down"});
    EXPECT_EQ(pass(1h, false), std::vector<std::string>{"up"});
}

TEST_F(Notifying, an_alert_of_the_previous_run_is_ended_but_not_repeated) {
    notifier.restore(Instant{} + 1h, {{"shop", false}});
    EXPECT_TRUE(pass(10s, false).empty());
    EXPECT_TRUE(pass(1min, true).empty());
    EXPECT_EQ(notifier.open_alerts().size(), 1U);
    EXPECT_EQ(pass(1min, false), std::vector<std::string>{"up"});
    EXPECT_TRUE(notifier.open_alerts().empty());
}

TEST_F(Notifying, an_alert_that_a_restart_interrupts_is_ended_or_repeated) {
    Notifier previous;
    const std::vector<Alert> down{{"shop", true, "down"}};
    EXPECT_TRUE(previous.update(Instant{} + 1s, down, 0).empty());
    EXPECT_EQ(previous.update(Instant{} + 1min, down, 0).size(), 1U);
    for (const bool is_down : {false, true}) {
        notifier.restore(Instant{} + 1h, previous.open_alerts());
        EXPECT_EQ(pass(1min, is_down), std::vector<std::string>{is_down ? "down" : "up"});
    }
    previous.handle_sent(Instant{} + 1min, down, /*is_success=*/false);
    EXPECT_TRUE(previous.open_alerts().empty());
}

TEST_F(Notifying, a_site_is_reported_again_only_if_it_gets_worse_or_is_removed) {
    std::vector<std::string> sent;
    for (int second = 0; second < 900; ++second) {
        const Instant now{1h + std::chrono::seconds{second}};
        const bool is_degraded = second / 30 % 2 == 0;
        std::vector<Alert> alerts;
        if (second < 300) {
            alerts.push_back({.key = "site a.example:443",
                              .is_bad = true,
                              .text = is_degraded ? "degraded" : "down",
                              .is_degraded = is_degraded});
        }
        const std::vector<Alert> due = notifier.update(now, alerts, 0);
        if (due.empty()) continue;
        notifier.handle_sent(now, due, true);
        sent.push_back(notification_text(due));
    }
    EXPECT_EQ(sent, (std::vector<std::string>{"degraded", "down", "a.example:443 was removed."}));
}

TEST_F(Notifying, a_site_that_flaps_causes_no_flood_and_its_last_state_is_sent) {
    std::vector<std::string> sent;
    for (int change = 0; change < 180; ++change) {
        std::ranges::copy(pass(20s, change % 2 == 0), std::back_inserter(sent));
    }
    std::ranges::copy(pass(10min, false), std::back_inserter(sent));
    EXPECT_EQ(sent, (std::vector<std::string>{"down", "up", "down", "up"}));
}

TEST_F(Notifying, a_day_of_flapping_stays_within_the_limit_of_ntfy) {
    std::size_t sent = 0;
    for (int change = 0; change < 24 * 180; ++change) {
        code = std::to_string(change);  // With the same cause, it would be a crash loop.
        sent += pass(20s, change % 2 == 0).size();
    }
    EXPECT_GT(sent, 200U);
    EXPECT_LE(sent, 250U);
}

TEST_F(Notifying, a_second_balancer_sends_only_what_the_first_has_not) {
    EXPECT_TRUE(pass(7s, true, 1).empty());
    notifier.handle_sent_by_peer("shop", true);
    EXPECT_TRUE(pass(1h, true, 1).empty());
    EXPECT_EQ(pass(1min, false, 1), std::vector<std::string>{"up"});
}

TEST_F(Notifying, a_message_that_fails_is_sent_again) {
    is_received = false;
    EXPECT_EQ(pass(20s, true).size(), 2U);
    is_received = true;
    EXPECT_EQ(pass(1h, true).size(), 1U);
}

TEST(NotificationRequest, is_plain_text_for_ntfy_and_json_without_mentions_for_others) {
    const std::vector<Alert> alerts = {{"site a", true, "down: <!channel> @everyone"}};
    const NotificationRequest ntfy =
        notification_request("ntfy+https://a.example/t", "lb1", alerts);
    EXPECT_EQ(ntfy.url, "https://a.example/t");
    EXPECT_EQ(ntfy.body, alerts[0].text);
    const Json body =
        *parse_json(notification_request("https://a.example/ntfy", "lb1", alerts).body);
    EXPECT_EQ(body["text"], "down: &lt;!channel&gt; @everyone");
    EXPECT_EQ(body["content"], alerts[0].text);
    EXPECT_TRUE(body["allowed_mentions"]["parse"].empty());
}

TEST(Alerts, name_a_certificate_whose_renewal_is_overdue) {
    EXPECT_FALSE(alerts_of(0, {}, {{"new", {"a.example"}, "", 432'000, -86'400}}, {}).at(0).is_bad);
    const auto alerts = alerts_of(0, {}, {{"shop", {"shop.example"}, "", 432'000, -7'344'000}}, {});
    EXPECT_TRUE(alerts.at(0).is_bad);
    EXPECT_EQ(alerts.at(0).code, "certificate-expiring");
    EXPECT_NE(alerts.at(0).text.find("shop.example expires in 5 days"), std::string::npos);
    const CertificateRow automatic{"a.acme", {"a.example"}, "", 432'000, -7'344'000, "no record"};
    EXPECT_NE(alerts_of(0, {}, {automatic}, {}).at(0).text.find("no record"), std::string::npos);
}

TEST(Alerts, of_sites_with_one_root_cause_share_a_line) {
    RoutesView routes;
    for (const char* const name : {"films", "notes", "shop"}) {
        const bool is_at_home = name != std::string_view("shop");
        routes.routes.push_back({.application = name,
                                 .listen_port = 443,
                                 .domains = {std::string(name) + ".example"},
                                 .upstreams = {{.member_name = is_at_home ? "home" : "b2",
                                                .state = service::Availability::Unavailable,
                                                .reason = "Target.Timeout",
                                                .is_machine_silent = is_at_home}}});
    }
    std::vector<Alert> alerts =
        alerts_of(0, judge_rows({.is_known = true, .alive = 2, .routes = &routes}), {}, {});
    std::erase_if(alerts, [](const Alert& each) { return !each.is_bad; });
    ASSERT_EQ(alerts.size(), 3U);
    EXPECT_EQ(alerts[0].key, "site films.example:443");
    EXPECT_EQ(alerts[1].code, "machine-offline");
    EXPECT_EQ(alerts[2].code, "app-timeout");
    const std::string text = notification_text(alerts);
    EXPECT_EQ(std::ranges::count(text, '\n'), 1) << text;
    EXPECT_NE(text.find("films.example, notes.example. home is offline."), std::string::npos)
        << text;
}

TEST(NotifiedOpenings, are_each_sent_once) {
    Notifier notifier;
    Instant now{};
    for (int opening = 0; opening < 2; ++opening) {
        const std::vector<Alert> alerts = {{"guard a.example:443", true, "it is open", now}};
        std::size_t sent = 0;
        for (int check = 0; check < 5; ++check) {
            const std::vector<Alert> due = notifier.update(now += notify_hold, alerts, 0);
            if (!due.empty()) notifier.handle_sent(now, due, true);
            sent += due.size();
        }
        EXPECT_EQ(sent, 1U);
    }
}

}  // namespace
}  // namespace scrimp::admin
