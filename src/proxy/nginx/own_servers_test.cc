#include "proxy/nginx/own_servers.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/lines.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

/// The sites app0, app1… with these further members. Each has a domain with and without www.
std::string sites_with(const std::vector<std::string_view>& options) {
    service::RoutingTable table;
    for (const std::string_view members : options) {
        const auto json = parse_json(fmt::format(
            R"({{"name": "app{0}", "listen-port": "443", "application-port": "80", )"
            R"("protocol": "http", "domains": ["a{0}.example", "www.a{0}.example"], {1}}})",
            table.routes.size(), members));
        table.routes.push_back({.application = service::parse_application(json.value()).value(),
                                .upstreams = {{"b1", *parse_endpoint("10.0.0.1:80")}}});
    }
    const RenderOptions settings{.tls_chain_path = "/chain.pem",
                                 .tls_key_path = "/key.pem",
                                 .target_path = "/lb/scrimplb.conf"};
    std::string text = render_nginx(table, settings).value().text;
    const auto read = check_nginx_rendering(text, settings);
    EXPECT_TRUE(read) << read.error().message;
    return text;
}

bool has_shared_server(const std::string& text) {
    return text.find("\n    server_name _01;\n") != std::string::npos;
}

TEST(NginxOwnServers, are_shared_by_sites_with_equal_options) {
    for (const std::string_view members :
         {R"("body-limit": "1m")", R"("allow": ["10.0.0.0/8"])", R"("www": "add")",
          R"("www": "remove")", R"("paths": ["/a", "/b"], "strip-prefix": true)",
          R"("basic-auth": ["joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"])",
          R"("forward-auth": {"application": "sso"})", R"("response-headers": {"X-A": "b"})"}) {
        EXPECT_FALSE(has_shared_server(sites_with({members}))) << members;
        const std::string text = sites_with({members, members});
        EXPECT_TRUE(has_shared_server(text)) << members;
        EXPECT_NE(text.find("\n    a1.example http://scrimp_app1;\n"), std::string::npos);
        EXPECT_EQ(text.find("proxy_pass http://scrimp_"), std::string::npos) << members;
    }
}

TEST(NginxOwnServers, are_shared_by_sites_that_differ_only_in_values) {
    for (
        const char* members : {
            R"("allow": ["10.0.0.{}/32"])",
            R"("forward-auth": {{"application": "sso{0}"}}, "satisfy": "any", "allow": ["10.0.0.{0}/32"])",
            R"("basic-auth": ["u{}:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"])",
            R"("sticky-cookie": "s{}")",
            R"("redirects": [{{"from": "/a{0}", "to": "/b{0}"}}])",
            R"("redirect-to": "https://b{}.example")",
            R"("cors-origins": ["https://b{}.example"])",
        }) {
        EXPECT_TRUE(has_shared_server(sites_with(
            {fmt::format(fmt::runtime(members), 1), fmt::format(fmt::runtime(members), 2)})))
            << members;
    }
}

TEST(NginxOwnServers, keep_the_rates_of_sites_apart) {
    const std::string_view limited = R"("rate-limit": {"rate": "5/s", "burst": 3})";
    const std::string text = sites_with({limited, limited});
    EXPECT_NE(text.find("set $scrimp_limited $scrimp_at_443_2;"), std::string::npos);
    EXPECT_NE(text.find("\n    a1.example scrimp_app1;\n"), std::string::npos);
    EXPECT_FALSE(
        has_shared_server(sites_with({limited, R"("rate-limit": {"rate": "6/s", "burst": 3})"})));
}

TEST(NginxOwnServers, hide_the_header_values_in_their_maps) {
    const std::string text = sites_with(
        {R"("request-headers": {"X-A": "secret1"})", R"("request-headers": {"X-A": "secret2"})",
         R"("response-headers": {"X-A": "secret3"})", R"("response-headers": {"X-A": "secret4"})"});
    EXPECT_NE(text.find("\n    a3.example \"secret4\";"), std::string::npos);
    for (std::string_view rest = text; !rest.empty();) {
        std::string line(take_line(rest));
        hide_nginx_secrets(line);
        EXPECT_EQ(line.find("secret"), std::string::npos) << line;
    }
}

/// How often `words` occur in the server block of a site with these members.
std::size_t count_in_site(std::string_view members, std::string_view words) {
    const std::string text = sites_with({members});
    std::size_t count = 0;
    for (auto at = text.find(words, text.find("# Sites: a0.example www.a0.example\n"));
         at != std::string::npos; at = text.find(words, at + 1)) {
        ++count;
    }
    return count;
}

TEST(NginxOwnServers, write_shared_directives_once) {
    const std::string_view site = R"("paths": ["/a", "/b"], "request-headers": {"X-A": "b"})";
    for (const std::string_view directive :
         {"gzip on;", "proxy_set_header Host ", "proxy_set_header x-a ",
          "add_header Referrer-Policy ", "proxy_connect_timeout "}) {
        EXPECT_EQ(count_in_site(site, directive), 1U) << directive;
    }
}

TEST(NginxOwnServers, share_the_named_locations_of_paths_that_forward_alike) {
    const std::string_view site = R"("paths": ["/a", "/b", "/c"], "allow": ["10.0.0.0/8"])";
    EXPECT_EQ(count_in_site(site, "location @scrimp_pages"), 1U);
    EXPECT_EQ(count_in_site(site, "if ($scrimp_in1 != 1)"), 3U);
    EXPECT_EQ(
        count_in_site(R"("paths": ["/a", "/b"], "strip-prefix": true)", "location @scrimp_pages"),
        2U);
}

TEST(NginxOwnServers, pass_down_no_guard_and_no_header_that_a_site_has_turned_off) {
    const std::string_view guarded = R"("forward-auth": {"application": "sso"})";
    EXPECT_EQ(count_in_site(guarded, "\n    auth_request "), 0U);
    EXPECT_EQ(count_in_site(guarded, "\n        auth_request "), 8U);
    EXPECT_EQ(count_in_site(R"("hsts": false)", "Strict-Transport-Security"), 0U);
}

TEST(NginxOwnServers, have_no_backend_settings_for_a_redirect) {
    for (const std::string_view words : {"proxy_set_header", "+retry", "+long"})
        EXPECT_EQ(count_in_site(R"("redirect-to": "https://b.example")", words), 0U) << words;
}

}  // namespace
}  // namespace scrimp::proxy
