#include "service/sites/change_recorder.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/sites/moved_changes.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// A site that disappears for a moment, as a recreated container does, is not new when it returns.
constexpr std::size_t absent_sites_max = 1000;

/// Returns the value in the path's own entry of `path-options`.
Options value_in_entry(const Application& application, const SiteOption& option) {
    for (const Options& entry : *application.path_entries) {
        if (entry.paths.front() == option.site.path) return only_option(option.key, entry);
    }
    return {};
}

Options value_in_file(const Application& application, const FileOption& place) {
    const auto& [site, key] = place.option;
    Options value = value_in_entry(application, place.option);
    const Options outer = only_option(key, *application.options);
    if (value == Options()) return place.is_inner ? value : outer;
    // The value for one of the application's own paths replaces what a backend announces there.
    if (is_at(application, application.listen_port, application.domains.front(), site.path))
        add_bans(value, outer);
    return value;
}

ValueDigests identity_of(const Application& application) {
    const Options& options = *application.options;
    const auto digest = [](std::string_view text) { return digest_of(text).text().substr(0, 8); };
    return {digest(application.name.folded()),
            {digest(fmt::format("{}:{} {}", options.application_host, application.application_port,
                                local_path(options)))}};
}

void add_set_places(const Application& application, const SiteKey& site,
                    std::set<FileOption>& places) {
    const auto add = [&](const Options& options, const std::string& path) {
        for (const std::string_view key : said_keys(options)) {
            if (!is_shared_key(key)) continue;
            places.insert({{{site.port, site.domain, path}, std::string(key)}, path != site.path});
        }
    };
    add(*application.options, site.path);
    for (const Options& entry : *application.path_entries) {
        const std::string& path = entry.paths.front();
        const bool is_other_site = path != site.path && is_at(application, application.listen_port,
                                                              application.domains.front(), path);
        if (is_path_within(path, site.path) && !is_other_site) add(entry, path);
    }
}

/// Without an earlier change, the balancer merges the backends' files. That already applies a new
/// guard at once, and a relaxed one when all files agree.
bool needs_first_change(const OptionChange& change, const ValueDigests& before,
                        const SiteMemory& memory) {
    // Ordinary options use only half of the space, which leaves room for guards and for `set`.
    if (!is_access_key(change.key)) return memory.changes_bytes() < option_changes_bytes_max / 2;
    const ValueDigests after = digests_of(change.alone());
    if (!locked_out(change.key, before, after).empty()) return true;
    return has_guard(change.value()) && before != digests_of({}) &&
           (change.source == ChangeSource::Serve || after.entries.empty());
}

/// An edit of the whole application does not replace a value that another machine has set for one
/// of its paths. Bans are an exception, because a path's bans include the application's.
bool yields_to_path(OptionChange& edit, const OptionInForce* current,
                    const std::optional<ValueDigests>& before, const OptionCommand& command) {
    if (current == nullptr || edit.is_inner || !current->change.is_inner ||
        current->change.owner() != edit.site() || before == digests_of(current->change.alone()) ||
        (command.drops_guards && edit.is_unset()))
        return false;
    edit.is_inner = edit.key == option_key::deny && !edit.is_unset();
    if (edit.is_inner) edit.within = current->change.within;
    return !edit.is_inner;
}

void move_to_domain(OptionChange& change, const std::string& domain) {
    std::vector<Domain>& domains = change.application.domains;
    domains = {Domain::parse(domain).value_or(domains.front())};
}

}  // namespace

/// One call of record().
struct ChangeRecorder::Load {
    std::int64_t unix_now;
    SiteMemory memory;  ///< It includes `recorded`.
    std::map<SiteKey, std::vector<const Application*>> instances{};
    std::map<SiteKey, std::set<FileOption>> named_places{};  ///< By the site that they belong to.
    std::set<FileValue> served{};  ///< Those of OptionCommand::served that the files now have.
    std::vector<OptionChange> recorded{};

    void add(OptionChange change) {
        memory.merge({&change, 1});
        recorded.push_back(std::move(change));
    }

