#include "admin/judgement/unready_containers.h"

namespace scrimp::admin {

bool is_container_reason(std::string_view reason) {
    return reason.substr(0, reason.find(':')) == service::reason::container;
}

bool fails_only_container_check(service::Availability state, std::string_view reason) {
    return state == service::Availability::Unhealthy && is_container_reason(reason);
}

StillServed find_still_served(std::span<const service::UpstreamStatus> statuses) {
    StillServed found;
    std::set<const service::Application*> served_routes;
    for (const service::UpstreamStatus& each : statuses) {
        const auto& [state, reason] = each.condition;
        if (each.in_rotation && (state == service::Availability::Healthy ||
                                 fails_only_container_check(state, reason))) {
            served_routes.insert(each.routed);
        }
    }
    for (const service::UpstreamStatus& each : statuses) {
        if (is_container_reason(each.condition.reason) && served_routes.contains(each.routed))
            found.emplace(each.member_name, each.application->name.text());
    }
    return found;
}

}  // namespace scrimp::admin
