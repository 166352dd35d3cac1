#include "runtime/host/log.h"

#include <vector>

#include <gtest/gtest.h>

namespace scrimp::runtime {
namespace {

using namespace std::chrono_literals;

class RepeatedLinesTest : public ::testing::Test {
  protected:
    void report(const std::string& line, const std::string& subject = "shop") {
        lines_.report(now_, subject, LogLevel::Info, line);
    }
    void pass(Duration time) {
        for (const Instant end = now_ + time;;) {
            const Instant next = lines_.next_deadline();
            if (next > end) {
                now_ = end;
                return;
            }
            now_ = next;
            lines_.handle_deadline(now_);
        }
    }

    boost::asio::io_context loop_;
    Instant now_{1h};
    std::vector<std::string> written_;
    RepeatedLines lines_{loop_,
                         [this](LogLevel, const std::string& line) { written_.push_back(line); }};
};

TEST_F(RepeatedLinesTest, of_a_restart_loop_are_few_and_end_with_the_present_state) {
    for (int i = 0; i < 60; ++i, pass(2s)) report(i % 2 == 0 ? "down" : "up");
    EXPECT_EQ(written_.size(), RepeatedLines::told_at_once + 1);
    EXPECT_EQ(written_.back(), "up (30 changes since the last line)");
    pass(2min);
    EXPECT_EQ(written_.size(), RepeatedLines::told_at_once + 2);
    EXPECT_TRUE(written_.back().starts_with("up ("));
    EXPECT_EQ(lines_.next_deadline(), never);
}

TEST_F(RepeatedLinesTest, about_others_and_after_a_quiet_time_are_written_at_once) {
    for (int i = 0; i < 10; ++i) report("down");
    const std::size_t before = written_.size();
    report("blog is down", "blog");
    EXPECT_EQ(written_.size(), before + 1);
    pass(1h);
    report("down again");
    EXPECT_EQ(written_.back(), "down again");
}

}  // namespace
}  // namespace scrimp::runtime
