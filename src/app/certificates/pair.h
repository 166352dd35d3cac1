// Reads the files of one certificate, and checks whether the key belongs to it.
//
// mbed TLS 2.28 parses X.509 and keys; it adds 390 kB to the program. A pair takes a millisecond,
// because the key's point is computed anew, and 20 kB of memory meanwhile. The caller limits the
// size of the texts. The chain is not verified against root certificates; clients do that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "proxy/generator/certificates.h"
#include "service/application/application.h"

namespace scrimp::app {

struct CertificateFacts {
    std::int64_t not_after = 0;              ///< In Unix seconds.
    std::vector<service::Domain> domains{};  ///< Sorted, unique, at least one.
    /// The issuer, if the chain does not go on with its certificate; printable. Clients that lack
    /// that certificate refuse the site. Empty for a certificate that signed itself.
    std::string missing_issuer{};
    std::int64_t not_before = 0;
    std::string renewal_id{};    ///< See proxy::Certificate.
    bool is_end_entity = false;  ///< True if the certificate states that it is not a CA.
};

struct CertificateError : Error {
    CertificateError(Error error, bool is_unnamed = false)
        : Error(std::move(error)), lacks_only_domains(is_unnamed) {}
    bool lacks_only_domains;
};
template <class T>
using CertificateResult = Result<T, CertificateError>;

/// Reads the first certificate of a PEM chain. The error is the end of a sentence: "holds no …".
[[nodiscard]] CertificateResult<CertificateFacts> read_chain(const std::string& chain);

/// The same, if `key` (PEM, unencrypted) belongs to the certificate. No error reveals anything
/// about the key.
[[nodiscard]] CertificateResult<CertificateFacts> read_pair(const std::string& chain,
                                                            const std::string& key);

/// Whether every usual setting of OpenSSL accepts the chain: its first key is for ECDSA with 256
/// bits, none is weak, and no signature is of SHA-1 or MD5.
[[nodiscard]] bool needs_no_check(const std::string& chain);

/// The certificate of `chain`, without paths.
[[nodiscard]] proxy::Certificate described(const std::string& name, CertificateFacts facts,
                                           std::string_view chain);

// Reads the files of one certificate. An error is a sentence that names the file.

/// A chain of four certificates with RSA keys of 4096 bits has 9 kB.
inline constexpr std::size_t chain_bytes_max = std::size_t{64} * 1024;
inline constexpr std::size_t key_bytes_max = std::size_t{16} * 1024;

struct ReadCertificate {
    proxy::Certificate certificate;  ///< Without paths.
    Secret both;                     ///< Its chain and its key in clean PEM (see below).
};

/// A self-signed certificate with a new key, for proxy::placeholder_domain.
[[nodiscard]] ReadCertificate make_placeholder();

/// Reads a certificate and its key, which may be in the same file. Fails if they do not match.
[[nodiscard]] CertificateResult<ReadCertificate> read_certificate(const std::string& name,
                                                                  const std::string& chain_path,
                                                                  const std::string& key_path);

/// The same without the key, if that may not be read.
[[nodiscard]] CertificateResult<proxy::Certificate> read_certificate_alone(
    const std::string& name, const std::string& chain_path);

/// What a file is good for by itself.
enum class PemContents : std::uint8_t {
    Pair,  ///< A certificate and a key.
    Site,  ///< A certificate for a domain, without a key.
    Other,
};
[[nodiscard]] PemContents contents_of_pem(const std::string& path);

// Certificates and keys, rewritten as clean PEM for a proxy.
//
// Parsers of PEM differ in what they accept. mbed TLS, which the balancer uses, finds a certificate
// wherever its first line begins. OpenSSL requires a line of its own, without a byte-order mark
// before it. So the proxy receives only the certificates and the key, in lines of 64 characters, as
// in RFC 7468. Only read_pair() checks what a block encodes.

/// Returns all certificates in `text`. Fails if one is not base64, or the last one is incomplete.
/// The error is the end of a sentence.
[[nodiscard]] Result<std::string> clean_certificates(std::string_view text);

/// Returns the certificates, an empty line, and the key in `key_text` that mbed TLS uses, if there
/// is one.
[[nodiscard]] Secret clean_pair(std::string_view certificates, std::string_view key_text);

/// Whether `text` contains both a certificate and a key.
[[nodiscard]] bool holds_pair(std::string_view text);

/// A proxy's error message about a certificate's file.
struct CertificateRefusal {
    std::string reason;
    /// The file could not be read, so nothing is known about its content.
    bool is_unread = false;
};

/// Searches the output of nginx, HAProxy or `scrimplb check-caddy` for an error about `path`. Empty
/// if there is none; warnings do not count.
[[nodiscard]] std::optional<CertificateRefusal> find_refusal(std::string_view path,
                                                             std::string_view said);

}  // namespace scrimp::app
