// Serves requests while Caddy skips all of a site's backends.
//
// Caddy skips a backend after a failed request, even if only that request's page has crashed. If no
// backend is left, a second handler that skips none receives the request. That handler is in the
// error route of a subroute, which also catches every other error and must raise it again.
//
// Caddy 2.6 cannot raise an error with a variable message, but `scrimplb logs` needs the cause of a
// 502. So the message is passed as the status code, and Caddy quotes it in a parse error.
#pragma once

#include <functional>
#include <string_view>

#include "text/json_writer.h"

namespace scrimp::proxy {

/// Writes the subroute. `write_proxy` is called for each of the two handlers, with whether that
/// handler skips failed backends.
void write_with_last_resort(JsonWriter& json, const std::function<void(bool)>& write_proxy);

/// A matcher for the parse error that stands for status 502.
inline constexpr std::string_view caddy_quoted_failure =
    R"({"vars_regexp": {"{http.error.message}": {"pattern": "^strconv[.]Atoi"}}})";

/// Returns the cause that such a parse error quotes. Any other message is returned unchanged.
[[nodiscard]] std::string_view unquoted_caddy_failure(std::string_view message);

}  // namespace scrimp::proxy
