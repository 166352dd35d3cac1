// Decides whether nginx may verify backends against the system's CA directory instead of its
// bundle.
//
// nginx parses a bundle again for every location, but reads from a directory only the certificate
// that a handshake needs. The directory is used only if it gives every backend the same result.
#pragma once

#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Describes the directory that contains RenderOptions::backend_ca_path.
struct CaDirectory {
    /// True if the directory and the bundle contain the same certificate authorities.
    bool matches_bundle = false;
    /// The names in Debian's self-signed "snakeoil" certificate, which only the directory trusts.
    std::vector<service::Domain> extra_names{};
    friend bool operator==(const CaDirectory&, const CaDirectory&) = default;
};

/// Returns true if the proxy verifies the certificate of any backend or authentication service.
[[nodiscard]] bool verifies_backends(const service::RoutingTable& table);

/// Returns true if the table verifies backends, and the directory can replace the bundle for all.
[[nodiscard]] bool should_use_ca_directory(const CaDirectory& directory,
                                           const service::RoutingTable& table);

}  // namespace scrimp::proxy
