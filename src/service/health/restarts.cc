#include "service/health/restarts.h"

#include <algorithm>

namespace scrimp::service {

void Restarts::begin(const std::string& application, Duration hold) {
    restarts_[application] = {.hold = hold};
}

void Restarts::end(const std::string& application) {
    const auto found = restarts_.find(application);
    if (found != restarts_.end()) found->second.has_ended = true;
}

void Restarts::handle_conditions(const Conditions& conditions) {
    std::erase_if(restarts_, [&conditions](const auto& restart) {
        const auto awaits_check = [&restart](const NamedCondition& each) {
            return each.application.text() == restart.first &&
                   each.condition.state == Availability::Initial;
        };
        return restart.second.has_ended && std::ranges::none_of(conditions, awaits_check);
    });
}

Conditions Restarts::marked(Conditions conditions) const {
    for (NamedCondition& each : conditions) {
        const auto found = restarts_.find(each.application.text());
        if (found == restarts_.end() || each.condition.state == Availability::Maintenance) continue;
        each.condition = deploying_condition(found->second.hold);
    }
    return conditions;
}

}  // namespace scrimp::service
