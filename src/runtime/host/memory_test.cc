#include "runtime/host/memory.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "base/scratch_directory_test.h"

namespace scrimp::runtime {
namespace {

class MemoryFiles : public ::testing::Test {
  protected:
    void write(const char* name, const char* text) const {
        std::filesystem::create_directories((root_ / name).parent_path());
        std::ofstream(root_ / name) << text;
    }

    ScratchDirectory scratch_;
    std::filesystem::path root_ = scratch_.path();
    Memory memory_{root_};
};

TEST_F(MemoryFiles, leave_a_process_the_least_of_the_machine_and_its_groups) {
    EXPECT_EQ(memory_.left_for(7), std::nullopt);
    write("proc/meminfo", "MemFree: 1 kB\nMemAvailable:     30 kB\nSwapFree: 10 kB\n");
    EXPECT_EQ(memory_.available(), 30U * 1024);
    EXPECT_EQ(memory_.left_for(7), 40U * 1024);
    write("proc/7/cgroup", "0::/slice/unit\n");
    write("sys/fs/cgroup/slice/unit/memory.max", "max\n");
    write("sys/fs/cgroup/slice/unit/memory.current", "100\n");
    write("sys/fs/cgroup/slice/memory.max", "9000\n");
    write("sys/fs/cgroup/slice/memory.current", "8000\n");
    write("sys/fs/cgroup/slice/memory.stat", "anon 7700\ninactive_file 200\nactive_file 100\n");
    EXPECT_EQ(memory_.left_for(7), 1300U);
    write("proc/7/cgroup", "5:cpu:/other\n4:memory:/hidden/from/a/container\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "500\n");
    write("sys/fs/cgroup/memory/memory.usage_in_bytes", "600\n");
    EXPECT_EQ(memory_.left_for(7), 0U);
}

TEST_F(MemoryFiles, limit_a_process_to_the_least_of_the_machine_and_its_groups) {
    EXPECT_EQ(memory_.limit_for(7), std::nullopt);
    write("proc/meminfo", "MemTotal:  50 kB\nMemAvailable: 30 kB\nSwapFree: 10 kB\n");
    write("proc/7/cgroup", "0::/slice/unit\n");
    write("sys/fs/cgroup/slice/unit/memory.max", "max\n");
    EXPECT_EQ(memory_.limit_for(7), 50U * 1024);
    write("sys/fs/cgroup/slice/memory.max", "9000\n");
    EXPECT_EQ(memory_.limit_for(7), 9000U);
    EXPECT_EQ(memory_.limit_for(8), 50U * 1024);
}

TEST(Memory, reads_this_process) {
    EXPECT_GT(Memory().used_by(::getpid()), 0U);
    EXPECT_GT(Memory().left_for(::getpid()), 0U);
}

}  // namespace
}  // namespace scrimp::runtime
