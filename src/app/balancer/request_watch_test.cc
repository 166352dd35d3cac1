#include "app/balancer/request_watch.h"

#include <algorithm>
#include <functional>
#include <optional>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using namespace std::chrono_literals;

/// One connection, which has sent a request a second before the drain.
class RequestWatchTest : public testing::Test {
  protected:
    using Traffic = service::TargetTraffic;
    static constexpr RequestCounts running{.running = 1};
    static constexpr RequestCounts undecided{.undecided = 1};
    static constexpr RequestCounts stream{.streams = 1};

    void send() {
        pass(10ms);
        ++connection.segments_sent;
        connection.since_sent = connection.since_acknowledged = {};
    }
    void receive(std::uint64_t bytes) {
        pass(10ms);
        connection.bytes_received += bytes;
        connection.since_received = connection.since_acknowledged = {};
    }
    /// Calls `traffic` before each round, and returns the counts of the last round.
    RequestCounts run(Duration time, const std::function<void()>& traffic = [] {}) {
        if (!watch) watch.emplace(now, target, has_marks);
        RequestCounts counts;
        for (const Instant end = now + time; now < end; pass(200ms)) {
            traffic();
            counts = watch->count(now, {&connection, 1});
        }
        return counts;
    }
    void pass(Duration time) {
        now += time;
        connection.since_sent += time;
        connection.since_received += time;
        connection.since_acknowledged += time;
    }

    Instant now = Instant{} + 1h;
    service::DrainedTarget target{"10.0.0.1:8080", Traffic::Http};
    bool has_marks = false;
    runtime::OutgoingConnection connection{.inode = 7,
                                           .has_keepalive = false,
                                           .since_sent = 1s,
                                           .since_received = 1s,
                                           .since_acknowledged = 1s,
                                           .segments_sent = 1};
    std::optional<RequestWatch> watch;
};

TEST_F(RequestWatchTest, a_request_runs_until_its_response_however_long_that_takes) {
    EXPECT_EQ(run(1h), running);
    connection.has_server_closed = true;
    EXPECT_EQ(run(1s), RequestCounts{});
}

TEST_F(RequestWatchTest, so_does_one_that_follows_an_earlier_response_within_a_tick) {
    receive(500);
    send();
    connection.since_received = {};
    pass(40ms);
    connection.since_acknowledged = {};
    EXPECT_EQ(run(1min), running);
}

TEST_F(RequestWatchTest, an_upload_runs_even_after_a_late_100_continue) {
    run(5s);
    receive(25);
    EXPECT_EQ(run(1min, [this] { send(); }), running);
}

TEST_F(RequestWatchTest, a_session_ticket_is_not_a_response) {
    target.traffic = Traffic::Https;
    connection.since_sent = {};
    receive(500);
    EXPECT_EQ(run(1min), running);
    EXPECT_EQ(run(1s, [this] { receive(20); }), stream);
}

TEST_F(RequestWatchTest, a_download_runs_if_it_is_fast_or_waits_for_its_client) {
    EXPECT_EQ(run(20s, [this] { receive(5000); }), running);
    connection.has_unread_data = true;
    EXPECT_EQ(run(1h), running);
}

TEST_F(RequestWatchTest, a_mark_is_remembered_while_the_kernel_hides_it) {
    has_marks = true;
    receive(200);
    connection.has_keepalive = true;
    EXPECT_EQ(run(200ms), stream);
    connection.has_keepalive.reset();
    EXPECT_EQ(run(1s, [this] { send(); }), stream);
}

TEST_F(RequestWatchTest, a_slow_response_without_a_mark_stays_undecided) {
    has_marks = true;
    EXPECT_EQ(run(1min, [this] { receive(20); }), undecided);
}

TEST_F(RequestWatchTest, without_marks_a_slow_response_becomes_a_stream) {
    connection.has_keepalive = true;  // Caddy uses it for all connections.
    EXPECT_EQ(run(9s, [this] { receive(20); }), undecided);
    EXPECT_EQ(run(2s, [this] { receive(20); }), stream);
}

TEST_F(RequestWatchTest, without_marks_a_ping_and_its_reply_show_a_websocket) {
    receive(200);
    send();
    EXPECT_EQ(run(20s), running);
    receive(2);
    send();
    EXPECT_EQ(run(1s), stream);
}

TEST_F(RequestWatchTest, the_next_request_of_a_queue_is_not_a_websocket) {
    target.has_queue = true;
    run(20s);
    receive(200);
    send();
    EXPECT_EQ(run(1min), running);
}

TEST_F(RequestWatchTest, at_a_shared_target_only_the_request_from_before_the_drain_counts) {
    target.is_shared = true;
    EXPECT_EQ(run(20s), running);
    receive(200);
    send();
    EXPECT_EQ(run(1s), RequestCounts{});
    ++connection.inode;
    EXPECT_EQ(run(1s), RequestCounts{});
}

TEST_F(RequestWatchTest, a_tcp_connection_is_undecided_until_it_is_idle) {
    target.traffic = Traffic::Tcp;
    EXPECT_EQ(run(1min), undecided);
    receive(200);
    EXPECT_EQ(run(9s), undecided);
    EXPECT_EQ(run(2s), stream);
}

TEST_F(RequestWatchTest, a_connection_to_a_unix_socket_runs_unless_it_is_marked) {
    target.address = "/run/shop.sock";
    connection = {.inode = 7};
    EXPECT_EQ(run(1min), running);
    watch.value().handle_mark(7);
    EXPECT_EQ(run(1s), stream);
}

}  // namespace
}  // namespace scrimp::app
