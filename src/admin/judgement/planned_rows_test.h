// Completes rows that a test has written by hand with what a balancer's plan would say of them.
#pragma once

#include <algorithm>
#include <vector>

#include "admin/judgement/judgement.h"

namespace scrimp::admin {

inline void add_verdicts(RoutesView& view) {
    for (RouteRow& route : view.routes) {
        std::vector<service::UpstreamStatus> upstreams;
        for (UpstreamRow& row : route.upstreams) {
            const auto refusal = std::ranges::find_if(view.refusals, [&](const auto& each) {
                return each.member_name == row.member_name &&
                       (each.application.empty() || each.application == route.application);
            });
            row.refusal = refusal == view.refusals.end() ? std::nullopt : std::optional(*refusal);
            upstreams.push_back({.condition = {row.state, row.reason},
                                 .in_rotation = row.in_rotation,
                                 .since = Instant(std::chrono::seconds{row.since.value_or(0)}),
                                 .is_reserve = row.is_reserve,
                                 .refusal = row.refusal ? &*row.refusal : nullptr});
        }
        route.verdict = service::site_verdict(upstreams);
    }
}

inline Judgement judge_rows(Situation situation) {
    if (situation.routes == nullptr) return judge(situation);
    RoutesView view = *situation.routes;
    add_verdicts(view);
    situation.routes = &view;
    return judge(situation);
}

}  // namespace scrimp::admin
