// `scrimplb serve`, `set`, `unset` and `unserve`.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/application_flags.h"
#include "app/cli/command_flags.h"
#include "app/setup/arguments.h"
#include "app/setup/serve.h"
#include "app/setup/set_option.h"
#include "app/setup/set_setting.h"
#include "app/setup/unserve.h"
#include "plan/input/target.h"

namespace scrimp::app {
namespace {

constexpr const char* serve_footer =
    "If several machines serve the same domain, requests are load balanced between them.\n"
    "Running serve again replaces all of the site's options. In a script, it keeps a guard that\n"
    "you omit, and does not bring back a value that `scrimplb set` has replaced. At a terminal,\n"
    "it asks before it drops a guard or allows somebody whom `set` has locked out.\n"
    "To give an option several values, repeat its flag or use JSON.\n"
    "To read passwords or headers from a file, give file:PATH as the value.\n"
    "Exit status 3 means that a guard or password is not in force as typed, that the site could\n"
    "not be tested through every balancer, or that the old port may still be handling requests.\n"
    "Examples:\n"
    "  scrimplb serve shop.example.com 8080 --health-check /healthz\n"
    "  scrimplb serve http://photos.home.arpa 2342 --allow 192.168.1.0/24\n"
    "  scrimplb serve www.example.com /srv/www\n"
    "  scrimplb serve nas.example.com 192.168.1.20:5000\n"
    "  scrimplb serve old.example.com --redirect-to new.example.com\n";

constexpr const char* set_footer =
    "KEY is `port` or the name of a `scrimplb serve` flag. If the option is a list or an object,\n"
    "your value replaces all of it, whereas --add and --remove change single entries. The change\n"
    "applies to every backend of the site, except for options that describe one backend, such as\n"
    "port and weight. If you omit the key, the command lists the values in force. If you omit the\n"
    "site, the command changes a node setting. If that change fails, the previous configuration\n"
    "file is restored.\n"
    "Exit status 3 means that the change is in effect, but this machine cannot test the site.\n"
    "After a port change, it can also mean that the old port may still be handling requests.\n"
    "Examples:\n"
    "  scrimplb set shop.example.com body-limit 50m\n"
    "  scrimplb set shop.example.com port 8081\n"
    "  scrimplb set vault.example.com/admin allow 10.0.0.0/8 192.168.1.0/24\n"
    "  scrimplb set shop.example.com deny --add 203.0.113.7\n"
    "  scrimplb set notify https://ntfy.sh/my-secret-topic\n";

constexpr const char* unset_footer =
    "If you remove a guard, the site's previous file is saved with the suffix .before.\n"
    "Example:\n"
    "  scrimplb unset vault.example.com/admin allow\n";

constexpr const char* unserve_footer =
    "Other machines continue to serve the site. If you have edited the site's file, a copy is\n"
    "saved with the suffix .before.\n"
    "Example:\n"
    "  scrimplb unserve shop.example.com\n";

/// The command line of one of these verbs, as it was typed.
struct SiteArguments {
    AdminOptions admin{};
    CommandOptions command{};
    std::string site{};
    std::string target{};  ///< For `serve`, like the flags.
    OptionFlags flags{};
    std::string key{};  ///< For `set` and `unset`, like the next two.
    std::string first_value{};
    std::vector<std::string> values{};
    TypedEdit edit{};  ///< For `set`.
};

/// Runs `run` with the request and this machine's node. An invalid request is a usage error.
template <class Request, class Run>
int run_request(const Result<Request>& request, const SiteArguments& arguments, Run run) {
    if (!request) return report_error(request.error().message, exit_usage);
    return exit_status_of(find_local_node(arguments.admin).and_then([&](const LocalNode& node) {
        return run(*request, node, arguments.command);
    }));
}

/// Whether the first word of `set` or `unset` is a site. Otherwise it is a setting of the node.
bool names_site(const SiteArguments& arguments) {
    const std::string first = arguments.site.substr(0, arguments.site.find('='));
    if (find_site_option(arguments.key.substr(0, arguments.key.find('=')))) return true;
    return !find_setting(first) && first.find_first_of("./") != std::string::npos;
}

/// Whether the only argument is a site, or the name of an application.
bool is_site_alone(const SiteArguments& arguments) {
    return arguments.key.empty() && arguments.site.find('=') == std::string::npos &&
           !find_setting(arguments.site);
}

/// The words that were parsed as a site and its option are really a setting and its value.
int run_set_setting(const SiteArguments& arguments, bool removes) {
    const std::size_t equals = arguments.site.find('=');
    const Result<NodeSetting> setting = find_setting(arguments.site.substr(0, equals));
    std::vector<std::string> value = arguments.values;
    if (!arguments.key.empty()) value.insert(value.begin(), arguments.key);
    if (equals != std::string::npos) value.insert(value.begin(), arguments.site.substr(equals + 1));
    if (setting && !removes && value.empty() && setting->spec.type.kind == ValueKind::Flag)
        value = {"true"};
    if (setting && value.empty() != removes) {
        return report_error(removes
                                ? "unset takes one setting at a time"
                                : arguments.site + " needs a value; `scrimplb unset` removes it",
                            exit_usage);
    }
    if (setting && !removes) {
        if (const Result<void> checked = check_not_switch(setting->spec, value.front()); !checked)
            return report_error(checked.error().message, exit_usage);
    }
    return run_request(setting, arguments,
                       [&value](const auto& found, const auto& node, const auto& command) {
                           return set_setting(found, value, node, command).map([] { return 0; });
                       });
}

/// Runs `set` with --add or --remove.
int run_edit(const SiteArguments& arguments) {
    const bool is_of_site = names_site(arguments) || is_site_alone(arguments);
    if (is_of_site && arguments.key.empty())
        return report_error("an option is needed after the site", exit_usage);
    if (!arguments.values.empty() || (!is_of_site && !arguments.key.empty()))
        return report_error("give either a new value, or --add and --remove", exit_usage);
    if (is_of_site) {
        return run_request(read_edit_request(arguments.site, arguments.key, arguments.edit),
                           arguments, set_options);
    }
    return run_request(
        find_setting(arguments.site), arguments,
        [&arguments](const auto& found, const auto& node, const auto& command) {
            return set_setting(found, {}, node, command, arguments.edit).map([] { return 0; });
        });
}

int run_set(SiteArguments& arguments, bool removes) {
    if (!arguments.edit.empty()) return run_edit(arguments);
    if (!removes && is_site_alone(arguments))
        return run_request(read_site(arguments.site), arguments, print_options);
    if (!names_site(arguments)) return run_set_setting(arguments, removes);
    if (arguments.key.empty())
        return report_error("an option is needed after the site", exit_usage);
    if (removes) arguments.values.push_back(arguments.key);
    return run_request(removes ? read_unset_request(arguments.site, arguments.values)
                               : read_set_request(arguments.site, arguments.key, arguments.values),
                       arguments, set_options);
}

CLI::App& add_site_verb(CLI::App& cli, const char* name, const char* summary, const char* footer,
                        const std::shared_ptr<SiteArguments>& arguments) {
    CLI::App& verb = *cli.add_subcommand(name, summary);
    verb.footer(footer);
    add_where(verb, {arguments, &arguments->admin});
    return verb;
}

void add_drop_guards(CLI::App& verb, SiteArguments& arguments, const char* help) {
    verb.add_flag("--drop-guards", arguments.command.drop_guards, help);
}

/// A number after a flag is probably meant as that flag's value, as in `--hsts 3600`. It must not
/// become a further target.
Result<void> check_target_order(const CLI::App& verb) {
    if (verb.count("more") == 0) return {};
    const CLI::Option* before = nullptr;
    for (const CLI::Option* const each : verb.parse_order()) {
        const CLI::Option* const flag = std::exchange(before, each);
        if (flag == nullptr || flag->get_positional() || !each->get_positional()) continue;
        const std::string name = flag->get_name();
        const bool is_switch = flag->get_items_expected_max() == 0;
        if (each->get_name() == "more" ||
            (each->get_name() == "port" && is_switch && find_site_option(name.substr(2)))) {
            return fail(name + (is_switch ? " takes no value" : " takes one value") +
                        ". To serve several targets, name them directly after the domain");
        }
    }
    return {};
}

Verb serve_verb(CLI::App& cli, const std::shared_ptr<SiteArguments>& arguments) {
    CLI::App& verb =
        add_site_verb(cli, "serve", "Serve an application, a folder or a device under a domain",
                      serve_footer, arguments);
    verb.add_option("domain", arguments->site, "A domain or a URL, or several separated by commas")
        ->type_name("DOMAIN")
        ->required();
    verb.add_option("port", arguments->target,
                    "A local port or HOST:PORT; on a balancer also a folder or a Unix socket")
        ->type_name("PORT");
    verb.add_option("more", arguments->values, "More ports or devices, which share the requests")
        ->type_name("PORT")
        ->check([](const std::string& word) {
            return plan::is_port_list(word) ? "" : word + " is not a port or HOST:PORT";
        });
    add_command_options(verb, arguments->command);
    verb.add_flag("--allow-pending", arguments->command.allows_pending,
                  "Exit with 3 instead of 1 on a timeout, for example if no balancer runs yet");
    verb.add_flag_callback(
        "--force",
        [&command = arguments->command] { command.force = command.skips_target_check = true; },
        "Overwrite a hand-edited site file, continue if a balancer rejects the site, and switch to "
        "a new port without testing it");
    add_drop_guards(verb, *arguments,
                    "Remove the guards that you omit, and continue without asking if another site "
                    "would be less protected");
    verb.add_flag("--all-backends", arguments->command.shares_options,
                  "Apply these options to every backend of the site, and unset all other options, "
                  "including the guards that only other backends have. A guard that `set` replaced "
                  "does not return");
    add_application_flags(verb, arguments->flags);
    return {&verb, [arguments, &verb] {
                if (const Result<void> placed = check_target_order(verb); !placed)
                    return report_error(placed.error().message, exit_usage);
                for (const std::string& each : arguments->values) arguments->target += "," + each;
                if (arguments->command.force)
                    consent_to_project(arguments->target, arguments->flags);
                return run_request(
                    read_serve_request(arguments->site, arguments->target, arguments->flags),
                    *arguments, serve);
            }};
}

void add_change_arguments(CLI::App& verb, SiteArguments& arguments) {
    verb.add_option("site", arguments.site,
                    "A domain, a URL or an application; omit it to change a setting of the node")
        ->type_name("SITE")
        ->required();
    verb.add_option("key", arguments.key, "The option or setting, such as allow")->type_name("KEY");
    add_command_options(verb, arguments.command);
    verb.add_flag("--force", arguments.command.skips_target_check,
                  "Do not test a new port, host, socket or `notify` value");
    add_drop_guards(verb, arguments,
                    "Continue without asking if a ban would end, or if another domain or path "
                    "would be less protected");
}

Verb set_verb(CLI::App& cli, const std::shared_ptr<SiteArguments>& arguments) {
    CLI::App& verb = add_site_verb(
        cli, "set", "Change an option of a site, or a setting of this node", set_footer, arguments);
    add_change_arguments(verb, *arguments);
    // The first value is a separate argument, because CLI11 would split a JSON list at its commas.
    const CLI::Option* const first =
        verb.add_option("value", arguments->first_value, "The new value")->type_name("VALUE");
    verb.add_option("more", arguments->values, "More entries of a list or an object")
        ->type_name("VALUE");
    const auto add_entries = [&verb](const char* flag, auto& entries, const char* help) {
        verb.add_option(flag, entries, help)
            ->type_name("VALUE")
            ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    };
    add_entries("--add", arguments->edit.added,
                "Add entries to a list, such as networks, users, domains or headers. An existing "
                "user gets a new password");
    add_entries("--remove", arguments->edit.removed,
                "Remove entries from a list. Give only the name of a user or a header");
    return {&verb, [arguments, first] {
                if (!first->empty())
                    arguments->values.insert(arguments->values.begin(), arguments->first_value);
                return run_set(*arguments, false);
            }};
}

Verb unset_verb(CLI::App& cli, const std::shared_ptr<SiteArguments>& arguments) {
    CLI::App& verb =
        add_site_verb(cli, "unset", "Remove an option of a site, or a setting of this node",
                      unset_footer, arguments);
    add_change_arguments(verb, *arguments);
    verb.add_option("more", arguments->values, "More options to remove")->type_name("KEY");
    return {&verb, [arguments] { return run_set(*arguments, true); }};
}

Verb unserve_verb(CLI::App& cli, const std::shared_ptr<SiteArguments>& arguments) {
    CLI::App& verb =
        add_site_verb(cli, "unserve", "Drain a site on this machine and stop serving it",
                      unserve_footer, arguments);
    verb.alias("rm");
    verb.add_option("domain", arguments->site, "A domain or URL")->type_name("DOMAIN")->required();
    add_command_options(verb, arguments->command, "List the files instead of removing them");
    add_drop_guards(
        verb, *arguments,
        "Continue without asking if a site with fewer guards would receive the requests");
    return {&verb, [arguments] {
                return run_request(read_site(arguments->site), *arguments,
                                   [](const auto& site, const auto& node, const auto& command) {
                                       return unserve(site, node, command).map([] { return 0; });
                                   });
            }};
}

}  // namespace

void add_site_verbs(CLI::App& cli, Verbs& verbs) {
    const auto arguments = std::make_shared<SiteArguments>();
    for (const auto make_verb : {serve_verb, set_verb, unset_verb, unserve_verb})
        verbs.push_back(make_verb(cli, arguments));
}

}  // namespace scrimp::app
