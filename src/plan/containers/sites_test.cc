#include "plan/containers/sites.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

/// The keys in alphabetical order.
std::string describe_keys(const ContainerSite& site) {
    std::set<std::string> words;
    for (const auto& each : site.keys.items()) {
        std::string word = each.key();
        word.append("=").append(each.value().dump());
        std::erase(word, '"');
        words.insert(word);
    }
    if (!site.port.number.empty()) words.insert("port=" + site.port.number);
    if (!site.login_port.empty()) words.insert("login-port=" + site.login_port);
    return joined(words, " ");
}

TEST(ContainerLabels, describe_sites) {
    expect_rows(sites_of, describe_keys, "",
                {{"", ""},
                 {"scrimplb.domain=a.org; scrimplb.port=81", "domains=a.org port=81"},
                 {"scrimplb.domains=a.org; scrimplb.enable=false", ""},
                 {"scrimplb.domains=a.org; scrimplb.basic-auth=a:1,b:2",
                  "basic-auth=[a:1,b:2] domains=a.org"},
                 {"scrimplb.domains=a.org; scrimplb.response-headers.via=",
                  "domains=a.org response-headers={via:null}"},
                 {"scrimplb.domains=a.org; scrimplb.health-check={", "!scrimplb.health-check"},
                 {"scrimplb.allow=::1; scrimplb.x.domains=a.org; scrimplb.y.domains=b.org; "
                  "scrimplb.y.port=81",
                  "allow=::1 domains=a.org | allow=::1 domains=b.org port=81"},
                 {"scrimplb.allow=::1", "!scrimplb.domains is missing"}});
}

TEST(ContainerLabels, are_rejected_if_the_prefix_of_a_guard_is_mistyped) {
    const std::string allow = "!did you mean the label scrimplb.allow?";
    expect_rows(sites_of, describe_keys, "scrimplb.domains=a.org",
                {{"scrimlb.allow=::1", allow},
                 {"scrimp.allow=::1", allow},
                 {"scrimp-lb.allow=::1", allow},
                 {"scrimp.lb.allow=::1", allow},
                 {"scrimplb_allow=::1", allow},
                 {"scrimplballow=::1", allow},
                 {"com.scrimplb.allow=::1", allow},
                 {"Scrimplb.allow=::1", "!the environment variable scrimplb.allow"},
                 {"scirmplb.basic_auth=a:1", "!scrimplb.basic-auth?"},
                 {"scrimlb.forward-auth.application=sso", "!scrimplb.forward-auth.application?"},
                 {"scrimlb.admin.deny=::1", "!scrimplb.admin.deny?"},
                 {"scrimlb.enable=false", "!scrimplb.enable?"},
                 {"treafik.http.routers.r.middlewares=a", "!traefik.http.routers.r.middlewares?"},
                 {"scrimlb.hsts=off; scripts.allow=1; ofelia.enable=true", "domains=a.org"}});
    expect_rows(sites_of, describe_keys, "", {{"scrimlb.allow=::1", ""}});
}

TEST(ContainerLabels, give_a_tcp_site_the_guards_but_no_other_http_options) {
    expect_rows(
        sites_of, describe_keys, "",
        {{"scrimplb.domains=a.org; scrimplb.body-limit=1g; scrimplb.request-headers.x=1; "
          "scrimplb.ssh.domains=a.org; scrimplb.ssh.protocol=TCP",
          "body-limit=1g domains=a.org request-headers={x:1} | domains=a.org protocol=TCP"},
         {"scrimplb.domains=a.org; scrimplb.basic-auth=a:1; scrimplb.ssh.domains=a.org; "
          "scrimplb.ssh.protocol=tcp; scrimplb.ssh.hsts=no",
          "basic-auth=[a:1] domains=a.org | basic-auth=[a:1] domains=a.org hsts=no protocol=tcp"},
         {"scrimplb.domains=a.org; scrimplb.protocol=tcp; scrimplb.paths=/x; "
          "scrimplb.health-check=/up; scrimplb.web.domains=a.org; scrimplb.web.protocol=http",
          "domains=a.org paths=/x protocol=tcp | domains=a.org health-check=/up protocol=http"},
         {"scrimplb.domains=a.org; scrimplb.protocol=tcp; scrimplb.body-limit=1g",
          "body-limit=1g domains=a.org protocol=tcp"}});
}

TEST(ContainerLabels, replace_translated_values) {
    const std::string lan = "r.middlewares=x; m.x.ipallowlist.sourcerange=10.0.0.0/8;";
    const std::string sso = "r.middlewares=x; m.x.forwardauth.address=http://sso:9091/v;";
    expect_rows(
        sites_of, describe_keys, "r.rule=Host(`a.org`); r.tls=true",
        {{lan, "allow=[10.0.0.0/8] domains=[a.org]"},
         {lan + "scrimplb.allow=::1", "allow=::1 domains=[a.org]"},
         {"s.server.port=80; scrimplb.port=81", "domains=[a.org] port=81"},
         {"r.tls=false; r.entrypoints=web", "domains=[a.org] listen-port=80"},
         {sso + "scrimplb.forward-auth.path=/w",
          "domains=[a.org] forward-auth={application:sso,path:/w} login-port=9091"},
         {sso + "scrimplb.forward-auth=login", "domains=[a.org] forward-auth=login"},
         {"r.unheard=1; scrimplb.domains=b.org", "domains=b.org"},
         {"VIRTUAL_HOST=pi.hole", "domains=[a.org]"},
         {"caddy=a.org; caddy.reverse_proxy={{upstreams}}", "!labels for two proxies"},
         {"traefik.enable=false; VIRTUAL_HOST=pi.hole", "!does not read", {traefik_with("")}}});
}

TEST(ContainerLabels, select_the_port) {
    const auto port = [](const char* labels, const std::set<std::uint16_t>& exposed) {
        Container container = labelled(labels);
        container.exposed = exposed;
        return inner_port(sites_of(container, {&container, 1}).value().at(0), container)
            .value_or("none");
    };
    EXPECT_EQ(port("r.rule=Host(`a.org`)", {22, 3000}), "22/tcp");
    EXPECT_EQ(port("VIRTUAL_HOST=a.org", {22, 3000}), "80/tcp");
    EXPECT_EQ(port("VIRTUAL_HOST=a.org", {3000}), "3000/tcp");
    EXPECT_EQ(port("scrimplb.domains=a.org", {22, 3000}), "none");
    EXPECT_EQ(port("scrimplb.domains=a.org; scrimplb.port=53; scrimplb.protocol=udp", {}),
              "53/udp");
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
