// The nginx directives that serve the files of a folder like a static host.
//
// nginx executes `if` and `return` before it checks access. So the place's own location only checks
// the guards, and then passes the request to a named location that finds the file. Further named
// locations serve pages, assets and fallbacks, whose settings differ.
#pragma once

#include <functional>

#include "proxy/generator/text.h"
#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Writes to the open location of the place, after its guards. An `if` that does not return would
/// disable these directives.
void write_folder_entry(Text& text, const NginxPlace& place);

/// Writes the site's response headers and compression to a location. See write_response_headers()
/// for the parameter.
using FolderResponseWriter = std::function<void(bool is_fallback)>;

/// Writes the named locations that follow write_folder_entry().
void write_folder_locations(Text& text, const NginxPlace& place,
                            const FolderResponseWriter& write_response);

}  // namespace scrimp::proxy
