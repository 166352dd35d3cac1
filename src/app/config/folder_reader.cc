#include "app/config/folder_reader.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>

#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

constexpr std::size_t htaccess_bytes_max = std::size_t{2} << 20;
constexpr std::size_t htaccess_total_bytes_max = std::size_t{8} << 20;
constexpr std::size_t htaccess_files_max = 1000;

/// The proxy's user is usually the owner of the folder or a member of its group. It cannot enter a
/// folder that only root may enter.
bool is_only_for_root(const std::string& path) {
    struct stat folder{};
    return stat(path.c_str(), &folder) == 0 && folder.st_uid == 0 &&
           (folder.st_mode & S_IXOTH) == 0 &&
           (folder.st_gid == 0 || (folder.st_mode & S_IXGRP) == 0);
}

}  // namespace

FolderReader::FolderReader(std::string root, const std::vector<std::string>& known)
    : facts_{std::move(root)} {
    if (facts_.root == service::debian_wordpress)
        roots_.emplace_back(service::debian_wordpress_data);
    roots_.push_back(facts_.root);
    for (const std::string& folder : known) versions_.try_emplace(folder);
}

bool FolderReader::exists(const std::string& path) const {
    return std::ranges::any_of(roots_, [&path](const std::string& root) {
        return access((root + path).c_str(), F_OK) == 0;
    });
}

bool FolderReader::read(std::int64_t entries) {
    const auto summary = [this] {
        return std::tuple(facts_.is_visible, facts_.is_missing, facts_.forbidden, facts_.markers,
                          facts_.unreadable, facts_.too_large);
    };
    const auto before = summary();
    struct stat root{};
    if (stat((facts_.root + "/.").c_str(), &root) == 0) {
        facts_.is_visible = true;
        facts_.is_missing = false;
        const FileIdentity identity{root.st_dev, root.st_ino};
        if (std::exchange(identity_, identity) != identity || facts_.forbidden == facts_.root) {
            is_new_ = true;
            credit_ = 0;
            pending_.clear();
        }
        // A project stays one while a build has removed the index of its web root.
        if (exists("/index.html") || exists("/index.php")) facts_.markers.clear();
        std::erase_if(facts_.markers, [](const std::string& each) { return each.rfind('/') == 0; });
        for (const std::string& marker : service::project_markers()) {
            if (exists(marker)) facts_.markers.insert(marker);
        }
        versions_.try_emplace("/");
        if (pending_.empty()) begin_search();
        credit_ = std::min<std::int64_t>(credit_, 0) + entries;
        for (; credit_ > 0 && !pending_.empty(); pending_.pop_front())
            search(roots_[pending_.front().first], pending_.front().second);
        if (pending_.empty()) {
            is_new_ = false;
            facts_.forbidden = forbidden_;
        }
    } else if (errno == EACCES) {
        facts_.forbidden = facts_.root;
    } else {
        // A deployment may be replacing the folder, so its rules stay in force.
        return !std::exchange(facts_.is_missing, true);
    }
    bool has_changed = false;
    for (auto& [folder, version] : versions_) has_changed |= read_file(folder, version);
    return has_changed || summary() != before;
}

void FolderReader::begin_search() {
    for (std::size_t root = 0; root < roots_.size(); ++root) pending_.emplace_back(root, "/");
    followed_links_.clear();
    forbidden_.clear();
    std::erase_if(versions_, [](const auto& each) {
        const std::string& folder = each.first;
        return folder != "/" && each.second == FileVersion(0, -1, 0, 0);
    });
}

void FolderReader::search(const std::string& root, const std::string& folder) {
    constexpr std::int64_t cost_of_opening = 10;
    credit_ -= cost_of_opening;
    const std::string path = root + folder;
    const std::unique_ptr<DIR, int (*)(DIR*)> directory(opendir(path.c_str()), closedir);
    if (!directory) {
        if (errno == EACCES && forbidden_.empty() && !is_only_for_root(path))
            forbidden_ = path.substr(0, path.size() - 1);
        return;
    }
    const std::size_t index = pending_.front().first;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): only this thread uses the stream.
    while (const dirent* const entry = readdir(directory.get())) {
        --credit_;
        const std::string_view name = entry->d_name;
        // Further files are not read, and so close their folders. One of them is reported.
        if (name == ".htaccess" && versions_.size() <= htaccess_files_max)
            versions_.try_emplace(folder);
        if (entry->d_type == DT_REG || (name.starts_with('.') && name != ".well-known")) continue;
        const std::string inner = folder + entry->d_name;
        if (entry->d_type == DT_DIR || enters_link(root + inner))
            pending_.emplace_back(index, inner + "/");
    }
}

/// Each link is followed once, and never to a folder around it.
bool FolderReader::enters_link(const std::string& path) {
    namespace fs = std::filesystem;
    std::error_code error;
    struct stat link{};
    if (!fs::is_directory(path, error) || lstat(path.c_str(), &link) != 0) return false;
    const std::string target = fs::canonical(path, error) / "";
    const std::string around = fs::canonical(fs::path(path).parent_path(), error) / "";
    return !around.starts_with(target) && followed_links_.emplace(link.st_dev, link.st_ino).second;
}

/// Returns true if the text has changed.
bool FolderReader::read_file(const std::string& folder, FileVersion& version) {
    struct stat file{};
    std::string path;
    bool is_forbidden = false;
    const bool is_found = std::ranges::any_of(roots_, [&](const std::string& root) {
        path = root + folder + ".htaccess";
        if (stat(path.c_str(), &file) == 0) return S_ISREG(file.st_mode);
        is_forbidden |= errno == EACCES && root == facts_.root;
        return false;
    });
    const FileVersion found{file.st_ino, is_found ? file.st_size : -1, file.st_ctim.tv_sec,
                            file.st_ctim.tv_nsec};
    if (is_found && found == version && !facts_.unreadable.contains(folder)) return false;
    if (!is_found && is_forbidden) {
        if (std::get<1>(version) >= 0) facts_.unreadable.insert(folder);
        return false;
    }
    version = is_found ? found : FileVersion(0, -1, 0, 0);
    facts_.unreadable.erase(folder);
    facts_.too_large.erase(folder);
    if (!is_found) return facts_.texts.erase(folder) > 0;
    const auto size = static_cast<std::size_t>(file.st_size);
    std::size_t total = size;
    for (const auto& [other, text] : facts_.texts) total += other == folder ? 0 : text.size();
    const bool is_further =
        facts_.texts.size() >= htaccess_files_max && !facts_.texts.contains(folder);
    if (size > htaccess_bytes_max || total > htaccess_total_bytes_max || is_further ||
        folder.size() > service::htaccess_folder_bytes_max) {
        facts_.too_large.insert(folder);
        return facts_.texts.erase(folder) > 0;
    }
    const auto text = runtime::read_file(path, htaccess_bytes_max);
    if (!text || !*text) {
        facts_.unreadable.insert(folder);
        return false;
    }
    const auto [entry, is_added] = facts_.texts.try_emplace(folder);
    return std::exchange(entry->second, **text) != **text || is_added;
}

}  // namespace scrimp::app
