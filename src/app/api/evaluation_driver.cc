#include "app/api/evaluation_driver.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "admin/judgement/site_problems.h"
#include "app/backend/backend.h"
#include "app/balancer/balancer.h"
#include "app/tunnel/tunnel_driver.h"
#include "problems/site_kinds.h"
#include "service/application/local.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* evaluate_topic = "evaluate";
constexpr Duration evaluation_timeout = std::chrono::seconds{3};
/// An evaluation builds the routing table twice. A bounded queue, and a pause of this many times
/// the duration of each evaluation, keep members from using up the balancer's CPU time.
constexpr std::size_t waiting_evaluations_max = 32;
constexpr int evaluation_pause_factor = 4;

/// Adds the fix that `status` gives for a rejection of this kind. Other reasons name their own.
void add_fix(plan::Rejection& rejection) {
    const Problem problem = admin::refusal_problem(
        {.member_name = {}, .application = {}, .reason = rejection.reason, .kind = rejection.kind});
    if (problem.is(problems::site_rejected)) return;
    rejection.reason = join_sentences(as_sentence(rejection.reason), problem.fix);
}

plan::Evaluation unchecked_by(const std::string& balancer, std::string reason) {
    return {.balancer = printable(balancer), .unchecked = std::move(reason)};
}

}  // namespace

EvaluationDriver::EvaluationDriver(HttpRouter& router, AdminSources sources,
                                   const service::BalancerList& balancers,
                                   runtime::PeerCalls& calls)
    : sources_(std::move(sources)),
      balancers_(balancers),
      calls_(calls),
      timer_(router.loop(), [this](Instant) { evaluate_next(); }) {
    if (sources_.balancer != nullptr)
        calls_.serve(evaluate_topic, std::bind_front(&EvaluationDriver::enqueue, this));
    router.post("/v1/evaluate", [this](const admin::Request& request, const auto& reply) {
        Result<plan::Proposal> proposal = parse_struct<plan::Proposal>(request.body);
        if (!proposal) return reply->send(admin::problem(400, proposal.error().message));
        ask_balancers(*std::move(proposal), reply);
    });
}

void EvaluationDriver::ask_balancers(plan::Proposal proposal,
                                     const std::shared_ptr<runtime::HttpReply>& reply) {
    const auto all = std::make_shared<plan::Evaluations>();
    resolve_hosts(proposal, *all);
    const Json announced = struct_json(as_announced(proposal));
    std::map<std::string, Json> questions;
    for (const auto& [name, answers_calls] : balancers_.all()) {
        if (answers_calls) {
            questions[name] = name == calls_.self() ? struct_json(proposal) : announced;
        } else {
            all->balancers.push_back(unchecked_by(name, "it runs an older version"));
        }
    }
    for (const admin::OfflineRow& machine : sources_.offline()) {
        if (machine.role == service::Role::LoadBalancer && !balancers_.all().contains(machine.name))
            all->balancers.push_back(unchecked_by(machine.name, "it is offline"));
    }
    const auto take = [all](const std::string& name, const Json* body) {
        all->balancers.push_back(read_answer<plan::Evaluation>(body).value_or(
            unchecked_by(name, "it does not respond")));
        all->balancers.back().balancer = name;
    };
    const auto done = [all, reply] { reply->send({.body = json_text(struct_json(*all)) + "\n"}); };
    calls_.call_all(questions, evaluate_topic, take, done, evaluation_timeout);
}

/// A node announces addresses instead of names. A name without a known address counts as a backend
/// that no other site shares.
void EvaluationDriver::resolve_hosts(plan::Proposal& proposal,
                                     plan::Evaluations& evaluations) const {
    for (service::Application& application : proposal.applications) {
        if (sources_.backend != nullptr) application = sources_.backend->located(application);
        service::Options options = *application.options;
        if (options.application_host.empty() || parse_ip(options.application_host)) continue;
        evaluations.unresolved.push_back(std::exchange(options.application_host, ""));
        application.options = service::SharedOptions(std::move(options));
        application.application_port = service::discard_port;
    }
}

/// The proposal as other members would see it in this node's announcement.
plan::Proposal EvaluationDriver::as_announced(plan::Proposal proposal) const {
    const Config& config = sources_.live.config();
    service::Conditions ignored;
    if (config.load_balancer) service::conceal_local(proposal.applications, ignored);
    if (sources_.tunnel == nullptr || config.tunnel->endpoint) return proposal;
    std::vector<service::ForwardedPort> ports = sources_.tunnel->forwarded();
    (void)service::forward_applications(proposal.applications, ignored, ports);
    for (const service::ForwardedPort& each : ports)
        proposal.forwarded.push_back({each.served.port, each.served.target->text()});
    return proposal;
}

void EvaluationDriver::enqueue(const std::string& member, const Json& body,
                               runtime::PeerCalls::Reply reply) {
    if (questions_.size() == waiting_evaluations_max)
        return reply(struct_json(unchecked_by("", "it is busy with other changes")));
    std::optional<plan::Proposal> proposal = read_struct<plan::Proposal>(body);
    if (!proposal) return reply(struct_json(unchecked_by("", "it cannot read the change")));
    questions_.push_back({member, *std::move(proposal), std::move(reply)});
    timer_.arm(std::max(runtime::now(), paused_until_));
}

void EvaluationDriver::evaluate_next() {
    const Question question = std::move(questions_.front());
    questions_.pop_front();
    const Instant began = runtime::now();
    plan::Evaluation evaluation =
        plan::evaluate(sources_.balancer->registry(), question.member, question.proposal);
    std::ranges::for_each(evaluation.rejections, add_fix);
    question.reply(struct_json(std::move(evaluation)));
    const Instant ended = runtime::now();
    paused_until_ = ended + evaluation_pause_factor * (ended - began);
    if (!questions_.empty()) timer_.arm(paused_until_);
}

}  // namespace scrimp::app
