#include "service/queries/bans.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <tuple>

#include <fmt/format.h>

#include "base/sorted.h"
#include "base/strings.h"
#include "text/canonical.h"
#include "text/dates.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

constexpr std::int64_t ban_versions_per_second = 1000;
constexpr std::int64_t ended_ban_keep_seconds = 30 * day_seconds;
constexpr std::int64_t ban_prune_seconds = 3600;
/// The end of the year 9999, which is the last time that can be printed.
constexpr std::int64_t ban_time_max = 253'402'300'799;

constexpr int immediate_ban_reloads = 4;
constexpr Duration ban_pause_min = std::chrono::seconds{2};
constexpr Duration ban_pause_max = std::chrono::minutes{1};
/// Each quiet time of this length makes up for one earlier reload.
constexpr Duration ban_pause_recovery = std::chrono::seconds{30};
constexpr int counted_ban_reloads_max = immediate_ban_reloads + 6;

constexpr Duration ban_save_pause = std::chrono::seconds{1};
/// The wall clock may jump, and a member may move to a banned address.
constexpr std::int64_t ban_review_seconds = 60;

/// Omits the prefix of a single address.
std::string banned_text(const Network& network) {
    return network == network_of_one(network.base) ? network.base.ip_text() : network.text();
}

/// Programs spell the obsolete addresses of ::/96 differently, so those cannot name a file.
bool is_single_address(const Network& network) {
    static const Network ipv4_compatible = *parse_network("::/96");
    return network == network_of_one(network.base) && !ipv4_compatible.includes(network);
}

Result<void> check_unprotected(std::span<const Network> networks,
                               std::span<const ProtectedNetwork> protected_networks) {
    for (const Network& each : networks) {
        for (const auto& [network, role] : protected_networks) {
            if (!each.includes(network) && !network.includes(each)) continue;
            const std::string relation = network.prefix > each.prefix
                                             ? fmt::format("includes {},", banned_text(network))
                                             : "is";
            return fail(fmt::format("{} {} {}, so it cannot be banned. Nothing was changed",
                                    banned_text(each), relation, role));
        }
    }
    return {};
}

bool outlasts(const Ban& earlier, const Ban& ban) {
    return !earlier.is_lifted && !ban.is_lifted && ban.expires != 0 &&
           (earlier.expires == 0 || earlier.expires > ban.expires);
}

/// Returns "203.0.113.7 is" or "3 networks are".
std::string ban_subject(std::span<const Network> networks) {
    return networks.size() == 1 ? banned_text(networks.front()) + " is"
                                : counted(networks.size(), "network") + " are";
}

}  // namespace

void visit_fields(StructFields& json, Ban& ban) {
    std::string text = ban.network.text();
    json.required("network", text);
    json.unless_empty("lifted", ban.is_lifted);
    json.unless_empty("expires", ban.expires);
    json.required("version", ban.version);
    const Result<Network> network = parse_network(text);
    json.check(network && ban.expires <= ban_time_max &&
               ban.version / ban_versions_per_second <= ban_time_max);
    ban.network = network.value_or(Network());
}

void visit_fields(StructFields& json, BanRecords& records) {
    json.unless_empty("run", records.run);
    json.unless_empty("revision", records.revision);
    json.required("bans", records.bans);
}

void visit_fields(StructFields& json, BanRequest& request) {
    json.required("networks", request.networks);
    json.unless_empty("lifts", request.lifts);
    json.unless_empty("seconds", request.seconds);
    json.required("at", request.at);
    json.check(request.at / ban_versions_per_second <= ban_time_max &&
               request.seconds <= ban_duration_max / std::chrono::seconds{1});
}

void visit_fields(StructFields& json, BanResponse& response) {
    json.required("stored", response.is_stored);
    json.required("done", response.is_done);
    json.required("detail", response.detail, any_text);
}

std::vector<Network> banned_networks(std::span<const Ban> in_force,
                                     std::span<const ProtectedNetwork> protected_networks) {
    std::vector<Network> banned;
    std::ranges::transform(in_force, std::back_inserter(banned), &Ban::network);
    std::vector<Network> excluded;
    std::ranges::transform(protected_networks, std::back_inserter(excluded),
                           &ProtectedNetwork::network);
    return networks_without(banned, excluded);
}

