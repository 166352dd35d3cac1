// Decides which servers forward request headers with an underscore, such as `api_key`.
//
// Many applications, and nginx's own variables, read X_Real_IP as X-Real-IP. Our servers remove
// such look-alikes by name (write_backend_headers()). That is not enough in three cases:
//
// - The operator has a server on the same port. nginx reads the headers before Host with the
//   settings of the handshake's server, so ours would let look-alikes reach the operator's.
// - The balancer believes another proxy's headers, which nginx can read only through variables.
// - The name of a header that a site sets has too many spellings to list.
//
// The option `underscore-headers` overrides the first and the last case for its site.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

inline constexpr std::string_view nginx_allow_underscores = "underscores_in_headers on;";

class NginxUnderscores {
  public:
    NginxUnderscores(const service::RoutingTable& table, const RenderOptions& options);

    /// Returns true if all servers on the port forward these headers.
    [[nodiscard]] bool are_forwarded_on(std::uint16_t port) const { return ports_.contains(port); }
    /// Returns true if only the servers of sites with `underscore-headers` do.
    [[nodiscard]] bool need_option_on(std::uint16_t port) const {
        return has_option_ && !are_forwarded_on(port);
    }
    /// Returns true if any server does. Every server must then remove the look-alikes.
    [[nodiscard]] bool are_forwarded() const { return !ports_.empty() || has_option_; }

    /// Writes a comment with the cause, if a site loses these headers.
    void write_comment(Text& text) const;

  private:
    std::set<std::uint16_t> ports_;
    bool has_option_ = false;
    std::string cause_;
};

/// Returns the sentence of that comment in a rendered text, without a full stop.
[[nodiscard]] std::optional<std::string> removed_underscores_in(std::string_view text);

/// Returns the likely RenderOptions::foreign_ports of a text without a note (proxy/nginx/verify.h).
[[nodiscard]] std::optional<std::vector<std::uint16_t>> foreign_ports_in(
    std::string_view text, const service::RoutingTable& table);

}  // namespace scrimp::proxy
