#include "service/admission/invitation_exchange.h"

#include <algorithm>

#include <nettle/curve25519.h>
#include <nettle/memops.h>

#include "text/text_format.h"

namespace scrimp::service {
namespace {

using CurveKey = std::array<std::byte, CURVE25519_SIZE>;

constexpr std::size_t request_key_at = 1 + 4 + 4;
constexpr std::size_t request_tag_at = request_key_at + CURVE25519_SIZE;
constexpr std::size_t request_tag_bytes = invitation_request_bytes - request_tag_at;
constexpr std::size_t answer_head_bytes = 2;

/// X25519 of RFC 7748. Without `point` the result is the public key.
CurveKey multiply(const CurveKey& private_key, ByteView point = {}) {
    CurveKey result{};
    auto* const out = reinterpret_cast<std::uint8_t*>(result.data());
    const auto* const scalar = reinterpret_cast<const std::uint8_t*>(private_key.data());
    if (point.empty()) {
        curve25519_mul_g(out, scalar);
    } else {
        curve25519_mul(out, scalar, reinterpret_cast<const std::uint8_t*>(point.data()));
    }
    return result;
}

Bytes request_tag(const InvitationSecret& secret, ByteView request) {
    const auto digest = keyed_digest(secret, "request", request.first(request_tag_at));
    return to_bytes(ByteView(digest).first(request_tag_bytes));
}

wire::Keyring grant_key(const InvitationSecret& secret, const CurveKey& shared, ByteView request,
                        ByteView server_key) {
    Bytes data = to_bytes(shared);
    append(data, request);
    append(data, server_key);
    wire::Keyring key;
    (void)key.add(keyed_digest(secret, "grant", data));  // 32 bytes are a valid key.
    return key;
}

InvitationServer::Answer answer_of(InvitationVerdict verdict) {
    return {verdict, {invitation_mark, static_cast<std::byte>(verdict)}};
}

}  // namespace

InvitationClient::InvitationClient(const Invitation& invitation, const wire::NonceSource& random)
    : secret_(invitation.secret), request_{invitation_mark} {
    random(private_key_);
    append_u32be(request_, invitation.id);
    append_u32be(request_, invitation.expires);
    append(request_, multiply(private_key_));
    append(request_, request_tag(secret_, request_));
}

Result<std::string> InvitationClient::read_answer(ByteView answer) const {
    if (answer.size() < answer_head_bytes || answer[0] != invitation_mark) {
        return fail(
            "does not accept invitations from this machine: check that its allowed-cidrs includes "
            "this machine's address, and that it runs the same version");
    }
    const auto verdict = static_cast<InvitationVerdict>(answer[1]);
    const ByteView rest = answer.subspan(answer_head_bytes);
    if (verdict == InvitationVerdict::Expired && rest.size() >= 4) {
        return fail("says that the invitation expired " + age_text(read_u32be(rest, 0), 0) +
                    " ago: run `scrimplb invite` there for a new one");
    }
    if (verdict == InvitationVerdict::Unknown) {
        return fail(
            "does not know the invitation, which is from another cluster or from before a change "
            "of the gossip key: run `scrimplb invite` there for a new one");
    }
    if (verdict == InvitationVerdict::TooMany) {
        return fail("has had too many attempts: try again in a minute");
    }
    if (verdict == InvitationVerdict::Accepted && rest.size() > CURVE25519_SIZE) {
        const ByteView server_key = rest.first(CURVE25519_SIZE);
        const auto grant =
            grant_key(secret_, multiply(private_key_, server_key), request_, server_key)
                .open(rest.subspan(CURVE25519_SIZE), {});
        if (grant) return std::string(text_of(*grant));
    }
    return fail("sent an answer that cannot be decrypted: check the network between the machines");
}

bool InvitationServer::count_attempt(Instant now, const Endpoint& from) {
    if (now >= window_end_) {
        attempts_.clear();
        window_end_ = now + invitation_attempts_window;
    }
    const Network source = network_of(from, from.is_ipv4() ? 32 : 64);
    if (attempts_.size() >= invitation_sources_max && !attempts_.contains(source)) return false;
    unsigned& attempts = attempts_[source];
    if (attempts == invitation_attempts_max) return false;
    ++attempts;
    return true;
}

InvitationServer::Answer InvitationServer::answer(Moment at, const Endpoint& from, ByteView request,
                                                  const wire::Keyring& keys,
                                                  const std::function<std::string()>& grant) {
    if (!count_attempt(at.now, from)) return answer_of(InvitationVerdict::TooMany);
    if (request.size() != invitation_request_bytes) return answer_of(InvitationVerdict::Unknown);
    const std::uint32_t expires = read_u32be(request, 5);
    const InvitationSecret secret = invitation_secret(keys, read_u32be(request, 1), expires);
    if (memeql_sec(request_tag(secret, request).data(), &request[request_tag_at],
                   request_tag_bytes) == 0) {
        return answer_of(InvitationVerdict::Unknown);
    }
    if (at.unix_seconds >= expires) {
        Answer expired = answer_of(InvitationVerdict::Expired);
        append_u32be(expired.bytes, static_cast<std::uint32_t>(at.unix_seconds - expires));
        return expired;
    }
    CurveKey private_key{};
    random_(private_key);
    const CurveKey server_key = multiply(private_key);
    const CurveKey shared = multiply(private_key, request.subspan(request_key_at, CURVE25519_SIZE));
    Answer accepted = answer_of(InvitationVerdict::Accepted);
    append(accepted.bytes, server_key);
    const Secret plain(grant());
    grant_key(secret, shared, request, server_key)
        .seal_to(accepted.bytes, view_of(plain.text()), {}, random_);
    return accepted;
}

}  // namespace scrimp::service
