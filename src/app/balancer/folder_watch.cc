#include "app/balancer/folder_watch.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <fmt/format.h>

#include "problems/site_kinds.h"
#include "service/routing/places.h"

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

}  // namespace

FolderWatch::FolderWatch(boost::asio::io_context& loop)
    : thread_(loop, "the disk with a served folder", "a missing folder is not reported"),
      timer_(loop, [this](Instant) { check(); }) {}

void FolderWatch::watch(const service::RoutingTable& table) {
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
    }
    if (!sites_.empty() && !std::exchange(is_active_, true)) timer_.arm(runtime::now());
}

std::vector<Problem> FolderWatch::problems() const {
    std::vector<Problem> found;
    for (const auto& [key, site] : sites_) {
        const auto& [application, folder] = key;
        if (!missing_.contains(folder)) continue;
        found.push_back(
            {&problems::folder_missing, application,
             fmt::format("The folder {} does not exist, so visitors receive 404.", folder),
             fmt::format("Restore the folder, or run `scrimplb set {} folder PATH`.", site)});
    }
    return found;
}

void FolderWatch::check() {
    std::set<std::string> folders;
    for (const auto& [key, site] : sites_) folders.insert(key.second);
    thread_.run(
        [folders = std::move(folders)]() mutable {
            std::erase_if(folders,
                          [](const std::string& each) { return !is_folder_missing(each); });
            return Result<std::set<std::string>>(std::move(folders));
        },
        [this](const Result<std::set<std::string>>& absent) {
            if (absent) {
                missing_ = *absent;
                std::erase_if(missing_, [this](const std::string& each) {
                    return !suspected_.contains(each);
                });
                suspected_ = *absent;
            }
            is_active_ = !sites_.empty();
            if (is_active_) timer_.arm(runtime::now() + folder_check_interval);
        });
}

}  // namespace scrimp::app
