#include "proxy/nginx/variables.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/strings.h"
#include "proxy/generator/asserted_headers.h"
#include "proxy/generator/forwarded_for.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/etags.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/uploads.h"
#include "service/health/fastcgi_check.h"

namespace scrimp::proxy {
namespace {

/// In the order of default_headers.
constexpr std::array<std::string_view, default_headers.size()> variables = {
    "scrimp_hsts", "scrimp_type_options", "scrimp_referrer_policy"};

constexpr std::string_view hsts_of_host = "$scrimp_hsts_of_host";

/// The header as the backend sent it, for example "$upstream_http_referrer_policy".
std::string as_sent(std::string_view header) {
    return header_variable("upstream_http", header);
}

/// Matches $status and $upstream_status for the usual errors, and for status 500 that a retry has
/// hidden. Other errors are in the sample.
constexpr std::string_view errors_told = "(?:50[0234]|...500).*";
/// $status and $upstream_status of most responses. A folder has no upstream.
constexpr std::array<std::string_view, 4> usual_statuses = {"200200", "304304", "200", "304"};

/// Matches $upstream_addr. $scrimp_backend is as in a URL: without port 80 or 443.
constexpr std::string_view last_backend =
    "(?:(?:.* )?(?=[^ ]+:(?<scrimp_backend_port>[0-9]+)$)(?<scrimp_backend>.+?)(?::80|:443)?|.*)$";

/// nginx_answer is always empty. Reading it sets the variables of the default headers and of the
/// backend's address and, for an error, $scrimp_told.
///
/// Most responses have a usual status, none of these headers and no Location, so the variables keep
/// their values. For the others, an expression captures them from the source of a second map. That
/// source has the headers that the backend sent, then the defaults, each captured if its header is
/// missing, and last the backend's address.
void write_answer_variables(Text& text) {
    std::string sent;
    std::string defaults;
    std::string nothing_sent;
    std::string pattern_of_sent;
    std::string pattern_of_defaults;
    for (std::size_t i = 0; i < default_headers.size(); ++i) {
        sent += as_sent(default_headers[i].name) + "\\n";
        defaults += fmt::format("${}\\n", variables[i]);
        nothing_sent += "\\n";
        pattern_of_sent += "(.+)?\\n";
        pattern_of_defaults += fmt::format("(?({}).*|(?<{}>.*))\\n", i + 1, variables[i]);
    }
    text.open(fmt::format(R"(map "$status$upstream_status{}$upstream_http_location" {})", sent,
                          nginx_answer));
    text.line("default $scrimp_unusual;");
    for (const std::string_view status : usual_statuses) {
        text.line(fmt::format("\"{}{}\" '';", status, nothing_sent));
    }
    text.close();
    text.open(fmt::format(
        R"(map "$status$upstream_status\n{}{}$scrimp_error\n$upstream_addr" $scrimp_unusual)", sent,
        defaults));
    for (const auto& [status, error] :
         {std::pair(errors_told, "(?<scrimp_told>.*)"), std::pair(std::string_view(".*"), ".*")}) {
        text.line(fmt::format("\"~^{}\\n{}{}{}\\n{}\" '';", status, pattern_of_sent,
                              pattern_of_defaults, error, last_backend));
    }
    text.close();
    for (std::size_t i = 0; i < default_headers.size(); ++i) {
        write_nginx_variable(text, variables[i], default_headers[i].value);
    }
    write_nginx_variable(text, "scrimp_error", "");
    write_nginx_variable(text, "scrimp_told", "");
}

/// Further servers in the upstream of one backend. The time for a request allows two unreachable
/// hosts, and three at once are rare.
constexpr std::size_t stand_ins = 2;
/// 64 bits avoid collisions by chance, and nobody gains by a deliberate one.
constexpr std::size_t cookie_digits = 16;
constexpr std::size_t key_digits = 16;

/// Removes repeated endpoints, since nginx refuses a repeated value in a map. Members that announce
/// the same endpoint share its cookie.
std::vector<service::Upstream> each_once(std::span<const service::Upstream> upstreams) {
    std::vector<service::Upstream> once;
    std::set<Endpoint> met;
    for (const auto& upstream : upstreams) {
        if (met.insert(upstream.endpoint).second) once.push_back(upstream);
    }
    return once;
}

std::string cookie_of(const service::Upstream& upstream) {
    return fingerprint(upstream.endpoint.text()).substr(0, cookie_digits);
}

/// For example "scrimp-1_web". The names of applications' own upstreams begin with "scrimp_".
std::string upstream_of_one(const NginxSticky& names, std::size_t number) {
    constexpr std::size_t prefix = std::string_view("scrimp").size();
    return fmt::format("scrimp-{}{}", number + 1, names.upstream.substr(prefix));
}

/// The endpoint as in $scrimp_answered. Without the bracket before an IPv6 address, the longest
/// ones fit into a map's default bucket.
std::string as_answered(const service::Upstream& upstream) {
    const std::string text = upstream.endpoint.text();
    return text.starts_with('[') ? text.substr(1) : text;
}

void maps(Text& text, const NginxSticky& names, std::string_view cookie, bool tls,
          std::span<const service::Upstream> upstreams) {
    text.open(fmt::format("map $http_cookie $scrimp_cookie_{}", names.key));
    text.line("default '';");
    text.line(
        fmt::format("\"~(^|; ?){0}=(?<scrimp_said_{1}>[0-9a-f]{{{2}}})(;|$)\" "
                    "$scrimp_said_{1};",
                    nginx_pattern(cookie), names.key, cookie_digits));
    text.close();
    text.open(fmt::format("map $scrimp_cookie_{} {}", names.key, names.to()));
    text.line(fmt::format("default {};", names.upstream));
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        text.line(fmt::format("{} {};", cookie_of(upstreams[i]), upstream_of_one(names, i)));
    }
    text.close();
    text.open(fmt::format("map $scrimp_answered $scrimp_by_{}", names.key));
    text.line("default '';");
    for (const auto& upstream : upstreams) {
        text.line(fmt::format("{} {};", as_answered(upstream), cookie_of(upstream)));
    }
    text.close();
    text.open(fmt::format("map \"$scrimp_cookie_{0}=$scrimp_by_{0}\" {1}", names.key, names.set()));
    text.line(fmt::format("default \"{}=$scrimp_by_{}; Path=/; HttpOnly; SameSite=Lax{}\";", cookie,
                          names.key, tls ? "; Secure" : ""));
    text.line("\"~=$\" '';");          // No backend answered.
    text.line("\"~^(.*)=\\1$\" '';");  // The client's cookie is still right.
    text.close();
}

/// `variable` is 1 if `address` is a trusted proxy's, else 0.
void write_trust(Text& text, std::span<const Network> proxies, std::string_view address,
                 std::string_view variable) {
    text.open(fmt::format("geo {} {}", address, variable));
    text.line("default 0;");
    for (const Network& network : proxies) {
        text.line(fmt::format("{} 1;", network.text()));
    }
    text.close();
}

/// At an entry that it cannot read, nginx takes the trusted proxy that wrote it for the client. It
/// skips an empty entry at the end.
void write_client_variable(Text& text, const RenderOptions& options) {
    write_trust(text, options.trusted_proxies, "$remote_addr", "$scrimp_client_trusted");
    text.open(fmt::format("map $scrimp_trusted$scrimp_client_trusted$http_x_forwarded_for {}",
                          nginx_request(options, false).client));
    text.line(fmt::format("default {};", unknown_client));
    text.line("\"~^0|^10.*[^, ]$|^11$\" $remote_addr;");
    text.line(
        fmt::format("\"~^11(?:{} *(?:, *(?!$)|$))+$\" $remote_addr;", forwarded_entry_pattern()));
    text.close();
}

/// The headers count only if the connection comes from a trusted proxy, whatever address it names.
void write_trusted_variables(Text& text, const RenderOptions& options) {
    write_trust(text, options.trusted_proxies, "$realip_remote_addr", "$scrimp_trusted");
    write_client_variable(text, options);
    text.open("map $scrimp_trusted$http_x_forwarded_proto $scrimp_scheme");
    text.line("default $scheme;");
    text.line("\"~*^1https($|[ ,])\" https;");
    text.line("\"~*^1http($|[ ,])\" http;");
    text.close();
    // Cloudflare, which sends CF-Ray, passes on a visitor's own X-Forwarded-Host.
    text.open("map $scrimp_trusted$http_cf_ray/$http_x_forwarded_host $scrimp_asked_host");
    text.line("default $host$scrimp_port;");
    text.line("\"~^1/(?<scrimp_named_host>[A-Za-z0-9._:-]+)$\" $scrimp_named_host;");
    text.close();
    text.open("map $scrimp_scheme/$scrimp_asked_host $scrimp_asked_port");
    text.line("default 80;");
    text.line("\"~:(?<scrimp_named_port>[0-9]+)$\" $scrimp_named_port;");
    text.line("~^https/ 443;");
    text.close();
    // ACME challenges and the generation are answered without TLS.
    text.open(fmt::format("map $scheme$scrimp_scheme$uri {}", nginx_unsecured));
    text.line("default '';");
    text.line("\"~^httphttp/[.]well-known/(acme-challenge/|scrimplb/generation$)\" '';");
    text.line("~^httphttp/ 1;");
    text.close();
}

/// Defines a variable for each header, which is empty unless a listed proxy has sent the request.
void write_asserted_variables(Text& text, const RenderOptions& options) {
    for (const auto& [id, names, senders] : asserted_headers(options)) {
        if (senders.empty()) continue;
        const std::string is_listed = fmt::format("$scrimp_asserts_{}", id);
        write_trust(text, senders,
                    options.trusted_proxies.empty() ? "$remote_addr" : "$realip_remote_addr",
                    is_listed);
        for (const std::string& name : names) {
            text.line(fmt::format("map {} {} {{ 1 {}; }}", is_listed,
                                  header_variable("scrimp", name), header_variable("http", name)));
        }
    }
}

void write_hsts_by_host(Text& text, std::span<const service::Domain> without) {
    text.open(fmt::format("map $host {}", hsts_of_host));
    text.line("hostnames;");
    text.line(fmt::format("default '{}';", default_headers.front().value));
    for (const service::Domain& domain : without) {
        const std::string& name = domain.text();
        if (name.size() <= domain_bytes_in_default_bucket) {
            text.line(fmt::format(R"(\\{} '';)", name));  // Escaped, so that none is a keyword.
        } else if (name.starts_with('*')) {
            text.line(fmt::format("\"~{}$\" '';", nginx_pattern(name.substr(1))));
        } else {
            text.line(fmt::format("\"~^{}$\" '';", nginx_pattern(name)));
        }
    }
    text.close();
}

void write_request_header(Text& text, std::string_view module, std::string_view name,
                          std::string_view value) {
    text.line(module == "fastcgi" ? fmt::format("fastcgi_param {} {} if_not_empty;",
                                                service::cgi_variable(name), value)
                                  : fmt::format("{}_set_header {} {};", module, name, value));
}

/// A request header for backends, unless the application overrides it.
struct ShownHeader {
    std::string_view name;
    std::string_view value;
};

std::vector<ShownHeader> shown_headers(const RenderOptions& options, bool plain, bool upgrades) {
    const NginxRequest request = nginx_request(options, plain);
    return {{"Connection", upgrades ? "$scrimp_connection" : "''"},
            {"Upgrade", upgrades ? "$scrimp_upgrade" : "''"},
            {"X-Real-IP", request.client},
            {"X-Forwarded-For", request.client},
            {"X-Forwarded-Proto", request.scheme},
            {"X-Forwarded-Host", request.host},
            {"X-Forwarded-Port", request.port},
            {"Destination", "$scrimp_destination"},
            {"X-Request-ID", "$request_id"}};
}

}  // namespace

