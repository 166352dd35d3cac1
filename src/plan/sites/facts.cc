#include "plan/sites/facts.h"

#include <algorithm>

namespace scrimp::plan {

bool LocalApplication::has_domain(const std::string& domain) const {
    return std::ranges::count(application.domains, domain, &service::Domain::text) > 0;
}

bool LocalApplication::is_candidate_for(const service::Site& site) const {
    return application.name.folded() == site.domains.front() ||
           std::ranges::any_of(site.domains, [this](const auto& each) { return has_domain(each); });
}

Result<service::ReadApplications> MachineFacts::read(const ApplicationFile& file) const {
    Json json = file.to_json();
    Mistakes mistakes;
    service::ReadApplications found = service::read_applications(json, "", mistakes, access);
    if (mistakes.count() > 0) return fail(mistakes.lines().front());
    return found;
}

ApplicationFile MachineFacts::spelled(const ApplicationFile& file) const {
    Json json = file.to_json();
    Mistakes mistakes;
    (void)service::read_applications(json, "", mistakes, access);
    return mistakes.count() > 0 ? file : ApplicationFile::from_json(json);
}

}  // namespace scrimp::plan
