// Decides which files a place of a folder may serve under a URL that is not the file's own.
//
// A folder serves about.html at /about, a compressed copy in place of the original, and index.html
// or 404.html in place of a missing file. None of this may bypass the guard of that file, which can
// belong to another place of the domain.
//
// Patterns match the decoded path of a request, including the site's prefix. They must be applied
// case-insensitively, and work in PCRE and RE2.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "service/routing/places.h"
#include "service/routing/routing_table.h"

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
    /// Matches the other URLs of the place's file, which the place also receives. May be empty.
    std::string aliases{};
    /// Set if another place has a different guard for the same file. The place then serves only
    /// the paths that match, and no precompressed copies.
    std::string only{};
    /// Matches the paths to which ".html" must not be appended. May be empty.
    std::string without_page{};
    FallbackFile shell{};  ///< The index.html of a single-page application.
    FallbackFile not_found{};
    bool uses_precompressed = false;
};

/// Matches all URLs of the file at `path`. Returns an empty string if the path ends with a slash.
[[nodiscard]] std::string alias_pattern(std::string_view path);
/// Whether alias_pattern(path) matches `url`, which is decoded and has no repeated slashes.
[[nodiscard]] bool is_alias_of(std::string_view path, std::string_view url);

/// The places of each domain that has a folder. The arguments must outlive the object.
class FolderPlaces {
  public:
    struct Place {
        std::string_view path;
        const service::Options* options;  ///< Null if the place is closed.
    };

    FolderPlaces(const service::RoutingTable& table,
                 const std::vector<service::ClosedPlace>& closed);

    [[nodiscard]] bool has_folder(std::uint16_t port, const service::Domain& domain) const {
        return places_.contains({port, domain.text()});
    }
    /// Returns rules that are safe on all domains of the application, which is one of the table's
    /// routes. They are empty unless it serves a folder.
    [[nodiscard]] FolderRules rules(const service::Application& application,
                                    std::string_view path) const;

  private:
    std::map<std::pair<std::uint16_t, std::string_view>, std::vector<Place>> places_;
};

}  // namespace scrimp::proxy
