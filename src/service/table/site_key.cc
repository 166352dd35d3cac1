#include "service/table/site_key.h"

#include "service/table/places.h"

namespace scrimp::service {

SiteKey SiteKey::of(const Application& application, const Domain& domain, std::string_view path) {
    if (is_stream(application.protocol)) return {port_key(application)};
    return {port_key(application), domain.text(), std::string(without_slash(path))};
}

SiteKey SiteKey::first_of(const Application& application) {
    return of(application, application.domains.front(), paths_of(application).front());
}

std::vector<SiteKey> SiteKey::all_of(const Application& application) {
    if (is_stream(application.protocol)) return {{port_key(application)}};
    std::vector<SiteKey> keys;
    for (const Domain& domain : application.domains) {
        for (const std::string& path : paths_of(application))
            keys.push_back(of(application, domain, path));
    }
    return keys;
}

std::string SiteKey::text() const {
    return domain.empty() ? "port " + std::to_string(listen_port()) : domain + path;
}

}  // namespace scrimp::service
