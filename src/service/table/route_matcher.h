// Defines which requests one path of a site receives, and in which order paths are tried.
//
// A guard is useless if another spelling of its path reaches the same content through the enclosing
// site. A restricted path therefore matches more URLs than an open one. The proxies use the regular
// expressions in proxy/generator/place_pattern.h, which must agree with RouteMatcher::matches().
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::service {

using PathRank = std::tuple<std::size_t, bool, std::string_view>;

/// One path of an application on one host. It points into the routing table.
struct RouteMatcher {
    std::string_view path;  ///< The entry of `paths`, or "/" for the whole host.
    const Application* application = nullptr;
    const Route* route = nullptr;  ///< Null if the path is closed, and returns 503.
    /// True if the matcher ignores case, and also matches the URL without_parameters().
    bool ignores_case = false;
    /// True if the matcher also receives its path with any extension, such as /users.json.
    bool has_formats = false;
    /// True if the matcher also receives the other URLs of its file. See is_alias_of().
    bool has_aliases = false;
    /// If the path is an index file, the matcher also receives the URL of this directory.
    std::optional<std::string_view> directory{};
    /// False for a closed path that returns 503 anyway, because no route encloses it.
    bool needs_rule = true;
    /// If this is not empty, the matcher receives only these data files of the page at `path`
    /// (service/application/page_data.h).
    std::vector<std::string> data_files{};
    /// The rank of the path from which the data files are taken. They are tried just before it.
    PathRank taken_from{};
    /// If this is set, the matcher also receives the URLs that have /index.php at this offset.
    std::optional<std::size_t> front_controller_at{};

    [[nodiscard]] const Options& options() const { return *application->options; }
    [[nodiscard]] bool is_closed() const { return route == nullptr; }
    [[nodiscard]] bool is_for_data() const { return !data_files.empty(); }
    [[nodiscard]] bool serves_folder() const { return !is_closed() && is_static_folder(options()); }
    [[nodiscard]] bool serves_php() const { return !is_closed() && runs_php(options()); }
    /// Returns true if the path is closed, guarded or rate-limited.
    [[nodiscard]] bool is_restricted() const;

    /// Returns true if `url` is the path or is below it. "/api/" does not contain "/api".
    [[nodiscard]] bool contains(std::string_view url) const;
    /// Like contains(), but includes the alternative URLs. `url` must be normalized.
    [[nodiscard]] bool matches(std::string_view url) const;

    /// Longer paths come first, and an exact spelling comes before a case-insensitive one.
    [[nodiscard]] PathRank path_rank() const { return {~path.size(), ignores_case, path}; }
    /// Matchers are tried in ascending order of this value, which refers to the matcher.
    [[nodiscard]] auto rank() const {
        return std::make_tuple(!needs_rule, is_for_data() ? taken_from : path_rank(),
                               !is_for_data(), path_rank(), std::cref(data_files));
    }
};

/// The script that receives a PHP application's URLs, with or without its name in the URL.
inline constexpr std::string_view front_controller = "/index.php";

/// Returns the URL without any repetitions of front_controller at this offset.
[[nodiscard]] std::string without_front_controller(std::string_view url, std::size_t offset);

/// Returns true if the application has a guard or a rate limit.
[[nodiscard]] bool restricts_clients(const Options& options);

/// Returns directory_of_index(path) if the path is a restricted file within a served folder.
[[nodiscard]] std::optional<std::string_view> restricted_directory(const Options& options,
                                                                   std::string_view path);

/// Returns true if `domain`, which may be a wildcard, includes `host`. Both are in lower case.
[[nodiscard]] bool covers_host(std::string_view domain, std::string_view host);

/// Expresses the order of hosts and paths as one number, for proxies that need that. An exact name
/// has the highest priority, then the longest wildcard, and within a host the longest path.
[[nodiscard]] std::size_t route_priority(std::string_view domain, std::string_view path);

/// Returns the path as some applications read it: servlet containers drop the `;parameters` of each
/// segment, and WHATWG URL parsers read a backslash as a slash.
[[nodiscard]] std::string without_parameters(std::string_view path);

/// Returns the path of a URL as the proxies match it: percent-decoded, and without repeated slashes
/// or dot segments.
[[nodiscard]] std::string normalized_request_path(std::string_view raw_path);

}  // namespace scrimp::service
