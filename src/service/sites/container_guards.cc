#include "service/sites/container_guards.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/sites/moved_changes.h"
#include "service/sites/site_records.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

using ContainerSites = std::map<SiteKey, const Application*>;

/// A guard that only a label has changed moves with that label.
bool is_guard_of_command(const OptionChange& change) {
    const auto is_by_command = [](const PastDigest& each) {
        return each.source != ChangeSource::File;
    };
    return is_access_key(change.key) &&
           (change.source != ChangeSource::File ||
            std::ranges::any_of(change.history.replaced, is_by_command));
}

/// Returns the new sites of a container that need this change of its service. If some of them have
/// the same application port as before, the others belong to another application.
ContainerSites destinations_of(const OptionChange& change, const ContainerSites& container,
                               const ServiceGuards& service) {
    const SiteKey former = change.owner();
    const auto kept = container.find(former);
    ContainerSites found = container;
    std::erase_if(found, [&](const auto& each) {
        const auto& [site, application] = each;
        const bool has_former_path = std::ranges::any_of(
            paths_of(*application), [&](auto& path) { return without_slash(path) == former.path; });
        if (service.sites.contains(site) || !has_target(*application)) return true;
        if (kept == container.end()) return site.path != former.path && has_former_path;
        if (kept->second == application) return site.path != former.path && change.is_inner;
        return site.domain != former.domain || site.path != former.path;
    });
    const auto has_other_port = [&change](const auto& each) {
        return each.second->application_port != change.application.application_port;
    };
    if (!std::ranges::all_of(found, has_other_port)) std::erase_if(found, has_other_port);
    return found;
}

std::vector<OptionChange> copies_for_container(const ContainerSites& container,
                                               const ServiceGuards& service) {
    std::map<SiteOption, OptionChange> copies;
    for (const OptionChange& change : service.changes) {
        for (const auto& [site, application] : destinations_of(change, container, service)) {
            for (OptionChange& copy : copies_for_site(change, *application, site)) {
                // An inner path sorts after its site, so its guard replaces the site's.
                const auto [known, is_new] = copies.try_emplace(copy.option(), copy);
                if (!is_new && has_guard(copy.value())) known->second = std::move(copy);
            }
        }
    }
    std::vector<OptionChange> all;
    all.reserve(copies.size());
    for (auto& [option, copy] : copies) all.push_back(std::move(copy));
    return all;
}

/// Returns true if a current site of the service has this change or a later one.
bool has_moved(const OptionChange& former, std::span<const OptionChange> changes,
               const ContainerSites& listed) {
    return !listed.contains(former.owner()) &&
           std::ranges::any_of(changes, [&](const OptionChange& each) {
               return listed.contains(each.owner()) && each.key == former.key &&
                      (each.alone() == former.alone() || each.history.replacer_of(former.alone()));
           });
}

/// `listed` has the service's own sites, and `machine` has those of all applications.
void record_guards_in_force(ServiceGuards& service, const ContainerSites& listed,
                            const std::set<SiteKey>& machine, const SiteMemory& memory) {
    std::erase_if(service.sites, [&](const SiteKey& site) {
        return !listed.contains(site) && machine.contains(site);
    });
    for (const auto& [site, application] : listed) {
        // Otherwise the site receives the service's guards when its container starts.
        if (has_target(*application) || service.changes.empty()) service.sites.insert(site);
    }
    std::vector<OptionChange> changes = std::exchange(service.changes, {});
    std::erase_if(changes, [&](const auto& each) { return service.sites.contains(each.owner()); });
    for (const SiteKey& site : service.sites) {
        for (const OptionInForce* const each : memory.in_force(site)) {
            if (each->change.owner() != site || !is_guard_of_command(each->change)) continue;
            // All changes of a conflict are kept, so that a restored node resolves it again.
            for (const OptionChange& change : memory.at(each->change.option()).latest()) {
                if (!change.is_cleared) changes.emplace_back(change).relays.clear();
            }
        }
    }
    std::ranges::copy_if(changes, std::back_inserter(service.changes),
                         [&](const auto& each) { return !has_moved(each, changes, listed); });
    std::erase_if(service.sites, [&](const SiteKey& site) {
        return !listed.contains(site) &&
               std::ranges::count(service.changes, site, &OptionChange::owner) == 0;
    });
}

}  // namespace

