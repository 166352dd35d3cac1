// Applies what the node has read from a folder's .htaccess files (service/folders/folder_access.h).
//
// The place's own location first looks for an .htaccess that has not been read, in each folder of
// the request's path, and responds with 503 if it finds one. The locations that choose a file then
// apply the rules of the files that have been read.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/text.h"
#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Writes to the http block.
void write_htaccess_maps(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options);

[[nodiscard]] const service::FolderAccess& folder_access_of(const NginxPlace& place);
/// Returns the path to write between quotes.
[[nodiscard]] std::string web_root_of(const NginxPlace& place);
/// Returns the name of one of the place's named locations.
[[nodiscard]] std::string folder_location(const NginxPlace& place, std::string_view purpose);

/// Writes to the open location of the place, after its guards and nginx_uncached_files. Requests
/// continue in the folder_location() "search". An `if` that does not return would disable these
/// directives.
void write_folder_entry(Text& text, const NginxPlace& place);
/// Writes the location that continues the check for deeply nested paths.
void write_deep_htaccess_check(Text& text, const NginxPlace& place);

[[nodiscard]] bool has_htaccess_rules(const NginxPlace& place);
/// Responds with 403 if the rules deny the request. `path` and `filename` are relative to the web
/// root. See service::RequestLine.
void write_htaccess_rules(Text& text, const NginxPlace& place, std::string_view path,
                          std::string_view filename, std::string_view kind);
/// Does the same for a file that is served under another URL.
void write_indirect_htaccess_rules(Text& text, const NginxPlace& place, std::string_view file);

}  // namespace scrimp::proxy
