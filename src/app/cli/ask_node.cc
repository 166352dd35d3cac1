#include "app/cli/ask_node.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/terminal.h"
#include "app/commands/node_client.h"
#include "app/config/application_files.h"
#include "app/config/sections.h"
#include "base/ascii.h"
#include "runtime/host/idn.h"
#include "service/input/site.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

void print(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
}

std::string with_format(const std::string& target, const std::string& format) {
    return target + (target.find('?') == std::string::npos ? "?" : "&") + "format=" + format;
}

Result<NodeClient> client_of(const AdminOptions& options) {
    return find_admin_socket(options.socket, options.config_path)
        .map([](const std::string& socket) { return NodeClient(socket); });
}

/// The answer as this terminal shows it.
std::string shown_response(const AdminOptions& options, const std::string& text) {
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
            print(clear_screen + shown_response(options, text));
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
    command.add_option("--config-file", options->config_path, "The node's configuration file")
        ->type_name("PATH");
}

void add_watch(CLI::App& command, const std::shared_ptr<AdminOptions>& options) {
    command.add_flag("--watch", options->watches, "Refresh the output every 2 seconds");
}

std::string subject_in_query(const std::string& typed) {
    if (ascii::is_printable(typed)) return percent_encoded(typed);
    const auto url = service::parse_url(typed, runtime::domain_in_punycode);
    return percent_encoded(url ? url->text() : typed);
}

Result<runtime::AdminAnswer> ask_node(const AdminOptions& options, const std::string& target) {
    return client_of(options).and_then(
        [&](const NodeClient& node) { return node.get(with_format(target, options.format)); });
}

Result<std::string> ask_optional(const AdminOptions& options, const std::string& target) {
    return client_of(options).and_then([&](const NodeClient& node) {
        return node.get_optional(with_format(target, options.format), [](const std::string& error) {
            report_error("the output may be incomplete: " + error);
        });
    });
}

int ask_and_print(const AdminOptions& options, const std::string& target) {
    if (options.watches) return watch(options, target);
    const auto answer = ask_node(options, target);
    if (!answer) return report_error(answer.error().message);
    print(shown_response(options, answer->body));
    return answer->degraded ? exit_degraded : 0;
}

int follow_and_print(const AdminOptions& options, const std::string& target) {
    const auto answer = client_of(options).and_then([&](const NodeClient& node) {
        return node.get(with_format(target, options.format),
                        [](const std::string& line) { print(line + "\n"); });
    });
    return report_error(answer ? "the node has stopped; its log says why" : answer.error().message);
}

int act_and_print(const AdminOptions& options, const std::string& target, const Json& body,
                  const std::function<void(const std::string&)>& run) {
    const auto progress = [](const std::string& line) {
        std::fprintf(stderr, "%s\n", line.c_str());
    };
    const auto detail =
        client_of(options).and_then([&](const NodeClient& node) -> Result<std::string> {
            return node.act(target, body, progress, run);
        });
    if (!detail) return report_error(detail.error().message);
    print(*detail + "\n");
    return 0;
}

}  // namespace scrimp::app
