// Reads the value of --seeds.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

/// An entry of `providers` for s3://BUCKET[/KEY], https://…, etcd://HOST:PORT[/KEY],
/// etcd+https://…, a path, a DNS name or an address. But for a web server, `?KEY=VALUE&…` adds keys
/// of the provider. The reader of the configuration checks the values.
[[nodiscard]] Result<Json> provider_of_url(const std::string& typed, bool is_balancer);

}  // namespace scrimp::app