std::vector<Endpoint> single_addresses(std::span<const Network> banned) {
    std::vector<Endpoint> addresses;
    for (const Network& each : banned) {
        if (is_single_address(each)) addresses.push_back(each.base);
    }
    return addresses;
}

TableBans table_bans(std::span<const Network> banned, BanCoverage coverage) {
    TableBans bans;
    for (const Network& each : banned) {
        const bool has_file = coverage.by_files && is_single_address(each);
        if (!has_file) bans.usual.push_back(each);
        if (!has_file || !coverage.by_firewall) bans.with_streams.push_back(each);
    }
    return bans;
}

std::string bans_text(std::span<const Ban> bans) {
    TextTable table({"ADDRESS", "ENDS"});
    for (const Ban& each : bans)
        table.add({banned_text(each.network), each.expires == 0 ? "never" : rfc3339(each.expires)});
    return table.empty() ? "No address is banned.\n" : table.text();
}

Result<std::string> BanList::change(std::int64_t now, const BanRequest& request,
                                    std::span<const ProtectedNetwork> protected_networks) {
    const Result<std::vector<Network>> typed = canonical::networks(request.networks);
    if (!typed) return tl::unexpected(typed.error());
    std::vector<Network> networks = *typed;
    sort_and_deduplicate(networks);
    const Result<void> allowed =
        request.lifts ? check_lifted(now, networks)
                      : check_unprotected(networks, protected_networks).and_then([&] {
                            return check_room(now, networks);
                        });
    if (!allowed) return tl::unexpected(allowed.error());
    const std::int64_t expires = request.seconds == 0 ? 0 : now + request.seconds;
    std::string sentence =
        ban_subject(networks) + " banned" + (expires == 0 ? "" : " until " + rfc3339(expires));
    if (request.lifts) {
        const std::vector<Network> lifted = bans_within(now, networks);
        sentence = lifted.empty() ? ban_subject(networks) + " not banned, so no ban has ended"
                                  : ban_subject(lifted) + " not banned any more";
        networks.insert(networks.end(), lifted.begin(), lifted.end());
        sort_and_deduplicate(networks);
    }
    std::size_t longer = 0;
    for (const Network& each : networks) {
        const auto known = entries_.find(each);
        Ban ban{each, request.lifts, expires, request.at};
        if (known != entries_.end()) {
            // A peer's record of this command may have arrived before the command itself.
            const Ban& before = known->second.ban;
            const bool is_same = before.version == ban.version ||
                                 (before.version > ban.version && before.expires == ban.expires);
            if (is_same && before.is_lifted == ban.is_lifted) continue;
            if (outlasts(before, ban)) {
                ++longer;
                if (before.version > ban.version) continue;
                // The new version overrules a peer that has missed the earlier ban.
                ban = {each, false, before.expires, ban.version + 1};
            }
            ban.version = std::max(ban.version, before.version + 1);
        }
        store(ban);
    }
    prune(now);
    if (longer == 0) return sentence;
    return sentence + fmt::format(". An earlier ban lasts longer, and stays in force for {}",
                                  networks.size() == 1 ? "it" : fmt::format("{} of them", longer));
}

void BanList::merge(std::int64_t now, std::span<const Ban> bans) {
    const auto rank = [](const Ban& ban) {
        return std::tuple(ban.version, !ban.is_lifted, ban.expires);
    };
    for (const Ban& each : bans) {
        const auto known = entries_.find(each.network);
        if (known == entries_.end() || rank(each) > rank(known->second.ban)) store(each);
    }
    prune(now);
}

std::vector<Ban> BanList::changed_after(std::uint64_t revision) const {
    std::vector<Ban> bans;
    for (auto each = by_revision_.upper_bound(revision); each != by_revision_.end(); ++each)
        bans.push_back(entries_.at(each->second).ban);
    return bans;
}

std::vector<Ban> BanList::in_force(std::int64_t now) const {
    std::vector<Ban> bans;
    for (const Entry& each : std::views::values(entries_)) {
        if (each.ban.applies(now)) bans.push_back(each.ban);
    }
    return bans;
}

std::vector<Network> BanList::bans_within(std::int64_t now,
                                          std::span<const Network> networks) const {
    std::vector<Network> found;
    for (const Network& network : networks) {
        for (auto each = entries_.lower_bound(network); each != entries_.end(); ++each) {
            const auto& [banned, entry] = *each;
            // IPv4 addresses sort among those of an IPv6 network such as ::/0.
            if (banned.base.is_ipv4() && !network.base.is_ipv4()) continue;
            if (!network.includes(banned)) break;
            if (entry.ban.applies(now)) found.push_back(banned);
        }
    }
    sort_and_deduplicate(found);
    return found;
}

