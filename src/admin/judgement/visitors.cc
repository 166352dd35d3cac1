#include "admin/judgement/visitors.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/site_problems.h"
#include "problems/node_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

/// Fewer errors in a minute may be those of a single page.
constexpr std::uint32_t errors_min = 5;
/// A sample may have none of the successes among so many requests in a minute. It has all errors.
constexpr double requests_min_of_sample = 300;
constexpr double all_share = 0.9;
constexpr double many_share = 0.2;

/// Returns true if the latest successes are very unlikely for a site that still fails at its rate.
bool has_recovered(const proxy::TrafficFigures& traffic) {
    constexpr double chance_max = 0.001;
    const std::uint64_t successes =
        traffic.successes_since_error / (traffic.is_sample ? proxy::sample_scale : 1);
    return successes >= errors_min &&
           std::pow(1 - traffic.error_share, static_cast<double>(successes)) < chance_max;
}

/// The share of requests that failed in the last minute; 0 with few errors or without figures.
double failing_share(const std::optional<proxy::TrafficFigures>& traffic) {
    if (!traffic) return 0;
    const double requests = traffic->per_second * 60;
    const double errors = requests * traffic->error_share;
    if (traffic->errors < errors_min || errors < errors_min || has_recovered(*traffic)) return 0;
    return traffic->is_sample ? errors / std::max(requests, requests_min_of_sample)
                              : traffic->error_share;
}

double errors_per_second(const std::optional<proxy::TrafficFigures>& traffic) {
    return traffic ? traffic->per_second * traffic->error_share : 0;
}

/// Explains errors that the proxy has sent without asking a backend.
Problem proxy_errors_problem(const Situation& situation, const RouteRow& route) {
    const std::string& name = route.application;
    if (route.concurrency_limit > 0) {
        return {
            &problems::site_overloaded, name,
            fmt::format("The proxy rejects requests for {} with 503, because they wait too long "
                        "at its `concurrency-limit` of {}.",
                        name, route.concurrency_limit),
            fmt::format("Add a backend, or run `scrimplb set {} concurrency-limit {}` if the "
                        "application can handle that.",
                        name, 2 * route.concurrency_limit)};
    }
    const auto share = std::ranges::find_if(situation.reported, [&](const Problem& each) {
        return each.is(problems::site_overloaded) &&
               (each.subject == name || std::ranges::count(route.domains, each.subject) > 0);
    });
    return share == situation.reported.end() ? Problem() : *share;
}

}  // namespace

bool expects_errors(const RouteRow& route) {
    return std::ranges::any_of(route.upstreams, [](const UpstreamRow& each) {
        return each.evidence.speaks_only_websocket;
    });
}

bool fails_now(const std::optional<proxy::TrafficFigures>& traffic) {
    return failing_share(traffic) >= all_share && !traffic->ended_well;
}

bool fails_often(const std::optional<proxy::TrafficFigures>& traffic) {
    return failing_share(traffic) >= many_share;
}

VisitorVerdict judge_visitors(const RouteRow& route) {
    const auto any = [&route](bool VisitorEvidence::* fact) {
        return std::ranges::any_of(route.upstreams,
                                   [fact](const UpstreamRow& each) { return each.evidence.*fact; });
    };
    if (any(&VisitorEvidence::visitors_get_pages)) return VisitorVerdict::Pages;
    if (expects_errors(route)) return VisitorVerdict::Unknown;
    // The cache hides the errors of a site's backends from its visitors.
    const auto may_respond = [](const UpstreamRow& each) {
        return each.in_rotation && !fails_now(each.traffic);
    };
    if (fails_now(route.traffic) ||
        (route.has_cache && std::ranges::none_of(route.upstreams, may_respond)))
        return VisitorVerdict::Errors;
    if (any(&VisitorEvidence::visit_gets_page)) return VisitorVerdict::VisitPage;
    const bool may_work = std::ranges::any_of(route.upstreams, [](const UpstreamRow& each) {
        return each.in_rotation && !each.evidence.visit_problem;
    });
    return may_work ? VisitorVerdict::Unknown : VisitorVerdict::VisitFails;
}

Problem requests_problem(const Situation& situation, const RouteRow& route, bool do_all_fail) {
    if (situation.proxy_failure) return *situation.proxy_failure;
    const auto errors_of = [](const UpstreamRow& each) { return errors_per_second(each.traffic); };
    double from_backends = 0;
    for (const UpstreamRow& each : route.upstreams) from_backends += errors_of(each);
    if (2 * from_backends < errors_per_second(route.traffic)) {
        if (Problem problem = proxy_errors_problem(situation, route)) return problem;
    }
    const auto worst = std::ranges::max_element(route.upstreams, {}, errors_of);
    const bool is_known = from_backends > 0;
    if (is_known && worst->is_machine_silent) return machine_offline_problem(worst->member_name);
    return failing_requests_problem(route.application, is_known ? worst->member_name : "",
                                    do_all_fail);
}

Problem visit_problem(const RouteRow& route) {
    for (const UpstreamRow& each : route.upstreams) {
        if (each.evidence.visit_problem) return each.evidence.visit_problem;
    }
    return {};
}

}  // namespace scrimp::admin
