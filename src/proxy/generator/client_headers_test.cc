#include "proxy/generator/defaults.h"

#include <algorithm>

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

TEST(ClientHeaders, are_known_by_every_spelling_that_a_program_may_take_for_them) {
    auto spellings = spellings_of("X-Real-IP");
    std::ranges::sort(spellings);
    EXPECT_EQ(spellings,
              (std::vector<std::string>{"X-Real-IP", "X-Real_IP", "X_Real-IP", "X_Real_IP"}));
    EXPECT_EQ(spellings_of("a" + std::string(62, '-') + "z").size(), 2U);
    EXPECT_EQ(spellings_of("Proxy"), std::vector<std::string>{"Proxy"});
}

}  // namespace
}  // namespace scrimp::proxy
