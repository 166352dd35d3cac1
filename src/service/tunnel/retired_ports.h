// Keeps the previous port of an application open in the tunnel after the application has moved.
//
// Balancers connect to the previous port until they have received the new announcement and reloaded
// their proxies. The port of an application that is no longer announced closes at once.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "service/application/application.h"
#include "service/tunnel/served_ports.h"

namespace scrimp::service {

/// Twice the default time that a command waits for the balancers. The tunnel filters only the first
/// packet of a TCP connection, so established connections outlive this period.
inline constexpr Duration retired_port_lifetime = std::chrono::minutes{1};

class RetiredPorts {
  public:
    /// `ports` is the result of served_ports() for the `announced` applications.
    void update(Instant now, const std::vector<Application>& announced,
                const std::vector<ServedPort>& ports);
    /// Forgets the ports whose lifetime has ended.
    void expire(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    /// The current and the retired ports, sorted.
    [[nodiscard]] std::vector<ServedPort> open_ports() const;

  private:
    struct Retired {
        std::string application;
        Instant until;
    };

    /// The folded name of an application that uses each port.
    std::map<ServedPort, std::string> current_;
    std::map<ServedPort, Retired> retired_;
};

}  // namespace scrimp::service
