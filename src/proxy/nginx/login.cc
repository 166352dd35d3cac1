#include "proxy/nginx/login.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/login.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/links.h"
#include "proxy/nginx/login_answer.h"
#include "proxy/nginx/passwords.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view check_location = "/.well-known/scrimplb/login/";

}  // namespace

std::vector<std::string> nginx_removed_identity(const service::Route& route) {
    if (!route.login_headers) return {};
    return all_spellings(identity_headers({.application = "", .headers = *route.login_headers}));
}

void write_login_exemptions(Text& text, const service::Options& options,
                            std::string_view exemption) {
    if (!exemption.empty()) write_line_if(text, fmt::format("{} != ''", exemption), "return 204;");
    if (!options.forward_auth || options.forward_auth->open_paths.empty()) return;
    write_line_if(text,
                  fmt::format("$request_uri ~ \"^(?!{}){}\"", unclear_path_pattern,
                              open_paths_pattern(*options.forward_auth)),
                  "return 204;");
}

std::string NginxLogin::named(std::string_view purpose) const {
    return fmt::format("@scrimp_{}_{}", purpose, number);
}

void NginxLogin::write_check(Text& text) const {
    const std::string uri = fmt::format("{}{}", check_location, number);
    if (application.options->basic_auth.empty()) {
        text.line(fmt::format("auth_request {};", uri));
    } else {
        write_password_check(
            text, {uri, service.empty() ? "" : login_location_for_500(options, named("login"))});
    }
    for (auto [name, variable] : nginx_identity_headers(*application.options, true)) {
        std::ranges::replace(name, '-', '_');
        text.line(fmt::format("auth_request_set {} $upstream_http_{};", variable, name));
    }
    text.line(fmt::format("error_page 403 = {};", named("login")));
    if (!service.empty()) write_login_answer(text, options, named("login"));
}

void NginxLogin::write_cookies(Text& text) const {
    if (!service.empty()) write_cookie_headers(text);
}

std::vector<service::Header> nginx_identity_headers(const service::Options& options,
                                                    bool is_checked) {
    std::vector<service::Header> all;
    for (const std::string& name : identity_headers(*options.forward_auth)) {
        all.push_back({name, is_checked ? fmt::format("$scrimp_user_{}", all.size()) : ""});
    }
    return all;
}

void NginxLogin::write_question(Text& text) const {
    const NginxRequest request = nginx_request(options, plain);
    text.line(fmt::format("set $scrimp_login \"{}://{}{}\";", tls ? "https" : "http", service,
                          application.options->forward_auth->path));
    text.line("proxy_pass $scrimp_login;");
    text.line("proxy_redirect off;");
    // A cache in the operator's http block would reuse one visitor's admission for the next.
    text.line("proxy_cache off;");
    text.line("proxy_method GET;");
    text.line("proxy_pass_request_body off;");
    text.line("client_max_body_size 0;");
    std::vector<service::Header> own = {
        {"Content-Length", ""},
        {"X-Forwarded-Method", "$request_method"},
        {"X-Forwarded-Uri", "$request_uri"},
        {"X-Original-Method", "$request_method"},
        {"X-Original-URL", fmt::format("{}://{}$request_uri", request.scheme, request.host)}};
    if (receives_share_keys) std::ranges::copy(headers_without_keys(), std::back_inserter(own));
    if (tls) {
        own.push_back({"Host", tls->host});
        write_backend_tls(
            text, options, "proxy",
            {.verify_backend = tls->verifies, .host_header = tls->host, .tls_name = tls->tls_name});
    }
    write_backend_headers(text, options, plain, false, "proxy", own);
}

void NginxLogin::write_closing(Text& text) const {
    text.line("set $scrimp_refusal 503;");
    text.line("return 403;");
    text.close();
    text.open("location " + named("login"));
    write_line_if(text, "$scrimp_refusal = 503", "return 503;");
    write_if_unavailable(text, application.options->error_page);
    text.line("return 403;");  // By `allow` or `deny`.
    text.close();
}

void NginxLogin::write_locations(Text& text) const {
    text.open(fmt::format("location = {}{}", check_location, number));
    text.line("internal;");
    write_login_exemptions(text, *application.options, exemption);
    if (service.empty()) return write_closing(text);
    write_question(text);
    write_login_interception(text, options, named("refused"));
    text.close();
    text.open("location " + named("refused"));
    text.line("return 403;");
    text.close();
    write_login_refusal(text, options, named("login"), named("login_page"),
                        application.options->error_page);
    text.open("location " + named("login_page"));
    // nginx would first save the whole body.
    write_line_if(text, fmt::format("$scrimp_traffic = {}", nginx_uploads), "return 401;");
    write_question(text);
    write_if_unavailable(text, application.options->error_page);
    text.close();
}

}  // namespace scrimp::proxy
