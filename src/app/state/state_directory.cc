#include "app/state/state_directory.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "service/sites/snapshot.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

struct FileInventory {
    std::int64_t version = 1;
    std::set<std::string> files{};  ///< Relative to the directory.
};

void visit_fields(StructFields& json, FileInventory& inventory) {
    json.required("version", inventory.version);
    json.required("files", inventory.files);
    json.check(inventory.version == 1);
}

runtime::Stored<FileInventory> read_inventory(const std::string& directory,
                                              const std::string& node_name) {
    return runtime::read_stored<FileInventory>(
        runtime::state::inventory, runtime::state::inventory.path(directory, node_name),
        [](std::string_view text, std::size_t*) { return parse_struct<FileInventory>(text); });
}

/// Somebody who starts a node by hand must not be told to take the service's state.
std::string state_access_fix(const std::string& directory) {
    struct stat folder{};
    const bool is_another_users =
        ::stat(directory.c_str(), &folder) == 0 && folder.st_uid != 0 && folder.st_uid != geteuid();
    if (is_another_users && !runtime::acts_as_node())
        return "Start the node as the owner of " + directory + ", or choose another state-dir";
    return fmt::format("Run: chown -hR {0} {1} && chmod -R u+rwX {1}", geteuid(), directory);
}

/// Fails if the file is too new, or if the node may not read it.
Result<void> check_usable(const runtime::StoredFile& file, const std::string& path,
                          const std::string& directory) {
    // Finding another version takes a whole parse, so the current one is recognized by the ending.
    const auto is_current = [&file](std::string_view text, std::size_t*) {
        return text.ends_with(fmt::format("\"version\":{}}}\n", file.version))
                   ? Result<void>()
                   : fail("has no known ending");
    };
    // A newer format may have a higher limit.
    const runtime::FileStatus status =
        runtime::inspect_stored(file.with_limit(service::memory_bytes_max), path, is_current);
    if (status.state == runtime::FileState::TooNew) return fail(status.fault);
    if (status.state != runtime::FileState::Forbidden) return {};
    return fail(fmt::format("the node may not read {}, and has changed nothing. {}", path,
                            state_access_fix(directory)));
}

}  // namespace

std::vector<std::string> paths_in_folder(const std::string& directory) {
    std::vector<std::string> paths;
    std::error_code error;
    for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error))
        paths.push_back(at->path());
    std::ranges::sort(paths);
    return paths;
}

std::vector<std::string> rewritten_state_files(const std::string& directory,
                                               const std::string& node) {
    std::vector<std::string> paths;
    paths.reserve(runtime::state::rewritten_files.size());
    for (const auto& file : runtime::state::rewritten_files)
        paths.push_back(file.path(directory, node));
    return paths;
}

Result<void> check_state_directory(const std::string& directory, const std::string& node_name) {
    for (const auto& file : runtime::state::rewritten_files) {
        if (auto usable = check_usable(file, file.path(directory, node_name), directory); !usable)
            return usable;
    }
    for (const std::string& path : paths_in_folder(runtime::state::certificates.path(directory))) {
        if (auto usable = check_usable(runtime::state::certificates, path, directory); !usable)
            return usable;
    }
    return {};
}

void report_deleted_files(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return;
    const auto inventory = read_inventory(directory, node_name);
    runtime::report_loss(runtime::state::inventory,
                         runtime::state::inventory.path(directory, node_name), inventory);
    for (const std::string& name : inventory.value.value_or(FileInventory()).files) {
        const std::string path = fmt::format("{}/{}", directory, name);
        if (std::error_code error; !std::filesystem::exists(path, error))
            runtime::log_warning(path + " was deleted, so the node starts without its contents");
    }
}

bool was_recorded(const std::string& directory, const std::string& node_name,
                  const std::string& path) {
    const auto inventory = read_inventory(directory, node_name).value;
    return inventory && inventory->files.contains(path.substr(directory.size() + 1));
}

Result<void> record_state_files(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return {};
    const std::string own_path = runtime::state::inventory.path(directory, node_name);
    FileInventory inventory;
    for (const std::string& path : rewritten_state_files(directory, node_name)) {
        // `scrimplb setup` removes the node's name on purpose.
        if (std::error_code error; path != own_path &&
                                   !path.ends_with(runtime::state::node_name.name) &&
                                   std::filesystem::exists(path, error))
            inventory.files.insert(path.substr(directory.size() + 1));
    }
    const std::string text = json_text(struct_json(std::move(inventory))) + "\n";
    if (runtime::read_file(own_path, text.size()).value_or("") == text) return {};
    return runtime::replace_file(own_path, text);
}

std::vector<std::string> find_damaged_files(const std::string& directory) {
    std::vector<std::string> kept = paths_in_folder(directory);
    std::erase_if(kept, [](const auto& path) { return !path.ends_with(runtime::damaged_ending); });
    return kept;
}

std::vector<Problem> damaged_file_problems(const std::vector<std::string>& kept) {
    std::vector<Problem> found;
    for (const std::string& path : kept) {
        std::error_code ignored;
        if (!std::filesystem::exists(path, ignored)) continue;
        found.push_back(
            {&problems::state_file_damaged, path,
             "A state file was damaged, so this node may have lost some of its saved state.",
             fmt::format("Check your sites with `scrimplb apps`, then remove {}.", path)});
    }
    return found;
}

}  // namespace scrimp::app
