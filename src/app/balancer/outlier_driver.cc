#include "app/balancer/outlier_driver.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "service/health/visitor_request.h"
#include "service/routing/registry.h"
#include "service/upstreams/overload.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using service::ProbeStep;
namespace reason = service::reason;

/// The kernel repeats a lost packet after one second.
constexpr Duration probe_connection_longest = std::chrono::milliseconds{1500};
constexpr Duration probe_handshake_longest = std::chrono::seconds{5};
constexpr Duration overload_probe_pause = std::chrono::seconds{1};

service::Check probe_check(const service::ProbeUpstream& probe, ProbeStep step,
                           const std::string& ca_file) {
    const bool is_request = step == ProbeStep::Answer;
    if (is_request && probe.application) {
        if (auto request =
                service::visitor_request(*probe.application, "scrimplb-probe", ca_file)) {
            request->is_remote = request->keeps_head = true;
            request->timeout = service::probe_answer_longest;
            return *request;
        }
    }
    return {.kind = is_request ? service::CheckKind::Http : service::CheckKind::Tcp,
            .tls = probe.with_handshake && step != ProbeStep::Connection,
            .is_remote = true,
            .path = is_request ? probe.path : "",
            .host = probe.host,
            .headers = {{"User-Agent", "scrimplb-probe"}},
            .statuses = {{200, 499}},
            .timeout = is_request                      ? service::probe_answer_longest
                       : step == ProbeStep::Connection ? probe_connection_longest
                                                       : probe_handshake_longest};
}

/// The reason of a failed check, with the step in its code.
std::string reason_of(ProbeStep step, const std::string& failed) {
    const bool is_late = failed == reason::timeout;
    const std::string words(service::words_of_reason(failed));
    if (step == ProbeStep::Connection) {
        return is_late ? service::reason_with_words(reason::unreachable, "connection timed out")
                       : failed;
    }
    if (failed.starts_with(reason::untrusted)) return failed;
    if (step == ProbeStep::Handshake) {
        return service::reason_with_words(reason::handshake_failed, is_late ? "timed out" : words);
    }
    return is_late
               ? service::reason_with_words(
                     reason::timeout, "no answer in " + rough_text(service::probe_answer_longest))
               : service::reason_with_words(reason::requests_fail, words);
}

}  // namespace

OutlierDriver::OutlierDriver(boost::asio::io_context& loop, service::Registry& registry,
                             std::string ca_file, std::function<void()> changed)
    : loop_(loop),
      registry_(registry),
      ca_file_(std::move(ca_file)),
      changed_(std::move(changed)),
      overload_timer_(loop, [this](Instant) { probe_overloaded(); }),
      timer_(loop, [this](Instant now) {
          outliers_.handle_deadline(now);
          run_actions();
      }) {}

void OutlierDriver::set_upstreams(const std::vector<service::UpstreamStatus>& statuses) {
    outliers_.set_upstreams(runtime::now(), statuses);
    overloaded_ = service::overload_probes(statuses);
    probe_overloaded();
    run_actions();
}

void OutlierDriver::set_ejection(bool is_on) {
    outliers_.set_ejection(runtime::now(), is_on);
    run_actions();
}

void OutlierDriver::handle_requests(const service::InstanceKey& instance,
                                    const service::RequestOutcomes& outcomes) {
    outliers_.handle_requests(runtime::now(), instance, outcomes);
    if (outcomes.may_have_written &&
        registry_.update(runtime::now(), [&](service::RoutingFacts& facts) {
            return facts.ledger.failovers.handle_write(instance);
        }))
        changed_();
    if (outcomes.answered > 0 &&
        registry_.update(runtime::now(), [&](service::RoutingFacts& facts) {
            return facts.health.slow.handle_response(runtime::now(), instance,
                                                     outcomes.is_sample || outcomes.answered > 1);
        }))
        changed_();
    run_actions();
}

void OutlierDriver::run_step(std::uint64_t id, const service::ProbeUpstream& probe,
                             ProbeStep step) {
    const auto done = [this, id, probe, step](const service::CheckOutcome& outcome) {
        if (outcome.well && step == ProbeStep::Connection && probe.with_handshake) {
            return run_step(id, probe, ProbeStep::Handshake);
        }
        if (outcome.well && step != ProbeStep::Answer && !probe.path.empty()) {
            return run_step(id, probe, ProbeStep::Answer);
        }
        if (service::is_refusal(outcome.status())) outliers_.handle_rejection(probe.instance);
        // A probe that this machine cannot run says nothing against the backend.
        const bool is_failure = !outcome.well && !outcome.hindered &&
                                !outcome.reason.starts_with(reason::command_failed);
        std::optional<service::ProbeFailure> failure;
        if (is_failure) failure = {step, reason_of(step, outcome.reason)};
        outliers_.handle_probed(runtime::now(), probe, failure);
        runs_.erase(id);
        run_actions();
    };
    runs_[id] = std::make_unique<runtime::CheckRun>(loop_, probe_check(probe, step, ca_file_),
                                                    probe.instance.second, done);
}

bool OutlierDriver::accepts_request(const service::InstanceKey& instance) const {
    return !outliers_.has_rejected(instance) && !(ignores_get_ && ignores_get_(instance));
}

void OutlierDriver::probe_overloaded() {
    for (const service::ProbeUpstream& probe : overloaded_) {
        if (!accepts_request(probe.instance)) continue;
        const auto done = [this, instance = probe.instance](const service::CheckOutcome& outcome) {
            const auto ended = overload_runs_.extract(instance);  // It owns this function.
            if (service::is_refusal(outcome.status())) outliers_.handle_rejection(instance);
            overload_timer_.arm(runtime::now() + overload_probe_pause);
            if (outcome.well && registry_.update(runtime::now(), [&](service::RoutingFacts& facts) {
                    return facts.health.slow.handle_response(runtime::now(), instance, true);
                }))
                changed_();
        };
        overload_runs_.try_emplace(probe.instance, loop_,
                                   probe_check(probe, ProbeStep::Answer, ca_file_),
                                   probe.instance.second, done);
    }
}

void OutlierDriver::run_actions() {
    while (auto probe = outliers_.poll_action()) {
        if (!accepts_request(probe->instance)) probe->path.clear();
        run_step(++last_id_, *probe, ProbeStep::Connection);
    }
    timer_.arm(outliers_.next_deadline());
    if (outliers_.findings() == handed_) return;
    handed_ = outliers_.findings();
    registry_.update(runtime::now(), [&](service::RoutingFacts& facts) {
        return facts.health.history.set_outliers(handed_);
    });
    changed_();
}

}  // namespace scrimp::app
