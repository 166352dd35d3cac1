#include "proxy/generator/request_place.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "base/ascii.h"
#include "base/strings.h"
#include "proxy/generator/folder_rules.h"
#include "proxy/generator/place_pattern.h"
#include "service/routing/places.h"

namespace scrimp::proxy {
namespace {

/// Keeps a malformed escape as it is.
std::string percent_decoded_path(std::string_view path) {
    std::string decoded;
    for (std::size_t i = 0; i < path.size(); ++i) {
        const auto byte = path[i] == '%' && i + 2 < path.size()
                              ? ascii::parse_integer<unsigned>(path.substr(i + 1, 2), 16)
                              : std::nullopt;
        decoded += byte ? static_cast<char>(*byte) : path[i];
        if (byte) i += 2;
    }
    return decoded;
}

/// The requests that one place receives.
struct PlaceMatcher {
    std::string_view path;
    bool ignores_case = false;
    bool has_aliases = false;
    std::optional<std::string_view> directory{};  ///< Whose URL also serves the place's file.

    [[nodiscard]] bool matches(std::string_view url) const {
        const std::string_view start = url.substr(0, path.size());
        const bool is_prefix = ignores_case ? equal_but_for_case(start, path) : start == path;
        if (is_prefix && (path.ends_with('/') || url == start || url[path.size()] == '/'))
            return true;
        if (has_aliases) return is_alias_of(path, url);
        return directory && equal_but_for_case(*directory, service::without_slash(url));
    }
};

std::vector<PlaceMatcher> place_matchers(const service::RoutingTable& table, std::uint16_t port,
                                         std::string_view domain) {
    const std::vector<service::ClosedPlace> closed = service::closed_places(table, 0);
    const FolderPlaces folders(table, closed);
    std::vector<PlaceMatcher> matchers;
    for (const service::ClosedPlace& place : closed) {
        if (place.port != port || place.domain->text() != domain) continue;
        matchers.push_back({.path = place.path,
                            .ignores_case = true,
                            .has_aliases = folders.has_folder(port, *place.domain),
                            .directory = directory_of_index(place.path)});
    }
    const auto is_domain = [domain](const service::Domain& each) { return each.text() == domain; };
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (application.listen_port != port || std::ranges::none_of(application.domains, is_domain))
            continue;
        for (const std::string& path : service::paths_of(application)) {
            matchers.push_back({.path = path,
                                .ignores_case = restricts_clients(*application.options),
                                .has_aliases = !folders.rules(application, path).aliases.empty(),
                                .directory = restricted_directory(*application.options, path)});
        }
    }
    return matchers;
}

}  // namespace

std::string normalized_request_path(std::string_view raw_path) {
    const std::string decoded = percent_decoded_path(raw_path);
    std::string path = "/";
    for (std::size_t begin = 0; begin < decoded.size();) {
        const std::size_t end = std::min(decoded.find('/', begin), decoded.size());
        const std::string_view segment = std::string_view(decoded).substr(begin, end - begin);
        if (segment == "..") {
            if (path != "/") path.resize(path.rfind('/', path.size() - 2) + 1);
        } else if (!segment.empty() && segment != ".") {
            path.append(segment).append(end < decoded.size() ? "/" : "");
        }
        begin = end + 1;
    }
    return path;
}

std::optional<std::string_view> receiving_path(const service::RoutingTable& table,
                                               std::uint16_t port, std::string_view domain,
                                               std::string_view url) {
    std::vector<PlaceMatcher> matchers = place_matchers(table, port, domain);
    // The longest path is tried first, and an exact spelling before a case-insensitive one.
    std::ranges::sort(matchers, [](const PlaceMatcher& a, const PlaceMatcher& b) {
        return std::tuple(b.path.size(), a.ignores_case, a.path) <
               std::tuple(a.path.size(), b.ignores_case, b.path);
    });
    const auto first = std::ranges::find_if(
        matchers, [url](const PlaceMatcher& each) { return each.matches(url); });
    return first == matchers.end() ? std::nullopt : std::optional(first->path);
}

}  // namespace scrimp::proxy
