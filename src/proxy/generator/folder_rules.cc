#include "proxy/generator/folder_rules.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/replace.h"
#include "base/strings.h"
#include "proxy/generator/login.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/prefix.h"
#include "service/application/access_control.h"
#include "service/application/page_path.h"

namespace scrimp::proxy {
namespace {

using FolderPlace = FolderPlaces::Place;

/// Also matches repeated slashes. A `*` of an open path matches one segment.
std::string loose_path_pattern(std::string_view path) {
    std::string pattern = path_pattern(path);
    replace_all(pattern, "/", "/+");
    replace_all(pattern, "*", "[^/]+");
    return pattern;
}

std::string with_page_suffix(std::string_view path) {
    return fmt::format("{}{}", path, service::page_suffix);
}

/// Returns "/docs" for any URL of /docs/index.html that names the file.
std::optional<std::string_view> directory_of_page(std::string_view path) {
    const std::string index = with_page_suffix(service::page_stem(path));
    const auto directory = directory_of_index(index);
    return directory ? std::optional(path.substr(0, directory->size())) : std::nullopt;
}

bool is_restricted_place(const FolderPlace& place) {
    return place.options == nullptr || restricts_clients(*place.options);
}

bool place_contains(const FolderPlace& place, std::string_view url) {
    const std::string_view own = service::without_slash(place.path);
    if (place.path.ends_with('/') && url.size() == own.size()) return false;
    return is_restricted_place(place) ? service::is_path_within(lower(url), lower(own))
                                      : service::is_path_within(url, own);
}

/// Whether `place` may allow a request that `other` rejects.
bool is_weaker_place(const FolderPlace& place, const FolderPlace& other) {
    return other.options == nullptr ||
           !service::weaker_rules(*place.options, *other.options).empty() ||
           (other.options->rate_limit && !place.options->rate_limit);
}

/// One place of a folder among the places of one domain, which are sorted longest first.
class PlaceOnDomain {
  public:
    PlaceOnDomain(const FolderPlace& self, std::span<const FolderPlace> all)
        : self_(self), all_(all), prefix_(stripped_prefix(*self.options, self.path)) {}

    /// A restricted place takes the other URLs of its file from the enclosing folder, unless it
    /// only relaxes the guard of that folder.
    [[nodiscard]] bool takes_aliases() const {
        if (!names_file() || !is_restricted_place(self_)) return false;
        const FolderPlace* const around = owner_of(self_.path.substr(0, self_.path.rfind('/') + 1));
        if (around == nullptr || around->options == nullptr || around->options->folder.empty())
            return false;
        return !is_weaker_place(self_, *around) ||
               !service::weaker_rules(*around->options, *self_.options).empty();
    }

    [[nodiscard]] bool is_contested() const { return has_stricter_alias(self_.path); }

    /// Whether the place at /about may serve about.html, which is outside of its path.
    [[nodiscard]] bool serves_own_page() const {
        if (!names_file()) return true;
        const std::string url = with_page_suffix(self_.path);
        const FolderPlace* const owner = owner_of(url);
        if (owner == nullptr || !shares_folder(*owner) || has_stricter_alias(url)) return false;
        const bool is_explicit = owner->path.size() == url.size();
        return !is_weaker_place(self_, *owner) || (!is_explicit && takes_aliases());
    }

    /// Returns the paths of pages and compressed copies that belong to other applications. Files of
    /// the folder at these paths are not published, and must not gain another URL.
    [[nodiscard]] std::vector<std::string_view> shadowed_files() const {
        std::vector<std::string_view> paths;
        for (const FolderPlace& each : all_) {
            if (!shares_folder(each) && service::page_stem(each.path) != each.path)
                paths.push_back(each.path);
        }
        return paths;
    }

    /// Finds the file `name` at the top of the site: in the outermost place of the same folder.
    /// With `needs_spa`, that place must have the option too.
    [[nodiscard]] FallbackFile fallback(std::string_view name, bool needs_spa) const {
        std::string_view top = self_.path;
        for (const FolderPlace& each : all_) {
            if (shares_folder(each) && place_contains(each, self_.path) &&
                (!needs_spa || each.options->spa == true))
                top = each.path;
        }
        const std::string url = fmt::format("{}/{}", service::without_slash(top), name);
        const FolderPlace* const owner = owner_of(url);
        if (owner == nullptr || !shares_folder(*owner) || is_weaker_place(self_, *owner) ||
            has_stricter_alias(url))
            return {};
        return {.path = url.substr(prefix_.size()), .except_for = open_targets_without(url)};
    }

  private:
    [[nodiscard]] bool names_file() const {
        return !self_.path.ends_with('/') && prefix_ != self_.path;
    }

