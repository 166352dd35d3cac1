// Reads the flags --public-dns and --dns-token-file of `setup balancer`.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

/// Where `setup` keeps a copy of the provider's secret.
inline constexpr const char* dns_token_path = "/etc/scrimplb/dns-token";

/// As --public-dns spells it: for `lexicon`, the name of the provider there.
[[nodiscard]] std::string dns_provider_name(const Json& public_dns);

/// The value of `public-dns` for PROVIDER://ZONE[/NAME,…][?KEY=VALUE&…]. The query has `address`,
/// `ttl` and keys of the provider. The reader of the configuration checks the values.
[[nodiscard]] Result<Json> public_dns_of_url(const std::string& typed);

/// Makes `public_dns` name dns_token_path, if `token_file` is given or its provider lacks a secret.
/// Returns what is to be written there: the content of `token_file`, or what a person types. Empty:
/// nothing is to be written.
[[nodiscard]] Result<std::string> take_dns_token(Json& public_dns, const std::string& token_file,
                                                 bool has_token_already);

}  // namespace scrimp::app
