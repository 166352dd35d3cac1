// What `setup` makes of its arguments. tests/e2e/setup_test.py runs it.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "app/cluster/grant.h"
#include "app/config/keys.h"
#include "app/engines/common/firewall.h"
#include "app/setup/seed_url.h"
#include "service/admission/invitation_exchange.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

bool has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

std::string outcome_of(const Result<Json>& json) {
    return json ? json_text(*json) : json.error().message;
}

Result<Config> parsed_main_file(std::string_view text) {
    Environment environment;
    environment.host_name = "lb1";
    environment.read_directory = [](const std::string&) { return std::vector<TextFile>(); };
    environment.read_keyring = [](const std::string&) {
        return parse_key("MDEyMzQ1Njc4OWFiY2RlZg==");
    };
    return parse_config(text, "scrimp.json", environment);
}

TEST(PackagedLayout, brings_the_paths_of_the_named_proxy_and_yields_to_the_file) {
    const auto config = parsed_main_file(R"({"layout": " Packaged", "lb": "yes", "state-dir": "/s",
        "bind-address": "10.0.0.5", "load-balancer-config": {"generator": "HAProxy"}})");
    ASSERT_TRUE(config) << config.error().message;
    EXPECT_EQ(config->state_dir, "/s");
    EXPECT_EQ(config->keyring_file, "/etc/scrimplb/keyring.json");
    EXPECT_EQ(config->load_balancer_config.generator_target,
              "/var/lib/scrimplb-haproxy/scrimplb.cfg");
    EXPECT_TRUE(config->warnings.empty());
}

TEST(PackagedLayout, changes_nothing_for_a_file_without_it) {
    const auto config = parsed_main_file(
        R"({"lb": true, "bind-address": "10.0.0.5", "load-balancer-config": {"generator": "nginx"}})");
    ASSERT_TRUE(config);
    EXPECT_EQ(config->load_balancer_config.generator_target, "");
    EXPECT_EQ(config->keyring_file, "");
    EXPECT_FALSE(config->has_applications);
    EXPECT_PRED2(has, parsed_main_file(R"({"layout": "debian"})").error().message, "packaged");
    EXPECT_PRED2(has,
                 parsed_main_file(R"({"layout": "packaged", "gossip-config": 1})").error().message,
                 "gossip-config: must be an object");
}

