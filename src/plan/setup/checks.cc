#include "plan/setup/checks.h"

#include <algorithm>
#include <utility>

#include "text/text_format.h"

namespace scrimp::plan {
namespace {

/// This machine cannot test whether the others reach its new address, so a move requires --force.
Result<void> check_move(const SetupOptions& options, const SetupPlan& plan,
                        const SetupCheckFacts& system, std::vector<SetupNote>& notes) {
    if (!plan.address || !options.is_balancer || options.print_only) return {};
    Endpoint before = *plan.address;
    std::vector<std::string> others;
    for (const admin::MemberRow& member : system.members) {
        if (member.self) before = parse_endpoint(member.address).value_or(before);
        if (!member.self && member.state != swim::State::Left) others.push_back(member.name);
    }
    if (others.empty() || before.ip == plan.address->ip) return {};
    if (options.force) {
        notes.push_back({"moved", "from " + before.ip_text() + "; " + setup_rejoin_steps});
        return {};
    }
    return fail("this balancer is reached at " + before.ip_text() + " by " +
                shortened_list(others) + ". Moving it to " + plan.address->ip_text() +
                " would take their sites down, so nothing was changed. To move it, add --force; " +
                setup_rejoin_steps);
}

Result<void> check_nat(const SetupOptions& options, const SetupFacts& facts, const SetupPlan& plan,
                       const SetupCheckFacts& system, std::vector<SetupNote>& notes) {
    if (!plan.joined || plan.file.has_tunnel()) return {};
    const SetupGrant& grant = *plan.joined;
    if (!is_in_private_network(grant.answered_at)) {
        notes.push_back({"note",
                         "requests between public addresses are not encrypted: run `scrimplb "
                         "setup balancer --tunnel` on " +
                             grant.balancer + ", then this command with --tunnel"});
    }
    // A router may forward an address that the user has chosen.
    if (!options.address.empty() || system.overrides_address) return {};
    const std::optional<Endpoint>& seen = grant.seen_at;
    if (!seen || seen->is_loopback() || facts.has_address(*seen)) return {};
    return fail("this machine is behind NAT, since " + grant.balancer + " sees it at " +
                seen->ip_text() +
                ", so requests cannot reach it. Run `scrimplb setup balancer --tunnel` on the "
                "balancer, then repeat this command with a new invitation. If the balancer can "
                "reach this machine directly, pass that address with --address");
}

/// A second balancer without the rules of the first would serve sites that the first protects.
Result<void> check_guards(const SetupOptions& options, const SetupPlan& plan,
                          const SetupCheckFacts& system) {
    if (!plan.joined || !options.is_balancer || options.print_only) return {};
    std::vector<std::string> missing = plan.joined->guards;
    for (const std::string& key : system.guards) std::erase(missing, key);
    if (missing.empty()) return {};
    return fail(plan.joined->balancer + " restricts access by " + shortened_list(missing) +
                " in its load-balancer-config, which an invitation does not include. Save the "
                "output of --print as " +
                system.path + ", copy these keys into it, and run this command with --force");
}

Result<void> check_ports(const SetupProxy& proxy, const SetupCheckFacts& system) {
    for (const admin::Listener& each : system.listeners) {
        const std::uint16_t port = each.address.port;
        const bool is_proxy_port = !each.udp && std::ranges::count(system.proxy_ports, port) > 0;
        if (!is_proxy_port && !admin::collide(each.address, system.bind)) continue;
        const std::string owner = is_proxy_port ? proxy.name : "scrimplb";
        if (each.process == 0 || each.program == owner) continue;
        return fail("port " + std::to_string(port) + " is used by " + each.program + " (process " +
                    std::to_string(each.process) + "), and " + owner +
                    " needs it: stop that program or give it another port");
    }
    return {};
}

}  // namespace

Result<std::vector<SetupNote>> check_setup(const SetupOptions& options, const SetupFacts& facts,
                                           const SetupPlan& plan, const SetupCheckFacts& system) {
    std::vector<SetupNote> notes;
    return check_move(options, plan, system, notes)
        .and_then([&] { return check_nat(options, facts, plan, system, notes); })
        .and_then([&] { return check_guards(options, plan, system); })
        .and_then([&] { return check_ports(facts.proxy, system); })
        .map([&] { return std::move(notes); });
}

}  // namespace scrimp::plan
