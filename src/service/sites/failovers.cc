#include "service/sites/failovers.h"

#include <algorithm>
#include <tuple>

#include "base/sorted.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/sites/site_caches.h"
#include "service/sites/site_memory.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// A StandbyCheck is repeated well within this time.
constexpr Duration standby_check_validity = std::chrono::seconds{3};

/// The part of a record that peers act on.
auto news_of(const FailoverRecord& record) {
    return std::tuple(record.switches, record.needs_standby, record.holds, record.agrees_at);
}

/// Starts or stops the clock of a condition.
void track_since(Instant now, bool holds, Instant& since) {
    since = holds ? std::min(since, now) : never;
}

/// The guarded places of each member and application port.
using GuardsByTarget = std::map<std::pair<std::string, std::uint16_t>, std::set<Application>>;

/// apply_changes() reads places with the same port as one backend's paths. Primaries that disagree
/// therefore get different ports, to which nothing connects.
std::vector<Application> with_distinct_ports(const GuardsByTarget& guards) {
    std::vector<Application> all;
    std::set<std::set<Application>> listed;
    std::set<std::uint16_t> used;
    for (const auto& [target, places] : guards) {
        if (!listed.insert(places).second) continue;
        std::uint16_t port = target.second;
        while (port == 0 || !used.insert(port).second) ++port;
        for (const Application& place : places) all.emplace_back(place).application_port = port;
    }
    sort_and_deduplicate(all);
    return all;
}

}  // namespace

Prospect prospect_of(const Condition& announced, const Observation& seen, bool is_confirmed,
                     bool heeds_outliers) {
    // A finding counts even while the panic threshold keeps the backend in rotation. A standby that
    // still responds shows that this balancer is not cut off.
    const bool is_found =
        seen.finding != nullptr && seen.finding->condition.state != Availability::Healthy;
    // An application that is starting has not opened its port yet.
    const bool is_silent = is_found && seen.finding->condition.reason != reason::refused;
    if (is_deploying(announced)) return is_silent ? Prospect::Lost : Prospect::Undecided;
    if (is_node_stopping(announced)) return is_found ? Prospect::Lost : Prospect::Restarting;
    if (announced.state == Availability::Initial) {
        return is_silent ? Prospect::Lost : Prospect::Starting;
    }
    if (announced.state == Availability::Healthy) {
        const bool is_outlier = heeds_outliers && seen.outlier != nullptr;
        return is_found || is_outlier ? Prospect::Lost : Prospect::Healthy;
    }
    // Only the balancer on its own machine knows the health of a local application.
    if (!is_found && (!is_confirmed || announced.reason == reason::local)) {
        return Prospect::Undecided;
    }
    return announced.state == Availability::Unhealthy ? Prospect::Failed : Prospect::Withdrawn;
}

/// The primaries or the standbys of one application.
struct Failovers::Group {
    std::vector<const Candidate*> all;

    [[nodiscard]] bool has(Prospect prospect) const {
        return std::ranges::count(all, prospect, &Candidate::prospect) > 0;
    }
    [[nodiscard]] bool can_serve() const {
        return has(Prospect::Healthy) || has(Prospect::Restarting);
    }
    [[nodiscard]] bool is_expected() const {
        return has(Prospect::Starting) || has(Prospect::Undecided);
    }
    [[nodiscard]] bool has_failure() const { return has(Prospect::Failed) || has(Prospect::Lost); }
    [[nodiscard]] bool has_cache() const {
        return std::ranges::any_of(
            all, [](const Candidate* each) { return is_cacheable(*each->application); });
    }
    [[nodiscard]] const Candidate* on(const std::string& member) const {
        const auto found = std::ranges::find_if(
            all, [&member](const Candidate* each) { return *each->member == member; });
        return found == all.end() ? nullptr : *found;
    }
    [[nodiscard]] bool shares_data() const {
        return std::ranges::any_of(all, [](const Candidate* each) {
            return each->application->options->shared_data.value_or(false);
        });
    }
    /// A static folder or a redirect stores nothing.
    [[nodiscard]] bool is_read_only() const {
        return !all.empty() && std::ranges::all_of(all, [](const Candidate* each) {
            const Options& options = *each->application->options;
            return is_static_folder(options) || !options.redirect_to.empty();
        });
    }
    /// The proxy reports the methods of HTTP requests, and the kernel the use of TCP ports.
    [[nodiscard]] bool is_observable() const {
        return std::ranges::all_of(all, [](const Candidate* each) {
            const Application& application = *each->application;
            return has_requests(application) && application.options->application_socket.empty() &&
                   !runs_php(*application.options);
        });
    }
    [[nodiscard]] std::set<Endpoint> endpoints() const {
        std::set<Endpoint> found;
        for (const Candidate* const each : all) found.insert(each->endpoint);
        return found;
    }
};

