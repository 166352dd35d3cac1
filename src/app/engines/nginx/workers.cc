#include "app/engines/nginx/workers.h"

#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "app/engines/common/listening_ports.h"
#include "app/engines/common/processes.h"
#include "app/engines/nginx/config.h"
#include "problems/node_kinds.h"
#include "proxy/rollout/old_workers.h"
#include "runtime/host/memory.h"
#include "text/duration.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view master_title = "nginx: master process";

/// A busy master needs half of this to start a generation, and the time between two reloads is
/// longer.
constexpr std::uint64_t generation_gap_ms = 80;

/// What a worker allocates at its start for 4,096 connections.
constexpr std::uint64_t new_worker_bytes = 2 << 20;
/// A worker exits and frees its memory within this time after SIGTERM.
constexpr std::chrono::milliseconds worker_exit_time{200};

/// Reads the parent and start time from /proc/PID/stat. The process name before them, in brackets,
/// may contain any character.
NginxWorker read_worker(const fs::path& folder) {
    std::ifstream in(folder / "stat");
    std::string line;
    std::getline(in, line);
    NginxWorker process;
    const auto name_end = line.rfind(')');
    if (name_end == std::string::npos) return process;
    std::istringstream(line) >> process.id;
    std::istringstream fields(line.substr(name_end + 1));
    std::string skipped;
    fields >> skipped >> process.master;
    constexpr int between = 17;  // From the parent, field 4, to the start time, field 22.
    for (int i = 0; i < between; ++i) fields >> skipped;
    fields >> process.started_at;
    process.started_at *= 10;  // _SC_CLK_TCK is 100 on every Linux.
    return process;
}

std::string title_of(const fs::path& process) {
    const std::vector<std::string> words = command_line_of(process);
    return words.empty() ? "" : words.front();
}

/// Whether this is a real master, run by root or by us. Any user can give a process the title of an
/// old worker, and false old workers would delay reloads.
bool is_master(pid_t process) {
    const fs::path folder = fs::path("/proc") / std::to_string(process);
    if (!title_of(folder).starts_with(master_title)) return false;
    const auto owner = owner_of(folder);
    return owner && (owner->user == 0 || owner->user == geteuid());
}

/// By master.
std::map<pid_t, std::vector<NginxWorker>> find_old_workers() {
    std::map<pid_t, std::vector<NginxWorker>> found;
    for (const NginxWorker& worker : find_nginx_workers()) {
        if (worker.is_old()) found[worker.master].push_back(worker);
    }
    return found;
}

/// A new generation costs a copy of the master's configuration, and the tables of its workers. The
/// size of an old worker says nothing about that, because it consists mostly of connection buffers.
proxy::OldWorkers count_generations(pid_t master, std::vector<NginxWorker> workers) {
    std::ranges::sort(workers, {}, &NginxWorker::started_at);
    const runtime::Memory memory;
    proxy::OldWorkers counted{.machine_bytes = memory.limit_for(master).value_or(0)};
    std::uint64_t before = 0;
    for (const NginxWorker& worker : workers) {
        counted.used_bytes += memory.used_by(worker.id);
        if (worker.stage == WorkerStage::Overdue) {
            ++counted.overdue_workers;
            continue;
        }
        if (counted.workers == 0 || worker.started_at - before > generation_gap_ms)
            ++counted.generations;
        ++counted.workers;
        before = worker.started_at;
    }
    if (const auto left = memory.left_for(master)) {
        const std::uint32_t each = counted.workers == 0 ? 1 : counted.workers / counted.generations;
        counted.generation_bytes = memory.used_by(master) + new_worker_bytes * each;
        counted.free_bytes = *left;
    }
    return counted;
}

}  // namespace

std::vector<NginxWorker> find_nginx_workers() {
    std::vector<NginxWorker> found;
    std::map<pid_t, bool> masters;
    for (const fs::path& folder : find_local_processes("nginx", NameMatch::Prefix)) {
        const std::optional<WorkerStage> stage = parse_worker_title(title_of(folder));
        if (!stage) continue;
        NginxWorker worker = read_worker(folder);
        worker.stage = *stage;
        const auto [master, is_new] = masters.try_emplace(worker.master);
        if (is_new) master->second = is_master(worker.master);
        if (master->second) found.push_back(worker);
    }
    return found;
}

bool is_current_nginx_worker(pid_t process) {
    const auto stage = parse_worker_title(title_of(fs::path("/proc") / std::to_string(process)));
    return stage && *stage < WorkerStage::Exiting;
}

