// Reads the answers of an S3 store: their XML, and the cause of a refusal.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "helpers/credentials.h"
#include "helpers/http.h"
#include "helpers/s3_place.h"

namespace scrimp::helpers {

// The XML that S3 answers with, read into a flat list of its leaves: each with its path
// ("Error/Code", "ListBucketResult/Contents/Key"), in the order of the text. It is expat behind a
// narrow door: bounded in depth and number, and a document type, the door to every attack on XML
// parsers, is refused. Namespaces and attributes say nothing here and are dropped.

struct XmlLeaf {
    std::string path;
    std::string text;
    friend bool operator==(const XmlLeaf&, const XmlLeaf&) = default;
};

/// Of a list of a thousand objects; one object has some six leaves.
inline constexpr std::size_t xml_leaves_max = 10'000;
/// S3 nests four deep.
inline constexpr std::size_t xml_depth_max = 16;

/// Fails on anything that is not one whole, plain XML document within the bounds.
[[nodiscard]] Result<std::vector<XmlLeaf>> parse_xml(std::string_view text);

/// The text at `path` that stands first; empty if there is none.
[[nodiscard]] std::string_view find_text(const std::vector<XmlLeaf>& leaves, std::string_view path);

// What an S3 store says when it refuses, turned into one sentence with what to do about it. Pure:
// an answer in, words out.
//
// Sources: AWS, "Error responses" of the S3 API; Ceph's and others' answers are subsets of it.
// Stores use one code for several causes, and their message tells them apart. It is quoted where it
// says more than the code, without the keys and tokens that some messages repeat.

/// The faults after which something else is tried.
enum class S3Fault : std::uint8_t {
    Missing,  ///< No such object; the bucket is there.
    Refused,  ///< A conditional write's condition does not hold, or another write was under way.
    Denied,   ///< A policy forbids it.
    Unsupported,  ///< The store does not know such requests.
    Other,
};

struct S3Error {
    S3Fault fault = S3Fault::Other;
    std::string message;
};

/// What was asked for.
struct S3Attempt {
    std::string_view permission;  ///< As policies name it: "s3:GetObject".
    std::string_view key;
};

/// Of an answer that is no success. `clock` is this machine's, in Unix seconds.
[[nodiscard]] S3Error explain(const S3Place& place, const Credentials& credentials,
                              const S3Attempt& attempt, const HttpResponse& response,
                              std::int64_t clock);

}  // namespace scrimp::helpers
