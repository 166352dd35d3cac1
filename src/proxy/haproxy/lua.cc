#include "proxy/haproxy/lua.h"

#include <algorithm>

#include <fmt/format.h>

#include "proxy/haproxy/extra_files.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {

bool uses_shared_lua(const service::RoutingTable& table) {
    return std::ranges::any_of(table.routes, [](const service::Route& route) {
        return uses_shared_lua(*route.application.options);
    });
}

std::string write_haproxy_actions(Text& text, const RenderOptions& options,
                                  std::string_view script) {
    constexpr std::string_view preamble = R"lua(local function register_action(name, ...)
    core.register_action(core.thread == 0 and name .. "_shared" or name, ...)
end
)lua";
    return write_haproxy_file(text, options, fmt::format("{}{}", preamble, script));
}

void write_haproxy_lua_load(Text& text, const service::RoutingTable& table, std::string_view path) {
    write_haproxy_rule(text, fmt::format("lua-load-per-thread {}", path));
    if (uses_shared_lua(table)) write_haproxy_rule(text, fmt::format("lua-load {}", path));
}

std::string haproxy_lua_action(const service::Options& options, std::string_view name) {
    return fmt::format("http-request lua.{}{}", name, uses_shared_lua(options) ? "_shared" : "");
}

}  // namespace scrimp::proxy
