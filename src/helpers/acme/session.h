// Requests to an ACME server (RFC 8555, sections 6 and 7.1 to 7.3): its directory, nonces, signed
// requests, the account, and what its errors mean for an order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "helpers/http.h"
#include "runtime/keys/signing_key.h"
#include "service/acme/steps.h"
#include "text/json.h"

namespace scrimp::helpers {

struct AcmeFault {
    service::StepFate fate{};
    std::string reason{};
    std::string type{};  ///< Of the server's problem, without its prefix: "badNonce".
    std::int64_t retry_seconds = 0;
};

template <class Value>
using AcmeResult = Result<Value, AcmeFault>;

struct AcmeAnswer {
    HttpResponse response;
    Json body;  ///< Null unless it is JSON. Its keys are in lower case.
    std::int64_t retry_seconds = 0;
};

/// The fault that a problem document (RFC 7807) stands for.
[[nodiscard]] AcmeFault fault_of(const Json& problem);

class AcmeSession {
  public:
    /// `account`: its URL, if that is known.
    AcmeSession(service::Authority authority, std::string account);

    /// A member of the directory; empty if it has none of that name.
    [[nodiscard]] AcmeResult<std::string> url_of(std::string_view name);
    /// Fails if the directory lacks the configured profile. Call it after url_of().
    [[nodiscard]] AcmeResult<void> check_profile() const;
    [[nodiscard]] AcmeResult<AcmeAnswer> get(const std::string& url);
    /// Without a payload it reads the resource. Registers the account if need be, which agrees to
    /// the authority's terms.
    [[nodiscard]] AcmeResult<AcmeAnswer> post(const std::string& url, const Json& payload = {});
    /// Reads the resource until its status is no longer `status`.
    [[nodiscard]] AcmeResult<AcmeAnswer> await(const std::string& url, std::string_view status);

    [[nodiscard]] const std::string& account() const { return account_; }
    /// RFC 8555, section 8.1. Call it after a post().
    [[nodiscard]] std::string key_authorization(const std::string& token) const;

  private:
    [[nodiscard]] AcmeResult<AcmeAnswer> send(HttpRequest request);
    [[nodiscard]] AcmeResult<AcmeAnswer> send_signed(const std::string& url, const Json& payload);
    [[nodiscard]] AcmeResult<AcmeAnswer> post_once(const std::string& url, const Json& payload);
    [[nodiscard]] AcmeResult<Json> account_binding(const std::string& url) const;
    [[nodiscard]] AcmeResult<void> sign_in();
    [[nodiscard]] Json public_key() const;

    service::Authority authority_;
    std::string account_;
    HttpClient client_;
    Json directory_;
    std::optional<runtime::SigningKey> key_;
    std::string nonce_;
};

}  // namespace scrimp::helpers
