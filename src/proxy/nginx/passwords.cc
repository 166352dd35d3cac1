#include "proxy/nginx/passwords.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/ascii.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/loopback.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// Hashes up to this bcrypt cost take at most 16 ms, as do the other formats.
constexpr int cheap_hash_cost = 8;
constexpr int cheap_hashes_per_minute = 1920;

/// Returns the bcrypt cost of the slowest hash, but at least cheap_hash_cost.
int slowest_hash_cost(const std::vector<service::Credential>& credentials) {
    int cost = cheap_hash_cost;
    for (const auto& [user, hash] : credentials) {
        if (!hash.starts_with("$2")) continue;
        cost = std::max(cost, ascii::parse_integer<int>(hash.substr(4, 2)).value_or(0));
    }
    return cost;
}

int hashes_per_minute(int cost) {
    return cheap_hashes_per_minute >> (cost - cheap_hash_cost);
}

/// A site's first checks use at most this rate, which leaves room for the other sites.
int site_hashes_per_minute(int cost) {
    return hashes_per_minute(cost) / 2;
}

/// Each waiting check holds connections, so a queue has at most 64, or those of 30 seconds.
int queue_length(int per_minute) {
    return std::min(64, per_minute / 2);
}

constexpr std::string_view password_maps = R"nginx(# A request without a user name needs no hash.
map $remote_user $scrimp_anonymous {
    '' 1;
}
map $remote_user $scrimp_guesser {
    default $scrimp_limit_key$http_scrimp_passwords;
    '' '';
}
# One guesser can have all subnets of an IPv6 /48.
map $scrimp_anonymous$binary_remote_addr $scrimp_guessing_network {
    "~(?s)^([^\x00].{5}).{10}\z" $1$http_scrimp_passwords;
}
map $http_scrimp_passwords $scrimp_password_file {
    "~-([0-9a-f]+)$" $1;
}
limit_req_zone $scrimp_guesser zone=scrimp_first_guesses:1m rate=1r/m;
limit_req_zone $scrimp_guessing_network zone=scrimp_network_guesses:1m rate=2r/m;
limit_req_zone $scrimp_guesser zone=scrimp_further_guesses:1m rate=2r/s;)nginx";

/// 512 kB is the smallest zone with pages of 64 kB.
void write_cost_zones(Text& text, int cost) {
    const std::string key = fmt::format("$scrimp_cost_{}", cost);
    text.open(fmt::format("map \"$http_scrimp_passwords $remote_user\" {}", key));
    text.line(fmt::format("\"~(?s)^{}-[^ ]+ .\" 1;", cost));
    text.close();
    text.line(fmt::format("limit_req_zone {} zone=scrimp_hashes_{}:512k rate={}r/m;", key, cost,
                          hashes_per_minute(cost)));
    text.line(fmt::format("limit_req_zone {} zone=scrimp_slow_lane_{}:512k rate={}r/m;", key, cost,
                          hashes_per_minute(cost) / 4));
    text.open(fmt::format("map {0} {0}_site", key));
    text.line("1 $http_scrimp_realm;");
    text.close();
    text.line(fmt::format("limit_req_zone {}_site zone=scrimp_site_hashes_{}:512k rate={}r/m;", key,
                          cost, site_hashes_per_minute(cost)));
}

void write_hashing(Text& text, const RenderOptions& options, const std::set<int>& costs) {
    for (const int cost : costs) {
        text.line(fmt::format("limit_req zone=scrimp_hashes_{} burst={};", cost,
                              queue_length(hashes_per_minute(cost))));
    }
    // The name alone could be "off", which disables the password.
    text.line("auth_basic \"Password for $http_scrimp_realm\";");
    text.line(fmt::format(
        "auth_basic_user_file {};",
        nginx_quoted(extra_file_prefix(options.target_path) + "$scrimp_password_file")));
    // nginx would execute `return 418` before auth_basic, and so allow everybody.
    text.line("try_files /none =418;");
}

