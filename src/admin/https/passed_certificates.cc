#include "admin/https/passed_certificates.h"

#include <algorithm>

#include <fmt/format.h>

#include "admin/judgement/typed_domain.h"
#include "problems/certificate_kinds.h"
#include "service/table/places.h"

namespace scrimp::admin {
namespace {

Problem capture_problem(const service::Domain& passed, const service::Domain& covered) {
    return {&problems::certificate_too_wide, passed.text(),
            fmt::format("The certificate of {0} also covers {1}, so browsers may send requests for "
                        "{1} to {0}, bypassing the balancer's rules.",
                        typed_domain(passed.text()), typed_domain(covered.text())),
            "Give the application a certificate for its own names only, or turn off HTTP/2 in the "
            "application."};
}

}  // namespace

std::vector<CertificateProbe> passed_probes(const service::RoutingTable& served) {
    std::vector<CertificateProbe> probes;
    for (const service::Route& route : served.routes) {
        const service::Application& application = route.application;
        if (passes_tls(application))
            probes.push_back({application.domains.front(), application.listen_port});
    }
    return probes;
}

Problem captured_site_warning(const service::RoutingTable& served, const CertificateProbe& probe,
                              const proxy::Certificate& shown) {
    for (const service::Route& route : served.routes) {
        const service::Application& other = route.application;
        if (other.listen_port != probe.port || service::is_at(other, probe.port, probe.domain, "/"))
            continue;
        for (const service::Domain& domain : other.domains) {
            if (shown.is_for(domain)) return capture_problem(probe.domain, domain);
        }
    }
    return {};
}

Problem wide_certificate_warning(const service::Application& application,
                                 const std::vector<service::Domain>& names) {
    const auto wider = std::ranges::find_if(names, [&application](const service::Domain& name) {
        return name.text().starts_with('*') &&
               !std::ranges::binary_search(application.domains, name);
    });
    return wider == names.end() ? Problem{} : capture_problem(application.domains.front(), *wider);
}

}  // namespace scrimp::admin
