// Reads a text of the nginx generator back into a routing table, to check it by rendering that
// again (proxy/generator/verify.h). Names, domains and endpoints are read from the directives,
// further options of an application from its note (proxy/nginx/quoting.h).
//
// The reader can be simple: it is bounded, and any misreading leads to a refusal. Cost: linear, one
// rendering.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The error names the first line that the generator would not write. `options.ipv6`, the
/// version, `learned`, `away`, the error page and the certificates are ignored: the text's own
/// values are accepted.
[[nodiscard]] Result<void> check_nginx_rendering(std::string_view text, RenderOptions options);

}  // namespace scrimp::proxy
