// Warns of the certificate of an application with `tls-passthrough` that also names other sites.
//
// A browser sends the requests for a name over an open HTTP/2 connection if the name has the same
// address and the connection's certificate covers it (RFC 9113, 9.1.1). The balancer cannot see
// these requests, so the application gets them, with the other site's cookies.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/https/certificate_plan.h"
#include "problems/problem.h"
#include "proxy/generator/certificates.h"
#include "service/table/routing_table.h"

namespace scrimp::admin {

/// A handshake for each application whose TLS is passed on.
[[nodiscard]] std::vector<CertificateProbe> passed_probes(const service::RoutingTable& served);

/// The warning if `shown`, the certificate that `probe` has found, covers another site of its port;
/// otherwise no problem.
[[nodiscard]] Problem captured_site_warning(const service::RoutingTable& served,
                                            const CertificateProbe& probe,
                                            const proxy::Certificate& shown);

/// For a machine that knows no other sites: the warning if the certificate's `names` have a
/// wildcard that is not the application's; otherwise no problem.
[[nodiscard]] Problem wide_certificate_warning(const service::Application& application,
                                               const std::vector<service::Domain>& names);

}  // namespace scrimp::admin
