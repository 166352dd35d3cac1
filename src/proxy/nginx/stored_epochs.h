// Finds the cache epochs in a stored configuration, which may be from an earlier version.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

namespace scrimp::proxy {

[[nodiscard]] std::set<std::uint64_t> nginx_cache_epochs(std::string_view text);

}  // namespace scrimp::proxy
