// Any answer of a name server, and any key file. An answer is read within its bounds, and is never
// authentic, since the corpus was signed with other secrets. A key that is accepted can sign.
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/assert.h"
#include "helpers/records/tsig.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    using namespace scrimp::helpers;
    const ByteView input = std::as_bytes(std::span(data, size));
    const TsigKey ours{.name = "scrimplb", .algorithm = "hmac-sha256", .secret = "ours"};
    if (const auto answer = parse_signed_answer(input, Bytes(32), ours)) {
        SCRIMP_ASSERT(!answer->is_authentic);
        for (const WireRecord& record : answer->records) SCRIMP_ASSERT(record.data.size() < size);
    }
    if (const auto key = parse_tsig_key(text_of(input))) {
        SignedRequest request = sign_request({.name = "example.test", .type = 1}, 1, *key, 0);
        request.message[2] = std::byte{0x80};  // Now it is an answer, which was not signed so.
        const auto echo = parse_signed_answer(request.message, request.mac, *key);
        SCRIMP_ASSERT(echo && !echo->is_authentic);
    }
    return 0;
}
