#include "app/cli/command_flags.h"

#include <unistd.h>

#include <cerrno>
#include <string>

#include <CLI/CLI.hpp>

#include "app/config/layout.h"
#include "app/config/sections.h"
#include "text/text_format.h"
#include "text/time_span.h"

namespace scrimp::app {

CLI::Option* add_duration(CLI::App& verb, const char* flag, const char* help, Duration& value,
                          Duration longest) {
    const auto read = [flag, &value, longest](const std::string& typed) {
        const auto given = parse_time_span(typed);
        if (!given) throw CLI::ValidationError(flag, given.error().message);
        if (*given < std::chrono::seconds{1} || *given > longest) {
            throw CLI::ValidationError(flag, "must be from 1 s to " + rough_text(longest));
        }
        value = *given;
    };
    return verb.add_option_function<std::string>(flag, read, help)->type_name("DURATION");
}

void add_command_options(CLI::App& verb, CommandOptions& command, const char* print_help) {
    verb.add_flag("--print", command.print_only, print_help);
    verb.add_flag("--dry-run", command.dry_run,
                  "Run all checks and show the change without applying it")
        ->excludes("--print");
    add_duration(verb, "--timeout", "How long to wait for the result (default: 30s)",
                 command.timeout, std::chrono::hours{24});
}

int exit_status_of(const Result<int>& outcome) {
    return outcome ? *outcome : report_error(outcome.error().message);
}

Result<LocalNode> find_local_node(const AdminOptions& admin) {
    // As with other verbs, the packaged node comes before a file in the working directory.
    const bool is_packaged = admin.config_path.empty() && access(packaged::main_file, F_OK) == 0;
    const std::string path =
        is_packaged ? packaged::main_file : configuration_in_question(admin.config_path);
    if (geteuid() != 0 && access(path.c_str(), R_OK) != 0 && errno == EACCES) {
        return fail("you may not read " + path + ": run this as root, or with sudo");
    }
    return load_main_file(path).and_then([&](const Config& config) {
        return find_admin_socket(admin.socket, path).map([&](const std::string& socket) {
            return LocalNode{config, NodeClient(socket)};
        });
    });
}

}  // namespace scrimp::app
