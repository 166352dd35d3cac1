// Where an application listens on this machine.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "app/setup/command_options.h"
#include "base/endpoint.h"

namespace scrimp::app {

/// Of IPv4, then of IPv6.
[[nodiscard]] std::vector<Endpoint> listening_at(std::uint16_t port, bool udp);

/// Whether the application listens on a port of this machine, rather than on another device.
[[nodiscard]] bool has_port_here(const service::Application& application);

/// Fails, with the remedy, if this machine's proxy cannot use the application's folder or socket.
[[nodiscard]] Result<void> check_local_path(const service::Application& application,
                                            const Config& config, const CommandOptions& command);

/// Returns the real path of each served folder whose path contains a symbolic link.
[[nodiscard]] std::map<std::string, std::string> real_folders(
    std::span<const service::Application> applications);

}  // namespace scrimp::app
