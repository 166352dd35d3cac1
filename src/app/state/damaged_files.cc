#include "app/state/damaged_files.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "runtime/host/log.h"

namespace scrimp::app {
namespace {

constexpr const char* damaged_ending = ".damaged";

}  // namespace

void keep_damaged_file(const std::string& path, const std::string& fault) {
    namespace fs = std::filesystem;
    std::error_code error;
    if (!fs::is_regular_file(path, error)) return runtime::log_warning(fault);
    std::string kept = path + damaged_ending;
    for (int number = 2; fs::exists(kept, error) && !fs::equivalent(kept, path, error); ++number) {
        kept = fmt::format("{}.{}{}", path, number, damaged_ending);
    }
    // A link needs no space. The kernel refuses it for a file of another user.
    if (!fs::exists(kept, error)) fs::create_hard_link(path, kept, error);
    if (error) fs::rename(path, kept, error);
    runtime::log_warning(fault + (error ? "; the file cannot be kept: " + error.message()
                                        : "; the file is kept as " + kept));
}

std::vector<std::string> find_damaged_files(const std::string& directory) {
    std::vector<std::string> kept;
    std::error_code error;
    for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
        if (at->path().extension() == damaged_ending) kept.push_back(at->path());
    }
    std::ranges::sort(kept);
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
