#include "runtime/host/files.h"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "base/scratch_directory_test.h"

namespace scrimp::runtime {

namespace {

/// A directory of its own for each test.
class Files : public ::testing::Test {
  protected:
    [[nodiscard]] std::string path(const char* name) const { return directory_ + "/" + name; }

    ScratchDirectory scratch_;
    std::string directory_ = scratch_.path();
};

std::string contents(const std::string& path) {
    return read_file(path, 1 << 20).value().value_or("(missing)");
}

mode_t mode_of(const std::string& path) {
    struct stat facts{};
    return ::stat(path.c_str(), &facts) == 0 ? facts.st_mode & 07777U : 0;
}

}  // namespace

TEST_F(Files, say_nothing_for_a_missing_file_and_fail_for_an_unreadable_one) {
    EXPECT_EQ(read_file(path("none"), 10), std::nullopt);
    EXPECT_FALSE(read_file(directory_, 10));
}

TEST_F(Files, are_read_within_a_bound) {
    ASSERT_TRUE(write_file(path("a"), "12345"));
    EXPECT_EQ(read_file(path("a"), 5), "12345");
    EXPECT_FALSE(read_file(path("a"), 4));
}

TEST_F(Files, of_people_are_read_in_any_encoding) {
    ASSERT_TRUE(write_file(path("a"),
                           "\xef\xbb\xbf"
                           "a\r\n"));
    EXPECT_EQ(read_edited_file(path("a"), 10), "a\n");
    EXPECT_EQ(read_edited_file(path("none"), 10), std::nullopt);
    ASSERT_TRUE(write_file(path("a"), std::string("\x1f\x8b\x08\0", 4)));
    EXPECT_EQ(
        read_edited_file(path("a"), 10).error().message,
        path("a") +
            " has a zero byte in line 1, so it is not a text file; save it as plain text in UTF-8");

    const auto secret = [this](std::string_view text) {
        EXPECT_TRUE(replace_private_file(path("key"), text));
        const auto read = read_edited_secret(path("key"), 4);
        return read ? (**read).text() : read.error().message;
    };
    EXPECT_EQ(secret("\xef\xbb\xbf"
                     "abcd\r\n"),
              "abcd");
    EXPECT_EQ(secret(" ab\n\n"), "ab");
    EXPECT_EQ(secret(""), "");
    EXPECT_EQ(secret("abcde"), path("key") + " is larger than 4 bytes");
}

TEST_F(Files, say_why_they_cannot_be_read) {
    EXPECT_EQ(read_file(directory_, 10).error().message, directory_ + " is a folder, not a file");
    if (geteuid() == 0) GTEST_SKIP() << "root may read everything";
    ASSERT_TRUE(write_file(path("a"), "x"));
    ASSERT_EQ(chmod(path("a").c_str(), 0), 0);
    EXPECT_TRUE(read_file(path("a"), 10).error().message.ends_with(": chmod u+r " + path("a")));
}

TEST_F(Files, are_for_their_readers_whatever_the_umask) {
    const mode_t before = umask(0077);
    ASSERT_TRUE(write_file(path("a"), "x", everybody));
    umask(0);
    ASSERT_TRUE(write_file(path("b"), "x"));
    ASSERT_TRUE(replace_file(path("c"), "x", {.mode = 0640}));
    umask(before);
    EXPECT_EQ(mode_of(path("a")), 0644U);
    EXPECT_EQ(mode_of(path("b")), 0600U);
    EXPECT_EQ(mode_of(path("c")), 0640U);
}

TEST_F(Files, stay_closed_to_those_who_could_not_read_them) {
    for (const mode_t mode : {mode_t{0600}, mode_t{0640}, mode_t{0400}}) {
        ASSERT_TRUE(write_file(path("a"), "old"));
        ASSERT_EQ(chmod(path("a").c_str(), mode), 0);
        ASSERT_TRUE(replace_file(path("a"), "new", everybody));
        EXPECT_EQ(mode_of(path("a")), mode | 0200U);
        std::filesystem::remove(path("a"));
    }
}

TEST_F(Files, are_closed_but_never_opened) {
    ASSERT_TRUE(write_file(path("a"), "x", everybody));
    restrict_file(path("a"), {.mode = 0640});
    EXPECT_EQ(mode_of(path("a")), 0640U);
    restrict_file(path("a"));
    EXPECT_EQ(mode_of(path("a")), 0600U);
    restrict_file(path("a"), everybody);
    EXPECT_EQ(mode_of(path("a")), 0600U);
    restrict_file(path("none"));
}

TEST_F(Files, are_replaced_whole_and_leave_nothing_beside) {
    ASSERT_TRUE(write_file(path("a"), "old and longer"));
    ASSERT_TRUE(replace_file(path("a"), "new"));
    EXPECT_EQ(contents(path("a")), "new");
    const std::filesystem::directory_iterator entries(directory_);
    EXPECT_EQ(std::distance(begin(entries), end(entries)), 1);
}

TEST_F(Files, are_left_alone_by_a_replacement_that_fails) {
    ASSERT_TRUE(write_file(path("a"), "good"));
    std::filesystem::create_directory(path("a.new"));
    const Result<void> replaced = replace_file(path("a"), "bad");
    ASSERT_FALSE(replaced);
    EXPECT_NE(replaced.error().message.find("a.new"), std::string::npos);
    EXPECT_EQ(contents(path("a")), "good");
}

TEST_F(Files, are_not_written_through_a_symbolic_link) {
    ASSERT_TRUE(write_file(path("a"), "mine"));
    std::filesystem::create_symlink(path("a"), path("link"));
    EXPECT_FALSE(write_file(path("link"), "yours"));
    EXPECT_EQ(contents(path("a")), "mine");
}

}  // namespace scrimp::runtime