std::string header_variable(std::string_view prefix, std::string_view header) {
    std::string name = lower(header);
    std::ranges::replace(name, '-', '_');
    return fmt::format("${}_{}", prefix, name);
}

void write_line_if(Text& text, std::string_view condition, std::string_view line) {
    text.open(fmt::format("if ({})", condition));
    text.line(line);
    text.close();
}

void write_backend_headers(Text& text, const RenderOptions& options, bool plain, bool upgrades,
                           std::string_view module, const std::vector<service::Header>& own) {
    const auto write = [&](std::string_view name, std::string_view value) {
        if (find_header(own, name) == nullptr) write_request_header(text, module, name, value);
    };
    write("Host", fmt::format("{}$scrimp_port", nginx_request(options, plain).own_host));
    for (const auto& [name, value] : shown_headers(options, plain, upgrades)) {
        // Upgrades exist only in HTTP/1.1.
        const bool upgrade = name == "Connection" || name == "Upgrade";
        if (!upgrade || module == "proxy") write(name, value);
    }
    // The other requests go to the cache or an authentication service, or are preflights.
    if (upgrades && module != "grpc") {
        write("If-Match", "$scrimp_if_match");
        write("If-None-Match", "$scrimp_if_none_match");
    }
    for (const std::string_view name : removed_headers) write(name, "''");
    for (const std::string_view name : connection_headers) write(name, "''");
    const auto asserted = asserted_headers(options);
    for (const auto& [id, names, senders] : asserted) {
        if (options.is_cache_origin) break;  // The site's own server has applied these rules.
        for (const std::string& name : names)
            write(name, senders.empty() ? "''" : header_variable("scrimp", name));
    }
    for (const auto& [name, value] : own)
        write_request_header(text, module, name, nginx_quoted(value));
    // In FastCGI a look-alike has the same name, so it is already replaced.
    if (!options.removes_look_alikes || module == "fastcgi") return;
    std::vector<std::string_view> names{"Content-Length", "Transfer-Encoding"};
    names.insert(names.end(), set_headers.begin(), set_headers.end());
    names.insert(names.end(), removed_headers.begin(), removed_headers.end());
    for (const AssertedHeaders& each : asserted)
        names.insert(names.end(), each.names.begin(), each.names.end());
    for (const service::Header& each : own) names.emplace_back(each.name);
    std::set<std::string> look_alikes;
    for (const std::string_view name : names) {
        const std::vector<std::string> spellings = spellings_of(lower(name));
        look_alikes.insert(spellings.begin() + 1, spellings.end());
    }
    for (const std::string& name : look_alikes) write(name, "''");
}

