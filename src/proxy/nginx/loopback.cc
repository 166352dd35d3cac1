#include "proxy/nginx/loopback.h"

#include <fmt/format.h>

namespace scrimp::proxy {

std::string nginx_loopback_address(const RenderOptions& options, NginxLoopback kind) {
    return fmt::format("127.{}.{}.{}:28783", static_cast<int>(kind), options.https_port / 256,
                       options.https_port % 256);
}

void write_loopback_upstream(Text& text, std::string_view name, const RenderOptions& options,
                             NginxLoopback kind) {
    text.open(fmt::format("upstream {}", name));
    // Each entry allows a try. A worker that is shutting down may close a new connection.
    for (int tries = 0; tries < 3; ++tries)
        text.line(fmt::format("server {} max_fails=0;", nginx_loopback_address(options, kind)));
    text.line(fmt::format("keepalive {};", kind == NginxLoopback::Cache ? 64 : 16));
    text.close();
}

}  // namespace scrimp::proxy
