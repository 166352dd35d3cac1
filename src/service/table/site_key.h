// Identifies a site: a domain and a path on a listen port, whichever application serves it.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/application.h"

namespace scrimp::service {

/// A TCP or UDP application has its whole port, so its domain and path are empty. The sites of one
/// host sort together.
struct SiteKey {
    std::uint32_t port = 0;  ///< As port_key() returns it.
    std::string domain{};
    std::string path{};  ///< Without a final slash; empty for the whole domain.

    [[nodiscard]] static SiteKey of(const Application& application, const Domain& domain,
                                    std::string_view path);
    /// Of the application's first domain and path.
    [[nodiscard]] static SiteKey first_of(const Application& application);
    [[nodiscard]] static std::vector<SiteKey> all_of(const Application& application);

    /// The whole domain.
    [[nodiscard]] SiteKey host() const { return {port, domain}; }
    [[nodiscard]] bool has_host_of(const SiteKey& other) const {
        return port == other.port && domain == other.domain;
    }
    [[nodiscard]] std::uint16_t listen_port() const { return static_cast<std::uint16_t>(port); }
    /// "shop.example/admin", or "port 5672".
    [[nodiscard]] std::string text() const;

    friend auto operator<=>(const SiteKey&, const SiteKey&) = default;
};

}  // namespace scrimp::service
