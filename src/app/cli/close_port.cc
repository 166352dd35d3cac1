// `scrimplb close-port`.
#include "app/setup/close_port.h"

#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "app/cli/command_flags.h"
#include "app/cli/verb.h"
#include "plan/input/target.h"

namespace scrimp::app {
namespace {

constexpr const char* close_port_footer =
    "The command adds an nftables rule, which is loaded again at each boot. This machine, private\n"
    "networks and the present balancers can still connect. If a balancer gets a new public\n"
    "address, run the command again.\n"
    "Example:\n"
    "  sudo scrimplb close-port 8080\n";

struct ClosePortArguments {
    AdminOptions admin{};
    std::string port{};
    bool reopens = false;
};

int run_close_port(const ClosePortArguments& arguments) {
    const Result<plan::PortTarget> port = plan::parse_port_target(arguments.port);
    if (!port || !port->host.empty()) {
        return report_error("PORT must be a number from 1 to 65535, such as 8080 or 53/udp",
                            exit_usage);
    }
    std::vector<admin::TransportPort> ports;
    for (const bool is_udp : {false, true}) {
        if (!port->protocol || is_udp == (port->protocol == service::Protocol::Udp))
            ports.push_back({port->port, is_udp});
    }
    return exit_status_of(find_local_node(arguments.admin).and_then([&](const LocalNode& node) {
        return (arguments.reopens ? reopen_port : close_port)(ports, node.client, {}).map([] {
            return 0;
        });
    }));
}

}  // namespace

void add_close_port_verb(CLI::App& cli, Verbs& verbs) {
    const auto arguments = std::make_shared<ClosePortArguments>();
    CLI::App* const command =
        cli.add_subcommand("close-port", "Close an application's port to the Internet");
    command->footer(close_port_footer);
    command->add_option("port", arguments->port, "The application's port, such as 8080 or 53/udp")
        ->type_name("PORT")
        ->required();
    command->add_flag("--undo", arguments->reopens, "Remove the rule");
    add_where(*command, {arguments, &arguments->admin});
    verbs.push_back({command, [arguments] { return run_close_port(*arguments); }});
}

}  // namespace scrimp::app
