// Reads the lines by which nginx reports its requests to the node (proxy/nginx/logs.h).
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The last field of a line that reports only the attempts of a request for the cache.
inline constexpr std::string_view nginx_origin_word = "origin";
/// The end of a line that reports a test request of `serve` or `explain`, which is not counted.
inline constexpr std::string_view nginx_own_request_mark = "|own";

[[nodiscard]] TrafficSource nginx_traffic();

}  // namespace scrimp::proxy
