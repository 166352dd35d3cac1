#include "service/upstreams/request_queue.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

class RequestQueueTest : public testing::Test {
  protected:
    using Ends = std::vector<SlotDecision>;
    using enum SlotDecision::Verdict;
    static SlotDecision released(std::uint64_t id) { return {HoldId{id}, Granted}; }
    static SlotDecision tried(std::uint64_t id) { return {HoldId{id}, Trial}; }
    static SlotDecision rejected(std::uint64_t id) { return {HoldId{id}, Rejected}; }
    /// Even requests come from another worker than odd ones.
    static SlotRequest slot(std::uint32_t id) { return {id % 2, std::to_string(id), "shop", 2}; }

    void request(std::initializer_list<std::uint32_t> ids, bool may_be_unreported = false) {
        for (const std::uint32_t id : ids)
            queue.handle_request(now, HoldId{id}, slot(id), 2, may_be_unreported);
    }
    void end(std::uint32_t id, bool was_accepted = true) {
        queue.handle_ended(now, slot(id), was_accepted);
    }
    Ends run(Duration time = 0s) {
        const Instant last = now + time;
        while (queue.next_deadline() <= last) {
            now = queue.next_deadline();
            for (const std::string& site : queue.sites_to_check(now))
                queue.handle_connections(now, site, connections);
            queue.handle_deadline(now);
        }
        now = last;
        Ends ends;
        while (const auto action = queue.poll_action()) ends.push_back(*action);
        return ends;
    }

    Instant now = Instant{} + 1h;
    RequestQueue queue;
    std::size_t connections = 2;
};

TEST_F(RequestQueueTest, releases_requests_in_order_and_rejects_those_beyond_the_queue) {
    request({1, 2, 3, 4, 5});
    EXPECT_EQ(run(9s), (Ends{released(1), released(2), rejected(5)}));
    queue.handle_request(now, HoldId{6}, {0, "6", "blog", 1}, 0);
    end(2);
    EXPECT_EQ(run(), (Ends{released(6), released(3)}));
    end(1);
    EXPECT_EQ(run(1h), Ends{released(4)});
    EXPECT_EQ(queue.waiting(), 0U);
}

TEST_F(RequestQueueTest, frees_slots_without_connections_only_if_the_proxy_accepts_a_trial) {
    connections = 0;
    request({1, 2, 3});
    run();
    EXPECT_EQ(run(slot_check_interval), Ends{tried(3)});
    end(3, false);
    request({4});
    EXPECT_EQ(run(slot_check_interval - 1ms), Ends{});
    EXPECT_EQ(run(1ms), Ends{tried(4)});
    end(4);
    request({5, 6});
    EXPECT_EQ(run(), (Ends{released(5), released(6)}));
}

TEST_F(RequestQueueTest, keeps_the_slot_of_a_slow_request_after_a_trial) {
    request({1, 2, 3, 4});
    run();
    connections = 1;
    EXPECT_EQ(run(slot_check_interval), Ends{tried(3)});
    connections = 2;
    EXPECT_EQ(run(1min), Ends{});
    request({5});
    end(3);
    EXPECT_EQ(run(), Ends{released(4)});
}

TEST_F(RequestQueueTest, lets_requests_wait_for_up_to_an_hour_while_the_queue_moves) {
    for (std::uint32_t id = 1; id <= 17; ++id) queue.handle_request(now, HoldId{id}, slot(id), 20);
    run();
    for (std::uint32_t id = 1; id <= 14; ++id) {
        EXPECT_EQ(run(4min), Ends{});
        end(id);
        EXPECT_EQ(run(), Ends{released(id + 2)});
    }
    EXPECT_EQ(run(4min), Ends{rejected(17)});
}

TEST_F(RequestQueueTest, leaves_the_decision_to_the_proxy_if_no_request_ends) {
    request({1, 2, 3, 4});
    run();
    EXPECT_EQ(run(queue_stall_timeout - 1ms), Ends{});
    EXPECT_EQ(run(1ms), (Ends{tried(3), tried(4)}));
    EXPECT_EQ(queue.waiting(), 0U);
}

TEST_F(RequestQueueTest, tells_a_request_that_may_not_wait_whether_there_is_room) {
    for (std::uint32_t id = 1; id <= 4; ++id)
        queue.handle_request(now, HoldId{id}, {0, std::to_string(id), "shop", 2, false}, id % 2);
    EXPECT_EQ(run(), (Ends{released(1), released(2), {HoldId{3}, Busy}, rejected(4)}));
    EXPECT_EQ(queue.waiting(), 0U);
}

TEST_F(RequestQueueTest, makes_room_for_other_sites_in_the_longest_queue) {
    request({1, 2, 3, 4});
    for (const std::uint32_t id : {5U, 6U})
        queue.handle_request(now, HoldId{id}, {0, std::to_string(id), "blog", 1}, 2);
    run();
    queue.shorten_longest_queue(1);
    queue.shorten_longest_queue(1);
    EXPECT_EQ(run(), Ends{rejected(4)});
}

TEST_F(RequestQueueTest, gives_no_slot_to_a_visitor_who_has_left) {
    end(1);
    request({1, 2, 3, 4, 5});
    end(4);
    end(2);
    EXPECT_EQ(run(), (Ends{rejected(1), released(2), released(3), rejected(4), released(5)}));
}

TEST_F(RequestQueueTest, frees_the_slots_of_a_crashed_worker) {
    request({1, 2, 3, 4});
    run();
    EXPECT_FALSE(queue.handle_exit(now, 7));
    EXPECT_TRUE(queue.handle_exit(now, 1));
    EXPECT_EQ(run(), (Ends{rejected(3), released(4)}));
}

TEST_F(RequestQueueTest, frees_a_slot_whose_end_may_not_be_reported) {
    request({1}, true);
    request({2, 3, 4});
    run();
    EXPECT_EQ(run(unreported_slot_time), Ends{released(3)});
    EXPECT_EQ(run(unreported_slot_time), Ends{});
}

}  // namespace
}  // namespace scrimp::service
