#include "plan/containers/nginx_directives.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

TEST(NginxDirectives, that_may_restrict_access_are_found) {
    const std::string acme = R"(## Start of configuration add by letsencrypt container
location ^~ /.well-known/acme-challenge/ {
    auth_basic off;
    auth_request off;
    allow all;
    root /usr/share/nginx/html;
    try_files $uri =404;
    break;
}
## End of configuration add by letsencrypt container
)";
    for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
             {"", ""},
             {acme, ""},
             {acme + "client_max_body_size 10G;\r\nproxy_request_buffering off;\r\n", ""},
             {acme + "deny all;", "deny"},
             {acme + "return 302 https://b.org;", "return"},
             {"location = /.well-known/carddav { return 301 /dav/; }", ""},
             {"location /.well-known/matrix/ { default_type text/plain; return 200 '{}'; }", ""},
             {"location /.well-known/x { return 403; }", "return"},
             {"location /admin { return 302 /; }", "return"},
             {"location /admin { }", "location"},
             {"location ~ /\\.git { access_log off; log_not_found off; }", "location"},
             {"location /admin { try_files /none =404; }", "try_files"},
             {"location / { proxy_pass http://sso; }", "proxy_pass"},
             {"allow ::1;deny\tall;", "deny"},
             {"\"deny\"\nall;", "deny"},
             {"include lan.conf;", "include"},
             {"auth_basic x; auth_basic_user_file f;", "auth_basic,auth_basic_user_file"},
             {"ssl_verify_client on;", "ssl_verify_client"},
             {"if ($bad) { return 444; }", "if,return"},
             {"limit_except GET { deny all; }", "deny,limit_except"},
             {"# deny all;\ngzip on;\t# small, fast; deny all;", ""},
             {"add_header A \"b; deny all; # c\"; # first, second", ""},
             {"add_header A 'b'; # cached, expires soon\ndeny all;", "deny"},
             {"add_header A \"b\n#c\"; deny all;", "deny"},
             {"add_header A b#c; deny all;", "deny"}})
        EXPECT_EQ(joined(restricting_directives(nginx_lines(text))), expected) << text;
}

TEST(NginxDirectives, are_stored_without_comments) {
    EXPECT_EQ(nginx_lines("# a\r\n  allow ::1; # b\r\n\r\ndeny all;"), "allow ::1;,deny all;");
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
