// `scrimplb leave`, `join`, `force-leave`, `purge`, `failback` and `reload`, for any running node;
// and `revoke` and `release`, for a load balancer.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "base/endpoint.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

constexpr const char* leave_footer =
    "This has the same effect as SIGTERM, and returns when the node has left. systemd does not\n"
    "restart the node afterwards. Ctrl-C does not cancel the shutdown.\n"
    "Example:\n"
    "  scrimplb leave\n";

constexpr const char* join_footer =
    "The command succeeds if at least one of the nodes responds.\n"
    "Example:\n"
    "  scrimplb join 10.0.0.5 '[fd00::7]:9999'\n";

constexpr const char* force_leave_footer =
    "Every node forgets the machine, which would otherwise be listed as offline for three days.\n"
    "Balancers stop routing to it. If a site has guards and no other backend, it returns 503\n"
    "until you run `scrimplb release`. You cannot remove a running node.\n"
    "Example:\n"
    "  scrimplb force-leave b7\n";

constexpr const char* revoke_footer =
    "Every balancer removes the machine's WireGuard key, even if the machine is running. The "
    "machine\n"
    "needs a new invitation to join again.\n"
    "Example:\n"
    "  scrimplb revoke home2\n";

constexpr const char* release_footer =
    "A site without a backend returns 503 for up to three days. This command removes the site\n"
    "and its access rules from every balancer at once. Requests for the site then fall through\n"
    "to the site at the domain's root path or to a wildcard site, if one exists.\n"
    "Example:\n"
    "  scrimplb release shop.example.com/admin\n";

constexpr const char* purge_footer =
    "The command returns when no balancer serves an old copy any more. A site that is down then\n"
    "has no copies to serve. The URL of a page empties the whole site that serves it.\n"
    "Example:\n"
    "  scrimplb purge blog.example.com\n";

constexpr const char* failback_footer =
    "A site stays on its standby if the standby may have accepted a write. Copy the standby's\n"
    "data to the primary first, because Scrimp LB does not. The primary must be healthy.\n"
    "Example:\n"
    "  scrimplb failback shop.example.com\n";

constexpr const char* reload_footer =
    "This has the same effect as SIGHUP, but waits for the balancers. It exits with 1 if a file "
    "has\n"
    "an error, if a setting needs a restart, or if a balancer does not apply the change.\n"
    "Example:\n"
    "  scrimplb reload\n";

struct NodeWords {
    AdminOptions admin{};
    std::vector<std::string> addresses{};
    std::string node{};
    std::string application{};
};

/// Invalid UTF-8 is replaced by U+FFFD, so that the node can report the wrong argument.
int send_node_action(const NodeWords& words, const std::string& path, const Json& body) {
    return act_and_print(words.admin, path, body);
}

int join_nodes(const NodeWords& words) {
    if (words.addresses.back().starts_with("scrimp_")) {
        return report_error(
            "`join` takes the address of a node. For an invitation, see `scrimplb help setup`",
            exit_usage);
    }
    return send_node_action(words, "/v1/join", {{"addresses", words.addresses}});
}

/// Users of certbot expect `revoke` to take a domain, but a node's name may look like one too.
int revoke_node(const NodeWords& words) {
    const int status = send_node_action(words, "/v1/revoke", {{"node", words.node}});
    if (status == 0 || words.node.find('.') == std::string::npos || parse_ip(words.node))
        return status;
    return report_error(
        "`revoke` removes a machine. To revoke a certificate, see \"Account and keys\" in tls.md",
        status);
}

}  // namespace

void add_node_verbs(CLI::App& cli, Verbs& verbs) {
    const auto add = [&](const char* verb, const char* what, const char* footer,
                         int (*run)(const NodeWords&)) {
        auto words = std::make_shared<NodeWords>();
        CLI::App* const command = cli.add_subcommand(verb, what);
        command->footer(footer);
        add_where(*command, {words, &words->admin});
        verbs.push_back({command, [words, run] { return run(*words); }});
        return std::pair(command, words);
    };
    add("leave", "Drain this node, leave the cluster and stop", leave_footer,
        [](const NodeWords& words) {
            return send_node_action(words, "/v1/leave", Json::object());
        });

    const auto [join, joined] =
        add("join", "Join a cluster through the nodes at these addresses", join_footer, join_nodes);
    join->add_option("address", joined->addresses, "The address of a node")
        ->type_name("ADDRESS[:PORT]")
        ->required();

    const auto [force, forced] =
        add("force-leave", "Remove a permanently offline machine from the cluster",
            force_leave_footer, [](const NodeWords& words) {
                return send_node_action(words, "/v1/force-leave", {{"node", words.node}});
            });
    force->add_option("node", forced->node, "The node's name")->type_name("NODE")->required();

    const auto [revoke, revoked] = add("revoke", "Remove a machine from the tunnel (on a balancer)",
                                       revoke_footer, revoke_node);
    revoke->add_option("node", revoked->node, "The machine's name or tunnel address")
        ->type_name("NODE")
        ->required();

    const auto [release, released] =
        add("release", "Remove a site that no longer has backends (on a balancer)", release_footer,
            [](const NodeWords& words) {
                return send_node_action(words, "/v1/release", {{"application", words.application}});
            });
    release
        ->add_option("app", released->application,
                     "An application, a domain, or a domain with a path")
        ->type_name("APP")
        ->required();

    const auto [purge, purged] =
        add("purge", "Empty the cache of a site", purge_footer, [](const NodeWords& words) {
            return send_node_action(words, "/v1/purge", {{"application", words.application}});
        });
    purge->add_option("site", purged->application, "A domain, a URL or an application")
        ->type_name("SITE")
        ->required();

    const auto [failback, returned] = add(
        "failback", "Return a site from its standby to its primary", failback_footer,
        [](const NodeWords& words) {
            return send_node_action(words, "/v1/failback", {{"application", words.application}});
        });
    failback->add_option("site", returned->application, "A domain or an application")
        ->type_name("SITE")
        ->required();

    add("reload", "Reload the configuration without a restart", reload_footer,
        [](const NodeWords& words) {
            return send_node_action(words, "/v1/reload", Json::object());
        });
}

}  // namespace scrimp::app
