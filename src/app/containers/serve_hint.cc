#include "app/containers/serve_hint.h"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/endpoint.h"
#include "base/strings.h"

namespace scrimp::app {
namespace {

/// The usual ports of databases, queues, mail, DNS, SSH, FastCGI and the Docker API.
constexpr auto non_web_ports = std::to_array<std::uint16_t>(
    {22,   25,   53,   110,  143,  389,  465,  587,  636,   993,   995,  1433,
     1883, 2375, 2376, 3306, 5432, 5672, 6379, 9092, 11211, 27017, 33060});

std::string example_domain(const plan::Container& container) {
    std::string name = lower(container.service.empty() ? container.name : container.service);
    std::ranges::replace_if(name, [](char c) { return !ascii::is_alphanumeric_or("", c); }, '-');
    return std::string(trimmed(name.substr(0, 63), "-")) + ".example.com";
}

/// The target of `serve`. Empty if the port changes with each start, or if the balancer cannot use
/// it.
std::string serve_target(const plan::Container& container, const std::string& inner,
                         const ContainerHost& host) {
    const auto found = container.fixed_ports.find(inner);
    if (found == container.fixed_ports.end()) return "";
    const auto& [address, port] = found->second;
    if (host.is_balancer && (port == 80 || port == 443)) return "";
    const auto ip = parse_ip(address, port);
    if (!ip) return std::to_string(port);
    return ip->is_loopback() && !host.is_balancer && !host.has_tunnel ? "" : ip->text();
}

}  // namespace

std::string serve_hint(const plan::Container& container, const ContainerHost& host) {
    for (const char* const key : {"scrimplb.enable", "traefik.enable"}) {
        const std::string value = plan::label_at(container.labels, key);
        if (!value.empty() && !plan::is_label_true(value)) return "";
    }
    std::vector<std::uint16_t> ports(container.exposed.begin(), container.exposed.end());
    std::erase_if(ports, [](auto port) { return std::ranges::count(non_web_ports, port) > 0; });
    if (ports.empty()) return "";
    const auto published = std::ranges::find_if(ports, [&container](std::uint16_t port) {
        return container.network.published.contains(std::to_string(port) + "/tcp");
    });
    const std::uint16_t port = published == ports.end() ? ports.front() : *published;
    const std::string inner = std::to_string(port) + "/tcp";
    const std::string domain = example_domain(container);
    std::string hint =
        container.exposed.size() == 1
            ? "add the label scrimplb.domains=" + domain
            : fmt::format("add the labels scrimplb.domains={} and scrimplb.port={}", domain, port);
    if (!host.address_of(container.network, inner, ""))
        hint += fmt::format(", and publish port {} on this node's private address", port);
    if (const std::string target = serve_target(container, inner, host); !target.empty())
        hint += fmt::format(", or run: scrimplb serve {} {}", domain, target);
    return hint;
}

}  // namespace scrimp::app
