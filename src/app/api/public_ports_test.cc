#include "app/api/public_ports.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include <fmt/format.h>

#include "app/config/application_files.h"
#include "problems/node_kinds.h"

namespace scrimp::app {
namespace {

constexpr const char* office_only = R"("application-port": 8080, "allow": ["10.0.0.0/8"])";

std::vector<Problem> bypasses_in(const std::string& file, const std::string& text,
                                 MachineReach machine) {
    machine.name = "b1";
    ApplicationFiles files;
    files.set_files({{file, text}});
    const GatheredApplications gathered = files.gather();
    EXPECT_EQ(gathered.applications.size(), 1U) << text;
    std::vector<Problem> found;
    for (const ExposedPort& each : exposed_ports(service::with_paths_apart(gathered.applications),
                                                 gathered.containers.containers, machine)) {
        if (!each.guarded_sites.empty()) found.push_back(bypass_problem(each, machine));
    }
    return found;
}

/// Reads a container file in which the container `wiki-1` publishes port 8080 on `addresses`.
std::vector<Problem> bypasses(const MachineReach& machine,
                              const std::vector<std::string>& addresses = {""},
                              const std::string& keys = office_only,
                              const std::string& members = "") {
    Json published = Json::array();
    for (const std::string& address : addresses)
        published.push_back({{"application", "wiki"}, {"address", address}, {"port", 8080}});
    return bypasses_in(
        "containers.json",
        fmt::format(R"({{"containers": [{{"name": "wiki-1", {} "published": {}, "applications":
                        [{{"name": "wiki", "domains": ["wiki.example"], {}}}]}}]}})",
                    members, published.dump(), keys),
        machine);
}

MachineReach backend_at(const std::vector<std::string>& addresses) {
    MachineReach machine{.advertised = *parse_ip(addresses.front())};
    machine.addresses.reserve(addresses.size());
    for (const std::string& each : addresses) machine.addresses.push_back(*parse_ip(each));
    return machine;
}

TEST(PublishedPorts, reports_only_ports_that_the_internet_can_reach) {
    const MachineReach hidden = backend_at({"10.0.0.6", "127.0.0.1", "fe80::1", "100.64.0.3"});
    const MachineReach dual = backend_at({"10.0.0.6", "2001:db8::6", "203.0.113.6"});
    const MachineReach ipv6 = backend_at({"10.0.0.6", "2001:db8::6"});
    const MachineReach behind_nat{.is_balancer = true, .addresses = hidden.addresses};
    struct Case {
        MachineReach machine;
        std::vector<std::string> published;
        std::string exposed;
    };
    const std::vector<Case> cases = {
        {hidden, {"", "0.0.0.0", "::"}, ""},
        {hidden, {"203.0.113.9"}, "203.0.113.9:8080"},
        {dual, {""}, "203.0.113.6:8080"},
        {dual, {"0.0.0.0", "::"}, "203.0.113.6:8080"},
        {dual, {"10.0.0.6", "2001:db8::6"}, "[2001:db8::6]:8080"},
        {dual, {"127.0.0.1", "::1", "10.0.0.6", "fd00::6", "100.64.0.3"}, ""},
        {dual, {}, ""},
        {ipv6, {""}, "[2001:db8::6]:8080"},
        {ipv6, {"0.0.0.0"}, ""},
        {behind_nat, {""}, "0.0.0.0:8080"},
        {behind_nat, {"127.0.0.1", "10.0.0.6"}, ""}};
    for (const Case& each : cases) {
        SCOPED_TRACE(&each - cases.data());
        const std::vector<Problem> found = bypasses(each.machine, each.published);
        ASSERT_EQ(found.size(), each.exposed.empty() ? 0U : 1U);
        if (found.empty()) continue;
        EXPECT_TRUE(found[0].is(problems::guard_bypassed));
        EXPECT_EQ(found[0].cause,
                  fmt::format("The container wiki-1 publishes a port at {} on b1, where "
                              "visitors can bypass the access rules of "
                              "wiki.example.",
                              each.exposed));
    }
}

TEST(PublishedPorts, reports_only_guarded_sites_of_running_containers) {
    struct Case {
        std::string keys;
        std::string members;
        std::string site;
    };
    const std::vector<Case> cases = {
        {R"("application-port": 8080)", "", ""},
        {R"("application-port": 8080, "forward-auth": "sso/check")", "", "wiki.example."},
        {R"("application-port": 8080, "path-options": [{"path": "/admin", "deny": ["::/0"]}])", "",
         "of wiki.example/admin."},
        {office_only, R"("state": "unhealthy",)", "wiki.example."},
        {R"("application-port": 9, "allow": ["10.0.0.0/8"])", R"("state": "unhealthy",)", ""},
        {office_only, R"("removed-at": 1000,)", ""}};
    for (const Case& each : cases) {
        SCOPED_TRACE(each.members + each.keys);
        const auto found = bypasses({.is_balancer = true}, {""}, each.keys, each.members);
        ASSERT_EQ(found.size(), each.site.empty() ? 0U : 1U);
        if (found.empty()) continue;
        EXPECT_TRUE(found[0].cause.ends_with(each.site)) << found[0].cause;
    }
}

