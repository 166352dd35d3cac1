#include "service/routing/request_queue.h"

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
    site.waiting.push_back({id, std::move(request), now + queue_timeout, may_be_unreported});
    release_due(now, site);
    if (site.waiting.size() <= waiting_max) return;
    site.waiting.pop_back();
    actions_.add({id, Verdict::Rejected});
}

void RequestQueue::handle_ended(Instant now, const SlotRequest& request, bool was_accepted) {
    const auto found = sites_.try_emplace(request.site).first;
    Site& site = found->second;
    const std::size_t waiting = site.waiting.size();
    reject_waiting(site, [&](const SlotRequest& each) { return each.id == request.id; });
    if (const auto ended = site.slots.extract(request.id); !ended) {
        if (site.waiting.size() == waiting) ended_early_.push_back(request.id);
        if (ended_early_.size() > ended_early_max) ended_early_.pop_front();
    } else if (ended.mapped().is_trial && was_accepted) {
        const Instant arrival = ended.mapped().since - queue_timeout;
        std::erase_if(site.slots, [&](const auto& each) { return each.second.since <= arrival; });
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

void RequestQueue::handle_deadline(Instant now) {
    for (auto& [name, site] : sites_) release_due(now, site);
    std::erase_if(sites_, [](const auto& each) { return each.second.slots.empty(); });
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
    for (; !site.waiting.empty(); site.waiting.pop_front()) {
        const auto& [id, request, until, may_be_unreported] = site.waiting.front();
        const bool is_full = site.slots.size() >= request.limit;
        if (is_full && now < until) break;
        const auto is_old = [arrival = until - queue_timeout](const auto& each) {
            return each.second.since <= arrival;
        };
        if (is_full && std::ranges::none_of(site.slots, is_old)) {
            actions_.add({id, Verdict::Rejected});
            continue;
        }
        site.slots.emplace(request.id, Slot{request.worker, now, may_be_unreported, is_full});
        if (may_be_unreported)
            site.expires_at = std::min(site.expires_at, now + unreported_slot_time);
        actions_.add({id, is_full ? Verdict::Trial : Verdict::Granted});
    }
}

Instant RequestQueue::next_deadline() const {
    Instant next = never;
    for (const auto& [name, site] : sites_) {
        next = std::min(next, site.expires_at);
        if (!site.waiting.empty()) next = std::min(next, site.waiting.front().until);
    }
    return next;
}

std::size_t RequestQueue::waiting() const {
    std::size_t count = 0;
    for (const auto& [name, site] : sites_) count += site.waiting.size();
    return count;
}

}  // namespace scrimp::service
