#include "app/backend/balancer_reports.h"

#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "base/unescape.h"
#include "runtime/loop/loop_test.h"
#include "service/queries/list_fixture_test.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {
namespace {

/// The metadata of a balancer that announces `level`.
Bytes metadata_at_level(std::uint64_t level) {
    return service::pack(R"({"type":"load-balancer","scrimplb":)" + std::to_string(level) + "}");
}

/// A backend whose only balancer answers each call with `answer`.
struct ReportedBackend {
    explicit ReportedBackend(const Json& answer, std::uint64_t level = service::balancer_level)
        : calls(loop, "b1", [this, answer](const std::string& balancer, ByteView payload) {
              const service::PeerCall call =
                  service::decode_call(payload).value_or(service::PeerCall{});
              Json body = answer;
              body["delivery"] = struct_json(service::Delivery{});
              calls.handle_call({call.topic, balancer, call.number, true, body});
          }) {
        swim::MemberEvent joined{};
        joined.change = swim::Change::Joined;
        joined.member.profile = std::make_shared<swim::Profile>(
            swim::Profile{.name = "lb", .endpoint = {}, .metadata = metadata_at_level(level)});
        calls.handle_event(joined);
        balancers.handle_event(joined);
        reports.handle_event(joined);
        reports.handle_announced({}, {});
        const service::DeliveryReader read = reports.watch(std::nullopt);
        EXPECT_TRUE(runtime::run_until(loop, [&read] { return !read().is_pending(); }));
        delivery = read();
    }

    boost::asio::io_context loop;
    service::BalancerList balancers{""};
    runtime::PeerCalls calls;
    BalancerReports reports{loop, balancers, calls, {.is_forgotten = {}}};
    service::Delivery delivery;
};

TEST(BalancerReports, keeps_a_fault_that_is_not_ascii_and_escapes_control_characters) {
    const ReportedBackend backend(Json::parse(
        R"({"faults": [{"application": "shop", "problem":
            {"code": "new", "cause": "cannot load /etc/büro.pem\u001b", "fix": ""}}]})"));
    ASSERT_EQ(backend.reports.faults().size(), 1U);
    EXPECT_EQ(unescaped(backend.reports.faults()[0].problem.cause),
              "cannot load /etc/büro.pem\\x1b");
}

TEST(BalancerReports, knows_whether_a_refused_application_is_still_served) {
    const ReportedBackend backend(Json::parse(R"({"refusals": [
        {"application": "shop", "reason": "allow: not as b2 announces", "served": true},
        {"application": "wiki", "reason": "ü"}]})"));
    const std::vector<service::Refusal> expected = {
        {"lb", "shop", "allow: not as b2 announces", true}, {"lb", "wiki", "\\xc3\\xbc", false}};
    EXPECT_EQ(backend.reports.refusals(), expected);
    EXPECT_EQ(backend.delivery.state, service::Delivery::State::Refused);
    EXPECT_NE(backend.delivery.problem.cause.find("wiki"), std::string::npos);
}

TEST(BalancerReports, asks_for_the_upgrade_of_a_balancer_before_the_previous_release) {
    const ReportedBackend backend(Json::object(), service::balancer_level_min - 1);
    EXPECT_EQ(backend.delivery.state, service::Delivery::State::Stuck);
    EXPECT_EQ(backend.delivery.problem.text(),
              "lb runs a version of Scrimp LB before 0.6.0. Upgrade Scrimp LB on lb.");
    EXPECT_EQ(backend.reports.delivery_problems(), std::vector{backend.delivery.problem});
}

}  // namespace
}  // namespace scrimp::app
