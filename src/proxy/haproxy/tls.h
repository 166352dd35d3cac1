// TLS in HAProxy's frontends: the profile, the certificates of a port's domains, and the rejection
// of handshakes for other names.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The file for HAProxy's `crt-list`, which assigns names to certificates. A line of the
/// configuration could not hold them: it has at most 64 words, and each certificate takes two. The
/// fallback comes first, since HAProxy uses the first one for names without a certificate.
[[nodiscard]] std::string haproxy_certificate_list(const Certificates& known,
                                                   std::string_view fallback_path);

/// The parameters of a `bind` for these domains, after its address. Handshakes for other names are
/// rejected if every domain has a valid certificate. `protocols`: the versions of HTTP, by the
/// names that a handshake has for them.
[[nodiscard]] std::string haproxy_tls(const RenderOptions& options,
                                      std::span<const service::Domain* const> domains,
                                      std::string_view protocols = "h2,http/1.1");

/// Writes the files by which the port's sites with `client-ca` ask for certificates. Returns
/// parameters that must come before those above; empty if there is no such site.
[[nodiscard]] std::string write_haproxy_client_cas(Text& text, const RenderOptions& options,
                                                   const service::RoutingTable& table,
                                                   std::uint16_t port);

/// Writes a comment that changes with the fallback's file; nothing if certificates were not read.
void write_haproxy_fallback(Text& text, const RenderOptions& options);

}  // namespace scrimp::proxy
