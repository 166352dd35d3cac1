#include "admin/reach/visit_watch.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/backoff.h"
#include "problems/site_kinds.h"
#include "service/health/visitor_request.h"
#include "service/tunnel/addresses.h"

namespace scrimp::admin {
namespace {

using service::Availability;
using service::VisitFinding;

constexpr int visit_burst = 20;
/// Hung applications hold their visits for a minute, so many can be open at once.
constexpr std::size_t running_visits_max = 64;
/// A single failed visit may have met a restart.
constexpr int visit_failures_min = 2;
/// Just after a start, a backend cannot be asked yet whether it may be visited.
constexpr int visit_misses_max = 5;
constexpr Duration visit_retry_pause = std::chrono::seconds{2};
constexpr Duration visit_page_lifetime = 2 * urgent_visit_interval;
constexpr Duration evidence_interval = std::chrono::seconds{1};
constexpr double remembered_responses = 8;
/// If so many recent responses are mostly not pages, the backend is visited.
constexpr double suspicious_responses = 3;
/// A new client error is intended if visitors get so many pages in spite of it.
constexpr std::uint64_t accepting_pages = 5;
/// A visit is overdue after this time plus a multiple of the time that the previous one took.
constexpr Duration overdue_margin = std::chrono::seconds{5};
constexpr int overdue_factor = 3;
/// A cached site is visited more often while it has visitors, who wait until a hang is found.
constexpr Duration cached_visit_interval = std::chrono::seconds{15};
constexpr Duration recent_visitor = std::chrono::minutes{5};
/// A target without a response may only have been starting, so its visits never end completely.
constexpr Backoff silent_backoff{visit_interval, std::chrono::hours{1}};

std::string refusal_key(const service::InstanceKey& instance) {
    return fmt::format("refusal {} {}", instance.first, instance.second.text());
}

/// The baseline has this key if visitors were served while the target ignored GET.
std::string websocket_key(const service::InstanceKey& instance) {
    return fmt::format("websocket {} {}", instance.first, instance.second.text());
}

/// The first key is that of the site, and the second that of its targets with this port.
std::array<std::string, 2> page_keys(const VisitResult& result, std::uint16_t port) {
    std::string key = fmt::format("{} {}", result.is_front_page ? "page" : "target", result.url);
    return {key, fmt::format("{} {}", key, port)};
}

std::optional<int> stored_status(const Baseline& baseline, const std::string& key) {
    const std::string* const status = baseline.find(key);
    return status == nullptr ? std::nullopt : ascii::parse_integer<int>(*status);
}

service::InstanceKey instance_of(const service::UpstreamStatus& status) {
    return {status.application->name.folded(), status.endpoint};
}

bool is_visitable(const service::UpstreamStatus& status) {
    return status.in_rotation && !is_planned_state(status.condition.state) &&
           status.condition.state != Availability::Initial;
}

/// Returns true if the backend's health checks or the balancer's probes time out.
bool keeps_timing_out(const service::Condition& condition) {
    return condition.reason.starts_with(service::reason::timeout);
}

/// In a rush, checks time out while visitors are served. Any other change may be a crash.
bool keeps_visitors(const service::Condition& condition) {
    return condition.state == Availability::Unhealthy && keeps_timing_out(condition);
}

/// `before` is the site's last good status, and `before_on_port` that of the same port. Another
/// port may have another kind of application, for which 404 is normal.
bool is_worse_status(int status, std::optional<int> before, std::optional<int> before_on_port) {
    if (!before || *before >= 500) return false;
    if (status >= 500) return true;
    if (status == 400 || status == 421) return status != *before;
    return (status == 403 || status == 404 || status == 410) && before_on_port.value_or(400) < 400;
}

Problem status_problem(const std::string& application, const std::string& source,
                       const VisitResult& result) {
    const std::string cause =
        fmt::format("Visitors of {} get status {} from {}.", result.url, result.status, source);
    if (result.status >= 500)
        return {&problems::app_errors, application, cause, "Check the application's log."};
    if (service::is_refusal(result.status)) {
        return {&problems::page_broken, application, cause + " The page worked before.",
                fmt::format("Check the application's log. The balancer has stopped its visits, so "
                            "run `scrimplb explain {}` on it to test the page again.",
                            application)};
    }
    return {&problems::page_broken, application, cause + " The page worked before.",
            result.status == 400 || result.status == 421
                ? "Check that the application accepts this domain and trusts the balancer's "
                  "address, as in Django's ALLOWED_HOSTS or Home Assistant's trusted_proxies."
                : "Check the application's log, and what its last update changed."};
}

}  // namespace

Instant VisitWatch::Queue::next_at() const {
    return due.empty() ? never : std::max(due.begin()->first, paid_until - (visit_burst * pause));
}

void VisitWatch::schedule(const service::InstanceKey& instance, Subject& subject, Instant at,
                          bool is_urgent) {
    for (Queue& each : queues_) each.due.erase({subject.due, instance});
    subject.due = subject.is_wanted && !subject.is_running ? at : never;
    if (subject.due != never) queues_[is_urgent ? 1 : 0].due.emplace(at, instance);
}

void VisitWatch::handle_condition(Subject& subject, const service::Condition& condition) {
    subject.condition = condition;
    subject.is_outdated = subject.is_running;
    subject.visit_page_at = Instant::min();
    if (keeps_visitors(condition)) return;
    subject.visitor_page_at = Instant::min();
    subject.responses = 0;
}

bool VisitWatch::was_alerted(const service::Application& application) const {
    if (alerted_.empty()) return false;
    const std::string prefix = fmt::format("site {}:", application.domains.front().text());
    const auto next = alerted_.lower_bound(prefix);
    return next != alerted_.end() && next->first.starts_with(prefix);
}

void VisitWatch::set_upstreams(Instant now, std::span<const service::UpstreamStatus> statuses) {
    // An application has one status for each of its paths. One that is in rotation decides.
    std::map<service::InstanceKey, const service::UpstreamStatus*> current;
    std::set<service::InstanceKey> cached;
    for (const service::UpstreamStatus& each : statuses) {
        if (!has_requests(each.shown())) continue;
        const service::UpstreamStatus*& chosen = current[instance_of(each)];
        if (chosen == nullptr || !is_visitable(*chosen)) chosen = &each;
        if (is_visitable(each) && service::is_cacheable(each.shown()))
            cached.insert(instance_of(each));
    }
    const auto is_uncached = [&cached](const auto& each) { return !cached.contains(each.first); };
    if (std::erase_if(findings_, is_uncached) > 0) change_at_ = now;
    for (auto& [instance, subject] : subjects_) subject.has_cache = false;
    std::erase_if(subjects_, [&](const auto& each) {
        if (current.contains(each.first) || each.second.is_running) return false;
        for (Queue& queue : queues_) queue.due.erase({each.second.due, each.first});
        return true;
    });
    // After a start, all backends are new, and their visits must not delay urgent ones.
    const bool are_few_new = current.size() <= subjects_.size() + visit_burst;
    for (const auto& [instance, status] : current) {
        Subject& subject = subjects_[instance];
        subject.application = status->application->name.text();
        subject.member_name = status->member_name;
        subject.has_cache = cached.contains(instance);
        const bool has_changed = subject.condition != status->condition;
        if (has_changed) handle_condition(subject, status->condition);
        if (has_changed && service::is_deploying(subject.condition))
            baseline_.forget(refusal_key(instance));
        if (subject.is_overdue && keeps_timing_out(subject.condition))
            set_finding(now, instance, VisitFinding::Hangs);
        if (std::exchange(subject.is_wanted, is_visitable(*status)) != subject.is_wanted ||
            has_changed) {
            schedule(instance, subject, now, are_few_new || was_alerted(status->shown()));
            watch_evidence(now, subject);
        }
    }
}

void VisitWatch::handle_requests(Instant now, const service::InstanceKey& instance,
                                 const service::RequestOutcomes& outcomes) {
    const auto found = subjects_.find(instance);
    const auto count = static_cast<double>(outcomes.answered + outcomes.failed);
    if (found == subjects_.end() || count == 0) return;
    Subject& subject = found->second;
    subject.page_share =
        ((subject.page_share * subject.responses) + static_cast<double>(outcomes.pages)) /
        (subject.responses + count);
    subject.responses = std::min(subject.responses + count, remembered_responses);
    subject.pages_since_failure += outcomes.pages;
    if (outcomes.pages > 0) {
        subject.visitor_page_at = now;
        watch_evidence(now, subject);
        // The alarm about a refused page would otherwise outlast its repair.
        if (subject.is_replay && subject.failures > 0) resume(now, instance.first);
        if (ignores_get(instance) && baseline_.find(websocket_key(instance)) == nullptr) {
            baseline_.record(now, websocket_key(instance), true);
            schedule(instance, subject, now, true);  // The target may have been starting.
        }
    } else if (subject.page_share < 0.5 && subject.responses >= suspicious_responses &&
               !ignores_get(instance)) {
        const Instant at = std::max(now, subject.visited_at + urgent_visit_interval);
        if (at < subject.due) schedule(instance, subject, at, true);
    }
}

std::optional<DueVisit> VisitWatch::next_visit(Instant now) {
    Queue& queue = queues_[queues_[1].next_at() <= now ? 1 : 0];
    if (running_ == running_visits_max || queue.next_at() > now) return std::nullopt;
    queue.paid_until = std::max(queue.paid_until, now) + queue.pause;
    service::InstanceKey instance = queue.due.extract(queue.due.begin()).value().second;
    Subject& subject = subjects_.at(instance);
    subject.due = never;
    subject.is_running = true;
    subject.began_at = now;
    const int refusal = stored_status(baseline_, refusal_key(instance)).value_or(0);
    subject.is_replay = refusal != 0;
    if (subject.has_cache && subject.usual_time && !subject.is_replay)
        overdue_at_[instance] = now + overdue_margin + (overdue_factor * *subject.usual_time);
    ++running_;
    return DueVisit{std::move(instance), subject.member_name, refusal};
}

void VisitWatch::resume(Instant now, const std::string& application) {
    for (auto at = subjects_.lower_bound({application, Endpoint{}});
         at != subjects_.end() && at->first.first == application; ++at) {
        auto& [instance, subject] = *at;
        const bool has_stopped =
            baseline_.find(refusal_key(instance)) != nullptr || ignores_get(instance);
        // One command asks several times, and must not cause a refusal each time.
        if (!has_stopped || now < subject.refused_at + urgent_visit_interval) continue;
        baseline_.forget(refusal_key(instance));
        subject.silent_pause = {};
        subject.is_outdated |= subject.is_running && subject.is_replay;
        schedule(instance, subject, now, true);
    }
}

std::optional<bool> VisitWatch::has_responded(const service::InstanceKey& instance) const {
    const auto found = subjects_.find(instance);
    return found == subjects_.end() ? std::nullopt : found->second.has_responded;
}

bool VisitWatch::ignores_get(const service::InstanceKey& instance) const {
    if (has_responded(instance) != false) return false;
    for (auto at = subjects_.lower_bound({instance.first, Endpoint{}});
         at != subjects_.end() && at->first.first == instance.first; ++at) {
        if (at->second.has_responded == true) return false;
    }
    return true;
}

/// A refusal that would raise an alarm is confirmed once, because it may have met a restart.
void VisitWatch::note_refusal(Instant now, const service::InstanceKey& instance, Subject& subject,
                              const VisitResult& result) {
    const bool is_new =
        !subject.is_replay && service::is_refusal(result.status) && subject.failures != 1;
    baseline_.record(now, refusal_key(instance), is_new, std::to_string(result.status));
    if (is_new) subject.refused_at = now;
}

void VisitWatch::set_finding(Instant now, const service::InstanceKey& instance,
                             std::optional<VisitFinding> finding) {
    if (!subjects_.at(instance).has_cache) return;
    const auto known = findings_.find(instance);
    if (known == findings_.end() ? !finding : finding == known->second) return;
    findings_.erase(instance);
    if (finding) findings_.emplace(instance, *finding);
    change_at_ = now;
}

std::vector<LateVisit> VisitWatch::take_late_visits(Instant now) {
    std::erase_if(overdue_at_, [&](const auto& each) {
        const auto& [instance, at] = each;
        if (now < at) return false;
        Subject& subject = subjects_.at(instance);
        subject.is_overdue = true;
        if (keeps_timing_out(subject.condition)) set_finding(now, instance, VisitFinding::Hangs);
        late_.push_back({instance, {.unanswered = 1}});
        return true;
    });
    return std::exchange(late_, {});
}

/// Only a visit ends a finding, because a hung application may still serve its static files.
void VisitWatch::time_visit(Instant now, const service::InstanceKey& instance, Subject& subject,
                            const VisitResult& result) {
    overdue_at_.erase(instance);
    const bool was_overdue = std::exchange(subject.is_overdue, false);
    if (result.kind == VisitResult::Kind::Declined) return set_finding(now, instance, std::nullopt);
    if (result.status == 0 || result.status >= 500) return;
    subject.usual_time = now - subject.began_at;
    const bool is_slow = subject.usual_time >= service::cache_failing_timeout;
    set_finding(now, instance, is_slow ? std::optional(VisitFinding::Slow) : std::nullopt);
    if (!was_overdue) return;
    late_.push_back({instance, {.answered = 1}});
    change_at_ = now;
}

/// Also records a result that is not a failure in the baseline.
Problem VisitWatch::failure_of(Instant now, const service::InstanceKey& instance,
                               const Subject& subject, const VisitResult& result) {
    using enum VisitResult::Kind;
    const std::string& name = subject.application;
    const std::string source = name + " on " + subject.member_name;
    const std::array keys = page_keys(result, instance.second.port);
    const std::optional<int> before = stored_status(baseline_, keys[0]);
    const std::optional<int> before_on_port =
        result.is_front_page ? stored_status(baseline_, keys[1]) : std::nullopt;
    const bool is_intended = result.status < 500 && subject.failures > 0 &&
                             subject.pages_since_failure >= accepting_pages &&
                             subject.page_share >= 0.5;
    Problem problem;
    if (result.kind == RedirectLoop) {
        problem = {
            &problems::page_broken, name,
            fmt::format("Visitors of {} get an endless redirect from {}.", result.url, source),
            "Check the application's base URL, and that it trusts the X-Forwarded-Proto "
            "header."};
    } else if (result.is_unconnected) {
        problem = {
            &problems::app_timeout, name,
            fmt::format("Visitors of {} get no response, because the balancer cannot connect "
                        "to {}.",
                        result.url, source),
            fmt::format("In the firewall of {}, allow port {} for the balancers, or the "
                        "interface {} if it uses the tunnel.",
                        subject.member_name, instance.second.port, service::tunnel_interface)};
    } else if (result.kind == Timeout && !ignores_get(instance)) {
        problem = {&problems::app_timeout, name,
                   fmt::format("Visitors of {} get no response from {}.", result.url, source),
                   "Check the application's log, and restart it if it hangs."};
    } else if (result.kind == NoResponse && !ignores_get(instance)) {
        problem = {&problems::app_errors, name,
                   fmt::format("Visitors of {} get an error, because {} sends no valid response.",
                               result.url, source),
                   "Check the application's log."};
    } else if (!is_intended && is_worse_status(result.status, before, before_on_port)) {
        problem = status_problem(name, source, result);
    }
    const bool is_normal = !problem && result.kind == Response && result.status != 429;
    for (const std::string& key : keys)
        baseline_.record(now, key, is_normal, std::to_string(result.status));
    return problem;
}

void VisitWatch::handle_result(Instant now, const service::InstanceKey& instance,
                               const VisitResult& result) {
    Subject& subject = subjects_.at(instance);
    --running_;
    subject.is_running = false;
    time_visit(now, instance, subject, result);
    // A refusal is valid even if the target's condition has changed during the visit.
    if (std::exchange(subject.is_outdated, false) &&
        (subject.is_replay || !service::is_refusal(result.status)))
        return schedule(instance, subject, now, true);
    subject.visited_at = now;
    const bool is_known = result.kind != VisitResult::Kind::Unknown;
    if (is_known) {
        const bool is_declined = result.kind == VisitResult::Kind::Declined;
        if (is_declined) {
            subject.has_responded.reset();
        } else if (subject.has_responded != true) {
            subject.has_responded =
                result.status != 0 ||
                baseline_.find(page_keys(result, instance.second.port)[1]) != nullptr;
        }
        Problem problem = is_declined ? Problem() : failure_of(now, instance, subject, result);
        if (subject.failures == 0) subject.pages_since_failure = 0;
        subject.failures = problem ? std::min(subject.failures + 1, visit_failures_min) : 0;
        if (problem.is(problems::app_timeout)) set_finding(now, instance, VisitFinding::Hangs);
        if (subject.failures < visit_failures_min) problem = {};
        if (problem.is(problems::app_errors)) {
            // An application whose other pages work is not down.
            const bool is_down = subject.pages_since_failure < accepting_pages;
            set_finding(now, instance, is_down ? std::optional(VisitFinding::Fails) : std::nullopt);
        }
        if (problem != *subject.problem) change_at_ = now;
        subject.problem = service::Shared(std::move(problem));
    }
    note_refusal(now, instance, subject, result);
    subject.visit_page_at = result.status / 100 == 2 && result.is_front_page ? now : Instant::min();
    watch_evidence(now, subject);
    subject.misses = is_known ? 0 : std::min(subject.misses + 1, visit_misses_max);
    if (is_known && ignores_get(instance)) {
        baseline_.record(now, websocket_key(instance), false);
        subject.silent_pause = silent_backoff.after(subject.silent_pause);
        return schedule(instance, subject, now + subject.silent_pause, false);
    }
    const bool is_retry = is_known ? subject.failures == 1 : subject.misses < visit_misses_max;
    const bool is_urgent =
        is_retry || subject.failures > 0 || is_failing_state(subject.condition.state);
    const bool is_in_use = subject.has_cache && now < subject.visitor_page_at + recent_visitor;
    const Duration pause = is_retry    ? visit_retry_pause
                           : is_urgent ? urgent_visit_interval
                           : is_in_use ? cached_visit_interval
                                       : visit_interval;
    schedule(instance, subject, now + pause, is_urgent);
}

/// The evidence about a backend with a failing check changes when a page arrives or expires.
void VisitWatch::watch_evidence(Instant now, const Subject& subject) {
    const Instant until = std::max(subject.visitor_page_at + urgent_visit_interval,
                                   subject.visit_page_at + visit_page_lifetime);
    if (!is_failing_state(subject.condition.state) || until < now) return;
    changes_until_ = std::max(changes_until_, until);
    if (change_at_ == never) change_at_ = now;
}

bool VisitWatch::take_change(Instant now) {
    if (now < change_at_) return false;
    change_at_ = now <= changes_until_ ? now + evidence_interval : never;
    return true;
}

Instant VisitWatch::next_deadline() const {
    Instant next = change_at_;
    for (const auto& [instance, at] : overdue_at_) next = std::min(next, at);
    if (running_ == running_visits_max) return next;
    return std::min({next, queues_[0].next_at(), queues_[1].next_at()});
}

VisitorEvidence VisitWatch::evidence(Instant now, const service::UpstreamStatus& status) const {
    const auto found = subjects_.find(instance_of(status));
    if (found == subjects_.end() || !is_visitable(status)) return {};
    const Subject& subject = found->second;
    const bool is_current = subject.condition == status.condition;
    return {.visitors_get_pages = (is_current || keeps_visitors(status.condition)) &&
                                  now < subject.visitor_page_at + urgent_visit_interval &&
                                  subject.page_share >= 0.5,
            .visit_gets_page = is_current && now < subject.visit_page_at + visit_page_lifetime,
            .visit_problem = *subject.problem,
            .speaks_only_websocket = ignores_get(found->first) &&
                                     baseline_.find(websocket_key(found->first)) != nullptr};
}

}  // namespace scrimp::admin
