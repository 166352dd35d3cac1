// A file in a served folder has several URLs. /about and /about.html return the same page, and
// /about.html.gz is its compressed copy. A guard on one of these paths must cover all of them.
#pragma once

#include <array>
#include <optional>
#include <string_view>

namespace scrimp::service {

inline constexpr std::string_view page_suffix = ".html";
inline constexpr std::array<std::string_view, 3> precompressed_suffixes = {".gz", ".br", ".zst"};

/// Returns the path without these suffixes: "/about" for "/about.html.gz".
[[nodiscard]] std::string_view page_stem(std::string_view path);

/// Whether both paths are URLs of the same file. The comparison is case-insensitive.
[[nodiscard]] bool is_same_page(std::string_view a, std::string_view b);

/// Returns the directory whose URL also serves the file at `path`: "/docs" for "/docs/index.html",
/// and "" for "/index.html". Returns nullopt if the path is not an index file.
[[nodiscard]] std::optional<std::string_view> directory_of_index(std::string_view path);

/// Like directory_of_index(), but also accepts the file's other URLs, such as "/docs/index".
[[nodiscard]] std::optional<std::string_view> directory_of_page(std::string_view path);

/// Returns true if `url` is one of the URLs of the file at `path`, including that of its directory.
[[nodiscard]] bool is_alias_of(std::string_view path, std::string_view url);

}  // namespace scrimp::service
