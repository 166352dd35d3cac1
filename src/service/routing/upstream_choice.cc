#include "service/routing/upstream_choice.h"

#include <algorithm>
#include <cmath>

#include "base/assert.h"
#include "service/application/local.h"

namespace scrimp::service {
namespace {

/// Scales the weights so that the canaries together get `percent` (1 to 99) of the traffic. Within
/// the canaries, and within the others, the ratios stay as they were. The result is as exact as
/// weights up to weight_max allow. If either group is empty, nothing changes and the other gets all
/// traffic.
/// Every proxy supports weights, so generators need no code for canaries.
void share_out(std::span<Upstream> upstreams, const std::vector<bool>& is_canary,
               std::uint8_t percent) {
    SCRIMP_ASSERT(upstreams.size() == is_canary.size());
    double canaries = 0;
    double others = 0;
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        (is_canary[i] ? canaries : others) += upstreams[i].weight;
    }
    if (canaries == 0 || others == 0) return;
    std::vector<double> shares;
    shares.reserve(upstreams.size());
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        shares.push_back(is_canary[i] ? upstreams[i].weight * percent / canaries
                                      : upstreams[i].weight * (100 - percent) / others);
    }
    const double scale = weight_max / *std::ranges::max_element(shares);
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        const auto weight = std::lround(shares[i] * scale);
        upstreams[i].weight = static_cast<std::uint16_t>(std::max(weight, 1L));
    }
}

}  // namespace

void choose_upstreams(Route& route, const RouteGroup& group, OnAllUnhealthy on_all_unhealthy,
                      RefusalList& refusals) {
    // Nothing takes requests for a container that is down, or for a backend that redirects a site
    // which most others serve.
    const auto takes_part = [&route](const Claim& claim) {
        if (claim.fitness.is_reserve) return false;
        if (!route.application.options->redirect_to.empty()) return true;
        if (const std::string& path = local_path(*route.application.options); !path.empty())
            return local_path(*claim.application->options) == path;
        return claim.application->options->redirect_to.empty() &&
               (claim.application->application_port != discard_port ||
                claim.fitness.state == Availability::Healthy);
    };
    std::vector<Fitness> candidates;
    candidates.reserve(group.claims.size());
    for (const Claim& claim : group.claims) {
        if (takes_part(claim)) candidates.push_back(claim.fitness);
    }
    const Choice choice = choose(candidates, on_all_unhealthy);
    route.is_held = choice == Choice::Hold;
    route.upstreams.reserve(group.claims.size());
    std::vector<bool> is_canary;
    const std::optional<Canary>& canary = route.application.options->canary;
    for (const Claim& claim : group.claims) {
        if (!takes_part(claim)) continue;
        if (is_chosen(claim.fitness, choice)) {
            const bool is_repeated = !route.upstreams.empty() &&
                                     route.upstreams.back().endpoint == claim.endpoint &&
                                     route.upstreams.back().member_name == *claim.member_name;
            if (is_repeated) continue;
            const int weight = claim.application->weight * claim.fitness.start_percent / 100;
            route.upstreams.push_back({*claim.member_name, claim.endpoint,
                                       static_cast<std::uint16_t>(std::max(weight, 1))});
            if (canary) is_canary.push_back(*claim.application->label == canary->label);
        } else if (claim.fitness.damped && claim.fitness.state == Availability::Healthy) {
            refusals.add(
                *claim.member_name, route.application.name.text(),
                {RefusalKind::HeldBack,
                 "it failed several times within minutes, and gets no traffic until it stays "
                 "healthy"});
        }
    }
    if (canary) share_out(route.upstreams, is_canary, canary->share);
    // A container has no address while a deployment replaces it. Its route stays held with the
    // previous address, to which the proxy will send the requests that are already waiting.
    if (choice < Choice::Hold || route.is_held || group.incumbent == nullptr ||
        !group.incumbent->is_held) {
        return;
    }
    const std::vector<Upstream>& previous = group.incumbent->upstreams;
    route.is_held = std::ranges::any_of(group.claims, [&previous](const Claim& claim) {
        return claim.fitness.can_hold && !claim.fitness.is_reserve &&
               std::ranges::count(previous, *claim.member_name, &Upstream::member_name) > 0;
    });
    if (route.is_held) route.upstreams = previous;
}

}  // namespace scrimp::service
