#include "plan/containers/old_proxy.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

/// `members` contains members of the engine's description.
OldProxy inspected_proxy(const std::string& image, const std::string& members = "") {
    Json inspected = object_with(members);
    inspected["Config"]["Image"] = image;
    return read_old_proxy(inspected);
}

TEST(OldProxyContainer, is_recognised) {
    struct Row {
        const char* image;
        std::string members;
        const char* expected;
    };
    const std::string web = "'HostConfig': {'PortBindings': {'80/tcp': [{'HostPort': '80'}]}}";
    const std::string vhosts = "'Mounts': [{'Source': '/v', 'Destination': '/etc/nginx/vhost.d'}]";
    for (const auto& [image, members, expected] : std::vector<Row>{
             {"traefik", "", "Traefik"},
             {"docker.io/traefik:v3.1", "", "Traefik"},
             {"docker.io/library/traefik:v3@sha256:ab", "", "Traefik"},
             {"public.ecr.aws/docker/library/traefik", "", "Traefik"},
             {"ghcr.io/traefik/traefik", "", "Traefik"},
             {"me/traefik", "", "custom Traefik"},
             {"mylibrary/traefik", "", "custom Traefik"},
             {"localhost/traefik", "", "custom Traefik"},
             {"registry.a.org:5000/traefik:1", "", "custom Traefik"},
             {"edge", "'Config': {'Labels': {'org.opencontainers.image.title': 'Traefik'}}",
              "custom Traefik"},
             {"edge", "'Path': '/entrypoint.sh', 'Args': ['traefik']", "custom Traefik"},
             {"edge", "'Path': '/usr/bin/traefik'", "custom Traefik"},
             {"edge", "'Args': ['--providers.swarm']", "custom Traefik"},
             {"edge", web + ", 'Config': {'Env': ['TRAEFIK_PROVIDERS_DOCKER=true']}",
              "custom Traefik"},
             {"nginxproxy/nginx-proxy:1.6", "", "nginx-proxy"},
             {"postgres", "'Config': {'Env': ['TRAEFIK_ENTRYPOINTS_WEB=web']}", ""},
             {"jwilder/nginx-proxy", "", "nginx-proxy"},
             {"ghcr.io/nginx-proxy/nginx-proxy", "", "nginx-proxy"},
             {"nginxproxy/docker-gen", "", "nginx-proxy"},
             {"nginx:alpine", web + "," + vhosts, "nginx-proxy"},
             {"nginx", "'Config': {'Labels': {'com.github.nginx-proxy.nginx': ''}}", "nginx-proxy"},
             {"cloud-proxy", web + ", 'Config': {'Env': ['NGINX_PROXY_VERSION=1.6']}",
              "custom nginx-proxy"},
             {"cloud-proxy",
              web + ", 'Mounts': [{'Source': '/s', 'Destination': '/tmp/docker.sock'}]",
              "custom nginx-proxy"},
             {"lucaslorentz/caddy-docker-proxy:ci-alpine", "", "caddy-docker-proxy"},
             {"edge", "'Path': 'caddy', 'Args': ['docker-proxy']", "caddy-docker-proxy"},
             {"edge", web + ", 'Config': {'Env': ['CADDY_INGRESS_NETWORKS=web']}",
              "caddy-docker-proxy"},
             {"nginxproxy/acme-companion",
              vhosts + ", 'Config': {'Env': ['NGINX_PROXY_CONTAINER=proxy']}", ""},
             {"traefik/whoami", "'Path': '/whoami'," + web, ""},
             {"thomseddon/traefik-forward-auth",
              "'Path': './traefik-forward-auth', 'Args': ['--providers.google.client-id=1']", ""},
             {"hhftechnology/traefik-log-dashboard",
              "'Config': {'Env': ['TRAEFIK_LOG_PATH=/logs']}", ""},
             {"containrrr/watchtower", "'Path': '/watchtower', 'Args': ['traefik', 'web']", ""},
             {"jc21/nginx-proxy-manager", web, ""},
             {"tecnativa/docker-socket-proxy", "", ""},
             {"nginx", web, ""},
             {"caddy", "'Path': 'caddy', 'Args': ['run']", ""}}) {
        const OldProxy proxy = inspected_proxy(image, members);
        std::string found = proxy.has_custom_image ? "custom " : "";
        if (proxy.kind != ProxyKind::None) found += name_of(proxy.kind);
        EXPECT_EQ(found, expected) << image << " " << members;
    }
}

