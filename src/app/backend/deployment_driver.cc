#include "app/backend/deployment_driver.h"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "admin/judgement/words.h"
#include "runtime/host/log.h"
#include "runtime/host/socket_table.h"
#include "service/queries/deployment_notice.h"
#include "text/text_format.h"

namespace scrimp::app {

using service::Availability;
using Goal = service::Deployment::Goal;
using OnTimeout = service::Deployment::OnTimeout;

/// `drain-timeout` may be 0s, which would let no step wait at all.
constexpr Duration step_timeout_least = std::chrono::seconds{2};
constexpr Duration purge_retry_pause = std::chrono::seconds{1};

namespace {

std::string application_of(const std::optional<std::string>& subject) {
    return subject ? std::string(service::application_of_instance(*subject)) : "";
}

}  // namespace

DeploymentDriver::DeploymentDriver(boost::asio::io_context& loop, Backend& backend,
                                   BalancerReports& reports, const service::BalancerList& balancers,
                                   runtime::PeerCalls& calls, AbsentBalancers absent_balancers)
    : backend_(backend),
      reports_(reports),
      balancers_(balancers),
      calls_(calls),
      absent_balancers_(std::move(absent_balancers)),
      timer_(loop, [this](Instant) { run_actions(); }),
      purge_timer_(loop, [this](Instant) { send_missed_purges(); }) {}

Result<void> DeploymentDriver::may_deploy(const std::string& application) const {
    for (const auto& [ticket, run] : runs_) {
        const auto is_it = [&](const std::string& each) {
            return application_of(each) == application;
        };
        if (run.goal != Goal::Deploy ||
            (!is_it(run.application.value_or("")) && std::ranges::none_of(run.companions, is_it)))
            continue;
        return fail("another deployment of " + application + " is under way on this machine");
    }
    for (const service::NamedCondition& each : backend_.conditions(application)) {
        if (each.condition.state == Availability::Maintenance) {
            return fail(application + " is in maintenance here, so it would get no traffic " +
                        "afterwards; run your command without scrimplb deploy, or end maintenance "
                        "first: scrimplb maintenance off");
        }
    }
    return {};
}

void DeploymentDriver::begin(Goal goal, const std::optional<std::string>& application,
                             const std::string& target, std::optional<Duration> timeout,
                             bool is_forced, Client client) {
    Result<void> possible = backend_.must_serve(application);
    if (possible && goal == Goal::Deploy) possible = may_deploy(application_of(application));
    if (!possible) return client.done({false, possible.error().message});
    const std::int64_t ticket = runtime::random_call_number();
    const bool was_drained = std::ranges::any_of(backend_.conditions(application), [](auto& each) {
        return each.condition.reason == service::reason::draining;
    });
    const OnTimeout on_failure = was_drained ? OnTimeout::KeepDrain : OnTimeout::EndDrain;
    service::Deployment deployment(
        runtime::now(), goal, application.value_or(""),
        timeout.value_or(std::max(backend_.drain_longest(), step_timeout_least)),
        is_forced ? OnTimeout::GoOn : on_failure);
    std::vector<std::string> sockets;
    for (const service::Application& each : backend_.applications()) {
        const std::string& socket = each.options->application_socket;
        if (goal != Goal::Deploy || socket.empty() || each.name.text() != application) continue;
        if (runtime::has_unix_listener(socket)) sockets.push_back(socket);
    }
    std::set<std::string> companions =
        companions_of(goal, application_of(application), target, client);
    runs_.emplace(ticket,
                  Run{goal, application, std::move(deployment), std::move(client),
                      reports_.watch(service::scope_of(
                          application ? std::optional(application_of(application)) : std::nullopt)),
                      std::move(sockets), instances_of(application), std::move(companions)});
    timer_.arm(runtime::now());
}

/// The actions follow from the loop, since the caller may be one of them.
void DeploymentDriver::call(std::int64_t ticket,
                            const std::function<void(service::Deployment&)>& what) {
    const auto run = runs_.find(ticket);
    if (run == runs_.end()) return;
    what(run->second.deployment);
    timer_.arm(runtime::now());
}

bool DeploymentDriver::handle_command(std::int64_t ticket, const std::string& failure) {
    call(ticket, [&](auto& deployment) { deployment.handle_command(runtime::now(), failure); });
    return runs_.contains(ticket);
}

void DeploymentDriver::handle_undrained(const std::optional<std::string>& application) {
    for (const auto& [ticket, run] : runs_) {
        if (run.goal != Goal::Drain ||
            (application && !service::is_instance_of(run.application.value_or(""), *application)))
            continue;
        call(ticket, [](auto& drain) { drain.cancel("not safe to stop: the drain was ended"); });
    }
}

std::string DeploymentDriver::why_unhealthy(const std::optional<std::string>& application) const {
    if (const service::Conditions failing = backend_.conditions(application); !failing.empty()) {
        const service::NamedCondition& each = failing.front();
        return application.value_or(each.application.text()) + " is not healthy: " +
               admin::state_words(each.condition.state, each.condition.reason);
    }
    // After a change of its check, an application stays healthy until that has failed several
    // times.
    for (const service::CheckStatus& each : backend_.checkups()) {
        const std::string name(service::application_of_instance(each.application));
        const bool is_doubtful = each.kind && each.condition.state == Availability::Healthy &&
                                 !(each.last && each.last->well);
        if (!is_doubtful ||
            (application && !service::is_instance_of(each.application, *application)))
            continue;
        return name + " has not passed its health check yet";
    }
    return "";
}

std::set<std::string> DeploymentDriver::instances_of(
    const std::optional<std::string>& application) const {
    std::set<std::string> instances;
    for (const service::Application& each : backend_.applications()) {
        if (each.name.text() == application && each.application_port != service::discard_port)
            instances.insert(service::instance_name(each));
    }
    return instances;
}

void DeploymentDriver::ask(std::int64_t ticket, const Run& run, const service::AskBalancers& ask) {
    const auto round = std::make_shared<service::Deployment::Round>();
    std::map<std::string, Json> requests;
    std::string instance;
    for (const service::Application& each : backend_.applications()) {
        if (service::instance_name(each) == run.application)
            instance = service::instance_name(backend_.located(each));
    }
    for (const auto& [balancer, can_report] : balancers_.all()) {
        const auto wish = round->answers.size() < ask.taken ? service::TurnWish::Take : ask.wish;
        round->answers.push_back({balancer, can_report});
        if (balancer != calls_.self()) round->answers.back().out_of_reach = backend_.local_names();
        const service::RotationRequest request{application_of(run.application), wish, ticket,
                                               instance};
        if (can_report) requests[balancer] = struct_json(request);
    }
    const auto take = [round](const std::string& balancer, const Json* body) {
        for (auto& answer : round->answers) {
            if (answer.balancer != balancer) continue;
            answer.report = read_answer<service::RotationReport>(body);
        }
    };
    calls_.call_all(
        requests, service::rotation_topic, take,
        [this, ticket, round, application = run.application, delivery = run.delivery,
         sockets = run.sockets, before = run.instances, companions = run.companions] {
            const auto closed = std::ranges::find_if_not(sockets, runtime::has_unix_listener);
            if (closed != sockets.end()) round->closed_socket = *closed;
            round->unhealthy = why_unhealthy(application);
            for (const std::string& each : companions) {
                if (round->unhealthy.empty()) round->unhealthy = why_unhealthy(each);
            }
            round->delivery = delivery();
            const auto is_earlier = [&before](const auto& each) { return before.contains(each); };
            round->has_moved =
                !before.empty() && std::ranges::none_of(instances_of(application), is_earlier);
            call(ticket,
                 [&](auto& deployment) { deployment.handle_round(runtime::now(), *round); });
        });
}

std::set<std::string> DeploymentDriver::companions_of(Goal goal, const std::string& application,
                                                      const std::string& target,
                                                      const Client& client) const {
    const auto others =
        service::sharing_target(backend_.applications(), backend_.conditions(), application);
    if (others.empty() || goal == Goal::Undrain) return {};
    std::set<std::string> names;
    std::vector<std::string> labels;
    for (const auto& [name, site] : others) {
        const Result<std::string> subject =
            target.empty() ? name : service::instance_at(backend_.applications(), name, target);
        if (!subject) continue;
        names.insert(*subject);
        labels.push_back(name == site ? name : fmt::format("{} ({})", name, site));
    }
    if (names.empty()) return {};
    const std::string shared = "the same target also serves " + shortened_list(labels);
    client.progress(goal == Goal::Deploy
                        ? shared + ", which this deployment includes"
                        : "warning: " + shared + ", which this command does not drain");
    return goal == Goal::Deploy ? names : std::set<std::string>();
}

void DeploymentDriver::begin_drain(std::int64_t ticket, const Run& run) {
    const auto drained = [this, ticket](bool is_safe, const std::string& sentence) {
        call(ticket, [&](auto& each) { each.handle_drained(runtime::now(), is_safe, sentence); });
    };
    // Until the command runs, the timeouts of the steps limit how long requests are held.
    if (run.goal == Goal::Deploy) hold_requests(run, service::hold_longest);
    if (run.goal == Goal::Drain) backend_.keep_drain(run.application);
    backend_.drain(run.application, drained, run.client.progress);
}

/// Leaves the announcement to the caller.
void DeploymentDriver::hold_requests(const Run& run, Duration hold) {
    backend_.begin_restart(run.application.value_or(""), hold);
    for (const std::string& each : run.companions) backend_.withdraw_for_restart(each, hold);
}

void DeploymentDriver::end_drain(const Run& run) {
    const auto resume = [&](const std::optional<std::string>& application) {
        const Result<void> resumed = backend_.resume(application);
        if (!resumed) return run.client.progress(resumed.error().message);
        handle_undrained(application);
    };
    resume(run.application);
    std::ranges::for_each(run.companions, resume);
}

void DeploymentDriver::send_missed_purges() {
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (!answers) continue;
        for (const auto& purge : missed_purges_.begin_calls(printable(balancer))) {
            const auto done = [this, purge](const Json* body) {
                const auto response = read_answer<service::PurgeResponse>(body);
                if (const auto warning = missed_purges_.handle_response(purge, response))
                    runtime::log_warning(*warning);
                purge_timer_.arm(runtime::now() + purge_retry_pause);
            };
            calls_.call(balancer, service::purge_topic,
                        struct_json(service::PurgeRequest{purge.application}), done);
        }
    }
}

