// What clang precompiles for the tests, in addition to precompiled.h.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "precompiled.h"

namespace scrimp::precompiled {

template <class Left, class Right = Left>
void use_comparison(const Left& left, const Right& right) {
    EXPECT_EQ(left, right) << "" << std::string() << std::string_view() << 0 << std::size_t{0};
    EXPECT_NE(left, right);
}

inline void use_test_templates() {
    (void)&use_comparison<bool>;
    (void)&use_comparison<int>;
    (void)&use_comparison<std::size_t>;
    (void)&use_comparison<std::size_t, unsigned>;
    (void)&use_comparison<std::string>;
    (void)&use_comparison<std::string_view>;
    (void)&use_comparison<std::optional<std::string>>;
    (void)&use_comparison<std::vector<std::string>>;
    (void)&use_comparison<Duration>;
    (void)&use_comparison<Instant>;
    (void)&use_comparison<Json>;
    (void)&use_comparison<Json, int>;
    EXPECT_EQ(Json::parse(std::string()), "");
    EXPECT_EQ(Json::parse(""), true);
}

}  // namespace scrimp::precompiled
