// What a port needs that is forwarded beyond this machine, to a container or a device.
#pragma once

#include <vector>

#include "problems/problem.h"
#include "service/tunnel/served_ports.h"

namespace scrimp::app {

/// Docker drops all forwarded packets but those for its published ports. This admits ours in its
/// chain DOCKER-USER, which is there for that, while such a port is served. Docker may start later
/// than the tunnel, so call it again and again. It blocks. For Docker's nftables backend, see
/// docker_nftables.h.
class Forwarding {
  public:
    Forwarding() = default;
    /// Takes the rules out of Docker's chain.
    ~Forwarding();
    Forwarding(const Forwarding&) = delete;
    Forwarding& operator=(const Forwarding&) = delete;

    /// Returns a problem if Docker's table cannot be changed, or if the kernel does not forward.
    /// Turning forwarding on is left to the operator, since it makes the machine a router.
    [[nodiscard]] Problem allow(const std::vector<service::ServedPort>& ports);

  private:
    void remove_docker_rules();

    bool has_docker_rules_ = false;
    bool has_docker_table_rule_ = false;
};

}  // namespace scrimp::app
