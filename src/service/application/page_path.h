// A file in a served folder has several URLs. /about and /about.html return the same page, and
// /about.html.gz is its compressed copy. A guard on one of these paths must cover all of them.
#pragma once

#include <array>
#include <string_view>

namespace scrimp::service {

inline constexpr std::string_view page_suffix = ".html";
inline constexpr std::array<std::string_view, 3> precompressed_suffixes = {".gz", ".br", ".zst"};

/// Returns the path without these suffixes: "/about" for "/about.html.gz".
[[nodiscard]] std::string_view page_stem(std::string_view path);

/// Whether both paths are URLs of the same file. The comparison is case-insensitive.
[[nodiscard]] bool is_same_page(std::string_view a, std::string_view b);

}  // namespace scrimp::service
