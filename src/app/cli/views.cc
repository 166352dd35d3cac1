#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "admin/history/hour_record.h"
#include "app/cli/ask_node.h"
#include "runtime/loop/timer.h"
#include "text/time_span.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* status_footer =
    "Problems are listed first, each with its cause and a fix. Planned maintenance is not\n"
    "reported as a problem. With a site, the command shows that site's state, and on a\n"
    "balancer also its uptime, requests and last outage.\n"
    "Exit status: 0 no problems, 1 the node did not respond, 3 there is a problem.\n"
    "Examples:\n"
    "  scrimplb status --watch\n"
    "  scrimplb status shop.example.com --since 7d\n";

constexpr const char* members_footer =
    "A machine that has failed is listed as offline for three days, or until you run\n"
    "`scrimplb force-leave`.\n"
    "Example:\n"
    "  scrimplb members --format json | jq -r '.members[] | select(.offline) | .name'\n";

constexpr const char* routes_footer =
    "Example:\n"
    "  scrimplb routes\n";

constexpr const char* explain_footer =
    "If SUBJECT is a URL and this machine is a balancer, the command also sends a GET request\n"
    "through the proxy. The request comes from 127.0.0.1, has the user agent scrimplb-explain,\n"
    "and times out after 8 seconds. An IP allow list may reject that request.\n"
    "Exit status: 0 visitors are served, 1 the name is unknown, 3 visitors are not served.\n"
    "Examples:\n"
    "  scrimplb explain https://shop.example.com/cart\n"
    "  scrimplb explain b7\n";

struct ExplainOptions : AdminOptions {
    std::string subject{};
};

/// Lets a balancer repeat its checks of DNS and ports first, so that the result is current.
int check_and_print(const AdminOptions& options, const std::string& target) {
    const Result<std::string> checked = ask_optional(options, "/v1/checks");
    return checked || options.watches ? ask_and_print(options, target)
                                      : report_error(checked.error().message);
}

struct StatusOptions : AdminOptions {
    std::string site{};
    std::string since = "30d";
};

void add_status_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<StatusOptions>();
    CLI::App* const command =
        cli.add_subcommand("status", "Show which sites are up, and how to fix any problems");
    command->footer(status_footer);
    CLI::Option* const site =
        command->add_option("site", options->site, "A domain, a URL or an application")
            ->type_name("SITE");
    command
        ->add_option("--since", options->since,
                     "The start of the site's history, such as 7d or a date; at most 30d ago")
        ->type_name("TIME")
        ->needs(site)
        ->transform([](const std::string& typed) {
            const std::int64_t now = runtime::unix_seconds();
            const Result<std::int64_t> since = parse_since(typed, now);
            if (!since) throw CLI::ValidationError(since.error().message);
            if (std::chrono::seconds{now - *since} > std::chrono::hours{admin::history_hours_max})
                throw CLI::ValidationError("must be at most 30d");
            return std::to_string(now - *since) + "s";
        });
    add_where(*command, options);
    add_format(*command, options->format);
    add_watch(*command, options);
    verbs.push_back({command, [options = std::move(options)] {
                         if (options->site.empty()) return check_and_print(*options, "/v1/status");
                         return check_and_print(
                             *options, "/v1/history?site=" + subject_in_query(options->site) +
                                           "&since=" + percent_encoded(options->since));
                     }});
}

void add_explain_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<ExplainOptions>();
    CLI::App* const command =
        cli.add_subcommand("explain", "Explain the state of a site, an application or a machine");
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
                         return check_and_print(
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
    add("members", "List the machines in the cluster", members_footer);
    add("routes", "Show which backends receive requests, and why (on a balancer)", routes_footer);
    add_explain_verb(cli, verbs);
    add_status_verb(cli, verbs);
}

}  // namespace scrimp::app
