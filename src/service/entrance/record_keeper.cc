#include "service/entrance/record_keeper.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/backoff.h"

namespace scrimp::service {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr Backoff provider_retries{seconds{2}, minutes{1}};
constexpr Backoff split_pauses{minutes{10}, std::chrono::hours{24}};
/// Providers limit their requests, and news may come in crowds.
constexpr Duration request_pause_least = seconds{2};
constexpr std::int64_t retry_after_seconds_max = 3600;
/// A restart of the proxy is no reason to leave the set.
constexpr Duration proxy_down_longest = seconds{10};
/// From the provider's answer to the end of the last probe, which may have to wait for another.
constexpr Duration read_counts_for = 3 * entrance_probe_longest;
/// After the network returns, the provider may respond before other balancers do. For example, a
/// pending ARP request fails every connection that waits for it.
constexpr Duration reconnection_period = 2 * entrance_probe_longest;
/// A planned stop waits this long for a provider that fails.
constexpr Duration hand_over_retries = seconds{30};
/// Until a provider's own servers have a change.
constexpr Duration publishing_delay = seconds{5};
/// A name does not need more, and each is probed.
constexpr std::size_t listed_addresses_max = 64;

bool is_ipv6(const std::string& address) {
    return address.find(':') != std::string::npos;
}

}  // namespace

void RecordKeeper::handle_facts(Instant now, const BalancerFacts& facts) {
    const BalancerFacts before = std::exchange(facts_, facts);
    proxy_down_since_ = facts.is_proxy_up ? never : std::min(proxy_down_since_, now);
    cut_off_since_ = facts.is_cut_off ? std::min(cut_off_since_, now) : never;
    if (before.clusters != facts.clusters) list_addresses(now);
    for (auto& [address, listed] : listed_) {
        for (const auto& [text, mark] : listed.marks) {
            if (facts.living.contains(mark.balancer) && !before.living.contains(mark.balancer)) {
                listed.spared_until = Instant::min();
            }
        }
    }
    before.living == facts.living ? handle_deadline(now) : handle_news(now);
}

void RecordKeeper::handle_news(Instant now) {
    read_at_ = std::min(read_at_, std::max(now, asked_at_ + request_pause_least));
    handle_deadline(now);
}

void RecordKeeper::handle_result(Instant now, const RecordsResult& result) {
    const Plan plan = std::exchange(open_, std::nullopt).value();
    answered_at_ = now;
    const bool has_failed = !is_current_ && !failure_.empty();
    is_current_ = result.fate != RecordsFate::Failed && result.sets.size() == sets_.size();
    if (is_current_) {
        if (has_failed) reconnected_at_ = now;
        has_condition_ = result.has_condition;
        const bool is_futile = !plan.changes.empty() && result.sets == sets_;
        if (is_futile) paused_until_ = now + provider_retries.longest;
        sets_ = result.sets;
        list_addresses(now);
        if (result.fate == RecordsFate::Done && !is_futile && !plan.notice.empty()) {
            actions_.add(EntranceNotice{kept_.name + ": " + plan.notice});
        }
    } else {
        failure_ = result.reason;
        retry_pause_ = provider_retries.after(retry_pause_);
        paused_until_ = now + seconds{std::min(result.retry_seconds, retry_after_seconds_max)};
        read_at_ = std::min(read_at_, now + retry_pause_);
    }
    handle_deadline(now);
}

