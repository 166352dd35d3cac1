#include "app/state/damaged_files.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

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

std::vector<std::string> damaged_file_faults(const std::vector<std::string>& kept) {
    std::vector<std::string> faults;
    for (const std::string& path : kept) {
        std::error_code ignored;
        if (!std::filesystem::exists(path, ignored)) continue;
        faults.push_back(
            "a stored file could not be read whole, so this node may have forgotten something; "
            "check `scrimplb apps`, then remove " +
            path);
    }
    return faults;
}

}  // namespace scrimp::app