void DeploymentDriver::end_deployment(const Run& run, const service::DeploymentEnded& end) {
    service::DeploymentNotice notice{{application_of(run.application)}, end.is_success};
    for (const std::string& each : run.companions) notice.applications.insert(application_of(each));
    for (const std::string& each : notice.applications) backend_.end_restart(each);
    // A failed deployment may have changed the application too.
    for (const auto& offline :
         absent_balancers_ ? absent_balancers_() : std::vector<admin::OfflineRow>()) {
        std::ranges::for_each(
            missed_purges_.add(offline.name, backend_.applications(), notice.applications),
            run.client.progress);
    }
    (end.is_success ? runtime::log_info : runtime::log_warning)("deploy: " + end.sentence);
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (answers) calls_.call(balancer, service::deployed_topic, struct_json(notice));
    }
}

void DeploymentDriver::perform(std::int64_t ticket, Run& run,
                               const service::DeploymentAction& action) {
    std::visit(Overloaded{[&](const service::AskBalancers& asked) { ask(ticket, run, asked); },
                          [&](const service::BeginDrain&) { begin_drain(ticket, run); },
                          [&](const service::RunOperatorCommand& command) {
                              hold_requests(run, command.hold);
                              (void)backend_.withdraw(run.application);
                              run.client.run(ticket);
                          },
                          [&](const service::EndDrain&) { end_drain(run); },
                          [&](const service::DeploymentProgress& progress) {
                              run.client.progress(progress.sentence);
                          },
                          [&](const service::DeploymentEnded& end) {
                              if (run.goal == Goal::Deploy) end_deployment(run, end);
                              run.client.done(end);
                          }},
               action);
}

void DeploymentDriver::run_actions() {
    for (auto& [ticket, run] : runs_) {
        if (run.client.is_gone()) run.deployment.cancel("the command that began it has ended");
        run.deployment.handle_deadline(runtime::now());
        while (const auto action = run.deployment.poll_action()) perform(ticket, run, *action);
    }
    std::erase_if(runs_, [](const auto& each) { return each.second.deployment.has_ended(); });
    Instant next = never;
    for (const auto& [ticket, run] : runs_) next = std::min(next, run.deployment.next_deadline());
    timer_.arm(next);
}

}  // namespace scrimp::app
