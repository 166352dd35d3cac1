#include "proxy/nginx/folder.h"

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/generator/php_source.h"
#include "proxy/generator/prefix.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

std::string no_file_location(const NginxPlace& place) {
    return fmt::format("@scrimp_no_file_{}", place.number);
}

void write_root(Text& text, const NginxPlace& place) {
    text.line(fmt::format("root {};", nginx_quoted(place.application.options->folder)));
    text.line("open_file_cache off;");
}

}  // namespace

/// The request stays in this location: `index` would choose one again, by the path without its
/// prefix.
void write_folder_files(Text& text, const NginxFolder& folder) {
    const NginxPlace& place = folder.place;
    const std::string_view prefix = stripped_prefix(*place.application.options, place.path);
    write_root(text, place);
    write_line_if(text, "$uri ~ \"/[.](?!well-known/)\"", "return 404;");
    write_line_if(text,
                  fmt::format("$uri ~* \"(?s)^(?!.*{}).*{}\"", web_asset_pattern, php_name_pattern),
                  "return 404;");
    // The dot keeps the path from being empty.
    if (!prefix.empty())
        text.line(fmt::format("rewrite \"(?is)^{}(.*)\" /.$1;", path_pattern(prefix)));
    text.line("rewrite ^(.*/)$ $1index.html;");
    text.line("break;");
    text.line(fmt::format("try_files $uri {};", no_file_location(place)));
}

/// Redirects to a directory's path with its final slash.
void write_folder_locations(Text& text, const NginxFolder& folder) {
    const NginxPlace& place = folder.place;
    text.open(fmt::format("location {}", no_file_location(place)));
    write_root(text, place);
    folder.write_headers();
    write_line_if(text, "!-d $document_root$uri", "return 404;");
    write_line_if(text, "$request_uri !~ \"^(?<scrimp_rest>[^?]*[^?/])([?]|$)\"", "return 404;");
    text.line(fmt::format("return 301 {}://$host$scrimp_port$scrimp_rest/$is_args$args;",
                          nginx_request(place.options, place.plain).scheme));
    text.close();
}

}  // namespace scrimp::proxy
