#include "proxy/nginx/rate_limit.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"

namespace scrimp::proxy {
namespace {

/// A client takes 128 bytes of a zone.
constexpr std::size_t zone_kilobytes = limited_clients_max * 128 / 1000;

constexpr std::string_view limit_key = "$scrimp_limit_key";

}  // namespace

std::string nginx_limit_zone(std::string_view upstream) {
    return fmt::format("limit_{}", upstream);
}

void write_limit_key(Text& text, const service::RoutingTable& table) {
    const auto has_limit = [](const service::Route& route) {
        const service::Options& options = *route.application.options;
        return options.rate_limit || !options.basic_auth.empty();
    };
    if (std::ranges::none_of(table.routes, has_limit)) return;
    text.open(fmt::format("map $binary_remote_addr {}", limit_key));
    text.line("default $binary_remote_addr;");
    // Addresses in ::/8 stay whole, because they embed IPv4 addresses (mapped and NAT64).
    text.line(R"("~(?s)^(?<scrimp_subnet>[^\x00].{7}).{8}" $scrimp_subnet;)");
    text.close();
}

void write_limit_zone(Text& text, std::string_view zone, const service::RateLimit& limit) {
    text.line(fmt::format("limit_req_zone {} zone={}:{}k rate={}r/{};", limit_key, zone,
                          zone_kilobytes, limit.requests,
                          limit.period == std::chrono::seconds{1} ? 's' : 'm'));
}

void write_limit(Text& text, std::string_view zone, const service::RateLimit& limit,
                 std::string_view refusal) {
    // nginx's burst does not count the request that the rate admits.
    const std::string burst =
        limit.burst > 1 ? fmt::format(" burst={} nodelay", limit.burst - 1) : std::string();
    text.line(fmt::format("limit_req zone={}{};", zone, burst));
    text.line("limit_req_status 429;");
    text.line("limit_req_log_level info;");  // A rejection is not an error.
    text.line("limit_req_dry_run off;");     // The operator's http block may turn it on.
    text.line(fmt::format("error_page 429 = {};", refusal));
}

void write_limit_refusal(Text& text, std::string_view location, const service::RateLimit& limit) {
    // nginx counts whole thousandths of a request in a second, so "1/m" is one in 62.5 s.
    const std::int64_t thousandths = std::chrono::seconds{1000} * limit.requests / limit.period;
    text.open(fmt::format("location {}", location));
    text.line("default_type text/plain;");
    text.line(
        fmt::format("add_header Retry-After {} always;", (1000 + thousandths - 1) / thousandths));
    text.line("return 429 'Too Many Requests';");
    text.close();
}

}  // namespace scrimp::proxy
