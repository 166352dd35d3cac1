#include "app/setup/setup_steps.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/words.h"
#include "admin/views/answers.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/doctor/doctor.h"
#include "app/engines/common/firewall.h"
#include "app/engines/engines.h"
#include "app/setup/container_start.h"
#include "app/setup/exposure.h"
#include "app/setup/install_command.h"
#include "app/setup/invitation.h"
#include "app/setup/name_steps.h"
#include "app/setup/packages.h"
#include "app/setup/pending.h"
#include "app/setup/public_dns.h"
#include "app/setup/request.h"
#include "app/setup/systemctl.h"
#include "app/setup/tunnel_join.h"
#include "app/setup/tunnel_steps.h"
#include "plan/sites/lasting_problems.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

Result<void> start_unit(const std::string& unit) {
    return systemctl("enable", unit).and_then([&] { return systemctl("start", unit); });
}

Result<void> write_dns_token(const SetupChange& change, const runtime::User& user,
                             const CommandOptions& command) {
    if (change.dns_token.empty()) return {};
    if (auto written = runtime::replace_file(dns_token_path, change.dns_token); !written)
        return written;
    if (chown(dns_token_path, user.id, user.group) != 0) {
        return fail(std::string("cannot give ") + dns_token_path + " to " + user.name + ": " +
                    std::strerror(errno));
    }
    command.report("wrote", dns_token_path);
    return {};
}

/// As `scrimplb doctor` does.
Result<void> prove_public_dns(const CommandOptions& command) {
    const DoctorContext context = gather_context(packaged::main_file);
    if (!context.config) return fail("the configuration has mistakes; see them: scrimplb doctor");
    for (const admin::Diagnosis& each : examine_public_dns(context)) {
        if (each.verdict == admin::Verdict::Problem) {
            return fail(each.text());
        }
        command.report("dns", each.found);
    }
    return {};
}

Result<void> change_proxy(const ProxyChange& change, const CommandOptions& command) {
    if (change.text.empty()) {
        if (unlink(change.path.c_str()) != 0) {
            return fail("cannot remove " + change.path + ": " + std::strerror(errno));
        }
    } else {
        runtime::FileReaders readers = runtime::everybody;
        if (struct stat before{}; stat(change.path.c_str(), &before) == 0)
            readers = {.mode = before.st_mode & ACCESSPERMS, .group = before.st_gid};
        if (auto written = runtime::replace_file(change.path, change.text, readers); !written)
            return written;
    }
    command.report(change.text.empty() ? "removed" : "wrote", change.path + ", " + change.purpose);
    return {};
}

Result<void> start_proxy(const SetupChange& change, const CommandOptions& command) {
    if (!change.config.load_balancer) return {};
    for (const ProxyChange& each : change.proxy_changes) {
        if (Result<void> changed = change_proxy(each, command); !changed) return changed;
    }
    const std::string& unit = change.config.load_balancer_config.generator;
    return start_unit(unit)
        .and_then([&] {
            return change.proxy_changes.empty() ? Result<void>() : systemctl("reload", unit);
        })
        .and_then([] { return start_unit("scrimplb-activate.socket"); });
}

/// A node of this version that runs as its file says is left alone.
Result<void> start_node(const SetupChange& change, const CommandOptions& command) {
    const runtime::User user = *runtime::user_named(packaged::user);
    std::error_code ignored;
    std::filesystem::create_directory(packaged::applications, ignored);
    const NodeClient node(admin_socket_of(change.config));
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    const bool stays = !change.changes_file && !change.plan.keys && change.proxy_changes.empty() &&
                       !change.tunnel_peers && change.plan.name.empty() && status &&
                       status->version == SCRIMP_VERSION &&
                       node.act("/v1/reload", {{"wait", false}});
    if (!change.changes_file) command.report("unchanged", change.file.path());
    // The node stops before the keys change, so that it leaves its former cluster with the old key.
    return change.file.check_unchanged()
        .and_then([&] { return stays ? Result<void>() : systemctl("stop", "scrimplb"); })
        .and_then([&] { return write_keys(change, command); })
        .and_then([&] { return write_dns_token(change, user, command); })
        .and_then([&] {
            // If this fails, the node's start names the file.
            if (!stays) (void)runtime::ask_program({packaged::permissions_script});
            return change.changes_file ? change.file.write(change.text, user.group, command)
                                       : Result<void>();
        })
        .and_then([&] { return write_name(change); })
        .and_then([&] { return start_tunnel(change, command); })
        .and_then([&] { return start_proxy(change, command); })
        .and_then([] { return start_unit("scrimplb"); });
}

