#include "plan/setup/containers.h"

#include "base/strings.h"

namespace scrimp::plan {
namespace {

std::string container_engine_name(const SetupFacts& facts) {
    return facts.has_docker ? "Docker" : "Podman";
}

}  // namespace

std::optional<std::string> container_question(const SetupOptions& options,
                                              const SetupFacts& facts) {
    if (!facts.has_docker && !facts.has_podman) return std::nullopt;
    if (options.serves_containers.has_value() || options.print_only || options.runs ||
        facts.is_set_up_as(options.is_balancer)) {
        return std::nullopt;
    }
    return "Serve the containers of " + container_engine_name(facts) + " by their labels? [y/N] ";
}

SetupContainers plan_containers(const SetupOptions& options, const SetupFacts& facts) {
    const bool was_asked = container_question(options, facts).has_value();
    const bool serves = was_asked ? lower(facts.container_answer).starts_with('y')
                                  : options.serves_containers.value_or(false);
    SetupContainers containers;
    if (serves) {
        if (facts.has_podman && !facts.has_docker) containers.units.emplace_back("podman.socket");
        containers.units.emplace_back("scrimplb-containers");
    } else if (was_asked) {
        containers.notes.push_back(
            {"containers",
             "of " + container_engine_name(facts) + " are not served; --containers turns that on"});
    }
    return containers;
}

}  // namespace scrimp::plan
