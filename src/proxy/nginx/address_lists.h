// Keeps rejections by `allow` and `deny` out of nginx's error log.
//
// nginx logs each of them as an error, and has no setting for that. So a location first looks the
// client up in a `geo` variable, and returns 403 itself. The `allow` and `deny` directives remain,
// and the guard does not depend on this shortcut.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

class NginxAddressLists {
  public:
    explicit NginxAddressLists(const service::RoutingTable& table);

    /// Writes a variable for each distinct list of networks to the http block.
    void write_variables(Text& text) const;
    /// Writes the lookups to the location at which a site's requests arrive. `options` must be
    /// those of an HTTP route in the table.
    void write_rejection(Text& text, const service::Options& options) const;

  private:
    /// Each variable is 1 for a client in one of the networks, and otherwise empty.
    std::map<std::vector<Network>, std::string> variables_;
};

}  // namespace scrimp::proxy
