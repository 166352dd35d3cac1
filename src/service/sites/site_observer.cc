// The part of SiteMemory that only balancers run: it compares the records with the announcements,
// and decides when a site ends.
//
// Of two balancers' rules or vacancies, the higher version wins. A version is the wall clock in
// milliseconds, and always above the version that it replaces. An event that happened while this
// balancer was away gets only the next version, so that a peer which saw it happen knows better.
#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/sites/site_memory.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

using Announcer = SiteMemory::Announced;

/// A guard above level 1 also has an unreadable rule as its twin, because version 0.6.0 would keep
/// adding that rule to the record. This version accepts a record without the twin.
std::vector<std::string_view> rule_keys(const Options& options, bool is_unreadable) {
    if (is_unreadable) return {unreadable_rule};
    std::vector<std::string_view> keys = guards_of(options);
    if (guard_level(options) > 1) keys.push_back(unreadable_rule);
    return keys;
}

std::string digest_of_rule(const Options& rule) {
    constexpr std::size_t digits = 12;
    return digest_of(render_options(rule)).text().substr(0, digits);
}

/// Of two applications on one machine.
bool is_same_program(const Application& a, const Application& b) {
    return a.application_port == b.application_port || a.name == b.name;
}

/// `now` is 0 if the time of the change is not known. A peer that saw a change must win against a
/// few of those, also if the previous change was in the same second.
std::int64_t next_version(std::int64_t version, std::int64_t now) {
    constexpr std::int64_t unseen_step = 5;
    constexpr std::int64_t seen_step = 4 * unseen_step;
    return now == 0 ? version + unseen_step
                    : std::max(version + seen_step, now * versions_per_second);
}

std::string name_of_member(const std::string& dependent) {
    return dependent;
}

std::string name_of_member(const std::pair<const std::string, RuleRecord::Holder>& holder) {
    return holder.first;
}

/// Removes the members that only `ended` ties to its unreadable twin (see rule_keys()). `list` is
/// either the holders or the dependents.
void remove_from_twin(SiteState& site, const RuleRecord& ended, auto RuleRecord::* list) {
    const auto twin = site.rules.find(unreadable_rule);
    if (twin == site.rules.end() || guard_level(*ended.application.options) <= 1) return;
    auto members = ended.*list;
    for (const auto& [key, other] : site.rules) {
        if (other.is_withdrawn || guard_level(*other.application.options) <= 1) continue;
        for (const auto& each : other.*list) members.erase(name_of_member(each));
    }
    RuleRecord& rule = twin->second;
    std::size_t removed = 0;
    for (const auto& each : members) removed += (rule.*list).erase(name_of_member(each));
    if (removed > 0 && rule.version > 0) rule.version = std::max(rule.version + 1, ended.version);
}

void withdraw_rule(SiteState& site, RuleRecord& rule, std::int64_t version) {
    if (std::exchange(rule.is_withdrawn, true)) return;
    rule.version = version;
    remove_from_twin(site, rule, &RuleRecord::dependents);
    rule.dependents = rule.dependents_around = {};
    site.has_news = true;
}

/// Ends a vacant site, and the rules that its backends announced.
void end_site(SiteState& site, std::int64_t now, std::int64_t version) {
    site.vacancy = {place_with(site.vacancy->application), version, now, true};
    site.has_news = true;
    for (auto& [key, rule] : site.rules) {
        if (rule.is_by_name()) continue;
        withdraw_rule(site, rule, std::max(next_version(rule.version, 0), version));
        rule.holders.clear();
    }
}

/// Returns true if a path only repeats this rule of the site around it. An announcement does not
/// say which values a path inherits, so equal values count as inherited.
bool inherits_rule(const Announcer& path, std::string_view key) {
    if (path.parent == nullptr) return false;
    const Options& own = *path.application->options;
    return std::ranges::none_of(guard_difference(own, *path.parent->options), [&](auto other) {
        // An exception changes the meaning of every rule.
        return other == option_key::satisfy || other == option_key::skip_auth_preflight ||
               std::ranges::count(rule_keys(only_option(other, own), false), key) > 0;
    });
}

bool has_key_of(const Announcer& announced, const RuleRecord& rule) {
    const Application& site = *announced.application;
    if (rule.is_by_name()) return site.name == rule.application.name;
    return std::ranges::count(rule_keys(*site.options, announced.is_unreadable), rule.key) > 0;
}

