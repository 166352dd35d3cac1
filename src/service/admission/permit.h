// A permit is a signed text that says what a backend may announce. The operator signs it, the
// backend sends it with its announcement, and balancers verify it with the operator's public key.
//
//   v1.PAYLOAD.SIGNATURE     both in base64; Ed25519 (RFC 8032) of "scrimplb permit v1." PAYLOAD
//
// The payload is a JSON object: "n" a pattern of node names, "c" networks, "d" patterns of domains,
// "p" ports and ranges, "e" the end in Unix seconds. Only "n" is required; a missing key sets no
// limit. Keys are short, since metadata has 512 bytes for permit and applications.
//
// Permits are not secret: every member sees them. A permit is valid only for nodes with its name
// and in its networks, and memberlist protects the name of a live member. For nodes not trusted
// with the name, add networks and an end. To revoke a permit early, change the key.
//
// Cost: some 0.2 ms to verify. Source of the arithmetic: nettle (hogweed).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "service/application/application.h"

namespace scrimp::service {

// The domains and listen ports that a node may announce. They come from a rule of the balancer's
// operator (service/admission/admission.h) or from a permit.
//
// Patterns describe domains and node names: `*` matches any characters, including none and dots,
// and `?` matches one. An announced wildcard domain such as `*.example` covers all names below it,
// so only a `*` in the pattern matches its `*`.

struct Scope {
    std::vector<std::string> domains{};  ///< Patterns in lower case; empty: every domain.
    std::vector<PortRange> ports{};      ///< Listen ports of the balancer; empty: every port.
    friend bool operator==(const Scope&, const Scope&) = default;
};

/// The most entries in one list of a rule or a permit. Each application is compared with all of
/// them.
inline constexpr std::size_t scope_entries_max = 100;
/// Node names and domains have at most 255 characters.
inline constexpr std::size_t pattern_chars_max = 255;

/// Whether the pattern matches the whole text. Only `*` matches a `*` in the text. Cost: the
/// product of the lengths.
[[nodiscard]] bool matches(std::string_view pattern, std::string_view text);
/// Whether any of the patterns matches. An empty list matches everything.
[[nodiscard]] bool matches_any(std::span<const std::string> patterns, std::string_view text);

/// A pattern has 1 to pattern_chars_max characters of printable ASCII without spaces. The error is
/// a sentence without its subject.
[[nodiscard]] Result<void> check_pattern(std::string_view pattern);

/// Which domain or port of the application the scope does not grant, such as "domain 'x.test' is
/// not granted"; nullopt if it grants all.
[[nodiscard]] std::optional<std::string> outside_scope(const Scope& scope,
                                                       const Application& application);

using PermitKey = std::array<std::uint8_t, 32>;  ///< A public key, or the secret seed of one.

struct Permit {
    std::string node{};               ///< A pattern of node names.
    std::vector<Network> networks{};  ///< Empty: every address.
    Scope scope{};
    std::optional<std::int64_t> expires{};  ///< Unix seconds; nullopt: never.
    friend bool operator==(const Permit&, const Permit&) = default;
};

[[nodiscard]] PermitKey public_key_of(const PermitKey& secret);
/// 44 characters of base64.
[[nodiscard]] std::string permit_key_text(const PermitKey& key);
/// The error is a sentence without its subject, and never quotes the text, which may be secret.
[[nodiscard]] Result<PermitKey> parse_permit_key(std::string_view text);

/// The text that a backend presents. Fails if it would exceed permit_bytes_max.
[[nodiscard]] Result<std::string> sign_permit(const Permit& permit, const PermitKey& secret);
/// Reads a permit without verifying its signature. The error is a sentence without its subject.
[[nodiscard]] Result<Permit> read_permit(std::string_view text);
/// Like read_permit(), but fails unless one of the keys signed the permit.
[[nodiscard]] Result<Permit> verify_permit(std::string_view text, std::span<const PermitKey> keys);

}  // namespace scrimp::service
