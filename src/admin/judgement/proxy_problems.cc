#include "admin/judgement/proxy_problems.h"

#include <cerrno>
#include <system_error>

#include <fmt/format.h>

#include "problems/container_fixes.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "proxy/rollout/port_in_use.h"

namespace scrimp::admin {
namespace {

using FailureKind = proxy::FailureCause::Kind;

std::string balancer_text(const std::string& balancer) {
    return balancer.empty() ? "this machine" : balancer;
}

/// Returns "nginx on vps", to begin a sentence.
std::string proxy_on(const std::string& proxy, const std::string& balancer) {
    return (proxy.empty() ? "The proxy" : proxy) + " on " + balancer_text(balancer);
}

/// The proxy and the activation helper are other programs. They report a full disk only with the
/// system's text for ENOSPC.
bool reports_full_disk(const std::string& output) {
    return output.find(std::generic_category().message(ENOSPC)) != std::string::npos;
}

Problem port_problem(const proxy::FailureCause& cause, const std::string& balancer) {
    return {&problems::port_in_use, balancer,
            as_sentence(proxy::port_in_use_text(cause.port, balancer_text(balancer))),
            cause.kind == FailureKind::SitePort
                ? "Choose another port."
                : "Stop that program, because the reverse proxy needs this port."};
}

Problem write_problem(const std::string& balancer, const std::string& output) {
    const std::string machine = balancer_text(balancer);
    return {&problems::proxy_config_not_written, balancer,
            fmt::format("The proxy's configuration cannot be written on {}: {}", machine,
                        as_sentence(output)),
            reports_full_disk(output)
                ? fmt::format("Free some disk space on {}.", machine)
                : fmt::format("Make that directory writable for Scrimp LB on {}.", machine)};
}

std::string warning_sentence(const proxy::FailureCause& cause) {
    return cause.check_output.empty()
               ? ""
               : "The configuration check warned: " + as_sentence(cause.check_output);
}

std::string error_log_fix(const std::string& balancer) {
    return fmt::format("Read the proxy's error log on {}.", balancer_text(balancer));
}

Problem latest_failure(const std::string& proxy, const RolloutStatus& rollout) {
    return failed_rollout_problem(proxy, rollout.balancer, rollout.cause, rollout.failure);
}

}  // namespace

LeftOutRow left_out_row(const proxy::LeftOut& out) {
    return {out.application, out.listen_port, out.nodes, out.reason, out.cause, out.balancer};
}

Problem left_out_problem(const LeftOutRow& out, const std::string& proxy) {
    const std::string proxy_there = proxy_on(proxy, out.balancer);
    Problem problem{&problems::proxy_rejects_site};
    if (out.cause.kind == FailureKind::SitePort || out.cause.kind == FailureKind::WebPort) {
        problem = port_problem(out.cause, out.balancer);
    } else if (out.cause.kind == FailureKind::NotLoaded) {
        problem.cause = join_sentences(
            fmt::format("{} did not load the configuration for {}.", proxy_there, out.application),
            warning_sentence(out.cause));
        problem.fix = error_log_fix(out.balancer);
    } else {
        problem.cause = fmt::format("{} rejects the configuration for {}: {}", proxy_there,
                                    out.application, as_sentence(out.reason));
        problem.fix = fmt::format("Correct that error, or change the options of {} on {}.",
                                  out.application, out.nodes);
    }
    problem.subject = out.application;
    return problem;
}

Problem silent_proxy_problem(const std::string& proxy, const std::string& balancer) {
    return {&problems::proxy_not_running, balancer,
            proxy_on(proxy, balancer) + " is not responding.",
            proxy.empty() ? "Start the proxy."
                          : fmt::format("Run `systemctl restart {}`{}", proxy,
                                        balancer.empty() ? "."
                                                         : " on " + balancer + "." +
                                                               problems::remote_container_fix)};
}

Problem unstartable_proxy_problem(const std::string& proxy, const std::string& check_output) {
    return {&problems::proxy_not_running, "",
            proxy_on(proxy, "") +
                " is not running, and its configuration check fails: " + as_sentence(check_output),
            proxy.empty()
                ? "Correct that error, then start the proxy."
                : fmt::format("Correct that error, then run `systemctl restart {}`.", proxy)};
}

Problem failed_rollout_problem(const std::string& proxy, const std::string& balancer,
                               const proxy::FailureCause& cause, const std::string& output) {
    if (cause.kind == FailureKind::Write || reports_full_disk(output)) {
        return write_problem(balancer, output);
    }
    const std::string proxy_there = proxy_on(proxy, balancer);
    const std::string correct_it =
        fmt::format("Correct that error on {}.", balancer_text(balancer));
    switch (cause.kind) {
        case FailureKind::SitePort:
        case FailureKind::WebPort:
            return port_problem(cause, balancer);
        case FailureKind::ReloadCommand:
            return {&problems::proxy_reload_failed, balancer,
                    proxy_there + " cannot be reloaded: " + as_sentence(output), correct_it};
        case FailureKind::NotLoaded:
            return {&problems::proxy_reload_failed, balancer,
                    join_sentences(proxy_there + " did not load its new configuration.",
                                   warning_sentence(cause)),
                    error_log_fix(balancer)};
        case FailureKind::Stopped:
        case FailureKind::Silent: {
            Problem problem = silent_proxy_problem(proxy, balancer);
            problem.cause = join_sentences(problem.cause,
                                           cause.kind == FailureKind::Stopped
                                               ? "The reload command failed: " + as_sentence(output)
                                               : warning_sentence(cause));
            return problem;
        }
        case FailureKind::Check:
        case FailureKind::Write:
            break;
    }
    return {&problems::proxy_check_failed, balancer,
            fmt::format("The configuration check for {} on {} fails: {}",
                        proxy.empty() ? "the proxy" : proxy, balancer_text(balancer),
                        as_sentence(cause.check_output.empty() ? output : cause.check_output)),
            correct_it};
}

Problem pinned_problem(const std::string& proxy, const std::string& balancer,
                       const std::string& generation) {
    return {&problems::config_pinned, balancer,
            fmt::format("{} is pinned to generation {}, so changes are not applied.",
                        proxy_on(proxy, balancer), generation),
            fmt::format("Run `scrimplb config unpin` on {}.", balancer_text(balancer))};
}

Problem unserved_problem(const std::string& proxy, const RolloutStatus& rollout) {
    if (!rollout.pinned.empty()) return pinned_problem(proxy, rollout.balancer, rollout.pinned);
    if (!rollout.failure.empty()) return latest_failure(proxy, rollout);
    return {
        &problems::change_pending, rollout.balancer,
        join_sentences(proxy_on(proxy, rollout.balancer) + " has not loaded the latest change yet.",
                       rollout.waits_for.empty()
                           ? ""
                           : "The change is waiting for " + as_sentence(rollout.waits_for))};
}

std::vector<Problem> rollout_problems(const std::string& proxy, const RolloutStatus& rollout) {
    std::vector<Problem> found;
    if (!rollout.failure.empty()) {
        Problem failure = latest_failure(proxy, rollout);
        if (!rollout.unheard || !failure.is(problems::proxy_not_running)) {
            found.push_back(std::move(failure));
        }
    }
    if (!rollout.pinned.empty()) {
        found.push_back(pinned_problem(proxy, rollout.balancer, rollout.pinned));
    }
    return found;
}

Problem lost_guards_problem(const std::vector<std::string>& closed, bool is_holding) {
    const std::string effect =
        is_holding
            ? "The proxy keeps its configuration, and no change is applied."
            : fmt::format("Sites that may be less protected than before reject all clients{}.",
                          closed.empty() ? "" : ": " + shortened_list(closed));
    return {
        &problems::guards_lost, "",
        "The balancer's record of guards was damaged or deleted. " + effect,
        "Check the guards with `scrimplb set SITE` on a backend. To serve them as they are, run "
        "`scrimplb config unpin` on the balancer."};
}

}  // namespace scrimp::admin
