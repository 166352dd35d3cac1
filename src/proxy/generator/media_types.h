// The media types of the files in a served folder. The tables of the distributions lack several
// types that browsers insist on, such as those of JavaScript modules and WebAssembly.
//
// A file with any other extension has the type that the proxy's own table assigns to it.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "base/replace.h"

namespace scrimp::proxy {

struct MediaType {
    std::string_view name;
    std::string_view extensions;  ///< Separated by spaces.

    /// Text is declared as UTF-8. JSON and XML documents define their own encoding.
    [[nodiscard]] constexpr bool is_text() const { return name.starts_with("text/"); }
    /// Returns the extensions as alternatives of a regular expression: "js|mjs".
    [[nodiscard]] std::string alternatives() const {
        std::string text(extensions);
        replace_all(text, " ", "|");
        return text;
    }
};

inline constexpr MediaType html_type{"text/html", "html htm"};

inline constexpr auto asset_types = std::to_array<MediaType>({
    {"text/javascript", "js mjs cjs"},
    {"text/css", "css"},
    {"text/plain", "txt"},
    {"text/markdown", "md"},
    {"text/csv", "csv"},
    {"text/calendar", "ics"},
    {"text/vtt", "vtt"},
    {"application/json", "json map"},
    {"application/ld+json", "jsonld"},
    {"application/manifest+json", "webmanifest"},
    {"application/wasm", "wasm"},
    {"application/xml", "xml xsl"},
    {"application/atom+xml", "atom"},
    {"application/rss+xml", "rss"},
    {"application/pdf", "pdf"},
    {"image/svg+xml", "svg"},
    {"image/png", "png"},
    {"image/apng", "apng"},
    {"image/jpeg", "jpg jpeg"},
    {"image/gif", "gif"},
    {"image/webp", "webp"},
    {"image/avif", "avif"},
    {"image/jxl", "jxl"},
    {"image/x-icon", "ico"},
    {"font/woff2", "woff2"},
    {"font/woff", "woff"},
    {"font/ttf", "ttf"},
    {"font/otf", "otf"},
    {"audio/mpeg", "mp3"},
    {"audio/mp4", "m4a"},
    {"audio/ogg", "ogg oga opus"},
    {"audio/flac", "flac"},
    {"audio/wav", "wav"},
    {"video/mp4", "mp4"},
    {"video/webm", "webm"},
    {"model/gltf+json", "gltf"},
    {"model/gltf-binary", "glb"},
});

}  // namespace scrimp::proxy
