#include "app/doctor/doctor.h"

#include <net/if.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <iterator>
#include <utility>

#include "admin/doctor/tunnel.h"
#include "admin/views/answers.h"
#include "app/commands/node_client.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/engines/common/listening_ports.h"
#include "base/lines.h"
#include "problems/catalogue.h"
#include "runtime/host/own_container.h"
#include "runtime/host/unix_stream.h"

namespace scrimp::app {
namespace {

bool is_packaged(const std::string& config_path) {
    return config_path.starts_with(packaged::folder);
}

/// The environment of the node, which gets its state directory from systemd. A keyring file with a
/// fault is reported in `keyring_fault` and replaced by a dummy key, so that the rest can be read.
Environment forgiving_environment(const std::string& config_path, std::string& keyring_fault) {
    Environment environment = environment_of_this_host();
    std::error_code ignored;
    if (environment.state_directory.empty() && is_packaged(config_path) &&
        std::filesystem::exists(packaged::state, ignored)) {
        environment.state_directory = packaged::state;
    }
    environment.read_keyring = [&keyring_fault](const std::string& path) {
        Result<wire::Keyring> keys = read_keyring(path);
        if (keys) return keys;
        keyring_fault = keys.error().message;
        wire::Keyring none;
        (void)none.add(Bytes(16));
        return Result<wire::Keyring>(std::move(none));
    };
    return environment;
}

std::vector<std::string> lines_of(std::string_view text) {
    std::vector<std::string> lines;
    while (!text.empty()) lines.emplace_back(take_line(text));
    return lines;
}

/// Returns the process that created the socket, according to the kernel, or 0 if that is unknown.
int maker_of(const std::string& socket_path, admin::NodeFacts::Answer& answer) {
    using Answer = admin::NodeFacts::Answer;
    int error = 0;
    const auto stream = runtime::UnixStream::connect(socket_path, never, &error);
    if (!stream) {
        answer = error == EACCES         ? Answer::Denied
                 : error == ECONNREFUSED ? Answer::Left
                                         : Answer::Nobody;
        return 0;
    }
    answer = Answer::Yes;
    ucred maker{};
    socklen_t size = sizeof maker;
    // After a failure `maker` is still zero, which is the right result.
    (void)::getsockopt(stream->descriptor(), SOL_SOCKET, SO_PEERCRED, &maker, &size);
    return maker.pid;
}

void take_status(const admin::StatusAnswer& status, DoctorContext& context) {
    context.node_address = status.address;
    admin::NodeFacts& node = context.node;
    node.version = status.version;
    node.problems = status.problems;
    context.tunnel = status.tunnel;
}

void collect_node_facts(DoctorContext& context) {
    context.node.own_version = SCRIMP_VERSION;
    if (context.node.socket.empty()) return;
    context.process = maker_of(context.node.socket, context.node.answer);
    if (!context.node_answers()) return;
    const NodeClient node(context.node.socket);
    const auto warn = [&context](const std::string& error) {
        context.reach.checks = {{"outside", admin::Verdict::Unknown, "not checked: " + error}};
    };
    const auto status =
        node.get_optional("/v1/checks", warn).and_then([&](const std::string& results) {
            context.reach = parse_struct<admin::CheckResults>(results).value_or(context.reach);
            return node.view<admin::StatusAnswer>("/v1/status");
        });
    status ? take_status(*status, context)
           : context.node.problems.push_back(
                 {{&problems::unclassified, "", as_sentence(status.error().message)}});
    const auto all = node.view<admin::MembersAnswer>("/v1/members");
    if (!all) return;
    for (const admin::MemberRow& member : all->members) {
        context.ipv6_members += member.address.starts_with('[') ? 1U : 0U;
        const auto endpoint = parse_endpoint(member.address);
        if (endpoint && member.role == service::Role::LoadBalancer) {
            context.balancers.push_back(*endpoint);
        }
    }
}

/// The node queries every member over UDP and TCP, which takes at most two seconds.
admin::FirewallFacts survey_firewalls(const DoctorContext& context) {
    const Config& config = *context.config;
    admin::FirewallFacts facts{.gossip_port = config.bind.port,
                               .has_only_tunnel = config.has_only_tunnel()};
    const auto survey = NodeClient(context.node.socket).view<admin::SurveyAnswer>("/v1/survey");
    if (!survey) return facts;
    facts.surveyed = true;
    for (const admin::SurveyRow& member : survey->members) {
        // The tunnel does not connect backends.
        const bool is_apart = context.tunnel && !config.load_balancer &&
                              std::ranges::count(context.tunnel->peers, member.name,
                                                 &admin::TunnelPeerRow::name) == 0;
        if (member.self || is_apart) continue;
        const auto& [udp_to, udp_from, tcp_to, tcp_from] = member.ways;
        // Programs other than ours answer gossip's pings, and no survey.
        if (member.answered || udp_to == true) {
            ++facts.reached;
        } else {
            facts.silent.push_back(member.name);
        }
        if (udp_to == false || udp_from == false) facts.blocked.push_back(member.name + " (UDP)");
        if (tcp_to == false || tcp_from == false) facts.blocked.push_back(member.name + " (TCP)");
    }
    return facts;
}

runtime::User runner_of(const DoctorContext& context) {
    if (context.process != 0) {
        if (auto running = runtime::user_of_process(context.process)) return *std::move(running);
    }
    if (is_packaged(context.config_path)) {
        if (auto packaged = runtime::user_named(packaged::user)) return *std::move(packaged);
    }
    return runtime::this_user();
}

}  // namespace

DoctorContext gather_context(const std::string& config_path) {
    DoctorContext context{.config_path = config_path};
    auto config =
        load_config(config_path, forgiving_environment(config_path, context.keyring_fault));
    if (config) {
        context.node.socket = admin_socket_of(*config);
        context.config = *std::move(config);
    } else {
        context.mistakes = lines_of(config.error().message);
        context.node.socket = find_admin_socket("", "").value_or("");
    }
    collect_node_facts(context);
    if (context.node_answers() && context.config && !context.config->bind.is_loopback()) {
        context.firewall = survey_firewalls(context);
    }
    context.user = runner_of(context);
    context.listeners = find_listeners();
    return context;
}

namespace {

admin::Diagnoses examine_configuration(const DoctorContext& context) {
    const std::string& path = context.config_path;
    if (runtime::may_access(path, F_OK) && !runtime::may_access(path, R_OK)) {
        return {{"configuration", admin::Verdict::Unknown, "you may not read " + path,
                 "run doctor as root"}};
    }
    std::vector<std::string> mistakes = context.mistakes;
    const runtime::ScopedUser scoped_user(context.user);
    if (mistakes.empty() && !runtime::may_access(path, R_OK)) {
        mistakes.push_back(path + ": " + context.user.name + " (the node's user) may not read it");
    }
    return admin::judge_configuration(
        path, context.is_balancer(), mistakes,
        context.config ? context.config->warnings : std::vector<std::string>{});
}

}  // namespace

admin::DoctorView examine(const DoctorContext& context) {
    admin::DoctorView view{.version = SCRIMP_VERSION, .file = context.config_path};
    const auto add = [&view](admin::Diagnoses found) {
        std::ranges::move(found, std::back_inserter(view.diagnoses));
    };
    add(examine_configuration(context));
    add(admin::judge_node(context.node));
    if (context.config) {
        add(examine_plugins(context));
        add(examine_public_dns(context));
        add(examine_ports(context));
        add(admin::diagnoses_of(context.reach));
        if (context.config->tunnel) {
            add(admin::judge_tunnel(context.tunnel, if_nametoindex(service::tunnel_interface) != 0,
                                    context.node.problems));
        }
        add(examine_files(context));
        add(examine_proxy(context));
    }
    add(examine_host(context));
    for (admin::Diagnosis& each : view.diagnoses)
        each.remedy = runtime::with_local_commands(std::move(each.remedy));
    return view;
}

}  // namespace scrimp::app
