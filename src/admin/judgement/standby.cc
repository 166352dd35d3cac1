#include "admin/judgement/standby.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/site_problems.h"
#include "admin/judgement/words.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

using service::Availability;

/// Explains why the primaries get no requests, and what brings them back.
Problem primary_problem(const RouteRow& route) {
    const auto rank = [](const UpstreamRow& each) {
        return std::pair(each.is_standby, each.state != Availability::Healthy);
    };
    const UpstreamRow& primary = *std::ranges::min_element(route.upstreams, {}, rank);
    const std::string& name = route.application;
    const std::string& machine = primary.member_name;
    if (primary.is_standby) {
        return {.cause = "No primary is online.",
                .fix = fmt::format("Start the primary, or make the standby the primary with "
                                   "`scrimplb unset {} standby` on {}.",
                                   name, machine)};
    }
    if (primary.state == Availability::Healthy) {
        return {
            .cause = fmt::format("The primary on {} is healthy, and takes over once it has been "
                                 "healthy on all balancers for `failback-delay`.",
                                 machine),
            .fix = "Run `scrimplb routes` to see when that is, or which balancer cannot use it."};
    }
    Problem problem = upstream_problem(name, primary);
    if (is_planned_state(primary.state)) {
        problem.fix = fmt::format(
            "To switch back, run `scrimplb {} {}`{}.",
            primary.state == Availability::Draining ? "undrain" : "maintenance off", name,
            route.awaits_failback ? fmt::format(", then `scrimplb failback {}`", name) : "");
    }
    return problem;
}

Problem standby_active_problem(const RouteRow& route, const UpstreamRow& standby) {
    const Problem primary = primary_problem(route);
    return {&problems::standby_active, route.application,
            fmt::format("{} has switched to its standby on {}. {}", route.application,
                        standby.member_name, primary.cause),
            primary.fix};
}

Problem standby_down_problem(const std::string& application, const std::string& cause,
                             const std::string& fix) {
    return {&problems::standby_down, application,
            fmt::format("The standby of {} is down. {}", application, cause), fix};
}

/// `standby` is the problem that the standby would have otherwise.
Problem failback_problem(const RouteRow& route, const UpstreamRow& primary,
                         const Problem& standby) {
    const std::string& name = route.application;
    const bool is_down = standby.is(problems::standby_down);
    return {&problems::failback_needed, name,
            fmt::format("The primary of {} on {} is healthy, but the site stays on its standby, "
                        "which may have newer data.{}",
                        name, primary.member_name, is_down ? " " + standby.cause : ""),
            is_down ? fmt::format("Start the standby. To use the primary's data instead, run "
                                  "`scrimplb failback {}`.",
                                  name)
                    : fmt::format("Copy the standby's data to the primary, then run `scrimplb "
                                  "failback {}`.",
                                  name)};
}

}  // namespace

StandbyState judge_standby(const RouteRow& route) {
    StandbyState state;
    const std::string& name = route.application;
    if (!route.missing_standby.empty()) {
        state.count = 1;
        state.problem = standby_down_problem(
            name, fmt::format("{} is not online.", route.missing_standby),
            fmt::format("Start {} and its node. If the site no longer has a standby, run `scrimplb "
                        "release {}` on each balancer.",
                        route.missing_standby, release_subject(route)));
    }
    for (const UpstreamRow& each : route.upstreams) {
        if (!each.is_standby) continue;
        ++state.count;
        state.is_healthy = state.is_healthy || each.state == Availability::Healthy;
        if (state.problem.is(problems::standby_active)) continue;
        if (is_failing_state(each.state)) {
            const Problem failure = upstream_problem(name, each);
            state.problem = standby_down_problem(name, failure.cause, failure.fix);
        } else if (!each.is_reserve) {
            state.problem = standby_active_problem(route, each);
        }
    }
    const auto primary = std::ranges::find_if(route.upstreams, [](const UpstreamRow& each) {
        return !each.is_standby && each.state == Availability::Healthy;
    });
    if (route.awaits_failback && primary != route.upstreams.end())
        state.problem = failback_problem(route, *primary, state.problem);
    return state;
}

}  // namespace scrimp::admin
