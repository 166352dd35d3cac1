#include "app/balancer/stale_connections.h"

#include <string>

#include <gtest/gtest.h>

#include "service/queries/list_fixture_test.h"

namespace scrimp::app {
namespace {

using namespace std::chrono_literals;

/// Counts how often the connections to each endpoint are closed.
class DestroyConnectionsTest : public testing::Test {
  protected:
    [[nodiscard]] static service::RoutingTable table(std::uint64_t revision,
                                                     const std::vector<Endpoint>& upstreams) {
        service::Route route{service::make_applications("shop", 1).front(), {}};
        for (const Endpoint& each : upstreams) route.upstreams.push_back({"b", each});
        return {.revision = revision, .routes = {route}};
    }
    /// The proxy gets the table, and serves it.
    void serve(std::uint64_t revision, const std::vector<Endpoint>& upstreams) {
        stale.handle_table(table(revision, upstreams));
        stale.handle_served(revision);
    }

    const Endpoint a = *parse_endpoint("10.0.0.1:80");
    const Endpoint b = *parse_endpoint("10.0.0.2:80");
    boost::asio::io_context loop;
    std::map<Endpoint, int> severed;
    service::RoutingTable current = table(7, {a, b});
    StaleConnections stale{loop,
                           [this](const Endpoint& endpoint, const auto& done) {
                               ++severed[endpoint];
                               done(std::size_t{0});
                           },
                           [this]() -> const service::RoutingTable& { return current; }};
};

TEST_F(DestroyConnectionsTest, waits_until_the_proxy_serves_without_the_silent_one) {
    stale.handle_silent(a, 7);
    serve(7, {a, b});
    EXPECT_TRUE(severed.empty());
    serve(8, {b});
    EXPECT_EQ(severed[a], 1);
    loop.run_for(second_disconnect_delay + 200ms);
    EXPECT_EQ(severed[a], 2);
    EXPECT_EQ(severed[b], 0);
}

TEST_F(DestroyConnectionsTest, keeps_connections_to_the_last_remaining_upstream) {
    stale.handle_silent(a, 7);
    serve(8, {a});
    // Handed over already and not served yet: the proxy still has the one before.
    stale.handle_table(table(9, {b}));
    stale.handle_served(8);
    EXPECT_TRUE(severed.empty());
    stale.handle_served(9);
    EXPECT_EQ(severed[a], 1);
}

TEST_F(DestroyConnectionsTest, disconnects_a_kept_upstream_if_another_one_responds) {
    stale.handle_kept(a);
    EXPECT_TRUE(severed.empty());
    loop.run_for(kept_disconnect_delay + 200ms);
    EXPECT_EQ(severed, (std::map<Endpoint, int>{{a, 1}}));
}

TEST_F(DestroyConnectionsTest, keeps_all_connections_if_all_upstreams_are_silent) {
    stale.handle_kept(a);
    stale.handle_kept(b);
    serve(8, {a, b});
    loop.run_for(kept_disconnect_delay + 200ms);
    EXPECT_TRUE(severed.empty());
}

TEST_F(DestroyConnectionsTest, forgets_who_is_back) {
    stale.handle_silent(a, 7);
    stale.handle_back(a);
    serve(8, {b});
    EXPECT_TRUE(severed.empty());
}

TEST_F(DestroyConnectionsTest, keeps_the_moment_of_a_second_time_whatever_is_served_meanwhile) {
    stale.handle_silent(a, 7);
    serve(8, {b});
    loop.run_for(second_disconnect_delay * 3 / 5);
    stale.handle_silent(b, 8);
    serve(9, {});
    loop.restart();
    loop.run_for(second_disconnect_delay * 3 / 5);
    EXPECT_EQ(severed[a], 2);
    EXPECT_EQ(severed[b], 1);
}

}  // namespace
}  // namespace scrimp::app
