// `allow` and `deny` of HTTP sites, as `geo` variables.
//
// Unlike nginx's own directives, a lookup writes no error to the log, and it happens only in the
// location at which a request arrives. Places with different lists can so share other locations.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/nginx/site_values.h"

namespace scrimp::proxy {

/// Each `options` argument must be that of an HTTP route in the table.
class NginxAddressLists {
  public:
    explicit NginxAddressLists(const service::RoutingTable& table);

    /// Writes a variable for each distinct list of networks to the http block.
    void write_variables(Text& text, const RenderOptions& options) const;
    /// Writes the lookups to the location at which a site's requests arrive.
    /// NginxLinks::write_check() must come first.
    void write_rejection(Text& text, const service::Options& options,
                         NginxSiteValues& values) const;
    /// Returns a variable that has a value if a link or `satisfy any` exempts the client from
    /// authentication, or nothing if the site has neither.
    [[nodiscard]] std::string exemption(const service::Options& options,
                                        NginxSiteValues& values) const;

  private:
    enum class Use : bool { Deny, Allow };
    /// Each variable is 1 for a client in one of the networks, and otherwise empty.
    std::map<std::pair<Use, std::vector<Network>>, std::string> variables_;
};

}  // namespace scrimp::proxy
