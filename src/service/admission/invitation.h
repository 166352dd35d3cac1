// An invitation: a short-lived text with which a new machine gets the gossip keys from a balancer
// (invitation_exchange.h).
//
//   "scrimp_" and in hexadecimal: version | id | expiry | secret | count | addresses | checksum
//
// A DNS name may follow as length | name | checksum.
//
// The secret is derived from the key that encrypts gossip, the id and the expiry. So every balancer
// can derive it again and stores nothing, and a rotation of the key revokes all invitations.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "wire/keyring.h"

namespace scrimp::service {

/// One balancer that answers is enough, and each address makes the text longer.
inline constexpr std::size_t invitation_addresses_max = 3;

using InvitationSecret = std::array<std::byte, 16>;

struct Invitation {
    std::uint32_t id = 0;
    std::uint32_t expires = 0;  ///< Unix seconds.
    InvitationSecret secret{};
    std::vector<Endpoint> balancers{};  ///< 1 to invitation_addresses_max.
    /// "NAME:PORT" of the inviting balancer's tunnel, or empty. It still leads to a balancer whose
    /// address has changed. At most 255 characters are encoded.
    std::string hostname{};
    friend bool operator==(const Invitation&, const Invitation&) = default;
};

/// Without keys, as in a cluster that does not encrypt, everybody can derive it.
[[nodiscard]] InvitationSecret invitation_secret(const wire::Keyring& keys, std::uint32_t id,
                                                 std::uint32_t expires);

[[nodiscard]] std::string invitation_text(const Invitation& invitation);

/// Finds the invitation in a text, whatever surrounds it. Case and white space do not matter. The
/// error has a remedy, and quotes nothing of the text.
[[nodiscard]] Result<Invitation> parse_invitation(std::string_view text);

/// HMAC-SHA-256. `purpose` keeps apart what is derived from one key.
[[nodiscard]] std::array<std::byte, 32> keyed_digest(ByteView key, std::string_view purpose,
                                                     ByteView data);

}  // namespace scrimp::service
