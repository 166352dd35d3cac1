#include "admin/reach/reach_watch.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

class WatchedReach : public testing::Test {
  protected:
    void SetUp() override {
        watch.set_table({.routes = {{{.name = service::Name::parse("shop").value(),
                                      .listen_port = 443,
                                      .application_port = 80,
                                      .domains = {service::Domain::parse("shop.example").value()}},
                                     {}}}});
    }
    void resolve(std::set<std::string> addresses, std::optional<bool> leads_here = false) {
        watch.domains().handle_lookup({}, {"shop.example", std::move(addresses)}, {own});
        watch.domains().handle_visit({}, "shop.example", leads_here);
    }
    void firewall(const char* http, const char* https, bool allows_private = false) {
        watch.handle_firewall(
            {}, FirewallRules{{{80, false, http}, {443, false, https, allows_private}}});
    }
    void probe(std::optional<bool> first, std::optional<bool> second) {
        watch.handle_probes(
            {}, {{"b1", {{{own, 443, true, first}}}}, {"b2", {{{own, 443, true, second}}}}});
    }
    std::string_view code() {
        std::map<std::string, ReachCall> calls;
        const std::vector<Barrier> barriers = watch.barriers({own}, calls);
        return barriers.empty() ? "" : barriers.front().problem.code();
    }

    const std::string own = "203.0.113.7";
    Baseline baseline;
    ReachWatch watch{"lb1", {}, baseline};
};

TEST_F(WatchedReach, reports_a_silent_address_only_if_this_machine_could_reach_it) {
    const auto code_with = [this](const std::string& good, const std::string& silent,
                                  const VisitedAddresses& machine) {
        for (int round = 0; round < 2; ++round) {
            watch.domains().handle_lookup({}, {"shop.example", {good, silent}}, machine.own);
            watch.domains().revisit();
            watch.domains().handle_visit({}, "shop.example", true,
                                         {machine.own, machine.has_other_balancers, {}, {silent}});
        }
        return code();
    };
    EXPECT_EQ(code_with(own, "2001:db8::99", {{own}}), "dns-record-lost");
    EXPECT_EQ(code_with(own, "198.51.100.9", {{own}}), "dns-record-lost");
    // These are a CDN, another balancer with IPv6, and a router without hairpin NAT.
    EXPECT_EQ(code_with("198.51.100.1", "2001:db8::99", {{own}}), "");
    EXPECT_EQ(code_with(own, "2001:db8::99", {{own}, true}), "");
    EXPECT_EQ(code_with("2001:db8::1", "198.51.100.9", {{"192.168.1.2", "2001:db8::1"}}), "");
}

TEST_F(WatchedReach, a_hosts_file_does_not_confirm_a_deleted_record) {
    watch.domains().handle_lookup({}, {"shop.example", {own}, "", false}, {own});
    EXPECT_EQ(code(), "");
    watch.domains().handle_lookup({}, {"shop.example", {own}, "", true}, {own});
    watch.domains().handle_lookup({}, {"shop.example", {own}, "", false}, {own});
    EXPECT_EQ(code(), "dns-record-lost");
}

TEST(DomainWatch, does_not_confirm_a_public_domain_without_its_name_servers) {
    Baseline baseline;
    DomainWatch domains(baseline);
    domains.set_domains({"example.org"});
    domains.handle_lookup({}, {"example.org", {"127.0.0.1"}, "", true}, {"127.0.0.1"});
    EXPECT_EQ(domains.result().verdict, Verdict::Ok);
    domains.handle_lookup({}, {"example.org", {"127.0.0.1"}}, {"127.0.0.1"});
    EXPECT_EQ(domains.result().verdict, Verdict::Unknown);
    EXPECT_FALSE(domains.problem("example.org"));
}

TEST_F(WatchedReach, looks_for_a_loop_only_behind_another_address) {
    const Instant now{std::chrono::hours{1}};
    resolve({own});
    watch.select_loop_domains();
    EXPECT_FALSE(watch.loops().next_check(now, true));
    resolve({"198.51.100.1"}, true);
    watch.select_loop_domains();
    EXPECT_EQ(watch.loops().next_check(now, false), "shop.example");
    watch.loops().handle_check(now, "shop.example", {true, *parse_ip("127.0.0.1")}, {});
    EXPECT_EQ(code(), "redirect-loop");
    resolve({own});
    watch.select_loop_domains();
    EXPECT_EQ(code(), "");
}

TEST(LoopWatch, repeats_a_check_sooner_for_a_loop_or_an_operator) {
    const Instant now{std::chrono::hours{1}};
    const Instant soon = now + std::chrono::minutes{1};
    LoopWatch watch;
    watch.set_domains({"a.example"});
    watch.handle_check(now, "a.example", {}, {});
    EXPECT_FALSE(watch.next_check(soon, true));
    EXPECT_TRUE(watch.next_check(soon + loop_check_interval, false));
    watch.handle_check(now, "a.example", {.is_connected = true}, {});
    EXPECT_FALSE(watch.next_check(soon, false));
    EXPECT_TRUE(watch.next_check(soon, true));
    watch.handle_check(now, "a.example", {true, *parse_ip("127.0.0.1")}, {});
    EXPECT_FALSE(watch.next_check(now, true));
    EXPECT_TRUE(watch.next_check(now + std::chrono::seconds{1}, false));
}

