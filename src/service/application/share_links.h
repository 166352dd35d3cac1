// The links of the option `share`, and their keys.
//
// A key is 40 hexadecimal digits: the link's ID, and a random secret of 128 bits. Only the MD5 of
// the secret is stored, because that is the hash that nginx can check. MD5 is safe for this, since
// finding a random input from its hash is not among its weaknesses. The ID is the start of the
// hash.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "service/application/options.h"

namespace scrimp::service {

inline constexpr std::size_t share_links_max = 128;
inline constexpr std::size_t share_id_digits = 8;
inline constexpr std::size_t share_secret_bytes = 16;

/// The query parameter of a link.
inline constexpr std::string_view share_key_parameter = "scrimplb_key";
/// Apps send the key in this header.
inline constexpr std::string_view share_key_header = "Scrimplb-Key";

struct NewShareLink {
    ShareLink link;
    std::string key;
};
/// `secret` has share_secret_bytes random bytes.
[[nodiscard]] NewShareLink make_share_link(std::string name, ByteView secret, std::int64_t expires);

/// Returns `typed` if every release can read it as a link's name. Otherwise the result has the
/// words of `in_ascii`, which is its transliteration, in lower case and joined by hyphens.
[[nodiscard]] Result<std::string> share_name_of(std::string_view typed, std::string_view in_ascii);
/// Reads "NAME:HASH", or "NAME:HASH:SECONDS" for a link that expires.
[[nodiscard]] Result<ShareLink> parse_share_link(std::string_view text);
[[nodiscard]] std::string share_link_text(const ShareLink& link);
/// Fails if two of the sorted links have the same name or the same ID.
[[nodiscard]] Result<void> check_distinct_links(const std::vector<ShareLink>& links);

[[nodiscard]] inline std::string_view share_id(const ShareLink& link) {
    return std::string_view(link.hash).substr(0, share_id_digits);
}

[[nodiscard]] inline bool is_expired_link(const ShareLink& link, std::int64_t unix_now) {
    return link.expires != 0 && link.expires < unix_now;
}
[[nodiscard]] SharedOptions without_expired_links(const SharedOptions& options,
                                                  std::int64_t unix_now);

}  // namespace scrimp::service
