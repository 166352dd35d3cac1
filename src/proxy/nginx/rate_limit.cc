#include "proxy/nginx/rate_limit.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// A client takes 128 bytes of a zone, or 256 if the site's name is long.
constexpr std::size_t zone_kilobytes = limited_clients_max * 256 / 1000;
/// A zone grows with its sites up to this number. When it is full, nginx forgets the clients that
/// have been silent for longest.
constexpr std::size_t zone_sites_max = 8;

std::string rate_of(const service::RateLimit& limit) {
    return fmt::format("{}r/{}", limit.requests,
                       limit.period == std::chrono::seconds{1} ? 's' : 'm');
}

}  // namespace

void write_limit_zones(Text& text, const service::RoutingTable& table) {
    std::map<std::string, std::size_t> sites_by_rate;
    bool has_passwords = false;
    for (const service::Route& route : table.routes) {
        const service::Options& options = *route.application.options;
        if (options.rate_limit) ++sites_by_rate[rate_of(*options.rate_limit)];
        has_passwords |= !options.basic_auth.empty();
    }
    if (sites_by_rate.empty() && !has_passwords) return;
    text.open("map $binary_remote_addr $scrimp_limit_key");
    text.line("default $binary_remote_addr;");
    // Addresses in ::/8 stay whole, because they embed IPv4 addresses (mapped and NAT64).
    text.line(R"("~(?s)^(?<scrimp_subnet>[^\x00].{7}).{8}" $scrimp_subnet;)");
    text.close();
    if (!sites_by_rate.empty()) write_nginx_variable(text, "scrimp_limited", "");
    for (const auto& [rate, sites] : sites_by_rate) {
        // A new size resets the counters, so it changes rarely.
        text.line(fmt::format(
            "limit_req_zone \"$scrimp_limited $scrimp_limit_key\" zone=scrimp_{0}:{1}k rate={0};",
            rate, zone_kilobytes * std::bit_ceil(std::min(sites, zone_sites_max))));
    }
}

void write_limit(Text& text, std::string_view site, const service::RateLimit& limit,
                 std::string_view refusal) {
    // nginx's burst does not count the request that the rate admits.
    const std::string burst =
        limit.burst > 1 ? fmt::format(" burst={} nodelay", limit.burst - 1) : std::string();
    text.line(fmt::format("set $scrimp_limited {};", site));
    text.line(fmt::format("limit_req zone=scrimp_{}{};", rate_of(limit), burst));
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
