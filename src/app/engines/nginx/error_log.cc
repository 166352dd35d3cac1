#include "app/engines/nginx/error_log.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <map>

#include "admin/views/explain.h"
#include "app/engines/nginx/config.h"
#include "base/lines.h"
#include "base/strings.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/http_block.h"

namespace scrimp::app {
namespace {

/// Takes the text before `mark`, and drops both.
std::string_view take_before(std::string_view& text, std::string_view mark) {
    const std::string_view taken = text.substr(0, text.find(mark));
    text.remove_prefix(taken.size());
    skip(text, mark);
    return taken;
}

}  // namespace

std::string nginx_error_log(const CheckRequest& paths) {
    std::string of_main = "/var/log/nginx/error.log";
    std::string of_http;
    const NginxIncludes includes(full_path(paths.main_file()).parent_path(), paths.target);
    visit_nginx_blocks(paths.main_file(), includes, std::array{std::string_view("error_log")},
                       [&](const NginxSetting& setting) {
                           const std::vector<std::string>& words = setting.directive.parameters;
                           if (words.empty()) return;
                           const std::filesystem::path path =
                               std::filesystem::path(paths.prefix) / words.front();
                           std::error_code ignored;
                           if (!std::filesystem::is_regular_file(path, ignored)) return;
                           if (setting.block == "http") of_http = path;
                           if (setting.block.empty()) of_main = path;
                       });
    return of_http.empty() ? of_main : of_http;
}

bool is_ordinary_log(const std::string& path) {
    std::error_code ignored;
    const auto status = std::filesystem::symlink_status(path, ignored);
    return path.starts_with('/') && !is_symlink(status) && !is_character_file(status);
}

std::optional<NginxErrorLog> find_single_error_log(const CheckRequest& paths) {
    std::map<std::string, std::vector<NginxErrorLog>, std::less<>> by_block;
    const NginxIncludes includes(full_path(paths.main_file()).parent_path(), paths.target);
    visit_nginx_blocks(paths.main_file(), includes, std::array{std::string_view("error_log")},
                       [&](const NginxSetting& setting) {
                           const std::vector<std::string>& words = setting.directive.parameters;
                           auto& logs = by_block[std::string(setting.block)];
                           if (words.empty() || words[0] == "stderr") return;
                           const bool is_file = words[0].find(':') == std::string::npos;
                           const auto path = std::filesystem::path(paths.prefix) / words[0];
                           logs.push_back({.path = is_file ? path.string() : "",
                                           .level = words.size() > 1 ? words[1] : "error"});
                       });
    const std::vector<NginxErrorLog>& logs = by_block[by_block.contains("http") ? "http" : ""];
    if (logs.size() != 1 || by_block.contains("stream") || !is_ordinary_log(logs[0].path) ||
        std::ranges::count(proxy::nginx_error_levels, logs[0].level) == 0)
        return std::nullopt;
    return logs[0];
}

std::vector<std::string> nginx_shared_logs(const CheckRequest& paths) {
    constexpr std::array<std::string_view, 2> names{"access_log", "error_log"};
    std::vector<std::string> logs;
    const NginxIncludes includes(full_path(paths.main_file()).parent_path(), paths.target);
    visit_nginx_blocks(paths.main_file(), includes, names, [&](const NginxSetting& setting) {
        const std::vector<std::string>& words = setting.directive.parameters;
        if (!words.empty()) logs.push_back(std::filesystem::path(paths.prefix) / words.front());
    });
    return logs;
}

std::optional<std::time_t> nginx_log_time(std::string_view line) {
    std::tm time{};
    time.tm_isdst = -1;
    if (strptime(std::string(take_before(line, " [")).c_str(), "%Y/%m/%d %T", &time) == nullptr)
        return std::nullopt;
    return std::mktime(&time);
}

// TIME [alert] 7#7: *5 768 worker_connections are not enough while connecting to upstream, …
// TIME [crit] 7#7: accept4() failed (24: Too many open files)
NginxShortage read_nginx_shortage(std::string_view line) {
    take_before(line, " [");
    const std::string_view level = take_until(line, ']');
    // With a warning, nginx has only closed idle connections.
    if (level != "crit" && level != "alert") return NginxShortage::None;
    take_before(line, ": ");
    if (line.starts_with('*')) take_word(line);
    take_word(line);  // The limit, or the system call.
    // Only the beginning of the message is examined, since visitors can influence the rest.
    if (line.starts_with("worker_connections are not enough")) return NginxShortage::Connections;
    return line.starts_with("failed (24:") ? NginxShortage::Files : NginxShortage::None;
}

// TIME [error] 7#7: *5 CAUSE, client: IP, server: _1, request: "GET / HTTP/1.1", …, host: "HOST"
std::optional<admin::LoggedRequest> read_nginx_error(std::string_view line) {
    const std::optional<std::time_t> time = nginx_log_time(line);
    if (!time) return std::nullopt;
    take_before(line, " [");
    const std::string_view level = take_until(line, ']');
    if (level != "error" && level != "crit" && level != "alert") return std::nullopt;
    admin::LoggedRequest error{.at_ms = std::int64_t{*time} * 1000};
    take_before(line, ": *");
    take_word(line);
    error.cause = printable_message(take_before(line, ", client: "), admin::logged_chars_max);
    error.visitor = take_until(line, ',');
    take_before(line, ", request: \"");
    take_word(line);
    error.uri = printable_message(take_word(line), admin::logged_chars_max);
    take_before(line, ", host: \"");
    error.host = lower(admin::subject_of(proxy::without_origin_name(take_until(line, '"'))).name);
    return error;
}

std::optional<std::string> read_overloaded_site(std::string_view line) {
    const std::string cause =
        std::string("limiting connections by zone \"").append(proxy::nginx_share_zone);
    if (line.find(cause) == std::string_view::npos) return std::nullopt;
    // Only the beginning of the message is trusted, since visitors can influence the rest.
    const auto error = read_nginx_error(line);
    if (!error || !error->cause.starts_with(cause)) return std::nullopt;
    take_before(line, ", server: ");
    return printable(error->host.empty() ? take_until(line, ',') : error->host);
}

}  // namespace scrimp::app
