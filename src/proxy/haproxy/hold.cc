#include "proxy/haproxy/hold.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "proxy/haproxy/extra_files.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {

void write_haproxy_hold_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table) {
    if (std::ranges::none_of(table.routes, holds_requests)) return;
    const std::string script = fmt::format(
        R"lua(core.register_action("scrimp_hold", {{"http-req"}}, function(txn, address, path)
    local socket = core.tcp()
    socket:settimeout({})
    local line = socket:connect(address) and
        socket:send("GET " .. path .. " HTTP/1.0\r\n\r\n") and socket:receive("*l")
    socket:close()
    if line and line:match("^HTTP/1%.%d {}") then txn:set_var("txn.scrimp_rejected", 1) end
end, 2)
)lua",
        hold_response_timeout.count(), hold_rejected_status);
    const std::string path = write_haproxy_file(text, options, script);
    text.line("global");
    write_haproxy_rule(text, "lua-load-per-thread " + path);
    text.blank();
}

void write_haproxy_hold(Text& text, const HaproxyBackend& backend, std::string_view exempt) {
    const std::string condition = exempt.empty() ? "" : fmt::format(" unless FALSE{}", exempt);
    write_haproxy_rule(text,
                       fmt::format("http-request lua.scrimp_hold {} {}{}",
                                   haproxy_quoted(fmt::format("unix@{}", backend.hold_socket)),
                                   hold_path(backend.route), condition));
    write_haproxy_rule(text, fmt::format("http-request return status 503 {} if {{ "
                                         "var(txn.scrimp_rejected) -m found }}",
                                         haproxy_own_page));
}

}  // namespace scrimp::proxy
