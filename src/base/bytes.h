// Owned and borrowed bytes, and their conversion to text, hexadecimal, big-endian numbers and
// Base64.
#pragma once

#include <string.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace scrimp {

using Bytes = std::vector<std::byte>;
using ByteView = std::span<const std::byte>;

/// Refers to the text, which must outlive the result.
[[nodiscard]] ByteView view_of(std::string_view text);
[[nodiscard]] Bytes to_bytes(std::string_view text);
[[nodiscard]] Bytes to_bytes(ByteView view);

/// Refers to `bytes`, which must outlive the result. The encoding is not checked.
[[nodiscard]] std::string_view text_of(ByteView bytes);

/// Lower-case hexadecimal, two digits for each byte, no separators.
[[nodiscard]] std::string to_hex(ByteView bytes);
/// Accepts either case. Nothing if the length is odd or a character is not hexadecimal.
[[nodiscard]] std::optional<Bytes> parse_hex(std::string_view hex);

void append(Bytes& out, ByteView more);
void append_u8(Bytes& out, std::uint8_t value);
void append_u16be(Bytes& out, std::uint16_t value);
void append_u32be(Bytes& out, std::uint32_t value);

/// Asserts that `bytes` holds at least `at` + 2 (or + 4) bytes.
[[nodiscard]] std::uint16_t read_u16be(ByteView bytes, std::size_t at);
[[nodiscard]] std::uint32_t read_u32be(ByteView bytes, std::size_t at);

/// Compares the contents; std::span has no operator for that.
[[nodiscard]] bool equal(ByteView a, ByteView b);

// Base64 (RFC 4648, with padding), for keys, permits, and the keys and values of etcd's gateway.

[[nodiscard]] std::string base64_encode(std::string_view bytes);
[[nodiscard]] std::string base64_encode(ByteView bytes);
/// Base64 with the alphabet for URLs, and without padding.
[[nodiscard]] std::string base64url(std::string_view bytes);

/// Size of the buffer that decoding that many characters needs.
[[nodiscard]] constexpr std::size_t base64_decoded_max(std::size_t chars) {
    return (chars + 1) * 6 / 8;
}

/// White space is skipped. Anything else but complete groups of the alphabet is an error.
[[nodiscard]] Result<std::string> base64_decode(std::string_view text);
/// Decodes into the caller's buffer of at least base64_decoded_max bytes and returns the number of
/// bytes. For secrets: the caller must wipe the buffer afterwards, even after an error.
[[nodiscard]] Result<std::size_t> base64_decode(std::string_view text, std::span<std::byte> room);

// A text that is wiped from memory when it is destroyed, such as a key.

/// Can be moved, not copied. A short text, which lies in the string object itself, leaves a copy
/// behind when it is moved.
class Secret {
  public:
    Secret() = default;
    explicit Secret(std::string text) : text_(std::move(text)) {}
    ~Secret() { explicit_bzero(text_.data(), text_.size()); }
    Secret(Secret&& other) noexcept : text_(std::move(other.text_)) {}
    Secret& operator=(Secret&& other) noexcept {
        text_.swap(other.text_);
        return *this;
    }
    Secret(const Secret&) = delete;
    Secret& operator=(const Secret&) = delete;
    [[nodiscard]] const std::string& text() const { return text_; }

  private:
    std::string text_;
};

}  // namespace scrimp
