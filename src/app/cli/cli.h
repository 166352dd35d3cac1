// The command line. Exit statuses: 0 success, 1 failure, 2 wrong usage or configuration.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
class Error;
class FormatterBase;
}  // namespace CLI

namespace scrimp::app {

/// Makes Go's flags readable for a GNU-style parser: `-config-file x` and `-config-file=x` get a
/// second dash. Single letters (-h) and everything after `--` stay unchanged.
[[nodiscard]] std::vector<std::string> rewrite_go_flags(std::vector<std::string> words);

/// Runs the command that `words` name, without the program's name. Errors are one sentence on
/// standard error.
[[nodiscard]] int run_command_line(const std::vector<std::string>& typed);

// The list of verbs in `scrimplb --help`, and what is said to wrong arguments.

/// Lists the verbs in groups, those of every day first. A verb without a group comes last.
[[nodiscard]] std::shared_ptr<CLI::FormatterBase> make_help_formatter(bool shows_all);

/// What is wrong with the arguments, and where they are described.
[[nodiscard]] std::string misuse_text(const CLI::App* cli, const CLI::Error& error);

/// "there is no 'statsu'; did you mean 'status'?" if the first word that should be a verb is none;
/// else nothing.
[[nodiscard]] std::optional<std::string> unknown_verb(CLI::App& cli,
                                                      const std::vector<std::string>& words);

}  // namespace scrimp::app
