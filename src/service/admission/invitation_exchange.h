// Redeems an invitation: one request and one answer, over a TCP connection to a balancer's gossip
// port.
//
//   request   mark | id | expiry | X25519 key | HMAC of these under the invitation's secret
//   answer    mark | verdict | if accepted: X25519 key | the grant, encrypted with AES-GCM
//
// The grant's key depends on the secret and on both X25519 keys, which are used once. So recorded
// traffic does not reveal the grant, even together with the invitation.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"
#include "service/admission/invitation.h"
#include "wire/keyring.h"

namespace scrimp::service {

/// No stream of memberlist begins with this byte.
inline constexpr std::byte invitation_mark{0xf5};
inline constexpr std::size_t invitation_request_bytes = 1 + 4 + 4 + 32 + 16;
/// Far above 16 keys and the settings of 16 providers.
inline constexpr std::size_t invitation_answer_bytes_max = std::size_t{64} * 1024;

/// Requests of one IPv4 address or IPv6 /64 in one window, whatever their outcome. A machine needs
/// one, and a person who tries again a few.
inline constexpr unsigned invitation_attempts_max = 10;
inline constexpr Duration invitation_attempts_window = std::chrono::minutes{1};
/// Addresses in one window; further ones are refused.
inline constexpr std::size_t invitation_sources_max = 1024;

enum class InvitationVerdict : std::uint8_t { Accepted, Expired, Unknown, TooMany };

/// The new machine's side of one exchange.
class InvitationClient {
  public:
    InvitationClient(const Invitation& invitation, const wire::NonceSource& random);

    [[nodiscard]] const Bytes& request() const { return request_; }
    /// Returns the grant. The error continues a sentence that begins with the balancer, and has the
    /// remedy.
    [[nodiscard]] Result<std::string> read_answer(ByteView answer) const;

  private:
    InvitationSecret secret_;
    std::array<std::byte, 32> private_key_{};
    Bytes request_;
};

/// The balancer's side of all exchanges.
class InvitationServer {
  public:
    struct Answer {
        InvitationVerdict verdict;
        Bytes bytes;
    };
    struct Moment {
        Instant now;
        std::int64_t unix_seconds;
    };

    explicit InvitationServer(wire::NonceSource random) : random_(std::move(random)) {}

    /// `request` may be any bytes. `grant` is called only for a valid invitation.
    [[nodiscard]] Answer answer(Moment at, const Endpoint& from, ByteView request,
                                const wire::Keyring& keys,
                                const std::function<std::string()>& grant);

  private:
    [[nodiscard]] bool count_attempt(Instant now, const Endpoint& from);

    wire::NonceSource random_;
    Instant window_end_{};
    std::map<Network, unsigned> attempts_;
};

}  // namespace scrimp::service
