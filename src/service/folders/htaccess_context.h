// The state in which one .htaccess file is evaluated. It decides what the owner's guards and
// consent change, and collects what the owner must be told.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "service/folders/apache_conditions.h"
#include "service/folders/request_match.h"

namespace scrimp::service {

/// How a folder is served by one route. All paths are those of URLs, without a final slash.
struct FolderSite {
    std::string folder{};
    std::string name{};  ///< Of the application.
    std::string host{};
    std::string top{};     ///< The site's shortest path.
    std::string prefix{};  ///< Of the web root.
    bool is_php = false;
    std::vector<std::string> publish{};
    std::set<std::string> guarded{};    ///< The site's paths that have a guard of their own.
    std::set<std::string> passed{};     ///< Those of them whose guard the route's visitors passed.
    std::set<std::string> elsewhere{};  ///< Paths that another route guards differently.
    friend auto operator<=>(const FolderSite&, const FolderSite&) = default;
};

/// Says why a part of a site is closed.
struct HtaccessNotice {
    enum class Kind : std::uint8_t {
        Malformed,
        Unsupported,
        TooLarge,
        Unreadable,
        Login,    ///< A password, or a list that allows only some addresses.
        Denial,   ///< A whole subfolder, or the front page, is denied to everybody.
        Partial,  ///< Some files are denied to everybody.
    };
    std::string folder;  ///< Of the .htaccess file, such as "/" or "/data/".
    Kind kind;
    int line;
    std::string guard_path{};  ///< A guard on this URL path replaces the login. It may be empty.
    friend auto operator<=>(const HtaccessNotice&, const HtaccessNotice&) = default;
};

/// Returns true if something exists at this path within the web root.
using PathExists = std::function<bool(const std::string&)>;

struct HtaccessContext {
    const FolderSite& site;
    const std::string& root;
    const PathExists& exists;
    std::string folder;
    ApacheConditions& conditions;
    std::set<HtaccessNotice>& notices;

    [[nodiscard]] std::string url() const { return site.prefix + folder; }
    [[nodiscard]] bool has_consent() const;
    /// Returns request_text() for a GET of this URL path.
    [[nodiscard]] std::string request_for(const std::string& path) const;

    /// Records the error. Returns a test that denies the folder, unless the owner has consented.
    [[nodiscard]] RequestTest reject(HtaccessNotice::Kind kind, int line) const;
    /// Returns the denial that applies, given those for a stranger and for a visitor whom the
    /// directives let in. They take effect where `scope` holds. `name` may be the relative path
    /// that the directives protect.
    [[nodiscard]] RequestTest settle(const RequestTest& scope, const RequestTest& for_stranger,
                                     const RequestTest& for_listed, int line,
                                     std::string_view name = "") const;
};

}  // namespace scrimp::service
