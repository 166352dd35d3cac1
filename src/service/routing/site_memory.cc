#include "service/routing/site_memory.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/routing/places.h"

namespace scrimp::service {
namespace {

constexpr std::size_t rule_digest_digits = 12;
/// An eviction visits every site, so it makes room for many at once.
constexpr std::size_t evicted_sites_min = remembered_sites_max / 50;
/// A member with more guarded sites than this could displace the unguarded sites of all others.
constexpr std::size_t spared_guarded_sites_max = remembered_sites_max / 20;

/// A guard above level 1 is also an unreadable rule, as it is for earlier balancers. Else they and
/// we would take that record from each other in turns.
std::vector<std::string_view> rule_keys(const Options& options, bool is_unreadable) {
    if (is_unreadable) return {unreadable_rule};
    std::vector<std::string_view> keys = guards_of(options);
    if (guard_level(options) > 1) keys.push_back(unreadable_rule);
    return keys;
}

std::string digest_of_rule(const RuleRecord& rule) {
    return digest_of(render_options(*rule.application.options))
        .text()
        .substr(0, rule_digest_digits);
}

bool is_by_name(const RuleRecord& rule) {
    return rule.key.starts_with(named_rule_prefix);
}

bool announces_rule(const SiteMemory::Announced& announced, const RuleRecord& rule) {
    const Application& application = *announced.application;
    if (is_by_name(rule)) return application.name == rule.application.name;
    return std::ranges::count(rule_keys(*application.options, announced.is_unreadable), rule.key) >
           0;
}

/// Of two applications on one machine.
bool is_same_program(const Application& a, const Application& b) {
    return a.application_port == b.application_port || a.name == b.name;
}

/// Returns the change that decides the value of a rule at `site`, or null.
const OptionChange* change_of_rule(const OptionChanges& changes, const SiteKey& site,
                                   const RuleRecord& rule) {
    const OptionInForce* found = changes.find({site, rule.key});
    if (found == nullptr && rule.inherited_from)
        found = changes.find({{site.port, site.domain, *rule.inherited_from}, rule.key});
    if (found == nullptr || found->rejects_everybody) return nullptr;
    const OptionChange& change = found->change;
    return change.is_inner && !is_same_program(change.application, rule.application) ? nullptr
                                                                                     : &change;
}

/// Returns true if options of this path within a site were changed, and all of them are now unset.
bool has_only_inner_unsets(const OptionChanges& changes, const SiteKey& site) {
    const auto& all = changes.in_force();
    bool has_any = false;
    for (auto at = all.lower_bound({site, ""}); at != all.end(); ++at) {
        const auto& [place, key] = at->first;
        if (place != site) break;
        if (!at->second.change.is_inner || !at->second.change.is_unset()) return false;
        has_any = true;
    }
    return has_any;
}

/// Returns the shortest path from which `inner` has the guard `key` unchanged. An announcement does
/// not say which values a path inherits, so equal values count as inherited.
std::optional<std::string> origin_of_guard(const SiteMemory::Announced& inner,
                                           std::string_view path, std::string_view key,
                                           std::span<const SiteMemory::Announced* const> around) {
    std::optional<std::string> origin;
    for (const std::string_view shorter : paths_around(path)) {
        for (const SiteMemory::Announced* const each : around) {
            const Application& outer = *each->application;
            if (each == &inner || *each->member != *inner.member ||
                outer.name != inner.application->name ||
                std::ranges::count(paths_of(outer), shorter, without_slash) == 0) {
                continue;
            }
            if (!has_same_option(key, *outer.options, *inner.application->options)) return origin;
            origin = shorter;
        }
    }
    return origin;
}

std::set<std::string_view> members_of(std::span<const SiteMemory::Announced* const> announced) {
    std::set<std::string_view> members;
    for (const SiteMemory::Announced* const each : announced) members.insert(*each->member);
    return members;
}

/// `now` is 0 if the time of the change is not known. A peer that saw a change must win against a
/// few of those, also if the previous change was in the same second.
std::int64_t next_version(std::int64_t version, std::int64_t now) {
    constexpr std::int64_t seen_step = 10;
    return now == 0 ? version + 1 : std::max(version + seen_step, now * versions_per_second);
}

/// A release must also replace what a peer recorded earlier in the same second. That record may be
/// later than ours, because each balancer notices a backend's departure at its own time.
std::int64_t release_version(std::int64_t version, std::int64_t now) {
    return next_version(std::max(version, now * versions_per_second), now);
}

/// Of equal versions the stricter one wins, and every balancer chooses the same.
bool replaces(const RuleRecord& a, const RuleRecord& b) {
    return std::tie(a.version, b.is_withdrawn, a.application) >
           std::tie(b.version, a.is_withdrawn, b.application);
}

bool replaces(const SiteRecord& a, const SiteRecord& b) {
    return std::tie(a.version, b.has_ended, a.maintenance, a.since, a.application) >
           std::tie(b.version, a.has_ended, b.maintenance, b.since, b.application);
}

/// Puts the former backends of `earlier` before those of `record`.
void keep_members(const std::optional<SiteRecord>& earlier, SiteRecord& record) {
    if (!earlier || earlier->has_ended || record.has_ended) return;
    std::vector<std::string> members = earlier->members;
    for (const std::string& member : record.members) {
        std::erase(members, member);
        members.push_back(member);
    }
    while (members.size() > former_members_max) members.erase(members.begin());
    record.members = std::move(members);
}

}  // namespace

Application guarded_place_of(const Application& application) {
    Application place = place_of(application);
    place.options = SharedOptions(place_options(*application.options));
    return place;
}

std::vector<Application> split_by_site(const Application& application) {
    std::vector<Application> sites;
    for (const std::string& path : paths_of(application)) {
        Application site = application;
        if (application.options->paths.size() > 1) {
            Options options = *application.options;
            options.paths = {path};
            site.options = SharedOptions(std::move(options));
        }
        for (const Domain& domain : application.domains) {
            site.domains = {domain};
            sites.push_back(site);
            if (is_stream(application.protocol)) break;
        }
    }
    return sites;
}

std::vector<RuleRecord> rules_of(const Application& application, bool is_unreadable) {
    std::vector<RuleRecord> rules;
    for (const std::string_view key : rule_keys(*application.options, is_unreadable)) {
        Application place = place_of(application);
        place.options = SharedOptions(only_rule(*application.options, key));
        for (Application& site : split_by_site(place)) {
            rules.push_back({.application = std::move(site), .key = std::string(key)});
        }
    }
    return rules;
}

bool is_called(const Application& application, std::string_view subject) {
    if (equal_but_for_case(application.name.text(), subject)) return true;
    const std::string_view authority = subject.substr(0, subject.find('/'));
    const std::string_view host = authority.substr(0, authority.find(':'));
    if (host != authority &&
        parse_port(authority.substr(host.size() + 1)) != application.listen_port)
        return false;
    const std::string_view path = without_slash(subject.substr(authority.size()));
    const auto is_host = [&](const Domain& each) { return equal_but_for_case(each.text(), host); };
    const auto is_path = [&](const std::string& each) { return without_slash(each) == path; };
    return std::ranges::any_of(application.domains, is_host) &&
           (authority == subject || std::ranges::any_of(paths_of(application), is_path));
}

bool SiteMemory::Entry::has_rule() const {
    return std::ranges::any_of(rules, [](const auto& each) { return !each.second.is_withdrawn; });
}

bool SiteMemory::Entry::has_dependents() const {
    return std::ranges::any_of(rules,
                               [](const auto& each) { return each.second.has_dependents(); });
}

void SiteMemory::add(const SiteRecord& record) {
    for (Application& single : split_by_site(record.application)) {
        Entry& entry = entries_[SiteKey::first_of(single)];
        SiteRecord site = record;
        site.application = std::move(single);
        if (entry.site &&
            entry.site->version / versions_per_second > site.version / versions_per_second) {
            continue;  // A peer knows of something later.
        }
        if (entry.site) site.version = std::max(site.version, entry.site->version + 1);
        keep_members(entry.site, site);
        entry.site = std::move(site);
    }
    make_room();
}

auto SiteMemory::find_announcers(const Present& present) const
    -> std::map<const Entry*, Announcers> {
    std::map<const Entry*, Announcers> found;
    if (entries_.empty()) return found;
    for (const Announced& announced : present.announced) {
        for (const SiteKey& site : SiteKey::all_of(*announced.application)) {
            for (auto at = entries_.lower_bound(site); at != entries_.end(); ++at) {
                const auto& [key, entry] = *at;
                if (!key.has_host_of(site) || !key.path.starts_with(site.path)) break;
                if (key.path == site.path) {
                    found[&entry].here.push_back(&announced);
                } else if (!entry.rules.empty() && is_path_within(key.path, site.path)) {
                    found[&entry].around.push_back(&announced);
                }
            }
        }
    }
    return found;
}

void SiteMemory::update(const Present& present) {
    std::map<const Entry*, Announcers> all = find_announcers(present);
    for (auto& [key, entry] : entries_) {
        const Announcers& announcers = all[&entry];
        const std::vector<const Announced*>& here = announcers.here;
        entry.served_as.reset();
        if (!here.empty()) entry.served_as = here.front()->application->name;
        for (auto& [rule_key, rule] : entry.rules) {
            update_dependents(present, announcers, rule);
            update_rule(present, announcers, entry.site.has_value(), rule);
            update_origin(present, key, announcers, rule);
        }
        follow_changes(present, key, entry);
        std::erase_if(entry.rules, [&](const auto& each) {
            const auto& [rule_key, rule] = each;
            return is_by_name(rule) && !present.guards_name(rule.application.name.folded());
        });
        const bool is_current = std::ranges::any_of(here, &Announced::is_current);
        if (is_current) entry.site.reset();
        if (!here.empty() && entry.site && !entry.site->has_ended) {
            // Whoever gave the site up was not its last backend.
            std::erase_if(entry.site->members, [&](const std::string& member) {
                return present.would_announce(member, entry.site->application);
            });
            if (entry.site->members.empty()) entry.site.reset();
        }
        if (here.empty()) update_site(present, entry);
    }
    std::erase_if(entries_,
                  [](const auto& each) { return !each.second.site && each.second.rules.empty(); });
}

/// Finds the holders that no longer have the rule. `has_site`: the site has a record.
void SiteMemory::update_rule(const Present& present, const Announcers& announcers, bool has_site,
                             Rule& rule) {
    std::set<std::string_view> with_rule;
    std::set<std::string_view> without_rule;
    for (const Announced* const each : announcers.here) {
        if (announces_rule(*each, rule)) with_rule.insert(*each->member);
        if (each->is_current && !each->is_unreadable) without_rule.insert(*each->member);
    }
    rule.is_announced = !with_rule.empty();
    const std::set<std::string_view> here = members_of(announcers.here);
    const auto serves_site_around = [&](const std::string& member) {
        return std::ranges::any_of(announcers.around, [&](const Announced* each) {
            return *each->member == member && is_same_program(*each->application, rule.application);
        });
    };
    std::size_t gone = 0;
    for (auto at = rule.holders.begin(); at != rule.holders.end();) {
        const auto& [member, holder] = *at;
        const bool dropped_rule = without_rule.contains(member) && !with_rule.contains(member);
        const bool dropped_site =
            !here.contains(member) && present.would_announce(member, rule.application);
        // The holder gives the path back to the site around it.
        const bool dropped_path = dropped_site && serves_site_around(member);
        if (dropped_path) rule.dependents_around.clear();
        // Otherwise a rule ends with the record of its site, or at once if there is none.
        const bool may_end =
            dropped_path || (dropped_site && !has_site && rule.holders.size() == 1);
        if (dropped_rule || (may_end && here.empty() && !rule.has_dependents())) {
            withdraw(rule, next_version(rule.version, holder.is_seen ? present.now : 0));
        } else if (dropped_site) {
            renew(present, rule);
        }
        const bool is_surplus = !present.is_member(member) && ++gone > former_members_max;
        at = dropped_rule || dropped_site || is_surplus ? rule.holders.erase(at) : std::next(at);
    }
    // All backends that are left have the rule, so record_rule() takes it as new.
    if (rule.is_withdrawn && with_rule == here && !present.catches_up_since) {
        for (auto& [member, holder] : rule.holders) {
            if (here.contains(member)) holder.digest.clear();
        }
    }
}

void SiteMemory::update_dependents(const Present& present, const Announcers& announcers,
                                   Rule& rule) {
    if (rule.is_withdrawn || is_by_name(rule)) return;
    const auto update = [&](std::set<std::string>& dependents, const auto& all, auto depends) {
        const std::set<std::string> before = dependents;
        const std::set<std::string_view> serving = members_of(all);
        std::erase_if(dependents, [&](const std::string& member) {
            return rule.holders.contains(member) ||
                   (!serving.contains(member) && present.would_announce(member, rule.application));
        });
        for (const Announced* const each : all) {
            const bool counts = each->is_current && !rule.holders.contains(*each->member);
            if (counts && dependents.size() < former_members_max && depends(*each))
                dependents.insert(*each->member);
        }
        if (dependents != before) renew(present, rule);
    };
    update(rule.dependents, announcers.here,
           [&](const Announced& each) { return !announces_rule(each, rule); });
    std::set<Name> same_program;
    for (const Announced* const each : announcers.around) {
        const Application& around = *each->application;
        const bool serves_path =
            rule.holders.contains(*each->member)
                ? is_same_program(around, rule.application)
                : announcers.here.empty() && around.name == rule.application.name;
        if (rule.dependents_around.contains(*each->member) ||
            (serves_path && !weaker_rules(*around.options, *rule.application.options).empty())) {
            same_program.insert(around.name);
        }
    }
    update(rule.dependents_around, announcers.around,
           [&](const Announced& each) { return same_program.contains(each.application->name); });
}

/// A rule counts as inherited only if all of its living holders inherit it from the same path.
void SiteMemory::update_origin(const Present& present, const SiteKey& site,
                               const Announcers& announcers, Rule& rule) {
    if (site.path.empty() || !is_shared_key(rule.key)) return;
    std::set<std::optional<std::string>> origins;
    for (const Announced* const each : announcers.here) {
        if (each->is_current && announces_rule(*each, rule))
            origins.insert(origin_of_guard(*each, site.path, rule.key, announcers.around));
    }
    if (origins.empty()) return;
    const auto origin = origins.size() == 1 ? *origins.begin() : std::nullopt;
    if (std::exchange(rule.inherited_from, origin) != origin) renew(present, rule);
}

/// Gives a rule in force a new version, so that a peer that was away learns who relies on it.
void SiteMemory::renew(const Present& present, Rule& rule) {
    if (rule.is_withdrawn || rule.version == 0) return;
    rule.version = next_version(rule.version, present.catches_up_since ? 0 : present.now);
    ++revision_;
}

/// For a site that no member announces.
void SiteMemory::update_site(const Present& present, Entry& entry) {
    if (!entry.site) {
        // A rule without a site, such as that of a member whose permit has expired, ages likewise.
        const auto in_force = std::ranges::find_if(entry.rules, [](const auto& each) {
            return !each.second.is_withdrawn && !is_by_name(each.second);
        });
        if (in_force == entry.rules.end()) {
            std::erase_if(entry.rules, [](const auto& each) { return each.second.is_withdrawn; });
            return;
        }
        const Rule& rule = in_force->second;
        entry.site = {place_of(rule.application), rule.version, present.now};
        if (!rule.holders.empty()) entry.site->members = {rule.holders.begin()->first};
    }
    const SiteRecord& site = *entry.site;
    const bool is_old = site.since + site_keep_seconds <= present.now;
    if (site.has_ended) {
        if (is_old) entry.site.reset();
        return;
    }
    if (site.version / versions_per_second <= present.catches_up_since) return;
    if (entry.has_dependents()) return;
    const bool is_withdrawn = std::ranges::any_of(site.members, [&](const std::string& member) {
        return present.would_announce(member, site.application);
    });
    // A member that is here, with an announcement that cannot be used, may still serve it.
    const bool has_expired = is_old && std::ranges::none_of(site.members, present.is_member);
    // A machine that is off still has the site, and nobody has dropped its guard.
    const bool has_holders = std::ranges::any_of(entry.rules, [](const auto& each) {
        return !each.second.is_withdrawn && !each.second.holders.empty();
    });
    if (has_expired || (is_withdrawn && (is_old || !has_holders)))
        end(entry, present.now, site.version + 1);
}

/// `set` and `unset` also change the guard of a machine that is offline.
void SiteMemory::follow_changes(const Present& present, const SiteKey& site, Entry& entry) {
    bool is_inner = false;
    for (auto& [key, rule] : entry.rules) {
        if (rule.is_withdrawn || rule.is_announced) continue;
        const OptionChange* const change = change_of_rule(changes_, site, rule);
        if (change == nullptr) continue;
        Options options = *rule.application.options;
        if (const Options value = change->applied_to(options); value != Options()) {
            copy_option(key, value, options);
            rule.application.options = SharedOptions(std::move(options));
            continue;
        }
        is_inner = change->is_inner || rule.inherited_from;
        withdraw(rule, next_version(rule.version, 0));
        const auto unreadable = entry.rules.find(unreadable_rule);
        if (guard_level(*rule.application.options) > 1 && unreadable != entry.rules.end() &&
            !unreadable->second.is_announced) {
            withdraw(unreadable->second, next_version(unreadable->second.version, 0));
        }
    }
    if (entry.served_as) return;
    if (!entry.has_rule()) {
        if (is_inner && entry.site) end(entry, present.now, entry.site->version + 1);
        return;
    }
    // A guard that the path only inherits still applies through the site around it.
    const auto is_needed = [&](const auto& each) {
        const auto& [key, rule] = each;
        if (rule.is_withdrawn || !rule.inherited_from) return !rule.is_withdrawn;
        const auto outer = entries_.find({site.port, site.domain, *rule.inherited_from});
        return outer == entries_.end() || !outer->second.rules.contains(key) ||
               outer->second.rules.at(key).is_withdrawn;
    };
    if (std::ranges::any_of(entry.rules, is_needed) || !has_only_inner_unsets(changes_, site))
        return;
    const Rule& rule = entry.rules.begin()->second;
    if (!entry.site) entry.site = {place_of(rule.application), rule.version, present.now};
    end(entry, present.now, entry.site->version + 1);
}

void SiteMemory::withdraw(Rule& rule, std::int64_t version) {
    if (std::exchange(rule.is_withdrawn, true)) return;
    rule.version = version;
    rule.dependents.clear();
    rule.dependents_around.clear();
    ++revision_;
}

/// Ends the site, and the rules that its backends announced.
void SiteMemory::end(Entry& entry, std::int64_t now, std::int64_t version) {
    entry.site = {place_of(entry.site->application), version, now, true};
    entry.site->application.options =
        SharedOptions(Options{.paths = entry.site->application.options->paths});
    ++revision_;
    for (auto& [key, rule] : entry.rules) {
        if (is_by_name(rule)) continue;
        withdraw(rule, std::max(rule.version + 1, version));
        rule.holders.clear();
    }
}

void SiteMemory::record_rules(const Present& present, const RoutingTable& table) {
    ++pass_;
    const std::uint64_t revision_before = revision_;
    for (const Announced& announced : present.announced) {
        const Application& application = *announced.application;
        std::vector<RuleRecord> rules = rules_of(application, announced.is_unreadable);
        if (const std::string name = application.name.folded(); present.guards_name(name)) {
            Application place = place_of(application);
            place.options = SharedOptions(Options{.paths = application.options->paths});
            for (Application& site : split_by_site(place)) {
                rules.push_back({std::move(site), std::string(named_rule_prefix) + name});
            }
        }
        for (RuleRecord& rule : rules) {
            if (!has_place(table, rule.application, rule.application.domains.front())) continue;
            record_rule(present, announced, std::move(rule));
        }
    }
    if (revision_ != revision_before) {
        std::map<const Entry*, Announcers> all = find_announcers(present);
        for (auto& [key, entry] : entries_) {
            for (auto& [rule_key, rule] : entry.rules) {
                update_dependents(present, all[&entry], rule);
                update_origin(present, key, all[&entry], rule);
            }
        }
    }
    make_room();
}

void SiteMemory::record_rule(const Present& present, const Announced& announced,
                             RuleRecord record) {
    Entry& entry = entries_[SiteKey::first_of(record.application)];
    entry.served_as = announced.application->name;
    const auto [at, is_new] = entry.rules.try_emplace(record.key, Rule{record});
    Rule& rule = at->second;
    rule.is_announced = true;
    // A peer has seen the member give the site up since. As a holder, it would seem to drop the
    // rule.
    if (!announced.is_current && (rule.dependents.contains(*announced.member) ||
                                  rule.dependents_around.contains(*announced.member))) {
        return;
    }
    bool is_change = is_new || rule.is_withdrawn;
    if (!is_by_name(rule)) {
        RuleRecord::Holder& holder = rule.holders[*announced.member];
        if (std::exchange(holder.pass, pass_) == pass_) return;  // Another instance on the member.
        const std::string digest = digest_of_rule(record);
        is_change = std::exchange(holder.digest, digest) != digest;
        holder.is_seen = holder.is_seen || announced.is_current;
    }
    if (!announced.is_current) return;
    if (!is_change && rule.version > 0) return;
    rule.application = std::move(record.application);
    rule.version =
        next_version(rule.version, is_change && !present.catches_up_since ? present.now : 0);
    rule.is_withdrawn = false;
    ++revision_;
}

bool SiteMemory::release(std::int64_t now, std::string_view subject) {
    const std::uint64_t before = revision_;
    for (auto& [key, entry] : entries_) {
        const bool is_served_as =
            entry.served_as && equal_but_for_case(entry.served_as->text(), subject);
        const bool is_site = entry.site && is_called(entry.site->application, subject);
        for (auto& [rule_key, rule] : entry.rules) {
            const bool is_meant = is_served_as || is_site || is_called(rule.application, subject);
            if (!is_meant || rule.is_announced) continue;
            withdraw(rule, release_version(rule.version, now));
            rule.holders.clear();
        }
        if (is_site && !entry.site->has_ended && !entry.served_as) {
            end(entry, now, release_version(entry.site->version, now));
        }
    }
    return revision_ != before;
}

void SiteMemory::forget(std::int64_t now, const std::map<std::string, std::int64_t>& members,
                        const std::function<bool(const Application&)>& is_guarded) {
    if (members.empty()) return;
    for (auto& [key, entry] : entries_) {
        if (!entry.site) continue;
        SiteRecord& site = *entry.site;
        const auto is_forgotten = [&](const std::string& member) {
            const auto found = members.find(member);
            return found != members.end() && site.version / versions_per_second <= found->second;
        };
        if (site.members.empty() || !std::ranges::all_of(site.members, is_forgotten)) continue;
        if (!entry.has_rule() && !is_guarded(site.application)) end(entry, now, site.version + 1);
    }
}

bool SiteMemory::merge(const SiteRecords& records,
                       const std::function<bool(const std::string&)>& is_member) {
    bool is_changed = changes_.merge(records.changes);
    for (SiteRecord site : records.sites) {
        Entry& entry = entries_[SiteKey::first_of(site.application)];
        if (entry.site && !replaces(site, *entry.site)) continue;
        entry.site = std::move(site);
        is_changed = true;
    }
    for (const RuleRecord& record : records.rules) {
        Entry& entry = entries_[SiteKey::first_of(record.application)];
        const auto [at, is_new] = entry.rules.try_emplace(record.key, Rule{record});
        Rule& rule = at->second;
        if (!is_new && !replaces(record, rule)) continue;
        // What we have seen a member announce may be newer than what the peer has.
        auto holders = record.holders;
        for (auto& [member, holder] : holders) holder = {holder.digest};
        for (const auto& [member, holder] : rule.holders) {
            if (holder.is_seen && is_member(member)) holders[member] = holder;
        }
        static_cast<RuleRecord&>(rule) = record;
        rule.holders = std::move(holders);
        is_changed = true;
    }
    make_room();
    return is_changed;
}

SiteRecords SiteMemory::records() const {
    SiteRecords records{.changes = changes_.all()};
    for (const auto& [key, entry] : entries_) {
        if (entry.site) records.sites.push_back(*entry.site);
        for (const auto& [rule_key, rule] : entry.rules) records.rules.push_back(rule);
    }
    return records;
}

bool SiteMemory::has_rule(const SiteKey& site) const {
    const auto found = entries_.find(site);
    return found != entries_.end() && found->second.has_rule();
}

void SiteMemory::visit_sites(const std::function<void(const SiteRecord&, bool)>& visit) const {
    for (const auto& [key, entry] : entries_) {
        if (!entry.site || entry.site->has_ended || entry.served_as) continue;
        visit(*entry.site, entry.has_rule());
    }
}

void SiteMemory::visit_gaps(const std::function<void(const RuleRecord&)>& visit) const {
    for (const auto& [key, entry] : entries_) {
        for (const auto& [rule_key, rule] : entry.rules) {
            // A holder that runs may have lost the site to another application.
            const bool is_needed = !rule.is_announced || !rule.dependents.empty();
            if (!rule.is_withdrawn && is_needed && !is_by_name(rule)) visit(rule);
        }
    }
}

std::vector<std::string> SiteMemory::former_names(const Application& application,
                                                  const Domain& domain) const {
    std::set<std::string> names;
    const auto add = [&](std::string_view path, bool is_same_path) {
        const auto entry = entries_.find(SiteKey::of(application, domain, path));
        if (entry == entries_.end()) return;
        for (const auto& [key, rule] : entry->second.rules) {
            const bool covers = is_same_path || rule.application.options->paths.empty();
            if (is_by_name(rule) && !rule.is_withdrawn && covers) {
                names.insert(rule.application.name.folded());
            }
        }
    };
    add("", false);
    for (const std::string& path : paths_of(application)) add(path, true);
    return {names.begin(), names.end()};
}

std::optional<std::int64_t> SiteMemory::next_expiry() const {
    std::optional<std::int64_t> first;
    for (const auto& [key, entry] : entries_) {
        if (entry.site) first = std::min(first.value_or(entry.site->since), entry.site->since);
    }
    return first ? std::optional(*first + site_keep_seconds) : std::nullopt;
}

/// Removes half of the sites of the member that has the most, so that one member cannot displace
/// those of others. Sites that have ended count as one member's. Among equals the oldest go first.
/// Guarded sites are counted separately, and go last unless a member has very many.
void SiteMemory::make_room() {
    if (entries_.size() <= remembered_sites_max) return;
    const auto owner_of = [](const Entry& entry) {
        if (entry.site && !entry.site->members.empty()) return entry.site->members.front();
        for (const auto& [key, rule] : entry.rules) {
            if (!rule.holders.empty()) return rule.holders.begin()->first;
        }
        return std::string();
    };
    using Group = std::vector<decltype(entries_)::iterator>;
    std::map<std::pair<std::string, bool>, Group> groups;
    for (auto at = entries_.begin(); at != entries_.end(); ++at)
        groups[{owner_of(at->second), at->second.has_rule()}].push_back(at);
    const auto rank_of = [](const Group& group) {
        const Entry& entry = group.back()->second;
        const bool is_spared = entry.has_rule() && group.size() <= spared_guarded_sites_max;
        const std::int64_t since = entry.site ? entry.site->since : INT64_MAX;
        return std::tuple(is_spared, -std::ssize(group), since);
    };
    std::multimap<decltype(rank_of({})), Group*> ranked;
    for (auto& [owner, group] : groups) ranked.emplace(rank_of(group), &group);
    while (entries_.size() > remembered_sites_max - evicted_sites_min) {
        Group& group = *ranked.extract(ranked.begin()).mapped();
        for (const std::size_t kept = group.size() / 2; group.size() > kept; group.pop_back())
            entries_.erase(group.back());
        if (!group.empty()) ranked.emplace(rank_of(group), &group);
    }
}

}  // namespace scrimp::service
