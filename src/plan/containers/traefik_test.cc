#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

void expect_traefik(const std::string& labels, std::initializer_list<SiteRow> rows) {
    expect_rows(traefik_sites, describe, "r.rule=Host(`a.org`);" + labels, rows);
}

TEST(TraefikSites, rules) {
    expect_traefik("r.tls=true",
                   {{"", "https://a.org"},
                    {"traefik.enable=false", ""},
                    {"r.rule=Host(`A.org`) || Host(`b.org`)", "https://a.org,b.org"},
                    {"r.rule=Host(`a.org`) && PathPrefix(`/api`, `/v2`)", "https://a.org/api,/v2"},
                    {"r.rule=Host(`a.org`) || Host(`b.org`) && PathPrefix(`/x`)",
                     "https://a.org | https://b.org/x"},
                    {"r.rule=PathPrefix(`/x`)", "!matches any host"},
                    {"r.rule=Host(`a.org`) && !PathPrefix(`/x`)", "!negation"},
                    {"r.rule=Host(`a.org`) && ClientIP(`10.0.0.0/8`)", "!'ClientIP'"},
                    {"r.rule=Host(`a.org`) && Method(`GET`)", "!'Method'"},
                    {"r.unheard=1", "!routers.r.unheard cannot be honoured"},
                    {"traefik.udp.routers.u.service=u", "!traefik.udp.routers.u.service"}});
    expect_rows(
        traefik_sites, describe, "",
        {{"", ""},
         {"traefik.enable=true", "!no router has a rule"},
         {"traefik.enable=true",
          "both://web.a.org",
          {traefik_with("providers.docker.defaultrule=Host(`{{ normalize .Name }}.a.org`)")}},
         {"traefik.frontend.rule=Host:a.org", "!traefik.frontend.rule"},
         {"traefik.tcp.routers.t.rule=HostSNI(`a.org`); traefik.tcp.routers.t.tls.passthrough=true",
          "https://a.org tls-passthrough=true"},
         {"traefik.tcp.routers.t.rule=HostSNI(`*`)", "!tcp.routers.t.rule"}});
}

TEST(TraefikSites, entry_points) {
    const std::string usual = "entrypoints.in.address=:80; entrypoints.out.address=:443;";
    Container local = traefik_with(usual);
    local.proxy.published = {{"443/tcp", {"127.0.0.1", 443}}};
    expect_traefik(
        "", {{"", "both://a.org"},
             {"r.entrypoints=web", "http://a.org"},
             {"r.entrypoints=websecure", "https://a.org"},
             {"r.entrypoints=vpn", "!'vpn' may be a private entry point"},
             {"r.entrypoints=in", "http://a.org", {traefik_with(usual)}},
             {"r.entrypoints=in,out", "both://a.org", {traefik_with(usual)}},
             {"r.entrypoints=in,out",
              "https://a.org",
              {traefik_with(usual + "entrypoints.in.http.redirections.entrypoint.to=out")}},
             {"r.entrypoints=in",
              "!only entry points that redirect",
              {traefik_with(usual + "entrypoints.in.http.redirections.entrypoint.to=out")}},
             {"r.entrypoints=out", "!private entry point", {local}},
             {"r.entrypoints=out",
              "!private entry point",
              {traefik_with("entrypoints.out.address=10.0.0.1:443")}},
             {"r.entrypoints=out",
              "https://a.org allow=10.0.0.0/8",
              {traefik_with(usual + "entrypoints.out.http.middlewares=lan@file",
                            "http.middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8")}},
             {"r.entrypoints=out",
              "!client certificates",
              {traefik_with(usual + "entrypoints.out.http.tls.options=mtls@file")}},
             {"r.entrypoints=out",
              "!client certificates",
              {traefik_with(usual, "tls.options.default.clientauth.cafiles=ca.pem")}},
             {"", "!exposedByDefault", {traefik_with("providers.docker.exposedbydefault=false")}},
             {"",
              "!constraints",
              {traefik_with("providers.docker.constraints=Label(`traefik.zone`,`dmz`)")}},
             {"traefik.zone=dmz",
              "both://a.org",
              {traefik_with("providers.docker.constraints=Label(`traefik.zone`,`dmz`)")}}});
}

