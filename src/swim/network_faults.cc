#include "swim/network_faults.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"

namespace scrimp::swim {
namespace {

/// Where one packet in three is lost, a probe is answered by the stream alone once in ten times:
/// five of them in a row are no accident.
constexpr int answers_in_a_row = 5;
/// An operator who reads it needs hours to act, and a new one sees it on the first page of the log.
constexpr Duration repeat_after = std::chrono::hours{1};
/// If it is our own packets that are blocked, every member is one of these.
constexpr Duration blocked_report_interval = std::chrono::seconds{10};
/// What is forgotten beyond this is noticed anew.
constexpr std::size_t members_max = 256;

}  // namespace

bool UdpBlocked::note_stream_only(const std::string& name, Instant now) {
    if (members_.size() >= members_max && !members_.contains(name)) {
        members_.erase(std::min_element(members_.begin(), members_.end(), [](auto& a, auto& b) {
            return a.second.told_at < b.second.told_at;
        }));
    }
    Row& row = members_[name];
    if (row.answers < answers_in_a_row) ++row.answers;
    const bool told = row.told_at != Instant{} && now - row.told_at < repeat_after;
    if (row.answers < answers_in_a_row || told || now < next_report_) return false;
    row.told_at = now;
    next_report_ = now + blocked_report_interval;
    return true;
}

namespace {

/// Among many addresses, so many lines can still be read.
constexpr Duration told_interval = std::chrono::seconds{1};

bool is_a_matter_of_settings(wire::Reason reason) {
    return reason == wire::Reason::LabelMismatch || reason == wire::Reason::NotEncrypted ||
           reason == wire::Reason::Undecryptable || reason == wire::Reason::Elsewhere;
}

}  // namespace

void UndecodableMembers::note(Instant now, const Endpoint& from, wire::Reason reason) {
    if (!is_a_matter_of_settings(reason)) return;
    if (!heard_.contains(from.ip)) make_room();
    Heard& heard = heard_[from.ip];
    if (now - heard.last >= distance_max) heard = Heard{};
    heard.last = now;
    heard.latest = {from, reason, heard.latest.times + 1};
    ++heard.untold;
    if (now < heard.next_told || now < next_told_) return;
    next_told_ = now + told_interval;
    heard.next_told = now + heard.distance;
    heard.distance = Backoff{distance_min, distance_max}.after(heard.distance);
    body_.actions.add(PeerUnreadable{from, reason, std::exchange(heard.untold, 0)});
}

void UndecodableMembers::note_elsewhere(Instant now, const Endpoint& from) {
    if (!body_.config.allowed_networks.empty()) return;
    ++body_.stats.refused[static_cast<std::size_t>(wire::Reason::Elsewhere)];
    note(now, from, wire::Reason::Elsewhere);
}

std::vector<HeardUnreadable> UndecodableMembers::heard() const {
    std::vector<HeardUnreadable> all;
    for (const auto& [ip, heard] : heard_) all.push_back({heard.latest, heard.last});
    return all;
}

void UndecodableMembers::make_room() {
    if (heard_.size() < addresses_max) return;
    heard_.erase(std::min_element(heard_.begin(), heard_.end(), [](const auto& a, const auto& b) {
        return a.second.last < b.second.last;
    }));
}

}  // namespace scrimp::swim