void Failovers::Entry::give_up_standby() {
    may_return = false;
    if (!record.is_on_standby()) return;
    ++record.switches;
    record.holds = (record.holds | 1U) + 1;
}

const Failovers::Entry* Failovers::find(const Application& application) const {
    if (entries_.empty()) return nullptr;
    const auto found = entries_.find(key_of(application));
    return found == entries_.end() ? nullptr : &found->second;
}

bool Failovers::has_passed(Instant now, Instant since, Duration wait) {
    if (since == never) return false;
    if (now >= since + wait) return true;
    next_change_ = std::min(next_change_, since + wait);
    return false;
}

void Failovers::restore(Instant now, const std::vector<FailoverRecord>& records) {
    for (const FailoverRecord& record : records) {
        Entry entry{record, now, now};
        // The proxy has kept running, and the record may come from a backup.
        if (record.is_on_standby()) entry.hold();
        entries_.try_emplace(key_of(record.place), std::move(entry));
    }
}

bool Failovers::handle_peer(Instant now, const std::string& balancer,
                            const std::vector<FailoverRecord>& records) {
    std::map<Key, PeerReport>& known = peers_[balancer];
    std::map<Key, PeerReport> reports;
    for (const FailoverRecord& record : records) {
        const Key key = key_of(record.place);
        const auto before = known.find(key);
        PeerReport report = before == known.end() ? PeerReport{} : before->second;
        report.switches = record.switches;
        report.holds = record.holds;
        report.agrees_at = record.agrees_at;
        report.standby_member = record.standby_member;
        track_since(now, record.needs_standby, report.needs_since);
        reports.emplace(key, report);
    }
    if (reports == known) return false;
    known = std::move(reports);
    return true;
}

void Failovers::update(Instant now, std::span<const Candidate> candidates, Duration failback_delay,
                       const MemberSince& member_since) {
    next_change_ = never;
    std::map<Key, Group> standbys;
    for (const Candidate& each : candidates) {
        if (!is_standby(*each.application)) continue;
        const Key key = key_of(*each.application);
        standbys[key].all.push_back(&each);
        if (!entries_.contains(key)) {
            entries_.emplace(key, Entry{{place_of(*each.application)}, now, now});
        }
    }
    std::map<Key, Group> primaries;
    for (const Candidate& each : candidates) {
        if (is_standby(*each.application) || !covers(*each.application)) continue;
        primaries[key_of(*each.application)].all.push_back(&each);
    }
    for (auto& [key, entry] : entries_) {
        FailoverRecord& record = entry.record;
        const auto before = news_of(record);
        const bool was_on_standby = record.is_on_standby();
        observe_data(entry, primaries[key], standbys[key]);
        observe(now, entry, primaries[key], standbys[key]);
        merge_holds(entry, primaries[key], standbys[key], member_since);
        follow_peers(now, entry, failback_delay, member_since);
        decide(now, entry, primaries[key], standbys[key], failback_delay);
        if (record.is_on_standby() && !was_on_standby) {
            entry.switched_at = now;
            entry.idle_until = Instant::min();
            entry.may_return = true;
        }
        if (record.is_on_standby() && !standbys[key].is_observable()) entry.hold();
        if (was_on_standby && !record.is_on_standby()) record.holds += record.holds % 2;
        if (before != news_of(record)) ++revision_;
    }
    prune(now, member_since);
}

