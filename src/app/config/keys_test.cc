#include "app/config/keys.h"

#include <gtest/gtest.h>

#include <regex>
#include <tuple>

#include "app/config/config.h"

namespace scrimp::app {
namespace {

Result<Config> config_with(const Json& file) {
    return parse_config(
        file.dump(), "f",
        {.host_name = "h", .state_directory = "", .read_directory = [](const std::string&) {
             return std::vector<TextFile>();
         }});
}

auto gossip_values(const swim::Config& c) {
    return std::tie(c.envelope, c.delegate_min, c.delegate_max, c.delegate_current,
                    c.probe_interval, c.probe_timeout, c.push_pull_interval, c.gossip_interval,
                    c.gossip_to_the_dead, c.stream_timeout, c.leave_timeout, c.dead_address_hold,
                    c.reconnect_interval, c.indirect_probes, c.retransmit_mult, c.suspicion_mult,
                    c.suspicion_max_timeout_mult, c.confirmations, c.gossip_nodes, c.awareness_max);
}

/// Expects that `file` means the same without the key at `pointer`, and with `value` there.
void expect_default(Json file, const std::string& pointer, const Json& value) {
    const Json::json_pointer key(pointer);
    Json& object = file[key.parent_pointer()];
    if (object.is_null()) object = Json::object();
    object.erase(key.back());
    const auto without = config_with(file);
    file[key] = value;
    const auto with = config_with(file);
    ASSERT_TRUE(without) << without.error().message;
    ASSERT_TRUE(with) << with.error().message;
    const bool is_same = static_cast<const LiveSettings&>(*with) == *without &&
                         with->load_balancer_config == without->load_balancer_config &&
                         gossip_values(with->gossip) == gossip_values(without->gossip) &&
                         with->bind == without->bind &&
                         with->load_balancer == without->load_balancer;
    EXPECT_TRUE(is_same) << pointer << ": " << value << " is not the default";
}

void expect_defaults(const std::vector<KeySpec>& keys, const Json& file, const std::string& at) {
    for (const KeySpec& key : keys) {
        // A section has no default of its own, and a check of type http has no service.
        if (key.default_json.empty() || key.default_json == "{}" || key.name == "service") continue;
        expect_default(file, at + std::string(key.name), Json::parse(key.default_json));
    }
}

std::vector<KeySpec> members_of(const std::vector<KeySpec>& keys, std::string_view name) {
    return std::ranges::find(keys, name, &KeySpec::name)->type.members();
}

TEST(KeyRows, name_the_defaults_that_a_missing_key_has) {
    expect_defaults(node_keys(), Json::object(), "/");
    expect_defaults(members_of(node_keys(), "gossip-config"), Json::object(), "/gossip-config/");
    expect_defaults(backend_keys(), Json::object(), "/backend-config/");
    Json balancer = {{"lb", true}, {"bind-address", "127.0.0.1"}};
    balancer["load-balancer-config"]["generator"] = "nginx";
    expect_defaults(balancer_keys(), balancer, "/load-balancer-config/");
    balancer["load-balancer-config"]["generator"] = "caddy";
    expect_defaults(members_of(balancer_keys(), "automatic-https"), balancer,
                    "/load-balancer-config/automatic-https/");
    const Json backend = Json::parse(R"({"backend-config": {"applications": [
        {"name": "a", "listen-port": 1, "application-port": 2, "protocol": "http",
         "domains": ["a.test"], "health-check": {"type": "http"}}]}})");
    expect_defaults(health_check_keys(), backend, "/backend-config/applications/0/health-check/");
}

TEST(KeyRows, name_the_timers_of_each_gossip_profile) {
    int timers = 0;
    for (const KeySpec& key : members_of(node_keys(), "gossip-config")) {
        if (!key.default_help.starts_with('`')) continue;
        ++timers;
        const std::string told(key.default_help);
        for (const std::string profile : {"lan", "wan", "local", "original"}) {
            std::smatch value;
            if (!std::regex_search(told, value, std::regex("`" + profile + "`: `(\\w+)`"))) {
                ASSERT_TRUE(std::regex_search(told, value, std::regex("`(\\w+)`")));
            }
            expect_default({{"gossip-profile", profile}}, "/gossip-config/" + std::string(key.name),
                           value[1].str());
        }
    }
    EXPECT_GT(timers, 15);
}

TEST(KeyRows, are_live_where_a_reload_applies_them) {
    const Json balancer = {
        {"lb", true}, {"bind-address", "127.0.0.1"}, {"load-balancer-config", Json::object()}};
    int tried = 0;
    for (const KeySpec& key : balancer_keys()) {
        Json file = balancer;
        Json& value = file["load-balancer-config"][std::string(key.name)];
        if (key.type.kind == ValueKind::Flag) value = key.default_json != "true";
        if (key.type.kind == ValueKind::Interval) value = "7s";
        if (key.type.most > 0) value = key.type.most;
        const auto changed = config_with(file);
        if (value.is_null() || !changed) continue;
        ++tried;
        const LiveBalancerSettings& applied = changed->load_balancer_config;
        EXPECT_EQ(applied != config_with(balancer)->load_balancer_config, key.is_live) << key.name;
        EXPECT_EQ(changed->fixed["load-balancer-config"].empty(), key.is_live) << key.name;
    }
    EXPECT_GT(tried, 10);
}

TEST(KeyRows, have_one_line_of_help_each) {
    for (const auto& keys :
         {node_keys(), balancer_keys(), backend_keys(), application_keys(), health_check_keys()}) {
        for (const KeySpec& key : keys) {
            EXPECT_FALSE(key.help.empty()) << key.name;
            EXPECT_EQ(key.help.find_first_of("\n|"), std::string_view::npos) << key.name;
        }
    }
}

}  // namespace
}  // namespace scrimp::app
