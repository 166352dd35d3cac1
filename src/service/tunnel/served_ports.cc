#include "service/tunnel/served_ports.h"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "service/application/local.h"
#include "service/tunnel/addresses.h"

namespace scrimp::service {
namespace {

bool has_real_port(const Application& application) {
    return uses_port(*application.options) && application.application_port != discard_port;
}

/// Balancers reach a public address by themselves, and nothing forwards IPv4 to IPv6.
std::optional<Endpoint> forwarding_target(const Application& application) {
    static const std::vector<Network> behind_backend = private_networks();
    const auto host = parse_ip(application.options->application_host, application.application_port);
    const bool is_forwarded = has_real_port(application) && host && host->is_ipv4() &&
                              !host->is_link_local() && is_allowed(*host, behind_backend);
    return is_forwarded ? std::optional(*host) : std::nullopt;
}

/// Gives each application and target its port.
class PortGiver {
  public:
    PortGiver(std::vector<ForwardedPort>& given, const std::vector<Application>& applications)
        : given_(given) {
        for (const Application& each : applications) {
            if (!forwarding_target(each)) taken_.insert(each.application_port);
        }
        std::erase_if(given_, [this](const ForwardedPort& each) {
            return !taken_.insert(each.served.port).second;
        });
        for (const ForwardedPort& each : given_)
            ports_[{each.application, *each.served.target, each.served.is_udp}] = each.served.port;
    }

    [[nodiscard]] ServedPort port_of(const Application& application, const Endpoint& target) {
        ServedPort served{.is_udp = application.protocol == Protocol::Udp, .target = target};
        const std::string name = application.name.folded();
        const auto [place, is_new] = ports_.try_emplace({name, target, served.is_udp});
        served.port = place->second = is_new ? next_free_port() : place->second;
        if (is_new) given_.push_back({name, served});
        return served;
    }

  private:
    /// There is one: applications_max twice and forwarded_ports_max are fewer than the ports.
    std::uint16_t next_free_port() {
        constexpr std::uint16_t last = std::numeric_limits<std::uint16_t>::max();
        static_assert(2 * applications_max + forwarded_ports_max < last - first_forwarded_port);
        std::uint16_t port = given_.empty() ? last : given_.back().served.port;
        do {
            port = port == last ? first_forwarded_port : static_cast<std::uint16_t>(port + 1);
        } while (!taken_.insert(port).second);
        return port;
    }

    std::vector<ForwardedPort>& given_;
    std::set<std::uint16_t> taken_;
    std::map<std::tuple<std::string, Endpoint, bool>, std::uint16_t> ports_;
};

void forget_oldest(std::vector<ForwardedPort>& given, const std::vector<ServedPort>& in_use) {
    std::size_t excess = given.size() - std::min(given.size(), forwarded_ports_max);
    std::erase_if(given, [&](const ForwardedPort& each) {
        if (excess == 0 || std::ranges::binary_search(in_use, each.served)) return false;
        --excess;
        return true;
    });
}

}  // namespace

void visit_fields(StructFields& json, ServedPort& port) {
    json.required("port", port.port);
    json.unless_empty("udp", port.is_udp);
    visit_endpoint(json, "target", port.target);
    json.check(port.port != 0 && (!port.target || port.target->is_ipv4()));
}

void visit_fields(StructFields& json, ForwardedPort& port) {
    json.required("application", port.application);
    visit_fields(json, port.served);
    json.check(port.served.target && port.served.port >= first_forwarded_port);
}

std::vector<ServedPort> forward_applications(std::vector<Application>& applications,
                                             Conditions& conditions,
                                             std::vector<ForwardedPort>& given) {
    PortGiver giver(given, applications);
    std::vector<ServedPort> in_use;
    std::map<std::tuple<Name, std::uint16_t, std::string>, std::uint16_t> moved;
    for (Application& application : applications) {
        const std::optional<Endpoint> target = forwarding_target(application);
        if (!target) continue;
        in_use.push_back(giver.port_of(application, *target));
        Options options = *application.options;
        moved[{application.name, target->port, std::exchange(options.application_host, "")}] =
            application.application_port = in_use.back().port;
        application.options = SharedOptions(std::move(options));
    }
    for (NamedCondition& each : conditions) {
        const auto found = moved.find({each.application, each.port, each.host});
        if (found == moved.end()) continue;
        each.port = found->second;
        each.host.clear();
    }
    std::ranges::sort(in_use);
    forget_oldest(given, in_use);
    return in_use;
}

std::vector<ServedPort> served_ports(const std::vector<Application>& announced,
                                     const std::vector<ServedPort>& forwarded) {
    std::map<std::pair<std::uint16_t, bool>, ServedPort> ports;
    for (const ServedPort& each : forwarded) ports.try_emplace({each.port, each.is_udp}, each);
    for (const Application& each : announced) {
        if (!has_real_port(each) || !each.options->application_host.empty()) continue;
        const ServedPort served{each.application_port, each.protocol == Protocol::Udp};
        ports.try_emplace({served.port, served.is_udp}, served);
    }
    std::vector<ServedPort> sorted;
    sorted.reserve(ports.size());
    for (const auto& [place, served] : ports) sorted.push_back(served);
    return sorted;
}

}  // namespace scrimp::service
