// `scrimplb share`, `unshare`, `ban` and `unban`.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "app/cli/command_flags.h"
#include "app/cli/qr_code.h"
#include "app/setup/arguments.h"
#include "app/setup/share.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/queries/bans.h"
#include "text/canonical.h"

namespace scrimp::app {
namespace {

constexpr const char* share_footer =
    "Anybody who has the link can open the site, without an account. On a site with allow,\n"
    "basic-auth or forward-auth, the link passes those guards. Any other site becomes private.\n"
    "Repeating a name replaces its link. Without a name, the command lists the site's links.\n"
    "Examples:\n"
    "  scrimplb share photos.example.com gran\n"
    "  scrimplb share photos.example.com/wedding guests --for 7d\n";

constexpr const char* unshare_footer =
    "The site stays closed when its last link ends.\n"
    "Example:\n"
    "  scrimplb unshare photos.example.com gran\n";

constexpr const char* ban_footer =
    "A ban applies to every site on every balancer. Without an address, the command lists the\n"
    "bans. A trusted proxy or a member of the cluster cannot be banned.\n"
    "Example:\n"
    "  scrimplb ban 203.0.113.7 --for 1d\n";

constexpr const char* unban_footer =
    "With a network, the command also ends all bans within that network.\n"
    "Example:\n"
    "  scrimplb unban 203.0.113.7\n";

constexpr Duration link_lifetime_max = std::chrono::days{3650};

struct VisitorArguments {
    AdminOptions admin{};
    CommandOptions command{};
    ShareRequest request{};
    std::string site{};
    std::vector<std::string> words{};  ///< Names of links, or addresses.
};

template <class Run>
int run_on_site(const VisitorArguments& arguments, Run run) {
    const Result<service::Site> site = read_site(arguments.site);
    if (!site) return report_error(site.error().message, exit_usage);
    return exit_status_of(find_local_node(arguments.admin).and_then([&](const LocalNode& node) {
        return run(*site, node);
    }));
}

/// Other tools have these words as subcommands. As a name, each would create a link by accident.
bool is_command_word(const std::string& name) {
    constexpr auto words = std::to_array<std::string_view>(
        {"delete", "disable", "help", "none", "remove", "revoke", "rm", "show", "status", "stop"});
    return canonical::flag(name) || std::ranges::count(words, lower(name)) > 0;
}

int run_share(const VisitorArguments& arguments) {
    ShareRequest request = arguments.request;
    const bool as_json = arguments.admin.format == "json";
    if (request.name.empty() || lower(request.name) == "list" || lower(request.name) == "ls") {
        if (request.lifetime > Duration() || request.makes_private)
            return report_error("a new link needs a name after the site", exit_usage);
        return run_on_site(arguments, [as_json](const service::Site& site, const LocalNode& node) {
            return print_links(site, node, as_json);
        });
    }
    if (as_json) return report_error("--format applies only to the list of links", exit_usage);
    if (is_command_word(request.name))
        return report_error(in_quotes(request.name) + " cannot be a link's name", exit_usage);
    const Result<std::string> name = read_link_name(request.name);
    if (!name) return report_error(name.error().message, exit_usage);
    request.name = *name;
    return run_on_site(arguments, [&](const service::Site& site, const LocalNode& node) {
        request.site = site;
        return share(request, node, arguments.command, [](const std::string& url) {
            if (isatty(STDOUT_FILENO) == 1) std::fputs(terminal_qr_code(url).c_str(), stdout);
        });
    });
}

int run_unshare(const VisitorArguments& arguments) {
    const Result<Json> typed = canonical::list_of_words(arguments.words, canonical::text);
    std::vector<std::string> names;
    for (const Json& each : typed.value_or(Json::array())) {
        const Result<std::string> name = read_text(each).and_then(read_link_name);
        if (!name) return report_error(name.error().message, exit_usage);
        names.push_back(*name);
    }
    return run_on_site(arguments, [&](const service::Site& site, const LocalNode& node) {
        return unshare(site, names, node, arguments.command);
    });
}

int run_ban(const VisitorArguments& arguments, const std::string& path) {
    // A script with an empty variable must not take the list for a successful ban.
    if (arguments.words.empty() && arguments.request.lifetime > Duration())
        return report_error("a new ban needs an address", exit_usage);
    if (arguments.words.empty()) return ask_and_print(arguments.admin, "/v1/bans");
    if (arguments.admin.format == "json")
        return report_error("--format applies only to the list of bans", exit_usage);
    const Result<std::vector<Network>> networks = canonical::networks(arguments.words);
    if (!networks) return report_error(networks.error().message, exit_usage);
    if (networks->size() > service::bans_per_command_max) {
        return report_error(
            fmt::format("one command takes at most {0} addresses. Nothing was changed. Divide a "
                        "longer list with `xargs -n {0}`",
                        service::bans_per_command_max),
            exit_usage);
    }
    Json body;
    for (const Network& each : *networks) body["addresses"].push_back(each.text());
    if (const auto seconds = arguments.request.lifetime / std::chrono::seconds{1}; seconds > 0)
        body["for"] = std::to_string(seconds) + "s";
    return act_and_print(arguments.admin, path, body);
}

void add_shared_site(CLI::App& verb, VisitorArguments& arguments) {
    verb.add_option("site", arguments.site, "A domain, a URL or an application")
        ->type_name("SITE")
        ->required();
    verb.add_flag("--dry-run", arguments.command.dry_run,
                  "Run all checks and show the change without applying it");
    add_duration(verb, "--timeout", "How long to wait for the result (default: 30s)",
                 arguments.command.timeout, std::chrono::hours{24});
}

}  // namespace

void add_visitor_verbs(CLI::App& cli, Verbs& verbs) {
    const auto arguments = std::make_shared<VisitorArguments>();
    const auto add = [&](const char* name, const char* summary, const char* footer) -> CLI::App& {
        CLI::App& verb = *cli.add_subcommand(name, summary);
        verb.footer(footer);
        add_where(verb, {arguments, &arguments->admin});
        return verb;
    };
    const auto add_addresses = [&arguments](CLI::App& verb) {
        return verb.add_option("address", arguments->words, "IP addresses or networks")
            ->type_name("ADDRESS");
    };

    CLI::App& shares = add("share", "Create a link that lets one person into a site", share_footer);
    add_shared_site(shares, *arguments);
    shares.add_option("name", arguments->request.name, "Who the link is for")->type_name("NAME");
    add_duration(shares, "--for", "End the link after this time, such as 7d (default: never)",
                 arguments->request.lifetime, link_lifetime_max);
    shares.add_flag("--make-private", arguments->request.makes_private,
                    "Continue without asking if the link makes a public site private");
    add_format(shares, arguments->admin.format);
    verbs.push_back({&shares, [arguments] { return run_share(*arguments); }});

    CLI::App& unshares = add("unshare", "End a link", unshare_footer);
    add_shared_site(unshares, *arguments);
    unshares.add_option("name", arguments->words, "The names of links")
        ->type_name("NAME")
        ->required();
    verbs.push_back({&unshares, [arguments] { return run_unshare(*arguments); }});

    CLI::App& bans = add("ban", "Keep an IP address out of every site", ban_footer);
    add_addresses(bans);
    add_duration(bans, "--for", "End the ban after this time, such as 1d (default: never)",
                 arguments->request.lifetime, service::ban_duration_max);
    add_format(bans, arguments->admin.format);
    verbs.push_back({&bans, [arguments] { return run_ban(*arguments, "/v1/ban"); }});

    CLI::App& unbans = add("unban", "End a ban", unban_footer);
    add_addresses(unbans)->required();
    verbs.push_back({&unbans, [arguments] { return run_ban(*arguments, "/v1/unban"); }});
}

}  // namespace scrimp::app
