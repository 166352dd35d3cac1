#include "app/balancer/firewall_marker.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "runtime/host/descriptor.h"

namespace scrimp::app {

bool is_marker_dropped(const Endpoint& marker) {
    const runtime::Descriptor sender(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_in target{};
    target.sin_family = AF_INET;
    target.sin_port = htons(marker.port);
    std::memcpy(&target.sin_addr, marker.ip_bytes().data(), sizeof target.sin_addr);
    const auto* const address = reinterpret_cast<const sockaddr*>(&target);
    return sender.valid() && ::sendto(sender.number(), "", 0, 0, address, sizeof target) < 0 &&
           errno == EPERM;
}

}  // namespace scrimp::app
