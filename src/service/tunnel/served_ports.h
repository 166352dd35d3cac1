// The ports that a machine serves through the tunnel.
//
// Balancers reach only a backend's tunnel address. So an application at 127.0.0.1, in a container
// or on a device of the LAN gets a port at that address, which is forwarded, and is announced with
// it. Ports are given in turn and stored: a balancer that has missed a change must not find another
// application behind the port that it knows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "service/application/application.h"
#include "service/application/conditions.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Linux takes the ports of outgoing connections from below it.
inline constexpr std::uint16_t first_forwarded_port = 61000;
/// Half of the ports from there on. Beyond it the oldest that is not in use is forgotten.
inline constexpr std::size_t forwarded_ports_max = 2048;

struct ServedPort {
    std::uint16_t port = 0;
    bool is_udp = false;
    std::optional<Endpoint> target{};  ///< IPv4. Nothing: the port is not forwarded.
    friend auto operator<=>(const ServedPort&, const ServedPort&) = default;
};
void visit_fields(StructFields& json, ServedPort& port);

struct ForwardedPort {
    std::string application{};
    ServedPort served{};  ///< With a target.
    friend bool operator==(const ForwardedPort&, const ForwardedPort&) = default;
};
void visit_fields(StructFields& json, ForwardedPort& port);

/// Changes the applications that only their backend reaches, and their conditions, into what
/// balancers are told. `given` has the ports that were given so far, the oldest first, and gets the
/// new ones. Returns the forwarded ports that are in use.
[[nodiscard]] std::vector<ServedPort> forward_applications(std::vector<Application>& applications,
                                                           Conditions& conditions,
                                                           std::vector<ForwardedPort>& given);

/// The ports at which announced applications are reached on their machine, sorted. `forwarded` is
/// the result of forward_applications(), or empty.
[[nodiscard]] std::vector<ServedPort> served_ports(const std::vector<Application>& announced,
                                                   const std::vector<ServedPort>& forwarded);

}  // namespace scrimp::service
