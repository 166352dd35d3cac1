// Request headers in which a proxy states who the client is. Applications believe these headers, so
// every site receives them only from the proxies that the operator has listed.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "proxy/generator/generator.h"

namespace scrimp::proxy {

struct AssertedHeaders {
    std::string_view id;             ///< For the names of variables.
    std::vector<std::string> names;  ///< In lower case.
    /// The headers are removed unless the connection comes from one of these networks. Look-alikes,
    /// such as Remote_User, are always removed.
    std::span<const Network> senders;
};

/// Returns the headers with a user's identity, and those with a client's address. The result refers
/// to `options`.
[[nodiscard]] std::array<AssertedHeaders, 2> asserted_headers(const RenderOptions& options);

}  // namespace scrimp::proxy
