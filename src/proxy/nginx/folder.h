// The nginx directives that serve the files of a folder.
#pragma once

#include <functional>

#include "proxy/generator/text.h"
#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// A place whose application is a folder.
struct NginxFolder {
    const NginxPlace& place;
    std::function<void()> write_headers;  ///< Writes the site's response headers to a location.
};

/// Writes to the open location of the place, after its guards. No `if` or `set` may follow.
void write_folder_files(Text& text, const NginxFolder& folder);

/// Writes the named locations that write_folder_files() refers to.
void write_folder_locations(Text& text, const NginxFolder& folder);

}  // namespace scrimp::proxy
