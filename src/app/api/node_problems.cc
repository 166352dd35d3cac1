#include "app/api/node_problems.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/conntrack.h"
#include "admin/judgement/entrance.h"
#include "admin/judgement/proxy_problems.h"
#include "app/api/container_notes.h"
#include "app/config/sections.h"
#include "app/engines/common/listening_ports.h"
#include "app/engines/engines.h"
#include "app/state/state_directory.h"
#include "plan/sites/shared_options.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

void append_problems(std::vector<Problem>& all, std::vector<Problem> more) {
    std::ranges::move(more, std::back_inserter(all));
}

/// Other machines cannot reach a balancer on a loopback address, so its gossip needs no key.
Problem exposed_plaintext(const Config& config, const std::string& address) {
    const auto own = parse_endpoint(address);
    return own && !own->is_loopback() ? plaintext_problem(config.gossip) : Problem{};
}

Problem unused_rules_problem(const ProblemKind& kind, const std::vector<std::string>& keys) {
    if (keys.empty()) return {};
    const std::string names = shortened_list(keys);
    return {
        &kind, names,
        "No application or domain matches " + names + " in `load-balancer-config.applications`.",
        "Correct the name or remove the rule, then run `scrimplb reload`."};
}

/// An unused rule with a guard is more serious, because a mistyped name leaves a site open.
std::vector<Problem> unused_rule_problems(const service::Registry& registry,
                                          const service::RoutingPolicy& policy) {
    std::vector<std::string> guards;
    std::vector<std::string> others;
    for (const std::string& key : registry.plan().unused_rules) {
        (service::sets_guard(policy, key) ? guards : others).push_back("'" + key + "'");
    }
    return {unused_rules_problem(problems::guard_unused, guards),
            unused_rules_problem(problems::config_warning, others)};
}

void add_config_problems(const AdminSources& sources, std::vector<Problem>& all) {
    const Config& config = sources.live.config();
    append_problems(all, sources.live.problems());
    // A warning that needs an action already describes it.
    for (const std::string& warning : config.warnings) {
        all.push_back({&problems::config_warning, config.path, as_sentence(warning)});
    }
    for (const std::string& error : config.containers.faults) {
        all.push_back({&problems::container_not_served, "", as_sentence(error),
                       fmt::format("Check the container's labels and that the container engine is "
                                   "running, then run `scrimplb containers {}` for details.",
                                   config.load_balancer ? "balancer" : "backend")});
    }
    append_problems(all, container_approval_notes(config.containers, config.load_balancer));
}

/// Returns 0 if the kernel's module is not loaded. The read needs no privilege and does not block.
std::uint64_t read_conntrack_value(const std::string& name) {
    std::uint64_t value = 0;
    std::ifstream("/proc/sys/net/netfilter/nf_conntrack_" + name) >> value;
    return value;
}

void add_cluster_problems(const AdminSources& sources, std::vector<Problem>& all) {
    all.push_back(sources.address_problem());
    for (const std::string& error : sources.skipped_seeds()) {
        all.push_back({&problems::config_warning, "", "A seed is ignored: " + as_sentence(error),
                       "Correct or remove that entry."});
    }
    if (sources.publisher != nullptr && sources.publisher->is_failing()) {
        all.push_back({&problems::seed_store_failing, "",
                       "New machines cannot find this cluster, because the balancer cannot publish "
                       "its address: " +
                           as_sentence(sources.publisher->failure()),
                       "Run `scrimplb doctor` to test the seed store."});
    }
    const ClusterSession* const session = sources.session();
    if (session == nullptr) return;
    all.push_back(session->name_conflict());
    const Config& config = sources.live.config();
    const auto runs_go_program = [](const auto& balancer) {
        const auto announced = service::decode_metadata(balancer->metadata);
        return announced && !announced->acknowledges;
    };
    if (config.go_warnings.empty() || std::ranges::none_of(session->balancers(), runs_go_program))
        return;
    for (const std::string& warning : config.go_warnings)
        all.push_back({&problems::config_warning, config.path, as_sentence(warning)});
}

void add_balancer_problems(const AdminSources& sources, const admin::StatusView& view,
                           std::vector<Problem>& all) {
    const Config& config = sources.live.config();
    // The next upgrade would remove the upstreams at public addresses.
    if (config.gossip.plaintext_networks.empty())
        all.push_back(exposed_plaintext(config, view.address));
    append_problems(all, sources.certificates->problems());
    append_problems(all, sources.balancer->problems());
    append_problems(all, admin::judge_entrance(view.entrance));
    append_problems(all, unused_rule_problems(sources.balancer->registry(),
                                              config.load_balancer_config.policy));
}

}  // namespace

std::vector<Problem> collect_node_problems(const AdminSources& sources,
                                           const admin::StatusView& view) {
    std::vector<Problem> all;
    add_config_problems(sources, all);
    append_problems(all, sources.open_ports());
    all.push_back(sources.disk_problem());
    all.push_back(sources.alert_problem());
    all.push_back(
        admin::conntrack_problem(read_conntrack_value("count"), read_conntrack_value("max")));
    append_problems(all, damaged_file_problems(sources.damaged_files));
    add_cluster_problems(sources, all);
    append_problems(all, sources.outdated_nodes());
    if (sources.balancer != nullptr) add_balancer_problems(sources, view, all);
    if (sources.backend != nullptr) append_problems(all, sources.refusals->replaced_guards());
    if (sources.records != nullptr) {
        append_problems(all, sources.records->differing_balancers());
        append_problems(
            all, plan::option_problems(sources.live.config().applications,
                                       sources.records->changes(), sources.balancer != nullptr));
    }
    std::erase(all, Problem{});  // A source without a problem returns an empty one.
    return all;
}

bool is_proxy_down(const ProxyDriver& proxy, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    const bool is_unmanaged =
        given.reload_command && given.reload_command->empty() && !proxy.name().empty();
    if (!is_unmanaged) return proxy.is_silent();
    const auto is_open = [](std::uint16_t port) {
        return is_listened_on({port}) || is_listened_on({port, true});
    };
    return !is_open(given.render.http_port) && !is_open(given.render.https_port);
}

std::optional<Problem> proxy_failure(Balancer& balancer, const Config& config) {
    const ProxyDriver& proxy = balancer.proxy();
    if (const std::string error = proxy.start_error(); !error.empty())
        return admin::unstartable_proxy_problem(proxy.name(), error);
    const std::uint16_t port = config.load_balancer_config.render.http_port;
    const std::string program = proxy.is_silent() ? proxy_program(config) : "";
    if (program.empty() || !find_local_processes(program).empty() ||
        !(is_listened_on({port}) || is_listened_on({port, true})))
        return balancer.connection_limit().reached_by_proxy();
    return Problem{&problems::proxy_replaced, "",
                   fmt::format("{} is not running, and another program listens on port {}.",
                               proxy.name(), port),
                   fmt::format("Run `scrimplb doctor` to identify that program. Stop it, then run "
                               "`systemctl restart {}`.",
                               proxy.name())};
}

std::string gossip_note(const Config& config, const std::string& address) {
    return config.gossip.plaintext_networks.empty() ? ""
                                                    : exposed_plaintext(config, address).text();
}

}  // namespace scrimp::app
