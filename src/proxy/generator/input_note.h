// The input of a rendering, as lines after the rendered text: the routing table, and those options
// that the configuration file does not determine.
//
// With it the activation helper renders the same text again, and installs only a text that comes
// out equal (verify.h). The proxy never gets the note, so it need not be in the proxy's syntax.
//
//   #:: input
//   #: route 10.0.0.6:8080=100,10.0.0.7:8080=50 [{"name": …}]
//   #: login headers:x-team;10.0.0.8:9091=100
//   #: closed [{"name": …}]
//   #: ipv6 yes
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

[[nodiscard]] std::string input_note(const service::RoutingTable& table,
                                     const RenderOptions& options);

/// Returns what a route knows about logins and links as one word, which may be empty.
[[nodiscard]] std::string login_note(const service::Route& route);
/// Sets them. Returns false if a value is not valid.
[[nodiscard]] bool read_login_note(std::string_view note, service::Route& route);

/// The part of `text` that is for the proxy.
[[nodiscard]] std::string_view without_input_note(std::string_view text);

/// Identifies what the proxy gets of `text`: a different note alone is no change.
[[nodiscard]] std::string text_fingerprint(std::string_view text);

/// Returns the table of the note in `text`, and changes `options` as the note says. No path is
/// taken from it, and every other value passes the parser of its type. Cost: linear.
[[nodiscard]] Result<service::RoutingTable> read_input_note(std::string_view text,
                                                            RenderOptions& options);

}  // namespace scrimp::proxy