/// Writes the settings that both the subrequest and the internal server need to forward a check.
void write_check_forwarding(Text& text, std::string_view file_id, std::string_view realm,
                            std::string_view credentials = "$http_authorization") {
    text.line("proxy_pass http://scrimp-passwords;");
    text.line("proxy_method HEAD;");  // nginx closes the connection after a response with a body.
    text.line("proxy_http_version 1.1;");
    text.line("proxy_pass_request_headers off;");
    text.line("proxy_pass_request_body off;");
    text.line("proxy_set_header Host _passwords;");
    text.line("proxy_set_header Connection '';");
    text.line("proxy_set_header Content-Length '';");
    text.line(fmt::format("proxy_set_header Authorization {};", credentials));
    text.line("proxy_set_header X-Real-IP $remote_addr;");
    text.line(fmt::format("proxy_set_header Scrimp-Passwords {};", file_id));
    text.line(fmt::format("proxy_set_header Scrimp-Realm {};", realm));
    text.line("proxy_read_timeout 60s;");
    text.line("proxy_next_upstream error;");
    text.line("proxy_buffering off;");  // Without buffering, nginx stores no response in a file.
}

/// The URI of a check is its stage and the site's domain, which the error log shows.
void write_stages(Text& text, const RenderOptions& options, const std::set<int>& costs) {
    const auto forward_to = [&text](std::string_view stage) {
        text.line(fmt::format("rewrite ([^/]*)$ /{}/$1 break;", stage));
        write_check_forwarding(text, "$http_scrimp_passwords", "$http_scrimp_realm");
        text.close();
    };
    text.open("location /");
    write_line_if(text, "$scrimp_anonymous", "rewrite ^ /waited$uri last;");
    text.line("limit_req zone=scrimp_first_guesses burst=3 nodelay;");
    text.line("limit_req zone=scrimp_network_guesses burst=7 nodelay;");
    for (const int cost : costs) {
        text.line(fmt::format("limit_req zone=scrimp_site_hashes_{} burst={} delay=7;", cost,
                              queue_length(site_hashes_per_minute(cost))));
    }
    text.line("error_page 429 = @scrimp_slow_lane;");
    // nginx applies limit_req once for each request, so each further stage needs a new one.
    forward_to("waited");
    text.open("location @scrimp_slow_lane");
    forward_to("waiting");
    text.open("location /waiting/");
    text.line("limit_req zone=scrimp_further_guesses burst=32;");
    for (const int cost : costs) {
        text.line(fmt::format("limit_req zone=scrimp_slow_lane_{} burst={};", cost,
                              queue_length(hashes_per_minute(cost) / 4)));
    }
    forward_to("waited");
    text.open("location /waited/");
    write_hashing(text, options, costs);
    text.close();
}

}  // namespace

std::string nginx_passwords(const std::vector<service::Credential>& credentials) {
    std::string lines;
    for (const auto& [user, hash] : credentials)
        lines.append(user).append(":").append(hash).append("\n");
    return lines;
}

std::string nginx_password_file_id(const std::vector<service::Credential>& credentials) {
    const std::string path = extra_file_path("", nginx_passwords(credentials));
    return fmt::format("{}-{}", slowest_hash_cost(credentials),
                       path.substr(extra_file_prefix("").size()));
}

void write_password_server(Text& text, const RenderOptions& options,
                           const service::RoutingTable& table) {
    std::set<int> costs;
    for (const service::Route& route : table.routes) {
        const auto& credentials = route.application.options->basic_auth;
        if (!credentials.empty()) costs.insert(slowest_hash_cost(credentials));
    }
    if (costs.empty()) return;
    text.line(
        "# The results of password checks are remembered in this zone. Its folder stays empty.");
    text.line(fmt::format(
        "proxy_cache_path {} keys_zone=scrimp_passwords:1m inactive=1d use_temp_path=off;",
        nginx_quoted(nginx_cache_files(options).directory + "-passwords")));
    write_loopback_upstream(text, "scrimp-passwords", options, NginxLoopback::Passwords);
    text.line(password_maps);
    for (const int cost : costs) write_cost_zones(text, cost);
    text.line("# This server checks passwords, and slows down guesses.");
    text.open("server");
    text.line(fmt::format("listen {};", nginx_loopback_address(options, NginxLoopback::Passwords)));
    text.line("server_name _passwords;");
    text.line("set_real_ip_from 127.0.0.0/8;");
    text.line("real_ip_header X-Real-IP;");
    write_header_size(text, options);
    text.line("access_log off;");
    write_nginx_error_log(text, options);
    text.line("root /dev/null;");
    text.line("limit_req_status 429;");
    text.line("limit_req_log_level info;");
    // The operator's http block may have other values.
    text.line("satisfy all;");
    text.line("limit_req_dry_run off;");
    text.line("proxy_cache off;");
    text.line("proxy_intercept_errors off;");
    // Status 497 never occurs here. The directive only keeps the server from inheriting the
    // operator's error pages, which could turn 401 into 200.
    text.line("error_page 497 = @scrimp_slow_lane;");
    write_stages(text, options, costs);
    text.close();
    text.blank();
}