bool announces_rule(const Announcer& announced, const RuleRecord& rule) {
    if (!has_key_of(announced, rule)) return false;
    if (rule.is_by_name() || !inherits_rule(announced, rule.key)) return true;
    // An earlier version lists the member as a holder, although it has not dropped anything.
    const Options value = only_rule(*announced.application->options, rule.key);
    const auto holder = rule.holders.find(*announced.member);
    return holder != rule.holders.end() && holder->second.digest == digest_of_rule(value);
}

bool has_member(std::span<const Announcer* const> announced, const std::string& member) {
    return std::ranges::binary_search(announced, member, {},
                                      [](auto* each) -> auto& { return *each->member; });
}

/// Updates the record of one site from the announcements that concern it.
struct SiteObserver {
    const SiteMemory::Present& present;
    SiteState& site;
    std::vector<const Announcer*> here{};    ///< Sorted by member.
    std::vector<const Announcer*> around{};  ///< Likewise, for the shorter paths.

    void update() {
        site.served_as = here.empty() ? std::nullopt : std::optional(here[0]->application->name);
        std::erase_if(site.rules, [this](const auto& each) { return is_obsolete(each.second); });
        for (auto& [key, rule] : site.rules) {
            if (!rule.is_withdrawn && !rule.is_by_name()) update_dependents(rule);
            update_holders(rule);
        }
        for (auto& [key, rule] : site.rules) follow_change(rule);
        here.empty() ? update_vacancy() : fill_vacancy();
    }

    /// Returns true if the balancer no longer has this named rule, or if the path inherits the
    /// value.
    [[nodiscard]] bool is_obsolete(const RuleRecord& rule) const {
        if (rule.is_by_name()) return !present.guards_name(rule.application.name.folded());
        bool is_same = false;
        for (const Announcer* const each : here) {
            if (!each->is_current || !has_key_of(*each, rule)) continue;
            if (!inherits_rule(*each, rule.key)) return false;
            is_same |=
                has_same_option(rule.key, *each->application->options, *rule.application.options);
        }
        return is_same && !rule.is_withdrawn;
    }

    /// Returns true if an operator has given up all former backends of a vacant site.
    [[nodiscard]] bool is_forgotten(const SiteRecord& vacancy) const {
        return !vacancy.members.empty() && std::ranges::all_of(vacancy.members, [&](auto& member) {
            const auto found = present.forgotten.find(member);
            return found != present.forgotten.end() &&
                   vacancy.version / versions_per_second <= found->second;
        });
    }

    /// Gives a rule in force a new version, so that a peer that was away learns who relies on it.
    void renew(RuleRecord& rule) {
        if (rule.is_withdrawn || rule.version == 0) return;
        // Only the dependents are new, so this must not outweigh a change that a peer saw late.
        rule.version =
            present.catches_up_since ? rule.version + 1 : next_version(rule.version, present.now);
        site.has_news = true;
    }

    void update_dependents(RuleRecord& rule) {
        const auto update = [&](std::set<std::string>& dependents, const auto& all, auto depends) {
            const std::set<std::string> before = dependents;
            std::erase_if(dependents, [&](const std::string& member) {
                return rule.holders.contains(member) ||
                       (!has_member(all, member) &&
                        present.would_announce(member, rule.application));
            });
            for (const Announcer* const each : all) {
                const bool counts = each->is_current && !rule.holders.contains(*each->member);
                if (counts && dependents.size() < former_members_max && depends(*each))
                    dependents.insert(*each->member);
            }
            if (dependents != before) renew(rule);
        };
        update(rule.dependents, here, [&](auto& each) { return !announces_rule(each, rule); });
        std::set<Name> names;
        for (const Announcer* const each : around) {
            const Application& outer = *each->application;
            const bool serves_path = rule.holders.contains(*each->member)
                                         ? is_same_program(outer, rule.application)
                                         : here.empty() && outer.name == rule.application.name;
            if (rule.dependents_around.contains(*each->member) ||
                (serves_path && !weaker_rules(*outer.options, *rule.application.options).empty()))
                names.insert(outer.name);
        }
        update(rule.dependents_around, around,
               [&](auto& each) { return names.contains(each.application->name); });
    }

