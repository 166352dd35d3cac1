// Finds what in the operator's configuration of nginx conflicts with the generated text: access
// rules, addresses and settings of the http block. `nginx -t` does not report these.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "app/engines/nginx/config.h"
#include "proxy/nginx/http_block.h"

namespace scrimp::app {

// Finds rules of the operator's own that a candidate would lift. nginx applies an access rule of
// the http or stream block to a server or location only if that has none of the same kind, so a TCP
// application that announces `deny` would be open to everybody whom the operator keeps out.
// `satisfy any` makes one of an application's guards enough.

/// The operator's rules that the generated `text` lifts at the place of `target`, as "FILE:LINE:
/// DIRECTIVE", in nginx's order. Reads nginx's configuration from `main` on if `text` has rules at
/// all, and skips files that cannot be read.
[[nodiscard]] std::vector<std::string> find_lifted_rules(const std::string& main,
                                                         const std::string& target,
                                                         const std::string& text);

/// What the operator can do about them.
inline constexpr const char* lifted_rules_remedy =
    "put the rule into the options of these applications, under 'applications' in "
    "load-balancer-config, or into a firewall";

// Finds servers of the operator's that listen on one address of a port that the generated text
// needs on all addresses.
//
// nginx gives requests for that address only to servers that name it, and so none to ours. And a
// running nginx that has only such sockets cannot take the whole port by a reload: the kernel
// refuses it until the first socket is closed.

/// The addresses at which texts listen for TCP, or for UDP.
[[nodiscard]] std::set<std::string> listen_addresses(const std::string& texts, bool udp = false);

/// One sentence for each such address in the operator's files. `listened` are the `listen`
/// addresses of the generated text. 127.0.0.1 and ::1 are left out: they are for this machine
/// alone.
[[nodiscard]] std::vector<std::string> find_lost_addresses(const std::string& main,
                                                           const NginxIncludes& includes,
                                                           const std::set<std::string>& listened);

/// Names a server of the operator's that listens where the generated stream block does; empty if
/// there is none.
[[nodiscard]] std::string find_taken_port(const std::string& main, const NginxIncludes& includes,
                                          const std::set<std::string>& of_streams);

/// Says that nginx must be restarted once, and why; empty if a reload is enough. `wanted` are those
/// of the `listen` addresses that the running nginx does not have yet.
[[nodiscard]] std::string needed_restart(const std::set<std::string>& wanted);

// Reads from nginx's configuration what the operator's http block sets for all servers, so that the
// generated file neither repeats nor overrides it (proxy::NginxHttp).

/// `main` is nginx's main file and `target` the generated one.
[[nodiscard]] proxy::NginxHttp read_nginx_http(const std::string& main, const std::string& target);

/// Whether `stream_target` is in the package's folder, so that `scrimplb setup` manages its
/// include.
[[nodiscard]] bool is_packaged_stream_target(const std::string& stream_target);

/// What the operator must do so that nginx reads `stream_target`.
[[nodiscard]] std::string stream_include_advice(const std::string& main,
                                                const std::string& stream_target,
                                                const NginxSurvey& survey);

}  // namespace scrimp::app
