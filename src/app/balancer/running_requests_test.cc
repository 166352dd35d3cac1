#include "app/balancer/running_requests.h"

#include <gtest/gtest.h>

#include <vector>

namespace scrimp::app {
namespace {

using namespace std::chrono_literals;

runtime::OutgoingConnection backend_connection(Duration since_sent, Duration since_received,
                                               bool has_keepalive = false) {
    return {.has_keepalive = has_keepalive,
            .bytes_received = 100,
            .since_sent = since_sent,
            .since_received = since_received};
}

BackendActivity activity_of(const std::vector<runtime::OutgoingConnection>& connections) {
    BackendActivity activity;
    for (const auto& each : connections) activity.add(each, /*is_marked=*/true);
    return activity;
}

TEST(BackendActivity, is_busy_unless_all_connections_are_idle) {
    EXPECT_FALSE(activity_of({backend_connection(500ms, 400ms)}).is_busy());
    EXPECT_TRUE(activity_of({backend_connection(400ms, 500ms)}).is_busy()) << "a waiting request";
    EXPECT_TRUE(activity_of({backend_connection(5s, 0s)}).is_busy()) << "a streamed response";
    EXPECT_TRUE(activity_of({backend_connection(5ms, 0s, true)}).is_busy()) << "a WebSocket";
}

TEST(BackendActivity, stalls_only_if_a_request_waits_and_the_backend_is_silent) {
    const auto waiting = backend_connection(12s, 13s);
    EXPECT_TRUE(activity_of({waiting}).has_stalled());
    EXPECT_TRUE(activity_of({waiting, backend_connection(1s, 1s, true)}).has_stalled());
    EXPECT_FALSE(activity_of({waiting, backend_connection(1s, 1s)}).has_stalled());
    EXPECT_FALSE(activity_of({backend_connection(9s, 13s)}).has_stalled());
    EXPECT_FALSE(activity_of({backend_connection(13s, 12s)}).has_stalled()) << "a quiet stream";
    EXPECT_FALSE(activity_of({backend_connection(12s, 13s, true)}).has_stalled()) << "a WebSocket";
    EXPECT_FALSE(activity_of({backend_connection(1min, 1min)}).has_stalled()) << "already reported";
}

}  // namespace
}  // namespace scrimp::app
