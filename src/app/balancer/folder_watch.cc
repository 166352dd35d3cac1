#include "app/balancer/folder_watch.h"

#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "app/engines/common/processes.h"
#include "problems/site_kinds.h"
#include "runtime/host/file_access.h"
#include "service/table/places.h"
#include "text/shell.h"

namespace scrimp::app {
namespace {

constexpr Duration folder_check_interval = std::chrono::seconds{2};

/// Whether systemd's PrivateTmp gives this process its own /tmp and /var/tmp.
bool has_private_tmp() {
    std::ifstream mounts("/proc/self/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        if (line.find("/systemd-private-") != std::string::npos) return true;
    }
    return false;
}

/// Whether the path leads into /tmp or /var/tmp, also through symbolic links that dangle here.
bool leads_into_tmp(const std::filesystem::path& path, int links_left = 8) {
    std::filesystem::path walked;
    for (const std::filesystem::path& part : path) {
        walked = (walked / part).lexically_normal();
        if (walked == "/tmp" || walked == "/var/tmp") return true;
        std::error_code not_a_link;
        const std::filesystem::path target = std::filesystem::read_symlink(walked, not_a_link);
        if (!not_a_link && links_left > 0 &&
            leads_into_tmp(walked.parent_path() / target, links_left - 1))
            return true;
    }
    return false;
}

bool is_folder_missing(const std::string& folder) {
    using std::filesystem::file_type;
    std::error_code ignored;
    const file_type type = std::filesystem::status(folder, ignored).type();
    // The type is `none` after other errors, such as a denied permission.
    if (type == file_type::directory || type == file_type::none) return false;
    return !leads_into_tmp(folder) || !has_private_tmp();
}

bool has_index_file(const std::string& folder) {
    return std::ranges::any_of(std::array{"/index.html", "/index.php"}, [&](const char* name) {
        return access((folder + name).c_str(), F_OK) == 0;
    });
}

/// The baseline has this key if the folder has had an index.
std::string index_key(const std::string& folder) {
    return "index " + folder;
}

/// Also returns true if the folder cannot be listed.
bool has_visible_files(const std::string& folder) {
    namespace fs = std::filesystem;
    std::error_code error;
    for (fs::directory_iterator each(folder, error); each != fs::end(each); each.increment(error)) {
        if (!each->path().filename().string().starts_with('.') && !each->is_directory(error))
            return true;
    }
    return static_cast<bool>(error);
}

/// Returns true if the mode denies the access, which is given as S_IROTH or S_IXOTH.
bool denies_proxy(const std::filesystem::path& path, const struct stat& file, mode_t access,
                  const std::string& program) {
    const bool is_hidden_by_sandbox = (file.st_mode & ACCESSPERMS) == 0 &&
                                      (path == "/home" || path == "/root" || path == "/run/user");
    if ((file.st_mode & access) != 0 || is_hidden_by_sandbox ||
        getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0)
        return false;
    const std::optional<runtime::User> user = worker_user(program);
    return user && !runtime::mode_allows(file, *user, access);
}

/// Opening a home directory would also open its other files to every local user.
std::string unreadable_folder_fix(const std::filesystem::path& path, const std::string& site) {
    if (path == "/root" || path.parent_path() == "/home") {
        return fmt::format(
            "Move the site's files below /srv, and run `scrimplb set {} folder PATH`.", site);
    }
    return fmt::format("Run `chmod o+{} {}`, or give that user access in another way.",
                       path.extension() == ".html" ? "r" : "x", shell_quoted(path.string()));
}

/// Returns the first part of the path that the proxy cannot enter or read, or an empty string. The
/// daemon cannot assume the proxy's user as `serve` does, so it evaluates the modes.
std::string unreadable_part(const std::filesystem::path& path, const std::string& program,
                            int links_left = 8) {
    std::filesystem::path walked;
    for (const std::filesystem::path& part : path) {
        walked /= part;
        std::error_code not_a_link;
        const std::filesystem::path target = std::filesystem::read_symlink(walked, not_a_link);
        if (!not_a_link && links_left > 0) {
            std::string found =
                unreadable_part(walked.parent_path() / target, program, links_left - 1);
            if (!found.empty()) return found;
        }
        struct stat file{};
        if (stat(walked.c_str(), &file) != 0) return "";
        if (denies_proxy(walked, file, S_ISDIR(file.st_mode) ? S_IXOTH : S_IROTH, program))
            return walked;
    }
    return "";
}

}  // namespace

FolderWatch::FolderWatch(boost::asio::io_context& loop, std::string proxy_program)
    : proxy_program_(std::move(proxy_program)),
      thread_(loop, "the disk with a served folder", "a missing folder is not reported"),
      timer_(loop, [this](Instant) { check(); }) {}

void FolderWatch::use_baseline(admin::Baseline& baseline, std::function<void()> changed) {
    baseline_ = &baseline;
    baseline_changed_ = std::move(changed);
}

void FolderWatch::watch(const service::RoutingTable& table) {
    std::set<std::string> removed = folders();
    sites_.clear();
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (application.options->folder.empty() || application.domains.empty()) continue;
        const std::string site =
            fmt::format("{}{}", application.domains.front().text(),
                        service::without_slash(service::paths_of(application).front()));
        // Each entry of `path-options` has its own route. The shortest path is the site's.
        std::string& known = sites_[{application.name.text(), application.options->folder}];
        if (known.empty() || site.size() < known.size()) known = site;
        removed.erase(application.options->folder);
    }
    for (const std::string& folder : removed) baseline_->forget(index_key(folder));
    if (!removed.empty()) baseline_changed_();
    if (!sites_.empty() && !std::exchange(is_active_, true)) timer_.arm(runtime::now());
}

