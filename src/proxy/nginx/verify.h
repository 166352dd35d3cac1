// Checks that a text comes from the nginx generator, for a process that installs it as root.
//
// There is no list of allowed directives: it would duplicate the generator, and could allow too
// much. Instead the names, domains and endpoints in the text are read back into a routing table.
// That table is rendered, and both texts must be equal byte for byte. So a text passes only if the
// generator writes it for some table of valid values. Further options of an application are read
// from its note (proxy/nginx/quoting.h), under the same condition.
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
