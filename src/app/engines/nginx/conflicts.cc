#include "app/engines/nginx/conflicts.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string_view>

#include "app/config/layout.h"
#include "app/engines/common/listening_ports.h"
#include "app/engines/nginx/config.h"
#include "base/endpoint.h"
#include "proxy/nginx/hold.h"
#include "proxy/nginx/stream.h"
#include "text/duration.h"

namespace scrimp::app {
namespace {

constexpr std::array<std::string_view, 4> generated_rules = {"allow", "deny", "auth_basic",
                                                             "auth_request"};
constexpr std::array<std::string_view, 5> operators_rules = {"allow", "deny", "auth_basic",
                                                             "auth_request", "satisfy"};

/// The kinds of rules in a generated text.
struct Kinds {
    bool networks = false;
    bool passwords = false;
    bool logins = false;

    [[nodiscard]] bool any() const { return networks || passwords || logins; }
    [[nodiscard]] bool lift(const NginxDirective& rule) const {
        if (rule.parameters.empty()) return false;
        const std::string& first = rule.parameters.front();
        if (rule.name == "satisfy") return any() && first == "any";
        if (rule.name == "auth_basic") return passwords && first != "off";
        if (rule.name == "auth_request") return logins && first != "off";
        return networks;
    }
};

Kinds kinds_in(const std::string& text) {
    Kinds kinds;
    for (const NginxDirective& rule : find_nginx_directives(text, generated_rules)) {
        // A request waits for a deployment in a location of its own, after all rules are checked.
        if (!rule.parameters.empty() &&
            rule.parameters.front().starts_with(proxy::nginx_hold_subrequest))
            continue;
        (rule.name == "auth_basic"     ? kinds.passwords
         : rule.name == "auth_request" ? kinds.logins
                                       : kinds.networks) = true;
    }
    return kinds;
}

std::string describe_setting(const NginxSetting& rule) {
    const auto begin = rule.text.begin() + static_cast<std::ptrdiff_t>(rule.directive.begin);
    std::string line = rule.file.string() + ":" +
                       std::to_string(1 + std::count(rule.text.begin(), begin, '\n')) + ": ";
    return line.append(rule.text, rule.directive.begin,
                       rule.directive.end - rule.directive.begin - 1);
}

}  // namespace

std::vector<std::string> find_lifted_rules(const std::string& main, const std::string& target,
                                           const std::string& text) {
    NginxIncludes includes(full_path(main).parent_path(), target);
    const Kinds http = kinds_in(text);
    Kinds stream;
    if (const auto file = proxy::nginx_stream_in(text)) {
        includes.add_target(file->path);
        stream = kinds_in(file->contents);
    }
    std::vector<std::string> found;
    if (!http.any() && !stream.any()) return found;
    visit_nginx_blocks(main, includes, operators_rules, [&](const NginxSetting& rule) {
        if ((rule.block == "http" && http.lift(rule.directive)) ||
            (rule.block == "stream" && stream.lift(rule.directive))) {
            found.push_back(describe_setting(rule));
        }
    });
    return found;
}

namespace {

/// The port of "443" or "[::]:443", which stand for all addresses; nothing for one address.
std::optional<ListenPort> whole_port(const std::string& listen) {
    constexpr std::string_view all_ipv6 = "[::]:";
    const bool ipv6 = listen.starts_with(all_ipv6);
    const auto port = parse_port(ipv6 ? std::string_view(listen).substr(all_ipv6.size()) : listen);
    if (!port) return std::nullopt;
    return ListenPort{.number = *port, .ipv6 = ipv6};
}

/// The address of "10.0.0.1:443"; also of "10.0.0.1", which means port 80.
std::optional<Endpoint> one_address(const std::string& listen) {
    auto address = parse_endpoint(listen);
    if (!address) address = parse_ip(listen, 80);
    if (!address || address->is_unspecified()) return std::nullopt;
    return *address;
}

bool is_localhost(const Endpoint& address) {
    return address.ip == parse_ip(address.is_ipv4() ? "127.0.0.1" : "::1")->ip;
}

}  // namespace

std::set<std::string> listen_addresses(const std::string& texts, bool udp) {
    std::set<std::string> addresses;
    for (const auto& listen : find_nginx_directives(texts, "listen")) {
        const bool is_udp = std::ranges::count(listen.parameters, "udp") > 0;
        if (!listen.parameters.empty() && is_udp == udp) addresses.insert(listen.parameters[0]);
    }
    return addresses;
}

std::vector<std::string> find_lost_addresses(const std::string& main, const NginxIncludes& includes,
                                             const std::set<std::string>& listened) {
    std::vector<std::string> found;
    const auto look = [&](const std::filesystem::path& file, const std::string& text) {
        for (const NginxDirective& listen : find_nginx_directives(text, "listen")) {
            if (listen.parameters.empty() || listen.blocks.empty()) continue;
            const auto address = one_address(listen.parameters[0]);
            if (!address || is_localhost(*address) || listened.contains(listen.parameters[0])) {
                continue;
            }
            const std::string all =
                (address->is_ipv4() ? "" : "[::]:") + std::to_string(address->port);
            if (!listened.contains(all)) continue;
            found.push_back(file.string() + " has 'listen " + listen.parameters[0] +
                            "': nginx gives all requests for this address to that server, and none "
                            "to the applications. 'listen " +
                            all + "' there would share the port");
        }
    };
    (void)visit_nginx_files(main, includes, look);
    std::ranges::sort(found);
    const auto repeated = std::ranges::unique(found);
    found.erase(repeated.begin(), repeated.end());
    return found;
}

std::string find_taken_port(const std::string& main, const NginxIncludes& includes,
                            const std::set<std::string>& of_streams) {
    std::string found;
    if (of_streams.empty()) return found;
    (void)visit_nginx_files(main, includes,
                            [&](const std::filesystem::path& file, const std::string& text) {
                                for (const std::string& address : listen_addresses(text)) {
                                    if (!of_streams.contains(address)) continue;
                                    found = file.string() + " has 'listen " + address +
                                            "', and nginx needs that port in its " +
                                            "stream block, for tcp or tls-passthrough: serve that "
                                            "site with 'scrimplb serve', or use another port";
                                }
                            });
    return found;
}

bool is_packaged_stream_target(const std::string& stream_target) {
    return stream_target.starts_with(packaged::folder_for("nginx"));
}

std::string stream_include_advice(const std::string& main, const std::string& stream_target,
                                  const NginxSurvey& survey) {
    const std::string include = "include " + stream_target + "*;";
    if (is_packaged_stream_target(stream_target))
        return "run `scrimplb setup balancer` on the balancer";
    if (!survey.stream_block_file.empty())
        return "add '" + include + "' to the stream block in " + survey.stream_block_file;
    // nginx does not start with a stream block if the module is missing.
    return (survey.loads_stream ? ""
                                : "install nginx's stream module unless it is built in (on Debian, "
                                  "libnginx-mod-stream), then ") +
           ("add 'stream { " + include + " }' to " + main + ", outside of http");
}

std::string needed_restart(const std::set<std::string>& wanted) {
    for (const std::string& listen : wanted) {
        const auto port = whole_port(listen);
        if (!port) continue;
        const std::vector<Endpoint> held = listened_addresses(*port);
        if (held.empty() || std::ranges::any_of(held, &Endpoint::is_unspecified)) continue;
        return "nginx listens on " + held.front().text() +
               " and a reload cannot switch it to all addresses on port " +
               std::to_string(port->number) + ": restart nginx once";
    }
    return "";
}

namespace {

constexpr std::string_view body_size = "client_max_body_size";
constexpr std::string_view bucket_size = "server_names_hash_bucket_size";
constexpr std::string_view header_size = "large_client_header_buffers";
constexpr std::string_view http2_field_size = "http2_max_field_size";
constexpr std::string_view variables_size = "variables_hash_max_size";
constexpr std::string_view connection_limit = "limit_conn";
constexpr std::string_view connection_lifetime = "keepalive_time";
constexpr std::array read_directives = {body_size,          bucket_size,    header_size,
                                        http2_field_size,   variables_size, connection_limit,
                                        connection_lifetime};

std::optional<std::chrono::milliseconds> short_lifetime_of(const NginxDirective& directive) {
    if (directive.parameters.empty()) return std::nullopt;
    const std::string text(directive.parameters.front());
    // A number without a unit means seconds.
    const auto time =
        parse_duration(text.ends_with('s') || text.ends_with('m') ? text : text + "s");
    if (!time || *time < Duration::zero() || *time >= proxy::nginx_connection_lifetime)
        return std::nullopt;
    return std::chrono::floor<std::chrono::milliseconds>(*time);
}

}  // namespace

proxy::NginxHttp read_nginx_http(const std::string& main, const std::string& target) {
    proxy::NginxHttp http;
    const NginxIncludes includes(full_path(main).parent_path(), target);
    visit_nginx_blocks(main, includes, read_directives, [&](const NginxSetting& setting) {
        const std::string_view name = setting.directive.name;
        if (setting.block == "stream" && name == connection_limit) http.limits_streams = true;
        if (setting.block != "http") return;
        if (name == body_size) http.limits_bodies = true;
        if (name == bucket_size) http.sizes_buckets = true;
        if (name == header_size) http.sizes_headers = true;
        if (name == http2_field_size) http.sizes_http2_fields = true;
        if (name == variables_size) http.sizes_variables = true;
        if (name == connection_limit) http.limits_connections = true;
        if (name == connection_lifetime) http.short_lifetime = short_lifetime_of(setting.directive);
    });
    return http;
}

}  // namespace scrimp::app
