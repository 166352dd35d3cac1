#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"

namespace scrimp::app {
namespace {

constexpr const char* status_footer =
    "Sites with trouble come first, each with its cause and what to do. Planned maintenance is\n"
    "not a fault.\n"
    "Exit status: 0 nothing is wrong, 1 no answer, 3 something is wrong.\n"
    "Examples:\n"
    "  scrimplb status --watch\n"
    "  scrimplb status --format json | jq -r '.warnings[]'\n";

constexpr const char* members_footer =
    "Examples:\n"
    "  scrimplb members\n"
    "  scrimplb members --format json | jq -r '.members[] | select(.offline) | .name'\n"
    "A machine that went without leaving the cluster stays on the list for three days, or until\n"
    "`scrimplb force-leave NAME`.\n";

constexpr const char* routes_footer =
    "Examples:\n"
    "  scrimplb routes\n"
    "  scrimplb routes --socket /run/scrimplb/admin.sock --format json\n";

constexpr const char* explain_footer =
    "The first line has the state that `scrimplb status` gives, its cause and the remedy.\n"
    "Exit status: 0 its clients are served, 1 the name is unknown, 3 they are not.\n"
    "Examples:\n"
    "  scrimplb explain https://shop.example.org/cart\n"
    "  scrimplb explain b7\n"
    "  scrimplb explain 10.0.0.7\n";

struct ExplainOptions : AdminOptions {
    std::string subject{};
};

void add_explain_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<ExplainOptions>();
    CLI::App* const command = cli.add_subcommand(
        "explain", "Show the state of a site, an application or a machine, and its cause");
    command->footer(explain_footer);
    command
        ->add_option("subject", options->subject,
                     "A URL, a domain, an address, or the name of an application or a machine")
        ->required()
        ->type_name("SUBJECT");
    add_where(*command, options);
    add_format(*command, options->format);
    add_watch(*command, options);
    verbs.push_back({command, [options = std::move(options)] {
                         return ask_and_print(
                             *options, "/v1/explain?of=" + subject_in_query(options->subject));
                     }});
}

}  // namespace

void add_view_verbs(CLI::App& cli, Verbs& verbs) {
    const auto add = [&](const char* verb, const char* what, const char* footer) {
        auto options = std::make_shared<AdminOptions>();
        CLI::App* const command = cli.add_subcommand(verb, what);
        command->footer(footer);
        add_where(*command, options);
        add_format(*command, options->format);
        add_watch(*command, options);
        verbs.push_back({command, [options = std::move(options), verb = std::string(verb)] {
                             return ask_and_print(*options, "/v1/" + verb);
                         }});
    };
    add("members", "The machines of the cluster, and those that are offline", members_footer);
    add("routes", "Which backends get traffic, and why others do not (on a balancer)",
        routes_footer);
    add_explain_verb(cli, verbs);
    add("status", "Which sites are up, what is wrong, and what to do", status_footer);
}

}  // namespace scrimp::app
