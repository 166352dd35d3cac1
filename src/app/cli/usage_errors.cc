#include "app/cli/usage_errors.h"

#include <algorithm>
#include <cstdio>
#include <locale>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "app/cli/verb.h"
#include "app/config/keys.h"
#include "app/engines/engines.h"
#include "app/setup/set_setting.h"
#include "base/lines.h"
#include "plan/hints/words.h"
#include "runtime/host/own_container.h"
#include "service/application/option_rows.h"

namespace scrimp::app {
namespace {

std::string placeholder_of(const CLI::Option& argument) {
    std::string name = argument.get_name();
    for (char& letter : name) letter = std::toupper(letter, std::locale::classic());
    return name;
}

void add_syntax(const CLI::App& command, const std::string& group, plan::Grammar& grammar) {
    plan::CommandSyntax syntax{command.get_parent() == nullptr ? "" : group + command.get_name()};
    for (const std::string& alias : command.get_aliases()) syntax.aliases.push_back(group + alias);
    for (const CLI::Option* const option : command.get_options()) {
        const int values_max = option->get_items_expected_max();
        for (const auto* const names : {&option->get_snames(), &option->get_lnames()}) {
            for (const std::string& name : *names) syntax.flags.push_back({name, values_max > 0});
        }
        if (!option->get_positional()) continue;
        syntax.arguments_max += static_cast<std::size_t>(values_max);
        if (option->get_required()) syntax.required.push_back(placeholder_of(*option));
    }
    const std::string prefix = syntax.name.empty() ? "" : syntax.name + " ";
    grammar.commands.push_back(std::move(syntax));
    for (const CLI::App* const each : command.get_subcommands({}))
        add_syntax(*each, prefix, grammar);
}

/// Returns the parser's error for a suggested command, or an empty string if it is accepted.
std::string rejection_of(CLI::App& cli, const std::vector<std::string>& words) {
    const auto is_placeholder = [](const std::string& word) {
        return !word.empty() &&
               word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") == std::string::npos;
    };
    try {
        cli.clear();
        cli.parse(std::vector<std::string>(words.rbegin(), words.rend()));
    } catch (const CLI::ParseError& error) {
        const bool is_about_value =
            error.get_name() == "ValidationError" || error.get_name() == "ConversionError";
        if (error.get_exit_code() != 0 &&
            !(is_about_value && std::ranges::any_of(words, is_placeholder)))
            return error.what();
    }
    return "";
}

/// Replaces advice that suggests a command which the parser would reject.
std::string checked_advice(CLI::App& cli, const std::string& advice) {
    for (std::string_view rest = advice; !rest.empty();) {
        std::string_view line = take_line(rest);
        if (!skip(line, "  scrimplb ")) continue;
        const std::vector<std::string> words = plan::shell_words(line);
        // These two commands are handled before the parser.
        if (words.empty() || plan::is_one_of(words.front(), "help|version")) continue;
        if (const std::string error = rejection_of(cli, words); !error.empty()) {
            return fmt::format("{}. To see the options of this command:\n  scrimplb help {}\n",
                               printable(error), words.front());
        }
    }
    return advice;
}

}  // namespace

plan::Grammar grammar_of(const CLI::App& cli) {
    plan::Grammar grammar;
    add_syntax(cli, "", grammar);
    for (const KeySpec& key : application_keys())
        grammar.site_options.push_back({std::string(key.name), key.type.kind != ValueKind::Flag});
    for (const NodeSetting& setting : all_settings()) {
        std::string& name = grammar.settings.emplace_back();
        for (const std::string& key : setting.path)
            name.append(name.empty() ? "" : ".").append(key);
    }
    for (const Engine* const engine : engines())
        grammar.proxies.emplace_back(engine->traits().name);
    service::for_each_guard([&grammar](const auto& row) { grammar.guards.emplace_back(row.key); });
    return grammar;
}

bool has_unknown_command(const CLI::App& cli, const std::vector<std::string>& words) {
    const CLI::App* parent = &cli;
    for (const std::string& word : words) {
        const std::vector<const CLI::App*> commands = parent->get_subcommands({});
        if (word.starts_with('-') || commands.empty()) return false;
        const auto found = std::ranges::find_if(
            commands, [&word](const CLI::App* each) { return each->check_name(word); });
        if (found == commands.end()) return true;
        parent = *found;
    }
    return false;
}

int report_hint(CLI::App& cli, const plan::Hint& hint) {
    if (!hint.problem.empty()) report_error(hint.problem);
    std::fputs(runtime::with_local_commands(checked_advice(cli, hint.advice)).c_str(), stderr);
    return exit_usage;
}

int report_parse_error(CLI::App& cli, const CLI::Error& error,
                       const std::vector<std::string>& words) {
    const std::optional<plan::Hint> hint = plan::hint_for_rejected(words, grammar_of(cli));
    if (hint && !hint->problem.empty()) return report_hint(cli, *hint);
    std::string name = cli.get_name();
    const CLI::App* command = &cli;
    while (!command->get_subcommands().empty()) {
        command = command->get_subcommands().front();
        name.append(" ").append(command->get_name());
    }
    std::string text = "scrimplb: " + std::string(error.what());
    if (const auto choices = command->get_subcommands({}); command != &cli && !choices.empty()) {
        text = name + ": one of these words is needed:";
        for (const CLI::App* const each : choices) text.append(" ").append(each->get_name());
    }
    std::fprintf(stderr, "%s\n%sRun with --help for more information: %s --help\n", text.c_str(),
                 hint ? checked_advice(cli, hint->advice).c_str() : "", name.c_str());
    return exit_usage;
}

}  // namespace scrimp::app
