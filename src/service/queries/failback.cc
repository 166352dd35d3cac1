#include "service/queries/failback.h"

#include <fmt/format.h>

#include "base/strings.h"

namespace scrimp::service {

void visit_fields(StructFields& json, FailbackRequest& request) {
    json.required("site", request.site, any_text);
}

void visit_fields(StructFields& json, FailbackResponse& response) {
    json.required("applications", response.applications);
    json.unless_empty("error", response.error, {FieldLimits::Text::Escaped});
    json.required("delivery", response.delivery);
}

Result<std::string> failback_outcome(const std::string& site, const FailbackResponses& responses) {
    const std::string name = printable_message(site);
    if (responses.empty()) {
        return fail(
            "This node is not connected to a balancer that supports this command. Run `scrimplb "
            "status` to see why.");
    }
    std::size_t applications = 0;
    for (const auto& [balancer, response] : responses) {
        if (!response) continue;
        if (!response->error.empty()) {
            return fail(fmt::format("{} keeps {} on its standby, because {}.", printable(balancer),
                                    name, response->error));
        }
        // A refusal concerns other applications.
        const Delivery::State state = response->delivery.state;
        if (state != Delivery::State::Served && state != Delivery::State::Refused) {
            return fail(fmt::format("{} may still use the standby of {}. {}", printable(balancer),
                                    name, response->delivery.problem.text()));
        }
        applications += response->applications;
    }
    for (const auto& [balancer, response] : responses) {
        if (response) continue;
        return fail(fmt::format(
            "{0} does not respond, and its proxy may still use the standby of {1}. Start its node. "
            "If it is gone for good, run `scrimplb force-leave {0}`.",
            printable(balancer), name));
    }
    if (applications == 0)
        return fail(fmt::format("{} has no standby. `scrimplb routes` shows the sites.", name));
    return fmt::format("{} is served by its primary.", name);
}

}  // namespace scrimp::service
