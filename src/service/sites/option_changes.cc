#include "service/sites/option_changes.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/sites/link_merge.h"
#include "service/table/places.h"
#include "text/dates.h"

namespace scrimp::service {
namespace {

bool is_same_change(const OptionChange& a, const OptionChange& b) {
    return a.writer == b.writer && a.version == b.version;
}

bool supersedes(const OptionChange& later, const OptionChange& earlier) {
    const auto replaced = later.replaces.find(earlier.writer);
    return replaced != later.replaces.end() && replaced->second >= earlier.version;
}

/// `changes` are concurrent, sorted by time, and all set the same guard.
OptionInForce strictest_of(const std::vector<const OptionChange*>& changes) {
    OptionInForce result{*changes.front()};
    Options merged = result.change.value();
    for (const OptionChange* const each : changes) {
        const Options before = merged;
        result.rejects_everybody |= are_disjoint(before, each->value());
        merge_guards(merged, std::vector{&before, &each->value()});
    }
    if (!result.rejects_everybody) {
        result.rejects_everybody = refuses_everybody(merged);
        result.change.application.options = SharedOptions(std::move(merged));
        return result;
    }
    // Any other list may contain a client that a concurrent change has removed.
    const auto all_new = std::ranges::find_if(changes, &OptionChange::is_all_new);
    return all_new == changes.end() ? result : OptionInForce{**all_new};
}

/// A machine that was restored or cut off may record a value that the cluster has already replaced.
bool repeats_older_value(const OptionChange& change, const OptionChange& other) {
    return change.source != ChangeSource::Set && !other.is_cleared &&
           (!is_access_key(change.key) || allows_more(change.alone(), other.alone())) &&
           other.history.replacer_of(change.alone()) && !change.history.replacer_of(other.alone());
}

/// An undone command has changed nothing, so it must not compete with a change that it has missed.
bool restores_replaced_change(const OptionChange& undo, const OptionChange& other) {
    const auto is_replaced = [&other](const auto& restored) {
        const auto found = other.replaces.find(restored.first);
        return found != other.replaces.end() && found->second >= restored.second;
    };
    return !undo.restores.empty() && other.restores != undo.restores && !other.is_cleared &&
           std::ranges::all_of(undo.restores, is_replaced);
}

OptionInForce resolve_concurrent(std::vector<const OptionChange*> changes) {
    std::set<std::string> machines;
    for (const OptionChange* const each : changes) machines.insert(each->machine);
    OptionInForce result{*changes.front()};
    const auto agrees = [&result](const OptionChange* each) {
        return each->has_effect_of(result.change);
    };
    if (std::ranges::all_of(changes, agrees)) return result;
    const std::vector<const OptionChange*> all = changes;
    std::erase_if(changes, [](const OptionChange* each) { return !has_guard(each->value()); });
    if (!changes.empty() && result.change.key == option_key::share) {
        const MergedLinks merged = merge_concurrent_links(all);
        result = {*changes.front()};
        SharedOptions& options = result.change.application.options;
        options = options.edited([&merged](Options& each) { each.share = merged.links; });
        if (!merged.has_lost_link && changes == all) return result;
    } else if (!changes.empty()) {
        result = strictest_of(changes);
    } else if (is_access_key(result.change.key)) {
        Options value{.paths = result.change.value().paths};
        copy_option(result.change.key, {.skip_auth_preflight = false, .satisfy = Satisfy::All},
                    value);
        result.change.application.options = SharedOptions(std::move(value));
    }
    result.conflicting = std::move(machines);
    return result;
}

std::optional<OptionInForce> resolve_changes(const std::vector<OptionChange>& latest) {
    std::vector<const OptionChange*> changes;
    OptionHistory history{.is_complete = true};
    for (const OptionChange& each : latest) {
        if (each.is_cleared) continue;
        changes.push_back(&each);
        history.add(each.history);
    }
    if (changes.empty()) return std::nullopt;
    std::vector<const OptionChange*> current = changes;
    std::erase_if(current, [&latest](const OptionChange* each) {
        return std::ranges::any_of(latest, [each](const OptionChange& other) {
            return repeats_older_value(*each, other) || restores_replaced_change(*each, other);
        });
    });
    OptionInForce result = resolve_concurrent(current.empty() ? changes : current);
    for (const OptionChange* const each : changes) {
        if (each->alone() == result.change.alone()) continue;
        // A link that the merge has dropped must not return with a later merge.
        if (each->key == option_key::share && result.change.value().share) {
            history.add(each->key, digests_of(each->alone()), digests_of(result.change.alone()),
                        ChangeSource::Serve);
        }
        history.add(
            OptionHistory{.replaced = {{digests_of(each->alone()).value, ChangeSource::Serve}},
                          .is_complete = true});
    }
    result.change.history = std::move(history);
    return result;
}

/// Drops the oldest change whose value a later one repeats, or else the oldest of all. The same
/// edit on many machines therefore cannot displace a concurrent guard.
void drop_least_needed(std::vector<OptionChange>& latest) {
    for (auto each = latest.end() - 1; each != latest.begin(); --each) {
        const auto repeats = [&each](const OptionChange& later) {
            return later.is_cleared == each->is_cleared && later.source >= each->source &&
                   later.has_effect_of(*each);
        };
        if (std::none_of(latest.begin(), each, repeats)) continue;
        latest.erase(each);
        return;
    }
    latest.pop_back();
}

}  // namespace

SiteKey OptionChange::owner() const {
    return SiteKey::of(application, application.domains.front(), is_inner ? within : site().path);
}

Options OptionChange::applied_to(const Options& announced) const {
    return history.in_force(key, alone(), only_option(key, announced));
}

bool OptionChange::has_effect_of(const OptionChange& other) const {
    return is_inner == other.is_inner && within == other.within &&
           has_same_option(key, value(), other.value());
}

std::string OptionChange::origin() const {
    return fmt::format("on {} at {}", machine, rfc3339(at));
}

void ChangeRegister::add(const OptionChange& change) {
    for (OptionChange& known : latest_) {
        if (is_same_change(known, change) && !known.relays.empty() &&
            known.relays.size() < change_writers_max)
            known.relays.insert(change.relays.begin(), change.relays.end());
    }
    if (includes(change)) return;
    std::erase_if(latest_, [&](const OptionChange& each) { return supersedes(change, each); });
    latest_.push_back(change);
    std::ranges::sort(latest_, std::greater(), [](const OptionChange& each) {
        return std::tie(each.at, each.version, each.writer);
    });
    if (latest_.size() > concurrent_changes_max) drop_least_needed(latest_);
    result_ = resolve_changes(latest_);
}

bool ChangeRegister::includes(const OptionChange& change) const {
    return std::ranges::any_of(latest_, [&change](const OptionChange& each) {
        return is_same_change(each, change) || supersedes(each, change);
    });
}

std::map<std::string, std::int64_t> ChangeRegister::versions() const {
    std::map<std::string, std::int64_t> all;
    for (const OptionChange& each : latest_) {
        for (const auto& [writer, version] : each.replaces)
            all[writer] = std::max(all[writer], version);
    }
    while (all.size() + latest_.size() > change_writers_max)
        all.erase(std::ranges::min_element(all, {}, [](const auto& each) { return each.second; }));
    for (const OptionChange& each : latest_)
        all[each.writer] = std::max(all[each.writer], each.version);
    return all;
}

OptionChange ChangeRegister::clearing() const {
    OptionChange change = result_.value().change;
    change.application = place_with(change.application);
    change.is_cleared = true;
    change.relays.clear();
    change.restores.clear();
    change.history = {};
    change.writer = fmt::format("{:x}", hash());
    change.replaces = versions();
    return change;
}

std::size_t ChangeRegister::bytes() const {
    constexpr std::size_t fixed_bytes = 350;
    constexpr std::size_t writer_bytes = 60;
    constexpr std::size_t digest_bytes = 45;
    std::size_t sum = 0;
    for (const OptionChange& each : latest_) {
        sum += fixed_bytes + render_options(each.value()).size() +
               ((each.replaces.size() + each.restores.size()) * writer_bytes) +
               ((each.history.replaced.size() + each.history.revoked.size()) * digest_bytes);
    }
    return sum;
}

std::uint64_t ChangeRegister::hash() const {
    std::uint64_t hash = 0;
    for (const OptionChange& each : latest_) {
        const ListDigest digest = digest_of(fmt::format("{} {}", each.writer, each.version));
        for (unsigned i = 0; i < 6; ++i) hash ^= std::uint64_t{digest.bytes[i]} << (40 - (8 * i));
    }
    return hash;
}

}  // namespace scrimp::service
