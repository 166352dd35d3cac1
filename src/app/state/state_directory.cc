#include "app/state/state_directory.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "app/state/state_files.h"
#include "problems/node_kinds.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/stored_file.h"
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
        state_file_path(directory, node_name, "files.json"), service::memory_bytes_max,
        [](std::string_view text, std::size_t*) { return parse_struct<FileInventory>(text); });
}

/// A failure makes the loader look for the file's version. That needs a whole parse, so the large
/// files are recognized by their last member.
Result<void> check_format(std::string_view text, std::size_t* /*skipped*/) {
    return text.ends_with("\"version\":1}\n") ? Result<void>() : fail("has no known ending");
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
    for (const char* const name :
         {"members.json", "maintenance.json", "offline.json", "decisions.json", "outage.json",
          "checks.json", "alerts.json", "files.json", "lockouts.json"})
        paths.push_back(state_file_path(directory, node, name));
    paths.push_back(state_file_path(directory, node, "public-members"));
    for (const char* const name :
         {"acme.json", "acme-account.key", "tunnel.json", "node-name", "history/index.json"})
        paths.push_back(directory + "/" + name);
    return paths;
}

Result<void> check_state_directory(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return {};
    std::vector<std::string> paths = rewritten_state_files(directory, node_name);
    std::ranges::move(paths_in_folder(directory + "/obtained"), std::back_inserter(paths));
    for (const std::string& path : paths) {
        const runtime::FileStatus status =
            runtime::inspect_stored(path, service::memory_bytes_max, check_format);
        if (status.state == runtime::FileState::TooNew) return fail(status.fault);
        if (status.state == runtime::FileState::Forbidden) {
            return fail(fmt::format("the node may not read {}, and has changed nothing. {}", path,
                                    state_access_fix(directory)));
        }
    }
    return {};
}

void report_deleted_files(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return;
    const auto inventory = read_inventory(directory, node_name);
    if (!inventory.fault.empty())
        runtime::log_warning(inventory.fault + "; deleted files cannot be detected");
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

void record_state_files(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return;
    const std::string own_path = state_file_path(directory, node_name, "files.json");
    FileInventory inventory;
    for (const std::string& path : rewritten_state_files(directory, node_name)) {
        // `scrimplb setup` removes the node's name on purpose.
        if (std::error_code error; path != own_path && !path.ends_with("/node-name") &&
                                   std::filesystem::exists(path, error))
            inventory.files.insert(path.substr(directory.size() + 1));
    }
    const std::string text = json_text(struct_json(std::move(inventory))) + "\n";
    if (runtime::read_file(own_path, text.size()).value_or("") == text) return;
    if (const Result<void> written = runtime::replace_file(own_path, text); !written)
        runtime::log_warning(written.error().message + "; deleted files cannot be detected");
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
