// `scrimplb config`: the generations of the proxy's configuration.
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "app/config/sections.h"
#include "app/setup/plan_review.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* config_footer =
    "Each version of the proxy's configuration is called a generation. You can shorten a\n"
    "generation's name to its first characters.\n"
    "Examples:\n"
    "  scrimplb config history\n"
    "  scrimplb config diff 3f9a        # compare that generation with the current state\n"
    "  scrimplb config rollback 3f9a    # further changes wait until `config unpin`\n";

struct ConfigOptions : AdminOptions {
    std::string from{};
    std::string to{};
    std::string generation{};
    bool drop_guards = false;
    bool dry_run = false;
    bool secrets = false;
};

/// A text of the proxy. A template of the operator can be shown as a whole only.
int print_text(const ConfigOptions& options, const std::string& target) {
    if (options.secrets) return ask_and_print(options, target);
    const auto answer = ask_node(options, target + "&redacted=true");
    if (answer && answer->body.empty()) {
        std::fputs("nothing differs\n", stderr);
        return 0;
    }
    if (answer) {
        std::fwrite(answer->body.data(), 1, answer->body.size(), stdout);
        return 0;
    }
    std::fprintf(stderr, "scrimplb: %s; --secrets shows all of it\n",
                 answer.error().message.c_str());
    return exit_failed;
}

Json rollback_body(const ConfigOptions& options) {
    return {{"generation", options.generation},
            {"drop-guards", options.drop_guards},
            {"dry-run", options.dry_run}};
}

/// Returns the protection that the rollback would remove, if nothing else would prevent it.
std::optional<std::string> lost_protection(ConfigOptions options) {
    const auto socket = find_admin_socket(options.socket, options.config_path);
    if (!socket) return std::nullopt;
    const NodeClient node(*socket);
    options.dry_run = true;
    const auto guarded = node.act("/v1/config/rollback", rollback_body(options));
    options.drop_guards = true;
    if (guarded || !node.act("/v1/config/rollback", rollback_body(options))) return std::nullopt;
    return guarded.error().message;
}

/// The node itself rejects a rollback that removes protection, unless the request accepts that.
int run_rollback(ConfigOptions options) {
    const bool may_ask = !options.drop_guards && isatty(STDIN_FILENO) == 1;
    if (const auto lost = may_ask ? lost_protection(options) : std::nullopt) {
        const Result<void> confirmed = confirm_changes(
            plan::SiteVerb::Rollback, {.openings = {*lost}}, {}, {.dry_run = options.dry_run});
        if (!confirmed) return report_error(confirmed.error().message);
        options.drop_guards = true;
    }
    return act_and_print(options, "/v1/config/rollback", rollback_body(options));
}

}  // namespace

void add_config_verbs(CLI::App& cli, Verbs& verbs) {
    CLI::App* const config = cli.add_subcommand(
        "config", "Show, compare or roll back the proxy's configuration (on a balancer)");
    config->require_subcommand(1);
    config->footer(config_footer);
    const auto options = std::make_shared<ConfigOptions>();
    const auto add = [&](const char* verb, const char* what) {
        CLI::App* const command = config->add_subcommand(verb, what);
        add_where(*command, options);
        return command;
    };

    CLI::App* const history = add("history", "List the stored generations, newest first");
    add_format(*history, options->format);
    verbs.push_back({history, [options] { return ask_and_print(*options, "/v1/config/history"); }});

    CLI::App* const diff = add("diff", "Show the differences between two generations");
    diff->add_option("from", options->from,
                     "The generation to compare (default: the one being served)");
    diff->add_option("to", options->to,
                     "The generation to compare with (default: the current state)");
    verbs.push_back({diff, [options] {
                         return print_text(
                             *options, "/v1/config/diff?from=" + percent_encoded(options->from) +
                                           "&to=" + percent_encoded(options->to));
                     }});

    CLI::App* const render = add("render", "Print the generated configuration");
    render->add_option("generation", options->generation,
                       "The generation to print (default: the current state)");
    verbs.push_back({render, [options] {
                         return print_text(*options, "/v1/config/render?generation=" +
                                                         percent_encoded(options->generation));
                     }});

    for (CLI::App* const command : {diff, render}) {
        command->add_flag("--secrets", options->secrets, "Include passwords and header values");
    }

    CLI::App* const rollback = add(
        "rollback", "Roll back to a generation, and ignore further changes until `config unpin`");
    rollback->add_option("generation", options->generation, "A generation")->required();
    rollback->add_flag("--drop-guards", options->drop_guards,
                       "Roll back without asking, even if that removes current access rules");
    rollback->add_flag("--dry-run", options->dry_run,
                       "Show who would gain or lose access, and change nothing");
    verbs.push_back({rollback, [options] { return run_rollback(*options); }});

    CLI::App* const unpin =
        add("unpin", "Resume applying changes after a rollback or a loss of state");
    verbs.push_back(
        {unpin, [options] { return act_and_print(*options, "/v1/config/unpin", Json::object()); }});
}

}  // namespace scrimp::app
