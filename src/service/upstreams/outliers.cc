#include "service/upstreams/outliers.h"

#include <algorithm>

#include "base/backoff.h"
#include "service/application/local.h"
#include "service/health/visitor_request.h"

namespace scrimp::service {
namespace {

/// A probe over TLS is a process.
constexpr std::size_t probes_running_max = 16;
constexpr Duration between_probes = std::chrono::milliseconds{10};
/// An answered request within this time makes the probe needless.
constexpr Duration first_probe_pause = std::chrono::milliseconds{500};
/// The pause doubles up to these limits: while probes fail, and while they find nothing.
constexpr Duration faulty_pause_max = std::chrono::seconds{8};
constexpr Duration needless_pause_max = std::chrono::minutes{1};
/// For how long answers and failures count as evidence.
constexpr Duration evidence_keep = std::chrono::minutes{1};
/// A single failed request may be a single page, and is no reason to send one of our own.
constexpr std::uint64_t failures_for_request = 3;
/// A sample has one success in a hundred. So many failures without one are nearly all requests.
constexpr std::uint64_t sampled_outlier_failures = 2000;
/// Siblings that get the same request as a suspect.
constexpr std::size_t compared_max = 2;

constexpr std::string_view kept_as_last = "kept: no other backend is known to answer";
constexpr std::string_view kept_as_half = "kept: half of the backends are already ejected";
constexpr std::string_view kept_as_off = "kept: outlier-detection is off";

bool is_recent(Instant now, Instant at) {
    return at > now - evidence_keep;
}

bool is_hanging(const std::optional<ProbeFailure>& fault) {
    return fault && fault->reason.starts_with(reason::timeout);
}

}  // namespace

ProbeUpstream probe_of(const UpstreamStatus& status) {
    const Application& application = *status.routed;
    std::string host = application.domains.front().text();
    if (host.starts_with("*.")) host.replace(0, 1, "www");
    // A backend that expects the PROXY protocol takes nothing else first.
    const bool is_direct = !application.options->proxy_protocol.value_or(false);
    const bool is_http = !is_stream(application.protocol) && !is_grpc(application.protocol);
    // A standby in reserve gets no requests, not even ours.
    const bool is_reserve = status.is_reserve && is_standby(*status.application);
    const bool may_request = is_http && !is_reserve && allows_unasked_request(application);
    return {.instance = {application.name.folded(), status.endpoint},
            .host = std::move(host),
            .with_handshake = is_direct && speaks_tls(application.protocol),
            .path = is_direct && may_request ? "/" : "",
            .application = application};
}

std::ranges::subrange<Outliers::Upstreams::iterator> Outliers::pool_of(
    const std::string& application) {
    return {upstreams_.lower_bound({application, Endpoint{}}),
            upstreams_.lower_bound({application + '\0', Endpoint{}})};
}

void Outliers::schedule(Watched& watched, Instant at) {
    due_.erase({watched.probe_at, watched.probe.instance});
    watched.probe_at = at;
    if (at != never) due_.emplace(at, watched.probe.instance);
}

void Outliers::set_ejection(Instant now, bool is_on) {
    ejects_ = is_on;
    for (const auto& [instance, finding] : OutlierFindings(findings_)) {
        judge_pool(now, instance.first);
    }
}

void Outliers::set_upstreams(Instant now, std::span<const UpstreamStatus> statuses) {
    Upstreams before = std::exchange(upstreams_, {});
    const std::set<InstanceKey> rejected = std::exchange(rejecting_, {});
    Instant next_first = now;
    for (const UpstreamStatus& status : statuses) {
        if (!rejected.empty()) {
            InstanceKey instance(status.application->name.folded(), status.endpoint);
            if (rejected.contains(instance)) rejecting_.insert(std::move(instance));
        }
        const bool serves = (status.in_rotation || status.is_reserve) &&
                            status.condition.state == Availability::Healthy;
        if (status.routed == nullptr || !(serves || status.is_outlier)) continue;
        if (status.routed->protocol == Protocol::Udp) continue;
        if (!uses_port(*status.routed->options)) continue;
        ProbeUpstream probe = probe_of(status);
        if (upstreams_.contains(probe.instance)) continue;
        auto known = before.find(probe.instance);
        if (known != before.end() && known->second.probe.with_handshake == probe.with_handshake) {
            known->second.probe = std::move(probe);
            upstreams_.insert(before.extract(known));
            continue;
        }
        if (known != before.end()) schedule(known->second, never);
        // First probes are spread, so that one for a failure need not wait for thousands.
        schedule(upstreams_.emplace(probe.instance, Watched{probe}).first->second, next_first);
        next_first += 2 * between_probes;
    }
    for (auto& [instance, watched] : before) {
        if (!upstreams_.contains(instance)) schedule(watched, never);
    }
    std::set<std::string> applications;
    for (const auto& [instance, finding] : findings_) applications.insert(instance.first);
    std::erase_if(findings_, [this](const auto& each) { return !upstreams_.contains(each.first); });
    for (const std::string& application : applications) judge_pool(now, application);
}

void Outliers::handle_requests(Instant now, const InstanceKey& instance,
                               const RequestOutcomes& outcomes) {
    if (outcomes.pages > 0) rejecting_.erase(instance);
    const auto known = upstreams_.find(instance);
    if (known == upstreams_.end()) return;
    Watched& watched = known->second;
    if (outcomes.failed > 0) watched.failed_at = now;
    const bool has_response = outcomes.answered > outcomes.upgrades;
    // A WebSocket is reported when it ends, which its client can cause on a frozen backend.
    if (has_response || (outcomes.answered > 0 && !is_hanging(watched.fault))) {
        // The backend was only busy, so its other requests get more time (hung_upstreams()).
        if (const auto found = findings_.find(instance);
            found != findings_.end() && is_hanging(watched.fault))
            found->second.since = now;
        watched.answered_at = now;
        watched.streak = {};
        if (!watched.fault || watched.out_until != Instant::min()) return;
        watched.fault.reset();
        return judge_pool(now, instance.first);
    }
    if (outcomes.failed + outcomes.unanswered == 0) return;
    if (watched.streak.is_empty()) watched.streak.began = now;
    RequestOutcomes& sum = watched.streak.outcomes;
    const bool was_few = sum.failed < outlier_failures;
    sum.failed += outcomes.failed;
    sum.unanswered += outcomes.unanswered;
    sum.is_sample = outcomes.is_sample;
    if (watched.fault || watched.is_probed) return;
    if (watched.probed_at < now - 2 * needless_pause_max) watched.pause = {};
    const bool is_urgent = was_few && sum.failed >= outlier_failures && !sum.is_sample;
    const Duration pause = is_urgent ? std::min(watched.pause, faulty_pause_max) : watched.pause;
    const Instant at = std::max(now + first_probe_pause, watched.probed_at + pause);
    if (at < watched.probe_at) schedule(watched, at);
}

void Outliers::handle_deadline(Instant now) {
    while (next_deadline() <= now) {
        Watched& watched = upstreams_.at(due_.begin()->second);
        schedule(watched, never);
        const bool is_compared = std::exchange(watched.is_compared, false);
        if (watched.is_reached && !watched.fault && watched.streak.is_empty() && !is_compared) {
            continue;
        }
        const RequestOutcomes& sum = watched.streak.outcomes;
        ProbeUpstream probe = watched.probe;
        const bool needs_request =
            is_compared || sum.unanswered > 0 || sum.failed >= failures_for_request;
        if (!needs_request || has_rejected(probe.instance)) probe.path.clear();
        watched.is_probed = true;
        watched.probed_at = now;
        ++running_;
        may_probe_at_ = now + between_probes;
        probes_.add(std::move(probe));
    }
}

Instant Outliers::next_deadline() const {
    if (due_.empty() || running_ >= probes_running_max) return never;
    return std::max(due_.begin()->first, may_probe_at_);
}

/// What the probe and the visitors' requests prove together.
std::optional<ProbeFailure> Outliers::fault_of(Instant now, Watched& watched,
                                               const std::optional<ProbeFailure>& failure) {
    if (watched.answered_at >= watched.probed_at) return std::nullopt;
    if (failure && failure->step != ProbeStep::Answer) return failure;
    const RequestOutcomes& sum = watched.streak.outcomes;
    if (is_hanging(failure)) return watched.streak.is_empty() ? std::nullopt : failure;
    if (sum.failed < outlier_failures) return std::nullopt;
    if (failure) return failure;
    const bool was_out = watched.out_until != Instant::min();
    if (was_out || !is_recent(now, watched.failed_at)) return std::nullopt;
    if (sum.is_sample && sum.failed < sampled_outlier_failures) return std::nullopt;
    // A page that fails everywhere says nothing about this backend.
    const bool is_alone = std::ranges::any_of(
        pool_of(watched.probe.instance.first), [began = watched.streak.began](const auto& each) {
            return each.second.answered_at >= began && each.second.failed_at < began;
        });
    if (!is_alone) return std::nullopt;
    return ProbeFailure{ProbeStep::Answer, std::string(reason::requests_fail)};
}

void Outliers::handle_probed(Instant now, const ProbeUpstream& probe,
                             const std::optional<ProbeFailure>& failure) {
    --running_;
    const auto known = upstreams_.find(probe.instance);
    if (known == upstreams_.end() || !std::exchange(known->second.is_probed, false)) return;
    Watched& watched = known->second;
    watched.is_reached = !failure || failure->step == ProbeStep::Answer;
    if (!failure && !probe.path.empty()) watched.passed_at = now;
    // One lost packet, or one moment of a restart, is no fault.
    if (!std::exchange(watched.missed_once, !watched.is_reached) && !watched.is_reached) {
        return schedule(watched, now + first_probe_pause);
    }
    const bool had_fault = watched.fault.has_value();
    watched.fault = fault_of(now, watched, failure);
    if (had_fault != watched.fault.has_value()) watched.pause = {};
    const Duration longest = watched.fault ? faulty_pause_max : needless_pause_max;
    watched.pause = Backoff{2 * first_probe_pause, longest}.after(watched.pause);
    if (watched.fault) {
        schedule(watched, now + watched.pause);
        if (watched.out_until != Instant::min()) eject(now, watched);
    } else if (had_fault) {
        watched.streak = {};
    } else if (watched.failed_at > watched.probed_at) {
        schedule(watched, now + watched.pause);
    }
    judge_pool(now, probe.instance.first);
}

/// A page that is slow everywhere makes no outlier, so siblings get the same request first.
bool Outliers::has_answering_sibling(Instant now, const Watched& watched) {
    const bool needs_proof = watched.fault->step == ProbeStep::Answer;
    const bool hangs = is_hanging(watched.fault);
    const auto pool = pool_of(watched.probe.instance.first);
    const bool any = std::ranges::any_of(pool, [&](const auto& each) {
        const Watched& sibling = each.second;
        if (sibling.fault) return false;
        if (!needs_proof) return sibling.is_reached;
        const bool trusts_visitors = !hangs || has_rejected(each.first);
        return is_recent(now, sibling.passed_at) ||
               (trusts_visitors && is_recent(now, sibling.answered_at));
    });
    if (any || !needs_proof || !ejects_) return any;
    std::size_t compared = 0;
    for (auto& [instance, sibling] : pool) {
        if (sibling.fault || compared++ >= compared_max || sibling.is_probed) continue;
        sibling.is_compared = true;
        schedule(sibling, std::max(now, sibling.probed_at + sibling.pause));
    }
    return false;
}

void Outliers::eject(Instant now, Watched& watched) {
    watched.out_until = now;
    if (watched.fault->step != ProbeStep::Answer) return;
    if (watched.ejected_at < now - 2 * ejection_longest) watched.ejections = 0;
    watched.ejected_at = now;
    watched.out_until += std::min(++watched.ejections * ejection_step, ejection_longest);
    if (!watched.is_probed) schedule(watched, watched.out_until);
}

/// Decides which outliers of the application lose their traffic. Those that are out come first.
void Outliers::judge_pool(Instant now, const std::string& application) {
    const auto pool = pool_of(application);
    const bool any_well = std::ranges::any_of(pool, [](auto& each) { return !each.second.fault; });
    auto may_go = ejects_ ? std::ranges::distance(pool) / 2 : 0;
    std::set<const Watched*> judged;
    for (const bool is_out : {true, false}) {
        for (auto& [instance, watched] : pool) {
            if ((watched.out_until != Instant::min()) != is_out) continue;
            if (!judged.insert(&watched).second) continue;
            if (!watched.fault) {
                watched.out_until = Instant::min();
                findings_.erase(instance);
                continue;
            }
            std::string_view stays;
            if (!any_well || !(is_out || has_answering_sibling(now, watched))) {
                stays = kept_as_last;
            } else if (may_go-- <= 0) {
                stays = ejects_ ? kept_as_half : kept_as_off;
            }
            if (!stays.empty()) watched.out_until = Instant::min();
            if (stays.empty() && !is_out) eject(now, watched);
            Finding& finding =
                findings_.try_emplace(instance, Finding{.condition = {}, .since = now})
                    .first->second;
            finding.condition = {Availability::Unavailable, watched.fault->reason};
            finding.stays = stays;
        }
    }
}

}  // namespace scrimp::service
