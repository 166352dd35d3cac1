// Signed DNS messages: queries, updates (RFC 2136) and their answers, with TSIG (RFC 8945).
// Bytes in, bytes out. glibc's ns_ functions parse an answer and check every length.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace scrimp::helpers {

struct TsigKey {
    std::string name;       ///< In lower case, without the last dot.
    std::string algorithm;  ///< "hmac-sha256".
    std::string secret;     ///< The bytes themselves.
};

/// Reads what BIND's `tsig-keygen` or Knot's `keymgr -t` prints, or ALGORITHM:NAME:SECRET. The
/// error follows the file's name, and quotes nothing of the text.
[[nodiscard]] Result<TsigKey> parse_tsig_key(std::string_view text);

struct WireRecord {
    std::string name;  ///< In lower case, without the last dot; no label has more than 63 bytes.
    std::uint16_t type = 0;
    std::uint16_t record_class = 0;
    std::uint32_t ttl = 0;
    Bytes data{};
};

struct DnsRequest {
    bool is_update = false;
    std::string name;  ///< The question, or the zone of an update.
    std::uint16_t type = 0;
    std::vector<WireRecord> conditions{};
    std::vector<WireRecord> updates{};
};

struct SignedRequest {
    Bytes message;
    Bytes mac;
};

/// `now` is in Unix seconds.
[[nodiscard]] SignedRequest sign_request(const DnsRequest& request, std::uint16_t id,
                                         const TsigKey& key, std::int64_t now);

struct SignedAnswer {
    int code = 0;        ///< RCODE.
    int tsig_error = 0;  ///< 16: the secret is wrong; 17: the key; 18: the time.
    /// Whether the key signed it, as the answer to our request. Nothing else may be acted on.
    bool is_authentic = false;
    bool is_authoritative = false;
    std::vector<WireRecord> records{};  ///< Of the answer section.
};

/// Fails if the message is malformed, or is no answer.
[[nodiscard]] Result<SignedAnswer> parse_signed_answer(ByteView message, ByteView request_mac,
                                                       const TsigKey& key);

}  // namespace scrimp::helpers
