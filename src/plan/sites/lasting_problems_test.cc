#include "plan/sites/lasting_problems.h"

#include <gtest/gtest.h>

#include "problems/catalogue.h"

namespace scrimp::plan {
namespace {

TEST(LastingProblems, end_the_wait_for_a_site) {
    for (const char* const code : {"ip-forwarding-off", "port-in-use", "proxy-rejects-site"}) {
        EXPECT_TRUE(is_lasting({&problems::kind_with_code(code)})) << code;
    }
}

TEST(LastingProblems, exclude_those_that_may_pass_while_a_site_starts) {
    EXPECT_FALSE(is_lasting({}));
    for (const char* const code : {"app-not-listening", "app-starting", "app-timeout",
                                   "change-pending", "no-balancer", "unclassified"}) {
        EXPECT_FALSE(is_lasting({&problems::kind_with_code(code)})) << code;
    }
}

TEST(LastingProblems, only_a_slow_or_absent_balancer_delays_a_delivery) {
    for (const char* const code : {"change-pending", "balancer-silent"}) {
        EXPECT_TRUE(is_delivery_delay(problems::kind_with_code(code))) << code;
    }
    for (const char* const code : {"", "site-rejected", "site-not-allowed", "proxy-rejects-site",
                                   "config-pinned", "change-not-stored"}) {
        EXPECT_FALSE(is_delivery_delay(problems::kind_with_code(code))) << code;
    }
}

}  // namespace
}  // namespace scrimp::plan
