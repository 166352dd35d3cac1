// Settles what the entries of different containers claim of one domain. `keys` is the object of an
// application, as a file spells it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "app/config/container_file.h"

namespace scrimp::app {

[[nodiscard]] std::uint16_t listen_port_in(const Json& keys);
[[nodiscard]] std::vector<std::string> paths_in(const Json& keys);
/// A text for each port, domain and path.
[[nodiscard]] std::set<std::string> places_of(const Json& keys);

/// Repeats applications on port 80. `wanted` has their names, by the id of their entry.
///
/// The old proxy may have redirected there in a way that no label shows. So a domain is left out if
/// any of its paths needs TLS, if a password would cross the Internet, or if it had only TLS
/// `before`: a balancer's rule may guard it by the application's name.
void add_plain_sites(std::vector<ContainerEntry>& entries,
                     const std::map<std::string, std::set<std::string>>& wanted,
                     std::span<const ContainerEntry> before);

/// Removes the applications of containers that are down, if others stand for them. The entries are
/// sorted, the latest first.
void drop_replaced(std::vector<ContainerEntry>& entries);

/// Applications share a domain only if all of them have paths.
void share_domains(std::vector<ContainerEntry>& entries);

}  // namespace scrimp::app
