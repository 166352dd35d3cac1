#include "service/folders/folder_access.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/bytes.h"
#include "base/lines.h"
#include "service/application/access_control.h"

namespace scrimp::service {

std::string folder_access_key(const Application& application, std::string_view path) {
    const Options& options = *application.options;
    // After a rollback, the rules that a guard has replaced must not reach a route without it.
    return fmt::format("{}:{}{},{},{}{}", application.domains.front().text(),
                       application.listen_port, path, base64_encode(options.folder),
                       runs_php(options) ? "php" : "files", has_guard(options) ? ",guarded" : "");
}

const FolderAccess& folder_access_of(const FolderAccessMap& all, const Application& application,
                                     std::string_view path) {
    static const FolderAccess unread;
    if (application.options->folder.empty()) return unread;
    const auto found = all.find(folder_access_key(application, path));
    return found == all.end() ? unread : found->second;
}

bool is_safe_access_pattern(std::string_view pattern) {
    const auto escapes = std::ranges::count(pattern, '\\') + std::ranges::count(pattern, '"');
    if (pattern.size() + static_cast<std::size_t>(escapes) > access_pattern_bytes_max) return false;
    for (auto at = pattern.find("(?"); at != std::string_view::npos;
         at = pattern.find("(?", at + 1)) {
        std::string_view kind = pattern.substr(at + 2);
        const bool is_named = skip(kind, "<") ? !skip(kind, "=") && !skip(kind, "!")
                                              : skip(kind, "P") || skip(kind, "'");
        if (is_named) return false;
    }
    return ascii::is_printable(pattern);
}

std::string folder_access_line(const FolderAccess& access) {
    std::string line =
        fmt::format("{} {:d}", static_cast<int>(access.root), access.ignores_htaccess);
    for (const std::string& folder : access.read) line += " read=" + base64_encode(folder);
    for (const std::string& path : access.closed) line += " closed=" + base64_encode(path);
    for (const AccessRule& rule : access.rules)
        line += (rule.denies ? " deny=" : " allow=") + base64_encode(rule.pattern);
    return line;
}

std::optional<FolderAccess> read_folder_access_line(std::string_view line) {
    const auto root = ascii::parse_integer<std::uint8_t>(take_word(line));
    if (!root || *root > static_cast<std::uint8_t>(WebRoot::Public)) return std::nullopt;
    FolderAccess access{static_cast<WebRoot>(*root), take_word(line) == "1"};
    while (!line.empty()) {
        std::string_view word = take_word(line);
        const std::string_view key = take_until(word, '=');
        Result<std::string> value = base64_decode(word);
        if (!value) return std::nullopt;
        if ((key == "read" || key == "closed") && value->starts_with('/') &&
            value->ends_with('/')) {
            (key == "read" ? access.read : access.closed).push_back(*std::move(value));
        } else if ((key == "deny" || key == "allow") && is_safe_access_pattern(*value)) {
            access.rules.push_back({*std::move(value), key == "deny"});
        } else {
            return std::nullopt;
        }
    }
    return access;
}

}  // namespace scrimp::service
