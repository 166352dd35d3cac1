#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

void expect_nginx_proxy(const std::string& labels, std::initializer_list<SiteRow> rows) {
    const auto read = [](const Container& container, std::span<const Container> all) {
        return nginx_proxy_sites(container.labels, all);
    };
    expect_rows(read, describe, labels, rows);
}

TEST(NginxProxySites, variables) {
    expect_nginx_proxy(
        "VIRTUAL_HOST=a.org; LETSENCRYPT_HOST=a.org",
        {{"", "https://a.org"},
         {"VIRTUAL_HOST=", ""},
         {"VIRTUAL_HOST=B.org, a.org", "https://b.org,a.org"},
         {"VIRTUAL_PORT=8443; VIRTUAL_PROTO=https", "https://a.org port=8443 protocol=https"},
         {"VIRTUAL_PATH=/api/", "https://a.org/api/"},
         {"VIRTUAL_PATH=/api/; VIRTUAL_DEST=/", "https://a.org/api/ strip"},
         {"VIRTUAL_PATH=/api/; VIRTUAL_DEST=/v1/", "!VIRTUAL_DEST"},
         {"HTTPS_METHOD=nohttps", "http://a.org"},
         {"HTTPS_METHOD=noredirect", "https://a.org | http://a.org"},
         {"HTTPS_METHOD=nohttp", "https://a.org"},
         {"HSTS=off", "https://a.org hsts=false"},
         {"EXTERNAL_HTTPS_PORT=8443", "https://a.org:8443"},
         {"EXTERNAL_HTTPS_PORT=x", "!EXTERNAL_HTTPS_PORT"},
         {"NETWORK_ACCESS=internal", "!scrimplb.allow"},
         {"NETWORK_ACCESS=external", "https://a.org"},
         {R"(VIRTUAL_HOST_MULTIPORTS={"b.org": null, "c.org": {"/x": {"port": "81", "dest": "/"}}})",
          "https://b.org | https://c.org/x port=81 strip"},
         {"VIRTUAL_HOST_MULTIPORTS=null", "!VIRTUAL_HOST_MULTIPORTS"}});
}

TEST(NginxProxySites, files_and_settings_of_the_proxy) {
    const Container plain =
        running_proxy({.kind = ProxyKind::NginxProxy, .nginx = {.https_method = "nohttps"}});
    expect_nginx_proxy(
        "VIRTUAL_HOST=www.a.org",
        {{"", "both://www.a.org"},
         {"", "https://www.a.org", {nginx_proxy_with({{"certs/www.a.org.crt", ""}})}},
         {"", "https://www.a.org", {nginx_proxy_with({{"certs/a.org.crt", ""}})}},
         {"", "http://www.a.org", {plain}},
         {"HTTPS_METHOD=redirect", "https://www.a.org", {plain}},
         {"VIRTUAL_HOST=a.org,b.org; CERT_NAME=x",
          "https://a.org | https://b.org users=a:1,b:2",
          {nginx_proxy_with({{"htpasswd/b.org", "a:1,b:2"}, {"htpasswd/a.org.uk", "c:3"}})}}});
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
