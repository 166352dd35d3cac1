// The option `share` in nginx, which checks a key without the node.
//
// A request carries keys in its query, in a header or in a cookie. A regular expression finds the
// first key whose ID is in the site's list, and the module secure_link compares the hash of its
// secret and the expiry time.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/nginx/site_values.h"

namespace scrimp::proxy {

/// The name of the link that has let a request in. It is empty for other requests.
inline constexpr std::string_view nginx_link_name = "$scrimp_link";
/// This cookie has a browser's keys for one domain.
inline constexpr std::string_view share_cookie = "scrimplb_share";

class NginxLinks {
  public:
    NginxLinks(const service::RoutingTable& table, const RenderOptions& options);

    /// Returns true if a request can have a key. This includes the sites that are closed or away.
    [[nodiscard]] bool expects_keys() const { return expects_keys_; }

    /// Writes to the http block.
    void write_variables(Text& text) const;
    /// Sets nginx_link_name in the location at which a site's requests arrive. `options` must be
    /// those of a route in the table.
    void write_check(Text& text, const service::Options& options, NginxSiteValues& values) const;

  private:
    std::map<std::vector<service::ShareLink>, std::size_t> numbers_;
    bool expects_keys_;
};

/// Writes to a location. A request with a key in its query is redirected to the same URL without
/// it, and a valid key is added to the cookie.
void write_key_removal(Text& text);
/// Writes the named location that write_key_removal() needs. `plain`: the server has no TLS.
void write_key_location(Text& text, const RenderOptions& options, bool plain);

/// Returns the request headers that keep the keys from an application.
[[nodiscard]] std::vector<service::Header> headers_without_keys();

/// Adds the link's name to the format of the access log, and hides the keys in it.
void adapt_log_to_links(std::string& format);
/// Hides a link's hash in a line of a rendered text.
void hide_link_hash(std::string& line);

}  // namespace scrimp::proxy