std::vector<Problem> FolderWatch::problems() const {
    std::vector<Problem> found;
    for (const auto& [key, site] : sites_) {
        const auto& [application, folder] = key;
        const auto broken = broken_.find(folder);
        if (broken == broken_.end()) continue;
        if (const std::string& path = broken->second.unreadable; !path.empty()) {
            found.push_back({&problems::folder_unreadable, application,
                             fmt::format("The proxy's user cannot read {}.", path),
                             unreadable_folder_fix(path, site)});
            continue;
        }
        found.push_back(
            {&problems::folder_missing, application,
             fmt::format("The folder {} {}, so visitors receive 404.", folder,
                         broken->second.is_missing ? "does not exist" : "has lost its files"),
             fmt::format("Restore the folder, or run `scrimplb set {} folder PATH`.", site)});
    }
    return found;
}

void FolderWatch::handle_states(BrokenFolders states) {
    for (const std::string& folder : folders()) {
        const bool has_index = states.contains(folder) && states.at(folder).has_index;
        baseline_->record(runtime::now(), index_key(folder), has_index);
    }
    baseline_changed_();
    std::erase_if(states, [this](const auto& each) {
        const auto& [folder, state] = each;
        return state.unreadable.empty() && !state.is_missing &&
               (state.has_files || baseline_->find(index_key(folder)) == nullptr);
    });
    broken_ = states;
    std::erase_if(broken_, [this](const auto& each) { return !suspected_.contains(each.first); });
    suspected_ = std::move(states);
}

std::set<std::string> FolderWatch::folders() const {
    std::set<std::string> folders;
    for (const auto& [key, site] : sites_) folders.insert(key.second);
    return folders;
}

void FolderWatch::check() {
    thread_.run(
        [folders = folders(), program = proxy_program_] {
            BrokenFolders states;
            for (const std::string& each : folders) {
                FolderState& state = states[each];
                state.unreadable = unreadable_part(each + "/index.html", program);
                state.is_missing = is_folder_missing(each);
                state.has_index = has_index_file(each);
                state.has_files = state.has_index || has_visible_files(each);
            }
            return Result<BrokenFolders>(std::move(states));
        },
        [this](const Result<BrokenFolders>& states) {
            if (states) handle_states(*states);
            is_active_ = !sites_.empty();
            if (is_active_) timer_.arm(runtime::now() + folder_check_interval);
        });
}

}  // namespace scrimp::app
