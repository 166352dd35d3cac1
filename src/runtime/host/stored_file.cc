#include "runtime/host/stored_file.h"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "base/ascii.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::runtime {
namespace {

bool is_forbidden_to_read(const std::string& path) {
    std::FILE* const file = std::fopen(path.c_str(), "re");
    if (file == nullptr) return errno == EACCES || errno == EPERM;
    std::fclose(file);
    return false;
}

/// A file states its format in a member of its JSON object, or in its first line.
std::int64_t format_version_in(std::string_view text) {
    if (constexpr std::string_view start = "version "; text.starts_with(start)) {
        text.remove_prefix(start.size());
        return ascii::parse_integer<std::uint32_t>(text.substr(0, text.find('\n'))).value_or(0);
    }
    constexpr std::size_t values_max = std::size_t{4} << 20;
    const JsonLimits limits{.bytes_max = text.size(), .depth_max = 256, .values_max = values_max};
    return count_at(parse_json(text, limits).value_or(Json()), "version");
}

}  // namespace

std::string StoredFile::path(const std::string& directory, std::string node) const {
    if (directory.empty()) return {};
    if (owner == Owner::Machine) return fmt::format("{}/{}", directory, name);
    for (char& letter : node) {
        if (!ascii::is_alphanumeric_or("-_.", letter)) letter = '_';
    }
    return fmt::format("{}/{}.{}", directory, node, name);
}

FileStatus inspect_stored(const StoredFile& file, const std::string& path,
                          const ParseStored& parse) {
    using enum FileState;
    if (path.empty()) return {};
    const auto text = read_file(path, file.bytes_max);
    if (!text) return {is_forbidden_to_read(path) ? Forbidden : Corrupt, text.error().message};
    if (!*text) return {};
    std::size_t skipped = 0;
    const Result<void> parsed = parse(**text, &skipped);
    if (parsed && skipped == 0) return {Intact};
    if (parsed) return {Corrupt, path + ": " + counted(skipped, "record") + " cannot be read"};
    const std::int64_t version = format_version_in(**text);
    if (version <= file.version) return {Corrupt, path + ": " + parsed.error().message};
    return {TooNew, fmt::format("{} has format version {}, so it needs a newer version of Scrimp "
                                "LB. Install that version, or restore a backup",
                                path, version)};
}

void report_loss(const StoredFile& file, const std::string& path, const FileStatus& status) {
    namespace fs = std::filesystem;
    if (status.fault.empty()) return;
    const std::string line = fmt::format("{}; {}", status.fault, file.loss);
    std::error_code error;
    if (file.on_damage == StoredFile::OnDamage::Warn || !status.is_corrupt() ||
        !fs::is_regular_file(path, error))
        return log_warning(line);
    std::string kept = fmt::format("{}{}", path, damaged_ending);
    for (int number = 2; fs::exists(kept, error) && !fs::equivalent(kept, path, error); ++number)
        kept = fmt::format("{}.{}{}", path, number, damaged_ending);
    // A link needs no disk space, but the kernel refuses it for a file of another user.
    if (!fs::exists(kept, error)) fs::create_hard_link(path, kept, error);
    if (error) fs::rename(path, kept, error);
    log_warning(line + (error ? "; the file cannot be kept: " + error.message()
                              : "; the file is kept as " + kept));
}

}  // namespace scrimp::runtime