TEST(OldProxyContainer, has_its_settings_without_secrets) {
    const auto settings = [](const std::string& members) {
        return inspected_proxy("traefik", members).traefik.static_settings;
    };
    const std::string variables =
        "'Config': {'Env': ['TRAEFIK_ENTRYPOINTS_A_ADDRESS=:1', 'CF_TOKEN=secret']}";
    EXPECT_EQ(settings(variables), pairs("entrypoints.a.address=:1"));
    EXPECT_EQ(
        settings(variables + ", 'Args': ['--entryPoints.b.address', ':2', '--providers.docker', "
                             "'--providers.docker.tls.key=secret', '--api']"),
        pairs("entrypoints.b.address=:2; providers.docker=true"));
    EXPECT_EQ(
        inspected_proxy("caddy-docker-proxy", "'Args': ['--caddyfile-path', '/C']").caddy.caddyfile,
        "/C");
    EXPECT_EQ(inspected_proxy("nginx-proxy", "'Config': {'Env': ['HTTPS_METHOD=nohttp']}")
                  .nginx.https_method,
              "nohttp");
}

TEST(OldProxyContainer, is_published) {
    for (const auto& [host, expected] : std::vector<std::pair<std::string, std::string>>{
             {"'PortBindings': {'80/tcp': [{'HostIp': '0.0.0.0', 'HostPort': '80'}]}",
              "everywhere"},
             {"'PortBindings': {'80/tcp': [{'HostIp': '127.0.0.1', 'HostPort': '80'}]}",
              "127.0.0.1"},
             {"'PortBindings': {'80/tcp': [{'HostIp': '::1', 'HostPort': '80'}, {'HostPort': "
              "'81'}]}",
              "everywhere"},
             {"'PortBindings': {'80/tcp': [{'HostIp': '127.0.0.1', 'HostPort': ''}]}", "nowhere"},
             {"'PortBindings': {}", "nowhere"},
             {"'PortBindings': null", "nowhere"},
             {"'PortBindings': {}, 'NetworkMode': 'host'", "everywhere"}}) {
        OldProxy proxy = inspected_proxy("traefik", "'HostConfig': {" + host + "}");
        const std::string address = proxy.published["80/tcp"].address;
        EXPECT_EQ(proxy.is_unpublished ? "nowhere"
                  : address.empty()    ? "everywhere"
                                       : address,
                  expected)
            << host;
    }
}

TEST(OldProxyContainer, records_the_unmounted_files_that_it_may_read) {
    const auto recorded = [](ProxyKind kind, const char* paths) {
        OldProxy proxy{.kind = kind, .mounts = {{"/mounted/traefik.yml", "/x"}}};
        for (const std::string& path : label_words(paths)) add_unmounted_file(proxy, path);
        return joined(proxy.unmounted_files, " ");
    };
    const char* const traefik = "/etc/traefik/traefik.toml /rules/a.yml";
    EXPECT_EQ(recorded(ProxyKind::Traefik, traefik), traefik);
    EXPECT_EQ(recorded(ProxyKind::Traefik, "/mounted/traefik.yml /acme.json /etc/traefik"), "");
    const char* const nginx =
        "/app/nginx.tmpl /etc/nginx/certs/a.org.ca.crt /etc/nginx/certs/ca.crt "
        "/etc/nginx/conf.d/lan.conf /etc/nginx/htpasswd/a.org /etc/nginx/vhost.d/a.org";
    EXPECT_EQ(recorded(ProxyKind::NginxProxy, nginx), nginx);
    EXPECT_EQ(recorded(ProxyKind::NginxProxy,
                       "/etc/nginx/conf.d/default.conf /etc/nginx/vhost.d "
                       "/etc/nginx/certs/orca.crt /etc/nginx/dhparam/dhparam.pem"),
              "");
    EXPECT_EQ(recorded(ProxyKind::None, traefik), "");
}

TEST(OldProxyContainer, records_the_configs_and_secrets_of_swarm) {
    Container task = traefik_with("");
    add_swarm_service(task, Json::parse(R"({"Spec": {"TaskTemplate": {"ContainerSpec": {
        "Configs": [{"File": {"Name": "traefik.yml"}}],
        "Secrets": [{"File": {"Name": "/rules/a.toml"}}, {"File": {"Name": "token"}}]}}}})"),
                      Json());
    EXPECT_EQ(joined(task.proxy.unmounted_files), "/rules/a.toml,/traefik.yml");
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
