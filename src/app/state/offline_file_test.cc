#include "app/state/state_files.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "runtime/loop/loop_test.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

class OfflineFileTest : public testing::Test {
  protected:
    OfflineFileTest() { std::filesystem::create_directories(directory_); }
    ~OfflineFileTest() override { std::filesystem::remove_all(directory_); }

    /// Hands over what has changed, and waits until it is written.
    void close(OfflineFile& file) {
        file.close();
        bool is_done = false;
        files_.finish([&] { is_done = true; });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return is_done; }));
    }

    std::string directory_ = testing::TempDir() + "offline-" +
                             std::to_string(::testing::UnitTest::GetInstance()->random_seed()) +
                             "-" + testing::UnitTest::GetInstance()->current_test_info()->name();
    boost::asio::io_context loop_;
    runtime::FileThread files_{loop_, "the disk", "nothing is kept"};
};

TEST_F(OfflineFileTest, outlasts_a_restart) {
    OfflineFile before(loop_, files_, directory_, "lb/1");
    before.load();
    before.add({.name = "b1", .address = "10.0.0.7:9999", .since = 1795457551});
    before.add({.name = "b2", .since = 1795457551});
    EXPECT_TRUE(before.remove("b2"));
    close(before);
    EXPECT_TRUE(std::filesystem::exists(directory_ + "/lb_1.offline.json"));

    OfflineFile after(loop_, files_, directory_, "lb/1");
    after.load();
    EXPECT_EQ(after.machines().rows(), before.machines().rows());
    after.expire(1795457551 + admin::offline_kept_seconds);
    EXPECT_TRUE(after.machines().rows().empty());
}

TEST_F(OfflineFileTest, begins_anew_where_the_file_cannot_be_read) {
    std::ofstream(directory_ + "/lb.offline.json") << "{";
    OfflineFile file(loop_, files_, directory_, "lb");
    file.load();
    EXPECT_TRUE(file.machines().rows().empty());
    file.add({.name = "b1", .since = 1});
    close(file);
    OfflineFile again(loop_, files_, directory_, "lb");
    again.load();
    EXPECT_EQ(again.machines().rows().size(), 1U);
}

TEST_F(OfflineFileTest, works_without_a_directory) {
    OfflineFile file(loop_, files_, "", "lb");
    file.load();
    file.add({.name = "b1", .since = 1});
    close(file);
    EXPECT_EQ(file.machines().rows().size(), 1U);
}

}  // namespace
}  // namespace scrimp::app
