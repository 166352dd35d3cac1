#include "plan/containers/generated_nginx.h"

#include <gtest/gtest.h>

#include "plan/containers/nginx_directives.h"

namespace scrimp::plan {
namespace {

/// The directives as the preview names them, each followed by a space.
std::string reported_directives(const std::string& lines) {
    std::string names;
    for (const std::string& name : restricting_directives(lines)) names.append(name).append(" ");
    return names;
}

TEST(DefaultConf, only_additions_to_the_generated_file_are_reported) {
    const std::string generated = R"(
        map $scheme $proxy_x_forwarded_proto { default $scheme; '' $scheme; }
        upstream a.org { least_conn; server 172.18.0.2:80; }
        server { server_name _; listen 80; return 503; }
        server {
            server_name a.org;
            listen 443 ssl;
            ssl_certificate /etc/nginx/certs/a.org.crt;
            if ($https) { set $sts "max-age=1"; }
            include /etc/nginx/vhost.d/default;
            location ^~ /.well-known/acme-challenge/ { auth_basic off; try_files $uri =404; }
            location /api {
                proxy_pass http://a.org;
                auth_basic "Restricted a.org";
                auth_basic_user_file /etc/nginx/htpasswd/a.org;
            }
            location / { return 404; }
        )";
    for (const auto& [addition, expected] : std::vector<std::pair<std::string, std::string>>{
             {"", ""},
             {"if ($https) { return 444; }", ""},
             {"client_max_body_size 1g; # deny all;\n", ""},
             {"allow 10.0.0.0/8; deny all;", "deny "},
             {"auth_request /sso;", "auth_request "},
             {"auth_basic_user_file /etc/nginx/htpasswd/everyone;", "auth_basic_user_file "},
             {"ssl_client_certificate /ca.pem;", "ssl_client_certificate "},
             {"include /etc/nginx/vhost.d/lan;", "include "},
             {"location /admin { return 404; }", "return "},
             {"location /admin { internal; }", "internal "},
             {"if ($request_method = POST) { return 404; }", "return "},
             {"if ($http_x_key != 1) { return 301 /; }", "if "}}) {
        const std::string text = std::string(generated).append(addition).append("}");
        EXPECT_EQ(reported_directives(custom_directives_in_default_conf(text)), expected)
            << addition;
    }
}

TEST(DefaultConf, a_hand_written_file_is_reported_unless_it_is_a_welcome_page) {
    const auto reported = [](const std::string& directives) {
        return reported_directives(custom_directives_in_default_conf(
            "server { listen 80; server_name a.org; location / { " + directives + " } }"));
    };
    EXPECT_EQ(reported("root /usr/share/nginx/html; index index.html;"), "");
    EXPECT_EQ(reported("proxy_pass http://sso;"), "proxy_pass ");
    EXPECT_EQ(reported("auth_basic_user_file /etc/nginx/htpasswd/a.org;"), "auth_basic_user_file ");
}

TEST(DockerGenTemplate, only_additions_that_may_restrict_access_are_reported) {
    const std::string official = R"(
        {{/* deny all; }} */}}
        {{ range $host, $all := groupByMulti $ "Env.VIRTUAL_HOST" "," }}
        server {
            server_name {{ $host }};
            {{ if eq $tag "internal" }}
            include /etc/nginx/network_internal.conf;
            {{ end }}
            location {{ .Path }} {
                proxy_pass {{ $proto }}://{{ $upstream }};
                {{ if (exists (printf "/etc/nginx/htpasswd/%s" $host)) }}
                auth_basic_user_file {{ printf "/etc/nginx/htpasswd/%s" $host }};
                {{ end }}
            }
        )";
    for (const auto& [addition, expected] : std::vector<std::pair<std::string, std::string>>{
             {"", ""},
             {"{{ unfinished", ""},
             {"proxy_read_timeout {{ $timeout }};", ""},
             {"{{ if $private }}deny all;{{ end }}", "deny "},
             {"include /etc/nginx/network_internal.conf;", "include "},
             {R"(include {{ printf "/rules/%s" $host }};)", "include "},
             {"location /admin { proxy_pass http://sso; }", "location "}}) {
        const std::string text = std::string(official).append(addition).append("}");
        EXPECT_EQ(reported_directives(custom_directives_in_template(text)), expected) << addition;
    }
}

}  // namespace
}  // namespace scrimp::plan
