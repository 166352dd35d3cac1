#include "service/sites/site_memory.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// An eviction visits every site, so it makes room for many at once.
constexpr std::size_t evicted_sites_min = remembered_sites_max / 50;
/// A member with more guarded sites than this could displace the unguarded sites of all others.
constexpr std::size_t spared_guarded_sites_max = remembered_sites_max / 20;
/// This is as many sites as the longest list has.
constexpr std::size_t protecting_sites_max = remembered_sites_max / 2;

/// Of equal versions the stricter one wins, and every balancer chooses the same.
bool replaces(const RuleRecord& a, const RuleRecord& b) {
    return std::tie(a.version, b.is_withdrawn, a.application) >
           std::tie(b.version, a.is_withdrawn, b.application);
}

bool replaces(const SiteRecord& a, const SiteRecord& b) {
    return std::tie(a.version, b.has_ended, a.maintenance, a.since, a.application) >
           std::tie(b.version, a.has_ended, b.maintenance, b.since, b.application);
}

}  // namespace

bool SiteState::has_rule() const {
    return std::ranges::any_of(rules, [](const auto& each) { return !each.second.is_withdrawn; });
}

bool SiteMemory::merge(std::span<const OptionChange> changes) {
    const std::uint64_t before = changes_hash_;
    if (is_full()) settle();
    for (const OptionChange& change : changes) {
        // A known option may exceed the limit, so that a password can still be replaced.
        const bool has_room = at(change.option()).latest().empty()
                                  ? !is_full()
                                  : change.is_cleared || !is_exhausted();
        if (!has_room && !has_guard(change.value())) continue;
        ChangeRegister& known = sites_[change.site()].changes[change.key];
        subtract(known);
        known.add(change);
        changes_bytes_ += known.bytes();
        changes_hash_ ^= known.hash();
    }
    revision_ += changes_hash_ != before ? 1U : 0U;
    return changes_hash_ != before;
}

bool SiteMemory::merge(const SiteRecords& records,
                       const std::function<bool(const std::string&)>& is_member) {
    bool is_changed = merge(records.changes);
    for (const SiteRecord& record : records.sites) {
        std::optional<SiteRecord>& vacancy = sites_[SiteKey::first_of(record.application)].vacancy;
        if (vacancy && !replaces(record, *vacancy)) continue;
        vacancy = record;
        is_changed = true;
    }
    for (RuleRecord record : records.rules) {
        auto& rules = sites_[SiteKey::first_of(record.application)].rules;
        const auto [known, is_new] = rules.try_emplace(record.key, RuleRecord{record.application});
        if (!is_new && !replaces(record, known->second)) continue;
        // What we have seen a member announce may be newer than what the peer has.
        for (auto& [member, holder] : record.holders) holder.is_seen = false;
        for (const auto& [member, holder] : known->second.holders) {
            if (holder.is_seen && is_member(member)) record.holders[member] = holder;
        }
        known->second = std::move(record);
        is_changed = true;
    }
    make_room();
    return is_changed;
}

const SiteState& SiteMemory::at(const SiteKey& site) const {
    static const SiteState unknown;
    const auto found = sites_.find(site);
    return found == sites_.end() ? unknown : found->second;
}

const ChangeRegister& SiteMemory::at(const SiteOption& option) const {
    static const ChangeRegister unchanged;
    const auto& changes = at(option.site).changes;
    const auto found = changes.find(option.key);
    return found == changes.end() ? unchanged : found->second;
}

std::vector<const OptionInForce*> SiteMemory::in_force(const std::optional<SiteKey>& host) const {
    std::vector<const OptionInForce*> found;
    for (auto site = host ? sites_.lower_bound(host->host()) : sites_.begin();
         site != sites_.end() && (!host || site->first.has_host_of(*host)); ++site) {
        for (const auto& [key, option] : site->second.changes) {
            if (option.in_force() != nullptr) found.push_back(option.in_force());
        }
    }
    return found;
}

std::vector<OptionChange> SiteMemory::clearings(
    const std::function<bool(const OptionChange&)>& matches) const {
    std::vector<OptionChange> cleared;
    for (const OptionInForce* const each : in_force()) {
        if (matches(each->change)) cleared.push_back(at(each->change.option()).clearing());
    }
    return cleared;
}

