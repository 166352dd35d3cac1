#include "app/balancer/hung_upstreams.h"

#include <gtest/gtest.h>

#include <vector>

#include "runtime/loop/loop_test.h"

namespace scrimp::app {
namespace {

TEST(HungUpstreams, are_given_up_only_when_no_connection_makes_progress) {
    const Endpoint upstream = *parse_endpoint("10.0.0.2:8080");
    // A response arrives, and a request ends. After the silence, one retry hangs too.
    const std::vector<runtime::ConnectionCounts> samples = {{3, 0, 100}, {3, 0, 200}, {2, 0, 200},
                                                            {2, 0, 200}, {1, 0, 0},   {1, 0, 0}};
    boost::asio::io_context loop;
    std::size_t sampled = 0;
    std::vector<std::size_t> found_after;
    HungUpstreams hung(
        loop, [&](const Endpoint&) { return samples.at(sampled++); },
        [&](const Endpoint&) { found_after.push_back(sampled); }, std::chrono::milliseconds{1});
    hung.set_suspects({{upstream, Instant()}});
    ASSERT_TRUE(runtime::run_until(loop, [&] { return found_after.size() == 2; }));
    hung.set_suspects({{upstream, Instant()}});
    EXPECT_EQ(found_after, (std::vector<std::size_t>{4, 6}));
}

}  // namespace
}  // namespace scrimp::app
