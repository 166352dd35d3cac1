#include "plan/containers/stored_definitions.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

/// Also checks that the definitions are stored again as they were.
Container restored_from(const Labels& stored) {
    Container container;
    restore_definitions(stored, container);
    EXPECT_EQ(store_definitions(container), stored);
    return container;
}

// The maps of the next three tests have the form that commit 7391f01e wrote.

TEST(StoredDefinitions, of_an_earlier_traefik) {
    const Container container =
        restored_from({{"proxy.kind", "traefik"},
                       {"proxy.id", "ab12"},
                       {"proxy.mount./etc/Traefik", "/srv/Traefik"},
                       {"proxy.published.80/tcp", ":80"},
                       {"proxy.published.443/tcp", "::1:8443"},
                       {"static.configfile", "/etc/traefik/traefik.yml"},
                       {"static.entrypoints.web.http.middlewares", "lan@file"},
                       {"static.fault", "static error"},
                       {"file.fault", "dynamic error"},
                       {"file.http.middlewares.lan.ipallowlist.sourcerange", "10.0.0.0/8"},
                       {"file.users./etc/Users//", "a:1,b:2"},
                       {"traefik.http.middlewares.pw.basicauth.usersfile", "/etc/Users"}});
    const OldProxy& proxy = container.proxy;
    EXPECT_EQ(stored_key_of(container), "traefik:");
    EXPECT_EQ(proxy.mounts, pairs("/etc/Traefik=/srv/Traefik"));
    EXPECT_EQ(proxy.published, (PublishedPorts{{"80/tcp", {"", 80}}, {"443/tcp", {"::1", 8443}}}));
    EXPECT_EQ(
        proxy.traefik.static_settings,
        pairs("configfile=/etc/traefik/traefik.yml; entrypoints.web.http.middlewares=lan@file"));
    EXPECT_EQ(proxy.traefik.dynamic_settings,
              pairs("http.middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8"));
    EXPECT_EQ(proxy.traefik.static_error, "static error");
    EXPECT_EQ(proxy.traefik.dynamic_error, "dynamic error");
    EXPECT_EQ(proxy.traefik.user_files, pairs("/etc/Users=a:1,b:2"));
    EXPECT_EQ(container.labels,
              pairs("traefik.http.middlewares.pw.basicauth.usersfile=/etc/Users"));
}

TEST(StoredDefinitions, of_an_earlier_nginx_proxy) {
    const Container container = restored_from({{"proxy.kind", "nginx-proxy"},
                                               {"proxy.id", "ab12"},
                                               {"proxy.https_method", "noredirect"},
                                               {"proxy.mount./etc/nginx/htpasswd", "/srv/htpasswd"},
                                               {"file.certs/a.org.crt", ""},
                                               {"file.htpasswd/a.org", "a:1"},
                                               {"file.vhost.d/a.org", "allow ::1;,deny all;"}});
    EXPECT_EQ(stored_key_of(container), "nginx-proxy:");
    EXPECT_EQ(container.proxy.nginx.https_method, "noredirect");
    EXPECT_EQ(container.proxy.nginx.files, (Labels{{"certs/a.org.crt", ""},
                                                   {"htpasswd/a.org", "a:1"},
                                                   {"vhost.d/a.org", "allow ::1;,deny all;"}}));
}

TEST(StoredDefinitions, of_an_earlier_caddy) {
    const Container container = restored_from({{"proxy.kind", "caddy"},
                                               {"proxy.id", "ab12"},
                                               {"proxy.caddyfile", "/etc/Caddyfile"},
                                               {"caddy_1", "(pw)"},
                                               {"caddy_1.basic_auth.Joe", "x"},
                                               {"snippet.pw.basic_auth.Joe", "x"},
                                               {"snippet.lan.2_@out", "`not` `remote_ip` `::1` "},
                                               {"snippet.lan.3_abort", "`@out` "}});
    EXPECT_EQ(stored_key_of(container), "caddy:");
    EXPECT_EQ(container.proxy.caddy.caddyfile, "/etc/Caddyfile");
    EXPECT_EQ(container.snippets.at("pw"), pairs("basic_auth.Joe=x"));
    expect_rows(caddy_sites, describe, "caddy=a.org; caddy.reverse_proxy={{upstreams}}",
                {{"caddy.import=lan", "https://a.org allow=::1", {container}}});
}

TEST(StoredDefinitions, keep_what_is_unknown_but_not_the_environment) {
    const OldProxy before{
        .kind = ProxyKind::Caddy,
        .has_custom_image = true,
        .is_unpublished = true,
        .environment = {{"token", "secret"}},
        .unmounted_files = {"/A.yml", "/b.conf"},
        .unreadable_files = {"/C"},
        .traefik = {.has_read_static_file = true},
        .caddy = {.has_read_caddyfile = true, .configured_hosts = {"*", "a.org"}}};
    const Container container = restored_from(store_definitions(running_proxy(before)));
    const OldProxy& after = container.proxy;
    EXPECT_TRUE(after.has_custom_image && after.is_unpublished);
    EXPECT_TRUE(after.traefik.has_read_static_file && after.caddy.has_read_caddyfile);
    EXPECT_EQ(after.unmounted_files, before.unmounted_files);
    EXPECT_EQ(after.unreadable_files, before.unreadable_files);
    EXPECT_EQ(after.caddy.configured_hosts, before.caddy.configured_hosts);
    EXPECT_TRUE(after.environment.empty() && container.labels.empty());
}

TEST(StoredDefinitions, do_not_replace_those_of_the_container) {
    Container container = traefik_with("a=new");
    restore_definitions(pairs("proxy.kind=traefik; static.a=old; static.b=old"), container);
    EXPECT_EQ(container.proxy.traefik.static_settings, pairs("a=new; b=old"));
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
