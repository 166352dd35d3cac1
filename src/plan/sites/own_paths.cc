#include "plan/sites/own_paths.h"

#include <algorithm>
#include <utility>

#include "plan/sites/list_edit.h"
#include "plan/sites/path_inheritance.h"
#include "service/table/places.h"

namespace scrimp::plan {

bool is_one_of_paths(const service::Application& application, std::string_view path) {
    const std::vector<std::string>& paths = application.options->paths;
    path = service::without_slash(path);
    return paths.size() > 1 && !path.empty() &&
           std::ranges::count(paths, path, service::without_slash) > 0;
}

std::vector<std::string> paths_without(const service::Application& application,
                                       std::string_view path) {
    std::vector<std::string> paths = application.options->paths;
    std::erase_if(paths, [path](const std::string& each) {
        return service::without_slash(each) == service::without_slash(path);
    });
    return paths;
}

void fit_to_paths(ApplicationEntry& entry, const std::vector<std::string>& paths) {
    if (paths.empty()) return;
    std::erase_if(entry.paths, [&paths](const PathEntry& each) {
        return std::ranges::none_of(paths, [&each](const std::string& path) {
            return service::is_path_within(each.path, service::without_slash(path));
        });
    });
    const auto only =
        std::ranges::find(entry.paths, service::without_slash(paths.front()), &PathEntry::path);
    if (paths.size() > 1 || only == entry.paths.end()) return;
    for (const auto& [key, value] : only->values) {
        const bool adds = key == service::option_key::deny;
        set_value(entry.values, key,
                  adds ? with_entries(key, value_of(entry.values, key), value) : value);
    }
    entry.paths.erase(only);
}

std::vector<std::string> move_to_other_paths(ApplicationEntry& entry,
                                             const service::Application& application,
                                             std::string_view path, const std::string& key) {
    const Json shared = value_of(entry.values, key);
    if (!is_one_of_paths(application, path) || shared.is_null() ||
        !own_value(entry, path, key).is_null())
        return {};
    std::vector<std::string> others;
    for (const std::string& each : paths_without(application, path)) {
        const std::string_view other = service::without_slash(each);
        if (service::is_path_within(path, other)) return {};
        if (!service::is_path_within(other, path)) others.emplace_back(other);
    }
    if (others.empty()) return {};
    for (const std::string& other : others) {
        const Json value = effective_value(entry, other, key);
        entry.set(other, key,
                  key == service::option_key::deny ? with_entries(key, shared, value) : value);
    }
    set_value(entry.values, key, nullptr);
    return others;
}

ApplicationFile without_path(ApplicationFile file, const service::Application& application,
                             std::string_view path) {
    const std::vector<std::string> paths = paths_without(application, path);
    for (ApplicationEntry& entry : file.entries) {
        set_value(entry.values, service::option_key::paths, paths);
        std::erase_if(entry.paths, [path](const PathEntry& each) {
            return each.path == service::without_slash(path);
        });
        fit_to_paths(entry, paths);
    }
    return file;
}

}  // namespace scrimp::plan
