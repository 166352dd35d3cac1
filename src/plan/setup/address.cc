#include "plan/setup/address.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "base/quoting.h"
#include "base/strings.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

using Interfaces = std::vector<SetupInterface>;

struct AddressChoice {
    Endpoint address{};
    std::string interface{};    ///< Empty if a router forwards the address to this machine.
    std::string description{};  ///< For the report.
};

/// IPv4 addresses come first.
Interfaces usable_interfaces(const SetupFacts& facts) {
    Interfaces usable;
    std::ranges::copy_if(
        facts.known_interfaces(), std::back_inserter(usable), [](const SetupInterface& each) {
            return each.is_up && each.is_lasting && (each.is_global || each.is_loopback);
        });
    std::ranges::stable_partition(usable, [](const auto& each) { return each.address.is_ipv4(); });
    return usable;
}

/// The private addresses of physical networks. IPv6 counts only if there is no such IPv4 address.
Interfaces private_interfaces(const Interfaces& usable) {
    Interfaces found;
    for (const SetupInterface& each : usable) {
        if (!each.is_global || each.is_virtual || !is_in_private_network(each.address)) continue;
        if (found.empty() || found.front().address.is_ipv4() == each.address.is_ipv4())
            found.push_back(each);
    }
    return found;
}

/// For example "10.0.0.5 (eth1), 192.168.1.4 (wlan0)".
std::string describe_interfaces(const Interfaces& interfaces) {
    std::vector<std::string> texts;
    for (const SetupInterface& each : interfaces) {
        if (each.is_global) texts.push_back(each.address.ip_text() + " (" + each.name + ")");
    }
    return texts.empty() ? "none" : shortened_list(texts);
}

AddressChoice choice_of(const SetupInterface& interface, const std::string& remark) {
    return {{.ip = interface.address.ip},
            interface.name,
            interface.address.ip_text() + " (" + interface.name + ")" + remark};
}

/// `name` is an IP address or the name of an interface.
Result<AddressChoice> named_address(std::string_view name, const Interfaces& usable) {
    const std::string exposed =
        "; it is public, and only gossip is encrypted, not requests; "
        "`setup balancer --tunnel` encrypts those too";
    const Result<Endpoint> ip = parse_ip(name);
    for (const SetupInterface& each : usable) {
        if (ip ? each.address.ip != ip->ip : each.name != name) continue;
        return choice_of(each, is_in_private_network(each.address) ? "" : exposed);
    }
    if (ip && !is_in_private_network(*ip) && !ip->is_unspecified()) {
        return AddressChoice{
            *ip, "", ip->ip_text() + ", which a router must forward to this machine" + exposed};
    }
    return fail("--address: " + in_quotes(name) +
                " is not an address or interface of this machine. Its addresses are: " +
                describe_interfaces(usable));
}

/// The caller has excluded several private addresses without a tunnel.
AddressChoice default_address(const Interfaces& usable, const std::optional<Endpoint>& tunnel) {
    const Interfaces candidates = private_interfaces(usable);
    if (candidates.size() == 1) return choice_of(candidates.front(), "; --address chooses another");
    if (tunnel) {
        const std::string others = "; for machines in a private network, name one of " +
                                   describe_interfaces(candidates) + " with --address";
        return {*tunnel, service::tunnel_interface,
                tunnel->ip_text() + " (the tunnel)" + (candidates.empty() ? "" : others)};
    }
    return {*parse_ip("127.0.0.1"), "lo",
            "127.0.0.1, since this machine is in no private network; for other machines to join, "
            "add --tunnel, or pass --address. This machine's addresses are: " +
                describe_interfaces(usable)};
}

/// The file's bind address if this machine does not have it, for example after a restore.
std::optional<Endpoint> lost_address(const SetupFacts& facts, const MainFile& file) {
    const std::optional<Endpoint> bound = file.bind_address();
    const bool is_lost =
        bound && !bound->is_unspecified() && !bound->is_loopback() && !facts.has_address(*bound);
    return is_lost ? bound : std::nullopt;
}

bool needs_default_address(const SetupOptions& options, const SetupFacts& facts,
                           const SetupPlan& plan) {
    const MainFile& file = plan.file;
    if (!options.is_balancer || !options.address.empty() || file.binds_to_tunnel()) return false;
    const bool was_alone = file.bind_address() == *parse_ip("127.0.0.1");
    return !file.has_address() || lost_address(facts, file) ||
           (was_alone && (file.has_seeds() || plan.tunnel.address));
}

Result<AddressChoice> choose_address(const SetupOptions& options, const SetupFacts& facts,
                                     const SetupPlan& plan) {
    if (!facts.interfaces) return tl::unexpected(facts.interfaces.error());
    const Interfaces usable = usable_interfaces(facts);
    if (!options.address.empty()) return named_address(trimmed(options.address), usable);
    const std::string ambiguity = address_ambiguity(options, facts, plan);
    if (ambiguity.empty()) return default_address(usable, plan.tunnel.address);
    if (!facts.address_answer.empty()) return named_address(facts.address_answer, usable);
    return fail(ambiguity + ": name the one that the other machines reach, with --address");
}

void use_address(const AddressChoice& choice, const SetupOptions& options, const SetupFacts& facts,
                 SetupPlan& plan) {
    // With a seed store the others learn a new address, so the node can follow its interface.
    const bool may_change = !std::ranges::all_of(facts.seeds, &SetupSeed::is_fixed_address) &&
                            !parse_ip(options.address) && choice.address != plan.tunnel.address;
    if (choice.interface.empty()) {
        plan.file.advertise(choice.address);
    } else if (may_change) {
        plan.file.follow_interface(choice.interface);
    } else {
        plan.file.bind_to(choice.address);
    }
    plan.address = choice.address;
    plan.notes.push_back({"address", choice.description});
}

}  // namespace

std::string address_ambiguity(const SetupOptions& options, const SetupFacts& facts,
                              const SetupPlan& plan) {
    if (!needs_default_address(options, facts, plan) || plan.tunnel.address) return "";
    const Interfaces candidates = private_interfaces(usable_interfaces(facts));
    if (candidates.size() < 2) return "";
    return "this machine has several private addresses, " + describe_interfaces(candidates);
}

Result<void> plan_address(const SetupOptions& options, const SetupFacts& facts, SetupPlan& plan) {
    const bool is_named = !options.address.empty();
    if (!is_named && plan.file.binds_to_tunnel()) {
        plan.address = plan.tunnel.address;
        return {};
    }
    const std::optional<Endpoint> lost = is_named ? std::nullopt : lost_address(facts, plan.file);
    if (lost && !options.is_balancer) {
        return fail(lost->ip_text() +
                    " is not an address of this machine. Bring its interface up, or choose another "
                    "address with --address");
    }
    if (!is_named && !needs_default_address(options, facts, plan)) return {};
    const Result<AddressChoice> choice = choose_address(options, facts, plan);
    if (!choice) return tl::unexpected(choice.error());
    if (!is_named && choice->address.is_loopback() && (plan.file.has_seeds() || lost))
        return fail("the other machines cannot reach " + choice->description);
    use_address(*choice, options, facts, plan);
    if (lost) {
        plan.notes.push_back({"moved", "from " + lost->ip_text() +
                                           ", which this machine does not have; " +
                                           setup_rejoin_steps});
    }
    return {};
}

}  // namespace scrimp::plan
