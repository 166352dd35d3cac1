#include "app/doctor/doctor.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <iterator>
#include <utility>

#include "app/config/sections.h"
#include "app/engines/common/listening_ports.h"
#include "runtime/host/unix_stream.h"
#include "runtime/http/client.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

/// From the package: its configuration directory, and the state directory and user of its unit.
constexpr std::string_view packaged_folder = "/etc/scrimplb/";
constexpr const char* packaged_state = "/var/lib/scrimplb";
constexpr const char* packaged_user = "scrimplb";

bool is_packaged(const std::string& config_path) {
    return config_path.starts_with(packaged_folder);
}

/// The environment of the node, which gets its state directory from systemd. A keyring file with a
/// fault is reported in `keyring_fault` and replaced by a dummy key, so that the rest can be read.
Environment forgiving_environment(const std::string& config_path, std::string& keyring_fault) {
    Environment environment = environment_of_this_host();
    std::error_code ignored;
    if (environment.state_directory.empty() && is_packaged(config_path) &&
        std::filesystem::exists(packaged_state, ignored)) {
        environment.state_directory = packaged_state;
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
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        lines.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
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
    const auto answer = runtime::ask_admin(socket, "GET", target, "", [](std::string_view) {});
    if (!answer || answer->status != 200) return Json::object();
    Result<Json> json = parse_json(answer->body, {.bytes_max = answer->body.size()});
    return json && json->is_object() ? *std::move(json) : Json::object();
}

std::string text_member(const Json& object, std::string_view key) {
    const Json* const value = find_member(object, key);
    return value != nullptr && value->is_string() ? value->get<std::string>() : "";
}

void read_failing_sites(const Json& status, admin::NodeFacts& node) {
    const Json* const sites = find_member(status, "sites");
    if (sites == nullptr || !sites->is_object()) return;
    for (const std::string_view state : {"down", "degraded"}) {
        const Json* const count = find_member(*sites, state);
        if (count == nullptr || !count->is_number_unsigned()) continue;
        node.failing_sites_total += count->get<std::size_t>();
    }
    const Json* const troubled = find_member(*sites, "troubled");
    for (const Json& site : troubled == nullptr ? Json::array() : *troubled) {
        if (!site.is_object()) continue;
        node.failing_sites.push_back({text_member(site, "name"), text_member(site, "state"),
                                      text_member(site, "reason"), text_member(site, "remedy")});
    }
}

void ask_node(DoctorContext& context) {
    context.node.own_version = SCRIMP_VERSION;
    if (context.node.socket.empty()) return;
    context.process = maker_of(context.node.socket, context.node.answer);
    if (!context.node_answers()) return;
    const Json status = asked(context.node.socket, "/v1/status");
    context.node.version = text_member(status, "version");
    context.node_address = text_member(status, "address");
    const Json* const warnings = find_member(status, "warnings");
    for (const Json& warning : warnings == nullptr ? Json::array() : *warnings) {
        if (warning.is_string()) context.node.warnings.push_back(warning.get<std::string>());
    }
    read_failing_sites(status, context.node);
    const Json members = asked(context.node.socket, "/v1/members");
    const Json* const rows = find_member(members, "members");
    for (const Json& row : rows == nullptr ? Json::array() : *rows) {
        if (!row.is_object()) continue;
        const std::string address = text_member(row, "address");
        context.ipv6_members += address.starts_with('[') ? 1U : 0U;
        const auto endpoint = parse_endpoint(address);
        if (endpoint && text_member(row, "role") == "load-balancer") {
            context.balancers.push_back(*endpoint);
        }
    }
}

bool is_true(const Json& object, std::string_view key) {
    const Json* const value = find_member(object, key);
    return value != nullptr && *value == true;
}

bool is_blocked(const Json& ways, std::string_view to, std::string_view from) {
    const Json* const there = find_member(ways, to);
    const Json* const back = find_member(ways, from);
    return (there != nullptr && *there == false) || (back != nullptr && *back == false);
}

/// The node queries every member over UDP and TCP, which takes at most two seconds.
admin::FirewallFacts survey_firewalls(const std::string& socket, std::uint16_t gossip_port) {
    admin::FirewallFacts facts{.gossip_port = gossip_port};
    const Json survey = asked(socket, "/v1/survey");
    const Json* const members = find_member(survey, "members");
    if (members == nullptr || !members->is_array()) return facts;
    facts.surveyed = true;
    for (const Json& member : *members) {
        const Json* const ways = member.is_object() ? find_member(member, "ways") : nullptr;
        if (ways == nullptr || !ways->is_object() || is_true(member, "self")) continue;
        const std::string name = text_member(member, "name");
        // Programs other than ours answer gossip's pings, and no survey.
        const bool is_reached = is_true(member, "answered") || is_true(*ways, "udp_to");
        if (is_reached) {
            ++facts.reached;
        } else {
            facts.silent.push_back(name);
        }
        if (is_blocked(*ways, "udp_to", "udp_from")) facts.blocked.push_back(name + " (UDP)");
        if (is_blocked(*ways, "tcp_to", "tcp_from")) facts.blocked.push_back(name + " (TCP)");
    }
    return facts;
}

runtime::User runner_of(const DoctorContext& context) {
    if (context.process != 0) {
        if (auto running = runtime::user_of_process(context.process)) return *std::move(running);
    }
    if (is_packaged(context.config_path)) {
        if (auto packaged = runtime::user_named(packaged_user)) return *std::move(packaged);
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
        add(examine_ports(context));
        add(examine_files(context));
        add(examine_proxy(context));
    }
    add(examine_host(context));
    return view;
}

}  // namespace scrimp::app
