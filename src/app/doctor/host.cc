// Collects facts about this host from the kernel and systemd.
#include <sys/resource.h>
#include <sys/timex.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>

#include "admin/doctor/checks.h"
#include "app/doctor/doctor.h"
#include "app/engines/common/processes.h"
#include "app/engines/engines.h"
#include "problems/cluster_kinds.h"
#include "runtime/host/command.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/memory.h"
#include "runtime/host/own_container.h"

namespace scrimp::app {
namespace {

/// True if no member is left to test the firewall with, and the node already reports why.
bool has_lost_all_members(const DoctorContext& context) {
    if (context.firewall.reached > 0 || !context.firewall.silent.empty()) return false;
    return std::ranges::any_of(context.node.problems, [](const auto& entry) {
        const Problem& problem = entry.problem;
        return problem.is(problems::machine_offline) || problem.is(problems::machine_left) ||
               problem.is(problems::node_not_running) || problem.is(problems::no_balancer) ||
               problem.is(problems::tunnel_down);
    });
}

}  // namespace

// Checks the ports of gossip and of the proxy: which programs use them, and whether gossip passes.

admin::Diagnoses examine_ports(const DoctorContext& context) {
    const Config& config = *context.config;
    admin::Diagnoses found = {admin::judge_gossip_port({.bind = config.bind,
                                                        .listeners = context.listeners,
                                                        .node_answers = context.node_answers(),
                                                        .node_process = context.process})};
    if (context.has_target()) {
        const std::string proxy = proxy_program(config);
        const std::string name = std::filesystem::path(proxy).filename().string();
        std::ranges::move(
            admin::judge_proxy_ports({.proxy = name,
                                      .http_port = config.load_balancer_config.render.http_port,
                                      .https_port = config.load_balancer_config.render.https_port,
                                      .listeners = context.listeners,
                                      .proxy_runs = !find_local_processes(name).empty(),
                                      .node_answers = context.node_answers()}),
            std::back_inserter(found));
    }
    // There is no firewall between nodes on one host.
    if (!config.bind.is_loopback() && !has_lost_all_members(context))
        found.push_back(admin::judge_firewall(context.firewall));
    return found;
}

namespace {

/// Reading the clock's state needs no privileges.
std::optional<bool> clock_is_synchronised() {
    timex clock{};
    if (adjtimex(&clock) < 0) return std::nullopt;
    return (clock.status & STA_UNSYNC) == 0;
}

/// The limit of the running node, or the one that a node started from here would have.
std::uint64_t open_files_max(int process) {
    constexpr std::string_view label = "Max open files";
    std::ifstream in("/proc/" + std::to_string(process) + "/limits");
    for (std::string line; std::getline(in, line);) {
        if (!line.starts_with(label)) continue;
        std::istringstream fields(line.substr(label.size()));
        std::uint64_t soft = 0;
        // "unlimited" cannot be parsed as a number.
        return fields >> soft ? soft : std::uint64_t{RLIM_INFINITY};
    }
    return runtime::descriptors_max();
}

admin::Ipv6Facts ipv6_facts(const DoctorContext& context) {
    admin::Ipv6Facts facts;
    if (!context.config) return facts;
    const auto needs = [&facts](const char* key, const Endpoint& address) {
        if (address.is_ipv4() || address.is_unspecified() || address.is_loopback()) return;
        facts.needed_by.push_back(std::string(key) + " is " + address.ip_text());
    };
    needs("bind-address", context.config->bind);
    if (context.config->advertise) needs("advertise-address", *context.config->advertise);
    if (context.ipv6_members > 0) {
        facts.needed_by.push_back("members with IPv6 addresses: " +
                                  std::to_string(context.ipv6_members));
    }
    const auto addresses = providers::enumerate_network();
    facts.has_address =
        addresses && std::ranges::any_of(*addresses, [](const providers::InterfaceAddress& each) {
            return each.up && each.global && !each.address.is_ipv4();
        });
    return facts;
}

admin::UnitFacts unit_facts(const DoctorContext& context) {
    std::error_code ignored;
    admin::UnitFacts facts{.is_systemd = std::filesystem::exists("/run/systemd/system", ignored),
                           .node_answers = context.node_answers()};
    if (!facts.is_systemd) return facts;
    const auto said = runtime::ask_program({"systemctl", "show", "scrimplb.service", "--property",
                                            "LoadState,ActiveState,UnitFileState,ExecStart"});
    const auto says = [&said](std::string_view text) {
        return said && said->find(text) != std::string::npos;
    };
    facts.is_loaded = says("LoadState=loaded");
    facts.is_active = says("ActiveState=active");
    facts.is_enabled = says("UnitFileState=enabled");
    facts.is_for_file =
        says(std::filesystem::absolute(context.config_path, ignored).lexically_normal().string());
    return facts;
}

}  // namespace

admin::Diagnoses examine_host(const DoctorContext& context) {
    admin::Diagnoses found = admin::judge_ipv6(ipv6_facts(context));
    found.push_back(admin::judge_clock(clock_is_synchronised()));
    for (admin::Diagnosis& each :
         admin::judge_resources({.memory_bytes = runtime::Memory().available().value_or(0),
                                 .files_max = open_files_max(context.process)})) {
        found.push_back(std::move(each));
    }
    if (!runtime::own_container().exists) found.push_back(admin::judge_unit(unit_facts(context)));
    return found;
}

}  // namespace scrimp::app
