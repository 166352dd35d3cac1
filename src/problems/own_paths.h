// Tells the files of Scrimp LB from those that other programs or users may need.
#pragma once

#include <string_view>

namespace scrimp {

/// True for paths such as /etc/scrimplb/keyring.json and /var/lib/scrimplb-nginx. A printed fix may
/// change their owner or mode without affecting anybody else, which is not true of /tmp or
/// /etc/nginx/conf.d.
[[nodiscard]] inline bool is_own_path(std::string_view path) {
    return path.find("/scrimplb") != std::string_view::npos;
}

}  // namespace scrimp
