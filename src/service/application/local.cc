#include "service/application/local.h"
#include "service/application/option_rows.h"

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
        for_each_option([&options](const auto& row) {
            if (row.applies.announced == Announced::UnlessLocal) options.*row.member = {};
        });
        options.folder_prefix.clear();
        options.tls_name.clear();
        application.options = SharedOptions(std::move(options));
        application.application_port = discard_port;
    }
}

}  // namespace scrimp::service