TEST(TraefikSites, services) {
    expect_traefik("r.tls=true",
                   {{"s.server.port=3000", "https://a.org port=3000"},
                    {"s.server.port=3000; r.service=s@docker", "https://a.org port=3000"},
                    {"s.server.scheme=https", "https://a.org protocol=https"},
                    {"s.server.scheme=h2c", "https://a.org protocol=grpc"},
                    {"s.sticky.cookie.name=id", "https://a.org sticky-cookie=id"},
                    {"s.sticky.cookie=false", "https://a.org"},
                    {"s.healthcheck.path=/up", "https://a.org health-check={path:/up}"},
                    {"s.passhostheader=true", "https://a.org"},
                    {"s.passhostheader=false", "!passhostheader cannot be honoured"},
                    {"s.serverstransport=t@file",
                     "https://a.org",
                     {traefik_with("", "http.serverstransports.t.insecureskipverify=true")}},
                    {"s.serverstransport=t@file", "!serverstransport"},
                    {"r.service=api@internal", "!must name a service"},
                    {"s.server.port=1; traefik.http.services.t.loadbalancer.server.port=2",
                     "!must name a service"}});
}

TEST(TraefikSites, guards) {
    expect_traefik(
        "r.tls=true; r.middlewares=x",
        {{"m.x.basicAuth.users=a:1,b:2; m.x.basicauth.realm=R", "https://a.org users=a:1,b:2"},
         {"m.x.basicauth.users=a:1; m.x.basicauth.removeheader=true",
          "https://a.org users=a:1 request-headers={authorization:null}"},
         {"m.x.basicauth.users=", "!has no user"},
         {"m.x.basicauth.usersfile=/users", "!copy /users to"},
         {"m.x.digestauth.users=a:r:1", "!digestauth.users"},
         {"m.x.ipallowlist.sourcerange=10.0.0.0/8, ::1", "https://a.org allow=10.0.0.0/8,::1"},
         {"m.x.ipwhitelist.sourcerange=::1", "https://a.org allow=::1"},
         {"m.x.ipallowlist.sourcerange=", "!sourcerange"},
         {"m.x.ipallowlist.sourcerange=::1; m.x.ipallowlist.ipstrategy.depth=1", "!ipstrategy"},
         {"m.x.forwardauth.address=http://sso:9091/v?a=b; "
          "m.x.forwardauth.authresponseheaders=User,Mail; m.x.forwardauth.trustforwardheader=true",
          "https://a.org auth=sso:9091/v?a=b copies=User,Mail"},
         {"m.x.forwardauth.address=http://sso", "https://a.org auth=sso:80/"},
         {"m.x.forwardauth.authresponseheaders=User", "!authresponseheaders"},
         {"m.x.plugin.geoblock.countries=CH", "!plugin.geoblock"},
         {"", "!'x' is in no label"}});
}