SiteRecords SiteMemory::records() const {
    SiteRecords records;
    for (const auto& [key, site] : sites_) {
        if (site.vacancy) records.sites.push_back(*site.vacancy);
        for (const auto& [rule_key, rule] : site.rules) records.rules.push_back(rule);
        for (const auto& [option_key, option] : site.changes)
            std::ranges::copy(option.latest(), std::back_inserter(records.changes));
    }
    return records;
}

void SiteMemory::visit_gaps(const std::function<void(const RuleRecord&)>& visit) const {
    for (const auto& [key, site] : sites_) {
        for (const auto& [rule_key, rule] : site.rules) {
            // A holder that runs may have lost the site to another application.
            const bool is_needed = !rule.is_announced || !rule.dependents.empty();
            if (!rule.is_withdrawn && is_needed && !rule.is_by_name()) visit(rule);
        }
    }
}

std::vector<std::string> SiteMemory::former_names(const Application& application,
                                                  const Domain& domain) const {
    std::set<std::string> names;
    const auto add = [&](std::string_view path, bool is_same_path) {
        for (const auto& [key, rule] : at(SiteKey::of(application, domain, path)).rules) {
            const bool covers = is_same_path || rule.application.options->paths.empty();
            if (rule.is_by_name() && !rule.is_withdrawn && covers)
                names.insert(rule.application.name.folded());
        }
    };
    add("", false);
    for (const std::string& path : paths_of(application)) add(path, true);
    return {names.begin(), names.end()};
}

std::string SiteMemory::digest() const {
    return changes_bytes_ == 0 ? "" : fmt::format("{:x}", changes_hash_);
}

void SiteMemory::subtract(const ChangeRegister& option) {
    changes_bytes_ -= option.bytes();
    changes_hash_ ^= option.hash();
}

void SiteMemory::settle() {
    const bool drops_cleared = is_full();
    for (auto& [key, site] : sites_) {
        revision_ += std::exchange(site.has_news, false) ? 1U : 0U;
        std::erase_if(site.changes, [&](const auto& each) {
            if (!drops_cleared || each.second.in_force() != nullptr) return false;
            subtract(each.second);
            return true;
        });
    }
    std::erase_if(sites_, [](const auto& each) {
        const SiteState& site = each.second;
        return site.changes.empty() && site.rules.empty() && !site.vacancy && !site.keeps_changes;
    });
}

/// Removes half of the sites of the member that has the most, so that one member cannot displace
/// those of others. Sites that have ended count as one member's. Among equals the oldest go first.
/// Guarded sites are counted separately, and go last unless a member has very many. Sites with
/// changes always stay, and have their own limit. So do sites whose rules protect a backend.
void SiteMemory::make_room() {
    if (sites_.size() <= remembered_sites_max) return;
    const auto owner_of = [](const SiteState& site) {
        if (site.vacancy && !site.vacancy->members.empty()) return site.vacancy->members.front();
        for (const auto& [key, rule] : site.rules) {
            if (!rule.holders.empty()) return rule.holders.begin()->first;
        }
        return std::string();
    };
    using Group = std::vector<decltype(sites_)::iterator>;
    std::map<std::pair<std::string, bool>, Group> groups;
    const auto protects_backend = [](const auto& each) { return each.second.has_dependents(); };
    std::size_t protecting = 0;
    for (auto each = sites_.begin(); each != sites_.end(); ++each) {
        const SiteState& site = each->second;
        if (std::ranges::any_of(site.rules, protects_backend) &&
            ++protecting <= protecting_sites_max)
            continue;
        if (site.changes.empty()) groups[{owner_of(site), site.has_rule()}].push_back(each);
    }
    const auto rank_of = [](const Group& group) {
        const SiteState& site = group.back()->second;
        return std::tuple(site.has_rule() && group.size() <= spared_guarded_sites_max,
                          -std::ssize(group), site.vacancy ? site.vacancy->since : INT64_MAX);
    };
    std::multimap<decltype(rank_of({})), Group*> ranked;
    for (auto& [owner, group] : groups) ranked.emplace(rank_of(group), &group);
    while (sites_.size() > remembered_sites_max - evicted_sites_min && !ranked.empty()) {
        Group& group = *ranked.extract(ranked.begin()).mapped();
        for (const std::size_t kept = group.size() / 2; group.size() > kept; group.pop_back())
            sites_.erase(group.back());
        if (!group.empty()) ranked.emplace(rank_of(group), &group);
    }
}

}  // namespace scrimp::service
