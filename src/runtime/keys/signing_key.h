// An ECDSA key on the curve P-256, and what ACME needs signed with it. mbed TLS does the
// cryptography. The two structures of X.509 are put together here, since the library's writers
// differ between its versions. All texts but PEM are bytes.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace scrimp::runtime {

class MbedKey;

class SigningKey {
  public:
    [[nodiscard]] static SigningKey generate();
    /// Reads the key at `path`. If there is no such file, a new key is written there first.
    [[nodiscard]] static Result<SigningKey> read_or_make(const std::string& path);

    [[nodiscard]] Secret pem() const;
    /// The public point: x and y, 32 bytes each.
    [[nodiscard]] std::string point() const;
    /// ES256 of RFC 7518: r and s, 32 bytes each.
    [[nodiscard]] std::string sign(std::string_view message) const;
    /// A request for a certificate (RFC 2986), in DER.
    [[nodiscard]] std::string request_for(std::string_view domain) const;
    /// A self-signed certificate that is valid until 2049, in DER.
    [[nodiscard]] std::string certificate_for(std::string_view domain) const;

  private:
    SigningKey();
    [[nodiscard]] std::string public_der() const;
    [[nodiscard]] std::string signature_der(std::string_view message) const;
    [[nodiscard]] std::string with_signature(const std::string& content) const;

    std::shared_ptr<MbedKey> key_;
};

}  // namespace scrimp::runtime
