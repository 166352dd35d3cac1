#include "app/cli/ask_node.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/terminal.h"
#include "app/config/sections.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

void print(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
}

std::string with_format(const std::string& target, const std::string& format) {
    return target + (target.find('?') == std::string::npos ? "?" : "&") + "format=" + format;
}

/// The `detail` of a problem response, or a sentence with the status if it has none.
std::string detail_of(const runtime::AdminAnswer& answer) {
    const Json json = parse_json(answer.body).value_or(Json());
    return read_text(value_at(json, "detail"))
        .value_or("the node answers with status " + std::to_string(answer.status));
}

/// Collects the result from an action's lines.
struct Course {
    std::optional<bool> done{};
    std::string detail{};
    std::function<void(const std::string& ticket)> run{};

    void take(std::string_view line) {
        const Json json = parse_json(line).value_or(Json());
        if (const auto progress = read_text(value_at(json, "progress"))) {
            std::fprintf(stderr, "%s\n", progress->c_str());
        } else if (const auto ticket = read_text(value_at(json, "run")); ticket && run) {
            run(*ticket);
        } else if (const auto is_done = read_bool(value_at(json, "done"))) {
            done = *is_done;
            detail = string_at(json, "detail");
        }
    }
};

/// The answer as this terminal shows it.
std::string shown(const AdminOptions& options, const std::string& text) {
    return options.format == "text" && shows_colours() ? painted(text) : text;
}

constexpr std::chrono::seconds watch_pause{2};
constexpr const char* clear_screen = "\x1b[H\x1b[2J";

/// Ends when nobody reads the output any more. A node that does not answer may be about to start.
int watch(const AdminOptions& options, const std::string& target) {
    const bool is_terminal = isatty(STDOUT_FILENO) == 1;
    std::string before;
    while (std::ferror(stdout) == 0) {
        const auto answer = ask_node(options, target);
        const std::string text = answer ? answer->body : answer.error().message + "\n";
        if (is_terminal) {
            print(clear_screen + shown(options, text));
        } else if (text != before) {
            print(text + "\n");
        }
        before = text;
        std::this_thread::sleep_for(watch_pause);
    }
    return 0;
}

}  // namespace

void add_where(CLI::App& command, const std::shared_ptr<AdminOptions>& options) {
    command.add_option("--socket", options->socket, "The node's admin socket")->type_name("PATH");
    command
        .add_option("--config-file", options->config_path,
                    "The node's configuration file, which tells its socket")
        ->type_name("PATH");
}

void add_watch(CLI::App& command, const std::shared_ptr<AdminOptions>& options) {
    command.add_flag("--watch", options->watches, "Show it again every 2 s, until Ctrl-C");
}

Result<runtime::AdminAnswer> ask_node(const AdminOptions& options, const std::string& target) {
    const Result<std::string> socket = find_admin_socket(options.socket, options.config_path);
    if (!socket) return tl::unexpected(socket.error());
    auto answer = runtime::ask_admin(*socket, "GET", with_format(target, options.format), "",
                                     [](std::string_view) {});
    if (answer && answer->status != 200) return fail(detail_of(*answer));
    return answer;
}

int ask_and_print(const AdminOptions& options, const std::string& target) {
    if (options.watches) return watch(options, target);
    const auto answer = ask_node(options, target);
    if (!answer) return report_error(answer.error().message);
    print(shown(options, answer->body));
    return answer->degraded ? exit_degraded : 0;
}

int follow_and_print(const AdminOptions& options, const std::string& target) {
    const Result<std::string> socket = find_admin_socket(options.socket, options.config_path);
    if (!socket) return report_error(socket.error().message);
    const auto answer =
        runtime::ask_admin(*socket, "GET", with_format(target, options.format), "",
                           [](std::string_view line) { print(std::string(line) + "\n"); });
    if (!answer) return report_error(answer.error().message);
    if (answer->status != 200) return report_error(detail_of(*answer));
    return report_error("the node has stopped; its log says why");
}

int act_and_print(const AdminOptions& options, const std::string& target, const std::string& body,
                  const std::function<void(const std::string&)>& run) {
    const Result<std::string> socket = find_admin_socket(options.socket, options.config_path);
    if (!socket) return report_error(socket.error().message);
    Course course{.run = run};
    const auto answer = runtime::ask_admin(*socket, "POST", target, body,
                                           [&](std::string_view line) { course.take(line); });
    if (!answer) return report_error(answer.error().message);
    if (answer->status != 200) return report_error(detail_of(*answer));
    if (!course.done)
        return report_error("the node stopped before the command was done; its log says why");
    if (!*course.done) return report_error(course.detail);
    print(course.detail + "\n");
    return 0;
}

}  // namespace scrimp::app
