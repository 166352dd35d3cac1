#include "admin/views/tar_archive.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

TEST(Archive, is_made_of_blocks_with_a_sum) {
    const std::vector<ArchivedFile> files = {{"d/a.txt", "hello\n"},
                                             {"d/b", std::string(512, 'x')}};
    const std::string archive = tar_archive(files, 1795457551);
    EXPECT_EQ(archive.size(), 512u * (2 + 2 + 2));
    EXPECT_EQ(archive.substr(0, 8), std::string("d/a.txt\0", 8));
    EXPECT_EQ(archive.substr(100, 8), std::string("0000600\0", 8));
    EXPECT_EQ(archive.substr(124, 12), std::string("00000000006\0", 12));
    EXPECT_EQ(archive.substr(257, 8), std::string("ustar\00000", 8));
    EXPECT_EQ(archive.substr(512, 6), "hello\n");
    const std::string packed = gzipped(archive);
    EXPECT_EQ(packed.substr(0, 2), "\x1f\x8b");
    EXPECT_LT(packed.size(), archive.size() / 4);
}

}  // namespace
}  // namespace scrimp::admin
