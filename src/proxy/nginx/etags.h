// The marks of proxy/generator/etags.h in nginx.
//
// nginx evaluates add_header before it decides on compression, so a map predicts that decision. A
// response that is marked but not compressed does no harm.
#pragma once

#include <string_view>

#include "proxy/generator/text.h"

namespace scrimp::proxy {

/// Replaces the ETag of a response, wherever compression is enabled.
inline constexpr std::string_view nginx_mark_etag = "add_header ETag $scrimp_etag;";

/// Writes to the http block: $scrimp_etag, and $scrimp_if_match and $scrimp_if_none_match, which
/// are the request's headers with the first marked tag restored.
void write_etag_maps(Text& text);

}  // namespace scrimp::proxy