void write_nginx_variable(Text& text, std::string_view name, std::string_view value) {
    // A `geo` would take 16 kB of memory, and a `map` 2 ms at each reload.
    text.line(fmt::format("split_clients '' ${} {{ * '{}'; }}", name, value));
}

bool keeps_default_header(const service::Options& options, const DefaultHeader& header) {
    return asks_for(options, header) &&
           find_header(options.response_headers, header.name) == nullptr;
}

void write_default_headers(Text& text, bool plain, const service::Options& options) {
    std::string_view read_first = nginx_answer;
    for (std::size_t i = 0; i < default_headers.size(); ++i) {
        const DefaultHeader& header = default_headers[i];
        if ((header.hsts && plain) || !keeps_default_header(options, header)) continue;
        text.line(fmt::format("add_header {} {}${} always;", header.name,
                              std::exchange(read_first, ""), variables[i]));
    }
    if (options.compression.value_or(true)) text.line(nginx_mark_etag);
}

NginxRequest nginx_request(const RenderOptions& options, bool plain) {
    if (options.is_cache_origin) {
        return {.scheme = "$http_x_forwarded_proto",
                .host = "$http_x_forwarded_host",
                .port = "$http_x_forwarded_port",
                .own_host = "$http_x_original_host"};
    }
    if (options.trusted_proxies.empty()) return {.scheme = plain ? "http" : "https"};
    return {.scheme = "$scrimp_scheme",
            .host = "$scrimp_asked_host",
            .port = "$scrimp_asked_port",
            .client = "$scrimp_client"};
}

