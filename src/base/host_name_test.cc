#include "base/host_name.h"

#include <gtest/gtest.h>

#include <string>

namespace scrimp {
namespace {

TEST(HostName, may_have_underscores_and_a_final_dot) {
    for (const char* name : {"lb", "LB-1.example.com", "shop_lb_1", "lb.example.com.", "1.a"}) {
        EXPECT_TRUE(is_host_name(name)) << name;
    }
}

TEST(HostName, is_not_a_mistyped_address) {
    for (const char* text : {"10.0.0.256", "10.0.0.5.", "7", "fd00::7", "lb:9999"}) {
        EXPECT_FALSE(is_host_name(text)) << text;
    }
}

TEST(HostName, has_1_to_253_characters_and_no_space) {
    const std::string label = std::string(63, 'a') + ".";
    EXPECT_TRUE(is_host_name(label + label + label + std::string(61, 'a')));
    EXPECT_FALSE(is_host_name(label + label + label + std::string(62, 'a')));
    for (const char* text : {"", ".", "a b"}) EXPECT_FALSE(is_host_name(text)) << text;
}

TEST(HostName, has_no_empty_or_overlong_label) {
    EXPECT_FALSE(is_host_name(std::string(64, 'a') + ".example"));
    for (const char* text : {".a", "a..b", "a.."}) EXPECT_FALSE(is_host_name(text)) << text;
}

}  // namespace
}  // namespace scrimp
