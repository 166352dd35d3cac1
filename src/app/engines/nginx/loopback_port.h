// Finds a free port for nginx's loopback servers (proxy/nginx/loopback.h).
//
// The port changes only if it must, because old workers still connect to the previous one.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "base/result.h"

namespace scrimp::app {

/// Returns NginxHttp::loopback_port for the candidate. `listened` are its TCP `listen` addresses,
/// and `program` is nginx's executable.
[[nodiscard]] std::uint16_t choose_loopback_port(const std::string& candidate,
                                                 const std::string& installed,
                                                 const std::set<std::string>& listened,
                                                 const std::string& program);

/// Fails like check_ports() if a site needs the port of the installed loopback servers. A reload
/// cannot pass that port on, because nginx opens the new socket before it closes the old one.
[[nodiscard]] Result<void> check_loopback_port(const std::string& installed,
                                               const std::set<std::string>& listened);

}  // namespace scrimp::app
