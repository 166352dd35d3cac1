#include "proxy/nginx/loopback.h"

#include <fmt/format.h>

#include "proxy/nginx/http_block.h"

namespace scrimp::proxy {
namespace {

constexpr std::uint16_t privileged_loopback_port = 488;
constexpr std::uint16_t unprivileged_loopback_port = 28783;

std::uint16_t loopback_port_of(const RenderOptions& options) {
    if (const std::uint16_t chosen = nginx_http(options).loopback_port; chosen != 0) return chosen;
    // nginx may lack the right to bind a port below its HTTPS port.
    return options.https_port < privileged_loopback_port ? privileged_loopback_port
                                                         : unprivileged_loopback_port;
}

}  // namespace

std::string nginx_loopback_address(const RenderOptions& options, NginxLoopback kind) {
    return fmt::format("127.{}.{}.{}:{}", static_cast<int>(kind), options.https_port / 256,
                       options.https_port % 256, loopback_port_of(options));
}

bool is_nginx_loopback_address(std::string_view address) {
    return address.starts_with(nginx_cache_network) || address.starts_with("127.86.");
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
