#include "proxy/caddy/folder.h"

#include <fmt/format.h>

#include "proxy/caddy/handlers.h"
#include "proxy/generator/php_source.h"

namespace scrimp::proxy {

/// Does not use `hide`, which would also hide a folder that has a dot in its own path.
void write_caddy_folder(JsonWriter& json, const service::Route& route, std::string_view /*path*/) {
    json.raw(caddy::instead(R"({"path_regexp": {"pattern": "/[.]"}, "not": [{"path_regexp": )"
                            R"({"pattern": "^/[.]well-known(/[^./][^/]*)*/?$"}}]})",
                            caddy::answer_with(404)));
    json.raw(caddy::instead(fmt::format(R"({{"path_regexp": {{"pattern": "(?i){}"}}, )"
                                        R"("not": [{{"path_regexp": {{"pattern": "(?i){}"}}}}]}})",
                                        php_name_pattern, web_asset_pattern),
                            caddy::answer_with(404)));
    json.raw(
        fmt::format(R"({{"handler": "file_server", "root": {}, "index_names": ["index.html"]}})",
                    json_string(route.application.options->folder)));
}

}  // namespace scrimp::proxy
