// What the helper executable can do: one row for each provider's and resolver's action. Adding one
// is a function here and a row in rows.cc.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "seed/helper_protocol.h"

namespace scrimp::helpers {

/// Does what a request asks for; its error is a sentence for the operator, without a secret.
using Serve = Result<seed::HelperAnswer> (*)(const seed::HelperRequest& request);

/// Serves the request by its row; an error if there is none.
[[nodiscard]] Result<seed::HelperAnswer> serve(const seed::HelperRequest& request);

[[nodiscard]] Result<seed::HelperAnswer> fetch_s3(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> publish_s3(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> fetch_http(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> publish_http(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> fetch_etcd(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> publish_etcd(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> fetch_dns(const seed::HelperRequest& request);

[[nodiscard]] Result<seed::HelperAnswer> resolve_dns(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> resolve_ec2(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> resolve_gcp(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> resolve_digitalocean(const seed::HelperRequest& request);
[[nodiscard]] Result<seed::HelperAnswer> resolve_hetzner(const seed::HelperRequest& request);

// check.cc: the health check of an application that speaks TLS (service/health/check.h).

/// `request`: the JSON object. The result is the status line and, if a body was sent, the body of
/// the answer.
[[nodiscard]] Result<std::string> make_check(std::string_view request);
/// A notification. The error does not show the path of the URL, which is often a secret.
[[nodiscard]] Result<std::string> make_post(std::string_view request);

}  // namespace scrimp::helpers
