#include "app/engines/nginx/file_edits.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

TEST(NginxFileEdits, creates_a_missing_file) {
    const ScratchDirectory folder;
    FileEdits edits;
    edits.append(folder.path() / "new.conf", "pcre_jit on;", "it is fast");
    const auto changes = edits.take();
    ASSERT_TRUE(changes && changes->size() == 1);
    EXPECT_TRUE(changes->front().text.ends_with("pcre_jit on; # Added by scrimplb setup.\n"));
}

TEST(NginxFileEdits, fails_instead_of_replacing_a_file_that_cannot_be_read) {
    const ScratchDirectory folder;
    // Even root cannot read these two.
    std::filesystem::create_directory(folder.path() / "folder.conf");
    std::filesystem::create_symlink("loop.conf", folder.path() / "loop.conf");
    for (const char* const name : {"folder.conf", "loop.conf"}) {
        FileEdits edits;
        edits.append(folder.path() / name, "pcre_jit on;", "it is fast");
        edits.append(folder.path() / "new.conf", "pcre_jit on;", "it is fast");
        const auto changes = edits.take();
        ASSERT_FALSE(changes) << name;
        EXPECT_NE(changes.error().message.find(name), std::string::npos);
    }
}

}  // namespace
}  // namespace scrimp::app
