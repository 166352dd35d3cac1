#include "service/queries/purge.h"

#include <fmt/format.h>

#include "base/strings.h"

namespace scrimp::service {

void visit_fields(StructFields& json, PurgeRequest& request) {
    json.required("site", request.site, any_text);
}

void visit_fields(StructFields& json, PurgeResponse& response) {
    json.required("caches", response.caches);
    json.required("delivery", response.delivery);
}

Result<std::string> purge_outcome(const std::string& site, const PurgeResponses& responses) {
    const std::string name = printable_message(site);
    std::size_t caches = 0;
    for (const auto& [balancer, response] : responses) {
        if (!response) {
            return fail(fmt::format(
                "{0} does not respond, and may still have copies of {1}. Repeat this command when "
                "that balancer is back. If it is gone for good, run `scrimplb force-leave {0}`.",
                printable(balancer), name));
        }
        // A refusal concerns other applications, or closes this one.
        const Delivery::State state = response->delivery.state;
        if (state != Delivery::State::Served && state != Delivery::State::Refused) {
            return fail(fmt::format("{} may still serve copies of {}. {}", printable(balancer),
                                    name, response->delivery.problem.text()));
        }
        caches += response->caches;
    }
    if (caches > 0) return fmt::format("The cache of {} is empty.", name);
    return fail(fmt::format(
        "No balancer caches {}. `scrimplb routes` shows the sites and their options. A site with a "
        "guard is never cached.",
        name));
}

}  // namespace scrimp::service
