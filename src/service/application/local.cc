#include "service/application/local.h"

#include <algorithm>
#include <utility>

namespace scrimp::service {

bool is_local(const Application& application) {
    const std::string& host = application.options->application_host;
    return host == "127.0.0.1" || host == "::1" || !local_path(*application.options).empty();
}

void conceal_local(std::vector<Application>& applications, Conditions& conditions) {
    const Conditions own = sorted_conditions(conditions);
    for (Application& application : applications) {
        if (!is_local(application)) continue;
        Condition told = condition_of(own, application);
        if (told.state != Availability::Draining && told.state != Availability::Maintenance)
            told = {Availability::Unhealthy, std::string(reason::local)};
        conditions.push_back({application.name, std::move(told), discard_port});
        Options options = *application.options;
        options.application_host = options.folder = options.application_socket = "";
        options.folder_prefix.clear();
        options.spa.reset();
        application.options = SharedOptions(std::move(options));
        application.application_port = discard_port;
    }
}

}  // namespace scrimp::service
