// Internationalized domain names, by libidn2. The library is loaded for one conversion and dropped
// again, as glibc does, so that a node whose domains are ASCII never has its tables in memory.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::runtime {

/// "Bücher.example" as a browser asks for it: "xn--bcher-kva.example" (UTS 46).
[[nodiscard]] Result<std::string> domain_in_punycode(const std::string& domain);

}  // namespace scrimp::runtime