void Failovers::observe_data(Entry& entry, const Group& primaries, const Group& standbys) {
    FailoverRecord& record = entry.record;
    // The operator has promoted the standby, so the primary has its data.
    const Candidate* const promoted = primaries.on(record.standby_member);
    if (promoted != nullptr && standbys.on(record.standby_member) == nullptr &&
        (entry.standby_endpoints.empty() || entry.standby_endpoints.contains(promoted->endpoint)))
        entry.give_up_standby();
    const bool is_incomplete = primaries.all.empty() || standbys.all.empty();
    record.is_shared = primaries.shares_data() || standbys.shares_data() ||
                       standbys.is_read_only() || (record.is_shared && is_incomplete);
    entry.primary_endpoints = primaries.endpoints();
    if (!standbys.all.empty()) entry.standby_endpoints = standbys.endpoints();
}

void Failovers::observe(Instant now, Entry& entry, const Group& primaries, const Group& standbys) {
    FailoverRecord& record = entry.record;
    entry.has_primary = !primaries.all.empty();
    entry.has_standby = !standbys.all.empty();
    track_since(now, primaries.can_serve(), entry.primary_healthy_since);
    track_since(now, primaries.has(Prospect::Starting), entry.primary_starting_since);
    track_since(now, standbys.can_serve(), entry.standby_healthy_since);
    track_since(now,
                standbys.has(Prospect::Starting) ||
                    (!entry.has_standby && incomplete_.contains(record.standby_member)),
                entry.standby_unknown_since);
    if (entry.has_standby) {
        entry.standby_seen_at = now;
        record.place = place_of(*standbys.all.front()->application);
        if (standbys.on(record.standby_member) == nullptr)
            record.standby_member = *standbys.all.front()->member;
    }
    if (!entry.has_primary) return;
    entry.device_expected_until = Instant::min();
    GuardsByTarget guards;
    for (const Candidate* const each : primaries.all) {
        if (each->is_device && each->prospect == Prospect::Restarting) {
            entry.device_expected_until = now + primary_start_longest;
        }
        // No later change would replace a value that was merged with an outdated one.
        const Options& options =
            each->unmerged != nullptr ? *each->unmerged : *each->application->options;
        if (!has_guard(options)) continue;
        guards[{*each->member, each->application->application_port}].insert(
            place_with(*each->application, place_options(options)));
        record.primary_member = *each->member;
    }
    record.guards = with_distinct_ports(guards);
}

bool Failovers::needs_standby(Instant now, const Entry& entry, const Group& primaries) {
    if (entry.standby_healthy_since == never) return false;
    if (primaries.can_serve() || primaries.has(Prospect::Undecided)) return false;
    if (primaries.has(Prospect::Starting) &&
        !has_passed(now, entry.primary_starting_since, primary_start_longest)) {
        return false;
    }
    if (!has_passed(now, entry.device_expected_until, Duration::zero())) return false;
    // What a primary announces does not depend on this balancer's network.
    const bool is_announced = primaries.has(Prospect::Failed) ||
                              primaries.has(Prospect::Withdrawn) ||
                              primaries.has(Prospect::Starting);
    return is_announced ? has_passed(now, entry.created_at, failover_news_delay)
                        : has_passed(now, entry.standby_healthy_since, standby_settle);
}

