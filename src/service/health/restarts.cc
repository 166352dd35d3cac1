#include "service/health/restarts.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/application/local.h"
#include "text/text_format.h"

namespace scrimp::service {

void Restarts::begin(const std::string& application, Duration hold) {
    restarts_[std::string(application_of_instance(application))] = {.hold = hold};
}

void Restarts::end(const std::string& application) {
    const auto found = restarts_.find(std::string(application_of_instance(application)));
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

std::map<std::string, std::string> sharing_target(const std::vector<Application>& applications,
                                                  const Conditions& conditions,
                                                  const std::string& name) {
    const auto target_of = [](const Application& each) -> std::string {
        const Options& options = *each.options;
        if (!uses_port(options)) return options.application_socket;
        if (each.application_port == discard_port) return "";
        return fmt::format("{} {} {}", is_local(each) ? "" : options.application_host,
                           each.application_port, each.protocol == Protocol::Udp);
    };
    std::set<std::string> targets;
    for (const Application& each : applications) {
        if (each.name.text() == name) targets.insert(target_of(each));
    }
    targets.erase("");
    std::map<std::string, std::string> others;
    for (const Application& each : applications) {
        if (each.name.text() == name || !targets.contains(target_of(each))) continue;
        const std::vector<std::string>& paths = each.options->paths;
        others.emplace(each.name.text(),
                       each.domains.front().text() + (paths.empty() ? "" : paths.front()));
    }
    for (const NamedCondition& each : conditions) {
        const Availability state = each.condition.state;
        if (state == Availability::Draining || state == Availability::Maintenance)
            others.erase(each.application.text());
    }
    return others;
}

Result<std::string> instance_at(const std::vector<Application>& applications,
                                const std::string& name, std::string_view target) {
    const std::vector<std::string> instances = instance_names(applications);
    std::set<std::string> found;
    std::set<std::string> targets;
    for (std::size_t i = 0; i < applications.size(); ++i) {
        if (applications[i].name.text() != name) continue;
        const std::string& host = applications[i].options->application_host;
        const std::string port = std::to_string(applications[i].application_port);
        const std::string full = host.empty() ? port
                                 : host.find(':') == std::string::npos
                                     ? fmt::format("{}:{}", host, port)
                                     : fmt::format("[{}]:{}", host, port);
        if (equal_but_for_case(target, full)) return instances[i];
        const bool is_here = host.empty() || is_local(applications[i]);
        if (target == port || (is_here && target == "localhost:" + port))
            found.insert(instances[i]);
        targets.insert(full);
    }
    if (found.size() == 1) return *found.begin();
    return fail(fmt::format("must be one of the targets of {} on this machine: {}", name,
                            shortened_list(targets)));
}

}  // namespace scrimp::service
