#include "app/doctor/doctor.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <iterator>
#include <utility>

#include "app/commands/node_client.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/engines/common/listening_ports.h"
#include "base/lines.h"
#include "runtime/host/unix_stream.h"
#include "text/json_fields.h"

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

Json asked(const std::string& socket, const std::string& target) {
    return NodeClient(socket).view(target).value_or(Json());
}

void read_failing_sites(const Json& status, admin::NodeFacts& node) {
    const Json& sites = value_at(status, "sites");
    node.failing_sites_total =
        static_cast<std::size_t>(count_at(sites, "down") + count_at(sites, "degraded"));
    for (const Json& site : list_at(sites, "troubled")) {
        node.failing_sites.push_back({string_at(site, "name"), string_at(site, "state"),
                                      string_at(site, "reason"), string_at(site, "remedy")});
    }
}

void ask_node(DoctorContext& context) {
    context.node.own_version = SCRIMP_VERSION;
    if (context.node.socket.empty()) return;
    context.process = maker_of(context.node.socket, context.node.answer);
    if (!context.node_answers()) return;
    const Json status = asked(context.node.socket, "/v1/status");
    context.node.version = string_at(status, "version");
    context.node_address = string_at(status, "address");
    for (const Json& warning : list_at(status, "warnings")) {
        if (warning.is_string()) context.node.warnings.push_back(warning.get<std::string>());
    }
    read_failing_sites(status, context.node);
    const Json members = asked(context.node.socket, "/v1/members");
    for (const Json& row : list_at(members, "members")) {
        const std::string address = string_at(row, "address");
        context.ipv6_members += address.starts_with('[') ? 1U : 0U;
        const auto endpoint = parse_endpoint(address);
        if (endpoint && string_at(row, "role") == "load-balancer") {
            context.balancers.push_back(*endpoint);
        }
    }
}

bool is_blocked(const Json& ways, std::string_view to, std::string_view from) {
    return value_at(ways, to) == false || value_at(ways, from) == false;
}

/// The node queries every member over UDP and TCP, which takes at most two seconds.
admin::FirewallFacts survey_firewalls(const std::string& socket, std::uint16_t gossip_port) {
    admin::FirewallFacts facts{.gossip_port = gossip_port};
    const Json survey = asked(socket, "/v1/survey");
    facts.surveyed = value_at(survey, "members").is_array();
    for (const Json& member : list_at(survey, "members")) {
        const Json& ways = value_at(member, "ways");
        if (!ways.is_object() || flag_at(member, "self")) continue;
        const std::string name = string_at(member, "name");
        // Programs other than ours answer gossip's pings, and no survey.
        const bool is_reached = flag_at(member, "answered") || flag_at(ways, "udp_to");
        if (is_reached) {
            ++facts.reached;
        } else {
            facts.silent.push_back(name);
        }
        if (is_blocked(ways, "udp_to", "udp_from")) facts.blocked.push_back(name + " (UDP)");
        if (is_blocked(ways, "tcp_to", "tcp_from")) facts.blocked.push_back(name + " (TCP)");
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
    ask_node(context);
    if (context.node_answers() && context.config && !context.config->bind.is_loopback()) {
        context.firewall = survey_firewalls(context.node.socket, context.config->bind.port);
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
        add(examine_files(context));
        add(examine_proxy(context));
    }
    add(examine_host(context));
    return view;
}

}  // namespace scrimp::app