std::vector<pid_t> find_nginx_masters(const std::string& path) {
    std::vector<pid_t> masters;
    struct stat wanted{};
    if (stat(path.c_str(), &wanted) != 0) return masters;
    for (const fs::path& folder : find_local_processes("nginx", NameMatch::Prefix)) {
        const pid_t id = read_worker(folder).id;
        if (!is_master(id)) continue;
        std::error_code error;
        for (fs::directory_iterator file(folder / "fd", error), end; file != end;
             file.increment(error)) {
            struct stat found{};
            if (stat(file->path().c_str(), &found) != 0 || found.st_dev != wanted.st_dev ||
                found.st_ino != wanted.st_ino)
                continue;
            masters.push_back(id);
            break;
        }
    }
    return masters;
}

proxy::OldWorkers count_old_nginx_workers(std::uint16_t port) {
    const auto old = find_old_workers();
    const ListenPort listen{.number = port, .ipv6 = false};
    if (old.empty() || !is_listened_on(listen)) return {};
    proxy::OldWorkers all;
    proxy::OldWorkers ours;
    bool known = false;
    const auto holders = find_port_holders({listen});
    for (const auto& [master, workers] : old) {
        const proxy::OldWorkers counted = count_generations(master, workers);
        all.generations += counted.generations;
        all.workers += counted.workers;
        all.overdue_workers += counted.overdue_workers;
        all.used_bytes += counted.used_bytes;
        all.machine_bytes = counted.machine_bytes;
        if (counted.generation_bytes > all.generation_bytes) {
            all.generation_bytes = counted.generation_bytes;
            all.free_bytes = counted.free_bytes;
        }
        if (!std::ranges::any_of(holders, [master = master](const PortHolder& holder) {
                return holder.pid == master;
            })) {
            continue;
        }
        known = true;
        ours = counted;
    }
    // If the port's holder is known and has no old workers, those of other masters do not count.
    return known || !holders.empty() ? ours : all;
}

Result<void> end_oldest_nginx_workers(std::uint16_t port, Reclaim which) {
    const auto holders = find_port_holders({{.number = port}});
    if (holders.empty())
        return fail("cannot end nginx's old workers: that needs root, or activation-socket");
    for (auto& [master, workers] : find_old_workers()) {
        if (std::ranges::find(holders, master, &PortHolder::pid) == holders.end()) continue;
        std::ranges::sort(workers, std::greater(), [](const NginxWorker& each) {
            return std::pair(each.stage != WorkerStage::Overdue, each.started_at);
        });
        const auto must_end = which == Reclaim::Overdue ? proxy::rollout::must_end_overdue
                                                        : proxy::rollout::lacks_memory;
        while (!workers.empty() && must_end(count_generations(master, workers))) {
            if (kill(workers.back().id, SIGTERM) != 0 && errno != ESRCH)
                return fail(std::string("cannot end nginx's old workers: ") + std::strerror(errno));
            workers.pop_back();
            std::this_thread::sleep_for(worker_exit_time);
        }
    }
    return {};
}

namespace {

/// Reads "60s", "1h 30m" and "60", which is in seconds. Longer units than hours are not read.
std::optional<Duration> nginx_duration(std::string text) {
    std::erase(text, ' ');
    if (!text.empty() && text.back() >= '0' && text.back() <= '9') text += 's';
    const auto duration = parse_duration(text);
    return duration ? std::optional(*duration) : std::nullopt;
}

}  // namespace

std::optional<ShutdownTimeout> find_shutdown_timeout(const std::string& main,
                                                     const std::string& target) {
    std::optional<ShutdownTimeout> found;
    const NginxIncludes includes(full_path(main).parent_path(), target);
    const auto look = [&](const std::filesystem::path& file, const std::string& text) {
        for (const auto& each : find_nginx_directives(text, "worker_shutdown_timeout")) {
            if (found || each.parameters.size() != 1) continue;
            const auto duration = nginx_duration(each.parameters[0]);
            if (duration) found = {file.string(), each.parameters[0], *duration};
        }
    };
    (void)visit_nginx_files(main, includes, look);
    return found;
}

std::optional<Problem> find_ending_connections(const ReloadedNginx& nginx) {
    const auto has_outlived = [](const NginxWorker& each) {
        return each.is_old() && each.stage != WorkerStage::Leaving;
    };
    if (count_old_nginx_workers(nginx.port).workers == 0 ||
        std::ranges::none_of(find_nginx_workers(), has_outlived))
        return std::nullopt;
    const auto timeout = find_shutdown_timeout(nginx.main, nginx.target);
    if (!timeout || timeout->duration >= short_shutdown_timeout) return std::nullopt;
    return Problem{&problems::proxy_limitation, timeout->file,
                   "nginx closes open connections, such as WebSockets, " + timeout->value +
                       " after each reload.",
                   "Set `worker_shutdown_timeout " + std::string(long_shutdown_timeout) + ";` in " +
                       timeout->file + " to keep them open longer."};
}

}  // namespace scrimp::app
