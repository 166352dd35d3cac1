#include "app/state/former_name.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <system_error>
#include <utility>

#include "app/state/state_directory.h"
#include "app/state/state_files.h"
#include "runtime/host/log.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"

namespace scrimp::app {
namespace {

constexpr std::string_view snapshot_ending = ".members.json";

struct FormerState {
    std::string path;
    service::SnapshotStamp stamp{};
    service::RoutingMemory routing{.is_incomplete = true, .lacks_changes = true};
};

/// Returns when the file reached this disk. A restore cannot set that time.
std::pair<std::int64_t, std::int64_t> arrival_of(const std::string& path) {
    struct stat file{};
    if (::stat(path.c_str(), &file) != 0) return {};
    return {file.st_ctim.tv_sec, file.st_ctim.tv_nsec};
}

std::optional<FormerState> find_former_state(const std::string& directory, const std::string& own,
                                             std::int64_t written_at) {
    std::optional<FormerState> newest;
    for (const std::string& path : paths_in_folder(directory)) {
        if (!path.ends_with(snapshot_ending) || std::filesystem::path(path) == own) continue;
        FormerState former{path};
        (void)runtime::inspect_stored(
            runtime::state::members, path, [&former](std::string_view text, std::size_t*) {
                return service::parse_snapshot(text, &former.routing, &former.stamp)
                    .map([](const auto&) {});
            });
        // If both files are from one backup, the order in which they arrived means nothing.
        const bool is_restored =
            !is_restored_copy(own, written_at) && arrival_of(path) > arrival_of(own);
        const bool is_later = written_at == 0 || former.stamp.at > written_at || is_restored;
        if (is_later && (!newest || former.stamp.at > newest->stamp.at)) newest = std::move(former);
    }
    return newest;
}

}  // namespace

bool adopt_former_guards(const std::string& directory, const std::string& node_name,
                         std::int64_t written_at, service::RoutingMemory& routing) {
    const std::string own = runtime::state::members.path(directory, node_name);
    std::optional<FormerState> former = find_former_state(directory, own, written_at);
    if (!former) return false;
    runtime::log_info("restoring the guards from " + former->path +
                      ", which has another node name");
    service::RoutingMemory& earlier = former->routing;
    if (std::error_code error;
        !std::filesystem::exists(own, error) && !was_recorded(directory, node_name, own))
        routing = {};  // The node has never had this name, so it has lost nothing.
    routing.is_incomplete |= earlier.is_incomplete;
    routing.lacks_changes |= earlier.lacks_changes;
    if (!routing.lost_guards) routing.lost_guards = std::move(earlier.lost_guards);
    if (routing.file_values.empty()) routing.file_values = std::move(earlier.file_values);
    std::ranges::move(earlier.records.changes, std::back_inserter(routing.records.changes));
    std::string former_name = std::filesystem::path(former->path).filename();
    former_name.resize(former_name.size() - snapshot_ending.size());
    for (service::RuleRecord& rule : earlier.records.rules) {
        if (rule.is_withdrawn) continue;
        // Otherwise this machine's own files could no longer remove their guards.
        if (auto holder = rule.holders.extract(former_name))
            rule.holders.emplace(node_name, std::move(holder.mapped()));
        rule.version = 0;
        routing.records.rules.push_back(std::move(rule));
    }
    return true;
}

}  // namespace scrimp::app
