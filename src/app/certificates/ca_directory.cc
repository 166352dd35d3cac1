#include "app/certificates/ca_directory.h"

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "app/certificates/pair.h"
#include "base/lines.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

/// Debian's bundle has about 220 kB.
constexpr std::size_t ca_bundle_bytes_max = std::size_t{4} << 20;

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
std::vector<service::Domain> snakeoil_names(const std::filesystem::path& link,
                                            const std::string& text) {
    std::error_code not_a_link;
    if (std::filesystem::read_symlink(link, not_a_link).filename() != "ssl-cert-snakeoil.pem")
        return {};
    const auto facts = read_chain(text);
    if (!facts || !facts->is_end_entity || pem_blocks(text).size() != 1) return {};
    return facts->domains;
}

}  // namespace

proxy::CaDirectory scan_ca_directory(const std::string& bundle) {
    std::vector<service::Domain> extra_names;
    std::set<std::string> hashed;
    std::error_code error;
    std::filesystem::directory_iterator entry(std::filesystem::path(bundle).parent_path(), error);
    for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        if (!is_hashed_name(entry->path().filename().string())) continue;
        // nginx runs as another user, and may trust a file that this process cannot read.
        const auto file = runtime::read_file(entry->path(), ca_bundle_bytes_max);
        if (!file) return {};
        const std::string text = file->value_or("");
        const std::vector<service::Domain> names = snakeoil_names(entry->path(), text);
        extra_names.insert(extra_names.end(), names.begin(), names.end());
        if (names.empty()) hashed.merge(pem_blocks(text));
    }
    const auto file = runtime::read_file(bundle, ca_bundle_bytes_max);
    if (error || !file || hashed.empty() || hashed != pem_blocks(file->value_or(""))) return {};
    return {.matches_bundle = true, .extra_names = std::move(extra_names)};
}

}  // namespace scrimp::app
