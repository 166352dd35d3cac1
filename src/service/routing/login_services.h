// Finds the application that checks the requests of another one, by `forward-auth`.
//
// Admission goes by domains, so a member could announce a domain of its own under the name of a
// login service. Therefore only backends that serve all sites of that name are asked.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "service/routing/routing_table.h"

namespace scrimp::service {

class LoginServices {
  public:
    /// Cost: O(n log n) of the routes if one has `forward-auth`, else one pass without memory.
    explicit LoginServices(std::span<const Route> routes);

    /// The index of the route of the application's login service. Nothing if there is none, or if
    /// it is no plain HTTP server without a login service of its own. The site must be closed then.
    [[nodiscard]] std::optional<std::size_t> of(const Application& application) const;
    /// Whether of() returns this index for some application.
    [[nodiscard]] bool has(const Route& route, std::size_t index) const;

  private:
    std::map<std::string, std::optional<std::size_t>> by_name_;
};

}  // namespace scrimp::service
