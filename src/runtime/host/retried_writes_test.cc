#include "runtime/host/retried_writes.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <future>
#include <optional>
#include <string>

#include "base/scratch_directory_test.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/files.h"
#include "runtime/loop/loop_test.h"

namespace scrimp::runtime {
namespace {

/// Writes fail until repair() creates the file's directory.
class RetriedWritesTest : public testing::Test {
  protected:
    void repair() const { std::filesystem::create_directory(directory_); }
    [[nodiscard]] std::string stored() const {
        return read_file(path_, 100).value().value_or("no file");
    }
    [[nodiscard]] Result<void> flush() {
        std::optional<Result<void>> result;
        writes_.flush(path_, [&](const Result<void>& written) { result = written; });
        EXPECT_TRUE(run_until(loop_, [&] { return result.has_value(); }));
        return result.value_or(fail("no result"));
    }
    void finish() {
        bool is_done = false;
        thread_.finish([&] { is_done = true; });
        EXPECT_TRUE(run_until(loop_, [&] { return is_done; }));
    }

    boost::asio::io_context loop_;
    FileThread thread_{loop_, "the disk", "a restart loses it"};
    RetriedWrites& writes_ = thread_.writes();
    ScratchDirectory scratch_;
    std::string directory_ = scratch_.path() / "state";
    std::string path_ = directory_ + "/peers.json";
};

TEST_F(RetriedWritesTest, reports_a_failed_write_and_retries_it_by_itself) {
    std::string attempts;
    writes_.replace(path_, "a",
                    [&](const Result<void>& written) { attempts += written ? "+" : "-"; });
    ASSERT_TRUE(run_until(loop_, [&] { return !attempts.empty(); }));
    EXPECT_EQ(thread_.problem().code(), "disk-failing");
    EXPECT_NE(thread_.problem().cause.find(path_), std::string::npos) << thread_.problem().cause;
    EXPECT_NE(thread_.problem().cause.find("No such file or directory"), std::string::npos);
    repair();
    loop_.restart();
    loop_.run();  // Returns because no retry is left.
    EXPECT_EQ(attempts, "-+");
    EXPECT_EQ(stored(), "a");
    EXPECT_FALSE(thread_.problem());
}

TEST_F(RetriedWritesTest, flush_retries_at_once_with_the_latest_text) {
    EXPECT_TRUE(flush()) << "nothing is unsaved";
    writes_.replace(path_, "a");
    EXPECT_FALSE(flush());
    writes_.replace(path_, "b");
    EXPECT_FALSE(flush());
    repair();
    EXPECT_TRUE(flush());
    EXPECT_EQ(stored(), "b");
}

TEST_F(RetriedWritesTest, skips_texts_that_are_superseded_while_the_disk_hangs) {
    repair();
    std::promise<void> disk;
    thread_.run(
        [hang = disk.get_future().share()] {
            hang.wait();
            return Result<void>();
        },
        [](const Result<void>&) {});
    std::string written;
    for (std::size_t i = 0; i <= 2 * FileThread::waiting_max; ++i) {
        const std::string text = std::to_string(i);
        writes_.replace(path_, text, [&, text](const Result<void>&) { written += text + ";"; });
    }
    disk.set_value();
    EXPECT_TRUE(flush());
    EXPECT_EQ(written, "0;200;");
    EXPECT_EQ(stored(), "200");
}

TEST_F(RetriedWritesTest, a_failing_file_does_not_affect_another_file) {
    writes_.replace(path_, "a");
    path_ = scratch_.path() / "other.json";
    writes_.replace(path_, "b");
    EXPECT_TRUE(flush());
    EXPECT_NE(thread_.problem().cause.find("peers.json"), std::string::npos);
}

TEST_F(RetriedWritesTest, finish_retries_once_and_waits_for_the_latest_text) {
    writes_.replace(path_, "a");
    finish();
    repair();
    finish();
    EXPECT_EQ(stored(), "a");
    writes_.replace(path_, "b");
    writes_.replace(path_, "c");
    finish();
    EXPECT_EQ(stored(), "c");
}

}  // namespace
}  // namespace scrimp::runtime
