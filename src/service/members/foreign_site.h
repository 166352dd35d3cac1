// A site that the operator has written into the proxy's own configuration.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>

#include "service/application/application.h"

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

/// `sites` must be sorted. Returns null if applications may have the domain on this port.
[[nodiscard]] inline const ForeignSite* find_foreign(std::span<const ForeignSite> sites,
                                                     const Domain& domain, std::uint16_t port) {
    const auto named = std::ranges::equal_range(sites, domain.text(), {}, &ForeignSite::domain);
    const auto found = std::ranges::find(named, port, &ForeignSite::port);
    return found == named.end() ? nullptr : &*found;
}

/// Removes the domains of `sites` from the application, and returns one of these sites or null.
inline const ForeignSite* remove_foreign(std::span<const ForeignSite> sites,
                                         Application& application) {
    const ForeignSite* removed = nullptr;
    std::erase_if(application.domains, [&](const Domain& domain) {
        const ForeignSite* const site = find_foreign(sites, domain, application.listen_port);
        if (site != nullptr) removed = site;
        return site != nullptr;
    });
    return removed;
}

}  // namespace scrimp::service
