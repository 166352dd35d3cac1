// Turns values as people type them into the canonical spelling, which the strict readers and other
// members understand: "30 s" is "30s", "Yes" is true, and one text is a list of one.
//
// A value that a strict reader accepts stays as it is. A value with two readings is refused, and
// the error names both. One without any is returned unchanged, for the strict reader to refuse.
// Errors are sentences without the key, and may quote the value as typed. These functions are for
// files and command lines, never for what members announce.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "text/json.h"

namespace scrimp::canonical {

/// Removes white space at the ends, and characters without width, which come with text from web
/// pages. Spaces and dashes of typography become those of ASCII.
[[nodiscard]] std::string plain_text(std::string_view typed);

/// "true", "yes" and "on", "false", "no" and "off", in any case.
[[nodiscard]] Result<Json> flag(const Json& typed);
/// "50", and 50.0 as some programs write it.
[[nodiscard]] Result<Json> number(const Json& typed);
/// Likewise, perhaps with a percent sign.
[[nodiscard]] Result<Json> percentage(const Json& typed);
[[nodiscard]] Result<Json> port(const Json& typed);
/// "8000 - 8999", or a port; always a text.
[[nodiscard]] Result<Json> port_range(const Json& typed);
/// Understands long and short names of units, in any case, up to years. A month has 30 days, and a
/// year 365. A number alone is refused, unless it is zero.
[[nodiscard]] Result<Json> duration(const Json& typed);
/// "10 MB", "10MiB" and "10m" are all 10 times 1024 times 1024 bytes, as in nginx.
[[nodiscard]] Result<Json> size(const Json& typed);
/// One of `words`, whatever its case and whether '-', '_' or a space separates its parts.
[[nodiscard]] Result<Json> word(const Json& typed, std::span<const std::string_view> words);
/// A text without white space at its ends. A whole number becomes its digits.
[[nodiscard]] Result<Json> text(const Json& typed);
/// An address is a network of its own. Bits after the prefix are refused: the author may mean the
/// network or the one address.
[[nodiscard]] Result<Json> network(const Json& typed);

using Entry = Result<Json> (*)(const Json& typed);
/// One value is a list of one, but an empty object stays as it is. `entry` is applied to each.
[[nodiscard]] Result<Json> list(const Json& typed, Entry entry = nullptr);
/// Likewise, for values without commas, which thus separate several in one text. Without `entry`,
/// which knows what a value is, only those before a space do.
[[nodiscard]] Result<Json> list_of_words(const Json& typed, Entry entry = nullptr);
/// Reads IP addresses and networks that are separated by commas, semicolons or line ends.
[[nodiscard]] Result<std::vector<Network>> networks(const Json& typed);
/// A program and its arguments. A text is split at its spaces, unless it needs a shell.
[[nodiscard]] Result<Json> command(const Json& typed);

}  // namespace scrimp::canonical