void Failovers::merge_holds(Entry& entry, const Group& primaries, const Group& standbys,
                            const MemberSince& member_since) const {
    FailoverRecord& record = entry.record;
    for (const auto& [balancer, reports] : peers_) {
        const auto found = reports.find(key_of(record.place));
        if (found == reports.end()) continue;
        const PeerReport& report = found->second;
        // The proxy of a balancer keeps running without its node.
        if (!member_since(balancer) && record.is_on_standby()) entry.hold();
        const bool is_promoted = primaries.on(report.standby_member) != nullptr &&
                                 standbys.on(report.standby_member) == nullptr;
        if (report.holds <= record.holds || (is_promoted && report.holds % 2 == 1)) continue;
        // A higher count from an earlier failover does not end the hold of the present one.
        const bool stays_held = record.is_held() && report.switches % 2 == 1;
        record.holds = report.holds;
        if (stays_held) entry.hold();
        if (report.switches % 2 == 0) entry.may_return = false;
    }
}

void Failovers::follow_peers(Instant now, Entry& entry, Duration failback_delay,
                             const MemberSince& member_since) {
    FailoverRecord& record = entry.record;
    entry.needed_by.clear();
    record.agrees_at = 0;
    for (const auto& [balancer, reports] : peers_) {
        const auto found = reports.find(key_of(record.place));
        const std::optional<Instant> joined_at = member_since(balancer);
        if (found == reports.end() || !joined_at) continue;
        const PeerReport& report = found->second;
        if (report.needs_since != never) {
            // A balancer that was cut off from the cluster needs time to find the primary again.
            if (!has_passed(now, report.needs_since, failover_news_delay) ||
                !has_passed(now, *joined_at, standby_settle)) {
                continue;
            }
            entry.needed_by = printable(balancer);
            entry.primary_healthy_since = never;
        }
        const bool is_peer_on_standby = report.switches % 2 == 1;
        if (report.switches <= record.switches || (record.is_held() && !is_peer_on_standby))
            continue;
        if (is_peer_on_standby && !record.is_on_standby() && !record.is_held() &&
            !record.is_shared && has_passed(now, entry.primary_healthy_since, failback_delay)) {
            record.agrees_at = report.switches;  // The failover has passed this balancer by.
        } else {
            record.switches = report.switches;
        }
    }
}

bool Failovers::is_failback_due(Instant now, Entry& entry, const Group& primaries,
                                const Group& standbys, Duration failback_delay) {
    if (!primaries.can_serve()) {
        // If no backend is healthy, `on-all-unhealthy` applies to the primaries. A cached site
        // stays with its standbys, because a failing primary's responses would replace their
        // copies.
        return !standbys.can_serve() && !standbys.is_expected() &&
               (primaries.is_expected() || (primaries.has_failure() && !primaries.has_cache()));
    }
    // A deployment of the standby is not a failure: its requests wait, like those of a primary.
    // Nor is a standby down whose first check is running, or whose announcement is on its way.
    const bool is_unknown = entry.standby_unknown_since != never &&
                            !has_passed(now, entry.standby_unknown_since, primary_start_longest);
    const bool has_standby =
        standbys.can_serve() || standbys.has(Prospect::Undecided) || is_unknown;
    if (entry.is_planned || !has_standby) return true;
    if (!has_passed(now, entry.primary_healthy_since, failback_delay)) {
        entry.failback_at = entry.primary_healthy_since + failback_delay;
        return false;
    }
    return std::ranges::any_of(primaries.all, [](const Candidate* each) {
        return each->prospect == Prospect::Healthy && !each->is_damped;
    });
}

