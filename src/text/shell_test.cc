#include "text/shell.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(ShellQuoted, is_read_back_by_bash_and_safe_to_print) {
    EXPECT_EQ(shell_quoted("a.x/b=1"), "a.x/b=1");
    EXPECT_EQ(shell_quoted(""), "''");
    EXPECT_EQ(shell_quoted("it's $x"), R"('it'\''s $x')");
    EXPECT_EQ(shell_quoted("münchen.x"), "'münchen.x'");
    EXPECT_EQ(shell_quoted("a\x1b"), R"('a'$'\x1b''')");
}

}  // namespace
}  // namespace scrimp
