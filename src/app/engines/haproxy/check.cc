#include "app/engines/haproxy/check.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

#include "app/engines/common/port_conflicts.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/result.h"
#include "proxy/generator/concurrency.h"
#include "proxy/generator/input_note.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::app {
namespace {

/// Status lines, and warnings about log formats, since logging is the operator's choice.
bool is_haproxy_noise(std::string_view line) {
    return line.starts_with("[NOTICE]") || line == "Warnings were found.\n" ||
           line == "Configuration file is valid\n" ||
           line.find("log format ignored for frontend 'scrimp") != std::string_view::npos;
}

constexpr std::string_view unbounded_processes =
    " does not set hard-stop-after: after a reload, one open connection such as a WebSocket can "
    "keep the old process and its memory for days. Put 'hard-stop-after 4h' into its global "
    "section.\n";

/// The ports in lines like "    bind :443,[::]:443 v6only ssl …" and
/// "    bind quic6@[::]:443 v6only …".
std::vector<ListenPort> bound_ports(std::string_view text) {
    constexpr std::string_view word = "\n    bind ";
    std::vector<ListenPort> ports;
    for (auto at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
        std::string_view addresses = text.substr(at + word.size());
        addresses = addresses.substr(0, addresses.find_first_of(" \n"));
        while (!addresses.empty()) {
            const std::string_view address = take_until(addresses, ',');
            const auto port = parse_port(address.substr(address.rfind(':') + 1));
            if (!port) continue;
            ports.push_back({.number = *port,
                             .ipv6 = address.find('[') != std::string_view::npos,
                             .udp = address.starts_with("quic")});
        }
    }
    return ports;
}

/// The text without its generation and its servers, which the generator writes from typed values.
std::string frame_of(std::string_view text) {
    const std::string generation = proxy::generation_in_comment(text);
    std::string frame;
    for (std::string_view rest = proxy::without_input_note(text); !rest.empty();) {
        const std::string_view line = take_line(rest);
        if (!proxy::is_haproxy_server(line)) frame.append(line).append("\n");
    }
    if (!generation.empty()) replace_all(frame, generation, "");
    return frame;
}

/// Whether HAProxy has accepted all of the text but its servers, with the present main file.
bool changes_only_servers(const CheckRequest& request, const std::string& text) {
    const auto target = read_proxy_file(request.target);
    std::error_code error;
    const auto main_at = std::filesystem::last_write_time(request.main, error);
    return target && !error && *target != text &&
           main_at < std::filesystem::last_write_time(request.target, error) &&
           frame_of(*target) == frame_of(text);
}

Result<CheckVerdict> ask_haproxy(const CheckRequest& request, const std::string& text) {
    const std::string copy_path = copy_path_of(request);
    std::string copy = text;
    replace_all(copy, ",map(" + request.target + ")", ",map(" + copy_path + ")");
    const auto judgement = check_copy(request, copy, [&request](const std::string& path) {
        return run_proxy_check({request.program, "-c", "-f", request.main, "-f", path}, "haproxy");
    });
    if (!judgement) return tl::unexpected(judgement.error());
    CheckVerdict verdict{.is_accepted = judgement->status == 0,
                         .said = without_lines(judgement->output, is_haproxy_noise)};
    replace_all(verdict.said, copy_path, request.candidate);
    if (!verdict.is_accepted) return verdict;
    const auto free = check_ports(bound_ports(text), "haproxy", request.program);
    if (!free) return tl::unexpected(free.error());
    return verdict;
}

}  // namespace

std::string process_limit_file(const CheckRequest& paths) {
    return std::filesystem::path(paths.target).replace_filename("00-global.cfg");
}

bool bounds_old_processes(const CheckRequest& paths) {
    const Result<std::string> main = read_proxy_file(paths.main);
    return !main || (*main + read_proxy_file(process_limit_file(paths)).value_or(""))
                            .find("hard-stop-after") != std::string::npos;
}

std::uint32_t global_maxconn(std::string_view configuration) {
    // These sections can have a `maxconn` of their own.
    constexpr std::array<std::string_view, 4> proxies{"defaults", "frontend", "backend", "listen"};
    bool is_global = false;
    std::uint32_t maxconn = 0;
    while (!configuration.empty()) {
        std::string_view line = take_line(configuration);
        std::istringstream words{std::string(take_until(line, '#'))};
        std::string keyword;
        words >> keyword;
        if (keyword == "global") is_global = true;
        if (std::ranges::find(proxies, keyword) != proxies.end()) is_global = false;
        if (is_global && keyword == "maxconn") words >> maxconn;
    }
    return maxconn;
}

std::uint32_t haproxy_capacity(std::uint32_t maxconn, std::optional<std::uint64_t> memory_bytes) {
    // A waiting request keeps two buffers of 16 kB and a TLS session. This adds a margin.
    constexpr std::uint64_t request_bytes = 112 << 10;
    // This capacity gives the same limit on ordinary requests as an unknown one.
    constexpr std::uint32_t usual = 4096;
    if (!memory_bytes) return maxconn;
    const std::uint32_t capacity = proxy::capacity_of_memory(*memory_bytes, request_bytes, 1);
    if (maxconn != 0) return std::min(maxconn, capacity);
    // On a larger machine, HAProxy's limit on open files may be reached before the memory is used.
    return capacity < 2 * usual ? std::min(capacity, usual) : 0;
}

Result<CheckVerdict> check_haproxy(const CheckRequest& request) {
    const auto text = read_proxy_file(request.candidate);
    if (!text) return tl::unexpected(text.error());
    auto verdict = changes_only_servers(request, *text)
                       ? CheckVerdict{.is_accepted = true, .said = ""}
                       : ask_haproxy(request, *text);
    if (!verdict || !verdict->is_accepted) return verdict;
    if (const auto main = read_proxy_file(request.main)) {
        verdict->said += proxy::haproxy_buffer_sentence(*text, *main);
    }
    if (!bounds_old_processes(request))
        verdict->said.append(request.main).append(unbounded_processes);
    return verdict;
}

}  // namespace scrimp::app
