#include "proxy/haproxy/login.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/login.h"
#include "proxy/haproxy/backend.h"
#include "proxy/haproxy/lua.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

/// It asks by HTTP/1.0, so that the answer has no chunks. An answer for the client must fit into
/// one of HAProxy's buffers. The request is admitted only if the script sets txn.scrimp_admitted.
constexpr std::string_view login_script = R"lua(local function set_of(words)
    local set = {}
    for word in words:gmatch("[^,]+") do set[word] = true end
    return set
end
local framing = "connection,keep-alive,upgrade,te,expect,content-length,transfer-encoding"
local not_asked = set_of(framing .. ",accept-encoding,x-original-method")
local not_answered = set_of(framing)
local answer_bytes_max = 15000

local function ask(txn, address, path)
    local headers, method, target = txn.http:req_get_headers(), txn.f:method(), txn.f:pathq() or "/"
    local lines = {
        "GET " .. path .. " HTTP/1.0", "x-forwarded-method: " .. method,
        "x-forwarded-uri: " .. target, "x-original-method: " .. method,
        "x-original-url: " .. txn.f:req_fhdr("x-forwarded-proto") .. "://" ..
            txn.f:req_fhdr("x-forwarded-host") .. target}
    for name, values in pairs(headers) do
        for i = 0, not_asked[name] and -1 or #values do
            lines[#lines + 1] = name .. ": " .. values[i]
        end
    end
    local socket = core.tcp()
    socket:settimeout(70)
    local answer = socket:connect(address) and
        socket:send(table.concat(lines, "\r\n") .. "\r\n\r\n") and socket:receive("*a")
    socket:close()
    return answer or ""
end

register_action("scrimp_login", {"http-req"}, function(txn, address, path, identity)
    local answer = ask(txn, address, path)
    local status, head, body = answer:match("^HTTP/1%.%d (%d%d%d)(.-\r\n)\r\n(.*)$")
    if not status or status == "502" then return end
    local fields = {}
    for name, value in head:gmatch("\n([^:]+):[ \t]*([^\r]*)") do
        fields[#fields + 1] = {name:lower(), value}
    end
    if status:sub(1, 1) == "2" then
        txn:set_priv({fields = fields, wanted = set_of(identity)})
        txn:set_var("txn.scrimp_admitted", 1)
        return
    end
    local reply = txn:reply()
    reply:set_status(tonumber(status))
    for _, field in ipairs(fields) do
        if not not_answered[field[1]] then reply:add_header(field[1], field[2]) end
    end
    reply:set_body(#answer <= answer_bytes_max and body or "")
    txn:done(reply)
end, 3)

register_action("scrimp_identity", {"http-req"}, function(txn)
    local answer = txn:get_priv()
    local cookies = 0
    for _, field in ipairs(answer.fields) do
        if field[1] == "set-cookie" then
            txn:set_var("txn.scrimp_cookie_" .. cookies, field[2], true)
            cookies = cookies + 1
        end
        if answer.wanted[field[1]] and field[2] ~= "" then
            txn.http:req_add_header(field[1], field[2])
        end
    end
end)
)lua";

}  // namespace

void write_haproxy_login_script(Text& text, const RenderOptions& options,
                                const service::RoutingTable& table) {
    const std::string path = write_haproxy_actions(text, options, login_script);
    text.line("global");
    write_haproxy_lua_load(text, table, path);
    text.blank();
}

std::string haproxy_login_socket(const RenderOptions& options, std::string_view service) {
    return fmt::format("abns@scrimp-{}-{}", options.https_port, service);
}

void write_haproxy_login_frontend(Text& text, const RenderOptions& options,
                                  std::string_view service, std::string_view host) {
    text.blank();
    text.line(fmt::format("frontend scrimp:login:{} from {}", service, haproxy_defaults));
    write_haproxy_rule(text, "bind " + haproxy_login_socket(options, service));
    write_haproxy_rule(text, "no log");
    write_haproxy_rule(text, "http-request set-var(txn.scrimp_question) bool(true)");
    if (!host.empty())
        write_haproxy_rule(text, fmt::format("http-request set-header Host {}", host));
    write_haproxy_rule(text, fmt::format("default_backend {}", service));
}

std::string haproxy_open_paths(const service::ForwardAuth& login) {
    if (login.open_paths.empty()) return "";
    return fmt::format(" || {{ pathq -m reg {} }} !{{ pathq -m reg {} }}",
                       haproxy_quoted(open_paths_pattern(login)),
                       haproxy_quoted(unclear_path_pattern));
}

void write_haproxy_login(Text& text, const service::Options& options, std::string_view socket,
                         std::string exempt) {
    const service::ForwardAuth& login = *options.forward_auth;
    const std::string refusal = fmt::format("http-request return status 503 {}", haproxy_own_page);
    exempt += haproxy_open_paths(login);
    const std::vector<std::string> identity = identity_headers(login);
    constexpr std::string_view admitted = "{ var(txn.scrimp_admitted) -m found }";
    if (!socket.empty()) {
        write_haproxy_rule(text, fmt::format("{} {} {} {} unless {}{}",
                                             haproxy_lua_action(options, "scrimp_login"), socket,
                                             haproxy_quoted(login.path), fmt::join(identity, ","),
                                             admitted, exempt));
    }
    write_haproxy_rule(text, fmt::format("{} unless {}{}", refusal, admitted, exempt));
    write_haproxy_removal(text, identity);
    write_haproxy_rule(
        text, fmt::format("{} if {}", haproxy_lua_action(options, "scrimp_identity"), admitted));
    for (std::size_t i = 0; i < login_cookies_max; ++i) {
        write_haproxy_rule(text, fmt::format("http-after-response add-header Set-Cookie %[{0}] if "
                                             "{{ {0} -m found }}",
                                             fmt::format("var(txn.scrimp_cookie_{})", i)));
    }
}

void write_haproxy_removal(Text& text, const std::vector<std::string>& names) {
    if (names.empty()) return;
    std::string pattern;
    for (const std::string& name : names)
        pattern += (pattern.empty() ? "" : "|") + haproxy_header_pattern(name);
    write_haproxy_rule(text, fmt::format("http-request del-header '^({})$' -m reg", pattern));
}

}  // namespace scrimp::proxy
