#include "plan/sites/switch_drain.h"

#include <gtest/gtest.h>

#include "plan/sites/machine_test.h"

namespace scrimp::plan {
namespace {

class SwitchDrainTest : public testing::Test {
  protected:
    using Kind = DrainVerdict::Kind;
    static constexpr const char* blue = "10.0.0.2:8080";
    static constexpr const char* green = "10.0.0.2:8081";

    static ConnectionsReport switched(const char* balancer, std::size_t connections) {
        return {.balancer = balancer, .upstreams = {green}, .endpoints = {{blue, connections}}};
    }
    void begin(std::vector<ConnectionsReport> before) {
        drain_.emplace(Instant(), std::chrono::seconds{30}, "port 8080",
                       ConnectionsReports{std::move(before)});
    }
    Kind at(int second, std::vector<ConnectionsReport> reports, Result<std::size_t> socket = 0) {
        const DrainVerdict verdict =
            drain_->handle_round(Instant() + std::chrono::seconds{second},
                                 {ConnectionsReports{std::move(reports)}, std::move(socket)});
        text_ = verdict.text;
        return verdict.kind;
    }
    void SetUp() override { begin({{"lb1", "", {blue}}, {"lb2", "", {blue}}}); }

    std::optional<SwitchDrain> drain_;
    std::string text_;
};

TEST_F(SwitchDrainTest, ends_after_a_quiet_period_on_all_balancers) {
    EXPECT_EQ(drain_->endpoints(), std::set<std::string>{blue});
    EXPECT_EQ(at(0, {switched("lb1", 0), switched("lb2", 0)}), Kind::Waiting);
    EXPECT_EQ(at(5, {switched("lb1", 1), switched("lb2", 2)}), Kind::Waiting);
    EXPECT_EQ(text_, "port 8080 still has 3 open connections");
    EXPECT_EQ(at(5, {switched("lb1", 0), switched("lb2", 0)}), Kind::Waiting);
    EXPECT_EQ(at(6, {switched("lb1", 0), switched("lb2", 0)}), Kind::Drained);
}

TEST_F(SwitchDrainTest, waits_longer_but_not_forever_for_old_workers) {
    ConnectionsReport reloaded = switched("lb2", 0);
    reloaded.has_old_workers = true;
    EXPECT_EQ(at(9, {switched("lb1", 0), reloaded}), Kind::Waiting);
    EXPECT_EQ(at(10, {switched("lb1", 0), reloaded}), Kind::Drained);
}

TEST_F(SwitchDrainTest, completes_the_quiet_period_after_the_timeout) {
    ConnectionsReport reloaded = switched("lb2", 0);
    reloaded.has_old_workers = true;
    EXPECT_EQ(at(29, {switched("lb1", 1), reloaded}), Kind::Waiting);
    EXPECT_EQ(at(30, {switched("lb1", 0), reloaded}), Kind::Waiting);
    EXPECT_EQ(at(39, {switched("lb1", 0), reloaded}), Kind::Drained);
}

TEST_F(SwitchDrainTest, reports_connections_that_outlast_the_timeout) {
    EXPECT_EQ(at(30, {switched("lb1", 0), switched("lb2", 1)}), Kind::Unconfirmed);
    EXPECT_EQ(at(30, {switched("lb1", 0), switched("lb2", 0)}, 1), Kind::Unconfirmed);
}

TEST_F(SwitchDrainTest, never_takes_a_missing_count_for_zero) {
    EXPECT_EQ(at(5, {switched("lb1", 0), {"lb2", "it does not respond"}}), Kind::Waiting);
    EXPECT_EQ(at(30, {switched("lb1", 0)}), Kind::Unconfirmed);
    EXPECT_EQ(at(30, {switched("lb1", 0), switched("lb2", 0), switched("lb3", 0)}),
              Kind::Unconfirmed);
    EXPECT_EQ(at(30, {switched("lb1", 0), switched("lb2", 0)}, fail("no sock_diag")),
              Kind::Unconfirmed);
}

TEST_F(SwitchDrainTest, does_not_wait_for_an_older_balancer_but_names_it) {
    const ConnectionsReport older{"lb2", "it runs an older version"};
    begin({{"lb1", "", {blue}}, older});
    EXPECT_EQ(at(2, {switched("lb1", 1), older}), Kind::Waiting);
    EXPECT_EQ(at(3, {switched("lb1", 0), older}), Kind::Unconfirmed);
    EXPECT_NE(text_.find("lb2 cannot count"), std::string::npos) << text_;
}

TEST_F(SwitchDrainTest, keeps_a_target_that_is_still_routed) {
    ConnectionsReport shared = switched("lb2", 0);
    shared.endpoints[0].applications = {"wiki"};
    EXPECT_EQ(at(5, {switched("lb1", 0), shared}), Kind::StillUsed);
    EXPECT_EQ(at(5, {{"lb1", "", {blue}, {{blue, 0, {"shop"}}}}}), Kind::StillUsed);
}

TEST_F(SwitchDrainTest, ignores_other_instances_and_the_addresses_of_other_balancers) {
    const char* const other = "10.0.0.2:9000";
    const char* const local = "127.0.0.1:8080";
    begin({{"lb1", "", {local, other}}, {"lb2", "", {other}}});
    EXPECT_EQ(at(5, {{"lb1", "", {green, other}, {{local, 0}, {other, 4, {"shop"}}}},
                     {"lb2", "", {green, other}, {{local, 7, {"wiki"}}, {other, 4, {"shop"}}}}}),
              Kind::Drained);
}

TEST(ConnectionsReports, probe_only_the_address_of_the_member_that_asks_or_an_allowed_device) {
    const auto applications = tests::applications_of(
        {"{'name':'shop','domains':['a.x'],'application-port':80}",
         "{'name':'nas','domains':['b.x'],'application-port':80,'application-host':'10.0.0.7'}"});
    const std::vector<service::UpstreamStatus> statuses{
        {&applications.front(), &applications.front(), "b1", *parse_ip("10.0.0.2", 80)},
        {&applications.back(), &applications.back(), "b1", *parse_ip("10.0.0.7", 80)}};
    EXPECT_EQ(probed_endpoint(statuses, "b1", {"shop", {}, 81}), *parse_ip("10.0.0.2", 81));
    EXPECT_FALSE(probed_endpoint(statuses, "b1", {"nas", {}, 81}));
    EXPECT_FALSE(probed_endpoint(statuses, "b2", {"shop", {}, 81}));
    const service::RoutingPolicy policy{.device_networks = {*parse_network("10.0.0.0/24")}};
    const auto device = [&](const char* member, const char* address) {
        return probed_endpoint(statuses, member, {"nas", {}, 0, address}, policy);
    };
    EXPECT_EQ(device("b1", "10.0.0.8:81"), *parse_ip("10.0.0.8", 81));
    EXPECT_FALSE(device("b1", "10.0.1.8:81"));
    EXPECT_FALSE(device("b2", "10.0.0.8:81"));
    const ConnectionsReport report = report_upstreams(statuses, "b1", {"shop", {"10.0.0.7:80"}});
    EXPECT_EQ(report.upstreams, std::set<std::string>{"10.0.0.2:80"});
    EXPECT_EQ(report.endpoints.at(0).applications, std::set<std::string>{"nas"});
}

TEST_F(SwitchDrainTest, waits_for_requests_but_only_reports_long_lived_connections) {
    ConnectionsReport report = switched("lb2", 3);
    report.endpoints[0].long_lived = 2;
    EXPECT_EQ(at(5, {switched("lb1", 0), report}), Kind::Waiting);
    report.endpoints[0].connections = 2;
    EXPECT_EQ(at(6, {switched("lb1", 0), report}), Kind::Drained);
    EXPECT_NE(text_.find("2 long-lived connections"), std::string::npos) << text_;
}

}  // namespace
}  // namespace scrimp::plan