    void name_place(const FileOption& place) {
        const SiteKey& site = place.option.site;
        for (const std::string_view path : paths_around(site.path)) {
            const SiteKey around{site.port, site.domain, std::string(path)};
            if (!instances.contains(around) || (path != site.path) != place.is_inner) continue;
            named_places[around].insert(place);
            return;
        }
    }
};

bool has_target(const Application& application) {
    return !uses_port(*application.options) || application.application_port != discard_port;
}

FileValue file_value(const Application& application, const FileOption& place) {
    return {place, digests_of(value_in_file(application, place))};
}

OptionChange change_from_file(const Application& application, const FileOption& place) {
    const SiteKey& site = place.option.site;
    OptionChange change{place_of(application), place.option.key,
                        place.is_inner || value_in_entry(application, place.option) != Options()};
    move_to_domain(change, site.domain);
    Options value = value_in_file(application, place);
    if (!site.path.empty()) value.paths = {site.path};
    change.application.options = SharedOptions(std::move(value));
    if (change.is_inner) {
        change.within =
            site.path.substr(0, serving_path_length(application, change.application).value_or(0));
    }
    return change;
}

void add_replaced_values(OptionChange& change, std::span<const FileValue> values,
                         ChangeSource source) {
    if (change.source != ChangeSource::Set) return;
    SiteOption option = change.option();
    option.site.domain.clear();
    for (const FileValue& each : values) {
        if (each.place.option == option)
            change.history.add(change.key, each.digests, digests_of(change.alone()), source);
    }
}

ChangeRecorder::ChangeRecorder(std::string machine, std::string writer,
                               std::span<const FileValue> known)
    : machine_(std::move(machine)), writer_(std::move(writer)) {
    for (const auto& [place, digests, within, is_absent] : known) {
        const SiteKey& key = place.option.site;
        KnownSite& site = sites_[{key.port, key.domain, place.is_inner ? within : key.path}];
        if (place.option.key.empty()) {
            (is_absent ? site.last_identity : site.identity) = digests;
            site.is_complete = true;
        } else {
            site.values.emplace(place, digests);
        }
    }
}

void ChangeRecorder::begin_command(OptionCommand command) {
    command_ = std::move(command);
    previous_.clear();
    served_before_.clear();
    for (const auto& [key, site] : sites_) {
        if (!site.identity.value.empty()) served_before_.insert(key);
    }
}

void ChangeRecorder::undo_command() {
    command_ = {};
    for (auto& [place, previous] : previous_) previous.is_restoring = true;
}

void ChangeRecorder::forget_removed() {
    std::erase_if(sites_, [this](const auto& each) {
        return each.second.identity.value.empty() && served_before_.contains(each.first);
    });
}

std::vector<OptionChange> ChangeRecorder::record(std::int64_t unix_now,
                                                 std::span<const Application> files,
                                                 SiteMemory memory,
                                                 const std::set<std::string>& containers) {
    Load load{unix_now, std::move(memory)};
    for (const Application& each : files) {
        // A container that is not running may be listed without its options.
        if (!has_target(each)) continue;
        for (SiteKey& site : SiteKey::all_of(each))
            load.instances[std::move(site)].push_back(&each);
    }
    for (const FileValue& each : command_.set) load.name_place(each.place);
    for (const auto& [place, previous] : std::map(previous_)) {
        if (previous.is_restoring) previous.digests ? load.name_place(place) : revert(load, place);
    }
    for (OptionChange& each : std::exchange(command_.imposed, {})) {
        previous_[{each.option(), each.is_inner}] = {std::nullopt, load.memory.at(each.option())};
        each.source = ChangeSource::Set;
        offer(load, std::move(each), nullptr);
    }
    const std::map<SiteKey, SiteKey> moves = find_moves(load, containers);
    for (const auto& [site, former] : moves) follow_move(load, former, site);
    for (auto& [key, site] : sites_) {
        if (!site.identity.value.empty()) site.last_identity = std::exchange(site.identity, {});
    }
    for (const auto& [site, former] : moves) sites_.at(former).last_identity = {};
    for (const auto& [site, instances] : load.instances) compare_site(load, site);
    std::erase_if(command_.served,
                  [&load](const auto& each) { return load.served.contains(each); });
    if (sites_.size() > load.instances.size() + absent_sites_max) forget_absent_sites(load.memory);
    return std::move(load.recorded);
}

