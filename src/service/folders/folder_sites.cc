#include "service/folders/folder_sites.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/folders/folder_access.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Returns true if `inner` has a guard against strangers that it has not inherited from `outer`.
bool has_own_login(const Options& inner, const Options& outer) {
    const auto differs = [&](auto member) {
        return inner.*member != Options().*member && inner.*member != outer.*member;
    };
    return differs(&Options::basic_auth) || differs(&Options::allow) ||
           differs(&Options::forward_auth) || differs(&Options::share) ||
           differs(&Options::client_ca);
}

/// `neighbours` share a domain with the application, which is among them.
FolderSite folder_site(const Application& application, const std::string& path,
                       const std::set<const Application*>& neighbours) {
    const Options& options = *application.options;
    const std::string own(without_slash(path));
    FolderSite site{.folder = options.folder,
                    .name = application.name.text(),
                    .host = application.domains.front().text(),
                    .top = own,
                    .prefix = std::string(stripped_prefix(options, path)),
                    .is_php = runs_php(options),
                    .publish = options.publish};
    std::map<std::string, const Options*> places;  // A path sorts before the paths within it.
    for (const Application* const other : neighbours) {
        for (const std::string& each : paths_of(*other)) {
            const std::string place(without_slash(each));
            if (site.is_php && !is_path_within(lower(own), lower(place)) &&
                has_guard(*other->options) && !has_same_guard(*other->options, options))
                site.elsewhere.insert(place);
            if (other->options->folder == options.folder &&
                stripped_prefix(*other->options, each) == site.prefix &&
                std::ranges::includes(other->domains, application.domains))
                places.emplace(place, &*other->options);
        }
    }
    const Options unguarded;
    for (const auto& [place, its_options] : places) {
        const Options* outer = &unguarded;
        for (const auto& [around, options_around] : places) {
            if (around != place && is_path_within(place, around)) outer = options_around;
        }
        const bool encloses = is_path_within(own, place);
        if (encloses && place.size() < site.top.size()) site.top = place;
        if (!has_own_login(*its_options, *outer)) continue;
        site.guarded.insert(place);
        if (encloses && has_own_login(options, unguarded)) site.passed.insert(place);
    }
    return site;
}

}  // namespace

FolderSites folder_sites(std::span<const Application* const> applications) {
    const auto has_folder = [](const Application* each) { return !each->options->folder.empty(); };
    if (std::ranges::none_of(applications, has_folder)) return {};
    std::map<std::pair<std::uint16_t, std::string_view>, std::vector<const Application*>> by_domain;
    for (const Application* const each : applications) {
        for (const Domain& domain : each->domains)
            by_domain[{each->listen_port, domain.text()}].push_back(each);
    }
    FolderSites sites;
    for (const Application* const each : applications) {
        if (!has_folder(each) || each->domains.empty()) continue;
        std::set<const Application*> neighbours;
        for (const Domain& domain : each->domains) {
            const auto& others = by_domain.at({each->listen_port, domain.text()});
            neighbours.insert(others.begin(), others.end());
        }
        for (const std::string& path : paths_of(*each))
            sites.emplace(folder_access_key(*each, path), folder_site(*each, path, neighbours));
    }
    return sites;
}

}  // namespace scrimp::service
