#include "runtime/host/log_file.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/scratch_directory_test.h"

namespace scrimp::runtime {
namespace {

class LogFile : public testing::Test {
  protected:
    using Lines = std::vector<std::string>;

    void append(const std::string& text) const { std::ofstream(path_, std::ios::app) << text; }

    /// Since the last call, the oldest first.
    Lines new_lines(std::int64_t bytes_max = 1 << 30) {
        Lines lines;
        position_ = read_log_backwards(path_, position_, bytes_max, [&](std::string_view line) {
                        lines.emplace_back(line);
                        return true;
                    }).value();
        std::ranges::reverse(lines);
        return lines;
    }

    ScratchDirectory folder_;
    std::string path_ = folder_.path() / "log";
    std::string position_;
};

TEST_F(LogFile, yields_a_line_when_it_is_whole) {
    EXPECT_EQ(new_lines(), Lines{});
    append("one\ntw");
    EXPECT_EQ(new_lines(), Lines{"one"});
    EXPECT_EQ(new_lines(), Lines{});
    append("o\n");
    EXPECT_EQ(new_lines(), Lines{"two"});
}

TEST_F(LogFile, yields_each_line_once_across_rotations) {
    constexpr std::int64_t limit = 300'000;
    Random random(1);
    for (int round = 0; round < 40; ++round) {
        Lines written(random.below(40));
        for (std::string& line : written) {
            line = std::to_string(random.next()) + std::string(random.below(6000), 'x');
            append(line + "\n");
        }
        ASSERT_TRUE(rotate_log(path_, limit));
        ASSERT_EQ(new_lines(), written) << round;
        ASSERT_LE(std::filesystem::file_size(path_), limit);
    }
    EXPECT_LE(std::filesystem::file_size(path_ + ".1"), limit);
}

TEST_F(LogFile, is_searched_only_as_far_as_asked) {
    for (int i = 0; i < 100; ++i) append(std::string(9999, 'x') + "\n");
    EXPECT_EQ(new_lines(128 << 10).size(), 13U);
}

TEST_F(LogFile, follows_no_link) {
    const std::filesystem::path other = folder_.path() / "other";
    std::ofstream(other) << "secret\n";
    std::filesystem::create_symlink(other, path_ + ".1");
    append("one\ntwo\n");
    EXPECT_EQ(new_lines(), (Lines{"one", "two"}));
    EXPECT_FALSE(rotate_log(path_ + ".1", 1));
    EXPECT_TRUE(rotate_log(path_, 6));
    EXPECT_EQ(std::filesystem::file_size(other), 7U);
}

}  // namespace
}  // namespace scrimp::runtime
