#include "proxy/haproxy/body_limit.h"

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/haproxy/extra_files.h"
#include "proxy/haproxy/lua.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

/// Only an error ends the request, because HAProxy ignores a negative result of http_payload.
constexpr std::string_view body_script =
    R"lua(local limit = {id = "scrimp_body_limit", flags = filter.FLT_CFG_FL_HTX}
limit.__index = limit

function limit:new() return setmetatable({left = self.bytes}, limit) end

function limit:http_headers(txn, message)
    if message:is_resp() or txn.f:req_hdr_cnt("content-length") > 0 then return end
    filter.register_data_filter(self, message.channel)
end

function limit:http_payload(txn, message)
    -- input() also counts trailers and their end marker, but it does not copy the data.
    local bytes = message:input()
    if bytes > self.left then bytes = #(message:body() or "") end
    self.left = self.left - bytes
    if self.left >= 0 then return end
    txn:set_var("txn.scrimp_too_large", 1)
    error("the request exceeds body-limit", 0)
end

core.register_filter(limit.id, limit, function(parsed, words)
    parsed.bytes = tonumber(words[1])
    return parsed
end)
)lua";

bool has_body_limit(const service::Options& options) {
    return options.body_limit_bytes.value_or(0) != 0;
}

}  // namespace

void write_haproxy_body_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table) {
    const auto is_limited = [](const service::Route& route) {
        return has_body_limit(*route.application.options);
    };
    if (std::ranges::none_of(table.routes, is_limited)) return;
    const std::string path = write_haproxy_file(text, options, body_script);
    text.line("global");
    write_haproxy_rule(text, haproxy_if_lua);
    write_haproxy_rule(text, "lua-load-per-thread " + path);
    write_haproxy_rule(text, ".endif");
    text.blank();
}

void write_haproxy_body_limit(Text& text, const service::Options& options) {
    if (!has_body_limit(options)) return;
    const auto rule = [&text](std::string_view words) { write_haproxy_rule(text, words); };
    rule(fmt::format("http-request deny deny_status 413 if {{ req.body_size gt {} }}",
                     *options.body_limit_bytes));
    rule(fmt::format("{}{}", haproxy_if_lua,
                     uses_shared_lua(options) ? " && version_atleast(3.0.0)" : ""));
    rule(fmt::format("filter lua.scrimp_body_limit {}", *options.body_limit_bytes));
    // HAProxy adds this filter by itself only if there is no other.
    if (options.compression.value_or(true)) rule("filter compression");
    // A filter's error causes status 400. Its page would name the wrong cause.
    rule("http-error status 400");
    rule("http-after-response set-status 413 if { var(txn.scrimp_too_large) -m found }");
    rule(".else");
    constexpr std::string_view has_no_length = "!{ req.hdr(Content-Length) -m found }";
    rule(fmt::format("http-request wait-for-body time 1m at-least 1 if {}", has_no_length));
    rule(
        fmt::format("http-request return status 411 if {} {{ req.body_len gt 0 }}", has_no_length));
    rule(".endif");
}

}  // namespace scrimp::proxy