/// `what`, with the reason that `scrimplb status` gives first.
Result<void> not_yet(const NodeClient& node, const std::string& what) {
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    if (!status || status->warnings.empty()) return fail(what + "; see why: scrimplb doctor");
    return fail(what + ": " + status->warnings.front());
}

std::vector<std::string> other_balancers(const NodeClient& node) {
    std::vector<std::string> names;
    for (const auto& each : living_balancers(node).value_or(std::vector<KnownBalancer>())) {
        if (!each.is_self) names.push_back(each.name);
    }
    return names;
}

Result<void> await_cluster(const Config& config, const NodeClient& node,
                           const CommandOptions& command) {
    // A node does not accept a balancer that has its own name.
    Result<void> found = command.retry([&] {
        return other_balancers(node).empty() && !is_name_contested(node)
                   ? not_yet(node, "the node runs, but has not found a balancer")
                   : Result<void>();
    });
    if (!found) return found;
    const Result<std::string> name = await_unique_name(config, node, command);
    if (!name) return tl::unexpected(name.error());
    command.report("joined",
                   "the cluster of " + shortened_list(other_balancers(node)) + " as " + *name);
    return command.retry([]() -> Result<void> {
        const DoctorContext context = gather_context(packaged::main_file);
        if (context.firewall.surveyed && context.firewall.reached == 0) {
            return fail(
                "no balancer reaches this machine at " + context.node_address +
                ": open that port for the balancers, UDP and TCP; behind NAT, add --tunnel");
        }
        const admin::Diagnosis gossip = admin::judge_firewall(context.firewall);
        if (gossip.verdict != admin::Verdict::Problem) return {};
        return fail(gossip.text());
    });
}

bool publishes_seeds(const Config& config) {
    boost::asio::io_context unused;  // The store gets no request.
    const auto store = providers::open_chain(config.providers, unused);
    return store && (*store)->publishes();
}

Result<void> await_balancer(const Config& config, const NodeClient& node,
                            const CommandOptions& command) {
    const proxy::RenderOptions& web = config.load_balancer_config.render;
    const bool publishes = publishes_seeds(config);
    Result<void> works = command.retry([&]() -> Result<void> {
        if (!node.get("/readyz")) return not_yet(node, "the balancer is not ready");
        for (const std::uint16_t port : {web.http_port, web.https_port}) {
            if (try_connection(*parse_ip("127.0.0.1", port))) continue;
            return not_yet(node, "port " + std::to_string(port) + " does not answer");
        }
        const auto status = node.view<admin::StatusAnswer>("/v1/status");
        if (!publishes || (status && status->is_published)) return {};
        const std::string& seeds = status ? status->published : status.error().message;
        return fail("this balancer's address is not published" +
                    (seeds.empty() ? "" : ": " + seeds));
    });
    if (!works) return works;
    if (publishes) command.report("seeds", "this balancer's address is published");
    command.report("ports",
                   std::to_string(web.http_port) + " and " + std::to_string(web.https_port) +
                       " answer here; open them in your provider's firewall, if it has one");
    if (!web.automatic_https) return {};
    const std::string& directory = web.automatic_https->directory;
    command.report("certificates",
                   directory == lets_encrypt
                       ? "come from Let's Encrypt; `serve` agrees to its terms: "
                         "https://letsencrypt.org/repository/"
                       : "come from " + directory + "; `serve` agrees to its terms");
    return {};
}

