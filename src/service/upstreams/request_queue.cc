#include "service/upstreams/request_queue.h"

#include <algorithm>
#include <utility>

namespace scrimp::service {
namespace {

using Verdict = SlotDecision::Verdict;

constexpr std::size_t ended_early_max = 256;
/// Any local user can ask for slots. Beyond these limits, nginx's own count decides.
constexpr std::size_t queued_sites_max = 1000;
constexpr std::size_t slots_max = 100'000;

}  // namespace

Instant RequestQueue::Site::timeout_at() const {
    if (waiting.empty()) return never;
    const Instant since = waiting.front().since;
    return std::min(since + queue_timeout, std::max(since, moved_at) + queue_stall_timeout);
}

Instant RequestQueue::Site::check_at() const {
    if (waiting.empty()) return never;
    return std::max(waiting.front().since, checked_at) + slot_check_interval;
}

void RequestQueue::reject_waiting(Site& site, const auto& is_rejected) {
    std::erase_if(site.waiting, [&](const Waiting& each) {
        if (!is_rejected(each.request)) return false;
        actions_.add({each.id, Verdict::Rejected});
        return true;
    });
}

void RequestQueue::handle_request(Instant now, HoldId id, SlotRequest request,
                                  std::size_t waiting_max, bool may_be_unreported) {
    if (std::erase(ended_early_, request.id) > 0) return actions_.add({id, Verdict::Rejected});
    std::size_t slots = 0;
    for (const auto& [name, each] : sites_) slots += each.slots.size();
    if (slots >= slots_max || (sites_.size() >= queued_sites_max && !sites_.contains(request.site)))
        return actions_.add({id, Verdict::Trial});
    Site& site = sites_[request.site];
    const bool may_wait = request.may_wait;
    site.waiting.push_back({id, std::move(request), now, may_be_unreported});
    release_due(now, site);
    const bool has_room = site.waiting.size() <= waiting_max;
    if (site.waiting.empty() || (has_room && may_wait)) return;
    site.waiting.pop_back();
    actions_.add({id, has_room ? Verdict::Busy : Verdict::Rejected});
}

void RequestQueue::handle_ended(Instant now, const SlotRequest& request, bool was_accepted) {
    const auto found = sites_.try_emplace(request.site).first;
    Site& site = found->second;
    const std::size_t waiting = site.waiting.size();
    reject_waiting(site, [&](const SlotRequest& each) { return each.id == request.id; });
    if (const auto ended = site.slots.extract(request.id); !ended) {
        if (site.waiting.size() == waiting) ended_early_.push_back(request.id);
        if (ended_early_.size() > ended_early_max) ended_early_.pop_front();
    } else if (was_accepted) {
        site.moved_at = now;
        const auto since = [](const auto& each) { return each.second.since; };
        for (std::size_t i = 0; i < ended.mapped().suspects && !site.slots.empty(); ++i) {
            const auto oldest = std::ranges::min_element(site.slots, {}, since);
            if (since(*oldest) < ended.mapped().since) site.slots.erase(oldest);
        }
    }
    release_due(now, site);
    if (site.slots.empty()) sites_.erase(found);
}

bool RequestQueue::handle_exit(Instant now, std::uint32_t worker) {
    std::size_t freed = 0;
    for (auto& [name, site] : sites_) {
        reject_waiting(site, [&](const SlotRequest& each) { return each.worker == worker; });
        freed += std::erase_if(site.slots,
                               [&](const auto& each) { return each.second.worker == worker; });
    }
    handle_deadline(now);
    return freed > 0;
}

void RequestQueue::shorten_longest_queue(std::size_t spared) {
    const auto longest = std::ranges::max_element(
        sites_, {}, [](const auto& each) { return each.second.waiting.size(); });
    if (longest == sites_.end() || longest->second.waiting.size() <= spared) return;
    actions_.add({longest->second.waiting.back().id, Verdict::Rejected});
    longest->second.waiting.pop_back();
}

std::vector<std::string> RequestQueue::sites_to_check(Instant now) const {
    std::vector<std::string> names;
    for (const auto& [name, site] : sites_) {
        if (site.check_at() <= now) names.push_back(name);
    }
    return names;
}

void RequestQueue::handle_connections(Instant now, const std::string& name,
                                      std::size_t connections) {
    const auto found = sites_.find(name);
    if (found == sites_.end() || found->second.waiting.empty()) return;
    Site& site = found->second;
    site.checked_at = now;
    std::size_t old = 0;
    for (const auto& [id, slot] : site.slots) {
        // A running trial has a connection, and will free the suspected slots.
        if (slot.suspects > 0 && connections > 0) return;
        if (slot.since + slot_check_interval <= now) ++old;
    }
    if (old > connections) release_first(now, site, old - connections);
}

void RequestQueue::handle_deadline(Instant now) {
    for (auto& [name, site] : sites_) release_due(now, site);
    std::erase_if(sites_, [](const auto& each) { return each.second.slots.empty(); });
}

void RequestQueue::release_first(Instant now, Site& site, std::size_t suspects) {
    const auto& [id, request, since, may_be_unreported] = site.waiting.front();
    site.slots.emplace(request.id, Slot{request.worker, now, may_be_unreported, suspects});
    if (may_be_unreported) site.expires_at = std::min(site.expires_at, now + unreported_slot_time);
    actions_.add({id, suspects > 0 ? Verdict::Trial : Verdict::Granted});
    site.waiting.pop_front();
}

void RequestQueue::release_due(Instant now, Site& site) {
    if (site.expires_at <= now) {
        site.expires_at = never;
        std::erase_if(site.slots, [&](const auto& each) {
            if (!each.second.may_be_unreported) return false;
            const Instant end = each.second.since + unreported_slot_time;
            if (end > now) site.expires_at = std::min(site.expires_at, end);
            return end <= now;
        });
    }
    while (!site.waiting.empty()) {
        const bool is_full = site.slots.size() >= site.waiting.front().request.limit;
        if (is_full && now < site.timeout_at()) break;
        if (!is_full || site.moved_at + queue_stall_timeout <= now) {
            release_first(now, site, is_full ? 1 : 0);
            continue;
        }
        actions_.add({site.waiting.front().id, Verdict::Rejected});
        site.waiting.pop_front();
    }
}

Instant RequestQueue::next_deadline() const {
    Instant next = never;
    for (const auto& [name, site] : sites_) {
        next = std::min({next, site.expires_at, site.timeout_at(), site.check_at()});
    }
    return next;
}

std::size_t RequestQueue::waiting() const {
    std::size_t count = 0;
    for (const auto& [name, site] : sites_) count += site.waiting.size();
    return count;
}

}  // namespace scrimp::service
