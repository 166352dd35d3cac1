#include "service/sites/option_history.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"

namespace scrimp::service {
namespace {

constexpr std::size_t value_digest_digits = 16;

std::string short_digest(std::string_view text) {
    return digest_of(text).text().substr(0, value_digest_digits);
}

std::string entry_digest(const Credential& user) {
    return short_digest(render_options({.basic_auth = {user}}));
}

std::string entry_digest(const ShareLink& link) {
    return short_digest(link.hash);
}

std::string entry_digest(const Network& network) {
    return short_digest(network.text());
}

bool has_exception(const Options& value) {
    return value.satisfy == Satisfy::Any || value.skip_auth_preflight == true;
}

std::optional<ChangeSource> source_in(const OptionHistory::Digests& digests,
                                      const std::string& digest) {
    const auto found = std::ranges::find(digests, digest, &PastDigest::digest);
    return found == digests.end() ? std::nullopt : std::optional(found->source);
}

void raise_source(OptionHistory::Digests& digests, const std::string& digest, ChangeSource source) {
    auto found = std::ranges::find(digests, digest, &PastDigest::digest);
    if (found == digests.end()) found = digests.insert(found, {digest, source});
    found->source = std::max(found->source, source);
}

/// Drops the oldest digests of the weakest source. Returns true if none had to be dropped.
bool limit_digests(OptionHistory::Digests& digests) {
    const bool fits = digests.size() <= history_digests_max;
    while (digests.size() > history_digests_max)
        digests.erase(std::ranges::min_element(digests, {}, &PastDigest::source));
    return fits;
}

}  // namespace

std::string_view name_of(ChangeSource source) {
    constexpr std::array names{"file", "serve", "set"};
    return names.at(static_cast<std::size_t>(source));
}

ValueDigests digests_of(const Options& value) {
    ValueDigests digests{short_digest(render_options(value))};
    for (const Credential& each : value.basic_auth) digests.entries.insert(entry_digest(each));
    for (const ShareLink& each : value.share.value_or(std::vector<ShareLink>()))
        digests.entries.insert(entry_digest(each));
    for (const auto* const list : {&value.allow, &value.deny}) {
        for (const Network& each : *list) digests.entries.insert(entry_digest(each));
    }
    return digests;
}

bool allows_more(const Options& value, const Options& other) {
    return !weaker_rules(value, other).empty() || (has_exception(value) && !has_exception(other));
}

bool are_disjoint(const Options& a, const Options& b) {
    if (!a.basic_auth.empty() && !b.basic_auth.empty()) {
        return std::ranges::find_first_of(a.basic_auth, b.basic_auth) == a.basic_auth.end();
    }
    if (has_links(a) && has_links(b)) {
        return std::ranges::find_first_of(a.share.value(), b.share.value()) ==
               a.share.value().end();
    }
    if (a.allow.empty() || b.allow.empty()) return false;
    Options merged = a;
    merge_guards(merged, std::vector{&a, &b});
    return refuses_everybody(merged);
}

std::set<std::string> locked_out(std::string_view key, const ValueDigests& before,
                                 const ValueDigests& after) {
    std::set<std::string> entries;
    // Without `share`, a link no longer passes the site's other guards.
    if (after.entries.empty() && key != option_key::share) return entries;
    const bool is_ban = key == option_key::deny;
    std::ranges::set_difference((is_ban ? after : before).entries,
                                (is_ban ? before : after).entries,
                                std::inserter(entries, entries.end()));
    return entries;
}

void OptionHistory::add(std::string_view key, const ValueDigests& earlier,
                        const ValueDigests& value, ChangeSource source) {
    dropped = forgotten();
    raise_source(replaced, earlier.value, source);
    std::erase_if(replaced,
                  [&value](const PastDigest& each) { return each.digest == value.value; });
    for (const std::string& each : locked_out(key, earlier, value))
        raise_source(revoked, each, source);
    std::erase_if(revoked, [&](const auto& each) {
        return value.entries.contains(each.digest) != (key == option_key::deny);
    });
    // A command also supersedes all earlier values, which an offline machine may still have.
    for (auto& [digest, replacer] : replaced)
        replacer = std::max(replacer, std::min(source, ChangeSource::Serve));
    is_complete &= limit_digests(replaced);
    is_complete &= limit_digests(revoked);
    dropped = forgotten();
}

void OptionHistory::add(const OptionHistory& other) {
    dropped = std::max(forgotten(), other.forgotten());
    for (const auto& [digest, source] : other.replaced) raise_source(replaced, digest, source);
    for (const auto& [digest, source] : other.revoked) raise_source(revoked, digest, source);
    is_complete &= other.is_complete;
}

std::optional<ChangeSource> OptionHistory::replacer_of(const Options& value) const {
    return source_in(replaced, short_digest(render_options(value)));
}

bool OptionHistory::has_replaced(const ValueDigests& value) const {
    return source_in(replaced, value.value).has_value();
}

bool OptionHistory::revokes(const ShareLink& link) const {
    return source_in(revoked, entry_digest(link)).has_value();
}

bool OptionHistory::revokes_any(const ValueDigests& value) const {
    return std::ranges::any_of(
        value.entries, [this](const auto& each) { return source_in(revoked, each).has_value(); });
}

/// Version 0.5 does not store `dropped`. The weakest digests are dropped first, so the weakest one
/// in a full list is an upper bound.
ChangeSource OptionHistory::forgotten() const {
    const auto bound_of = [this](const Digests& digests) {
        if (is_complete || digests.size() < history_digests_max) return ChangeSource::File;
        return std::ranges::min(digests, {}, &PastDigest::source).source;
    };
    // Only `set` prevents an edit from repeating a whole value.
    if (bound_of(replaced) == ChangeSource::Set) return ChangeSource::Set;
    return std::max(dropped, bound_of(revoked));
}

Options OptionHistory::in_force(std::string_view key, const Options& latest,
                                const Options& announced) const {
    // An overflow must not discard the guard of a backend if the latest change has none.
    const bool keeps_guard =
        latest == Options() && has_guard(announced) && replaced.size() >= history_digests_max;
    if (announced == latest || (!is_complete && !keeps_guard)) return latest;
    const std::optional<ChangeSource> replacer = replacer_of(announced);
    if (replacer > ChangeSource::File) return latest;
    if (!is_access_key(key)) return replacer || announced == Options() ? latest : announced;
    // An edit relaxes a guard only when no other file has the stricter value.
    if (announced.share && !latest.share) {
        Options remaining = announced;
        std::erase_if(remaining.share.value(),
                      [this](const ShareLink& each) { return revokes(each); });
        return remaining;
    }
    if (!allows_more(announced, latest)) return announced;
    if (!allows_more(latest, announced)) return latest;
    const bool is_old = replacer || revokes_any(digests_of(announced));
    Options merged = is_old ? latest : announced;
    if (are_disjoint(announced, latest)) return merged;
    merge_guards(merged,
                 is_old ? std::vector{&latest, &announced} : std::vector{&announced, &latest});
    return only_option(key, merged);
}

std::optional<Options> OptionHistory::accepted(std::string_view key, const Options& latest,
                                               Options offered, const ValueDigests* before,
                                               ChangeSource source) const {
    const std::optional<ChangeSource> replacer = replacer_of(offered);
    const bool is_unset = offered == Options();
    if (before == nullptr && (is_unset || replacer)) return std::nullopt;
    if (latest == Options() && !is_unset && is_access_key(key)) {
        // Any guard is stricter than none, but a copy from before `unset` may have a revoked entry.
        Options remaining = offered;
        const auto is_revoked = [&](const auto& entry) {
            return source_in(revoked, entry_digest(entry)) > source;
        };
        std::erase_if(remaining.basic_auth, is_revoked);
        std::erase_if(remaining.allow, is_revoked);
        if (remaining.share) std::erase_if(*remaining.share, is_revoked);
        if (remaining != Options() && !allows_more(offered, latest)) return remaining;
    }
    if (is_access_key(key) ? !allows_more(offered, latest) : is_unset) return offered;
    if (replacer == ChangeSource::Set || (before == nullptr && !is_complete)) return std::nullopt;
    const bool may_be_revoked = is_access_key(key) && forgotten() > source;
    if (may_be_revoked && forgotten() == ChangeSource::Set && digests_of(offered).entries.empty())
        return std::nullopt;
    // A revocation ends only if this very edit undoes it, and not with an edit of another entry.
    const bool is_ban = key == option_key::deny;
    const std::set<std::string> current = digests_of(latest).entries;
    const auto stays_revoked = [&](const auto& entry) {
        const std::string digest = entry_digest(entry);
        if (may_be_revoked && current.contains(digest) == is_ban) return true;
        const std::optional<ChangeSource> revoker = source_in(revoked, digest);
        return revoker && (before == nullptr || revoker > source ||
                           before->entries.contains(digest) != is_ban);
    };
    std::erase_if(offered.basic_auth, stays_revoked);
    std::erase_if(offered.allow, stays_revoked);
    if (offered.share) std::erase_if(*offered.share, stays_revoked);
    std::ranges::copy_if(latest.deny, std::back_inserter(offered.deny), stays_revoked);
    sort_and_deduplicate(offered.deny);
    if (offered == Options() && !is_unset) return std::nullopt;
    return offered;
}

}  // namespace scrimp::service
