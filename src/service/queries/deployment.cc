#include "service/queries/deployment.h"

#include <algorithm>
#include <set>
#include <utility>

#include "text/text_format.h"

namespace scrimp::service {
namespace {

constexpr Duration round_pause = std::chrono::milliseconds{200};
/// The end of a sibling's drain may still be on its way to the balancer.
constexpr Duration undrain_latency = std::chrono::seconds{2};

/// A worker of the proxy that had accepted a client before the change may still pass its request
/// on.
constexpr Duration requests_quiet = std::chrono::seconds{1};

/// While new requests are held, ApplicationReport::undecided gets this fraction of the timeout.
constexpr int held_undecided_divisor = 3;
/// The wait for running requests ends so early that the held ones can still be released.
constexpr Duration held_requests_longest = hold_longest - std::chrono::seconds{30};

template <class Visit>
void for_each_report(const Deployment::Round& round, Visit visit) {
    for (const Deployment::Answer& answer : round.answers) {
        if (!answer.report) continue;
        for (const ApplicationReport& each : answer.report->applications) {
            visit(answer.balancer, each);
        }
    }
}

/// Why a balancer that gives no report cannot be asked.
std::string silence_of(const Deployment::Answer& answer) {
    return answer.balancer +
           (answer.can_report ? " does not answer"
                              : " runs an earlier version, which cannot coordinate deployments");
}

/// The end of a deployment's last sentence; empty if the application has no other backend.
std::string not_restarted(const Deployment::Round& round) {
    std::set<std::string> machines;
    for_each_report(round, [&](const std::string&, const ApplicationReport& each) {
        machines.insert(each.other_machines.begin(), each.other_machines.end());
    });
    if (machines.empty()) return "";
    return "; this command has not restarted it on " + shortened_list(machines, machines.size()) +
           (machines.size() < reported_machines_max ? "" : " and any further backend") +
           ": each machine needs its own deploy";
}

/// The sum of all balancers' reports about a drained backend.
struct RequestTally {
    std::size_t running = 0;
    std::size_t undecided = 0;
    std::size_t long_lived = 0;
    std::set<std::string> unserved{};  ///< Applications without another backend.
    bool can_hold = false;             ///< A deployment holds the requests of one of them.
    bool goes_on = false;              ///< An application has another backend or a standby.
};

RequestTally tally_requests(const Deployment::Round& round) {
    RequestTally tally;
    for_each_report(round, [&](const std::string&, const ApplicationReport& each) {
        if (each.others_serving == 0) tally.unserved.insert(each.name);
        tally.goes_on = tally.goes_on || each.others > 0 || !each.other_machines.empty();
        tally.can_hold = tally.can_hold || (each.can_hold && each.others_serving == 0);
        tally.running +=
            each.connections - std::min(each.long_lived + each.undecided, each.connections);
        tally.undecided += each.undecided;
        tally.long_lived += each.long_lived;
    });
    return tally;
}

/// Returns the cause without its full stop, because wait() continues the sentence.
std::string awaited_text(const Delivery& delivery) {
    const std::string& cause = delivery.problem.cause;
    return cause.ends_with('.') ? cause.substr(0, cause.size() - 1) : cause;
}

}  // namespace

Deployment::Deployment(Instant now, Goal goal, std::string application, Duration timeout,
                       OnTimeout on_timeout)
    : goal_(goal),
      subject_(application.empty() ? "every application" : std::move(application)),
      timeout_(timeout),
      on_timeout_(on_timeout),
      ask_at_(now) {
    begin(now, goal == Goal::Deploy  ? Step::Turn
               : goal == Goal::Drain ? Step::Sibling
                                     : Step::Health);
}

void Deployment::begin(Instant now, Step step) {
    step_ = step;
    began_ = now;
    busy_at_ = now;
    if (ask_at_ != never) ask_at_ = now;
    if (step == Step::Drain) {
        if (goal_ == Goal::Deploy) report("draining " + subject_);
        actions_.add(BeginDrain{});
    } else if (step == Step::Command) {
        report("running the command");
        actions_.add(RunOperatorCommand{timeout_});
    }
}

void Deployment::report(std::string sentence) {
    if (std::exchange(reported_, sentence) != sentence) {
        actions_.add(DeploymentProgress{std::move(sentence)});
    }
}

/// `sentence` says what is missing.
void Deployment::wait(Instant now, const std::string& sentence, const std::string& consequence) {
    const Duration longest = step_ == Step::Turn && !holder_.empty()
                                 ? std::max(timeout_, other_deployment_longest)
                                 : timeout_;
    if (now - began_ < longest) return report("waiting: " + sentence);
    time_out(sentence, longest, consequence);
}

void Deployment::time_out(const std::string& awaited, Duration waited,
                          const std::string& consequence) {
    awaited_ = awaited;
    end(false, awaited + "; timed out after " + rough_text(waited) + consequence);
}

void Deployment::end(bool is_success, std::string sentence, bool is_cancelled) {
    if (goal_ == Goal::Deploy) {
        if (step_ >= Step::Drain && step_ <= Step::Socket) actions_.add(EndDrain{});
        // A cancelled deployment does not show that the new version is bad.
        const bool stops_all = !is_success && !is_cancelled && step_ >= Step::Command;
        actions_.add(AskBalancers{.wish = stops_all ? TurnWish::StopAll : TurnWish::Finish});
    }
    step_ = Step::Ended;
    ask_at_ = never;
    actions_.add(DeploymentEnded{is_success, std::move(sentence), awaited_, code_});
}

void Deployment::cancel(const std::string& why) {
    if (!has_ended()) end(false, why, true);
}

void Deployment::handle_deadline(Instant now) {
    if (now < ask_at_) return;
    ask_at_ = never;
    if (goal_ != Goal::Deploy) return actions_.add(AskBalancers{});
    actions_.add(step_ == Step::Turn ? AskBalancers{granted_ + 1, TurnWish::Wait}
                                     : AskBalancers{.wish = TurnWish::Keep});
}

void Deployment::handle_round(Instant now, const Round& round) {
    if (has_ended()) return;
    ask_at_ = now + round_pause;
    switch (step_) {
        case Step::Turn:
            return await_turn(now, round);
        case Step::Sibling:
            return await_sibling(now, round);
        case Step::Drain:
            // The drain does not wait for the proxy of this machine's own balancer.
            if (await_delivery(now, round.delivery) && !drained_.empty())
                begin(now, Step::Requests);
            return;
        case Step::Requests:
            return await_delivery(now, round.delivery) ? await_requests(now, round) : void();
        case Step::Socket:
            return await_socket(now, round);
        case Step::Health:
            if (round.unhealthy.empty() && is_held_ && round.has_moved) {
                report("warning: " + subject_ +
                       " came back at another address, so the requests that were waiting got 503; "
                       "if it is a container, publish it on a fixed port");
            }
            if (round.unhealthy.empty()) return begin(now, Step::Traffic);
            return wait(
                now, round.unhealthy,
                goal_ == Goal::Deploy ? ", so deployments that wait on other machines stop" : "");
        case Step::Traffic:
            return await_delivery(now, round.delivery) ? await_traffic(now, round) : void();
        default:
            return;
    }
}

/// Returns whether the proxies have the announcement. Ends the deployment if they cannot get it. A
/// refusal does not keep an application from being drained, and may concern only a part of it.
bool Deployment::await_delivery(Instant now, const Delivery& delivery) {
    if (delivery.is_served() || delivery.state == Delivery::State::Refused) return true;
    if (delivery.is_pending() && now - began_ < timeout_) return false;
    const bool drains = step_ < Step::Command;
    const Problem& problem = delivery.problem;
    std::string sentence = problem.text();
    if (delivery.is_pending()) {
        awaited_ = problem.cause;
        sentence += " The command timed out after " + rough_text(timeout_) + ".";
    }
    if (drains) {
        sentence += " " + subject_ + " may still get requests" +
                    (goal_ == Goal::Deploy ? ", so nothing was run." : ".");
    }
    code_ = problem.code();
    end(false, std::move(sentence));
    return false;
}

void Deployment::await_turn(Instant now, const Round& round) {
    const std::size_t asked = granted_ + 1;
    granted_ = 0;
    std::string holder;
    std::string missing;
    if (round.answers.empty()) {
        missing =
            round.delivery.is_served() ? "no balancer is known" : awaited_text(round.delivery);
    }
    for (const Answer& answer : round.answers) {
        if (!answer.report) {
            missing = silence_of(answer);
            break;
        }
        const Turn& turn = answer.report->turn;
        if (!turn.stopped_by.empty()) {
            return end(false, "the deployment of " + subject_ + " failed on " + turn.stopped_by +
                                  ", so nothing was run here");
        }
        if (turn.is_granted) {
            ++granted_;
            continue;
        }
        if (granted_ >= asked) {  // It is asked in the next round.
            ask_at_ = now;
            return;
        }
        holder = turn.holder;
        const auto& reports = answer.report->applications;
        if (!holder.empty()) {
            missing = "another deployment is in progress on " + holder;
        } else if (!reports.empty() && reports.front().is_last() && reports.front().others > 0) {
            missing = "no other backend of " + subject_ + " is healthy";
        } else {
            missing = answer.balancer + " has just started, and cannot coordinate deployments yet";
        }
        break;
    }
    if (std::exchange(holder_, holder) != holder) began_ = now;
    if (!missing.empty()) return wait(now, missing, "; nothing was run");
    report("it is this machine's turn");
    report_last_backend(round);
    begin(now, Step::Drain);
}

void Deployment::report_last_backend(const Round& round) {
    bool is_held = false;
    std::set<std::string> not_holding;
    for_each_report(round, [&](const std::string& balancer, const ApplicationReport& each) {
        if (!each.is_last()) return;
        is_held = is_held || each.can_hold;
        if (!each.can_hold) not_holding.insert(balancer);
    });
    is_held_ = is_held;
    const std::string only = "this is the only backend of " + subject_;
    if (!not_holding.empty()) {
        report("warning: " + only + " and " + shortened_list(not_holding) +
               " cannot hold its requests, so visitors get 503 until it is healthy again");
    } else if (is_held) {
        report(only + ", so new requests wait for up to " +
               rough_text(std::min<Duration>(timeout_, hold_longest)));
    }
}

void Deployment::await_sibling(Instant now, const Round& round) {
    std::string missing;
    bool may_start = false;
    for_each_report(round, [&](const std::string&, const ApplicationReport& each) {
        if (!each.is_last()) return;
        may_start = may_start || each.others_drain;
        if (each.starting.empty()) return;
        missing = each.name + " on " + each.starting +
                  " is not healthy yet, and this is the last healthy backend";
    });
    if (!missing.empty()) return wait(now, missing, "; nothing is drained");
    if (!may_start || now - began_ >= undrain_latency) begin(now, Step::Drain);
}

void Deployment::handle_drained(Instant now, bool is_safe, const std::string& sentence) {
    if (step_ != Step::Drain) return;
    if (!is_safe) return end(false, sentence + (goal_ == Goal::Deploy ? "; nothing was run" : ""));
    drained_ = sentence;
    if (ask_at_ != never) ask_at_ = now;
}

/// Says why the round may lack some running requests; empty if it has them all.
std::string Deployment::missing_count(const Round& round) {
    std::set<std::string> gone = counted_by_;
    std::string cause;
    for (const Answer& answer : round.answers) {
        counted_by_.insert(answer.balancer);
        gone.erase(answer.balancer);
        if (!answer.can_report) {
            cause = answer.balancer + " runs an earlier version";
        } else if (!answer.report) {
            cause = silence_of(answer);
        } else if (!answer.report->count_error.empty()) {
            cause = "on " + answer.balancer + ", " + answer.report->count_error;
        }
    }
    // The proxy of a balancer continues to run without its node.
    if (!gone.empty()) cause = *gone.begin() + " is offline";
    return cause.empty() ? "" : "running requests cannot be counted (" + cause + ")";
}

void Deployment::fail_on_requests(const std::string& awaited, Duration waited) {
    const bool is_deployment = goal_ == Goal::Deploy;
    const bool ends_drain = is_deployment || on_timeout_ == OnTimeout::EndDrain;
    if (ends_drain && !is_deployment) actions_.add(EndDrain{});
    time_out(awaited, waited,
             std::string(is_deployment ? "; nothing was run" : "; it is not safe to stop") +
                 (ends_drain ? ", and the drain has ended" : ", and the drain continues") +
                 ". Use a longer --timeout, or --force to go on anyway");
}

void Deployment::await_requests(Instant now, const Round& round) {
    const RequestTally tally = tally_requests(round);
    const bool is_held = goal_ == Goal::Deploy && tally.can_hold;
    const Duration longest = is_held ? std::min(timeout_, held_requests_longest) : timeout_;
    const Duration undecided_longest = is_held ? longest / held_undecided_divisor : longest;
    const std::string undecided = counted(tally.undecided, "connection") + " that may be streaming";
    std::string awaited = missing_count(round);
    if (tally.running > 0) awaited = counted(tally.running, "request") + " under way";

    if (awaited.empty() ? tally.undecided > 0 && now - began_ < undecided_longest
                        : now - began_ < longest) {
        busy_at_ = now;
        return report("waiting: " + (awaited.empty() ? undecided : awaited));
    }
    // A forced drain of the last backend turns every visitor away, so it does not await late ones.
    const bool ends_site = goal_ == Goal::Drain && on_timeout_ == OnTimeout::GoOn && !tally.goes_on;
    if (awaited.empty() && !ends_site && now - busy_at_ < requests_quiet) {
        ask_at_ = std::min(ask_at_, busy_at_ + requests_quiet);
        return;
    }
    if (!awaited.empty() && on_timeout_ != OnTimeout::GoOn)
        return fail_on_requests(awaited, longest);

    const std::string forced = "going on after " + rough_text(longest) + ": " + awaited;
    if (tally.undecided > 0) report("warning: no longer waiting for " + undecided);
    if (tally.long_lived > 0)
        report(long_lived_text(tally.long_lived) + ", which the restart will close");
    if (goal_ == Goal::Deploy) {
        if (!awaited.empty()) report("warning: " + forced);
        return begin(now, Step::Command);
    }
    std::string sentence =
        awaited.empty() ? drained_ : subject_ + " is drained; warning: " + forced;
    if (!tally.unserved.empty()) {
        sentence += "; warning: no other backend of " + shortened_list(tally.unserved) +
                    " is healthy, so visitors get an error (503)";
    }
    end(true, std::move(sentence));
}

void Deployment::handle_command(Instant now, const std::string& failure) {
    if (step_ != Step::Command) return;
    if (!failure.empty()) {
        return end(false, "the command " + failure + "; the drain of " + subject_ +
                              " has ended, and deployments that wait on other machines stop");
    }
    begin(now, Step::Socket);
}

void Deployment::await_socket(Instant now, const Round& round) {
    if (!round.closed_socket.empty()) {
        return wait(now, "nothing listens on " + round.closed_socket,
                    ", so deployments that wait on other machines stop");
    }
    actions_.add(EndDrain{});
    report("running a fresh health check");
    begin(now, Step::Health);
}

void Deployment::await_traffic(Instant now, const Round& round) {
    std::string missing = round.answers.empty() ? "no balancer is known" : round.unhealthy;
    std::vector<std::string> senders;
    std::vector<std::string> keepers;
    std::vector<std::string> earlier;
    for (const Answer& answer : round.answers) {
        if (answer.out_of_reach.contains(std::string(application_of_instance(subject_)))) continue;
        const bool is_reserve =
            answer.report && !answer.report->applications.empty() &&
            std::ranges::all_of(answer.report->applications, &ApplicationReport::is_reserve);
        (!answer.can_report ? earlier : is_reserve ? keepers : senders).push_back(answer.balancer);
        if (!answer.can_report || !missing.empty()) continue;
        if (!answer.report) {
            missing = silence_of(answer);
        } else if (const auto& reports = answer.report->applications;
                   reports.empty() || !std::ranges::all_of(reports, [&](const auto& each) {
                       return ((each.gets_traffic || each.is_reserve) && each.is_healthy) ||
                              answer.out_of_reach.contains(each.name);
                   })) {
            missing = round.delivery.is_served()
                          ? answer.balancer + " does not send traffic to " + subject_ + " here yet"
                          : awaited_text(round.delivery);
        }
    }
    if (!missing.empty()) return wait(now, missing, "; on a balancer, scrimplb explain says why");
    end(true, subject_ + " is healthy" +
                  (senders.empty() ? "" : " and gets traffic from " + shortened_list(senders)) +
                  (keepers.empty() ? "" : "; it is in reserve on " + shortened_list(keepers)) +
                  (earlier.empty() ? ""
                                   : "; " + shortened_list(earlier) +
                                         " runs an earlier version and cannot confirm it") +
                  (goal_ == Goal::Deploy ? not_restarted(round) : ""));
}

}  // namespace scrimp::service