void write_password_choice(Text& text, std::string_view file_id, std::string_view site_name,
                           std::string_view exemption) {
    text.line(fmt::format("set $scrimp_passwords {};", file_id));
    text.line(fmt::format("set $scrimp_realm {};", site_name));
    text.line(fmt::format("set $scrimp_exempt {};", exemption.empty() ? "''" : exemption));
}

void write_password_check(Text& text, const NextCheck& next) {
    text.line(fmt::format("auth_request {};", nginx_password_subrequest));
    text.line(fmt::format("set $scrimp_then {};", next.uri.empty() ? "@scrimp_allowed" : next.uri));
    // auth_request turns every status but 401 and 403 into 500.
    text.line(fmt::format("set $scrimp_after_500 {};",
                          next.on_500.empty() ? "$scrimp_give_up_in" : next.on_500));
    text.line("error_page 500 = $scrimp_after_500;");
}

void write_password_locations(Text& text, bool has_exemptions) {
    // nginx skips auth_basic in a subrequest, so that directive here would allow everybody.
    text.open(fmt::format("location = {}", nginx_password_subrequest));
    text.line("internal;");
    if (has_exemptions) write_line_if(text, "$scrimp_exempt != ''", "return 204;");
    text.line("rewrite ^ /password/$host break;");
    text.line("client_max_body_size 0;");
    write_check_forwarding(text, "$scrimp_passwords", "$scrimp_realm");
    text.line("proxy_cache scrimp_passwords;");
    text.line("proxy_cache_key \"$scrimp_passwords $http_authorization\\n$scrimp_limit_key\";");
    text.line("proxy_cache_valid 401 418 1d;");
    // Requests with the same password wait for the first one's result.
    text.line("proxy_cache_lock on;");
    text.line("proxy_cache_lock_timeout 60s;");
    text.line("proxy_cache_lock_age 60s;");
    text.line("proxy_cache_bypass $scrimp_anonymous;");
    text.line("proxy_cache_convert_head off;");
    // The operator's http block may have other values.
    text.line("proxy_cache_min_uses 1;");
    text.line("proxy_ignore_headers X-Accel-Expires Expires Cache-Control Set-Cookie Vary;");
    text.line("proxy_intercept_errors on;");
    text.line("error_page 418 = $scrimp_then;");
    text.line("error_page 401 = @scrimp_challenge;");
    text.line("error_page 429 = @scrimp_guessing;");
    text.close();
    text.open("location @scrimp_allowed");
    text.line("return 204;");
    text.close();
    // A remembered status has no headers, so a check without a password fetches WWW-Authenticate.
    text.open("location @scrimp_challenge");
    write_check_forwarding(text, "''", "$scrimp_realm", "''");
    text.line("proxy_cache off;");
    text.line("proxy_intercept_errors off;");
    text.close();
    // The subrequest comes here first, and then the visitor's request.
    text.open("location @scrimp_guessing");
    text.line("set $scrimp_after_500 @scrimp_guessing;");
    text.line("default_type text/plain;");
    text.line("add_header Retry-After 10 always;");
    text.line("return 429 'Too many password attempts';");
    text.close();
}

}  // namespace scrimp::proxy