TEST(LoopWatch, suggests_trust_only_for_a_private_address_that_lacks_it) {
    const auto fix_for = [](std::string_view address, const std::vector<Network>& trusted) {
        LoopWatch watch;
        watch.set_domains({"a.example"});
        watch.handle_check({}, "a.example", {true, *parse_ip(address)}, trusted);
        return watch.problem("a.example", "lb1").fix;
    };
    EXPECT_NE(fix_for("172.18.0.2", {}).find("--add 172.18.0.2`"), std::string::npos);
    EXPECT_TRUE(fix_for("198.51.100.1", {}).starts_with("Make the CDN connect with HTTPS"));
    EXPECT_TRUE(fix_for("172.18.0.2", private_networks()).starts_with("Make that proxy send"));
}

TEST_F(WatchedReach, reports_nothing_that_has_never_worked) {
    firewall("closed", "closed");
    resolve({});
    EXPECT_EQ(code(), "");
    resolve({own});
    for (int i = 0; i < 3; ++i) probe(false, false);
    EXPECT_EQ(code(), "");
}

TEST_F(WatchedReach, confirms_a_changed_record_and_accepts_a_router_that_loses_hairpin_nat) {
    resolve({"198.51.100.1", "198.51.100.2"}, true);
    for (int i = 0; i < 3; ++i) resolve({"198.51.100.1"});
    resolve({"198.51.100.11"});
    EXPECT_EQ(code(), "");
    resolve({"198.51.100.11"});
    EXPECT_EQ(code(), "dns-record-lost");
    resolve({"198.51.100.11"}, true);
    EXPECT_EQ(code(), "");
}

TEST_F(WatchedReach, accepts_a_closed_firewall_that_a_vpn_or_a_tunnel_passes) {
    firewall("", "");
    firewall("closed", "closed", true);
    resolve({"100.64.0.1"});
    EXPECT_EQ(code(), "");
    resolve({"198.51.100.1"}, true);
    EXPECT_EQ(code(), "");
    firewall("", "closed", true);
    resolve({"198.51.100.1"}, true);
    EXPECT_EQ(code(), "firewall-blocks-port");
}

TEST_F(WatchedReach, reports_a_port_only_while_no_backend_reaches_it) {
    resolve({own});
    probe(true, true);
    for (int i = 0; i < 3; ++i) probe(false, true);
    probe(false, false);
    EXPECT_EQ(code(), "");
    probe(false, std::nullopt);
    EXPECT_EQ(code(), "port-unreachable");
}

TEST(OutsideProbes, never_go_to_the_backends_own_network_or_to_a_cdn) {
    for (const char* address : {"192.168.1.1", "127.0.0.1", "0.0.0.0", "169.254.0.1", "2001:db8::1",
                                "::ffff:10.0.0.9", "x"})
        EXPECT_FALSE(may_probe({address, 443, true}, "10.0.0.1")) << address;
    EXPECT_FALSE(may_probe({"203.0.113.7", 443, false}, "10.0.0.1"));
    EXPECT_TRUE(may_probe({"203.0.113.7", 443, true}, "10.0.0.1"));
    EXPECT_TRUE(may_probe({"10.0.0.1", 443, false}, "10.0.0.1"));
}

TEST_F(WatchedReach, remembers_every_address_of_a_large_record) {
    std::set<std::string> many;
    for (int i = 10; i < 50; ++i) many.insert("198.51.100." + std::to_string(i));
    resolve(many, true);
    for (int i = 0; i < 3; ++i) resolve({"198.51.100.49"});
    EXPECT_EQ(code(), "");
}

TEST_F(WatchedReach, stores_a_changed_address_at_most_once_an_hour) {
    resolve({own});
    EXPECT_TRUE(baseline.take_change({}));
    resolve({"198.51.100.1"}, true);
    EXPECT_TRUE(baseline.take_change({}));
    resolve({"198.51.100.2"}, true);
    EXPECT_FALSE(baseline.take_change({}));
    EXPECT_TRUE(baseline.take_change(Instant() + std::chrono::hours{1}));
    resolve({"198.51.100.2"}, true);
    EXPECT_FALSE(baseline.take_change(Instant() + std::chrono::hours{3}));
}

TEST(VisitVerdict, is_negative_only_without_another_explanation) {
    using enum service::StepFate;
    EXPECT_EQ(visit_verdict(Done, true, false), true);
    EXPECT_EQ(visit_verdict(Unreachable, false, false), false);
    EXPECT_EQ(visit_verdict(NotOurs, false, true), false);
    EXPECT_EQ(visit_verdict(NotOurs, false, false), std::nullopt);
    EXPECT_EQ(visit_verdict(Unreachable, true, true), std::nullopt);
    EXPECT_EQ(visit_verdict(Unavailable, false, true), std::nullopt);
}

}  // namespace
}  // namespace scrimp::admin
