#include "text/key_spec.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(KeySpec, is_secret_and_needs_a_restart_unless_its_row_says_otherwise) {
    constexpr KeySpec key{.name = "token"};
    EXPECT_EQ(key.shown, Shown::Nothing);
    EXPECT_FALSE(key.is_live);
}

}  // namespace
}  // namespace scrimp
