#include "service/admission/invitation.h"

#include <algorithm>
#include <optional>

#include <nettle/hmac.h>

#include "base/strings.h"
#include "text/edited_text.h"

namespace scrimp::service {
namespace {

constexpr std::string_view invitation_prefix = "scrimp_";
constexpr std::uint8_t invitation_version = 1;
/// Version, id, expiry, secret, and the number of addresses.
constexpr std::size_t invitation_head_bytes = 1 + 4 + 4 + InvitationSecret().size() + 1;
constexpr std::size_t checksum_bytes = 3;
constexpr std::size_t hostname_bytes_max = 255;

Bytes checksum_of(ByteView body) {
    const auto digest = keyed_digest({}, "checksum", body);
    return to_bytes(ByteView(digest).first(checksum_bytes));
}

/// The bytes of the hexadecimal digits that `text` begins with. Mail and terminals break lines.
/// A reply quotes them with '>', and quoted-printable ends them with '='.
Bytes leading_hex(std::string_view text) {
    constexpr std::string_view hex_digits = "0123456789abcdefABCDEF";
    std::string digits;
    while (!text.empty()) {
        const std::size_t space = text.front() == '>' || text.front() == '=' ? 1 : space_size(text);
        if (space == 0 && hex_digits.find(text.front()) == std::string_view::npos) break;
        if (space == 0) digits += text.front();
        text.remove_prefix(std::max<std::size_t>(space, 1));
    }
    digits.resize(digits.size() / 2 * 2);
    return parse_hex(digits).value_or(Bytes());
}

/// Each address is its length, its bytes and its port.
std::optional<Endpoint> take_address(ByteView& rest) {
    const std::size_t size = rest.empty() ? 0 : std::to_integer<std::size_t>(rest[0]);
    if (rest.size() < 1 + size + 2) return std::nullopt;
    const auto address = endpoint_from_bytes(rest.subspan(1, size), read_u16be(rest, 1 + size));
    rest = rest.subspan(1 + size + 2);
    return address ? std::optional(*address) : std::nullopt;
}

/// Returns the DNS name at `start`. Without a valid checksum the bytes there are ignored, because
/// they may be hexadecimal digits of the text that follows an invitation.
std::string trailing_hostname(ByteView bytes, std::size_t start) {
    if (start >= bytes.size()) return "";
    const auto size = std::to_integer<std::size_t>(bytes[start]);
    const std::size_t end = start + 1 + size;
    if (bytes.size() < end + checksum_bytes ||
        !equal(checksum_of(bytes.first(end)), bytes.subspan(end, checksum_bytes)))
        return "";
    return std::string(text_of(bytes.subspan(start + 1, size)));
}

std::optional<Invitation> decode_invitation(ByteView bytes) {
    if (bytes.size() < invitation_head_bytes) return std::nullopt;
    Invitation invitation{.id = read_u32be(bytes, 1), .expires = read_u32be(bytes, 5)};
    std::ranges::copy(bytes.subspan(9, invitation.secret.size()), invitation.secret.begin());
    const auto count = std::to_integer<std::size_t>(bytes[invitation_head_bytes - 1]);
    if (count == 0 || count > invitation_addresses_max) return std::nullopt;
    ByteView rest = bytes.subspan(invitation_head_bytes);
    while (invitation.balancers.size() < count) {
        const std::optional<Endpoint> address = take_address(rest);
        if (!address) return std::nullopt;
        invitation.balancers.push_back(*address);
    }
    const Bytes checksum = checksum_of(bytes.first(bytes.size() - rest.size()));
    if (!equal(checksum, rest.first(std::min(rest.size(), checksum_bytes)))) return std::nullopt;
    invitation.hostname = trailing_hostname(bytes, bytes.size() - rest.size() + checksum_bytes);
    return invitation;
}

}  // namespace

std::array<std::byte, 32> keyed_digest(ByteView key, std::string_view purpose, ByteView data) {
    Bytes message = to_bytes("scrimplb invitation 1 " + std::string(purpose) + "\n");
    append(message, data);
    const Bytes none(1);  // HMAC pads a key with zeros, so this equals an empty one.
    if (key.empty()) key = none;
    hmac_sha256_ctx context{};
    hmac_sha256_set_key(&context, key.size(), reinterpret_cast<const std::uint8_t*>(key.data()));
    hmac_sha256_update(&context, message.size(), reinterpret_cast<std::uint8_t*>(message.data()));
    std::array<std::byte, 32> digest{};
    hmac_sha256_digest(&context, digest.size(), reinterpret_cast<std::uint8_t*>(digest.data()));
    return digest;
}

InvitationSecret invitation_secret(const wire::Keyring& keys, std::uint32_t id,
                                   std::uint32_t expires) {
    Bytes data;
    append_u32be(data, id);
    append_u32be(data, expires);
    const auto digest = keyed_digest(keys.empty() ? ByteView() : keys.secrets()[0], "secret", data);
    InvitationSecret secret{};
    std::copy_n(digest.begin(), secret.size(), secret.begin());
    return secret;
}

std::string invitation_text(const Invitation& invitation) {
    Bytes bytes;
    append_u8(bytes, invitation_version);
    append_u32be(bytes, invitation.id);
    append_u32be(bytes, invitation.expires);
    append(bytes, invitation.secret);
    append_u8(bytes, static_cast<std::uint8_t>(invitation.balancers.size()));
    for (const Endpoint& balancer : invitation.balancers) {
        const Bytes ip = balancer.ip_bytes();
        append_u8(bytes, static_cast<std::uint8_t>(ip.size()));
        append(bytes, ip);
        append_u16be(bytes, balancer.port);
    }
    append(bytes, checksum_of(bytes));
    if (!invitation.hostname.empty() && invitation.hostname.size() <= hostname_bytes_max) {
        append_u8(bytes, static_cast<std::uint8_t>(invitation.hostname.size()));
        append(bytes, view_of(invitation.hostname));
        append(bytes, checksum_of(bytes));
    }
    return std::string(invitation_prefix) + to_hex(bytes);
}

Result<Invitation> parse_invitation(std::string_view text) {
    const std::string folded = lower(text);
    std::size_t start = folded.find(invitation_prefix);
    if (start == std::string::npos) {
        return fail(
            "this is not an invitation, which begins with scrimp_: copy all of the line that "
            "`scrimplb invite` prints on a balancer");
    }
    // Pasted output may contain the prefix before the invitation, for example in a release's URL.
    Bytes bytes;
    std::optional<Invitation> invitation;
    while (!invitation && start != std::string::npos) {
        start += invitation_prefix.size();
        bytes = leading_hex(text.substr(start));
        invitation = decode_invitation(bytes);
        start = folded.find(invitation_prefix, start);
    }
    if (!invitation) {
        return fail("a part of the invitation is missing or changed: copy all of it again");
    }
    if (bytes[0] != std::byte{invitation_version}) {
        return fail("the invitation is from a later version: upgrade scrimplb on this machine");
    }
    return *invitation;
}

}  // namespace scrimp::service
