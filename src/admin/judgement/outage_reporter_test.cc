#include "admin/judgement/outage_reporter.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

/// Backends and the receiver of their messages, on virtual time. Claims and messages take a second.
class OutageReports : public testing::Test {
  protected:
    struct Backend {
        std::string name;
        OutageReporter reporter{name};
        bool is_running = true;  ///< False also stands for a node without `notify`.
        bool reaches_receiver = true;
        bool is_rejected = false;  ///< The receiver accepts connections, but no message.
        bool has_joined = true;
        OutageStatus stored{};
        std::vector<OutageAction> pending{};
    };

    Backend& add(const std::string& name) { return backends_.emplace_back(Backend{name}); }

    void restart(Backend& backend) {
        backend.reporter = OutageReporter(backend.name);
        backend.pending.clear();
        backend.is_running = true;
        backend.reporter.handle_status(now_, backend.stored);
        // A node always starts before it has met a balancer.
        backend.reporter.update(now_, {unix_now, 5min, {}, {{.name = "vps", .since = lost_at_}}});
    }

    /// Returns the messages that arrive in this time, as "down by b1" or "up by b1".
    std::vector<std::string> pass(Duration time) {
        messages_.clear();
        for (const Instant end = now_ + time; now_ < end; now_ += 1s, ++unix_now) {
            if (is_balancer_up) lost_at_ = unix_now + 1;
            for (std::size_t i = 0; i < backends_.size(); ++i) update(backends_[i], i);
            for (Backend& backend : backends_) run_actions(backend);
        }
        return messages_;
    }

    void expect_text(const std::string& part) const {
        EXPECT_NE(last.text.find(part), std::string::npos) << last.text;
    }

    using Messages = std::vector<std::string>;
    bool is_balancer_up = true;
    bool see_each_other = true;
    bool has_equal_ranks = false;
    std::int64_t unix_now = 1'800'000'000;
    Alert last;

  private:
    void update(Backend& backend, std::size_t rank) {
        if (!backend.is_running) return;
        OutageFacts facts{unix_now, 5min};
        facts.rank = see_each_other && !has_equal_ranks ? rank : 0;
        if (backend.has_joined && is_balancer_up) facts.living = {"vps"};
        if (backend.has_joined && !is_balancer_up)
            facts.absent = {{.name = "vps", .since = lost_at_}};
        backend.reporter.update(now_, facts);
    }

    void run_actions(Backend& backend) {
        if (!backend.is_running) return;
        for (const OutageAction& action : std::exchange(backend.pending, {})) run(backend, action);
        while (auto action = backend.reporter.poll_action()) backend.pending.push_back(*action);
    }

    void run(Backend& backend, const OutageAction& action) {
        OutageReporter& reporter = backend.reporter;
        const bool claims = std::holds_alternative<ClaimMessage>(action);
        for (Backend& peer : backends_) {
            if (&peer == &backend || !peer.is_running || !see_each_other) continue;
            const OutageStatus status = reporter.status(now_);
            if (claims) {
                reporter.handle_status(now_,
                                       peer.reporter.handle_claim(now_, backend.name, status));
            }
            if (std::holds_alternative<AnnounceMessage>(action))
                peer.reporter.handle_status(now_, status);
        }
        if (claims) reporter.handle_claimed();
        if (std::holds_alternative<CheckReceiver>(action))
            reporter.handle_checked(now_, backend.reaches_receiver);
        if (std::holds_alternative<StoreMessage>(action)) backend.stored = reporter.status(now_);
        if (const auto* const message = std::get_if<SendMessage>(&action)) {
            const bool arrives = backend.reaches_receiver && !backend.is_rejected;
            reporter.handle_sent(now_, arrives);
            if (!arrives) return;
            last = message->alert;
            messages_.push_back((last.is_bad ? "down by " : "up by ") + backend.name);
        }
    }

    std::deque<Backend> backends_;
    Messages messages_;
    Instant now_ = Instant{} + 1h;
    std::int64_t lost_at_ = unix_now;
};

TEST_F(OutageReports, reports_an_outage_after_the_delay_and_its_end_once) {
    add("home");
    EXPECT_EQ(pass(1h), Messages{});
    is_balancer_up = false;
    EXPECT_EQ(pass(5min), Messages{});
    EXPECT_EQ(pass(10s), Messages{"down by home"});
    EXPECT_EQ(last.code, "no-balancer");
    expect_text("home has not been able to reach any balancer for 5 min");
    expect_text("Check that vps is running");
    EXPECT_EQ(pass(2h), Messages{});
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), Messages{"up by home"});
    EXPECT_EQ(last.code, "no-balancer");
    EXPECT_EQ(last.text, "home can reach the balancer vps again after 2 h.");
}

TEST_F(OutageReports, ignores_repeated_slow_reboots) {
    add("home");
    for (int reboot = 0; reboot < 5; ++reboot) {
        is_balancer_up = true;
        EXPECT_EQ(pass(1min), Messages{});
        is_balancer_up = false;
        EXPECT_EQ(pass(4min + 30s), Messages{});
    }
}

