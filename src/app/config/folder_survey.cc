#include "app/config/folder_survey.h"

#include <unistd.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <utility>

namespace scrimp::app {
namespace {

// These are numbers of directory entries. The last two are shared among the folders.
constexpr std::int64_t first_search_entries = 10'000;
constexpr std::int64_t new_folder_entries = 100'000;
constexpr std::int64_t routine_entries = 5'000;

}  // namespace

std::string FolderSurvey::web_root(const service::FolderSite& site,
                                   const FolderMemory& memory) const {
    if (!site.is_php || publishes_whole_folder(site)) return site.folder;
    std::string inner = service::web_root_path(site.folder, service::WebRoot::Public);
    const bool is_public = memory.contains(inner) || readers_.contains(inner) ||
                           access((inner + "/index.php").c_str(), F_OK) == 0;
    return is_public ? inner : site.folder;
}

SurveyedFolders FolderSurvey::update(const service::FolderSites& sites, const FolderMemory& memory,
                                     bool is_awaited) {
    std::map<service::FolderSite, std::string> roots;
    std::map<std::string, bool> has_changed;
    for (const auto& [key, site] : sites) {
        roots[site] = web_root(site, memory);
        has_changed[roots[site]] = false;
    }
    std::erase_if(readers_, [&](const auto& each) { return !has_changed.contains(each.first); });
    SurveyedFolders result;
    for (auto& [root, is_changed] : has_changed) {
        const auto known = memory.find(root);
        const bool is_known = known != memory.end();
        const auto [entry, is_added] =
            readers_.try_emplace(root, root, is_known ? known->second : std::vector<std::string>());
        FolderReader& reader = entry->second;
        std::int64_t entries = reader.is_new() ? new_folder_entries : routine_entries;
        entries = is_awaited ? 0 : std::max<std::int64_t>(entries / std::ssize(has_changed), 100);
        if (is_added && !is_known) entries = first_search_entries;
        is_changed = reader.read(entries) || is_added;
        std::set<std::string> folders = reader.facts().unreadable;
        for (const auto& [folder, text] : reader.facts().texts) folders.insert(folder);
        if (reader.facts().is_visible || is_known) {
            result.memory[root] = reader.facts().is_visible
                                      ? std::vector(folders.begin(), folders.end())
                                      : known->second;
        }
    }
    for (const auto& [site, root] : roots) {
        const auto earlier = latest_.plans.find(site);
        const FolderReader& reader = readers_.at(root);
        const bool is_current =
            earlier != latest_.plans.end() && !has_changed.at(root) &&
            (earlier->second->access.root == service::WebRoot::Public) == (root != site.folder);
        result.plans[site] = is_current
                                 ? earlier->second
                                 : std::make_shared<const service::FolderPlan>(service::plan_folder(
                                       site, reader.facts(),
                                       std::bind_front(&FolderReader::exists, &reader), has_pcre_));
    }
    return latest_ = result;
}

}  // namespace scrimp::app
