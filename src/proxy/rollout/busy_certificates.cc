#include "proxy/rollout/busy_certificates.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "proxy/generator/shared_certificates.h"

namespace scrimp::proxy::rollout {
namespace {

/// A smaller share of all requests saves too little CPU time to justify a server's memory.
constexpr std::uint64_t busy_percent_min = 1;
/// A certificate replaces a chosen one only if it has more than this multiple of its requests.
constexpr std::uint64_t replacement_factor = 2;

/// Has only the certificates that can share a server, by their names.
std::map<std::string_view, std::uint64_t> requests_by_certificate(const Routes& routes,
                                                                  const RenderOptions& options,
                                                                  const TrafficCounts& traffic) {
    std::map<service::Name, std::set<std::size_t>> by_application;
    for (const service::Route* route : routes) {
        const service::Application& application = route->application;
        if (application.listen_port != options.https_port) continue;
        for (const service::Domain& domain : application.domains) {
            if (const auto index = options.certificates->find(domain))
                by_application[application.name].insert(*index);
        }
    }
    std::map<std::string_view, std::uint64_t> requests;
    for (const auto& [application, indexes] : by_application) {
        const std::uint64_t share = traffic.recent_requests(application) / indexes.size();
        for (const std::size_t index : indexes) {
            const Certificate& certificate = options.certificates->all()[index];
            if (!certificate.encrypted_copy.empty()) requests[certificate.name] += share;
        }
    }
    return requests;
}

}  // namespace

std::set<std::string> choose_busy_certificates(const Routes& routes, const RenderOptions& options,
                                               const TrafficCounts& traffic) {
    std::set<std::string> busy = options.busy_certificates;
    if (!options.certificates) return busy;
    const auto requests = requests_by_certificate(routes, options, traffic);
    const auto requests_of = [&requests](std::string_view name) -> std::uint64_t {
        const auto found = requests.find(name);
        return found == requests.end() ? 0 : found->second;
    };
    std::uint64_t total = 0;
    std::vector<std::string_view> candidates;
    for (const auto& [name, count] : requests) {
        total += count;
        if (!busy.contains(std::string(name))) candidates.push_back(name);
    }
    std::ranges::stable_sort(candidates, std::ranges::greater(), requests_of);
    for (const std::string_view name : candidates) {
        const std::uint64_t count = requests_of(name);
        if (count < busy_requests_min || count * 100 < total * busy_percent_min) break;
        if (busy.size() >= busy_certificates_max) {
            const auto quietest = std::ranges::min_element(busy, {}, requests_of);
            if (count <= requests_of(*quietest) * replacement_factor) break;
            busy.erase(quietest);
        }
        busy.emplace(name);
    }
    return busy;
}

}  // namespace scrimp::proxy::rollout
