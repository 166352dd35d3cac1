#include "service/routing/option_changes.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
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

/// Estimates the size of the change as JSON.
std::size_t stored_bytes(const OptionChange& change) {
    constexpr std::size_t fixed_bytes = 350;
    constexpr std::size_t writer_bytes = 60;
    constexpr std::size_t digest_bytes = 45;
    return fixed_bytes + render_options(change.value()).size() +
           (change.replaces.size() * writer_bytes) +
           ((change.history.replaced.size() + change.history.revoked.size()) * digest_bytes);
}

std::uint64_t change_hash(const OptionChange& change) {
    const ListDigest digest = digest_of(fmt::format("{} {}", change.writer, change.version));
    std::uint64_t hash = 0;
    for (const std::uint8_t byte : std::span(digest.bytes).first<6>()) hash = (hash << 8U) | byte;
    return hash;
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

OptionInForce resolve_concurrent(std::vector<const OptionChange*> changes) {
    std::set<std::string> machines;
    for (const OptionChange* const each : changes) machines.insert(each->machine);
    OptionInForce result{*changes.front()};
    const auto agrees = [&result](const OptionChange* each) {
        return each->has_effect_of(result.change);
    };
    if (std::ranges::all_of(changes, agrees)) return result;
    std::erase_if(changes, [](const OptionChange* each) { return !has_guard(each->value()); });
    if (!changes.empty()) {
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
        return std::ranges::any_of(latest, std::bind_front(repeats_older_value, std::cref(*each)));
    });
    OptionInForce result = resolve_concurrent(current.empty() ? changes : current);
    for (const OptionChange* const each : changes) {
        if (each->alone() == result.change.alone()) continue;
        history.add(
            OptionHistory{.replaced = {{digests_of(each->alone()).value, ChangeSource::Serve}},
                          .is_complete = true});
    }
    result.change.history = std::move(history);
    return result;
}

}  // namespace

Options OptionChange::alone() const {
    return only_option(key, value());
}

Options OptionChange::applied_to(const Options& announced) const {
    return history.in_force(key, alone(), only_option(key, announced));
}

bool OptionChange::is_unset() const {
    return has_same_option(key, value(), {});
}

bool OptionChange::has_effect_of(const OptionChange& other) const {
    return is_inner == other.is_inner && within == other.within &&
           has_same_option(key, value(), other.value());
}

std::string OptionChange::origin() const {
    return fmt::format("on {} at {}", machine, rfc3339(at));
}

bool OptionChanges::merge(std::span<const OptionChange> changes) {
    const std::uint64_t before = digest_;
    if (is_full()) remove_cleared();
    for (const OptionChange& change : changes) {
        // An option that is already known may exceed the limit, so a password can still be
        // replaced.
        const bool has_room = latest_.contains(change.option())
                                  ? change.is_cleared || bytes_ < 2 * option_changes_bytes_max
                                  : !is_full();
        if (includes(change)) {
            add_relays(change);
        } else if (has_room) {
            add(change);
        }
    }
    if (digest_ == before) return false;
    ++revision_;
    return true;
}

void OptionChanges::add(const OptionChange& change) {
    const SiteOption option = change.option();
    std::vector<OptionChange>& latest = latest_[option];
    std::erase_if(latest, [&](const OptionChange& each) {
        if (!supersedes(change, each)) return false;
        subtract(each);
        return true;
    });
    latest.push_back(change);
    bytes_ += stored_bytes(change);
    digest_ ^= change_hash(change);
    std::ranges::sort(latest, std::greater(), [](const OptionChange& each) {
        return std::tie(each.at, each.version, each.writer);
    });
    for (; latest.size() > concurrent_changes_max; latest.pop_back()) subtract(latest.back());
    in_force_.erase(option);
    if (auto resolved = resolve_changes(latest)) in_force_.emplace(option, *std::move(resolved));
}

void OptionChanges::add_relays(const OptionChange& change) {
    for (OptionChange& known : latest_.at(change.option())) {
        if (!is_same_change(known, change) || known.relays.empty()) continue;
        if (known.relays.size() == change_writers_max) continue;
        known.relays.insert(change.relays.begin(), change.relays.end());
    }
}

void OptionChanges::subtract(const OptionChange& change) {
    bytes_ -= stored_bytes(change);
    digest_ ^= change_hash(change);
}

void OptionChanges::remove_cleared() {
    std::erase_if(latest_, [this](const auto& entry) {
        if (in_force_.contains(entry.first)) return false;
        for (const OptionChange& each : entry.second) subtract(each);
        return true;
    });
}

bool OptionChanges::includes(const OptionChange& change) const {
    const auto latest = latest_.find(change.option());
    return latest != latest_.end() &&
           std::ranges::any_of(latest->second, [&change](const OptionChange& each) {
               return is_same_change(each, change) || supersedes(each, change);
           });
}

void OptionChanges::supersede(OptionChange& change) const {
    auto& replaced = change.replaces;
    replaced.clear();
    const auto latest = latest_.find(change.option());
    if (latest == latest_.end()) return;
    const auto raise = [&replaced](const std::string& writer, std::int64_t version) {
        replaced[writer] = std::max(replaced[writer], version);
    };
    for (const OptionChange& each : latest->second) {
        for (const auto& [writer, version] : each.replaces) raise(writer, version);
    }
    while (replaced.size() + latest->second.size() > change_writers_max) {
        replaced.erase(
            std::ranges::min_element(replaced, {}, [](const auto& each) { return each.second; }));
    }
    for (const OptionChange& each : latest->second) raise(each.writer, each.version);
}

OptionChange OptionChanges::clearing(const SiteOption& option) const {
    OptionChange change = in_force_.at(option).change;
    change.application.options = SharedOptions(Options{.paths = change.value().paths});
    change.is_cleared = true;
    change.relays.clear();
    change.history = {};
    std::uint64_t hash = 0;
    for (const OptionChange& each : latest_.at(option)) hash ^= change_hash(each);
    change.writer = fmt::format("{:x}", hash);
    supersede(change);
    return change;
}

std::vector<OptionChange> OptionChanges::all() const {
    std::vector<OptionChange> changes;
    for (const auto& [option, latest] : latest_) {
        changes.insert(changes.end(), latest.begin(), latest.end());
    }
    return changes;
}

auto OptionChanges::on_host(const SiteKey& site) const
    -> std::ranges::subrange<InForce::const_iterator> {
    // A space sorts before every character of a domain.
    return {in_force_.lower_bound({site.host()}),
            in_force_.lower_bound({{site.port, site.domain + " "}})};
}

const OptionInForce* OptionChanges::find(const SiteOption& option) const {
    const auto found = in_force_.find(option);
    return found == in_force_.end() ? nullptr : &found->second;
}

std::string OptionChanges::digest() const {
    return latest_.empty() ? "" : fmt::format("{:x}", digest_);
}

}  // namespace scrimp::service