TEST_F(OutageReports, reports_a_balancer_in_a_boot_loop_once) {
    add("home");
    Messages all;
    for (int crash = 0; crash < 60; ++crash) {
        is_balancer_up = true;
        std::ranges::copy(pass(10s), std::back_inserter(all));
        is_balancer_up = false;
        std::ranges::copy(pass(90s), std::back_inserter(all));
    }
    EXPECT_EQ(all, Messages{"down by home"});
}

TEST_F(OutageReports, a_backend_that_has_never_joined_is_silent) {
    add("home").has_joined = false;
    EXPECT_EQ(pass(2h), Messages{});
}

TEST_F(OutageReports, a_restart_neither_repeats_the_outage_nor_loses_the_recovery) {
    Backend& home = add("home");
    is_balancer_up = false;
    EXPECT_EQ(pass(10min), Messages{"down by home"});
    restart(home);
    EXPECT_EQ(pass(1h), Messages{});
    is_balancer_up = true;
    restart(home);
    EXPECT_EQ(pass(1h), Messages{"up by home"});
    restart(home);
    EXPECT_EQ(pass(1h), Messages{});
}

TEST_F(OutageReports, backends_that_claim_at_once_send_one_message) {
    has_equal_ranks = true;
    for (const char* name : {"b2", "b1", "b3"}) add(name);
    is_balancer_up = false;
    EXPECT_EQ(pass(1h), Messages{"down by b1"});
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), Messages{"up by b1"});
}

TEST_F(OutageReports, backends_that_do_not_respond_or_cannot_send_block_no_message) {
    add("b1").is_running = false;
    add("b2").is_rejected = true;
    Backend& third = add("b3");
    add("b4");
    is_balancer_up = false;
    EXPECT_EQ(pass(6min), Messages{"down by b3"});
    EXPECT_EQ(pass(1h), Messages{});
    third.is_running = false;
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), Messages{"up by b4"});
}

TEST_F(OutageReports, a_backend_that_boots_during_or_after_an_outage_repeats_nothing) {
    Backend& first = add("b1");
    add("b2");
    first.is_running = is_balancer_up = false;
    EXPECT_EQ(pass(1h), Messages{"down by b2"});
    restart(first);
    EXPECT_EQ(pass(1h), Messages{});
    first.is_running = false;
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), Messages{"up by b2"});
    first.stored.last->age_milliseconds += 7'200'000;
    restart(first);
    EXPECT_EQ(pass(1h), Messages{});
}

TEST_F(OutageReports, an_old_stored_message_does_not_hide_a_new_outage) {
    Backend& first = add("b1");
    add("b2");
    is_balancer_up = false;
    EXPECT_EQ(pass(1h), Messages{"down by b1"});
    first.is_running = false;
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), Messages{"up by b2"});
    is_balancer_up = false;
    first.stored.last->age_milliseconds += 7'200'000;
    restart(first);
    EXPECT_EQ(pass(1h).size(), 1U);
    EXPECT_TRUE(last.is_bad);
}

TEST_F(OutageReports, homes_that_cannot_see_each_other_each_report) {
    see_each_other = is_balancer_up = false;
    add("home1");
    add("home2");
    EXPECT_EQ(pass(1h), (Messages{"down by home1", "down by home2"}));
    is_balancer_up = true;
    EXPECT_EQ(pass(1h), (Messages{"up by home1", "up by home2"}));
}

TEST_F(OutageReports, the_loss_of_the_own_connection_is_not_blamed_on_the_balancer) {
    Backend& home = add("home");
    // The connection returns at every moment around the end of the delay, and long after it.
    for (Duration length = 4min; length < 12min; length += 7s) {
        home.reaches_receiver = is_balancer_up = false;
        EXPECT_EQ(pass(length), Messages{});
        home.reaches_receiver = true;
        EXPECT_EQ(pass(45s), Messages{});
        is_balancer_up = true;
        EXPECT_EQ(pass(10min), length + 45s < 5min ? Messages{} : Messages{"up by home"});
    }
    expect_text("its own network connection was probably down");
}

TEST_F(OutageReports, a_balancer_that_is_still_gone_when_the_connection_returns_is_reported) {
    Backend& home = add("home");
    home.reaches_receiver = is_balancer_up = false;
    EXPECT_EQ(pass(1h), Messages{});
    home.reaches_receiver = true;
    EXPECT_EQ(pass(2min), Messages{"down by home"});
    expect_text("the network connection of home may have been down too");
}

TEST_F(OutageReports, the_delay_restarts_after_sleep) {
    Backend& home = add("home");
    is_balancer_up = false;
    EXPECT_EQ(pass(4min + 58s), Messages{});
    unix_now += 3600;  // Suspended: the monotonic clock stands still.
    EXPECT_EQ(pass(4min + 58s), Messages{});
    home.is_running = false;  // Paused: it does not.
    EXPECT_EQ(pass(1h), Messages{});
    home.is_running = true;
    EXPECT_EQ(pass(4min + 58s), Messages{});
    EXPECT_EQ(pass(1min), Messages{"down by home"});
}

}  // namespace
}  // namespace scrimp::admin
