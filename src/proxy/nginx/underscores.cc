#include "proxy/nginx/underscores.h"

#include <algorithm>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view underscores_sentence =
    "nginx removes request headers with an underscore, such as api_key";
constexpr std::string_view shared_port_words = "your own nginx sites also use port ";

/// Returns a header of the route whose look-alikes cannot all be listed, or an empty text.
std::string_view unlistable_header(const service::Route& route) {
    const service::Options& options = *route.application.options;
    const auto is_unlistable = [](std::string_view name) {
        return std::ranges::count(name, '-') > mixed_hyphens_max;
    };
    for (const service::Header& header : options.request_headers) {
        if (is_unlistable(header.name)) return header.name;
    }
    if (!options.forward_auth) return {};
    for (const std::string& name : options.forward_auth->headers) {
        if (is_unlistable(name)) return name;
    }
    return {};
}

/// Returns why no port may forward these headers by default, or an empty text.
std::string obstacle_on_all_ports(const service::RoutingTable& table,
                                  const RenderOptions& options) {
    if (trusts_headers(options)) return "trusted-proxies or identity-proxies is set";
    for (const service::Route& route : table.routes) {
        if (const std::string_view name = unlistable_header(route); !name.empty())
            return fmt::format("the header {} has over {} hyphens", name, mixed_hyphens_max);
    }
    return "";
}

}  // namespace

NginxUnderscores::NginxUnderscores(const service::RoutingTable& table,
                                   const RenderOptions& options) {
    const std::string obstacle = obstacle_on_all_ports(table, options);
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (!has_requests(application)) continue;
        const bool asks = application.options->underscore_headers == true;
        has_option_ |= asks && !trusts_headers(options);
        if (!options.foreign_ports) continue;
        const std::uint16_t port = application.listen_port;
        if (obstacle.empty() && !std::ranges::binary_search(*options.foreign_ports, port)) {
            ports_.insert(port);
        } else if (!asks && cause_.empty()) {
            cause_ = obstacle.empty() ? fmt::format("{}{}", shared_port_words, port) : obstacle;
        }
    }
}

void NginxUnderscores::write_comment(Text& text) const {
    if (!cause_.empty()) text.line(fmt::format("# {}, because {}.", underscores_sentence, cause_));
}

std::optional<std::string> removed_underscores_in(std::string_view text) {
    const std::size_t at = text.find(fmt::format("\n# {}", underscores_sentence));
    if (at == std::string_view::npos) return std::nullopt;
    text.remove_prefix(at + std::string_view("\n# ").size());
    return std::string(text.substr(0, text.find(".\n")));
}

std::optional<std::vector<std::uint16_t>> foreign_ports_in(std::string_view text,
                                                           const service::RoutingTable& table) {
    const std::optional<std::string> removal = removed_underscores_in(text);
    if (!removal && text.find(nginx_allow_underscores) == std::string_view::npos)
        return std::nullopt;
    std::set<std::uint16_t> ports;
    for (const service::Route& route : table.routes) {
        const std::uint16_t port = route.application.listen_port;
        if (route.application.options->underscore_headers == true ||
            removal.value_or("").ends_with(fmt::format("{}{}", shared_port_words, port)))
            ports.insert(port);
    }
    return std::vector(ports.begin(), ports.end());
}

}  // namespace scrimp::proxy
