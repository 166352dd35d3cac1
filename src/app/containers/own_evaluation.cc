#include "app/containers/own_evaluation.h"

#include <algorithm>

namespace scrimp::app {

bool needs_own_evaluation(bool is_balancer, std::span<const plan::Evaluation> evaluations) {
    const auto is_checked = [](const plan::Evaluation& each) { return each.unchecked.empty(); };
    return is_balancer && evaluations.size() <= 1 && std::ranges::none_of(evaluations, is_checked);
}

plan::Evaluation evaluate_as_only_balancer(plan::Proposal proposal, Config config,
                                           const proxy::Generator& installed) {
    LoadBalancerConfig& settings = config.load_balancer_config;
    if (!config.load_balancer) {
        settings.generator = installed.name;
        settings.policy = {.lacks = installed.lacks_with_streams != nullptr
                                        ? installed.lacks_with_streams
                                        : installed.lacks,
                           .http_ports = {settings.render.http_port, settings.render.https_port}};
    }
    for (const service::Application& each : service::with_paths_apart(config.applications)) {
        if (std::ranges::count(proposal.names, each.name.folded()) == 0)
            proposal.applications.push_back(each);
    }
    plan::Evaluation evaluation =
        plan::evaluate_alone(settings.policy, {config.bind.port}, proposal);
    evaluation.balancer = "this machine (" + settings.generator + ")";
    return evaluation;
}

}  // namespace scrimp::app