std::string render_stored_guards(const StoredGuards& guards) {
    Json all{{"guards", Json::array()}, {"version", 1}};
    for (const auto& [name, service] : guards) {
        Json entry{{"service", name}, {"sites", Json::array()}};
        for (const SiteKey& site : service.sites) entry["sites"].push_back(struct_json(site));
        write_changes(entry, service.changes);
        all["guards"].push_back(std::move(entry));
    }
    all["digest"] = digest_of(json_text(all["guards"])).text();
    return indented_json_text(all);
}

Result<StoredGuards> parse_stored_guards(std::string_view text) {
    const Result<Json> json = parse_json(text, {.bytes_max = text.size()});
    if (!json) return tl::unexpected(json.error());
    if (count_at(*json, "version") != 1 || !value_at(*json, "guards").is_array())
        return fail("its format is not known");
    if (string_at(*json, "digest") != digest_of(json_text(value_at(*json, "guards"))).text())
        return fail("it was edited or damaged");
    StoredGuards guards;
    for (const Json& entry : list_at(*json, "guards")) {
        ServiceGuards service{.changes = read_changes(entry)};
        for (const Json& each : list_at(entry, "sites")) {
            if (auto site = read_struct<SiteKey>(each)) service.sites.insert(*std::move(site));
        }
        const std::string name = string_at(entry, "service");
        if (name.empty() || service.changes.empty() ||
            service.changes.size() != list_at(entry, "changes").size() ||
            service.sites.size() != list_at(entry, "sites").size())
            return fail("a record is malformed");
        guards.emplace(name, std::move(service));
    }
    return guards;
}

std::vector<OptionChange> ContainerGuards::restore(const StoredGuards& stored) {
    std::vector<OptionChange> changes;
    for (const auto& entry : stored) {
        if (!services_.insert(entry).second) continue;
        const ServiceGuards& service = entry.second;
        std::ranges::copy_if(service.changes, std::back_inserter(changes), [&](const auto& each) {
            return service.sites.contains(each.owner());
        });
    }
    return changes;
}

std::vector<OptionChange> ContainerGuards::update(std::int64_t unix_now,
                                                  std::span<const Application> files,
                                                  std::span<const ListedContainer> containers,
                                                  SiteMemory memory, ChangeRecorder& recorder) {
    std::multimap<std::string, const Application*> by_name;
    listed_.clear();
    for (const Application& each : files) {
        by_name.emplace(each.name.text(), &each);
        for (SiteKey& site : SiteKey::all_of(each)) listed_.insert(std::move(site));
    }
    std::set<SiteKey> held;
    for (const auto& [name, service] : services_)
        held.insert(service.sites.begin(), service.sites.end());
    std::map<std::string, ContainerSites> listed;
    std::vector<OptionChange> recorded;
    for (const ListedContainer& container : containers) {
        ContainerSites sites;
        for (const std::string& name : container.applications) {
            for (auto [at, end] = by_name.equal_range(name); at != end; ++at) {
                for (SiteKey& site : SiteKey::all_of(*at->second))
                    sites.emplace(std::move(site), at->second);
            }
        }
        for (OptionChange& copy : copies_for_container(sites, services_[container.service])) {
            // An old `unset` must not remove a guard from the labels of a new site.
            if (copy.is_unset() && memory.find(copy.option()) == nullptr) continue;
            const bool takes_over = held.contains(copy.owner());
            auto change = recorder.inherit(unix_now, std::move(copy), memory, takes_over);
            if (!change) continue;
            memory.merge({&*change, 1});
            recorded.push_back(*std::move(change));
        }
        for (const auto& [site, application] : sites) {
            const Application*& known = listed[container.service][site];
            if (known == nullptr || has_target(*application)) known = application;
        }
    }
    for (auto& [name, service] : services_)
        record_guards_in_force(service, listed[name], listed_, memory);
    std::erase_if(services_, [](const auto& each) { return each.second.changes.empty(); });
    return recorded;
}

void ContainerGuards::forget_removed() {
    const auto is_removed = [this](const SiteKey& site) {
        return listed_before_.contains(site) && !listed_.contains(site);
    };
    for (auto& [name, service] : services_) {
        std::erase_if(service.sites, is_removed);
        std::erase_if(service.changes, [&](const auto& each) { return is_removed(each.owner()); });
    }
    std::erase_if(services_, [](const auto& each) { return each.second.changes.empty(); });
}

}  // namespace scrimp::service