/// `unban` must not report success while a wider ban still keeps the address out.
Result<void> BanList::check_lifted(std::int64_t now, std::span<const Network> networks) const {
    for (const Network& each : networks) {
        for (int prefix = 0; prefix < each.prefix; ++prefix) {
            const Network wider = network_of(each.base, prefix);
            if (!is_banned(now, wider) || std::ranges::binary_search(networks, wider)) continue;
            return fail(fmt::format(
                "{0} would stay banned, because it is in {1}. Nothing was changed. To lift that "
                "ban too, run `scrimplb unban {0} {1}`",
                banned_text(each), wider.text()));
        }
    }
    return {};
}

Result<void> BanList::check_room(std::int64_t now, std::span<const Network> networks) const {
    if (entries_.size() + networks.size() <= bans_max) return {};
    const auto added =
        std::ranges::count_if(networks, [&](const Network& each) { return !is_banned(now, each); });
    if (in_force(now).size() + static_cast<std::size_t>(added) <= bans_max) return {};
    return fail(fmt::format(
        "there can be at most {} bans. Nothing was changed. Remove some with `scrimplb unban`, or "
        "ban whole networks",
        bans_max));
}

bool BanList::is_banned(std::int64_t now, const Network& network) const {
    const auto known = entries_.find(network);
    return known != entries_.end() && known->second.ban.applies(now);
}

void BanList::store(const Ban& ban) {
    Entry& entry = entries_[ban.network];
    by_revision_.erase(entry.revision);
    entry = {ban, ++revision_};
    by_revision_.emplace(revision_, ban.network);
}

/// Drops the records of bans that ended long ago. Beyond the limit, it drops the oldest records,
/// and those of ended bans first.
void BanList::prune(std::int64_t now) {
    const bool is_full = entries_.size() > ban_records_max;
    if (!is_full && now < pruned_at_ + ban_prune_seconds) return;
    pruned_at_ = now;
    std::vector<Ban> all = changed_after(0);
    std::ranges::sort(
        all, {}, [now](const Ban& each) { return std::pair(each.applies(now), each.version); });
    // A full list shrinks by a tenth, so that the next changes do not sort it again.
    const std::size_t kept_max = ban_records_max - (is_full ? ban_records_max / 10 : 0);
    for (const Ban& each : all) {
        const std::int64_t ended = std::max(each.expires, each.version / ban_versions_per_second);
        const bool is_old = !each.applies(now) && ended + ended_ban_keep_seconds <= now;
        if (!is_old && entries_.size() <= kept_max) continue;
        by_revision_.erase(entries_.at(each.network).revision);
        entries_.erase(each.network);
    }
}

void BanPace::handle_applied(Instant now) {
    const auto recovered =
        std::clamp<std::int64_t>((now - next_allowed_) / ban_pause_recovery, 0, recent_);
    recent_ = std::min(recent_ - static_cast<int>(recovered) + 1, counted_ban_reloads_max);
    next_allowed_ = now;
    if (recent_ >= immediate_ban_reloads) {
        next_allowed_ +=
            std::min(ban_pause_min * (1 << (recent_ - immediate_ban_reloads)), ban_pause_max);
    }
}

Instant BanSchedule::save_at(std::uint64_t revision) const {
    return revision == saved_revision_ ? never : next_save_;
}

Instant BanSchedule::review_at(std::uint64_t revision) const {
    return revision == reviewed_revision_ ? next_review_ : Instant();
}

void BanSchedule::handle_saved(Instant now, std::uint64_t revision) {
    saved_revision_ = revision;
    next_save_ = now + ban_save_pause;
}

void BanSchedule::handle_reviewed(Instant now, std::int64_t unix_now, std::uint64_t revision,
                                  std::span<const Ban> in_force) {
    reviewed_revision_ = revision;
    std::int64_t seconds = ban_review_seconds;
    for (const Ban& each : in_force) {
        if (each.expires != 0) seconds = std::min(seconds, each.expires - unix_now);
    }
    next_review_ = in_force.empty() ? never : now + std::chrono::seconds{seconds};
}

}  // namespace scrimp::service
