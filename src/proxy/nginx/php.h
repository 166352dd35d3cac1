// The nginx locations of a PHP application.
//
// As for a folder (proxy/nginx/folder.h), the place's own location only checks the guards. A named
// location then chooses the file: an existing script, an existing static file, or else index.php.
// Only a file that exists is passed to php-fpm, so /upload.jpg/x.php cannot run the upload.
#pragma once

#include <functional>

#include "proxy/generator/text.h"
#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Writes to the http block what PHP applications need, if the table has one.
void write_php_maps(Text& text, const service::RoutingTable& table);

/// Writes the site's settings to a location. One that runs scripts also needs the request headers,
/// the limits and the error pages.
using PhpSettingsWriter = std::function<void(bool runs_scripts)>;

/// Writes the locations that follow write_folder_entry() of htaccess.h.
void write_php_locations(Text& text, const NginxPlace& place,
                         const PhpSettingsWriter& write_settings);

}  // namespace scrimp::proxy
