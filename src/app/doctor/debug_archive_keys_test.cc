// What a debug archive shows of a configuration, by the rows of the real keys.
#include <gtest/gtest.h>

#include <sstream>

#include "admin/views/redaction.h"
#include "app/config/keys.h"

namespace scrimp::app {
namespace {

using admin::redacted;

TEST(RedactedKeys, shows_what_the_rows_allow_and_nothing_else) {
    admin::Redaction redaction(all_keys());
    const Json shown = redaction.shown(Json::parse(R"({
        "port": "9999", "secret-thing": "hunter22hunter22", "password": 12345678,
        "provider": "exec",
        "provider-config": {"command": ["/bin/seeds", "--token=abcdefghij"], "config": {"k": "deepsecret"}},
        "backend-config": {"permit": "v1.permitpermit", "applications": [
            {"name": "shop", "basic-auth": ["joe:$6$salt$hashhash"],
             "request-headers": {"authorization": "Bearer tokentoken"},
             "health-check": {"path": "/healthz?key=queryquery"}}]},
        "load-balancer-config": {"applications": {"shop": {"www": "add", "basic-auth": ["a:$1$secrethash"]}},
            "check-command": ["scrimplb", "check-nginx", "--main", "/srv/nginx.conf"],
            "reload-command": ["curl", "-HX-Key:reloadreload"]}})"));
    EXPECT_EQ(shown["port"], "9999");
    EXPECT_EQ(shown["secret-thing"], redacted);
    EXPECT_EQ(shown["password"], redacted);
    EXPECT_EQ(shown["provider-config"]["command"], Json::array({"/bin/seeds", redacted}));
    const Json& shop = shown["backend-config"]["applications"][0];
    EXPECT_EQ(shop["name"], "shop");
    EXPECT_EQ(shop["health-check"]["path"], "/healthz");
    const Json& balancer = shown["load-balancer-config"];
    EXPECT_EQ(balancer["applications"]["shop"]["www"], "add");
    EXPECT_EQ(balancer["check-command"][3], "/srv/nginx.conf");
    EXPECT_EQ(balancer["reload-command"], Json::array({"curl", redacted}));
    for (const char* secret :
         {"hunter22", "12345678", "abcdefghij", "deepsecret", "permitpermit", "hashhash",
          "tokentoken", "queryquery", "secrethash", "reloadreload"}) {
        EXPECT_EQ(shown.dump().find(secret), std::string::npos) << secret;
    }
}

constexpr const char* keys_without_secrets =
    " $schema activation-socket admin-listen admin-socket admin-token-file "
    "admission advertise-address auth-check "
    "agent-grace allow allow-imdsv1 allowed-cidrs application-config-dir "
    "application-port applications automatic-https awareness-max-multiplier "
    "backend-ca-location backend-config balance bind-address body-limit bucket ca-file "
    "ca-location canary certificate-directory challenge-socket challenges "
    "check-timeout cidrs compression confirmations connect-timeout credentials-file "
    "damping dead-node-reclaim-time delegate-versions deny domains drain-timeout "
    "drain-wait expiry fall family from generator generator-stdout generator-target "
    "gossip-config gossip-interval gossip-nodes gossip-profile gossip-to-the-dead-time "
    "health-check host hsts http-port https-port indirect-checks interface interval ip "
    "jitter keyring-file label lb leave-timeout listen-port load-balancer-config "
    "log-level mode name node-name nodes notify-delay old-workers-max old-workers-wait "
    "on-all-unhealthy outlier-detection password-file path-style paths permit-file "
    "permit-public-keys "
    "port ports probe-interval probe-timeout protocol provider provider-config "
    "providers proxy-protocol publish push-jitter push-period push-pull-interval "
    "read-timeout reconnect-interval redirects region reload-burst reload-interval "
    "reload-timeout require-permit resolver resolver-config retransmit-mult rise "
    "runtime-socket scope security-headers send-timeout server service bots php php-fpm "
    "slow-start state-dir status sticky-cookie stream-target supported-listen-ports "
    "supported-protocols suspicion-max-timeout-mult suspicion-mult tcp-timeout "
    "template timeout tls-chain-location tls-key-location tls-profile to token-file "
    "type unavailable-share-max verify-backend verify-incoming verify-outgoing weight "
    "www rate-limit http3 public-https-port skip-auth-preflight traffic-metrics "
    "firewalled-ports public-dns zone zone-id names ttl key-file ";

TEST(RedactedKeys, are_shown_as_far_as_they_hold_no_secret) {
    const admin::Redaction redaction(all_keys());
    const auto expect = [&redaction](Shown shown, const char* names) {
        std::istringstream words(names);
        for (std::string name; words >> name;) EXPECT_EQ(redaction.shown_of(name), shown) << name;
    };
    expect(Shown::All, keys_without_secrets);
    expect(Shown::Host, "directory endpoint endpoints publish-url url");
    expect(Shown::Program, "check-command command reload-command");
    expect(Shown::NoQuery, "address path");
    expect(Shown::Nothing,
           "basic-auth config email error-page headers maintenance-page notify permit "
           "request-headers response-headers share username no-such-key");
}

}  // namespace
}  // namespace scrimp::app
