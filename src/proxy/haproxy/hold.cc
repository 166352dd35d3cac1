#include "proxy/haproxy/hold.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "proxy/haproxy/lua.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

/// `exempt`: conditions for requests that do not wait.
void write_gate_request(Text& text, const HaproxyBackend& backend, std::string_view path,
                        std::string_view exempt) {
    write_haproxy_rule(
        text, fmt::format("{} {} {}{}{}",
                          haproxy_lua_action(*backend.route.application.options, "scrimp_hold"),
                          haproxy_quoted(fmt::format("unix@{}", backend.hold_socket)), path,
                          exempt.empty() ? "" : " unless FALSE", exempt));
    write_haproxy_rule(text, fmt::format("http-request return status 503 {} if {{ "
                                         "var(txn.scrimp_rejected) -m found }}",
                                         haproxy_own_page));
}

void write_gate_request_while_stopping(Text& text, const HaproxyBackend& backend,
                                       std::string_view application, std::string_view exempt) {
    if (backend.hold_socket.empty()) return;
    write_haproxy_rule(text, haproxy_if_lua);
    write_gate_request(text, backend, fmt::format("/{}", application),
                       fmt::format(" || !{{ stopping }}{}", exempt));
    write_haproxy_rule(text, ".endif");
}

}  // namespace

void write_haproxy_hold_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table) {
    const bool is_holding = std::ranges::any_of(table.routes, holds_requests);
    if (!is_holding && options.hold_socket.empty()) return;
    const std::string script = fmt::format(
        R"lua(register_action("scrimp_hold", {{"http-req"}}, function(txn, address, path)
    local socket = core.tcp()
    socket:settimeout({})
    local line = socket:connect(address) and
        socket:send("GET " .. path .. " HTTP/1.0\r\n\r\n") and socket:receive("*l")
    socket:close()
    if line and line:match("^HTTP/1%.%d {}") then txn:set_var("txn.scrimp_rejected", 1) end
end, 2)
)lua",
        hold_response_timeout.count(), hold_rejected_status);
    const std::string path = write_haproxy_actions(text, options, script);
    text.line("global");
    // Outside a deployment, an HAProxy that was built without Lua must accept the configuration.
    if (!is_holding) write_haproxy_rule(text, haproxy_if_lua);
    write_haproxy_lua_load(text, table, path);
    if (!is_holding) write_haproxy_rule(text, ".endif");
    text.blank();
}

void write_haproxy_login_hold(Text& text, const HaproxyBackend& backend, std::string_view exempt) {
    const service::Route& route = backend.route;
    if (route.is_login_held)
        return write_gate_request(text, backend, hold_path(route), route.is_held ? "" : exempt);
    write_gate_request_while_stopping(text, backend,
                                      route.application.options->forward_auth->application, exempt);
}

void write_haproxy_hold(Text& text, const HaproxyBackend& backend) {
    const service::Route& route = backend.route;
    if (!route.is_held) {
        write_gate_request_while_stopping(text, backend, route.application.name.folded(), "");
    } else if (!route.is_login_held) {
        write_gate_request(text, backend, hold_path(route), "");
    }
}

}  // namespace scrimp::proxy