TEST(TraefikSites, other_middlewares) {
    expect_traefik(
        "r.tls=true; r.middlewares=x",
        {{"m.x.compress=true", "https://a.org"},
         {"m.x.retry.attempts=3", "https://a.org"},
         {"m.x.contenttype=true", "https://a.org"},
         {"m.x.buffering.maxrequestbodybytes=2000", "https://a.org body-limit=2000"},
         {"m.x.ratelimit.average=5", "https://a.org rate-limit={rate:5/s}"},
         {"m.x.ratelimit.average=5; m.x.ratelimit.period=1m",
          "https://a.org rate-limit={rate:5/m}"},
         {"m.x.ratelimit.average=5; m.x.ratelimit.period=1h", "!ratelimit.average"},
         {"m.x.stripprefix.prefixes=/api", "https://a.org | https://a.org/api strip"},
         {"m.x.stripprefix.prefixes=/api; r.rule=Host(`a.org`) && PathPrefix(`/api`)",
          "https://a.org/api strip"},
         {"m.x.stripprefixregex.regex=^/api; r.rule=Host(`a.org`) && PathPrefix(`/api`)",
          "https://a.org/api strip"},
         {"m.x.stripprefix.prefixes=/api; r.rule=Host(`a.org`) && PathPrefix(`/api/v1`)",
          "!only a part"},
         {"m.x.redirectscheme.scheme=https; r.tls=false", "https://a.org"},
         {"m.x.redirectscheme.scheme=https; m.x.redirectscheme.port=8443", "!redirectscheme.port"},
         {"m.x.redirectregex.regex=^https://a.org/(.*); "
          "m.x.redirectregex.replacement=https://b.org/$1",
          "https://a.org redirect=https://b.org"},
         {"m.x.redirectregex.regex=^https://a.org/$; "
          "m.x.redirectregex.replacement=https://a.org/ui; m.x.redirectregex.permanent=true",
          "https://a.org 301=/>/ui"},
         {"m.x.addprefix.prefix=/public", "!addprefix"},
         {"m.x.replacepath.path=/x", "!replacepath"},
         {"m.x.replacepathregex.regex=^/a; m.x.replacepathregex.replacement=/b",
          "!replacepathregex"},
         {"m.x.inflightreq.amount=1", "!inflightreq"},
         {"m.x.errors.status=500", "!errors.status"},
         {"m.x.circuitbreaker.expression=x", "!circuitbreaker"},
         {"m.x.passtlsclientcert.pem=true", "!passtlsclientcert"}});
}

TEST(TraefikSites, chains_and_definitions) {
    const std::string lan = "m.lan.ipallowlist.sourcerange=10.0.0.0/8;";
    expect_traefik(
        "r.tls=true; r.middlewares=x",
        {{lan + "m.x.chain.middlewares=lan,pw; m.pw.basicauth.users=a:1",
          "https://a.org allow=10.0.0.0/8 users=a:1"},
         {lan + "m.x.chain.middlewares=lan,y; m.y.ipallowlist.sourcerange=10.1.0.0/16,::1",
          "https://a.org allow=10.1.0.0/16"},
         {"r.middlewares=x,y; m.x.basicauth.users=a:1; m.y.basicauth.users=b:2",
          "!y.basicauth.users"},
         {"m.x.chain.middlewares=x", "!in a loop"},
         {"r.middlewares=lan@docker", "https://a.org allow=10.0.0.0/8", {labelled(lan)}},
         {"r.middlewares=lan",
          "!differently",
          {labelled(lan), labelled("m.lan.ipallowlist.sourcerange=::1")}},
         {lan + "r.middlewares=x@file",
          "https://a.org allow=::1",
          {traefik_with("",
                        "http.middlewares.x.chain.middlewares=lan; "
                        "http.middlewares.lan.ipallowlist.sourcerange=::1")}}});
}

TEST(TraefikSites, headers) {
    expect_traefik(
        "r.tls=true; r.middlewares=x",
        {{"m.x.headers.customResponseHeaders.X-A=1", "https://a.org response-headers={x-a:1}"},
         {"m.x.headers.customResponseHeaders.X-A=", "https://a.org response-headers={x-a:null}"},
         {"m.x.headers.customResponseHeaders.Server=", "https://a.org omitted=server"},
         {"m.x.headers.customRequestHeaders.Remote-User=",
          "https://a.org request-headers={remote-user:null}"},
         {"m.x.headers.customRequestHeaders.Host=b.org", "https://a.org host-header=b.org"},
         {"m.x.headers.customRequestHeaders.X-Forwarded-Proto=https", "https://a.org"},
         {"m.x.headers.frameDeny=true", "https://a.org response-headers={x-frame-options:DENY}"},
         {"m.x.headers.frameDeny=true; m.x.headers.customFrameOptionsValue=SAMEORIGIN",
          "https://a.org response-headers={x-frame-options:SAMEORIGIN}"},
         {"m.x.headers.stsSeconds=60; m.x.headers.stsPreload=true",
          "https://a.org response-headers={strict-transport-security:max-age=60; preload}"},
         {"m.x.headers.accessControlAllowOriginList=https://b.org,https://c.org",
          "https://a.org cors-origins=[https://b.org,https://c.org]"},
         {"m.x.headers.allowedHosts=a.org", "!allowedhosts"}});
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
