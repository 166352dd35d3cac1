// The request with which `serve` and `set` test a site, at its target or through the proxy.
#pragma once

#include <cstdint>
#include <string>

#include "service/health/check.h"

namespace scrimp::plan {

/// Returns a GET that passes with any status below 500. `host` may be a wildcard domain.
[[nodiscard]] service::Check test_request(std::uint16_t port, bool tls, std::string host,
                                          std::string path);

}  // namespace scrimp::plan
