// The servers on a loopback address to which nginx sends requests of its own.
//
// Each kind has its own socket. On a shared one, a worker with an older configuration could accept
// a request during a reload, although it lacks the server.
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

/// Writes the upstream for these servers to the http block.
void write_loopback_upstream(Text& text, std::string_view name, const RenderOptions& options,
                             NginxLoopback kind);

}  // namespace scrimp::proxy
