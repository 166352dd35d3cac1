#include "service/admission/invitation.h"

#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "base/random.h"
#include "service/admission/invitation_exchange.h"

namespace scrimp::service {
namespace {

using std::chrono::seconds;

constexpr std::uint32_t expiry = 1'800'000'000;
constexpr std::string_view granted = "the gossip key";

wire::Keyring keyring_of(std::initializer_list<int> fills) {
    wire::Keyring keys;
    for (const int fill : fills) EXPECT_TRUE(keys.add(Bytes(32, static_cast<std::byte>(fill))));
    return keys;
}

class Invitations : public testing::Test {
  protected:
    InvitationServer::Answer answer(ByteView request, std::int64_t unix_seconds = expiry - 1) {
        return server.answer({now, unix_seconds}, from, request, keys,
                             [] { return std::string(granted); });
    }
    /// The grant, or the error.
    std::string redeem(const Invitation& given, std::int64_t unix_seconds = expiry - 1) {
        const InvitationClient client(given, random);
        const auto grant = client.read_answer(answer(client.request(), unix_seconds).bytes);
        return grant ? *grant : grant.error().message;
    }

    Random generator{7};
    wire::NonceSource random = [this](std::span<std::byte> out) {
        for (std::byte& each : out) each = static_cast<std::byte>(generator.next());
    };
    wire::Keyring keys = keyring_of({1});
    Invitation invitation{
        .id = 5,
        .expires = expiry,
        .secret = invitation_secret(keys, 5, expiry),
        .balancers = {*parse_endpoint("10.0.0.5:9999"), *parse_endpoint("[fd00::7]:7946")}};
    InvitationServer server{random};
    Instant now{seconds{100}};
    Endpoint from = *parse_endpoint("10.0.0.6:40000");
};

TEST_F(Invitations, carry_a_dns_name_after_the_part_that_older_versions_read) {
    Invitation named = invitation;
    named.hostname = "vps.example.com:51820";
    const std::string text = invitation_text(named);
    EXPECT_TRUE(text.starts_with(invitation_text(invitation)));
    EXPECT_EQ(parse_invitation(text + " added"), named);
    EXPECT_EQ(parse_invitation(text.substr(0, text.size() - 2)), invitation);
    EXPECT_EQ(parse_invitation(invitation_text(invitation) + " 01 61 facade"), invitation);
}

TEST_F(Invitations, are_read_from_any_text_around_them) {
    std::string text = invitation_text(invitation);
    EXPECT_EQ(parse_invitation(text), invitation);
    std::ranges::transform(text, text.begin(), [](char c) { return c >= 'a' ? c - 32 : c; });
    text.insert(30, "\r\n\u00a0 ");
    EXPECT_EQ(parse_invitation("export X='" + text + "'"), invitation);
    EXPECT_EQ(parse_invitation("Hello,\n" + text + "\n\nface value"), invitation);
    EXPECT_EQ(parse_invitation("curl https://example.com/scrimp_lb/install.sh\n" + text),
              invitation);
}

TEST_F(Invitations, that_are_cut_or_mistyped_are_refused_before_they_are_sent) {
    const std::string text = invitation_text(invitation);
    for (std::size_t at = 0; at < text.size(); ++at) {
        EXPECT_FALSE(parse_invitation(text.substr(0, at))) << at;
        std::string mistyped = text;
        mistyped[at] = text[at] == '0' ? '1' : '0';
        EXPECT_FALSE(parse_invitation(mistyped)) << at;
    }
}

TEST_F(Invitations, serve_several_machines_until_they_expire) {
    EXPECT_EQ(redeem(invitation), granted);
    EXPECT_EQ(redeem(invitation), granted);
    EXPECT_TRUE(redeem(invitation, expiry).starts_with("says that the invitation expired"));
    EXPECT_NE(redeem(invitation, expiry + 3 * 3600).find("3 h ago"), std::string::npos);
}

TEST_F(Invitations, cannot_be_prolonged_by_their_holder) {
    ++invitation.expires;
    EXPECT_TRUE(redeem(invitation).starts_with("does not know the invitation"));
}

TEST_F(Invitations, are_revoked_when_another_key_encrypts) {
    keys = keyring_of({1, 2});
    EXPECT_EQ(redeem(invitation), granted);
    keys = keyring_of({2, 1});
    EXPECT_TRUE(redeem(invitation).starts_with("does not know the invitation"));
}

TEST_F(Invitations, and_recorded_traffic_do_not_reveal_the_grant) {
    const InvitationClient client(invitation, random);
    const Bytes recorded = answer(client.request()).bytes;
    for (const ByteView traffic : {ByteView(client.request()), ByteView(recorded)}) {
        for (const ByteView secret : {view_of(granted), ByteView(invitation.secret)}) {
            EXPECT_TRUE(std::ranges::search(traffic, secret).empty());
        }
    }
    const InvitationClient finder(invitation, random);
    EXPECT_FALSE(finder.read_answer(recorded));
    EXPECT_FALSE(finder.read_answer(answer(client.request()).bytes));  // After a replay.
    EXPECT_EQ(client.read_answer(recorded), granted);
}

TEST_F(Invitations, refuse_any_change_of_a_request_or_an_answer) {
    const InvitationClient client(invitation, random);
    const Bytes good = answer(client.request()).bytes;
    for (std::size_t at = 0; at < client.request().size(); ++at) {
        Bytes changed = client.request();
        changed[at] ^= std::byte{1};
        now += invitation_attempts_window;
        EXPECT_EQ(answer(changed).verdict, InvitationVerdict::Unknown) << at;
    }
    for (std::size_t at = 0; at < good.size(); ++at) {
        Bytes changed = good;
        changed[at] ^= std::byte{2};
        EXPECT_FALSE(client.read_answer(changed)) << at;
    }
}

TEST_F(Invitations, bound_the_attempts_of_an_address_and_of_its_ipv6_network) {
    for (unsigned i = 0; i < invitation_attempts_max; ++i) {
        from = *parse_ip("fd00::" + std::to_string(i + 1));
        EXPECT_EQ(answer({}).verdict, InvitationVerdict::Unknown);
    }
    EXPECT_TRUE(redeem(invitation).starts_with("has had too many attempts"));
    from = *parse_ip("fd01::1");
    EXPECT_EQ(redeem(invitation), granted);
    from = *parse_ip("fd00::1");
    now += invitation_attempts_window;
    EXPECT_EQ(redeem(invitation), granted);
}

TEST_F(Invitations, bound_the_addresses_that_are_remembered) {
    for (std::size_t i = 0; i < invitation_sources_max; ++i) {
        from = *parse_ip("10.1." + std::to_string(i / 256) + "." + std::to_string(i % 256));
        EXPECT_EQ(answer({}).verdict, InvitationVerdict::Unknown);
    }
    from = *parse_ip("10.2.0.1");
    EXPECT_EQ(answer({}).verdict, InvitationVerdict::TooMany);
}

}  // namespace
}  // namespace scrimp::service
