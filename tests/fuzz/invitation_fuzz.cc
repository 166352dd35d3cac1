// Any bytes as an invitation, as a request, as an answer and as a grant: none gets or fakes a
// grant, and an invitation that is read is written the same way again.
#include <algorithm>
#include <string>

#include "app/cluster/grant.h"
#include "fuzz.h"
#include "service/admission/invitation_exchange.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const ByteView bytes = fuzz::view(data, size);
    if (const auto read = service::parse_invitation(text_of(bytes))) {
        SCRIMP_ASSERT(service::parse_invitation(service::invitation_text(*read)) == *read);
    }
    if (const auto grant = app::parse_grant(text_of(bytes))) {
        SCRIMP_ASSERT(grant->settings.size() <= app::shared_gossip_keys.size() + 1);
    }

    const wire::NonceSource random = [](std::span<std::byte> out) {
        std::ranges::fill(out, std::byte{9});
    };
    static const wire::Keyring keys = [] {
        wire::Keyring made;
        SCRIMP_ASSERT(made.add(Bytes(16, std::byte{7})));
        return made;
    }();
    static const service::InvitationClient client(
        {.id = 1, .expires = 2, .secret = service::invitation_secret(keys, 1, 2)}, random);
    SCRIMP_ASSERT(!client.read_answer(bytes));

    // As a change of a valid request, so that the fuzzer gets past its first bytes.
    Bytes request = client.request();
    request.resize(std::max(request.size(), size));
    for (std::size_t i = 0; i < size; ++i) request[i] ^= bytes[i];
    const auto answer = service::InvitationServer(random).answer(
        {{}, 1}, {}, request, keys, [] { return std::string("grant"); });
    const bool is_valid = request == client.request();
    SCRIMP_ASSERT((answer.verdict == service::InvitationVerdict::Accepted) == is_valid);
    SCRIMP_ASSERT((client.read_answer(answer.bytes) == "grant") == is_valid);
    return 0;
}
