#include "app/containers/entries.h"

#include <algorithm>
#include <map>
#include <utility>

#include "app/containers/entry_places.h"
#include "app/containers/entry_state.h"
#include "app/containers/resolved_sites.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// As long as balancers keep a site without a backend.
constexpr std::int64_t removed_kept_seconds = std::int64_t{72} * 3600;

/// The names of the sites that are also served over plain HTTP.
std::set<std::string> plain_site_names(const plan::ContainerSites& sites) {
    std::set<std::string> names;
    for (const plan::ContainerSite& site : sites.value_or(std::vector<plan::ContainerSite>())) {
        if (site.is_plain_too) names.insert(string_at(site.keys, "name"));
    }
    return names;
}

}  // namespace

std::vector<ContainerEntry> container_entries(std::span<const plan::Container> containers,
                                              std::span<const ContainerEntry> before,
                                              const ContainerHost& host) {
    std::map<std::string, ContainerEntry> earlier;
    for (const ContainerEntry& entry : before) {
        if (std::ranges::all_of(entry.applications, &Json::is_object))
            earlier.emplace(entry.id, entry);
    }
    const std::vector<ResolvedSites> resolved = resolve_sites(containers, before, host);
    std::vector<ContainerEntry> entries;
    std::map<std::string, std::set<std::string>> plain;
    for (std::size_t i = 0; i < containers.size(); ++i) {
        const auto former = earlier.extract(containers[i].id);
        if (!resolved[i].has_labels()) continue;
        ContainerEntry& entry =
            entries.emplace_back(make_entry(containers[i], resolved[i], containers, host));
        plain[entry.id] = plain_site_names(resolved[i].sites);
        if (entry.refusal.empty()) continue;
        // Its middleware or its login service may have gone with another container.
        if (former) entry.applications = former.mapped().applications;
        for (const Json& closed : resolved[i].closed_paths) {
            const auto has_it = [&closed](const Json& keys) {
                return std::ranges::includes(places_of(keys), places_of(closed));
            };
            if (std::ranges::none_of(entry.applications, has_it))
                entry.applications.push_back(closed);
        }
        take_down(entry, entry.is_unconfirmed || entry.is_unapproved
                             ? "is closed until you confirm its move"
                             : "has labels that are refused");
        if (entry.applications.empty() && containers[i].status == "exited") entries.pop_back();
    }
    for (auto& [id, entry] : earlier) {
        if (entry.removed_at == 0) entry.removed_at = host.now;
        entry.refusal.clear();
        take_down(entry, "was removed; `scrimplb unserve DOMAIN` ends its site");
        if (host.now - entry.removed_at < removed_kept_seconds && !entry.applications.empty())
            entries.push_back(std::move(entry));
    }
    std::ranges::stable_sort(entries, std::greater(), &ContainerEntry::created);
    add_plain_sites(entries, plain, before);
    drop_replaced(entries);
    std::erase_if(entries, [](const ContainerEntry& entry) {
        return entry.removed_at != 0 && entry.applications.empty();
    });
    share_domains(entries);
    std::ranges::stable_sort(entries, {}, &ContainerEntry::name);
    return entries;
}

}  // namespace scrimp::app