/// Returns true if the node cannot work until an operator acts.
bool needs_operator(const NodeClient& node) {
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    return !status || is_name_contested(node) ||
           std::ranges::any_of(status->problems, plan::is_lasting,
                               &admin::StatusAnswer::Entry::problem);
}

/// Waits until the node has joined its cluster and, on a balancer, accepts visitors. Returns 0, or
/// exit_unconfirmed if that is still pending.
Result<int> await_node(const SetupChange& change, const NodeClient& node,
                       const CommandOptions& command) {
    const Config& config = change.config;
    Result<void> works;
    if (change.plan.joins) {
        works = await_cluster(config, node, command).map_error([&](const Error& error) {
            if (is_name_contested(node)) return error;
            return with_firewall_advice(error, {config.bind.port, true}, node);
        });
    }
    if (works && config.load_balancer) works = await_balancer(config, node, command);
    if (works) return 0;
    if (needs_operator(node)) return tl::unexpected(works.error());
    return leave_pending(works.error(), node, command);
}

/// `setup` keeps a limit that the operator has chosen.
void report_low_limit(const Config& config, const CommandOptions& command) {
    const Engine& engine = *engine_of(config);
    if (const auto low = engine.find_low_limit(engine.paths(config)))
        command.report("note", low->text());
}

Result<void> start_containers(const SetupChange& change, const CommandOptions& command) {
    const std::string role = change.config.load_balancer ? "balancer" : "backend";
    Result<void> started = start_container_units({.units = change.container_units,
                                                  .role = role,
                                                  .main_file = change.config.path,
                                                  .run = run_to_end,
                                                  .start_unit = start_unit});
    if (!started) return started;
    const std::string path = change.config.application_directory + "/" + usual_container_file;
    return command
        .retry([&path]() -> Result<void> {
            const ContainerFile file = read_container_file(path);
            if (file.boot.empty())
                return fail(path + " is not written; see why: journalctl -u scrimplb-containers");
            return file.fault.empty() ? Result<void>() : fail(file.fault);
        })
        .map([&] {
            command.report("containers",
                           "are served according to their labels; see: scrimplb apps");
            std::vector<std::string> closed;
            std::vector<std::string> unapproved;
            for (const ContainerEntry& entry : read_container_file(path).containers) {
                if (entry.is_unconfirmed) closed.push_back(entry.name);
                if (entry.is_unapproved) unapproved.push_back(entry.name);
            }
            if (!unapproved.empty()) {
                command.report(
                    "note", "containers with only another proxy's labels are not served: " +
                                shortened_list(unapproved) +
                                ". To review and approve them, run: scrimplb containers " + role);
            }
            if (closed.empty()) return;
            CommandOptions::warn(
                "the old proxy may have had access rules that cannot be read, so these containers "
                "are closed: " +
                shortened_list(closed) + ". To review and confirm them, run: scrimplb containers " +
                role);
        });
}

/// Returns whether visitors seem to get through.
bool check_firewall(const Config& config, const CommandOptions& command) {
    const proxy::RenderOptions& web = config.load_balancer_config.render;
    const auto passes = [&](const std::vector<FirewallPort>& ports, const std::string& whom) {
        const std::string doubt = firewall_doubt(ports, runtime::ask_program);
        if (!doubt.empty()) command.report("firewall", "may block " + whom + ", since " + doubt);
        return doubt.empty();
    };
    std::vector<FirewallPort> ports;
    if (config.tunnel) {
        ports.push_back({config.tunnel->endpoint->port, true});
        const std::string doubt = interface_doubt(service::tunnel_interface, runtime::ask_program);
        if (!doubt.empty()) command.report("firewall", "may block the tunnel, since " + doubt);
    }
    if (!config.bind.is_loopback() && !config.has_only_tunnel())
        ports.push_back({config.bind.port, true});
    if (!ports.empty()) passes(ports, "other machines");
    return passes({{web.http_port}, {web.https_port}}, "visitors");
}

