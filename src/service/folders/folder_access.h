// What the proxy needs to know about a served folder: its web root, and what its .htaccess files
// deny. The node computes this ahead of the requests (folder_plan.h), so no request waits for it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/application.h"

namespace scrimp::service {

/// If a PHP application has this subfolder with an index.php, only the subfolder is served.
inline constexpr std::string_view php_public_folder = "/public";

/// Debian's WordPress keeps uploads, themes and plugins in a wp-content folder outside its web
/// root.
inline constexpr std::string_view debian_wordpress = "/usr/share/wordpress";
inline constexpr std::string_view debian_wordpress_data = "/var/lib/wordpress";

/// nginx rejects a parameter of 4096 bytes.
inline constexpr std::size_t access_pattern_bytes_max = 3900;
/// The longest path of a folder whose .htaccess is read. Escaping can quadruple it.
inline constexpr std::size_t htaccess_folder_bytes_max = 400;

enum class WebRoot : std::uint8_t {
    Unknown,  ///< The node cannot see the folder, so the proxy chooses for each request.
    Folder,   ///< The folder itself, as long as it has no public/index.php.
    Whole,    ///< The folder itself, with the owner's consent.
    Public,
};

struct AccessRule {
    std::string pattern;  ///< Matches request_text() from its start (request_match.h).
    bool denies = true;
    friend auto operator<=>(const AccessRule&, const AccessRule&) = default;
};

/// With the default value, every .htaccess file closes its folder.
struct FolderAccess {
    WebRoot root = WebRoot::Unknown;
    bool ignores_htaccess = false;
    /// The folders whose .htaccess has been read, such as "/" and "/data/". Sorted.
    std::vector<std::string> read{};
    /// The first rule that matches decides. A request that matches none is allowed.
    std::vector<AccessRule> rules{};
    /// The folders to deny as a whole, for a proxy that cannot run `rules`.
    std::vector<std::string> closed{};
    friend auto operator<=>(const FolderAccess&, const FolderAccess&) = default;
};

/// Returns the path of the folder's web root.
[[nodiscard]] inline std::string web_root_path(const std::string& folder, WebRoot root) {
    return folder + std::string(root == WebRoot::Public ? php_public_folder : "");
}

/// The keys are from folder_access_key().
using FolderAccessMap = std::map<std::string, FolderAccess>;

/// Identifies a routed application at one of its paths. The key has no space.
[[nodiscard]] std::string folder_access_key(const Application& application, std::string_view path);

/// Returns the default value if the map has no entry.
[[nodiscard]] const FolderAccess& folder_access_of(const FolderAccessMap& all,
                                                   const Application& application,
                                                   std::string_view path);

/// Returns true if the pattern fits between quotes in nginx's configuration, and cannot set one of
/// its variables with a named group.
[[nodiscard]] bool is_safe_access_pattern(std::string_view pattern);

/// Converts to and from one line of text. The reader accepts only values that are safe to render.
[[nodiscard]] std::string folder_access_line(const FolderAccess& access);
[[nodiscard]] std::optional<FolderAccess> read_folder_access_line(std::string_view line);

}  // namespace scrimp::service
