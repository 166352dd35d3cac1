// Reads the value of --seeds.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

/// KEY=VALUE&… as an object of texts.
[[nodiscard]] Result<Json> settings_of_query(std::string_view query);

/// An entry of `providers` for s3://BUCKET[/KEY], https://…, etcd://HOST:PORT[/KEY],
/// etcd+https://…, a path, a DNS name or an address. But for a web server, `?KEY=VALUE&…` adds keys
/// of the provider. The reader of the configuration checks the values.
[[nodiscard]] Result<Json> provider_of_url(const std::string& typed, bool is_balancer);

}  // namespace scrimp::app
