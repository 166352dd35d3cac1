// The locations of a server block whose sites have no options.
#pragma once

#include <string_view>
#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// A directive that leads to to_tls_location, for NginxPlainSites::otherwise.
inline constexpr std::string_view to_tls = "return 497;";

struct NginxPlainSites {
    /// For example "http://scrimp_web", or a variable. It is empty if the server has no site.
    std::string_view to;
    /// The directive for a domain without a site. It is empty if each domain has one.
    std::string_view otherwise;
    bool plain = false;  ///< The server has no TLS.
    bool separates_long_lived = false;
    bool has_challenges = false;  ///< The server needs not_ours_location.
    bool has_bans = false;
};

/// Writes to the open server block, which must have write_server_defaults().
void write_plain_sites(Text& text, const RenderOptions& options, const NginxPlainSites& sites);

}  // namespace scrimp::proxy
