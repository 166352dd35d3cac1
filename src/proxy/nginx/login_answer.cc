#include "proxy/nginx/login_answer.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/login.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

constexpr std::uint32_t has_cookie_flags_since = 1'019'003;
constexpr std::uint32_t joins_headers_since = 1'023'000;

constexpr std::array login_redirects = {301, 302, 303, 307, 308};

/// Between joined cookies. The comma of a date is followed by no name.
constexpr std::string_view cookie_separator = ", (?=[^ ;,=]+=)";

bool joins_cookies(const RenderOptions& options) {
    return nginx_version(options) >= joins_headers_since;
}

/// Whether nginx learns the name of the last cookie, and so whether there are several. It reads the
/// cookies only of answers that it does not intercept, and auth_request makes a 500 of a redirect.
bool counts_cookies(const RenderOptions& options) {
    return !joins_cookies(options) && nginx_version(options) >= has_cookie_flags_since;
}

void open_map(Text& text, std::string_view source, std::string_view variable) {
    text.open(fmt::format("map \"{}\" {}", source, variable));
    text.line("volatile;");  // A retry asks again.
}

void write_cookie_map(Text& text, const RenderOptions& options, std::size_t index) {
    const std::string variable = fmt::format("$scrimp_sent_cookie_{}", index);
    if (joins_cookies(options)) {
        open_map(text, "$upstream_http_set_cookie", variable);
        text.line(
            fmt::format(R"re("~^(?>.*?{0}){{{1}}}(.*?)(?:{0}|$)" $1;)re", cookie_separator, index));
    } else if (index == 0) {
        open_map(text, "$upstream_http_set_cookie", variable);
        text.line("default $upstream_http_set_cookie;");
    } else {
        open_map(
            text,
            fmt::format(R"($upstream_cookie__oauth2_proxy_{}\n$upstream_http_set_cookie)", index),
            variable);
        text.line(fmt::format(R"re("~^(.+)\n_oauth2_proxy_0=[^;]*(.*)" _oauth2_proxy_{}=$1$2;)re",
                              index));
    }
    text.close();
}

/// Its value is empty for an admission, "page" to ask again, else the status for the client.
void write_refusal_map(Text& text, const RenderOptions& options) {
    std::string source = R"($upstream_status\n$upstream_http_location\n)"
                         R"($upstream_http_content_length\n$upstream_http_www_authenticate\n)";
    if (counts_cookies(options)) source += "$scrimp_last_cookie";
    open_map(text, source + R"(\n$upstream_http_set_cookie)", "$scrimp_sent_refusal");
    text.line("default page;");
    // The status of each try is listed.
    text.line(R"("~^(?:(?:.* )?2..)?\n" '';)");
    text.line(R"("~^(?:.* )?50[24]\n" 503;)");
    if (!joins_cookies(options)) text.line(R"("~^(?:.*\n){4}(?!(.+)\n\1=).*\n." page;)");
    text.line(fmt::format(R"("~^(?:.* )?({})\n." $1;)", fmt::join(login_redirects, "|")));
    text.line(R"re("~^(?:.* )?(40[13])\n\n(?:0\n|.*\n.)" $1;)re");
    text.close();
}

}  // namespace

void write_cookie_headers(Text& text) {
    for (std::size_t i = 0; i < login_cookies_max; ++i)
        text.line(fmt::format("add_header Set-Cookie $scrimp_login_cookie_{} always;", i));
}

void write_login_answer_maps(Text& text, const RenderOptions& options) {
    if (counts_cookies(options)) write_nginx_variable(text, "scrimp_last_cookie", "");
    for (std::size_t i = 0; i < login_cookies_max; ++i) write_cookie_map(text, options, i);
    write_refusal_map(text, options);
}

void write_login_interception(Text& text, const RenderOptions& options, std::string_view refusing) {
    text.line("proxy_intercept_errors on;");
    text.line(fmt::format("error_page 400 401 404 405 407 429 500 502 503 504 = {};", refusing));
    if (counts_cookies(options)) {
        text.line("proxy_cookie_flags \"~^(?<scrimp_last_cookie>.+)$\" httponly;");
    } else {
        text.line(fmt::format("error_page {} = {};", fmt::join(login_redirects, " "), refusing));
    }
}

void write_login_answer(Text& text, const RenderOptions& options, std::string_view location) {
    text.line("auth_request_set $scrimp_refusal $scrimp_sent_refusal;");
    text.line("auth_request_set $scrimp_login_location $upstream_http_location;");
    text.line("auth_request_set $scrimp_login_challenge $upstream_http_www_authenticate;");
    for (std::size_t i = 0; i < login_cookies_max; ++i) {
        text.line(
            fmt::format("auth_request_set $scrimp_login_cookie_{0} $scrimp_sent_cookie_{0};", i));
    }
    write_cookie_headers(text);
    if (counts_cookies(options))
        text.line(fmt::format("error_page 500 = {};", login_location_for_500(options, location)));
}

std::string login_location_for_500(const RenderOptions& options, std::string_view location) {
    return counts_cookies(options) ? fmt::format("{}_500", location) : "";
}

void write_login_refusal(Text& text, const RenderOptions& options, std::string_view location,
                         std::string_view asking, std::string_view page) {
    const auto when = [](const auto& value) { return fmt::format("$scrimp_refusal = {}", value); };
    if (counts_cookies(options)) {
        text.open("location " + login_location_for_500(options, location));
        write_line_if(text, when("''"), "return 500;");
        text.line(fmt::format("error_page 403 = {};", location));
        text.line("return 403;");
        text.close();
    }
    text.open(fmt::format("location {}", location));
    text.line("absolute_redirect off;");
    write_cookie_headers(text);
    text.line("add_header WWW-Authenticate $scrimp_login_challenge always;");
    text.line("add_header Cache-Control no-store always;");
    for (const int status : login_redirects)
        write_line_if(text, when(status), fmt::format("return {} $scrimp_login_location;", status));
    for (const int status : {401, 503})
        write_line_if(text, when(status), fmt::format("return {};", status));
    write_line_if(text, when("page"), "return 418;");
    text.line(fmt::format("error_page 418 = {};", asking));
    write_if_unavailable(text, page);
    text.line("return 403;");  // Also by `allow` or `deny`.
    text.close();
}

}  // namespace scrimp::proxy
