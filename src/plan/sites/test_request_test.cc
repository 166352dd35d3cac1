#include "plan/sites/test_request.h"

#include <gtest/gtest.h>

namespace scrimp::plan {
namespace {

TEST(TestRequest, names_a_host_within_a_wildcard_and_passes_below_status_500) {
    const service::Check request = test_request(8443, true, "*.shop.example", "/cart");
    EXPECT_EQ(request.host, "any.shop.example");
    EXPECT_EQ(request.path, "/cart");
    EXPECT_EQ(request.statuses, (std::vector<service::StatusRange>{{100, 499}}));
}

}  // namespace
}  // namespace scrimp::plan