bool Failovers::fails_back(Instant now, Entry& entry, const Group& primaries, const Group& standbys,
                           Duration failback_delay) {
    FailoverRecord& record = entry.record;
    bool is_due = is_failback_due(now, entry, primaries, standbys, failback_delay);
    if (record.is_shared) return is_due;
    bool all_agree = true;
    for (const auto& [balancer, reports] : peers_) {
        const auto found = reports.find(key_of(record.place));
        if (found == reports.end()) continue;
        const bool agrees = found->second.agrees_at == record.switches;
        all_agree = all_agree && agrees;
        is_due = is_due || (agrees && primaries.can_serve());
    }
    // A request may have begun since the last check, so only a later one proves the standby idle.
    if (entry.failback_due_since == never) entry.idle_until = Instant::min();
    track_since(now, is_due, entry.failback_due_since);
    entry.is_overdue = has_passed(now, entry.failback_due_since, failback_overdue);
    if (!is_due || now >= entry.idle_until) return false;
    record.agrees_at = record.switches;
    return all_agree;
}

void Failovers::decide(Instant now, Entry& entry, const Group& primaries, const Group& standbys,
                       Duration failback_delay) {
    FailoverRecord& record = entry.record;
    record.needs_standby = needs_standby(now, entry, primaries);
    entry.failback_at = never;
    if (primaries.has(Prospect::Withdrawn)) entry.is_planned = true;
    if (primaries.has_failure()) entry.is_planned = false;
    entry.can_use_primary = primaries.can_serve() && entry.needed_by.empty();
    const bool must_stay = record.needs_standby || !entry.needed_by.empty() || record.is_held();
    const bool uses_standby =
        must_stay ||
        (record.is_on_standby() && !fails_back(now, entry, primaries, standbys, failback_delay));
    if (must_stay || !uses_standby || record.is_shared) {
        entry.failback_due_since = never;
        entry.is_overdue = false;
    }
    if (uses_standby != record.is_on_standby()) ++record.switches;
    if (!uses_standby) entry.is_planned = false;
    entry.has_healthy_backend = (uses_standby ? standbys : primaries).has(Prospect::Healthy);
}

void Failovers::prune(Instant now, const MemberSince& member_since) {
    std::erase_if(peers_, [&](const auto& each) { return !member_since(each.first); });
    const bool is_full = entries_.size() > failover_records_max;
    revision_ += std::erase_if(entries_, [&](const auto& each) {
        const Entry& entry = each.second;
        if (entry.has_standby || incomplete_.contains(entry.record.standby_member)) return false;
        if (entry.record.is_held()) return is_full;
        // The member has given up the role, unless it has only just rejoined.
        const std::optional<Instant> joined_at = member_since(entry.record.standby_member);
        return is_full || (joined_at && has_passed(now, *joined_at, failover_news_delay)) ||
               has_passed(now, entry.standby_seen_at, std::chrono::seconds{site_keep_seconds});
    });
}

bool Failovers::handle_write(const InstanceKey& instance) {
    bool has_changed = false;
    for (auto& [key, entry] : entries_) {
        const FailoverRecord& record = entry.record;
        const bool is_to_standby = entry.standby_endpoints.contains(instance.second);
        if (!is_to_standby && !entry.primary_endpoints.contains(instance.second)) continue;
        if (key.first.folded() != instance.first || record.holds % 2 == 1) continue;
        if (is_to_standby && (record.is_on_standby() || (entry.may_return && !record.is_shared))) {
            entry.hold();
            has_changed = true;
        } else if (!record.is_on_standby()) {
            entry.may_return = false;
        }
    }
    revision_ += has_changed ? 1 : 0;
    return has_changed;
}

bool Failovers::handle_check(Instant now, const StandbyCheck& check) {
    bool has_changed = false;
    for (auto& [key, entry] : entries_) {
        if (!entry.record.is_on_standby() || entry.record.holds % 2 == 1) continue;
        if (check.complete_since > entry.switched_at) {
            entry.hold();
            ++revision_;
            has_changed = true;
        }
        const bool is_idle = std::ranges::includes(check.idle, entry.standby_endpoints);
        if (entry.failback_due_since != never && is_idle != (now < entry.idle_until))
            has_changed = true;
        entry.idle_until = is_idle ? now + standby_check_validity : Instant::min();
    }
    return has_changed;
}