    /// Finds the holders that no longer have the rule.
    void update_holders(RuleRecord& rule) {
        std::set<std::string_view> with_rule;
        std::set<std::string_view> current;
        for (const Announcer* const each : here) {
            if (announces_rule(*each, rule)) with_rule.insert(*each->member);
            if (each->is_current && !each->is_unreadable) current.insert(*each->member);
        }
        const auto has_key = [&](const Announcer* each) { return has_key_of(*each, rule); };
        rule.is_announced = !with_rule.empty();
        rule.is_shadowed = !rule.is_announced && std::ranges::any_of(here, has_key);
        std::size_t gone = 0;
        std::erase_if(rule.holders, [&](const auto& holder) {
            const std::string& member = holder.first;
            const bool dropped_rule = current.contains(member) && !with_rule.contains(member);
            const bool dropped_site =
                !has_member(here, member) && present.would_announce(member, rule.application);
            // The holder gives the path back to the site around it.
            const bool dropped_path =
                dropped_site && std::ranges::any_of(around, [&](auto* each) {
                    return *each->member == member &&
                           is_same_program(*each->application, rule.application);
                });
            if (dropped_path) rule.dependents_around.clear();
            // Otherwise a rule ends with the vacancy of its site, or at once if there is none.
            const bool may_end =
                dropped_path || (dropped_site && !site.vacancy && rule.holders.size() == 1);
            if (dropped_rule || (may_end && here.empty() && !rule.has_dependents())) {
                withdraw_rule(site, rule,
                              next_version(rule.version, holder.second.is_seen ? present.now : 0));
            } else if (dropped_site) {
                renew(rule);
            }
            const bool is_surplus = !present.is_member(member) && ++gone > former_members_max;
            return dropped_rule || dropped_site || is_surplus;
        });
        // If all backends that are left have a withdrawn rule, it is recorded as new.
        const auto has_it = [&](auto* each) { return with_rule.contains(*each->member); };
        if (!rule.is_withdrawn || present.catches_up_since || !std::ranges::all_of(here, has_it))
            return;
        for (auto& [member, holder] : rule.holders) {
            if (with_rule.contains(member)) holder.digest.clear();
        }
    }

    /// `set` and `unset` also change the guard of a machine that is offline.
    void follow_change(RuleRecord& rule) {
        const auto option = site.changes.find(rule.key);
        if (rule.is_withdrawn || rule.is_announced || option == site.changes.end()) return;
        const OptionInForce* const found = option->second.in_force();
        if (found == nullptr || found->rejects_everybody ||
            (found->change.is_inner &&
             !is_same_program(found->change.application, rule.application)))
            return;
        SharedOptions& options = rule.application.options;
        if (const Options value = found->change.applied_to(*options); value != Options()) {
            options = options.edited([&](Options& each) { copy_option(rule.key, value, each); });
            return;
        }
        for (const std::string_view key : rule_keys(*options, false)) {
            const auto each = site.rules.find(key);
            if (each != site.rules.end() && !each->second.is_announced)
                withdraw_rule(site, each->second, next_version(each->second.version, 0));
        }
    }

    /// Returns true if options of this path within a site were changed, and all are now unset.
    [[nodiscard]] bool is_unset_path(const Application& path) const {
        bool has_any = false;
        for (const auto& [key, option] : site.changes) {
            if (option.in_force() == nullptr) continue;
            const OptionChange& change = option.in_force()->change;
            if (!change.is_inner || !change.is_unset()) return false;
            has_any |= change.application.application_port == path.application_port;
        }
        return has_any;
    }

    void fill_vacancy() {
        std::optional<SiteRecord>& vacancy = site.vacancy;
        if (std::ranges::any_of(here, &Announcer::is_current)) vacancy.reset();
        if (!vacancy || vacancy->has_ended) return;
        // A member that has given the site up was not its last backend.
        std::erase_if(vacancy->members, [&](const std::string& member) {
            return present.would_announce(member, vacancy->application);
        });
        if (vacancy->members.empty()) vacancy.reset();
    }

    void update_vacancy() {
        bool has_holders = false;
        bool has_dependents = false;
        for (const auto& [key, rule] : site.rules) {
            if (rule.is_withdrawn) continue;
            has_holders |= !rule.holders.empty();
            has_dependents |= rule.has_dependents();
            if (site.vacancy || rule.is_by_name()) continue;
            // A rule without a site, such as that of a member whose permit has expired, ages too.
            site.vacancy = {place_of(rule.application), rule.version, present.now};
            if (!rule.holders.empty()) site.vacancy->members = {rule.holders.begin()->first};
        }
        if (!site.vacancy) {
            std::erase_if(site.rules, [](const auto& each) { return each.second.is_withdrawn; });
            return;
        }
        const SiteRecord& vacancy = *site.vacancy;
        const bool is_old = vacancy.since + site_keep_seconds <= present.now;
        if (vacancy.has_ended && is_old) return site.vacancy.reset();
        if (vacancy.has_ended) return;
        const bool is_removed = std::ranges::any_of(vacancy.members, [&](const auto& member) {
            return present.would_announce(member, vacancy.application);
        });
        // An offline holder may still serve the site, and so may a member that is not understood.
        const bool is_over = (is_removed && (is_old || !has_holders)) ||
                             (is_old && std::ranges::none_of(vacancy.members, present.is_member));
        const bool is_certain = vacancy.version / versions_per_second > present.catches_up_since;
        const bool is_unneeded =
            is_unset_path(vacancy.application) ||
            (is_forgotten(vacancy) && !present.guards_site(vacancy.application));
        if ((is_over && is_certain && !has_dependents) || (is_unneeded && !site.has_rule()))
            end_site(site, present.now, vacancy.version + 1);
    }
};