void RecordKeeper::list_addresses(Instant now) {
    const auto add = [this](const std::string& address) -> Listed* {
        const bool fits = listed_.size() < listed_addresses_max || listed_.contains(address) ||
                          facts_.addresses.contains(address);
        return fits ? &listed_[address] : nullptr;
    };
    for (auto& [address, listed] : listed_) listed.marks.clear();
    for (const std::string& text : sets_.back().values) {
        const auto mark = parse_mark(text);
        if (!mark || std::ranges::count(facts_.clusters, mark->cluster) == 0) continue;
        if (Listed* const listed = add(mark->address)) listed->marks.emplace(text, *mark);
    }
    for (const RecordSet& set : {sets_[0], sets_[1]}) std::ranges::for_each(set.values, add);
    for (auto& [address, listed] : listed_) {
        const bool has_record = set_of(address).values.contains(address);
        if (std::exchange(listed.has_record, has_record) == has_record) continue;
        if (has_record) {
            listed.probes.hurry(now);
            continue;
        }
        if (facts_.addresses.contains(address)) {
            reconnected_at_ = now;
            cached_until_ = now + seconds{set_of(address).ttl} + publishing_delay;
        }
        listed.spared_for = split_pauses.after(listed.spared_for);
        listed.spared_until = now + listed.spared_for;
    }
    std::erase_if(listed_, [](const auto& each) {
        const Listed& listed = each.second;
        return !listed.has_record && listed.marks.empty() && listed.probes.due() != never;
    });
}

void RecordKeeper::handle_probed(Instant now, const std::string& address, bool has_answer) {
    Listed& listed = listed_.at(address);
    const bool recovers = has_answer && listed.probes.answers() == false;
    const bool is_watched = listed.has_record && !listed.marks.empty() && !is_own(address, listed);
    const Duration period = has_answer ? entrance_probe_period : entrance_probe_longest;
    listed.probes.end(has_answer, is_watched ? period : minutes{1});
    if (has_answer && listed.has_record) {
        listed.spared_for = {};
        listed.spared_until = Instant::min();
    }
    // The fault may have been ours, and then our own record may be gone.
    recovers ? handle_news(now) : handle_deadline(now);
}

void RecordKeeper::hand_over(Instant now) {
    leaving_since_ = now;
    is_current_ = false;
    read_at_ = now;
    handle_deadline(now);
}

void RecordKeeper::handle_deadline(Instant now) {
    for (auto& [address, listed] : listed_) {
        if (is_probed(address) && listed.probes.begin(now)) actions_.add(ProbeAddress{address});
    }
    if (!open_ && now >= paused_until_) {
        std::optional<Plan> plan;
        if (now >= read_at_) plan = Plan{};
        if (!plan && is_current_) plan = own_change(now);
        if (!plan && is_current_) plan = others_change(now);
        if (!plan && is_current_) {
            failure_.clear();
            retry_pause_ = {};
        }
        if (plan && !plan->awaits_probe) ask(now, *std::move(plan));
    }
    if (leaving_since_ != never && !is_handed_over_) follow_hand_over(now);
}

void RecordKeeper::ask(Instant now, Plan plan) {
    asked_at_ = now;
    read_at_ = now + kept_.read_period;
    RecordsRequest request{.changes = plan.changes};
    for (const RecordSet& set : sets_) request.reads.push_back({set.name, set.type});
    actions_.add(std::move(request));
    open_ = std::move(plan);
}

void RecordKeeper::follow_hand_over(Instant now) {
    const auto is_undecided = [this](const std::string& own) { return !another_serves(own); };
    // Removing our record needs our address, which is not known just after a start.
    const bool awaits_address = facts_.addresses.empty() && has_own_record();
    const bool is_busy = open_ || !is_current_ || now < paused_until_ || awaits_address ||
                         std::ranges::any_of(facts_.addresses, is_undecided);
    const Instant tried_until = leaving_since_ + (is_busy ? hand_over_retries : Duration::zero());
    handed_over_at_ =
        std::min(std::max(tried_until, cached_until_), leaving_since_ + hand_over_longest);
    if (now < handed_over_at_) return;
    is_handed_over_ = true;
    handed_over_at_ = never;
    actions_.add(HandedOver{});
}

