#include "app/setup/managed_file.h"

#include <unistd.h>

#include <filesystem>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

struct ManagedFileTest : testing::Test {
    void edit(const std::string& text) const { ASSERT_TRUE(runtime::write_file(path, text)); }
    [[nodiscard]] std::string contents() const {
        return runtime::read_file(path, 100)->value_or("missing");
    }

    ScratchDirectory folder;
    std::string path = folder.path() / "site.json";
};

TEST_F(ManagedFileTest, does_not_replace_a_file_that_changed_after_it_was_read) {
    edit("1");
    const ManagedFile file = *ManagedFile::read(path);
    edit("2");
    EXPECT_FALSE(file.write("3", getegid(), {}));
    EXPECT_FALSE(file.amend("3", getegid(), {}));
    EXPECT_FALSE(file.remove({}));
    EXPECT_EQ(contents(), "2");
}

TEST_F(ManagedFileTest, restores_a_file_only_if_it_still_contains_the_written_text) {
    for (const std::string before : {"missing", "1"}) {
        if (before != "missing") edit(before);
        const ManagedFile file = *ManagedFile::read(path);
        ASSERT_TRUE(file.write("2", getegid(), {}));
        edit("3");
        EXPECT_FALSE(file.restore("2", getegid(), {}));
        EXPECT_EQ(contents(), "3");
        edit("2");
        EXPECT_TRUE(file.restore("2", getegid(), {}));
        EXPECT_EQ(contents(), before);
    }
}

TEST_F(ManagedFileTest, moves_an_earlier_copy_only_after_the_new_one_is_written) {
    const std::string copy = path + ".before";
    edit("2");
    ASSERT_TRUE(runtime::write_file(copy, "1"));
    const ManagedFile file = *ManagedFile::read(path);
    std::filesystem::create_directories(copy + ".new/obstacle");
    EXPECT_FALSE(file.keep_copy({.timeout = {}}));
    EXPECT_EQ(*runtime::read_file(copy, 100), "1");
    std::filesystem::remove_all(copy + ".new");
    EXPECT_TRUE(file.keep_copy({}));
    EXPECT_EQ(*runtime::read_file(copy, 100), "2");
    EXPECT_EQ(*runtime::read_file(copy + ".1", 100), "1");
}

}  // namespace
}  // namespace scrimp::app
