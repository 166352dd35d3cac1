// The names of nginx's upstreams.
//
// For each request to a shared server, nginx compares the upstream's name with all names of the
// same length. That takes 150 ns for each of site0001 to site1000, and a tenth of that for a name
// of another length. So if many names have one length, they end with varying numbers of plus signs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/table_diff.h"

namespace scrimp::proxy {

/// Returns upstream_names() with that padding.
[[nodiscard]] std::vector<std::string> nginx_upstream_names(const Routes& routes);

[[nodiscard]] inline std::string_view without_padding(std::string_view name) {
    return name.substr(0, name.find_last_not_of('+') + 1);
}

}  // namespace scrimp::proxy
