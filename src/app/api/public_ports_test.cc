#include "app/api/published_ports.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include <fmt/format.h>

#include "app/config/application_files.h"
#include "problems/node_kinds.h"

namespace scrimp::app {
namespace {

constexpr const char* office_only = R"("application-port": 8080, "allow": ["10.0.0.0/8"])";

/// Reads a container file in which the container `wiki-1` publishes port 8080 on `addresses`.
std::vector<Problem> bypasses(const MachineReach& machine,
                              const std::vector<std::string>& addresses = {""},
                              const std::string& keys = office_only,
                              const std::string& members = "") {
    Json published = Json::array();
    for (const std::string& address : addresses)
        published.push_back({{"application", "wiki"}, {"address", address}, {"port", 8080}});
    ApplicationFiles files;
    files.set_files(
        {{"containers.json",
          fmt::format(R"({{"containers": [{{"name": "wiki-1", {} "published": {}, "applications":
                          [{{"name": "wiki", "domains": ["wiki.example"], {}}}]}}]}})",
                      members, published.dump(), keys)}});
    const GatheredApplications gathered = files.gather();
    EXPECT_EQ(gathered.applications.size(), 1U) << keys;
    return published_port_problems(gathered.containers.containers, gathered.applications, machine);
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
        EXPECT_EQ(found[0].cause, fmt::format("The container wiki-1 publishes a port at {}, where "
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
        {backend_at({"203.0.113.6"}), "allow port 8080 only for the balancers"},
        {{}, "private address, and recreate"}};
    for (const auto& [machine, fix] : cases) {
        const std::vector<Problem> found = bypasses(machine, {"203.0.113.6"});
        ASSERT_EQ(found.size(), 1U) << fix;
        EXPECT_NE(found[0].fix.find(fix), std::string::npos) << found[0].fix;
    }
}

}  // namespace
}  // namespace scrimp::app
