// The nginx directives that serve the files of a folder like a static host.
//
// nginx executes `if` and `return` before it checks access. So the place's own location only checks
// the guards, and then passes the request to a named location that finds the file. Further named
// locations serve pages, assets and fallbacks, whose settings differ.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include "proxy/generator/text.h"
#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Writes the site's response headers and compression to a location. See write_response_headers()
/// for the parameter.
using FolderResponseWriter = std::function<void(bool is_fallback)>;

/// Writes the named locations that follow write_folder_entry() of htaccess.h.
void write_folder_locations(Text& text, const NginxPlace& place,
                            const FolderResponseWriter& write_response);

// PHP applications use the following parts too.

/// Sets $scrimp_VARIABLE if the condition holds.
void write_set_if(Text& text, std::string_view condition, std::string_view variable,
                  std::string_view value);
/// Sets $scrimp_name to the requested path without the site's prefix.
void write_name_in_folder(Text& text, std::string_view prefix);
/// Adds the final slash if $scrimp_name is a directory that has one of these files.
void write_directory_redirect(Text& text, const NginxPlace& place,
                              std::initializer_list<std::string_view> indexes);
/// Matches the names for which write_asset_types() has a type.
[[nodiscard]] std::string asset_name_pattern();
/// Replaces nginx's table of types in the open location.
void write_asset_types(Text& text);

}  // namespace scrimp::proxy