std::optional<RecordKeeper::Plan> RecordKeeper::own_change(Instant now) const {
    for (const std::string& address : facts_.addresses) {
        if (!why_absent(address).empty()) continue;
        if (auto plan = addition(address)) return plan;
    }
    const bool is_down =
        proxy_down_since_ != never && now >= proxy_down_since_ + proxy_down_longest;
    for (const auto& [address, listed] : listed_) {
        if (!is_own(address, listed) || facts_.addresses.empty()) continue;
        std::string why;
        if (const Instant due = cut_off_removal_at(address); listed.has_record && now >= due) {
            if (asked_at_ < due) return Plan{};  // Another balancer may have left before us.
            why = "this balancer reaches no backend";
        }
        if (is_down) why = "this balancer's proxy does not answer";
        if (leaving_since_ != never) why = "this balancer stops";
        if (!facts_.addresses.contains(address)) why = "this balancer's address has changed";
        if (why.empty() || (!listed.has_record && now < listed.spared_until)) continue;
        if (auto plan = removal(address, why)) return plan;
    }
    return std::nullopt;
}

/// The mark comes first, so that no record of ours is ever without one.
std::optional<RecordKeeper::Plan> RecordKeeper::addition(const std::string& address) const {
    const std::string own = Mark{facts_.clusters.front(), kept_.self, address}.text();
    RecordChange marks{.name = sets_.back().name, .type = "TXT", .ttl = kept_.ttl};
    if (!sets_.back().values.contains(own)) marks.add.insert(own);
    if (const auto listed = listed_.find(address); listed != listed_.end()) {
        for (const auto& [text, mark] : listed->second.marks) {
            if (text != own && !facts_.living.contains(mark.balancer)) marks.remove.insert(text);
        }
    }
    Plan plan;
    if (!marks.add.empty() || !marks.remove.empty()) plan.changes.push_back(std::move(marks));
    if (const RecordSet& set = set_of(address); !set.values.contains(address)) {
        plan.changes.push_back({set.name, set.type, {address}, {}, kept_.ttl});
        plan.notice = "added " + address + ", the address of this balancer";
    }
    return plan.changes.empty() ? std::nullopt : std::optional(std::move(plan));
}

/// Nothing if no serving address would be left. The marks go in a later removal, when the address
/// has been spared once more: somebody may be adding the record again just now.
std::optional<RecordKeeper::Plan> RecordKeeper::removal(const std::string& address,
                                                        const std::string& why) const {
    const Listed& listed = listed_.at(address);
    if (listed.has_record) {
        if (another_serves(address) != true) return std::nullopt;
        const RecordSet& set = set_of(address);
        return Plan{{{set.name, set.type, {}, {address}, kept_.ttl, set.values}},
                    "removed " + address + ": " + why};
    }
    if (listed.marks.empty()) return std::nullopt;
    RecordChange marks{sets_.back().name, "TXT"};
    for (const auto& [text, mark] : listed.marks) marks.remove.insert(text);
    return Plan{{std::move(marks)}};
}

std::optional<RecordKeeper::Plan> RecordKeeper::others_change(Instant now) {
    for (auto& [address, listed] : listed_) {
        const Instant due = last_chance(address, listed);
        if (now < due) continue;
        auto plan = removal(address, "its balancer does not answer");
        if (!plan) continue;
        if (asked_at_ < due || now > answered_at_ + read_counts_for) return Plan{};
        plan->awaits_probe = !listed.probes.has_failed_after(answered_at_);
        if (plan->awaits_probe) listed.probes.hurry(now);
        return plan;
    }
    return std::nullopt;
}

Instant RecordKeeper::last_chance(const std::string& address, const Listed& listed) const {
    if (listed.marks.empty() || is_own(address, listed) || !is_probed(address)) return never;
    const bool is_alive = std::ranges::any_of(listed.marks, [this](const auto& each) {
        return facts_.living.contains(each.second.balancer);
    });
    const Instant chance =
        std::max(listed.probes.last_chance(is_alive), reconnected_at_ + reconnection_period);
    if (chance == never || has_condition_) return std::max(chance, listed.spared_until);
    // Without a condition the order of the addresses decides, and only those in the set act.
    const RecordValues& values = set_of(address).values;
    const auto own = std::ranges::find_first_of(values, facts_.addresses);
    if (own == values.end()) return never;
    return std::max(chance, listed.spared_until) +
           entrance_turn * std::distance(values.begin(), own);
}