/// ssh connects to the socket as the user who logs in, without sudo.
std::string dashboard_steps(const NodeClient& node) {
    if (runtime::own_container().exists) return "to open it, see: scrimplb dashboard";
    const char* const caller = std::getenv("SUDO_USER");
    const std::string user = caller == nullptr ? "root" : printable(caller);
    return (user == "root" ? ""
                           : "sudo usermod -aG scrimplb " + user +
                                 " (which also lets that user control the node); then ") +
           "on your computer: ssh -L 9990:" + node.socket() + " " + user +
           "@THIS-MACHINE, and open http://localhost:9990/";
}

/// Only a person gets an invitation: the output of a script ends in a log.
void report_next(Config config, const NodeClient& node, const CommandOptions& command) {
    if (config.load_balancer) command.report("dashboard", dashboard_steps(node));
    command.report("next", "scrimplb serve DOMAIN PORT");
    config.gossip.envelope.keys = read_keyring(config.keyring_file).value_or(wire::Keyring());
    const auto invitation = make_invitation(config, node, invitation_default);
    if (!invitation) return;
    if (const auto install = find_install_command())
        command.report("install", "on another machine, as root: " + *install);
    command.report("or", "scrimplb setup backend, on another machine, with " +
                             (isatty(STDOUT_FILENO) == 1
                                  ? "this invitation, valid for " + rough_text(invitation_default) +
                                        ":\n" + service::invitation_text(*invitation)
                                  : std::string("an invitation from `scrimplb invite`")));
}

}  // namespace

Result<void> write_keys(const SetupChange& change, const CommandOptions& command) {
    if (!change.plan.keys) return {};
    const std::string path = packaged::keyring_file;
    if (const auto before = read_keyring(path); before && change.file.exists()) {
        if (Result<void> kept = write_keyring(path + ".before", *before); !kept) return kept;
        command.report("kept", path + ".before, the keys of the former cluster");
    }
    if (Result<void> written = write_keyring(path, *change.plan.keys); !written) return written;
    command.report("wrote", path);
    return {};
}

Result<int> apply_setup(SetupChange& change, const CommandOptions& command) {
    const Config& config = change.config;
    // Websites do not need these packages, so a machine without access to a mirror goes on.
    if (const auto installed = install_packages(change.stream_packages, "TCP and UDP", command);
        !installed) {
        CommandOptions::warn("TCP and UDP ports cannot be served yet: " +
                             installed.error().message);
    }
    // The packages come first, so that a failed installation leaves no unused peer on a balancer.
    Result<void> works = install_packages(change.tunnel_packages, "the tunnel", command)
                             .and_then([&] { return join_tunnel(change, command); })
                             .and_then([&] { return start_node(change, command); });
    const NodeClient node(admin_socket_of(config));  // Its folder is made at the first start.
    if (works && config.tunnel) works = await_tunnel(node, command);
    if (works && change.facts.public_dns) works = prove_public_dns(command);
    const Result<int> status = works.and_then([&] { return await_node(change, node, command); });
    if (!status) return tl::unexpected(status.error());
    if (config.load_balancer) report_low_limit(config, command);
    if (!change.container_units.empty()) works = start_containers(change, command);
    if (!works) return tl::unexpected(works.error());
    const bool reaches_all = !config.load_balancer || !config.tunnel ||
                             await_handshakes(change.plan.tunnel, node, command);
    const bool is_open = !config.load_balancer || check_firewall(config, command);
    report_next(config, node, command);
    return reaches_all && is_open ? *status : exit_unconfirmed;
}

}  // namespace scrimp::app
