// The relay that removes "103 Early Hints" from a backend's responses.
//
// nginx before 1.29 takes that status for the final one, and browsers then get no page. Node.js and
// Go also send it to an HTTP/1.0 client, so no directive helps. Once a backend has sent it, nginx
// reaches that backend through a socket of the node (RenderOptions::relayed). Retries and
// WebSockets connect directly, and so does everything while the node is stopped.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scrimp::proxy {

/// Follows RenderOptions::hold_socket, and is followed by the backend's endpoint.
inline constexpr std::string_view relay_folder_suffix = ".hints/";

/// Returns the beginning of a response without its interim responses, or nothing if more is needed.
/// The result has `Connection: close`, because the relay does not know where a response ends.
[[nodiscard]] std::optional<std::string> without_interim_responses(std::string_view received);

}  // namespace scrimp::proxy
