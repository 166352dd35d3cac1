#include "app/engines/common/ca_directory.h"

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "base/lines.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

/// Debian's bundle has about 220 kB.
constexpr std::size_t ca_bundle_bytes_max = std::size_t{4} << 20;

/// Returns the contents of the file's PEM blocks, without line breaks.
std::set<std::string> read_pem_blocks(const std::string& path) {
    const auto file = runtime::read_file(path, ca_bundle_bytes_max);
    if (!file) return {};
    const std::string text = file->value_or("");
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

/// Debian's ssl-cert package links its self-signed certificate into the directory. It is not a CA
/// certificate, and only this machine has its key.
bool is_own_placeholder(const std::filesystem::path& link) {
    std::error_code not_a_link;
    return std::filesystem::read_symlink(link, not_a_link).filename() == "ssl-cert-snakeoil.pem";
}

}  // namespace

bool has_hashed_copies(const std::string& bundle) {
    const std::set<std::string> bundled = read_pem_blocks(bundle);
    std::set<std::string> hashed;
    std::error_code error;
    std::filesystem::directory_iterator entry(std::filesystem::path(bundle).parent_path(), error);
    for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        if (is_hashed_name(entry->path().filename().string()) && !is_own_placeholder(entry->path()))
            hashed.merge(read_pem_blocks(entry->path()));
    }
    return !bundled.empty() && hashed == bundled;
}

}  // namespace scrimp::app
