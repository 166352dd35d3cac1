#include "plan/setup/name.h"

#include <algorithm>

#include "base/strings.h"

namespace scrimp::plan {
namespace {

/// The name that the machine wants. `--replace` gives up a generated name.
std::string wanted_name(const SetupOptions& options, const SetupFacts& facts,
                        const SetupPlan& plan) {
    if (std::string configured = plan.file.node_name(); !configured.empty()) return configured;
    const NameFacts& names = facts.names;
    return options.replaces || names.generated.empty() ? names.host : names.generated;
}

/// A home's LAN may use the same addresses as the balancers' private network.
bool is_at_own_address(const SetupFacts& facts, const SetupPlan& plan,
                       const service::UsedName& holder) {
    if (!holder.address) return false;
    if (plan.tunnel.address && plan.tunnel.address->ip == holder.address->ip) return true;
    if (plan.file.binds_to_tunnel()) return false;
    return facts.has_address(*holder.address) ||
           (plan.address && plan.address->ip == holder.address->ip);
}

/// The other machine that has the wanted name, or null. A member that runs `setup` again is not
/// checked, because the cluster lists its name at the address that it may be about to change.
const service::UsedName* find_name_holder(const SetupOptions& options, const SetupFacts& facts,
                                          const SetupPlan& plan) {
    const std::string wanted = wanted_name(options, facts, plan);
    const bool is_member = !plan.keys && facts.file.has_seeds();
    const bool changes_name = plan.file.node_name().empty() && !facts.names.generated.empty() &&
                              wanted != facts.names.generated;
    if (is_member && !changes_name) return nullptr;
    const auto holder = std::ranges::find(facts.names.used, wanted, &service::UsedName::name);
    if (holder == facts.names.used.end() || is_at_own_address(facts, plan, *holder)) return nullptr;
    return &*holder;
}

std::string holder_text(const service::UsedName& holder) {
    return std::string(holder.is_online ? "another machine" : "an offline machine") +
           (holder.address ? " (" + holder.address->ip_text() + ")" : "") + " is already called " +
           holder.name;
}

std::string unused_name(const SetupFacts& facts, const SetupPlan& plan, std::string name) {
    const Endpoint address = plan.tunnel.address.value_or(plan.address.value_or(Endpoint()));
    // Each attempt derives a name from the previous one. The limit only rules out a cycle.
    for (std::size_t attempt = 0; attempt <= facts.names.used.size(); ++attempt) {
        name = facts.names.generate(name, address);
        if (std::ranges::count(facts.names.used, name, &service::UsedName::name) == 0) break;
    }
    return name;
}

void note_replacement(const service::UsedName& holder, SetupPlan& plan) {
    std::string text = "this machine replaces the offline machine " + holder.name;
    const auto network = plan.file.tunnel_network();
    if (holder.address && network && network->contains(*holder.address)) {
        text += ". To remove the old tunnel key, run on a balancer: scrimplb revoke " +
                holder.address->ip_text();
    }
    plan.notes.push_back({"name", text});
}

}  // namespace

std::optional<std::string> replace_question(const SetupOptions& options, const SetupFacts& facts,
                                            const SetupPlan& plan) {
    const service::UsedName* const holder = find_name_holder(options, facts, plan);
    if (holder == nullptr || holder->is_online || options.replaces) return std::nullopt;
    return "The cluster has an offline machine called " + holder->name +
           ". Does this machine replace it, for example after a reinstallation? [y/N]";
}

Result<void> plan_name(const SetupOptions& options, const SetupFacts& facts, SetupPlan& plan) {
    const bool is_configured = !plan.file.node_name().empty();
    if (options.replaces && !is_configured && !facts.names.generated.empty())
        plan.name = facts.names.host;
    const service::UsedName* const holder = find_name_holder(options, facts, plan);
    if (holder == nullptr) return {};
    const std::string answer = lower(facts.names.replace_answer);
    if (options.replaces || answer == "y" || answer == "yes") {
        if (holder->is_online) {
            return fail(holder_text(*holder) +
                        ", and it is online. Shut it down, wait until `scrimplb members` on a "
                        "balancer no longer lists it as alive, and run this command again");
        }
        note_replacement(*holder, plan);
        return {};
    }
    const std::string replace_hint =
        holder->is_online ? ""
                          : ". If this machine replaces that one, run this command with --replace";
    if (is_configured) {
        return fail(holder_text(*holder) +
                    ". Change or remove node-name in this machine's scrimp.json, and run this "
                    "command again" +
                    replace_hint);
    }
    plan.name = unused_name(facts, plan, holder->name);
    plan.notes.push_back(
        {"name", holder_text(*holder) + ", so this machine is called " + plan.name + replace_hint});
    return {};
}

}  // namespace scrimp::plan
