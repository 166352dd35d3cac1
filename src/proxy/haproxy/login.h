// Logins by another service in HAProxy, which has no rule for them. A script in Lua asks the
// service through a frontend on an abstract socket, so the questions are balanced like requests.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "service/application/options.h"

namespace scrimp::proxy {

/// Writes a `global` section. Needed once if there is a login.
void write_haproxy_login_script(Text& text, const RenderOptions& options,
                                const service::RoutingTable& table);

/// The socket of a login service. `service`: the name of its backend.
[[nodiscard]] std::string haproxy_login_socket(const RenderOptions& options,
                                               std::string_view service);

/// `host`: of the questions; empty: the site's.
void write_haproxy_login_frontend(Text& text, const RenderOptions& options,
                                  std::string_view service, std::string_view host = "");

/// Lets questions pass the rules of a login service's backend, which are for its visitors.
inline constexpr std::string_view haproxy_login_exemption =
    "http-request allow if { var(txn.scrimp_question) -m bool }";

/// The condition for requests below the open paths, after " || "; empty if there are none.
[[nodiscard]] std::string haproxy_open_paths(const service::ForwardAuth& login);

/// Writes to the backend of an application with `forward-auth`. `socket` is empty if there is no
/// such service. `exempt`: conditions for requests that need no login, each after " || ".
void write_haproxy_login(Text& text, const service::Options& options, std::string_view socket,
                         std::string exempt);

/// Removes these headers from requests, in any spelling.
void write_haproxy_removal(Text& text, const std::vector<std::string>& names);

}  // namespace scrimp::proxy
