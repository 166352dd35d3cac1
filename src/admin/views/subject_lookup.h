// Finds the machines and routes that the argument of `explain` or `logs` refers to.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "base/endpoint.h"
#include "service/table/routing_table.h"

namespace scrimp::admin {

/// A URL, a domain, an IP address, or the name of a machine or an application.
struct Subject {
    std::string whole{};  ///< The text as it was typed.
    std::string name{};   ///< The host of a URL, or else the whole text. It is in lower case.
    std::string path{};   ///< The normalized path of a URL, or empty.
    std::optional<std::uint16_t> port{};  ///< The typed port, or the default port of the scheme.
    std::optional<Endpoint> address{};    ///< Set if the host is an IP address. Its port is zero.
};

/// An internationalized domain must be in Punycode, to which the command line converts it.
[[nodiscard]] Subject subject_of(std::string_view asked);

/// Returns true if the subject is the machine with this name and address.
[[nodiscard]] bool is_it(const Subject& subject, const std::string& name,
                         const std::string& address);

/// Returns the routes that receive the subject's requests on each port, according to the index of
/// `table`. For a subject without a path, these are all routes of the host. A row that `table`
/// lacks counts as routed, so that the caller can explain why it is missing. `table` may be null.
[[nodiscard]] std::vector<const RouteRow*> routes_for(const RoutesView& routes,
                                                      const Subject& subject,
                                                      const service::RoutingTable* table);

}  // namespace scrimp::admin
