// The command line. Exit statuses: 0 success, 1 failure, 2 wrong usage or configuration.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace CLI {
class FormatterBase;
}  // namespace CLI

namespace scrimp::app {

/// Runs the command that `words` name, without the program's name. Errors are one sentence on
/// standard error.
[[nodiscard]] int run_command_line(const std::vector<std::string>& typed);

/// Lists the verbs in groups, those of every day first. A verb without a group comes last.
[[nodiscard]] std::shared_ptr<CLI::FormatterBase> make_help_formatter(bool shows_all);

}  // namespace scrimp::app