/// Returns true if the rule has a new value or holder.
bool record_announced_rule(const SiteMemory::Present& present, const Announcer& announced,
                           RuleRecord record, SiteState& site) {
    // The list of a remembered member may be older than the `release` that has cleared its guard.
    const auto change = site.changes.find(record.key);
    if (!announced.is_current && !site.rules.contains(record.key) && change != site.changes.end() &&
        change->second.in_force() == nullptr)
        return false;
    const auto [known, is_new] = site.rules.try_emplace(record.key, record);
    RuleRecord& rule = known->second;
    const std::string& member = *announced.member;
    site.served_as = announced.application->name;
    rule.is_announced = true;
    // A peer has seen a remembered member give the site up. As a holder, it could drop the rule.
    if (!announced.is_current && rule.version > 0 && !rule.holders.contains(member)) return false;
    bool is_change = is_new || rule.is_withdrawn;
    if (!rule.is_by_name()) {
        RuleRecord::Holder& holder = rule.holders[member];
        const std::string digest = digest_of_rule(*record.application.options);
        is_change = std::exchange(holder.digest, digest) != digest;
        holder.is_seen |= announced.is_current;
    }
    if (!announced.is_current || (!is_change && rule.version > 0)) return is_change;
    rule.application = std::move(record.application);
    rule.version =
        next_version(rule.version, is_change && !present.catches_up_since ? present.now : 0);
    rule.is_withdrawn = false;
    site.has_news = true;
    return is_change;
}

/// Returns true if `rule` is the twin of a guard, and the site's record does not have it in force.
bool is_missing_twin(const Announcer& announced, const RuleRecord& rule, const SiteState& site) {
    const auto twin = site.rules.find(unreadable_rule);
    return rule.key == unreadable_rule && !announced.is_unreadable &&
           (twin == site.rules.end() || twin->second.is_withdrawn);
}

}  // namespace

const Application* parent_path(const Application& inner, std::span<const Application> all) {
    const Application* parent = nullptr;
    if (inner.options->paths.size() != 1 || !has_guard(*inner.options)) return nullptr;
    for (const auto& each : std::ranges::equal_range(all, inner.name, {}, &Application::name)) {
        if (is_same_service(each, inner) && each.application_port == inner.application_port &&
            serves_around(each, inner) && std::ranges::includes(each.domains, inner.domains) &&
            (parent == nullptr ||
             serving_path_length(each, inner) > serving_path_length(*parent, inner)))
            parent = &each;
    }
    return parent;
}

std::vector<RuleRecord> rules_of(const Application& application, bool is_unreadable) {
    std::vector<RuleRecord> rules;
    for (const std::string_view key : rule_keys(*application.options, is_unreadable)) {
        const Application place = place_with(application, only_rule(*application.options, key));
        for (Application& site : split_by_site(place))
            rules.push_back({std::move(site), std::string(key)});
    }
    return rules;
}

std::vector<RuleRecord> own_rules(const Announcer& announced, bool has_named_rule) {
    const Application& application = *announced.application;
    std::vector<RuleRecord> rules = rules_of(application, announced.is_unreadable);
    std::erase_if(rules, [&](const auto& rule) { return inherits_rule(announced, rule.key); });
    if (!has_named_rule) return rules;
    const std::string key = std::string(named_rule_prefix) + application.name.folded();
    for (Application& site : split_by_site(place_with(application)))
        rules.push_back({std::move(site), key});
    return rules;
}

void SiteMemory::add(const SiteRecord& record) {
    for (Application& single : split_by_site(record.application)) {
        std::optional<SiteRecord>& known = sites_[SiteKey::first_of(single)].vacancy;
        // A peer may know of something later.
        if (known && known->version / versions_per_second > record.version / versions_per_second)
            continue;
        SiteRecord next = record;
        next.application = std::move(single);
        if (known) {
            next.version = std::max(next.version, known->version + 1);
            for (const std::string& member : record.members) std::erase(known->members, member);
            next.members.insert(next.members.begin(), known->members.begin(), known->members.end());
        }
        while (next.members.size() > former_members_max) next.members.erase(next.members.begin());
        known = std::move(next);
    }
    make_room();
}