TEST(PublishedPorts, the_fix_depends_on_how_balancers_reach_the_container) {
    const std::vector<std::pair<MachineReach, std::string>> cases = {
        {{.is_balancer = true}, "Remove the published port"},
        {{.is_behind_tunnel = true}, "Remove the published port"},
        {backend_at({"10.0.0.6"}), "`-p 10.0.0.6:8080:CONTAINER_PORT`"},
        {backend_at({"fd00::6"}), "`-p [fd00::6]:8080:CONTAINER_PORT`"},
        {backend_at({"203.0.113.6"}), "Run `sudo scrimplb close-port 8080` on b1"},
        {{}, "private address, and recreate"}};
    for (const auto& [machine, fix] : cases) {
        const std::vector<Problem> found = bypasses(machine, {"203.0.113.6"});
        ASSERT_EQ(found.size(), 1U) << fix;
        EXPECT_NE(found[0].fix.find(fix), std::string::npos) << found[0].fix;
    }
}

std::vector<Problem> listener_bypasses(MachineReach machine, const std::string& bound,
                                       bool is_udp = false, const std::string& keys = "") {
    machine.listeners.push_back({.address = *parse_endpoint(bound), .udp = is_udp});
    return bypasses_in(
        "wiki.json",
        fmt::format(R"({{"name": "wiki", "domains": ["wiki.example"], {} {}}})", keys, office_only),
        machine);
}

TEST(PublicPorts, reports_only_an_own_socket_on_a_public_address) {
    const MachineReach dual = backend_at({"10.0.0.6", "2001:db8::6", "203.0.113.6"});
    const MachineReach ipv6 = backend_at({"10.0.0.6", "2001:db8::6"});
    const std::string udp = R"("protocol": "udp", "listen-port": 7777,)";
    struct Case {
        MachineReach machine;
        std::string bound;
        std::string exposed;
        bool is_udp = false;
        std::string keys{};
    };
    const std::vector<Case> cases = {
        {dual, "0.0.0.0:8080", "203.0.113.6:8080"},
        {dual, "[2001:db8::6]:8080", "[2001:db8::6]:8080"},
        {ipv6, "[::]:8080", "[2001:db8::6]:8080"},
        {ipv6, "0.0.0.0:8080", ""},
        {dual, "127.0.0.1:8080", ""},
        {dual, "10.0.0.6:8080", ""},
        {dual, "0.0.0.0:8081", ""},
        {backend_at({"10.0.0.6"}), "[::]:8080", ""},
        {dual, "0.0.0.0:8080", "", true},
        {dual, "0.0.0.0:8080", "", false, udp},
        {dual, "0.0.0.0:8080", "203.0.113.6:8080 (UDP)", true, udp},
        {dual, "0.0.0.0:8080", "203.0.113.6:8080", false, R"("application-host": "10.0.0.6",)"},
        {dual, "0.0.0.0:8080", "", false, R"("application-host": "10.0.0.7",)"}};
    for (const Case& each : cases) {
        SCOPED_TRACE(&each - cases.data());
        const auto found = listener_bypasses(each.machine, each.bound, each.is_udp, each.keys);
        ASSERT_EQ(found.size(), each.exposed.empty() ? 0U : 1U);
        if (found.empty()) continue;
        EXPECT_TRUE(found[0].cause.starts_with("An application listens at " + each.exposed + " on"))
            << found[0].cause;
    }
}

TEST(PublicPorts, a_firewall_counts_only_if_it_blocks_every_address_of_a_program) {
    const Endpoint first = *parse_ip("203.0.113.6", 8080);
    const Endpoint second = *parse_ip("2001:db8::6", 8080);
    ExposedPort port{
        .port = {.number = 8080}, .addresses = {first, second}, .guarded_sites = {"a.org"}};
    std::vector<admin::PublicPort> firewall{{first, false, true}, {second, true, true}};
    EXPECT_TRUE(allows_bypass(port, {}, firewall)) << "only UDP is blocked at the second address";
    firewall.push_back({second, false, true});
    EXPECT_FALSE(allows_bypass(port, {}, firewall));
    port.container = "shop";
    EXPECT_TRUE(allows_bypass(port, {}, firewall));
    EXPECT_FALSE(allows_bypass(port, {.firewalled_ports = {8080}}, firewall));
    port.guarded_sites.clear();
    EXPECT_FALSE(allows_bypass(port, {}, {}));
}

TEST(PublicPorts, the_fix_keeps_dismissed_ports_and_works_in_a_container) {
    MachineReach machine = backend_at({"203.0.113.6"});
    machine.firewalled_ports = {3000};
    machine.can_close_ports = false;
    const std::string fix = listener_bypasses(machine, "0.0.0.0:8080").at(0).fix;
    EXPECT_NE(fix.find("set firewalled-ports 3000 8080`"), std::string::npos) << fix;
    EXPECT_EQ(fix.find("close-port"), std::string::npos) << fix;
}

}  // namespace
}  // namespace scrimp::app
