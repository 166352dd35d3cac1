#include "proxy/nginx/etags.h"

#include <string>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/etags.h"
#include "proxy/nginx/quoting.h"

namespace scrimp::proxy {
namespace {

static_assert(compressed_bytes_min == 1024, "The map contains it.");

/// gzip removes a tag that has no quotes, so such a tag gets quotes and a mark of its own.
constexpr std::string_view etag_response_maps =
    R"nginx(# Compression weakens an ETag. The mark identifies such a tag when a client returns it.
map $upstream_http_etag $scrimp_etag {{
    default $scrimp_marked_etag;
    '' $sent_http_etag;
    ~^W/ $sent_http_etag;
}}
map "$status $request_method $sent_http_content_type\n$sent_http_content_length$upstream_http_content_encoding\n$http_accept_encoding\n$http_if_none_match" $scrimp_weakens_etag {{
    "~*^200 (?!HEAD)\S+ (?:{types})(?:[; ].*)?\n(?:102[4-9]|10[3-9]\d|1[1-9]\d\d|[2-9]\d{{3}}|\d{{5,}})?\n.*gzip" 1;
    "~^304 (?:.*\n){{3}}.*{mark}" 1;
}}
map "$scrimp_weakens_etag $sent_http_etag" $scrimp_marked_etag {{
    default $sent_http_etag;
    '~^1 "([^"]*)"$' 'W/"$1{mark}"';
    '~^1 ([^" ]+)$' 'W/"$1{mark}-bare"';
}})nginx";

/// Some clients remove W/ before they return a tag.
constexpr std::string_view etag_request_map =
    R"nginx(map $http_{header} $scrimp_{header} {{
    default $http_{header};
    '~^(.*?)(?:W/)?"([^"]*){mark}"(.*)' '$1"$2"$3';
    '~^(.*?)(?:W/)?"([^"]*){mark}-bare"(.*)' $1$2$3;
}})nginx";

}  // namespace

void write_etag_maps(Text& text) {
    std::string types;
    for (const std::string_view type : compressed_types)
        types.append(types.empty() ? "" : "|").append(nginx_pattern(type));
    text.line(
        fmt::format(etag_response_maps, fmt::arg("types", types), fmt::arg("mark", etag_mark)));
    for (const char* header : {"if_match", "if_none_match"}) {
        text.line(
            fmt::format(etag_request_map, fmt::arg("header", header), fmt::arg("mark", etag_mark)));
    }
}

}  // namespace scrimp::proxy