void SiteMemory::update(const Present& present) {
    if (sites_.empty()) return;
    std::set<SiteKey> owners;
    for (const OptionInForce* const each : in_force()) owners.insert(each->change.owner());
    for (const SiteKey& owner : owners) sites_.try_emplace(owner);
    std::map<SiteKey, SiteObserver> observers;
    for (auto& [key, site] : sites_) observers.emplace(key, SiteObserver{present, site});
    for (const Announcer& announced : present.announced) {
        for (const SiteKey& site : SiteKey::all_of(*announced.application)) {
            for (auto each = observers.lower_bound(site); each != observers.end(); ++each) {
                auto& [key, observer] = *each;
                if (!key.has_host_of(site) || !key.path.starts_with(site.path)) break;
                if (key.path == site.path) {
                    observer.here.push_back(&announced);
                } else if (!observer.site.rules.empty() && is_path_within(key.path, site.path)) {
                    observer.around.push_back(&announced);
                }
            }
        }
    }
    std::set<SiteKey> abandoned;
    for (auto& [key, observer] : observers) {
        observer.update();
        SiteState& site = observer.site;
        const bool is_awaited = site.is_vacant() && !observer.is_forgotten(*site.vacancy);
        const bool has_backend = site.served_as || is_awaited || present.rejected.contains(key);
        if (site.keeps_changes && !has_backend) abandoned.insert(key);
        site.keeps_changes = has_backend && owners.contains(key);
    }
    // A file may be missing only for a moment, so its site must not lose a guard.
    merge(clearings([&abandoned](const OptionChange& each) {
        return abandoned.contains(each.owner()) && !has_guard(each.value());
    }));
    settle();
}

void SiteMemory::record_rules(const Present& present, std::vector<AnnouncedRule> rules) {
    // A holder that only repeats its value must not replace the new value of another member.
    std::ranges::stable_partition(rules, [this](const AnnouncedRule& each) {
        const auto& known = at(SiteKey::first_of(each.rule.application)).rules;
        const auto rule = known.find(each.rule.key);
        return rule != known.end() && rule->second.is_withdrawn &&
               rule->second.holders.contains(*each.announcer.member);
    });
    // A twin follows the guards on which it depends.
    std::ranges::stable_partition(
        rules, [](const AnnouncedRule& each) { return each.rule.key != unreadable_rule; });
    std::set<std::tuple<const std::string*, SiteKey, std::string>> recorded;
    std::set<SiteKey> changed;
    for (auto& [announcer, rule] : rules) {
        const SiteKey site = SiteKey::first_of(rule.application);
        if (!changed.contains(site) && is_missing_twin(announcer, rule, at(site))) continue;
        // Of several instances on one member, only the first counts.
        if (recorded.emplace(announcer.member, site, rule.key).second &&
            record_announced_rule(present, announcer, std::move(rule), sites_[site]))
            changed.insert(site);
    }
    // Other backends may depend on the new rules.
    if (std::ranges::any_of(std::views::values(sites_), &SiteState::has_news)) update(present);
    make_room();
}

void SiteMemory::postpone_expiry(std::int64_t now, const SiteKey& site) {
    if (at(site).is_vacant() && at(site).vacancy->since + (site_keep_seconds / 2) <= now)
        sites_.at(site).vacancy->since = now;
}

bool SiteMemory::release(std::int64_t now, std::string_view subject) {
    const std::uint64_t before = revision_;
    merge(clearings([&](const OptionChange& each) {
        return is_called(each.application, subject) && !at(each.site()).served_as &&
               !at(each.owner()).served_as;
    }));
    // A release must also replace what a peer has recorded earlier in the same second.
    const auto release_version = [now](std::int64_t version) {
        return next_version(std::max(version, now * versions_per_second), now);
    };
    for (auto& [key, site] : sites_) {
        const bool is_vacancy = site.vacancy && is_called(site.vacancy->application, subject);
        const bool is_served =
            site.served_as && equal_but_for_case(site.served_as->text(), subject);
        for (auto& [rule_key, rule] : site.rules) {
            const bool is_meant = is_vacancy || is_served || is_called(rule.application, subject);
            if (!is_meant || rule.is_announced) continue;
            withdraw_rule(site, rule, release_version(rule.version));
            remove_from_twin(site, rule, &RuleRecord::holders);
            rule.holders.clear();
        }
        if (is_vacancy && site.is_vacant())
            end_site(site, now, release_version(site.vacancy->version));
    }
    settle();
    return revision_ != before;
}

}  // namespace scrimp::service
