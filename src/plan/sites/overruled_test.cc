#include "plan/sites/overruled.h"

#include <array>
#include <utility>

#include <gtest/gtest.h>

namespace scrimp::plan {
namespace {

TEST(Overruled, names_the_cause_and_its_fix) {
    const std::array<std::pair<service::OverruledOption, std::string>, 4> rows = {{
        {{"", "allow", {"b1", "b2"}}, "allow of shop.example is not the same on b1"},
        {{"/api", "read-timeout", {}},
         "the 'applications' setting on lb1 overrides read-timeout of shop.example/api"},
        {{"", "allow", {}}, "run `scrimplb release shop.example/` on lb1"},
        {{"/admin", "basic-auth", {}}, "run `scrimplb release shop.example/admin` on lb1"},
    }};
    for (const auto& [option, expected] : rows) {
        const std::string text = overruled_text(option, "shop.example", "lb1");
        EXPECT_NE(text.find(expected), std::string::npos) << text;
    }
}

}  // namespace
}  // namespace scrimp::plan
