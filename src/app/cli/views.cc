#include <algorithm>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "app/config/application_files.h"
#include "base/ascii.h"
#include "text/duration.h"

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

constexpr const char* events_footer =
    "The node keeps the last 500 lines of its log from info up, whatever its log-level is. A\n"
    "restart clears them.\n"
    "Examples:\n"
    "  scrimplb events --since 10m\n"
    "  scrimplb events --follow --format json | jq -r 'select(.severity != \"info\") | .text'\n";

struct EventsOptions : AdminOptions {
    bool follow = false;
    std::string since = "0";
};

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

/// The typed text with its domain as members know it: without capitals, and in punycode if it has
/// letters beyond ASCII. The node reads the rest.
std::string subject_of(const std::string& typed) {
    const bool is_plain = std::ranges::all_of(typed, [](char c) { return c > 0; });
    if (is_plain) return typed;
    const std::size_t scheme = typed.find("://");
    const std::size_t start = scheme == std::string::npos ? 0 : scheme + 3;
    const std::size_t end = std::min(typed.find_first_of("/:?#", start), typed.size());
    const auto domain = spell_domain(typed.substr(start, end - start));
    return domain ? typed.substr(0, start) + *domain + typed.substr(end) : typed;
}

/// The error for an invalid `since`; empty if it is valid.
std::string since_complaint(const std::string& text) {
    const bool is_number = !text.empty() && std::ranges::all_of(text, ascii::is_digit);
    const auto duration = parse_duration(text);
    if (is_number || (duration && *duration > Duration::zero())) return {};
    return "must be a time such as 10m or 2h, or the number of an event";
}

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
                             *options, "/v1/explain?of=" +
                                           runtime::percent_encoded(subject_of(options->subject)));
                     }});
}

void add_events_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<EventsOptions>();
    CLI::App* const command = cli.add_subcommand(
        "events", "The latest events: machines that came and went, changes, faults");
    command->alias("logs");
    command->footer(events_footer);
    command->add_flag("--follow", options->follow, "Print new events as they come");
    command
        ->add_option("--since", options->since,
                     "Events of the last 10m, 2h …, or after the event with this number")
        ->type_name("TIME")
        ->check(since_complaint);
    add_where(*command, options);
    add_format(*command, options->format);
    verbs.push_back({command, [options = std::move(options)] {
                         const std::string since =
                             "?since=" + runtime::percent_encoded(options->since);
                         return options->follow
                                    ? follow_and_print(*options, "/v1/events/follow" + since)
                                    : ask_and_print(*options, "/v1/events" + since);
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
    add_events_verb(cli, verbs);
    add("status", "Which sites are up, what is wrong, and what to do", status_footer);
}

}  // namespace scrimp::app