/// Sites with guards are kept, because their applications may return under another domain.
void ChangeRecorder::forget_absent_sites(const SiteMemory& memory) {
    const auto is_guard = [](const OptionInForce* each) { return has_guard(each->change.value()); };
    std::erase_if(sites_, [&](const auto& each) {
        const auto& [key, site] = each;
        return site.identity.value.empty() &&
               (site.last_identity.value.empty() ||
                std::ranges::none_of(memory.in_force(key), is_guard));
    });
}

bool ChangeRecorder::was_served(const SiteKey& site) const {
    return sites_.contains(site) && !sites_.at(site).identity.value.empty();
}

/// Returns the former site of each new site whose application was served before.
std::map<SiteKey, SiteKey> ChangeRecorder::find_moves(
    const Load& load, const std::set<std::string>& containers) const {
    std::map<std::string, std::set<SiteKey>> removed;  // By each digest of their identity.
    for (const auto& [key, site] : sites_) {
        const ValueDigests& identity = was_served(key) ? site.identity : site.last_identity;
        if (identity.entries.empty() || load.instances.contains(key)) continue;
        removed[identity.value].insert(key);
        removed[*identity.entries.begin()].insert(key);
    }
    std::map<SiteKey, SiteKey> moves;
    for (const auto& entry : load.instances) {
        const SiteKey& site = entry.first;
        if (was_served(site)) continue;
        const Application& application = *entry.second.front();
        const ValueDigests identity = identity_of(application);
        std::vector<SiteKey> gone;
        for (const std::string& digest : {identity.value, *identity.entries.begin()})
            gone.insert(gone.end(), removed[digest].begin(), removed[digest].end());
        std::vector<SiteKey> candidates = SiteKey::all_of(application);
        candidates.insert(candidates.end(), gone.begin(), gone.end());
        std::erase_if(candidates, [&](const SiteKey& each) {
            return each.port != site.port || each.path != site.path || !was_served(each);
        });
        // All redirects have the same target, and ContainerGuards follows a container's service.
        const bool has_own_target = application.options->redirect_to.empty() &&
                                    !containers.contains(application.name.text());
        const bool returns = sites_.contains(site) && !sites_.at(site).last_identity.value.empty();
        if (has_own_target && !returns) {
            std::ranges::stable_sort(gone, {}, [&](const SiteKey& each) {
                return std::pair(!was_served(each), each.path != site.path);
            });
            candidates.insert(candidates.end(), gone.begin(), gone.end());
        }
        if (!candidates.empty()) moves.emplace(site, candidates.front());
    }
    return moves;
}

/// Gives a site the known values and the guards of the application's former site. If only the
/// domain has just changed, the site also receives the other changes.
void ChangeRecorder::follow_move(Load& load, const SiteKey& former, const SiteKey& site) {
    KnownSite& known = sites_[site] = {.is_complete = true};
    for (const auto& [place, digests] : sites_.at(former).values) {
        FileOption moved = place;
        moved.option.site = {site.port, site.domain,
                             place.is_inner ? place.option.site.path : site.path};
        const std::string& path = moved.option.site.path;
        if (!place.is_inner ||
            (path != site.path && !site.domain.empty() && is_path_within(path, site.path)))
            known.values.emplace(std::move(moved), digests);
    }
    const bool is_renamed =
        former.port == site.port && former.path == site.path && was_served(former);
    std::map<SiteOption, OptionChange> copies;
    for (const OptionInForce* const each : load.memory.in_force(former)) {
        const OptionChange& change = each->change;
        if (change.owner() != former || (!is_renamed && !is_access_key(change.key))) continue;
        for (OptionChange& copy : copies_for_site(change, *load.instances.at(site).front(), site)) {
            const SiteOption option = copy.option();
            // An old `unset` must not remove the guard of a file that is new at this place.
            if (is_renamed || !copy.is_unset() || load.memory.find(option) != nullptr)
                copies.insert_or_assign(option, std::move(copy));
        }
    }
    for (auto& [option, copy] : copies) {
        if (auto change = inherit(load.unix_now, std::move(copy), load.memory))
            load.add(*std::move(change));
    }
}