void write_variables(Text& text, const RenderOptions& options,
                     std::span<const service::Domain> without_hsts) {
    text.line("# Reading this variable empties each default header that the application has sent.");
    write_answer_variables(text);
    write_nginx_variable(text, "scrimp_site", "");
    write_etag_maps(text);
    if (!options.trusted_proxies.empty()) write_trusted_variables(text, options);
    write_asserted_variables(text, options);
    if (!without_hsts.empty()) write_hsts_by_host(text, without_hsts);
    text.open("geo $scrimp_local");
    text.line("default 0;");
    text.line("127.0.0.0/8 1;");
    text.line("::1 1;");
    text.close();
}

void write_hsts_choice(Text& text) {
    text.line(fmt::format("set ${} {};", variables.front(), hsts_of_host));
}

NginxSticky::NginxSticky(std::string_view name)
    : upstream(name), key(fingerprint(name).substr(0, key_digits)) {}

void write_sticky_variables(Text& text) {
    // The last backend that was tried.
    text.open("map $upstream_addr $scrimp_answered");
    text.line("default '';");
    text.line("\"~\\[?(?<scrimp_last_tried>[^ ]+)$\" $scrimp_last_tried;");
    text.close();
}

void write_sticky(Text& text, const RenderOptions& options, const NginxSticky& names,
                  const service::Route& route, bool tls) {
    const auto upstreams = each_once(route.upstreams);
    maps(text, names, route.application.options->sticky_cookie, tls, upstreams);
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        const std::size_t servers = std::min(upstreams.size(), 1 + stand_ins);
        // No server is skipped, or one client's failed requests would move the other clients.
        const auto write_own_and_stand_ins = [&](const std::string& parameters,
                                                 const RenderOptions* relaying = nullptr) {
            for (std::size_t j = 0; j < servers; ++j) {
                write_server(text, upstreams[(i + j) % upstreams.size()],
                             (j == 0 ? "" : " backup") + parameters, 0, relaying);
            }
        };
        text.open(fmt::format("upstream {}", upstream_of_one(names, i)));
        text.line("zone scrimp_upstreams;");
        write_own_and_stand_ins("", relaying_for(route.application, options));
        write_keepalive(text, route.application, servers);
        text.close();
        write_long_lived_upstream(text, options, upstream_of_one(names, i),
                                  [&] { write_own_and_stand_ins(""); });
        if (!shares_upload_buffers(options, route, !tls)) continue;
        const std::size_t limit = retry_connections_max(options, upstreams.size());
        write_retry_upstream(text, options, upstream_of_one(names, i), [&] {
            write_own_and_stand_ins(max_conns_parameter(limit, upstreams.size() * servers));
        });
    }
}

std::size_t sticky_servers(std::size_t upstreams) {
    return upstreams * std::min(upstreams, 1 + stand_ins);
}

}  // namespace scrimp::proxy
