// ACME challenges go to the daemon first. Those that it does not know continue as usual, for an
// application with its own ACME client. HAProxy can do that only by a request to its own port.
#pragma once

#include <cstdint>

#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {

/// Writes to the port's frontend, before any rule that reads the client's address: restores that
/// for requests that return from the daemon.
void write_haproxy_challenge_return(Text& text, std::uint16_t port);

/// Writes to the port's frontend, after write_haproxy_lookup().
void write_haproxy_challenge_choice(Text& text, std::uint16_t port);

void write_haproxy_challenge_backend(Text& text, const RenderOptions& options, std::uint16_t port);

}  // namespace scrimp::proxy
