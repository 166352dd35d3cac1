#include "plan/containers/rule.h"

#include <gtest/gtest.h>

namespace scrimp::plan {
namespace {

std::string places(std::string_view rule) {
    const auto parsed = parse_rule(rule);
    if (!parsed) return parsed.error().message;
    std::string text;
    for (const auto& [host, path] : *parsed)
        text.append(text.empty() ? "" : " ").append(host).append(path);
    return text;
}

TEST(TraefikRule, binds_and_before_or) {
    EXPECT_EQ(places("Host(`a`) || Host(`B`) && PathPrefix(`/X`)"), "a b/X");
    EXPECT_EQ(places("(Host(`a`)||Host(\"b\"))&&PathPrefix(`/x`, `/`)"), "a a/x b b/x");
    EXPECT_EQ(places(" 'Host( `a` )' "), "a");
}

TEST(TraefikRule, refuses_what_would_reach_more_than_it_says) {
    EXPECT_EQ(places("Host(`a`) || PathPrefix(`/x`)"),
              "matches any host; add a Host with && to each path");
    EXPECT_EQ(places("Host(`a`) && ClientIP(`10.0.0.0/8`)"),
              "has 'ClientIP', and only Host and PathPrefix are understood");
    EXPECT_EQ(places("Host(``)"), "has an empty Host; is a variable not set?");
    EXPECT_EQ(places("Host(`a`) & PathPrefix(`/x`)"),
              "cannot be read from '& PathPrefix(`/x`)' on");
    EXPECT_EQ(places("Host(`a`"), "ends too early");
    EXPECT_EQ(places(std::string(1000, '(')), "has too many parentheses");
}

}  // namespace
}  // namespace scrimp::plan
