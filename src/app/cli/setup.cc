// `scrimplb setup` and `invite`.
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/command_flags.h"
#include "app/engines/engines.h"
#include "app/setup/install_command.h"
#include "app/setup/invitation.h"
#include "app/setup/setup.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* setup_footer =
    "Paste the invitation at the prompt, pipe it in, or set the variable SCRIMPLB_INVITATION.\n"
    "You can run setup again at any time; it changes only the settings that you pass.\n"
    "Exit status 3 means that the node is running, but a firewall seems to block visitors or\n"
    "another machine has not connected through the tunnel.\n"
    "Examples:\n"
    "  scrimplb setup balancer --tunnel\n"
    "  scrimplb setup balancer --public-dns cloudflare://example.com/lb\n"
    "  scrimplb setup backend --seeds 's3://my-seeds?region=eu-west-1'\n";

constexpr const char* invite_footer =
    "Any number of machines can use the invitation until it expires. To revoke it early, rotate\n"
    "the gossip key.\n"
    "Example:\n"
    "  scrimplb invite --for 24h | ssh 10.0.0.6 scrimplb setup backend\n";

void add_setup_verb(CLI::App& setup, bool is_balancer, Verbs& verbs) {
    const auto arguments = std::make_shared<SetupArguments>();
    arguments->options.is_balancer = is_balancer;
    CLI::App* const command =
        is_balancer
            ? setup.add_subcommand("balancer", "Receive visitors' requests on ports 80 and 443")
            : setup.add_subcommand("backend", "Join a cluster with an invitation");
    command->footer(setup_footer);
    command
        ->add_option(
            "invitation", arguments->invitation,
            "The invitation (visible in the process list), file:PATH, or - for standard input")
        ->type_name("INVITATION");
    if (is_balancer) {
        std::vector<std::string> names;
        for (const Engine* const engine : engines()) names.emplace_back(engine->traits().name);
        command
            ->add_option("--proxy", arguments->proxy,
                         "The reverse proxy (default: the installed one)")
            ->type_name("NAME")
            ->transform(CLI::IsMember(names, CLI::ignore_case));
        command->add_flag("--join", arguments->options.joins,
                          "Join an existing cluster as an additional balancer");
        command->add_flag("--tunnel", arguments->options.tunnel,
                          "Let machines on other networks join through WireGuard");
        command
            ->add_option("--tunnel-endpoint", arguments->tunnel_endpoint,
                         "Enable the tunnel with this public address or DNS name")
            ->type_name("ADDRESS[:PORT]");
        command
            ->add_option("--email", arguments->options.email,
                         "The contact address of the ACME account, which some certificate "
                         "authorities require")
            ->check([](const std::string& typed) {
                const bool is_valid = typed.empty() || typed.find('@') != std::string::npos;
                return is_valid ? "" : "an email address must contain @";
            })
            ->type_name("ADDRESS");
        command
            ->add_option("--public-dns", arguments->public_dns,
                         "Use this DNS provider for failover and DNS-01 challenges")
            ->type_name("PROVIDER://ZONE/NAME");
        command
            ->add_option("--dns-token-file", arguments->dns_token_file,
                         "Copy the DNS provider's token from this file instead of asking for it")
            ->type_name("FILE");
    } else {
        command->add_flag("--tunnel", arguments->options.tunnel,
                          "Use the tunnel even if a private network is available");
        command->add_flag(
            "--run", arguments->options.runs,
            "Join if necessary, then run the node in the foreground, for example in a container");
    }
    command->add_flag("--replace", arguments->options.replaces,
                      "Take over the name of an offline machine, for example after a "
                      "reinstallation");
    // Debian 12's CLI11 would set a bound std::optional to false, even without the flag.
    command->add_flag_function(
        "--containers",
        [arguments](std::int64_t count) { arguments->options.serves_containers = count > 0; },
        "Serve Docker or Podman containers according to their labels");
    command
        ->add_option("--address", arguments->options.address,
                     "The address or interface at which other machines reach this one")
        ->type_name("ADDRESS");
    command
        ->add_option("--seeds", arguments->seeds,
                     "Where to find balancers: s3://BUCKET, https://…, etcd://HOST:PORT, a file, a "
                     "DNS name or an address; may be repeated")
        ->type_name("URL")
        ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
        ->allow_extra_args(false);
    add_command_options(*command, arguments->command);
    command->add_flag("--allow-pending", arguments->command.allows_pending,
                      "Exit with 3 instead of 1 on a timeout, for example if no balancer runs yet");
    command->add_flag("--force", arguments->command.force,
                      "Overwrite files that you have edited, and keep a copy");
    verbs.push_back({command, [arguments] { return exit_status_of(run_setup(*arguments)); }});
}

struct InviteArguments {
    AdminOptions admin{};
    Duration lifetime = invitation_default;
    bool print_only = false;
};

Result<int> invite(const InviteArguments& arguments, const LocalNode& node) {
    const auto invitation = make_invitation(node.config, node.client, arguments.lifetime);
    if (!invitation) return tl::unexpected(invitation.error());
    if (!arguments.print_only) {
        if (const auto install = find_install_command()) {
            std::fprintf(stderr, "To install Scrimp LB on the new machine, run as root:\n  %s\n",
                         install->c_str());
        }
        std::fprintf(
            stderr,
            "Run `scrimplb setup backend` on the new machine, and give it this invitation.\n"
            "For %s anybody who has it can join the cluster%s.\n",
            rough_text(arguments.lifetime).c_str(),
            node.config.keyring_file.empty() ? ", whose gossip is not encrypted" : "");
    }
    std::puts(service::invitation_text(*invitation).c_str());
    return 0;
}

Verb invite_verb(CLI::App& cli) {
    const auto arguments = std::make_shared<InviteArguments>();
    CLI::App* const verb =
        cli.add_subcommand("invite", "Print an invitation for another machine (on a balancer)");
    verb->footer(invite_footer);
    add_where(*verb, {arguments, &arguments->admin});
    add_duration(*verb, "--for", "How long the invitation is valid (default: 1h)",
                 arguments->lifetime, invitation_longest);
    verb->add_flag("--print", arguments->print_only, "Print only the invitation");
    return {verb, [arguments] {
                return exit_status_of(
                    find_local_node(arguments->admin).and_then([&](const LocalNode& node) {
                        return invite(*arguments, node);
                    }));
            }};
}

}  // namespace

void add_setup_verbs(CLI::App& cli, Verbs& verbs) {
    CLI::App* const setup =
        cli.add_subcommand("setup", "Set up this machine as a balancer or a backend");
    setup->require_subcommand(1);
    setup->footer(setup_footer);
    for (const bool is_balancer : {true, false}) add_setup_verb(*setup, is_balancer, verbs);
    verbs.push_back(invite_verb(cli));
}

}  // namespace scrimp::app
