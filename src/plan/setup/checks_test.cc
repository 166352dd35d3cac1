// The checks of a plan of `scrimplb setup` against the running system.
#include "plan/setup/checks.h"

#include "plan/setup/fixture_test.h"

namespace scrimp::plan::setup_test {
namespace {

using System = SetupCheckFacts;

struct CheckCase {
    const char* name;
    std::function<void(Machine&, System&)> arrange;
    std::string outcome{};  ///< A part of the report or of "error: …". Empty: no output at all.
};

void expect_checks(bool is_balancer, const std::vector<CheckCase>& cases) {
    for (const CheckCase& each : cases) {
        SCOPED_TRACE(each.name);
        Machine machine(is_balancer);
        System system{.path = "/scrimp.json", .bind = ip("10.0.0.5", 9999)};
        if (is_balancer) system.proxy_ports = {80, 443};
        each.arrange(machine, system);
        const SetupPlan plan = plan_setup(machine.options, machine.facts).value();
        const auto notes = check_setup(machine.options, machine.facts, plan, system);
        const std::string outcome = notes ? report_of(*notes) : "error: " + notes.error().message;
        EXPECT_EQ(outcome.empty(), each.outcome.empty()) << outcome;
        expect_text(outcome, each.outcome);
    }
}

TEST(SetupChecks, require_force_to_move_a_balancer_that_others_know) {
    const auto known_at = [](const char* address, swim::State other, SetupOptions options = {}) {
        options.is_balancer = true;
        return [=](Machine& m, System& s) {
            m.options = options;
            s.members = {{.name = "lb1", .address = address, .self = true},
                         {.name = "web1", .state = other}};
        };
    };
    using enum swim::State;
    const std::vector<CheckCase> cases{
        {"the same address", known_at("10.0.0.5:9999", Alive)},
        {"a move", known_at("10.0.0.4:9999", Alive),
         "error: this balancer is reached at 10.0.0.4 by web1"},
        {"a dead member may return", known_at("10.0.0.4:9999", Dead),
         "error: this balancer is reached"},
        {"the other member has left", known_at("10.0.0.4:9999", Left)},
        {"--force", known_at("10.0.0.4:9999", Alive, {.force = true}), "moved: from 10.0.0.4"},
        {"--print", known_at("10.0.0.4:9999", Alive, {.print_only = true})},
    };
    expect_checks(true, cases);
}

TEST(SetupChecks, reject_a_backend_behind_nat_without_a_tunnel) {
    const auto behind_nat = [](Machine& m) -> SetupGrant& {
        m.invite().seen_at = ip("198.51.100.7");
        return *m.facts.grant;
    };
    const std::vector<CheckCase> cases{
        {"no NAT", [](Machine& m, System&) { m.invite(); }},
        {"an older balancer", [](Machine& m, System&) { m.invite().seen_at.reset(); }},
        {"NAT", [&](Machine& m, System&) { behind_nat(m); },
         "error: this machine is behind NAT, since lb1 sees it at 198.51.100.7"},
        {"--address",
         [&](Machine& m, System&) {
             behind_nat(m);
             m.options.address = "eth0";
         }},
        {"a resolver",
         [&](Machine& m, System& s) {
             behind_nat(m);
             s.overrides_address = true;
         }},
        {"a tunnel",
         [&](Machine& m, System&) {
             behind_nat(m).tunnel = service::TunnelOffer{*parse_network("10.71.0.0/16")};
         }},
        {"a public balancer", [](Machine& m, System&) { m.invite(keyring(7), "203.0.113.1"); },
         "note: requests between public addresses are not encrypted"},
    };
    expect_checks(false, cases);
}

TEST(SetupChecks, require_the_guards_of_the_inviting_balancer) {
    const auto guarded = [](Machine& m) { m.invite().guards = {"admission", "applications"}; };
    const std::vector<CheckCase> cases{
        {"one is missing",
         [&](Machine& m, System& s) {
             guarded(m);
             s.guards = {"admission"};
         },
         "error: lb1 restricts access by applications in"},
        {"--force",
         [&](Machine& m, System&) {
             guarded(m);
             m.options.force = true;
         },
         "error: lb1"},
        {"all are there",
         [&](Machine& m, System& s) {
             guarded(m);
             s.guards = m.facts.grant->guards;
         }},
        {"--print",
         [&](Machine& m, System&) {
             guarded(m);
             m.options.print_only = true;
         }},
        {"a backend",
         [&](Machine& m, System&) {
             guarded(m);
             m.options.is_balancer = false;
         }},
    };
    expect_checks(true, cases);
}

TEST(SetupChecks, reject_ports_that_another_program_uses) {
    const auto listens = [](const admin::Listener& listener) {
        return [listener](Machine&, System& s) { s.listeners = {listener}; };
    };
    const std::vector<CheckCase> cases{
        {"HTTPS", listens({ip("::", 443), false, 7, "apache2"}),
         "error: port 443 is used by apache2 (process 7), and nginx needs it"},
        {"the proxy itself", listens({ip("::", 80), false, 7, "nginx"})},
        {"UDP", listens({ip("::", 443), true, 7, "openvpn"})},
        {"an unknown process", listens({ip("::", 80)})},
        {"gossip", listens({ip("0.0.0.0", 9999), true, 7, "serf"}),
         "error: port 9999 is used by serf (process 7), and scrimplb needs it"},
        {"gossip on another address", listens({ip("127.0.0.1", 9999), true, 7, "serf"})},
        {"the node itself", listens({ip("10.0.0.5", 9999), true, 7, "scrimplb"})},
    };
    expect_checks(true, cases);
}

}  // namespace
}  // namespace scrimp::plan::setup_test
