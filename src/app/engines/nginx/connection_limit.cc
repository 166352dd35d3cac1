#include "app/engines/nginx/connection_limit.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <thread>

#include <fmt/format.h>

#include "app/engines/common/processes.h"
#include "app/engines/nginx/config.h"
#include "base/ascii.h"
#include "problems/node_kinds.h"
#include "proxy/generator/concurrency.h"
#include "runtime/host/log_file.h"

namespace scrimp::app {
namespace {

/// nginx's own default.
constexpr std::size_t built_in_connections = 512;

/// A compressed response that a slow client reads over HTTP/2 needs between 160 and 240 kB.
constexpr std::uint64_t slow_response_bytes = 224 << 10;

std::uint32_t capacity_of_connections(const NginxLimits& limits) {
    const std::size_t limit = limits.connections.value_or(built_in_connections);
    return static_cast<std::uint32_t>(std::min(limit, limits.open_files.value_or(limit)) / 2);
}

/// The fix for a limit that is too low. `connections` is the new value of worker_connections.
std::string raise_advice(const NginxLimits& limits, std::size_t connections) {
    const std::size_t files = std::max(2 * connections, limits.open_files.value_or(0));
    const bool is_same_file = limits.open_files_file == limits.connections_file;
    std::string advice = fmt::format(
        "Set `worker_connections {};` in {} and `worker_rlimit_nofile {};` at the top of {}",
        connections, limits.connections_file, files,
        is_same_file ? "that file" : limits.open_files_file);
    advice += ", then reload nginx.";
    if (limits.has_default_connections() && !limits.open_files)
        advice += " If you used `scrimplb setup balancer`, run it again to do this.";
    return advice;
}

struct RecentShortage {
    NginxShortage shortage = NginxShortage::None;
    std::optional<std::string> overloaded_site{};
};

/// The latest shortages that nginx has logged recently under these limits.
RecentShortage read_recent_shortage(const CheckRequest& paths, const NginxLimits& limits) {
    constexpr std::int64_t searched_bytes_max = 256 << 10;
    // Lines from before the limits were edited are about the earlier limits.
    std::time_t since = std::time(nullptr) - reached_limit_window.count();
    for (const std::string& file : {limits.connections_file, limits.open_files_file}) {
        if (struct stat found{}; stat(file.c_str(), &found) == 0)
            since = std::max(since, found.st_mtime + 1);
    }
    RecentShortage found;
    const auto read_line = [&](std::string_view line) {
        if (nginx_log_time(line).value_or(since) < since) return false;
        if (!found.overloaded_site) found.overloaded_site = read_overloaded_site(line);
        found.shortage = read_nginx_shortage(line);
        return found.shortage == NginxShortage::None;
    };
    (void)runtime::read_log_backwards(nginx_error_log(paths), "", searched_bytes_max, read_line);
    return found;
}

}  // namespace

bool NginxLimits::has_default_connections() const {
    return !connections || connections == 768U || connections == 1024U;
}

std::uint32_t NginxLimits::request_capacity() const {
    const std::uint32_t capacity = capacity_of_connections(*this);
    if (!memory_bytes) return capacity;
    return std::min(capacity,
                    proxy::capacity_of_memory(*memory_bytes, slow_response_bytes, workers));
}

NginxLimits read_nginx_limits(const std::string& main, const std::string& target) {
    constexpr std::array<std::string_view, 4> names{"worker_connections", "worker_rlimit_nofile",
                                                    "worker_processes", "pid"};
    NginxLimits limits{.connections_file = main, .open_files_file = main};
    const NginxIncludes includes(full_path(main).parent_path(), target);
    std::string pid_file = "/run/nginx.pid";
    visit_nginx_blocks(main, includes, names, [&](const NginxSetting& setting) {
        if (setting.directive.parameters.size() != 1) return;
        const std::string& value = setting.directive.parameters[0];
        const auto number = ascii::parse_integer<std::size_t>(value);
        if (setting.directive.name == "pid") {
            pid_file = value;
        } else if (setting.directive.name == "worker_processes") {
            const std::size_t automatic = std::thread::hardware_concurrency();
            limits.workers = std::max<std::size_t>(1, number.value_or(automatic));
        } else {
            const bool is_connections = setting.directive.name == names[0];
            (is_connections ? limits.connections : limits.open_files) = number;
            (is_connections ? limits.connections_file : limits.open_files_file) = setting.file;
        }
    });
    limits.memory_bytes = proxy_memory_limit(pid_file);
    return limits;
}

std::optional<Problem> low_limit_warning(const NginxLimits& limits) {
    const std::size_t connections = limits.connections.value_or(built_in_connections);
    const std::size_t limit = std::min(connections, limits.open_files.value_or(connections));
    if (limit >= recommended_worker_connections / 2) return std::nullopt;
    return Problem{
        &problems::connection_limit_low, limits.connections_file,
        fmt::format("nginx's {} is {}, so all sites fail when a worker has about {} open requests "
                    "or WebSockets.",
                    limit < connections ? "worker_rlimit_nofile" : "worker_connections", limit,
                    limit / 2),
        raise_advice(limits, std::max(connections, recommended_worker_connections))};
}

std::optional<Problem> reached_limit_error(const NginxLimits& limits, NginxShortage shortage) {
    if (shortage == NginxShortage::None) return std::nullopt;
    const std::size_t connections = limits.connections.value_or(built_in_connections);
    if (shortage == NginxShortage::Files) {
        return Problem{
            &problems::connection_limit_reached, "",
            "nginx has reached its limit of open files (worker_rlimit_nofile), so requests fail.",
            raise_advice(limits, std::max(connections, recommended_worker_connections))};
    }
    return Problem{
        &problems::connection_limit_reached, "",
        fmt::format("nginx has reached its limit of {} connections (worker_connections), so "
                    "requests fail.",
                    connections),
        raise_advice(limits, std::max(2 * connections, recommended_worker_connections))};
}

Problem overloaded_site_problem(const NginxLimits& limits, const std::string& site) {
    const bool lacks_memory = limits.request_capacity() < capacity_of_connections(limits);
    const std::size_t connections = std::max(2 * limits.connections.value_or(built_in_connections),
                                             recommended_worker_connections);
    return {&problems::site_overloaded, site,
            fmt::format("The site {} uses its whole share of nginx's {}, so further requests for "
                        "it are rejected.",
                        site, lacks_memory ? "memory" : "connections"),
            "Check whether its application hangs. If it is only busy, " +
                (lacks_memory ? fmt::format("give nginx more than {} MB of memory, or set the "
                                            "site's `concurrency-limit`.",
                                            limits.memory_bytes.value_or(0) >> 20)
                              : "raise the limit. " + raise_advice(limits, connections))};
}

std::optional<Problem> find_reached_nginx_limit(const CheckRequest& paths) {
    const NginxLimits limits = read_nginx_limits(paths.main_file(), paths.target);
    const auto [shortage, site] = read_recent_shortage(paths, limits);
    if (site && shortage == NginxShortage::None) return overloaded_site_problem(limits, *site);
    return reached_limit_error(limits, shortage);
}

}  // namespace scrimp::app