/// All balancers may be cut off at once. Without a condition they take turns, so that one stays.
Instant RecordKeeper::cut_off_removal_at(const std::string& address) const {
    if (cut_off_since_ == never || has_condition_) return cut_off_since_;
    const RecordValues& values = set_of(address).values;
    return cut_off_since_ + entrance_turn * std::distance(values.begin(), values.find(address));
}

/// Empty if our address belongs into its set.
std::string RecordKeeper::why_absent(const std::string& address) const {
    const RecordValues& values = set_of(address).values;
    if (!facts_.is_proxy_up) return "its proxy does not answer";
    // Two that stop at once may have removed both records, if the provider has no condition.
    if (leaving_since_ != never && !values.empty()) return "it stops";
    if (facts_.is_cut_off && another_serves(address) != false) return "it reaches no backend";
    const bool is_welcome = has_own_record() || another_serves(address) == false;
    return is_welcome ? "" : facts_.lack;
}

/// Also an earlier address of ours, unless a living balancer has it now.
bool RecordKeeper::is_own(const std::string& address, const Listed& listed) const {
    bool is_ours = false;
    for (const auto& [text, mark] : listed.marks) {
        if (facts_.living.contains(mark.balancer)) return facts_.addresses.contains(address);
        is_ours = is_ours || mark.balancer == kept_.self;
    }
    return is_ours || facts_.addresses.contains(address);
}

/// A balancer without an address of a family may have no route for it.
bool RecordKeeper::is_probed(const std::string& address) const {
    return std::ranges::count(facts_.addresses, is_ipv6(address), is_ipv6) > 0;
}

/// Whether another address of its set serves; nothing while that is not known.
std::optional<bool> RecordKeeper::another_serves(const std::string& address) const {
    std::optional<bool> serves = false;
    for (const auto& [other, listed] : listed_) {
        if (other == address || !listed.has_record || is_ipv6(other) != is_ipv6(address)) continue;
        if (facts_.addresses.contains(other)) {
            if (facts_.is_proxy_up && leaving_since_ == never) return true;
        } else if (!is_own(other, listed)) {
            if (listed.probes.answers() == true) return true;
            if (!listed.probes.answers()) serves.reset();
        }
    }
    return serves;
}

const RecordSet& RecordKeeper::set_of(const std::string& address) const {
    return sets_[is_ipv6(address) ? 1 : 0];
}

bool RecordKeeper::has_own_record() const {
    return std::ranges::any_of(listed_, [this](const auto& each) {
        return each.second.has_record && is_own(each.first, each.second);
    });
}

Instant RecordKeeper::next_deadline() const {
    Instant first = open_ ? never : std::max(read_at_, paused_until_);
    for (const auto& [address, listed] : listed_) {
        if (is_probed(address)) first = std::min(first, listed.probes.due());
    }
    return std::min(first, handed_over_at_);
}

KeptRecords RecordKeeper::view() const {
    KeptRecords view{.ttl = std::max(sets_[0].ttl, sets_[1].ttl),
                     .failure = failure_,
                     .next_try = std::max(read_at_, paused_until_)};
    for (const auto& [address, listed] : listed_) {
        if (!listed.has_record) continue;
        std::string owner = listed.marks.empty() ? "" : listed.marks.begin()->second.balancer;
        if (is_own(address, listed)) owner = kept_.self;
        view.addresses.push_back({address, std::move(owner), listed.probes.answers()});
    }
    for (const std::string& address : facts_.addresses) {
        if (!set_of(address).values.contains(address)) view.absence = why_absent(address);
    }
    return view;
}

}  // namespace scrimp::service
