#include "proxy/haproxy/challenges.h"

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view onwards_header = "X-Scrimp-Onwards";

/// True for a request that returns from the daemon.
constexpr std::string_view returns = "{ var(txn.scrimp_returns) -m bool }";

/// Names of applications have no colon, so none has this one.
std::string challenges_backend(std::uint16_t port) {
    return fmt::format("scrimp:challenges:{}", port);
}

}  // namespace

/// A local program could send the header too, so it counts only if this process has just written
/// it.
void write_haproxy_challenge_return(Text& text, std::uint16_t port) {
    const auto rule = [&text](std::string_view words) { write_haproxy_rule(text, words); };
    const std::string says =
        fmt::format("{{ dst {} }} {{ req.hdr({}) -m found }}", generation_address, onwards_header);
    rule(fmt::format("http-request set-var(txn.scrimp_returns) req.hdr({}),in_table({}) if {}",
                     onwards_header, challenges_backend(port), says));
    rule(fmt::format("http-request return status 503 {} if {} !{}", haproxy_own_page, says,
                     returns));
    rule(fmt::format("http-request set-src req.hdr({}),field(2,_) if {}", onwards_header, returns));
    rule(fmt::format("http-request del-header {}", onwards_header));
}

void write_haproxy_challenge_choice(Text& text, std::uint16_t port) {
    write_haproxy_rule(
        text, fmt::format("http-request set-var(txn.scrimp_to) str('{}') if {{ path_beg {} }} !{}",
                          challenges_backend(port), challenge_path, returns));
}

/// The health check detects a daemon that cannot be reached at all, for example from a chroot.
/// There is no `maxconn`, since `first` skips full servers, and the socket has a queue.
void write_haproxy_challenge_backend(Text& text, const RenderOptions& options, std::uint16_t port) {
    const auto rule = [&text](std::string_view words) { write_haproxy_rule(text, words); };
    text.blank();
    text.line(fmt::format("backend {} from {}", challenges_backend(port), haproxy_defaults));
    rule("timeout connect 1s");
    rule("timeout server 3s");
    rule("balance first");
    rule("retries 1");
    rule("retry-on 404 conn-failure empty-response response-timeout");
    // Remembers each request for as long as it may take to return. The identifier has 36 bytes, an
    // address at most 45.
    rule("stick-table type string len 96 size 10k expire 10s");
    rule("http-request set-var-fmt(txn.scrimp_sent) %[uuid()]_%[src]");
    rule("http-request track-sc0 var(txn.scrimp_sent)");
    rule(fmt::format("http-request set-header {} %[var(txn.scrimp_sent)]", onwards_header));
    // The application may have turned HSTS off.
    rule(fmt::format("http-request set-{} bool(true)", haproxy_own_headers));
    rule(fmt::format("server daemon unix@{} check inter 10s fastinter 1s",
                     options.challenge_socket));
    rule(fmt::format("server onwards {}:{}{}", generation_address, port,
                     port == options.http_port ? "" : " ssl verify none sni ssl_fc_sni"));
}

}  // namespace scrimp::proxy
