// Finds the operator's own sites in nginx's configuration.
//
// Of two servers with one name on one port nginx takes the first, which is usually ours, and only
// warns. Names by a regular expression are not found.
#pragma once

#include <string>

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// A site on one of the two ports of `web` counts for both, since one redirects to the other.
[[nodiscard]] ForeignSites find_nginx_sites(const std::string& main, const std::string& target,
                                            const proxy::RenderOptions& web);

}  // namespace scrimp::app