std::optional<OptionChange> ChangeRecorder::inherit(std::int64_t unix_now, OptionChange copy,
                                                    const SiteMemory& memory, bool takes_over) {
    const bool was_copied = memory.at(copy.option()).includes(copy);
    const OptionInForce* const own = memory.find(copy.option());
    if (own == nullptr && !was_copied) return copy;
    if (own != nullptr) {
        const OptionChange& current = own->change;
        const bool adds_guard =
            has_guard(copy.value()) &&
            (current.is_unset() || (takes_over && !current.history.replacer_of(copy.alone())));
        if (was_copied || current.has_effect_of(copy) ||
            (!adds_guard && !copy.history.replacer_of(current.alone())))
            return std::nullopt;
    }
    make_latest(unix_now, copy, memory);
    return copy;
}

void ChangeRecorder::compare_site(Load& load, const SiteKey& site) {
    const std::vector<const Application*>& instances = load.instances.at(site);
    const Application& application = *instances.front();
    KnownSite& known = sites_[site];
    const bool is_complete = std::exchange(known.is_complete, true);
    known.identity = identity_of(application);
    known.last_identity = {};
    std::set<FileOption> places = std::move(load.named_places[site]);
    add_set_places(application, site, places);
    for (const auto& [place, digests] : known.values) places.insert(place);
    for (const FileOption& place : places) {
        const Options value = value_in_file(application, place);
        const auto differs = [&](const auto* each) { return value_in_file(*each, place) != value; };
        if (std::any_of(instances.begin() + 1, instances.end(), differs)) continue;
        FileValue found{place, digests_of(value)};
        std::optional<ValueDigests> before;
        if (is_complete) before = digests_of({});
        if (const auto stored = known.values.extract(place)) before = stored.mapped();
        if (value != Options()) known.values.emplace(place, found.digests);
        const auto previous = previous_.find(place);
        if (previous != previous_.end() && previous->second.is_restoring &&
            previous->second.digests == found.digests) {
            revert(load, place);
            continue;
        }
        const auto is_found = [&found](const FileValue& each) {
            return each.digests.value == found.digests.value && each.place == found.place;
        };
        const bool is_set = std::erase_if(command_.set, is_found) > 0;
        found.place.option.site.domain = SiteKey::first_of(application).domain;
        const auto served = std::ranges::find_if(command_.served, is_found);
        if (served != command_.served.end()) load.served.insert(*served);
        ChangeSource source =
            served == command_.served.end() ? ChangeSource::File : ChangeSource::Serve;
        if (is_set) source = ChangeSource::Set;
        if (source != ChangeSource::Set && before && before->value == found.digests.value) continue;
        // A machine that is new or returns without its state may repeat any old value.
        if (source == ChangeSource::File && (!before || (!is_complete && value == Options())))
            continue;
        previous_[place] = {before.value_or(digests_of({})), load.memory.at(place.option)};
        OptionChange change = change_from_file(application, place);
        change.source = source;
        if (!is_set && paths_of(application).size() > 1 &&
            yields_to_path(change, load.memory.find(place.option), before, command_))
            continue;
        offer(load, std::move(change), before ? &*before : nullptr);
    }
}

