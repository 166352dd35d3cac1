// A site that the operator has written into the proxy's own configuration.
#pragma once

#include <cstdint>
#include <string>

namespace scrimp::service {

struct ForeignSite {
    std::string domain{};
    std::uint16_t port = 0;
    std::string file{};  ///< Printable.
    friend auto operator<=>(const ForeignSite&, const ForeignSite&) = default;

    /// Why no application gets the domain, and what to do.
    [[nodiscard]] std::string refusal() const {
        return "the proxy serves " + domain + " itself, by " + file +
               "; disable that site, or use another domain";
    }
};

}  // namespace scrimp::service
