#include "app/engines/nginx/log_links.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <thread>

#include "app/config/sections.h"
#include "app/engines/common/run_check.h"
#include "app/engines/nginx/config.h"
#include "app/engines/nginx/error_log.h"
#include "app/engines/nginx/workers.h"
#include "proxy/nginx/logs.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

/// nginx's master reopens its logs at once, unless it is reloading.
constexpr std::chrono::milliseconds reopen_poll_pause{10};
constexpr int reopen_polls_max = 200;

bool is_in_memory(const char* directory) {
    struct statfs found{};
    return statfs(directory, &found) == 0 && found.f_type == TMPFS_MAGIC;
}

bool is_roots_directory(const char* directory) {
    struct stat found{};
    return lstat(directory, &found) == 0 && S_ISDIR(found.st_mode) && found.st_uid == 0 &&
           (found.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

/// Returns an empty string if there is no directory in memory that only root can write to.
std::string spool_directory() {
    // A tmpfs that was mounted without a mode is writable by everybody.
    constexpr const char* below_run = "/run/scrimplb-logs";
    // The image's /run is on a disk, so its entrypoint creates this directory.
    constexpr const char* in_image = "/dev/shm/scrimplb";
    if (geteuid() == 0 && is_in_memory("/run") && !is_roots_directory("/run"))
        mkdir(below_run, 0755);
    for (const char* const directory : {"/run", below_run, in_image}) {
        if (is_in_memory(directory) && is_roots_directory(directory)) return directory;
    }
    return "";
}

/// Where the link of one log can lead.
class LogLink {
  public:
    LogLink(const CheckRequest& paths, std::string_view kind)
        : link_(proxy::nginx_log_link(fs::absolute(paths.target).string(), kind)),
          direct_(link_ + ".direct") {
        constexpr std::size_t digits = 12;
        const fs::path path = link_;
        if (const std::string directory = spool_directory(); !directory.empty()) {
            const std::string name = full_path(path.parent_path()) / path.filename();
            spool_ = directory + "/scrimplb-" + proxy::fingerprint(name).substr(0, digits) + "." +
                     std::string(kind);
        }
    }

    [[nodiscard]] const std::string& spool() const { return spool_; }
    [[nodiscard]] bool exists() const { return !destination_of(direct_).empty(); }
    [[nodiscard]] bool is_diverted() const {
        return !spool_.empty() && destination_of(link_) == spool_;
    }

    /// Each of these returns false if it has failed.
    [[nodiscard]] bool create(const std::string& log) const {
        return point(direct_, log) && (is_diverted() || restore());
    }
    [[nodiscard]] bool divert() const { return point(link_, spool_); }
    [[nodiscard]] bool restore() const { return point(link_, direct_); }

  private:
    static std::string destination_of(const std::string& link) {
        std::error_code ignored;
        return fs::read_symlink(link, ignored);
    }

    static bool point(const std::string& link, const std::string& destination) {
        if (destination_of(link) == destination) return true;
        const std::string next = link + ".new";
        ::unlink(next.c_str());
        return ::symlink(destination.c_str(), next.c_str()) == 0 &&
               ::rename(next.c_str(), link.c_str()) == 0;
    }

    std::string link_;
    std::string direct_;
    std::string spool_;
};

/// nginx itself would make a log that everybody can read. Those who read logs are in the group of
/// their directory, on Debian `adm`.
void create_log(const std::string& path) {
    struct stat found{};
    if (lstat(path.c_str(), &found) == 0) return;
    if (stat(fs::path(path).parent_path().c_str(), &found) != 0) return;
    // If this fails, nginx says why.
    (void)runtime::write_file(path, "", {.mode = 0640, .group = found.st_gid});
}

Result<runtime::SharedDescriptor> open_for_relay(const std::string& path, int flags) {
    // Without O_NONBLOCK, opening a pipe would wait for its reader.
    runtime::Descriptor file(
        ::open(path.c_str(), flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!file.valid() || ::fcntl(file.number(), F_SETFL, flags) != 0)
        return fail("cannot open " + path + ": " + std::strerror(errno));
    return std::make_shared<const runtime::Descriptor>(std::move(file));
}

Result<DivertedLog> open_diverted(const LogLink& link, const std::string& path) {
    create_log(path);
    const auto log = open_for_relay(path, O_WRONLY | O_APPEND);
    if (!log) return tl::unexpected(log.error());
    const auto spool = open_for_relay(link.spool(), O_RDWR | O_CREAT);
    if (!spool) return tl::unexpected(spool.error());
    ::fchmod((*spool)->number(), S_IRUSR | S_IWUSR);  // nginx may have created it.
    if (!link.create(path)) return fail("cannot create a link to " + path);
    return DivertedLog{.path = path, .spool = *spool, .file = *log};
}

void reopen_logs_of(const std::vector<pid_t>& masters) {
    for (const pid_t master : masters) ::kill(master, SIGUSR1);
}

bool is_opened_soon(const std::string& spool) {
    for (int i = 0; i < reopen_polls_max; ++i) {
        if (!find_nginx_masters(spool).empty()) return true;
        std::this_thread::sleep_for(reopen_poll_pause);
    }
    return false;
}

}  // namespace

void prepare_nginx_logs(const CheckRequest& paths, const std::string& access_log,
                        proxy::NginxHttp& http) {
    if (access_log.empty()) return;
    create_log(access_log);
    http.links_logs = is_plain_path(fs::absolute(paths.target).string()) &&
                      is_ordinary_log(access_log) &&
                      LogLink(paths, proxy::nginx_request_link).create(access_log);
    const auto errors = find_single_error_log(paths);
    if (http.links_logs && errors && LogLink(paths, proxy::nginx_error_link).create(errors->path))
        http.error_level = errors->level;
}

Result<std::vector<DivertedLog>> divert_nginx_logs(const CheckRequest& paths,
                                                   const std::string& access_log) {
    const LogLink requests(paths, proxy::nginx_request_link);
    const LogLink errors(paths, proxy::nginx_error_link);
    // /run is not a tmpfs. A failure would be retried soon, which wakes the root helper.
    if (requests.spool().empty()) return std::vector<DivertedLog>();
    const std::string text = read_proxy_file(paths.target).value_or("");
    const proxy::NginxHttp http = proxy::nginx_http_in(text);
    if (!http.links_logs) return fail("nginx's configuration names the log files directly");
    std::vector<pid_t> masters = find_nginx_masters(requests.spool());
    bool must_reopen = masters.empty();
    if (must_reopen) masters = find_nginx_masters(access_log);
    if (masters.empty()) return fail("no running nginx writes " + access_log);

    // Errors come first, so that a failed request never appears before its cause.
    std::vector<std::pair<const LogLink*, std::string>> wanted{{&requests, access_log}};
    if (const auto log = find_single_error_log(paths); log && errors.exists()) {
        wanted.emplace(wanted.begin(), &errors, log->path);
    } else if (errors.is_diverted()) {
        must_reopen |= errors.restore();
    }
    std::vector<DivertedLog> logs;
    for (const auto& [link, path] : wanted) {
        auto log = open_diverted(*link, path);
        if (!log) return tl::unexpected(log.error());
        logs.push_back(*std::move(log));
    }
    for (const auto& [link, path] : wanted) must_reopen |= !link->is_diverted() && link->divert();
    if (must_reopen) reopen_logs_of(masters);
    if (is_opened_soon(requests.spool())) return logs;
    // A sandbox may forbid nginx to write there. Its next reload would then fail.
    restore_nginx_logs(paths);
    reopen_logs_of(masters);
    return fail("nginx has not opened " + requests.spool());
}

void restore_nginx_logs(const CheckRequest& paths) {
    const LogLink requests(paths, proxy::nginx_request_link);
    for (const LogLink& link : {LogLink(paths, proxy::nginx_error_link), requests}) {
        if (link.is_diverted()) (void)link.restore();
    }
    reopen_logs_of(find_nginx_masters(requests.spool()));
}

}  // namespace scrimp::app
