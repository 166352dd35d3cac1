#include "app/monitor/visit_driver.h"

#include <algorithm>
#include <utility>

#include "app/backend/backend.h"
#include "base/strings.h"
#include "service/files/health_checks.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

constexpr const char* visit_topic = "visit";

}  // namespace

VisitDriver::VisitDriver(Parts parts)
    : parts_(std::move(parts)),
      watch_(parts_.baseline, parts_.alerted),
      timer_(parts_.loop, [this](Instant now) { run_due(now); }) {
    parts_.routes.add_upstreams_listener([this](const auto& statuses) {
        watch_.set_upstreams(runtime::now(), statuses);
        arm_timer();
    });
    parts_.routes.outliers().set_ignores_get(
        std::bind_front(&admin::VisitWatch::ignores_get, &watch_));
    parts_.routes.touch_upstreams();
}

void VisitDriver::resume(const std::string& application) {
    watch_.resume(runtime::now(), lower(application));
    arm_timer();
}

void VisitDriver::handle_requests(const service::InstanceKey& instance,
                                  const service::RequestOutcomes& outcomes) {
    watch_.handle_requests(runtime::now(), instance, outcomes);
    arm_timer();
}

void VisitDriver::handle_asked(const std::string& member) {
    if (!askers_.insert(member).second) return;
    std::erase_if(askers_, [this](const std::string& each) {
        return !parts_.routes.registry().members().knows(each);
    });
}

/// The answer is stored, because a backend does not ask again after a quick restart of this node.
bool VisitDriver::understands_calls(const std::string& member) {
    const std::string key = "backend " + member;
    parts_.baseline.record(runtime::now(), key,
                           member == parts_.calls.self() || askers_.contains(member));
    return parts_.baseline.find(key) != nullptr;
}

void VisitDriver::arm_timer() {
    const Instant next = watch_.next_deadline();
    if (std::exchange(armed_at_, next) != next) timer_.arm(next);
}

void VisitDriver::run_due(Instant now) {
    armed_at_ = never;
    while (const auto due = watch_.next_visit(now)) ask_backend(*due);
    for (const admin::LateVisit& each : watch_.take_late_visits(now))
        parts_.routes.outliers().handle_requests(each.instance, each.outcome);
    if (watch_.take_change(now)) {
        parts_.routes.change([this](service::Registry* registry) {
            registry->update(runtime::now(), [&](service::RoutingFacts& facts) {
                return facts.health.set_visits(watch_.findings());
            });
        });
        parts_.evidence_changed();
    }
    arm_timer();
}

void VisitDriver::ask_backend(const admin::DueVisit& due) {
    const auto visit =
        admin::SiteVisit::begin(parts_.routes.registry().table(), due.instance, parts_.web);
    if (!visit) return finish(due, {admin::VisitResult::Kind::Declined});
    if (!understands_calls(due.member_name)) return finish(due, {});
    const auto start = [this, due, begun = *visit](const Json* body) {
        using enum admin::VisitResult::Kind;
        if (body == nullptr) return finish(due, {});
        if (value_at(*body, "allowed") != true) return finish(due, {Declined});
        due.refusal == 0 ? request(due, begun) : finish(due, begun.result(Response, due.refusal));
    };
    parts_.calls.call(due.member_name, visit_topic, call_about(due.instance), start);
}

Json VisitDriver::call_about(const service::InstanceKey& instance) const {
    Json body{{"application", instance.first}};
    if (watch_.has_responded(instance).has_value())
        body["responds"] = !watch_.ignores_get(instance);
    return body;
}

void VisitDriver::request(const admin::DueVisit& due, const admin::SiteVisit& visit) {
    const service::InstanceKey& instance = due.instance;
    const auto done = [this, due, next = visit](const service::CheckOutcome& outcome) mutable {
        const auto ended = runs_.extract(due.instance);  // It owns this function.
        if (outcome.has_early_hints) parts_.sent_early_hints(due.instance.second);
        const std::optional<admin::VisitResult> result = next.handle_outcome(outcome);
        result ? finish(due, *result) : request(due, next);
    };
    service::Check check = visit.request(parts_.own_address());
    check.port = instance.second.port;
    runs_.try_emplace(instance, parts_.loop, check, instance.second, done);
}

void VisitDriver::finish(const admin::DueVisit& due, const admin::VisitResult& result) {
    const std::optional<bool> had_responded = watch_.has_responded(due.instance);
    watch_.handle_result(runtime::now(), due.instance, result);
    if (watch_.has_responded(due.instance) != had_responded)
        parts_.calls.call(due.member_name, visit_topic, call_about(due.instance));
    parts_.baseline_changed();
    arm_timer();
}

void permit_visits(runtime::PeerCalls& calls, const LiveConfig& live, Backend& backend) {
    calls.serve(visit_topic, [&live, &backend](const std::string&, const Json& body,
                                               const runtime::PeerCalls::Reply& reply) {
        const std::string name = string_at(body, "application");
        if (const Json& responds = value_at(body, "responds"); responds.is_boolean())
            backend.handle_visit(name, responds == true);
        const auto is_unchecked = [&](const service::Application& each) {
            return equal_but_for_case(each.name.text(), name) &&
                   service::check_of(live.config().checks, each) == nullptr;
        };
        reply({{"allowed", std::ranges::none_of(live.config().applications, is_unchecked)}});
    });
}

}  // namespace scrimp::app
