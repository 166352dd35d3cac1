#include "runtime/host/file_thread.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>

#include "runtime/loop/loop_test.h"

namespace scrimp::runtime {
namespace {

class FileThreadTest : public testing::Test {
  protected:
    ~FileThreadTest() override { let_go(); }

    void run(const std::string& name, std::optional<Duration> longest = std::nullopt) {
        thread_->run([name] { return Result<std::string>(name); }, note(), longest);
    }
    /// Work that ends after let_go().
    void hang() {
        thread_->run(
            [answer = answer_] {
                answer.wait();
                return Result<std::string>("hung");
            },
            note());
    }
    void let_go() {
        if (!std::exchange(answers_, true)) disk_.set_value();
    }
    /// Whether just these outcomes come, in this order.
    [[nodiscard]] bool comes(const std::string& outcomes) {
        return run_until(loop_, [&] { return outcomes_ == outcomes; });
    }

    boost::asio::io_context loop_;
    std::optional<FileThread> thread_{std::in_place, loop_, "the disk with /srv", "nothing works"};
    std::string outcomes_;

  private:
    std::function<void(Result<std::string>)> note() {
        return [this](const Result<std::string>& outcome) {
            outcomes_ += (outcome ? *outcome : outcome.error().message) + ";";
        };
    }

    std::promise<void> disk_;
    std::shared_future<void> answer_ = disk_.get_future().share();
    bool answers_ = false;
};

TEST_F(FileThreadTest, reports_an_exception_of_the_work_and_continues) {
    thread_->run(
        []() -> Result<void> { throw std::out_of_range("a bug"); },
        [this](const Result<void>& outcome) { outcomes_ += outcome.error().message + ";"; });
    run("next");
    EXPECT_TRUE(comes("work on the disk with /srv failed because of a bug in Scrimp LB;next;"));
}

TEST_F(FileThreadTest, works_in_order_and_keeps_the_loop_running_until_then) {
    for (const char* name : {"a", "b", "c"}) run(name);
    loop_.run();
    EXPECT_EQ(outcomes_, "a;b;c;");
}

TEST_F(FileThreadTest, answers_those_who_cannot_wait_while_the_disk_hangs) {
    hang();
    run("patient");
    run("impatient", std::chrono::milliseconds{1});
    EXPECT_TRUE(comes("the disk with /srv does not answer;"));
    let_go();
    EXPECT_TRUE(comes("the disk with /srv does not answer;hung;patient;"));
    run("next");
    EXPECT_TRUE(comes("the disk with /srv does not answer;hung;patient;next;"));
}

TEST_F(FileThreadTest, lets_only_so_much_wait) {
    hang();
    for (std::size_t i = 1; i < FileThread::waiting_max; ++i) run("");
    run("one too many");
    EXPECT_TRUE(comes("the disk with /srv does not answer;"));
}

TEST_F(FileThreadTest, says_when_all_is_done) {
    bool is_done = false;
    thread_->finish([&] { is_done = true; });
    EXPECT_TRUE(is_done) << "there was nothing to do";
    run("a");
    thread_->finish([&] { outcomes_ += "end;"; });
    EXPECT_TRUE(comes("a;end;"));
}

TEST_F(FileThreadTest, does_what_it_was_given_even_if_its_owner_is_gone) {
    const auto is_done = std::make_shared<std::atomic<bool>>(false);
    hang();
    thread_->run(
        [is_done] {
            *is_done = true;
            return Result<void>();
        },
        [this](const Result<void>&) { outcomes_ += "told"; });
    thread_.reset();
    let_go();
    EXPECT_TRUE(run_until(loop_, [&] { return is_done->load(); }));
    loop_.poll();
    EXPECT_EQ(outcomes_, "");
}

}  // namespace
}  // namespace scrimp::runtime