Result<std::size_t> Failovers::fail_back(
    const std::function<bool(const FailoverRecord&)>& matches) {
    std::vector<Entry*> found;
    for (auto& [key, entry] : entries_) {
        if (!matches(entry.record)) continue;
        if (entry.record.is_on_standby() && !entry.can_use_primary) {
            return fail(entry.needed_by.empty() ? "no primary is healthy and in service"
                                                : entry.needed_by + " cannot use the primary");
        }
        found.push_back(&entry);
    }
    for (Entry* const entry : found) entry->give_up_standby();
    revision_ += found.size();
    return found.size();
}

bool Failovers::release(const std::function<bool(const FailoverRecord&)>& matches) {
    bool has_changed = std::erase_if(entries_, [&](const auto& each) {
                           return !each.second.has_standby && matches(each.second.record);
                       }) > 0;
    for (auto& [key, entry] : entries_) {
        if (entry.has_primary || entry.record.guards.empty() || !matches(entry.record)) continue;
        entry.record.guards.clear();
        has_changed = true;
    }
    return has_changed;
}

void Failovers::forget_standby(const std::string& member) {
    std::erase_if(entries_, [&member](const auto& each) {
        return !each.second.has_standby && each.second.record.standby_member == member;
    });
}

void Failovers::adjust(const Application& application, Fitness& fitness) const {
    const Entry* const entry = find(application);
    if (entry == nullptr) return;
    fitness.is_reserve = is_standby(application) != entry->record.is_on_standby();
    if (fitness.is_restarting && !entry->has_healthy_backend) fitness.state = Availability::Healthy;
}

void Failovers::describe(UpstreamStatus& status) const {
    const Entry* const entry = find(*status.application);
    if (entry == nullptr) return;
    const bool is_a_standby = is_standby(*status.application);
    status.is_reserve = is_a_standby != entry->record.is_on_standby();
    if (!entry->has_standby) status.missing_standby = printable(entry->record.standby_member);
    status.awaits_failback = entry->record.is_held() || entry->is_overdue;
    if (status.in_rotation && is_node_stopping(status.condition)) {
        status.note = "kept while its node restarts, because the site has a standby";
    } else if (is_a_standby && status.in_rotation) {
        status.note = "standby, in use";
    } else if (!status.is_reserve) {
        return;
    } else if (is_a_standby) {
        status.note = "standby, in reserve";
        status.until = never;
    } else if (status.condition.state == Availability::Healthy && !entry->needed_by.empty()) {
        status.note = "replaced by the standby, because " + entry->needed_by + " cannot use it";
        status.until = never;
    } else if (status.awaits_failback) {
        status.note = "replaced by the standby, which may have newer data";
        status.until = never;
    } else {
        status.note = "replaced by the standby";
        if (status.condition.state == Availability::Healthy && entry->failback_at != never &&
            (status.until == never || status.until < entry->failback_at))
            status.until = entry->failback_at;
    }
}

std::vector<const FailoverRecord*> Failovers::without_primary() const {
    std::vector<const FailoverRecord*> found;
    for (const auto& [key, entry] : entries_) {
        if (entry.has_standby && !entry.has_primary) found.push_back(&entry.record);
    }
    return found;
}

std::vector<FailoverRecord> Failovers::records() const {
    std::vector<FailoverRecord> all;
    all.reserve(entries_.size());
    for (const auto& [key, entry] : entries_) all.push_back(entry.record);
    return all;
}

std::set<Endpoint> Failovers::unproven_standbys() const {
    std::set<Endpoint> all;
    for (const auto& [key, entry] : entries_) {
        if (entry.record.is_on_standby() && !entry.record.is_held() && !entry.record.is_shared)
            all.insert(entry.standby_endpoints.begin(), entry.standby_endpoints.end());
    }
    return all;
}

}  // namespace scrimp::service
