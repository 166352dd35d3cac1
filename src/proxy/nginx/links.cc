#include "proxy/nginx/links.h"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/bytes.h"
#include "base/replace.h"
#include "proxy/generator/secrets.h"
#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"
#include "service/application/share_links.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view link_hash_mark = "; # link";

/// {0} is the query parameter, and {1} is the cookie. The cookie has up to 8 keys, each followed by
/// a dot, because the paths of a domain can have their own links. Browsers keep it for 400 days at
/// most.
constexpr std::string_view share_cookie_maps =
    R"nginx(# The ID of the key that has passed. nginx evaluates $secure_link only once for each request.
map $secure_link $scrimp_proven {{
    1 $scrimp_key_id;
}}
map "$scrimp_proven$scrimp_key_secret $arg_{0} $cookie_{1}" $scrimp_key_cookie {{
    "~^(\w{{40}}) \1 (?=.*\1)(?<scrimp_keys>[0-9a-f.]+)$" "{1}=$scrimp_keys; $scrimp_key_flags";
    "~^(\w{{40}}) \1 (?<scrimp_keys>(?:[0-9a-f]{{40}}[.]){{0,7}})" "{1}=$arg_{0}.$scrimp_keys; $scrimp_key_flags";
}})nginx";

constexpr std::string_view keyless_maps =
    R"nginx(# The keys of links reach neither an application nor a log.
map $request_uri $scrimp_keyless_uri {{
    default $request_uri;
    "~*^(?<scrimp_before>[^?]*[?](?:.*?&)?){0}=[^&]*&(?<scrimp_after>.*)" $scrimp_before$scrimp_after;
    "~*^(?<scrimp_before>.*?)[?&]{0}=" $scrimp_before;
}}
map $http_cookie $scrimp_keyless_cookies {{
    default $http_cookie;
    "~^{1}=[^;]*+;? *(?<scrimp_after>.*)" $scrimp_after;
    "~^(?<scrimp_before>[^;]*+(?:;[^;]*+)*?); *{1}=[^;]*+(?<scrimp_after>.*)" $scrimp_before$scrimp_after;
}}
map $args $scrimp_logged_uri {{
    default $request_uri;
    "~*{0}" $scrimp_keyless_uri;
}}
map $http_referer $scrimp_logged_referer {{
    default $http_referer;
    "~[?&]{0}=" '';
}})nginx";

/// Returns the parameter of `secure_link`. A redacted link has no valid hash.
std::string secure_link_of(const service::ShareLink& link) {
    const std::string hash = base64url(text_of(parse_hex(link.hash).value_or(Bytes())));
    return link.expires == 0 ? hash : fmt::format("{},{}", hash, link.expires);
}

void write_link_maps(Text& text, const std::vector<service::ShareLink>& links, std::size_t number) {
    text.open(
        fmt::format(R"(map ".$arg_{}.{}.$cookie_{}" $scrimp_key_{})", service::share_key_parameter,
                    header_variable("http", service::share_key_header), share_cookie, number));
    text.line(fmt::format(
        R"("~[.](?<scrimp_key_id>{})(?<scrimp_key_secret>[0-9a-f]{{{}}})[.]" $scrimp_key_id;)",
        fmt::join(links | std::views::transform(service::share_id), "|"),
        2 * service::share_secret_bytes));
    text.close();
    text.open(fmt::format("map $scrimp_key_{0} $scrimp_hash_{0}", number));
    for (const service::ShareLink& each : links)
        text.line(fmt::format("{} \"{}\"{}", share_id(each), secure_link_of(each), link_hash_mark));
    text.close();
    text.open(fmt::format("map $scrimp_proven {}_{}", nginx_link_name, number));
    for (const service::ShareLink& each : links)
        text.line(fmt::format("{} \"{}\";", share_id(each), each.name));
    text.close();
}

}  // namespace

NginxLinks::NginxLinks(const service::RoutingTable& table, const RenderOptions& options)
    : expects_keys_(table.has_closed_guards || !options.away.empty()) {
    for (const service::Route& route : table.routes) {
        const service::Options& asked = *route.application.options;
        if (has_links(asked)) numbers_.try_emplace(asked.share.value(), numbers_.size() + 1);
        expects_keys_ |= route.receives_share_keys || asked.share;
    }
}

void NginxLinks::write_variables(Text& text) const {
    if (!expects_keys_) return;
    write_nginx_variable(text, nginx_link_name.substr(1), "");
    write_nginx_variable(text, "scrimp_key_flags", "");
    if (numbers_.empty()) {
        // The module secure_link is needed only by sites that have links.
        write_nginx_variable(text, "scrimp_key_cookie", "");
    } else {
        text.line(fmt::format(share_cookie_maps, service::share_key_parameter, share_cookie));
    }
    text.line(fmt::format(keyless_maps, service::share_key_parameter, share_cookie));
    for (const auto& [links, number] : numbers_) write_link_maps(text, links, number);
}

void NginxLinks::write_check(Text& text, const service::Options& options,
                             NginxSiteValues& values) const {
    if (!options.share) return;
    if (options.share->empty()) return text.line(fmt::format("set {} '';", nginx_link_name));
    const std::size_t number = numbers_.at(*options.share);
    text.line(
        fmt::format("secure_link {};", values.refer_to(fmt::format("$scrimp_hash_{}", number))));
    text.line("secure_link_md5 $scrimp_key_secret;");
    text.line(fmt::format("set {} {};", nginx_link_name,
                          values.refer_to(fmt::format("{}_{}", nginx_link_name, number))));
}

void write_key_removal(Text& text) {
    write_line_if(text, fmt::format("$arg_{}", service::share_key_parameter), "return 432;");
    text.line("error_page 432 = @scrimp_key;");
}

void write_key_location(Text& text, const RenderOptions& options, bool plain) {
    const NginxRequest request = nginx_request(options, plain);
    text.open("location @scrimp_key");
    text.line(
        fmt::format("set $scrimp_key_flags 'Path=/; Max-Age=34560000; HttpOnly; SameSite=Lax{}';",
                    plain ? "" : "; Secure"));
    text.line("add_header Set-Cookie $scrimp_key_cookie;");
    text.line("add_header Cache-Control no-store;");
    // A relative URL that begins with two slashes would lead to another host.
    text.line(fmt::format("return 307 {}://{}$scrimp_keyless_uri;", request.scheme, request.host));
    text.close();
}

std::vector<service::Header> headers_without_keys() {
    return {{"Cookie", "$scrimp_keyless_cookies"}, {std::string(service::share_key_header), ""}};
}

void adapt_log_to_links(std::string& format) {
    replace_all(format, "$request_uri", "$scrimp_logged_uri");
    replace_all(format, "$http_referer", "$scrimp_logged_referer");
    replace_all(format, R"("duration")", fmt::format(R"("link":"{}","duration")", nginx_link_name));
}

void hide_link_hash(std::string& line) {
    if (line.ends_with(link_hash_mark))
        line.replace(std::min(line.find('"'), line.size()), std::string::npos, hidden_value);
}

}  // namespace scrimp::proxy