/// Records the change, unless it is stale or has no effect.
void ChangeRecorder::offer(Load& load, OptionChange change, const ValueDigests* before) {
    const OptionInForce* const current = load.memory.find(change.option());
    const bool is_set = change.source == ChangeSource::Set;
    if (!is_set && current == nullptr &&
        (before == nullptr || !needs_first_change(change, *before, load.memory)))
        return;
    change.history =
        current == nullptr ? OptionHistory{.is_complete = true} : current->change.history;
    // The site is meant to be public, so its files may name any client in a new guard.
    if (is_set && change.is_unset() && change.history.forgotten() != ChangeSource::File)
        change.history = {};
    const Options latest = current == nullptr ? Options() : current->change.alone();
    if (!is_set && current != nullptr) {
        // The path has become an application of its own, so the removed entry no longer applied.
        if (change.is_inner && !current->change.is_inner && change.is_unset()) return;
        const bool is_confirmed = change.source == ChangeSource::Serve && command_.drops_guards &&
                                  change.is_unset() && before != nullptr;
        std::optional<Options> accepted =
            is_confirmed ? Options()
                         : change.history.accepted(change.key, latest, change.alone(), before,
                                                   change.source);
        if (!accepted) return;
        accepted->paths = change.value().paths;
        change.application.options = SharedOptions(*std::move(accepted));
        const bool adds_to_history = before != nullptr && *before != digests_of(latest) &&
                                     !change.history.has_replaced(*before);
        if (change.has_effect_of(current->change) && current->conflicting.empty() &&
            !adds_to_history)
            return;
    }
    const ValueDigests value = digests_of(change.alone());
    // Only `unset` removes a guard that other files still have.
    ChangeSource source = is_set || !change.is_unset() ? change.source : ChangeSource::File;
    if (is_set && command_.is_serve) source = ChangeSource::Serve;
    if (current != nullptr) change.history.add(change.key, digests_of(latest), value, source);
    if (before != nullptr) change.history.add(change.key, *before, value, source);
    add_replaced_values(change, command_.replaced, source);
    if (is_set && change.is_unset()) change.history.is_complete = true;
    if (current != nullptr) {
        change.is_all_new = latest == Options() || are_disjoint(latest, change.value());
    } else if (before != nullptr) {
        const bool has_only_new_users =
            (change.key == option_key::basic_auth || has_links(change.value())) &&
            std::ranges::find_first_of(before->entries, value.entries) == before->entries.end();
        change.is_all_new = has_only_new_users || *before == digests_of({});
    }
    change.machine = machine_;
    change.at = load.unix_now;
    commit(load, std::move(change));
}

void ChangeRecorder::revert(Load& load, const FileOption& place) {
    const ChangeRegister earlier = previous_.extract(place).mapped().changes;
    const OptionInForce* const before = earlier.in_force();
    const OptionInForce* const current = load.memory.find(place.option);
    // A change that another machine has made in the meantime stays in force.
    if (current == nullptr || current->change.writer != writer_ || !current->conflicting.empty())
        return;
    if (before == nullptr) return commit(load, load.memory.at(place.option).clearing());
    if (before->rejects_everybody || before->change.version == current->change.version) return;
    OptionChange restored = before->change;
    restored.is_all_new = false;
    make_latest(load.unix_now, restored, load.memory);
    for (const OptionChange& each : earlier.latest()) {
        if (each.restores.empty()) restored.restores[each.writer] = each.version;
        restored.restores.insert(each.restores.begin(), each.restores.end());
    }
    if (restored.restores.size() > change_writers_max) restored.restores.clear();
    load.add(std::move(restored));
}

void ChangeRecorder::commit(Load& load, OptionChange change) {
    make_latest(load.unix_now, change, load.memory);
    load.add(std::move(change));
}

void ChangeRecorder::make_latest(std::int64_t unix_now, OptionChange& change,
                                 const SiteMemory& memory) {
    change.replaces = memory.at(change.option()).versions();
    change.relays.clear();
    change.restores.clear();
    change.writer = writer_;
    change.version = version_ = std::max(version_ + 1, unix_now * versions_per_second);
}

std::vector<FileValue> ChangeRecorder::values() const {
    std::vector<FileValue> values;
    for (const auto& [key, site] : sites_) {
        const bool is_absent = !site.last_identity.value.empty();
        if (site.is_complete) {
            values.push_back(
                {{{key, ""}}, is_absent ? site.last_identity : site.identity, "", is_absent});
        }
        for (const auto& [place, digests] : site.values)
            values.push_back({place, digests, place.is_inner ? key.path : ""});
    }
    return values;
}

}  // namespace scrimp::service
