// The flags and helpers that `setup`, `invite`, `serve`, `set`, `unset` and `unserve` share.
#pragma once

#include "app/cli/ask_node.h"
#include "app/cli/verb.h"
#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "base/result.h"
#include "base/time.h"

namespace scrimp::app {

/// `value` and `command` must outlive the parsing.
CLI::Option* add_duration(CLI::App& verb, const char* flag, const char* help, Duration& value,
                          Duration longest);

/// Adds --print, --dry-run and --timeout.
void add_command_options(CLI::App& verb, CommandOptions& command,
                         const char* print_help = "Print the file instead of writing it");

/// Prints the error, if there is one, and returns the exit status.
[[nodiscard]] int exit_status_of(const Result<int>& outcome);

/// Reads the configuration of this machine's node.
[[nodiscard]] Result<LocalNode> find_local_node(const AdminOptions& admin);

}  // namespace scrimp::app
