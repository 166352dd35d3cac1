// Requests with a JSON body from one member to another, as payloads of memberlist's user messages:
//
//   {"scrimplb":1,"call":"records","from":"lb2","number":71,"body":{…}}
//   {"scrimplb":1,"call":"records","from":"lb1","number":71,"answers":true,"body":{…}}
//
// memberlist does not authenticate a sender, so the name in a request is a claim. The number is
// random and goes to the member's address only, so an answer with that number is the member's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "text/json.h"

namespace scrimp::service {

struct PeerCall {
    std::string topic;
    std::string from;  ///< Plain: see is_plain_name().
    std::int64_t number = 0;
    bool is_answer = false;
    Json body{};
};

[[nodiscard]] Bytes encode_call(const PeerCall& call);
/// Nothing for malformed or foreign messages.
[[nodiscard]] std::optional<PeerCall> decode_call(ByteView payload);

}  // namespace scrimp::service
