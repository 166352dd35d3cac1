#include "app/balancer/long_lived.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

class LongLivedConnections : public testing::Test {
  protected:
    using Traffic = service::TargetTraffic;

    /// `sent` and `received` are the seconds since the last data in each direction.
    static runtime::OutgoingConnection connection(int sent, int received,
                                                  std::uint64_t bytes = 500) {
        return {.has_keepalive = false,
                .bytes_received = bytes,
                .since_sent = std::chrono::seconds{sent},
                .since_received = std::chrono::seconds{received},
                .since_acknowledged = std::chrono::seconds{std::min(sent, received)}};
    }
    static bool closes(const runtime::OutgoingConnection& each, SweptTraffic swept, int seconds) {
        swept.since_lockout = std::chrono::seconds{seconds};
        return is_long_lived(each, swept);
    }

    const SweptTraffic nginx_{.is_marked = true, .is_retired = true};
    const SweptTraffic haproxy_{.is_retired = true};
    const SweptTraffic caddy_{};
};

TEST_F(LongLivedConnections, tcp_and_marked_connections_close_at_once_and_grpc_calls_later) {
    auto marked = connection(0, 0);
    marked.has_keepalive = true;
    EXPECT_TRUE(closes(marked, nginx_, 0));
    EXPECT_FALSE(closes(marked, caddy_, 0));
    EXPECT_TRUE(closes(connection(0, 0, 0), {.traffic = Traffic::Tcp}, 0));
    EXPECT_FALSE(closes(connection(0, 0), {.traffic = Traffic::Grpc}, 7));
    EXPECT_TRUE(closes(connection(0, 0), {.traffic = Traffic::Grpc}, 8));
}

TEST_F(LongLivedConnections, slow_requests_uploads_and_downloads_are_never_closed) {
    auto slow_client = connection(100, 20);
    slow_client.has_unread_data = true;
    for (const SweptTraffic& proxy : {nginx_, haproxy_, caddy_}) {
        EXPECT_FALSE(closes(connection(100, 100, 0), proxy, 90));
        EXPECT_FALSE(closes(connection(100, 101), proxy, 90)) << "on a reused connection";
        EXPECT_FALSE(closes(connection(0, 100), proxy, 90));
        EXPECT_FALSE(closes(connection(100, 0, 50'000'000), proxy, 90));
        EXPECT_FALSE(closes(slow_client, proxy, 90));
    }
}

TEST_F(LongLivedConnections, unmarked_streams_are_recognized_by_their_traffic) {
    for (const SweptTraffic& proxy : {haproxy_, caddy_}) {
        for (const auto& stream : {connection(30, 20), connection(1, 1), connection(9, 1)}) {
            EXPECT_FALSE(closes(stream, proxy, 7));
            EXPECT_TRUE(closes(stream, proxy, 8));
            EXPECT_FALSE(closes(stream, nginx_, 59));
            EXPECT_TRUE(closes(stream, nginx_, 60));
        }
        EXPECT_FALSE(closes(connection(100, 1, 500'000), proxy, 59));
        EXPECT_TRUE(closes(connection(100, 1, 500'000), proxy, 60));
    }
}

TEST_F(LongLivedConnections, a_connection_that_may_be_reused_is_spared_while_a_request_waits) {
    EXPECT_TRUE(closes(connection(0, 1), haproxy_, 8));
    EXPECT_FALSE(closes(connection(0, 1), caddy_, 59));
    EXPECT_TRUE(closes(connection(0, 1), caddy_, 60));
}

TEST_F(LongLivedConnections, an_acknowledgement_decides_if_both_sides_have_sent_in_the_same_tick) {
    auto both = connection(20, 20);
    EXPECT_TRUE(closes(both, caddy_, 10));
    both.since_acknowledged -= std::chrono::milliseconds{40};
    EXPECT_FALSE(closes(both, caddy_, 10)) << "the request is waiting";
    both.since_acknowledged = std::chrono::seconds{5};
    EXPECT_TRUE(closes(both, caddy_, 10)) << "after a keepalive probe";
}

TEST_F(LongLivedConnections, an_unmarked_unix_connection_is_judged_by_its_age) {
    EXPECT_FALSE(closes({}, {.is_unix = true}, 59));
    EXPECT_TRUE(closes({}, {.is_unix = true}, 60));
    EXPECT_FALSE(closes({}, {.is_unix = true, .is_marked = true}, 60));
}

}  // namespace
}  // namespace scrimp::app
