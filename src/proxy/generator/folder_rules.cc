#include "proxy/generator/folder_rules.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/strings.h"
#include "proxy/generator/login.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/prefix.h"
#include "service/application/page_path.h"
#include "service/table/folder_urls.h"

namespace scrimp::proxy {
namespace {

using service::RouteMatcher;

std::string with_page_suffix(std::string_view path) {
    return fmt::format("{}{}", path, service::page_suffix);
}

/// One place of a folder among the places of one domain.
class PlaceOnDomain {
  public:
    PlaceOnDomain(const RouteMatcher& self, const service::HostRoutes& host)
        : self_(self), host_(host), prefix_(stripped_prefix(self.options(), self.path)) {}

    [[nodiscard]] bool is_contested() const { return has_stricter_alias(self_.path); }

    /// Whether the place at /about may serve about.html, which is outside of its path.
    [[nodiscard]] bool serves_own_page() const {
        if (!names_file(self_)) return true;
        const std::string url = with_page_suffix(self_.path);
        const RouteMatcher* const owner = file_owner(host_, url);
        if (owner == nullptr || !share_folder(self_, *owner) || has_stricter_alias(url))
            return false;
        const bool is_explicit = owner->path.size() == url.size();
        return !is_weaker(self_, *owner) || (!is_explicit && takes_aliases(host_, self_));
    }

    /// Returns the paths of pages and compressed copies that belong to other applications. Files of
    /// the folder at these paths are not published, and must not gain another URL.
    [[nodiscard]] std::vector<std::string_view> shadowed_files() const {
        std::vector<std::string_view> paths;
        for (const RouteMatcher& each : host_.rules()) {
            if (!each.is_for_data() && !share_folder(self_, each) &&
                service::page_stem(each.path) != each.path)
                paths.push_back(each.path);
        }
        return paths;
    }

    /// Finds the file `name` at the top of the site: in the outermost place of the same folder.
    /// With `needs_spa`, that place must have the option too.
    [[nodiscard]] FallbackFile fallback(std::string_view name, bool needs_spa) const {
        const RouteMatcher* top = &self_;
        for (const RouteMatcher& each : host_.rules()) {
            // An open path has the exact spelling, which a restricted one of that length may not.
            if (!top->is_restricted() && top->path.size() == each.path.size()) continue;
            if (share_folder(self_, each) && each.contains(self_.path) &&
                (!needs_spa || each.options().spa == true))
                top = &each;
        }
        const std::string url = fmt::format("{}/{}", service::without_slash(top->path), name);
        const RouteMatcher* const owner = file_owner(host_, url);
        if (owner == nullptr || !share_folder(self_, *owner) || is_weaker(self_, *owner) ||
            has_stricter_alias(url))
            return {};
        return {.path = url.substr(prefix_.size()), .except_for = open_targets_without(url)};
    }

  private:
    [[nodiscard]] bool has_stricter_alias(std::string_view url) const {
        return std::ranges::any_of(host_.rules(), [&](const RouteMatcher& each) {
            return service::is_same_page(each.path, url) && is_weaker(self_, each);
        });
    }

    /// Matches the requests that skip `forward-auth`, unless `url` is open too.
    [[nodiscard]] std::string open_targets_without(std::string_view url) const {
        const auto& login = self_.options().forward_auth;
        if (!login || login->open_paths.empty()) return "";
        const bool is_open = std::ranges::any_of(login->open_paths, [url](const std::string& open) {
            return service::is_path_within(url, service::without_slash(open));
        });
        return is_open ? "" : open_paths_pattern(*login);
    }

    const RouteMatcher& self_;
    const service::HostRoutes& host_;
    std::string_view prefix_;
};

/// Returns the open paths of `forward-auth` whose page needs a login: /about without /about.html.
std::vector<std::string> open_paths_without_page(const service::Options& options) {
    std::vector<std::string> patterns;
    if (!options.forward_auth) return patterns;
    const std::vector<std::string>& open = options.forward_auth->open_paths;
    for (const std::string& path : open) {
        if (path.ends_with('/') || path.ends_with('*') ||
            std::ranges::count(open, with_page_suffix(path)) > 0)
            continue;
        patterns.push_back(loose_path_pattern(path));
    }
    return patterns;
}

}  // namespace

FolderRules folder_rules(const service::RouteIndex& index, const RouteMatcher& matcher) {
    if (!matcher.serves_folder()) return {};
    // A data file is served under its exact name, and nothing is served in its place.
    if (matcher.is_for_data()) return {.without_page = "^"};
    const service::Application& application = *matcher.application;
    const service::Options& options = matcher.options();
    const std::string_view path = matcher.path;
    std::vector<PlaceOnDomain> domains;
    domains.reserve(application.domains.size());
    for (const service::Domain& domain : application.domains)
        domains.emplace_back(matcher, *index.host(application.listen_port, domain.text()));
    const auto fallback = [&domains](std::string_view name, bool needs_spa) {
        FallbackFile file = domains.front().fallback(name, needs_spa);
        const bool is_common = std::ranges::all_of(domains, [&](const PlaceOnDomain& each) {
            return each.fallback(name, needs_spa) == file;
        });
        return is_common ? file : FallbackFile{};
    };
    FolderRules rules{.not_found = fallback("404.html", false)};
    if (options.spa == true) {
        rules.shell = fallback("index.html", true);
        rules.dedicated_shell = fallback("200.html", true);
    }
    if (std::ranges::any_of(domains, &PlaceOnDomain::is_contested))
        rules.only = fmt::format("^{}(/|$)", loose_path_pattern(service::without_slash(path)));
    rules.uses_precompressed = options.compression.value_or(true) && rules.only.empty();

    std::vector<std::string> without_page = open_paths_without_page(options);
    if (!std::ranges::all_of(domains, &PlaceOnDomain::serves_own_page))
        without_page.push_back(loose_path_pattern(path));
    for (const PlaceOnDomain& domain : domains) {
        for (const std::string_view file : domain.shadowed_files()) {
            without_page.push_back(loose_path_pattern(service::page_stem(file)));
            if (!lower(file).ends_with(service::page_suffix)) rules.uses_precompressed = false;
        }
    }
    // The place of /docs/index.html also receives /docs, but docs.html is another file.
    if (const auto directory = service::directory_of_page(path); directory && !directory->empty())
        without_page.push_back(loose_path_pattern(*directory));
    if (!without_page.empty())
        rules.without_page = fmt::format("^({})$", fmt::join(without_page, "|"));
    return rules;
}

}  // namespace scrimp::proxy
