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

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The error names the first line that the generator would not write. `options.ipv6`, the
/// version, `nginx_http`, `away`, the error page and the certificates are ignored: the text's own
/// values are accepted.
[[nodiscard]] Result<void> check_nginx_rendering(std::string_view text, RenderOptions options);

// The frame of a rendered text: all of it but what typed values alone can change.
//
// nginx accepts a text if it has accepted another one with the same frame, since the generator
// writes addresses, weights, names and domains from typed values. So a backend that comes or goes
// needs no check, nor does an application without options beside another one. Domains in other
// files can collide with those of a text, so who compares frames must look for them.

struct NginxFrame {
    std::string text;
    /// Domains that are left out of the text.
    std::vector<std::string_view> domains;
};

/// Leaves out the generation, the servers of upstreams, and applications in shared servers, but for
/// one line or block of each form. Lines that the generator would not write there stay. `text` must
/// outlive the result. Cost: linear, and O(log n) for each upstream.
[[nodiscard]] NginxFrame nginx_frame(std::string_view text);

/// A line of such a text without its indentation.
[[nodiscard]] std::string_view unindented(std::string_view line);

}  // namespace scrimp::proxy