TEST(SeedUrls, name_a_provider) {
    const std::map<std::string, std::string> expected{
        {"S3://seeds/prod?region=eu-west-1",
         R"(s3 {"bucket":"seeds","key":"prod","region":"eu-west-1"})"},
        {"https://a.example/s?x=1", R"(http {"publish":true,"url":"https://a.example/s?x=1"})"},
        {"etcd+https://e1:2379", R"(etcd {"endpoints":["https://e1:2379"]})"},
        {"/srv/seeds.json", R"(file {"path":"/srv/seeds.json"})"},
        {"seeds.example:7946", R"(dns {"name":"seeds.example","port":"7946"})"},
        {"fd00::7", R"(manual {"ip":"fd00::7"})"},
        {"10.0.0.5:7946", R"(manual {"ip":"10.0.0.5","port":7946})"}};
    for (const auto& [url, provider] : expected) {
        const Json entry = provider_of_url(url, true).value_or(Json::object());
        EXPECT_EQ(
            entry.value("provider", "") + " " + json_text(entry.value("provider-config", Json())),
            provider);
    }
    EXPECT_PRED2(has, outcome_of(provider_of_url("gs://seeds", true)),
                 "not a supported seed provider");
}

TEST(Firewalls, that_drop_by_default_are_asked_for_each_port) {
    const auto doubt = [](const std::string& program, const std::string& rules) {
        return firewall_doubt(
            {{80}, {443}}, [&](const std::vector<std::string>& argv) -> Result<std::string> {
                return std::ranges::count(argv, program) > 0 ? Result<std::string>(rules)
                                                             : fail("not installed");
            });
    };
    const std::string ufw = "Status: active\nDefault: deny (incoming), allow (outgoing)\n";
    EXPECT_EQ(doubt("ufw", ufw + "8080/tcp ALLOW IN 10.80.0.0/16\n443 ALLOW IN Anywhere\n"),
              "ufw has no rule for port 80: ufw allow 80/tcp");
    EXPECT_EQ(doubt("ufw", ufw + "80,443/tcp (Nginx Full) ALLOW IN Anywhere\n"), "");
    EXPECT_EQ(doubt("ufw", "Status: inactive\n"), "");
    EXPECT_PRED2(has, doubt("firewall-cmd", "public\n  target: default\n  services: http ssh\n"),
                 "--add-port=443/tcp");
    EXPECT_PRED2(has,
                 doubt("iptables",
                       "-P INPUT ACCEPT\n-A INPUT -j REJECT --reject-with icmp-host-prohibited\n"),
                 "--dport 80 ");
    EXPECT_PRED2(has, doubt("iptables", "-P INPUT DROP\n-A ufw-before-input -i lo -j ACCEPT\n"),
                 "ufw allow 80/tcp");
    EXPECT_EQ(doubt("iptables", "-P INPUT ACCEPT\n-P FORWARD DROP\n"), "");
}

TEST(Firewalls, close_a_port_for_certain_only_without_a_wider_rule) {
    const std::string ufw = "Default: deny (incoming)\n22/tcp ALLOW IN Anywhere\n";
    const std::string nft = "type filter hook input priority 0; policy accept;\n";
    const std::vector<std::array<std::string, 3>> rows{
        {"ufw", ufw + "Anywhere ALLOW IN 198.51.100.4\n", "closed"},
        {"ufw", ufw + "443/tcp DENY IN Anywhere\n", "closed"},
        {"ufw", ufw + "443 DENY IN 198.51.100.4\n443 ALLOW IN Anywhere\n", "open"},
        {"ufw", ufw + "443 ALLOW IN 198.51.100.0/24\n443 DENY IN Anywhere\n", "open"},
        {"ufw", ufw + "Anywhere on tailscale0 ALLOW IN Anywhere\n", "private"},
        {"ufw", ufw + "Anywhere ALLOW IN 198.51.100.0/24\n", "uncertain"},
        {"ufw", ufw + "80:500/tcp ALLOW IN Anywhere\n", "uncertain"},
        {"iptables", "-A INPUT -p tcp -m tcp --dport 443 -j DROP\n", "closed"},
        {"iptables", "-A INPUT -p udp -m udp --dport 443 -j DROP\n", "open"},
        {"iptables", "-A OUTPUT -p tcp -m tcp --dport 443 -j DROP\n", "open"},
        {"iptables", "-A INPUT -p tcp --dport 443 -m connlimit --connlimit-above 9 -j DROP\n",
         "open"},
        {"nft", nft + "tcp dport { 80, 443 } counter packets 1 bytes 60 drop\n}\n", "closed"},
        {"nft", nft + "tcp dport 25 counter packets 443 bytes 60 drop\n}\ntcp dport 443 drop\n",
         "open"}};
    for (const auto& row : rows) {
        const admin::PortRules rules =
            read_firewall({{{443}}}, [&row](const auto& argv) -> Result<std::string> {
                return std::ranges::count(argv, row[0]) > 0 ? row[1] : "";
            }).ports.at(0);
        EXPECT_EQ(rules.closed.empty()   ? "open"
                  : rules.is_uncertain   ? "uncertain"
                  : rules.allows_private ? "private"
                                         : "closed",
                  row[2])
            << row[1];
    }
}

TEST(Firewalls, need_a_rule_for_the_tunnel_beside_its_own_table) {
    const auto doubt = [](const std::string& rules) {
        return interface_doubt("scrimplb0", [&](const auto& argv) -> Result<std::string> {
            if (argv.front() != "nft") return fail("not installed");
            return "table ip scrimplb { # progname nft\n\tiifname != \"scrimplb0\" accept\n}\n" +
                   rules;
        });
    };
    const std::string drops = "table inet filter {\n\ttype filter hook input policy drop;\n";
    EXPECT_EQ(doubt(""), "");
    EXPECT_PRED2(has, doubt(drops), "add 'iifname scrimplb0 accept'");
    EXPECT_NE(doubt("table ip scrimplb_mine {\n\ttype filter hook input policy drop;\n}\n"), "");
    EXPECT_EQ(doubt(drops + "\tiifname \"scrimplb0\" accept\n"), "");
}

TEST(Firewalls, of_a_backend_are_opened_for_each_balancer_alone) {
    const AskProgram ufw = [](const std::vector<std::string>&) {
        return "Default: deny (incoming)\n8080/tcp ALLOW IN 10.0.0.0/29\n22/tcp ALLOW IN "
               "Anywhere\n";
    };
    EXPECT_EQ(firewall_doubt(
                  {{.number = 8080, .from = {*parse_ip("10.0.0.5"), *parse_ip("10.0.0.8")}}}, ufw),
              "ufw has no rule for port 8080: ufw allow from 10.0.0.8 to any port 8080 proto tcp");
}

TEST(Firewalls, block_a_public_port_only_if_no_rule_might_open_it) {
    const std::string ufw = "Default: deny (incoming)\n22/tcp ALLOW IN Anywhere\n";
    const std::string iptables = "-P INPUT DROP\n-A INPUT -i lo -j ACCEPT\n";
    const std::string nft =
        "table ip filter {\n\tchain input {\n\t\ttype filter hook input "
        "priority 0; policy drop;\n\t\tct state established accept\n";
    struct Case {
        std::string program;
        std::string rules;
        bool is_blocked;
        std::string address = "203.0.113.5:8080";
    };
    const std::vector<Case> cases = {
        {"env", ufw, true},
        {"env", "Status: inactive\n", false},
        {"env", ufw + "8080/tcp ALLOW IN 198.51.100.4\n", true},
        {"env", ufw + "8080/udp ALLOW IN Anywhere\n", true},
        {"env", ufw + "8080 DENY IN Anywhere\n", true},
        {"env", ufw + "8080 ALLOW IN Anywhere\n", false},
        {"env", ufw + "8080/tcp LIMIT IN Anywhere\n", false},
        {"env", ufw + "8000:9000/tcp ALLOW IN Anywhere\n", false},
        {"env", ufw + "203.0.113.5 8080 ALLOW IN Anywhere\n", false},
        {"env", ufw + "Anywhere on eth0 ALLOW IN Anywhere\n", false},
        {"iptables", iptables, true},
        {"iptables", iptables + "-A INPUT -j ufw-before-input\n", true},
        {"iptables", iptables + "-A INPUT -p tcp --dport 22 -j f2b-sshd\n", true},
        {"iptables", iptables + "-A INPUT -j mine\n", false},
        {"iptables", iptables, false, "[2001:db8::5]:8080"},
        {"ip6tables", iptables, true, "[2001:db8::5]:8080"},
        {"nft", nft + "\t}\n}\n", true},
        {"nft", nft + "\t}\n}\n", false, "[2001:db8::5]:8080"},
        {"nft", nft + "\t\ttcp dport @open accept\n\t}\n}\n", false},
        {"nft", nft + "\t\tjump mine\n\t}\n}\n", false},
        {"firewall-cmd", "target: default\nservices: ssh grafana\n", false}};
    for (const Case& each : cases) {
        const AskProgram ask = [&each](const auto& argv) -> Result<std::string> {
            if (argv.front() != each.program) return fail("not installed");
            return each.rules;
        };
        const auto read = read_firewall({.public_ports = {{*parse_endpoint(each.address)}}}, ask);
        EXPECT_EQ(read.public_ports.at(0).is_blocked, each.is_blocked)
            << each.rules << each.address;
    }
}

TEST(Firewalls, are_not_opened_further_than_needed_by_the_advice) {
    const auto advice = [](const std::string& program, const std::string& rules) {
        return firewall_doubt({{.number = 8080, .from = {*parse_ip("10.0.0.5")}}},
                              [&](const auto& argv) -> Result<std::string> {
                                  if (argv.front() != program) return fail("not installed");
                                  return rules;
                              });
    };
    EXPECT_PRED2(has, advice("iptables", "-A INPUT -p tcp --dport 8080 -j DROP\n"),
                 "allow the other nodes before its rule");
    const std::string firewalld = advice("firewall-cmd", "target: default\n");
    EXPECT_PRED2(has, firewalld, "; firewall-cmd --add-rich-rule");
    EXPECT_FALSE(has(firewalld, "--reload"));
}

TEST(Grants, bring_shared_settings_and_no_credentials) {
    const auto config =
        parsed_main_file(R"({"layout": "packaged", "lb": true, "bind-address": "10.0.0.5",
        "node-name": "first", "gossip-profile": "wan", "gossip-config": {"label": "ours"}, "providers": [
        {"provider": "s3", "provider-config": {"bucket": "seeds", "region": "eu-west-1"}},
        {"provider": "http", "provider-config": {"url": "https://a.example/s", "headers": {"x-key": "secret"}}},
        {"provider": "exec", "provider-config": {"command": ["seeds"]}}],
        "load-balancer-config": {"admission": [{"nodes": ["b*"]}]}})");
    ASSERT_TRUE(config) << config.error().message;
    const std::string text =
        grant_text(*config, {*parse_endpoint("10.0.0.5:9999")}, *parse_ip("10.0.0.6"));
    EXPECT_FALSE(has(text, "secret"));
    const auto grant = parse_grant(text);
    ASSERT_TRUE(grant);
    EXPECT_EQ(grant->keys, config->gossip.envelope.keys);
    EXPECT_EQ(grant->guards, std::vector<std::string>{"admission"});
    EXPECT_EQ(grant->settings,
              *parse_json(R"({"gossip-profile": "wan", "gossip-config": {"label": "ours"},
        "providers": [{"provider": "s3", "provider-config": {"bucket": "seeds", "region": "eu-west-1"}},
                      {"provider": "manual", "provider-config": {"ip": "10.0.0.5"}}]})"));
}

TEST(Grants, list_as_many_used_names_as_fit_and_none_without_a_key) {
    auto config = parsed_main_file(R"({"lb": true, "bind-address": "10.0.0.5", "node-name": "a"})");
    ASSERT_TRUE(config) << config.error().message;
    const Endpoint address = *parse_endpoint("10.0.0.5:9999");
    std::vector<service::UsedName> names(5000, {std::string(255, 'n'), address, true});
    names.front() = {"home"};
    EXPECT_TRUE(parse_grant(grant_text(*config, {address}, address, {}, names))->names.empty());
    ASSERT_TRUE(config->gossip.envelope.keys.add(Bytes(32, std::byte{1})));
    const std::string text = grant_text(*config, {address}, address, {}, names);
    EXPECT_LT(text.size(), service::invitation_answer_bytes_max);
    const auto received = parse_grant(text)->names;
    EXPECT_EQ(received.at(0).name, "home");
    EXPECT_FALSE(received.at(0).is_online);
    EXPECT_EQ(received.at(1).address, address);
    EXPECT_TRUE(received.at(1).is_online);
}

TEST(Grants, bring_only_the_access_rules_of_sites) {
    const auto grant =
        parse_grant(R"({"settings": {"providers": [{"provider": "manual", "provider-config": {}}]},
        "site-guards": {"shop": {"allow": ["10.0.0.0/8"], "body-limit": "5m"}}})");
    EXPECT_EQ(grant.value().site_guards, *parse_json(R"({"shop": {"allow": ["10.0.0.0/8"]}})"));
}

TEST(Grants, make_root_write_no_command_and_no_path) {
    const auto grant =
        parse_grant(R"({"settings": {"state-dir": "/etc", "gossip-config": {"keyring-file": "/a"},
        "load-balancer-config": {"check-command": ["sh"]}, "providers": [
        {"provider": "exec", "provider-config": {"command": ["sh"]}},
        {"provider": "http", "provider-config": {"url": "https://a.example", "token-file": "/a"}},
        {"provider": "manual", "provider-config": {"ip": "10.0.0.5"}, "load-balancer-config": {"check-command": ["sh"]}}]}})");
    ASSERT_TRUE(grant);
    EXPECT_EQ(json_text(grant->settings),
              R"({"providers":[{"provider":"manual","provider-config":{"ip":"10.0.0.5"}}]})");
}

}  // namespace
}  // namespace scrimp::app
