#include <gtest/gtest.h>

#include "plan/containers/caddyfile.h"
#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

void expect_caddy(std::initializer_list<SiteRow> rows) {
    expect_rows(caddy_sites, describe, "caddy=a.org; caddy.reverse_proxy={{upstreams}}", rows);
}

TEST(CaddySites, addresses_and_upstreams) {
    expect_caddy(
        {{"", "https://a.org"},
         {"caddy=A.org, b.org", "https://a.org,b.org"},
         {"caddy=http://a.org", "http://a.org:80"},
         {"caddy=a.org:8443", "https://a.org:8443"},
         {"caddy=a.org:x", "!the address in caddy"},
         {"caddy.reverse_proxy={{upstreams https 8443}}", "https://a.org port=8443 protocol=https"},
         {"caddy.reverse_proxy=h2c://web:50051", "https://a.org port=50051 protocol=grpc"},
         {"caddy.reverse_proxy=other:80", "!caddy.reverse_proxy"},
         {"caddy.reverse_proxy.transport=fastcgi", "!caddy.reverse_proxy"},
         {"caddy.reverse_proxy=/api/* {{upstreams 81}}", "https://a.org/api/ port=81"},
         {"caddy.reverse_proxy=/api* {{upstreams}}", "https://a.org/api partial=/api"},
         {"caddy.reverse_proxy=/exact {{upstreams}}", "!caddy.reverse_proxy"},
         {"caddy.handle_path=/x/*; caddy.handle_path.reverse_proxy={{upstreams 81}}",
          "https://a.org/x/ port=81 strip | https://a.org"},
         {"caddy_1=www.a.org; caddy_1.redir=https://a.org{uri}",
          "https://a.org | https://www.a.org redirect=https://a.org"},
         {"caddy.redir=/old /new permanent", "https://a.org 301=/old>/new"}});
}

TEST(CaddySites, guards) {
    expect_caddy(
        {{"caddy.basic_auth.Joe=$2a$x", "https://a.org users=Joe:$2a$x"},
         {"caddy.basicauth.joe=JDJhJHg=", "https://a.org users=joe:$2a$x"},
         {"caddy.basic_auth=/admin/*; caddy.basic_auth.joe=$2a$x", "!caddy.basic_auth"},
         {"caddy.forward_auth=sso:9091; caddy.forward_auth.uri=/v; "
          "caddy.forward_auth.copy_headers=User Mail",
          "https://a.org auth=sso:9091/v copies=User,Mail"},
         {"caddy.@out=not remote_ip 10.0.0.0/8; caddy.abort=@out",
          "https://a.org allow=10.0.0.0/8"},
         {"caddy.@bad.client_ip=192.0.2.1; caddy.respond=@bad 403", "https://a.org deny=192.0.2.1"},
         {"caddy.@in=remote_ip ::1; caddy.reverse_proxy=@in {{upstreams}}",
          "https://a.org allow=::1"},
         {"caddy.respond=/admin/* 403", "https://a.org/admin/ deny=0.0.0.0/0,::/0 | https://a.org"},
         {"caddy.@post=method POST; caddy.abort=@post", "!the matcher of caddy.abort"},
         {"caddy.bind=127.0.0.1", "!caddy.bind"},
         {"caddy.tls.client_auth.mode=require", "!caddy.tls"},
         {"caddy.import=lan", "!names no snippet"},
         {"caddy.import=lan ::1",
          "https://a.org allow=::1",
          {labelled("caddy=(lan); caddy.@out=not remote_ip {args[0]}; caddy.abort=@out")}}});
}

TEST(CaddySites, options) {
    expect_caddy(
        {{"caddy.encode=gzip; caddy.log=; caddy.tls=internal", "https://a.org"},
         {"caddy.header=X-A 1", "https://a.org response-headers={x-a:1}"},
         {"caddy.header=-Server", "https://a.org omitted=server"},
         {"caddy.request_header=-Remote-User", "https://a.org request-headers={remote-user:null}"},
         {"caddy.reverse_proxy.header_up=X-Real-IP {remote_host}", "https://a.org"},
         {"caddy.reverse_proxy.header_up=X-Id {uuid}", "!caddy.reverse_proxy"},
         {"caddy.request_body.max_size=10MB", "https://a.org body-limit=10MB"},
         {"caddy.file_server=", "!caddy.file_server"}});
}

TEST(CaddySites, hosts_of_the_base_caddyfile) {
    for (const auto& [text, hosts] : std::vector<std::pair<const char*, const char*>>{
             {"{\n\temail a@a.org\n}\n(lan) {\n\tabort\n}\n", ""},
             {"A.org, http://b.org {\n\tabort\n}\n", "a.org,b.org"},
             {"import sites/*\n", "*"},
             {"{\n\tdefault_bind 127.0.0.1\n}\n", "*"}}) {
        const auto configured = read_base_caddyfile(text).configured_hosts;
        EXPECT_EQ(configured.contains("*") ? "*" : joined(configured), hosts) << text;
    }
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
