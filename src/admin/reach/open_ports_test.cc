#include "admin/reach/open_ports.h"

#include <gtest/gtest.h>

#include "problems/node_kinds.h"

namespace scrimp::admin {
namespace {

PortFindings report_of_port(std::uint16_t port) {
    return {{{.port = {port}, .problem = {&problems::guard_bypassed, "b1", "It is open."}}}};
}

TEST(OpenPortReports, end_an_alert_only_after_the_port_has_stayed_closed) {
    OpenPortReports reports;
    Instant now{};
    reports.handle_report(now, "b1", report_of_port(8080));
    ASSERT_EQ(reports.alerts().size(), 1U);
    EXPECT_TRUE(reports.alerts()[0].is_bad);

    reports.handle_report(now, "b1", {});
    reports.update(now += port_check_interval, {"b1"});
    EXPECT_TRUE(reports.problems().empty());
    EXPECT_TRUE(reports.alerts().empty());

    reports.update(now += port_report_lifetime, {"b1"});
    ASSERT_EQ(reports.alerts().size(), 1U);
    EXPECT_FALSE(reports.alerts()[0].is_bad);
}

TEST(OpenPortReports, expire_unless_repeated_and_keep_other_machines_apart) {
    OpenPortReports reports;
    const Instant later = Instant{} + port_report_lifetime;
    reports.handle_report({}, "b1", report_of_port(8080));
    reports.handle_report(later, "b2", report_of_port(8080));
    EXPECT_EQ(reports.problems().size(), 2U);
    reports.update(later, {"b1", "b2"});
    EXPECT_EQ(reports.problems().size(), 1U);
}

TEST(OpenPortReports, end_a_restored_alert_but_not_while_its_machine_is_offline) {
    OpenPortReports reports;
    Instant now{};
    reports.restore(now, {{"open-port 8080/tcp b1", false}, {"site a.example:443", false}});
    reports.update(now += 2 * port_report_lifetime, {});
    EXPECT_TRUE(reports.alerts().empty());
    reports.update(now += port_report_lifetime, {"b1"});
    ASSERT_EQ(reports.alerts().size(), 1U);
    EXPECT_EQ(reports.alerts()[0].key, "open-port 8080/tcp b1");
    EXPECT_FALSE(reports.alerts()[0].is_bad);
}

TEST(ClosedPorts, are_read_back_from_their_script) {
    const ClosedPorts ports = {{{8080}, {*parse_ip("203.0.113.5"), *parse_ip("2001:db8::5")}},
                               {{8080, true}, {}}};
    EXPECT_EQ(parse_closed_ports(closed_ports_script(ports)), ports);
    EXPECT_TRUE(parse_closed_ports(closed_ports_script({})).empty());
    EXPECT_NE(closed_marker({8080}), closed_marker({8080, true}));
}

}  // namespace
}  // namespace scrimp::admin
