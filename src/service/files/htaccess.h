// Decides whether Apache's .htaccess files would keep an anonymous visitor from an existing file.
// Many PHP applications protect their data in no other way.
//
// A file is denied if it needs any authentication or a particular address, if a rule rejects it or
// rewrites it to something else, or if it is a PHP script whose handler is turned off. Every module
// counts as loaded. If a pattern cannot be evaluated, the rule applies only if it denies access.
//
// Cost: linear in the size of the files. Patterns are matched without backtracking.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace scrimp::service {

/// Firewall plugins write files of some ten kilobytes.
inline constexpr std::size_t htaccess_bytes_max = std::size_t{256} << 10;

struct Htaccess {
    std::string folder;  ///< Within the web root, with a slash at both ends: "/" or "/data/".
    std::string text;
};

struct RequestedFile {
    std::string root;      ///< The absolute path of the web root.
    std::string path;      ///< Within the web root, such as "/data/users.txt".
    std::string prefix{};  ///< The URL path of the web root, without a final slash.
    /// The visitor has passed a guard, which replaces a login that the web root's file requires for
    /// the whole site.
    bool is_guarded = false;
};

/// Returns the entry of `files` that denies access, or null. `files` belong to the folders that
/// contain the requested file, with the outermost first.
[[nodiscard]] const Htaccess* denying_htaccess(std::span<const Htaccess> files,
                                               const RequestedFile& requested);

}  // namespace scrimp::service
