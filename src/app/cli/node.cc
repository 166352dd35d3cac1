// `scrimplb leave`, `join`, `force-leave` and `reload`, for any running node; and `revoke` and
// `release`, for a load balancer.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "plan/hints/words.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

constexpr const char* leave_footer =
    "As SIGTERM: a backend drains first. The command returns when the node has left. Ctrl-C\n"
    "ends the command, and the node leaves all the same. systemd does not start it again.\n"
    "Exit status: 0 it has left, and gets no requests any more; 1 not, or it is not known (the\n"
    "reason is printed).\n";

constexpr const char* join_footer =
    "Exit status: 0 at least one answered, 1 none did.\n"
    "Examples:\n"
    "  scrimplb join 10.0.0.5\n"
    "  scrimplb join 10.0.0.5:9999 '[fd00::7]:9999'\n";

constexpr const char* force_leave_footer =
    "For a machine that is gone for good. Otherwise it is listed as offline for three days.\n"
    "Every node learns of it. Its sites with access rules stay closed until `scrimplb release`.\n"
    "A running member is not removed.\n"
    "Exit status: 0 it is forgotten; 1 not (the reason is printed).\n"
    "Example:\n"
    "  scrimplb force-leave b7\n";

constexpr const char* revoke_footer =
    "On a balancer. Every balancer drops the machine's key of WireGuard, also if it is running,\n"
    "and the cluster forgets it as after `force-leave`. It returns only by a new invitation.\n"
    "Exit status: 0 it is revoked; 1 not, or not on every balancer (the reason is printed).\n"
    "Example:\n"
    "  scrimplb revoke home2\n";

constexpr const char* release_footer =
    "A site without a backend is down and answered with 503, for three days at most. After this\n"
    "it is forgotten, with the access rules of its former backends: the application at \"/\",\n"
    "or a wildcard's, answers instead. Every balancer learns of it.\n"
    "Exit status: 0 it is released; 1 not (the reason is printed).\n"
    "Examples:\n"
    "  scrimplb release admin\n"
    "  scrimplb release shop.example/admin\n";

constexpr const char* reload_footer =
    "As SIGHUP, and waits for the balancers.\n"
    "Exit status: 0 it is in force; 1 a part of it has a mistake, needs a restart, or is not\n"
    "served by a balancer (the reason is printed).\n";

struct NodeWords {
    AdminOptions admin{};
    std::vector<std::string> addresses{};
    std::string node{};
    std::string application{};
};

/// Invalid UTF-8 is replaced by U+FFFD, so that the node can report the wrong argument.
int act(const NodeWords& words, const std::string& path, const Json& body) {
    return act_and_print(words.admin, path, body);
}

/// Users of certbot expect `revoke` to take a domain, but a node's name may look like one too.
int revoke_node(const NodeWords& words) {
    const int status = act(words, "/v1/revoke", {{"node", words.node}});
    if (status == 0 || !plan::looks_like_site(words.node)) return status;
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
    add("leave", "Drain the node on this machine, leave the cluster and stop it", leave_footer,
        [](const NodeWords& words) { return act(words, "/v1/leave", Json::object()); });

    const auto [join, joined] =
        add("join", "Join the cluster of the nodes at these addresses now", join_footer,
            [](const NodeWords& words) {
                return act(words, "/v1/join", {{"addresses", words.addresses}});
            });
    join->add_option("address", joined->addresses, "Where nodes are reached")
        ->type_name("ADDRESS[:PORT]")
        ->required();

    const auto [force, forced] =
        add("force-leave", "Forget a machine that is gone for good", force_leave_footer,
            [](const NodeWords& words) {
                return act(words, "/v1/force-leave", {{"node", words.node}});
            });
    force->add_option("node", forced->node, "The member's name")->type_name("NODE")->required();

    const auto [revoke, revoked] =
        add("revoke", "Remove a machine from the tunnel for good", revoke_footer, revoke_node);
    revoke->add_option("node", revoked->node, "Its name, or its address in the tunnel")
        ->type_name("NODE")
        ->required();

    const auto [release, released] =
        add("release", "Forget a site whose backends are gone for good", release_footer,
            [](const NodeWords& words) {
                return act(words, "/v1/release", {{"application", words.application}});
            });
    release->add_option("app", released->application, "The application, or a domain")
        ->type_name("APP")
        ->required();

    add("reload", "Read the configuration again, and print the result", reload_footer,
        [](const NodeWords& words) { return act(words, "/v1/reload", Json::object()); });
}

}  // namespace scrimp::app
