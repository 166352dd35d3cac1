#include "app/certificates/ca_directory.h"

#include <sys/stat.h>

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "app/certificates/pair.h"
#include "base/lines.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

/// Debian's bundle has about 220 kB.
constexpr std::size_t ca_bundle_bytes_max = std::size_t{4} << 20;

/// An unreadable file counts as empty, as it does for nginx's unprivileged workers.
std::string read_ca_file(const std::string& path) {
    const auto file = runtime::read_file(path, ca_bundle_bytes_max);
    return file ? file->value_or("") : "";
}

/// Returns the contents of the PEM blocks, without line breaks. Unlike clean_certificates(), this
/// includes revocation lists and certificates with trust settings.
std::set<std::string> pem_blocks(std::string_view text) {
    std::set<std::string> blocks;
    std::string block;
    for (std::string_view rest = text; !rest.empty();) {
        const std::string_view line = take_line(rest);
        if (line.starts_with("-----BEGIN")) {
            block.clear();
        } else if (line.starts_with("-----END")) {
            blocks.insert(std::exchange(block, {}));
        } else {
            block += line.substr(0, line.find('\r'));
        }
    }
    return blocks;
}

/// Matches names such as "002c0b4f.0".
bool is_hashed_name(std::string_view name) {
    return name.find_first_not_of("0123456789abcdef") == 8 && name[8] == '.' && name.size() > 9 &&
           name.find_first_not_of("0123456789", 9) == std::string_view::npos;
}

/// Debian's ssl-cert package links its self-signed certificate into the directory. Returns the
/// names in that certificate, or none if the link leads to another file or to a possible CA.
std::vector<service::Domain> snakeoil_names(const std::filesystem::path& link) {
    std::error_code not_a_link;
    if (std::filesystem::read_symlink(link, not_a_link).filename() != "ssl-cert-snakeoil.pem")
        return {};
    const std::string text = read_ca_file(link);
    const auto facts = read_chain(text);
    if (!facts || !facts->is_end_entity || pem_blocks(text).size() != 1) return {};
    return facts->domains;
}

std::string change_stamp(const std::filesystem::path& path) {
    struct stat status{};
    if (stat(path.c_str(), &status) != 0) return "missing;";
    return fmt::format("{} {} {}.{};", status.st_ino, status.st_size, status.st_ctim.tv_sec,
                       status.st_ctim.tv_nsec);
}

}  // namespace

CaDirectoryScan scan_ca_directory(const std::string& bundle, const CaDirectoryScan& previous) {
    const std::filesystem::path folder = std::filesystem::path(bundle).parent_path();
    CaDirectoryScan scan{.stamp = change_stamp(bundle) + change_stamp(folder)};
    if (scan.stamp == previous.stamp) return previous;

    std::vector<service::Domain> extra_names;
    std::set<std::string> hashed;
    std::error_code error;
    std::filesystem::directory_iterator entry(folder, error);
    for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        if (!is_hashed_name(entry->path().filename().string())) continue;
        const std::vector<service::Domain> names = snakeoil_names(entry->path());
        extra_names.insert(extra_names.end(), names.begin(), names.end());
        if (names.empty()) hashed.merge(pem_blocks(read_ca_file(entry->path())));
    }
    if (!error && !hashed.empty() && hashed == pem_blocks(read_ca_file(bundle)))
        scan.directory = {.matches_bundle = true, .extra_names = std::move(extra_names)};
    return scan;
}

}  // namespace scrimp::app