    [[nodiscard]] bool shares_folder(const FolderPlace& other) const {
        return other.options != nullptr && other.options->folder == self_.options->folder &&
               stripped_prefix(*other.options, other.path) == prefix_;
    }

    /// Returns the place that contains `url`, without regard to aliases.
    [[nodiscard]] const FolderPlace* owner_of(std::string_view url) const {
        const auto found = std::ranges::find_if(
            all_, [url](const FolderPlace& each) { return place_contains(each, url); });
        return found == all_.end() ? nullptr : &*found;
    }

    [[nodiscard]] bool has_stricter_alias(std::string_view url) const {
        return std::ranges::any_of(all_, [&](const FolderPlace& each) {
            return service::is_same_page(each.path, url) && is_weaker_place(self_, each);
        });
    }

    /// Matches the requests that skip `forward-auth`, unless `url` is open too.
    [[nodiscard]] std::string open_targets_without(std::string_view url) const {
        const auto& login = self_.options->forward_auth;
        if (!login || login->open_paths.empty()) return "";
        const bool is_open = std::ranges::any_of(login->open_paths, [url](const std::string& open) {
            return service::is_path_within(url, service::without_slash(open));
        });
        return is_open ? "" : open_paths_pattern(*login);
    }

    FolderPlace self_;
    std::span<const FolderPlace> all_;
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

std::string alias_pattern(std::string_view path) {
    if (!path.starts_with('/') || path.ends_with('/')) return "";
    std::string pattern =
        fmt::format("^{}({})?({})?$", loose_path_pattern(service::page_stem(path)),
                    path_pattern(service::page_suffix),
                    path_pattern(fmt::to_string(fmt::join(service::precompressed_suffixes, "|"))));
    if (const auto directory = directory_of_page(path))
        pattern += fmt::format("|^{}/*$", loose_path_pattern(*directory));
    return pattern;
}

bool is_alias_of(std::string_view path, std::string_view url) {
    if (!path.starts_with('/') || path.ends_with('/')) return false;
    const auto directory = directory_of_page(path);
    return service::is_same_page(path, url) ||
           (directory && equal_but_for_case(*directory, service::without_slash(url)));
}

FolderPlaces::FolderPlaces(const service::RoutingTable& table,
                           const std::vector<service::ClosedPlace>& closed) {
    for (const service::Route& route : table.routes) {
        if (route.application.options->folder.empty()) continue;
        for (const service::Domain& domain : route.application.domains)
            places_[{route.application.listen_port, domain.text()}];
    }
    if (places_.empty()) return;
    const auto add = [this](std::uint16_t port, const service::Domain& domain, const Place& place) {
        const auto found = places_.find({port, domain.text()});
        if (found != places_.end()) found->second.push_back(place);
    };
    for (const service::ClosedPlace& place : closed)
        add(place.port, *place.domain, {place.path, nullptr});
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        for (const service::Domain& domain : application.domains) {
            for (const std::string& path : service::paths_of(application))
                add(application.listen_port, domain, {path, &*application.options});
        }
    }
    for (auto& [domain, places] : places_) {
        // Of two paths that differ only in case, the restricted one comes first.
        std::ranges::sort(places, {}, [](const Place& place) {
            return std::tuple(~place.path.size(), !is_restricted_place(place), place.path);
        });
    }
}

FolderRules FolderPlaces::rules(const service::Application& application,
                                std::string_view path) const {
    const service::Options& options = *application.options;
    if (options.folder.empty() || application.domains.empty()) return {};
    std::vector<PlaceOnDomain> domains;
    domains.reserve(application.domains.size());
    for (const service::Domain& domain : application.domains) {
        domains.emplace_back(Place{path, &options},
                             places_.at({application.listen_port, domain.text()}));
    }
    const auto fallback = [&domains](std::string_view name, bool needs_spa) {
        FallbackFile file = domains.front().fallback(name, needs_spa);
        const bool is_common = std::ranges::all_of(domains, [&](const PlaceOnDomain& each) {
            return each.fallback(name, needs_spa) == file;
        });
        return is_common ? file : FallbackFile{};
    };
    FolderRules rules{.shell = options.spa == true ? fallback("index.html", true) : FallbackFile{},
                      .not_found = fallback("404.html", false)};
    if (std::ranges::any_of(domains, &PlaceOnDomain::takes_aliases))
        rules.aliases = alias_pattern(path);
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
    if (const auto directory = directory_of_page(path); directory && !directory->empty())
        without_page.push_back(loose_path_pattern(*directory));
    if (!without_page.empty())
        rules.without_page = fmt::format("^({})$", fmt::join(without_page, "|"));
    return rules;
}

}  // namespace scrimp::proxy
