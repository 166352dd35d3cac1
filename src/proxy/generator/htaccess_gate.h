// How the proxy asks the node whether .htaccess files deny a file of a PHP application.
//
// The proxy sends a GET with the headers below to htaccess_socket_of(), and only if such a file
// exists. Status 204 allows the request and 403 denies it. Without a response, the visitor receives
// the site's error page.
//
// Nearly every application has such a file in its web root. The node leaves a mark for each file
// that this one allows, so the proxy does not ask again, and serves the file without the node.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {

/// These are the members of service::RequestedFile.
inline constexpr std::string_view htaccess_root_header = "scrimp-root";
inline constexpr std::string_view htaccess_path_header = "scrimp-path";
inline constexpr std::string_view htaccess_prefix_header = "scrimp-prefix";
inline constexpr std::string_view htaccess_guard_header = "scrimp-guarded";  ///< 0 or 1.

/// If a PHP application has this subfolder with an index.php, only the subfolder is served.
inline constexpr std::string_view php_public_folder = "/public";

/// Debian's WordPress keeps uploads, themes and plugins in a wp-content folder outside its web
/// root.
inline constexpr std::string_view debian_wordpress = "/usr/share/wordpress";
inline constexpr std::string_view debian_wordpress_data = "/var/lib/wordpress";

/// True if the site has a guard that keeps out an anonymous visitor. A `deny` list does not.
[[nodiscard]] inline bool replaces_htaccess_login(const service::Options& options) {
    return has_allow_or_login(options) || has_links(options) || !options.client_ca.empty();
}

/// The name is as long as "hold.sock", so the path fits too.
[[nodiscard]] inline std::string htaccess_socket_of(std::string_view hold_socket) {
    return std::string(hold_socket.substr(0, hold_socket.rfind('/') + 1)) + "deny.sock";
}

[[nodiscard]] inline std::string htaccess_marks_of(std::string_view hold_socket) {
    return htaccess_socket_of(hold_socket) + ".allowed";
}

/// A mark is a directory. Its path is that of the marks, the web root, this, and the file's path.
[[nodiscard]] inline std::string htaccess_mark_scope(std::string_view prefix, bool is_guarded) {
    return (is_guarded ? "/guarded-" : "/public-") + fingerprint(prefix);
}

}  // namespace scrimp::proxy
