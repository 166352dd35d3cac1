// Decides which files a place of a folder may serve under a URL that is not the file's own.
//
// A folder serves about.html at /about, a compressed copy in place of the original, and index.html
// or 404.html in place of a missing file. None of this may bypass the guard of that file, which can
// belong to another place of the domain.
//
// Patterns match the decoded path of a request, including the site's prefix. They must be applied
// case-insensitively, and work in PCRE and RE2.
#pragma once

#include <string>
#include <vector>

#include "service/table/route_index.h"

namespace scrimp::proxy {

/// A file that is served in place of a missing one.
struct FallbackFile {
    std::string path{};  ///< Within the folder, such as "/404.html". Empty if there is none.
    /// Matches the raw request targets that skip `forward-auth`, and so must not receive the file.
    /// It is case-sensitive, and usually empty.
    std::string except_for{};
    friend bool operator==(const FallbackFile&, const FallbackFile&) = default;
};

struct FolderRules {
    /// Set if another place has a different guard for the same file. The place then serves only
    /// the paths that match, and no precompressed copies.
    std::string only{};
    /// Matches the paths to which ".html" must not be appended. May be empty.
    std::string without_page{};
    FallbackFile shell{};  ///< The index.html of a single-page application.
    /// SvelteKit and Nuxt prerender index.html, and write the page for deep links to 200.html. This
    /// file replaces `shell` if it exists.
    FallbackFile dedicated_shell{};
    FallbackFile not_found{};
    bool uses_precompressed = false;

    [[nodiscard]] bool serves_deep_links() const {
        return !shell.path.empty() || !dedicated_shell.path.empty();
    }
};

/// Returns rules that are safe on all domains of the matcher's application. They are empty unless
/// the matcher, which must belong to `index`, serves a folder.
[[nodiscard]] FolderRules folder_rules(const service::RouteIndex& index,
                                       const service::RouteMatcher& matcher);

}  // namespace scrimp::proxy
