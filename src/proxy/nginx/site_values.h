// The values that distinguish the sites of a shared server block, such as their upstreams, password
// files and allow lists. The block refers to them through variables, which maps set by the
// requested domain (proxy/nginx/own_servers.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/text.h"

namespace scrimp::proxy {

class NginxSiteValues {
  public:
    /// For a server block with one site, which needs no variables.
    NginxSiteValues() = default;
    /// For a shared server block on this port.
    explicit NginxSiteValues(std::uint16_t port) : port_(port) {}

    [[nodiscard]] bool is_shared() const { return port_.has_value(); }

    /// Returns what to write in place of `value`, which is one parameter in nginx's syntax. The
    /// directive must accept variables. Equal values share a variable.
    [[nodiscard]] std::string refer_to(std::string_view value);
    /// Returns the text to write between quotes in place of `text`.
    [[nodiscard]] std::string refer_to_text(std::string_view text);
    /// Likewise for the value of a header, which may be a secret.
    [[nodiscard]] std::string refer_to_header(std::string_view text);

    /// For each variable, the end of the site's line in its map.
    [[nodiscard]] const std::vector<std::string>& entries() const { return entries_; }

    [[nodiscard]] static std::string variable(std::uint16_t port, std::size_t index);

  private:
    /// Returns the variable for the entry, or nothing if the value must be written directly.
    std::optional<std::string> variable_for(std::string entry);

    std::optional<std::uint16_t> port_;
    std::vector<std::string> entries_;
};

/// The maps that set those variables by the requested host.
class NginxSiteMaps {
  public:
    /// `host` is a key in nginx's syntax. `entries` are those of NginxSiteValues.
    void add(std::uint16_t port, std::string_view host, const std::vector<std::string>& entries);
    /// Writes to the http block.
    void write(Text& text) const;

  private:
    std::map<std::string, std::vector<std::string>> lines_by_variable_;
};

/// Hides the value in a map's line if it is that of a header.
void hide_site_header(std::string& line);

}  // namespace scrimp::proxy
