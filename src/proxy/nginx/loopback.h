// The servers on a loopback address to which nginx sends requests of its own.
//
// Each kind has its own socket. On a shared one, a worker with an older configuration could accept
// a request during a reload, although it lacks the server.
//
// The port is privileged if possible. Otherwise a local user could bind it while nginx is stopped,
// and keep nginx from starting. If the port is in use, the configuration check chooses another
// (app/engines/nginx/loopback_port.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

enum class NginxLoopback : std::uint8_t { Cache = 85, Passwords = 86 };

/// The addresses of the cache's servers begin with this text.
inline constexpr std::string_view nginx_cache_network = "127.85.";

/// Returns the address and port, which differ for each nginx on the machine.
[[nodiscard]] std::string nginx_loopback_address(const RenderOptions& options, NginxLoopback kind);

/// Returns true if a `listen` address of the http block belongs to one of these servers.
[[nodiscard]] bool is_nginx_loopback_address(std::string_view address);

/// Writes the upstream for these servers to the http block.
void write_loopback_upstream(Text& text, std::string_view name, const RenderOptions& options,
                             NginxLoopback kind);

}  // namespace scrimp::proxy
