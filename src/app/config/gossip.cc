#include "app/config/sections.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "app/config/keyring_file.h"
#include "app/config/rows.h"
#include "problems/node_kinds.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

/// The length is one byte on the wire.
constexpr std::size_t label_bytes_max = 255;
/// Each packet is checked against all of them.
constexpr std::size_t networks_max = 100;

constexpr std::array<std::string_view, 4> profile_names = {"lan", "wan", "local", "original"};
constexpr std::array profile_makers = {swim::lan_profile, swim::wan_profile, swim::local_profile,
                                       swim::original_profile};

void read_profile(const Setting& key, NodeReading& to) {
    const auto index = key.choice(profile_names);
    if (!index) return;
    to.config.gossip = profile_makers.at(*index)();
    to.is_original_profile = profile_makers.at(*index) == swim::original_profile;
}

/// [min, max, current], one byte each: the delegate protocol versions of memberlist.
void read_delegate_versions(Fields& fields, swim::Config& gossip) {
    constexpr std::string_view key = "delegate-versions";
    Json* list = fields.list(key);
    if (list == nullptr) return;
    for (Json& entry : *list) entry = canonical::number(entry).value_or(entry);
    const bool bytes = std::ranges::all_of(*list, [](const Json& entry) {
        return entry.is_number_unsigned() && entry.get<std::uint64_t>() <= 255;
    });
    if (!bytes || list->size() != 3) {
        fields.refuse(key, "must be three numbers from 0 to 255: min, max, current");
        return;
    }
    gossip.delegate_min = (*list)[0].get<std::uint8_t>();
    gossip.delegate_max = (*list)[1].get<std::uint8_t>();
    gossip.delegate_current = (*list)[2].get<std::uint8_t>();
    if (gossip.delegate_min > gossip.delegate_current ||
        gossip.delegate_current > gossip.delegate_max) {
        fields.refuse(key, "the third, current, must lie between the first two, min and max");
    }
}

/// Reads one member of swim::Config.
template <auto member>
void read_timer(const Setting& key, NodeReading& to) {
    key.into(to.config.gossip.*member);
}

void read_probe_timeout(const Setting& key, NodeReading& to) {
    swim::Config& gossip = to.config.gossip;
    key.into(gossip.probe_timeout);
    if (gossip.probe_timeout > gossip.probe_interval) {
        key.refuse(
            "must not be longer than probe-interval: indirect probes follow it within the same "
            "interval");
    }
}

void read_reconnect_interval(const Setting& key, NodeReading& to) {
    Duration& interval = to.config.gossip.reconnect_interval;
    key.into(interval);
    if (interval > Duration::zero() && interval < seconds{1}) {
        key.refuse("must be 1s or longer, or 0s for never: each exchange opens a connection");
    }
}

void read_label(Fields& fields, Config& config) {
    const std::string label = fields.text("label").value_or("");
    if (label.size() > label_bytes_max) {
        fields.refuse("label", "has " + std::to_string(label.size()) + " bytes, the maximum is " +
                                   std::to_string(label_bytes_max));
        return;
    }
    config.gossip.envelope.label = label;
}

void read_networks(Fields& fields, Config& config) {
    constexpr std::string_view key = "allowed-cidrs";
    const auto given = fields.networks(key, networks_max);
    if (!given) return;
    const std::vector<Network>& networks = config.gossip.allowed_networks = *given;
    if (config.advertise && !is_allowed(*config.advertise, networks)) {
        fields.refuse(key, "none of these networks contains this node's advertise-address " +
                               config.advertise->ip_text() +
                               "; other nodes with this list would reject this node");
    }
}

void read_keys(Fields& fields, const Environment& environment, Config& config) {
    wire::Envelope& envelope = config.gossip.envelope;
    config.keyring_file = fields.text("keyring-file").value_or("");
    const auto verify_incoming = fields.flag("verify-incoming");
    const auto verify_outgoing = fields.flag("verify-outgoing");
    envelope.verify_incoming = verify_incoming.value_or(true);
    envelope.verify_outgoing = verify_outgoing.value_or(true);
    if (config.keyring_file.empty()) {
        if (verify_incoming || verify_outgoing) {
            config.warnings.emplace_back(
                "gossip-config: verify-incoming and verify-outgoing do nothing without a "
                "keyring-file");
        }
        return;
    }
    auto keys = environment.read_keyring(config.keyring_file);
    if (!keys) return fields.refuse("keyring-file", keys.error().message);
    envelope.keys = *std::move(keys);
    if (envelope.verify_incoming && !envelope.verify_outgoing) {
        fields.refuse("verify-outgoing",
                      "while it is false, verify-incoming must be false as well: otherwise nodes "
                      "would reject each other's unencrypted gossip");
    }
}

void warn_of_old_peers(Config& config, bool original) {
    const swim::Config& gossip = config.gossip;
    if (gossip.envelope.label.empty() || (!original && gossip.delegate_max == 0)) return;
    config.warnings.emplace_back(
        "gossip-config: label: memberlist before 0.3.0 does not support labels, so Serf 0.9.4 and "
        "the original Scrimp LB cannot form a cluster with this node");
}

/// Below its minimum a timer floods the network, or suspects members that are slow for a moment. A
/// value above the maximum is probably a wrong unit. memberlist's own profiles are well within the
/// bounds.
constexpr auto gossip_config_table = std::to_array<NodeRow>({
    {"probe-interval", takes::duration(milliseconds{100}, minutes{1}),
     in_words("`1s`; `wan`: `5s`"), Shown::All, Needs::Restart, "time between probes",
     read_timer<&swim::Config::probe_interval>},
    {"probe-timeout", takes::duration(milliseconds{10}, minutes{1}),
     in_words("`500ms`; `wan`: `3s`; `local`: `200ms`"), Shown::All, Needs::Restart,
     "how long to wait for a response before asking other nodes to probe; at most `probe-interval`",
     read_probe_timeout},
    {"push-pull-interval", takes::duration(seconds{1}, hours{1}),
     in_words("`45s`; `wan`: `60s`; `local`: `15s`; `original`: `30s`"), Shown::All, Needs::Restart,
     "time between full state exchanges with another node",
     read_timer<&swim::Config::push_pull_interval>},
    {"gossip-interval", takes::duration(milliseconds{10}, seconds{10}),
     in_words("`200ms`; `wan`: `500ms`; `local`: `100ms`"), Shown::All, Needs::Restart,
     "time between rounds of gossip", read_timer<&swim::Config::gossip_interval>},
    {"gossip-to-the-dead-time", takes::duration(seconds{1}, hours{24}),
     in_words("`30s`; `wan`: `60s`; `local`: `15s`"), Shown::All, Needs::Restart,
     "how long dead nodes are remembered and still receive gossip",
     read_timer<&swim::Config::gossip_to_the_dead>},
    {"tcp-timeout", takes::duration(milliseconds{100}, minutes{5}),
     in_words("`10s`; `wan`: `30s`; `local`: `1s`; `original`: `5s`"), Shown::All, Needs::Restart,
     "timeout of one TCP exchange", read_timer<&swim::Config::stream_timeout>},
    // A node that stops waits for 15 s in total.
    {"leave-timeout", takes::duration(Duration::zero(), seconds{10}), in_words("`5s`"), Shown::All,
     Needs::Restart, "timeout for announcing that the node leaves",
     read_timer<&swim::Config::leave_timeout>},
    {"dead-node-reclaim-time", takes::duration(Duration::zero(), hours{24}), in_words("`0s`"),
     Shown::All, Needs::Restart, "how long a dead node's name is reserved for its address",
     read_timer<&swim::Config::dead_address_hold>},
    {"reconnect-interval", takes::duration(Duration::zero(), hours{1}), in_words("`10s`"),
     Shown::All, Needs::Restart,
     "time between attempts to reach a lost node, at least `1s`; `0s`: none",
     read_reconnect_interval},
    {"indirect-checks", takes::number(0, 16), in_words("`3`; `local`: `1`"), Shown::All,
     Needs::Restart, "the number of other nodes that probe after `probe-timeout`",
     read_timer<&swim::Config::indirect_probes>},
    {"retransmit-mult", takes::number(1, 16), in_words("`3`; `local`: `2`; `original`: `2`"),
     Shown::All, Needs::Restart, "how often an update is sent, per digit of the node count",
     read_timer<&swim::Config::retransmit_mult>},
    {"suspicion-mult", takes::number(1, 32), in_words("`2`"), Shown::All, Needs::Restart,
     "the minimum suspicion time, in multiples of `probe-interval` × log₁₀ of the node count (at "
     "least 1)",
     read_timer<&swim::Config::suspicion_mult>},
    {"suspicion-max-timeout-mult", takes::number(1, 64), in_words("`3`"), Shown::All,
     Needs::Restart, "the maximum suspicion time, as a multiple of the minimum",
     read_timer<&swim::Config::suspicion_max_timeout_mult>},
    {"confirmations", takes::number(0, 16), in_words("`2`; `original`: `0`"), Shown::All,
     Needs::Restart, "the number of confirmations that reduce a suspicion to its minimum time",
     read_timer<&swim::Config::confirmations>},
    {"gossip-nodes", takes::number(1, 16), in_words("`3`; `wan`: `4`"), Shown::All, Needs::Restart,
     "the number of nodes that each gossip round reaches", read_timer<&swim::Config::gossip_nodes>},
    {"awareness-max-multiplier", takes::number(1, 32), in_words("`8`"), Shown::All, Needs::Restart,
     "the largest factor by which an overloaded node slows its probes",
     read_timer<&swim::Config::awareness_max>},
    {"label", takes::text, no_default, Shown::All, Needs::Restart,
     "the cluster's name, up to 255 bytes and not secret. Clusters with different labels never "
     "merge",
     [](const Setting& key, auto& to) { read_label(key.fields, to.config); }},
    {"allowed-cidrs", takes::list(takes::network, networks_max),
     in_words("all, except on a [balancer that accepts plaintext](security.md#without-a-key)"),
     Shown::All, Needs::Restart,
     "reject nodes, packets and connections from outside these networks",
     [](const Setting& key, auto& to) { read_networks(key.fields, to.config); }},
    {"keyring-file", takes::path, no_default, Shown::All, Needs::Reload,
     "the keys that [encrypt gossip](security.md#encryption)",
     [](const Setting& key, auto& to) { read_keys(key.fields, to.environment, to.config); }},
    {"verify-incoming", takes::flag, "true", Shown::All, Needs::Reload,
     "reject unencrypted gossip if a key is set"},
    {"verify-outgoing", takes::flag, "true", Shown::All, Needs::Reload,
     "encrypt outgoing gossip; `false` requires that `verify-incoming` is also `false`"},
});

void read_gossip_config(const Setting& key, NodeReading& to) {
    if (Json* const object = key.fields.object(key.spec.name)) {
        read_object(gossip_config_table, *object, key, to);
        warn_of_old_peers(to.config, to.is_original_profile);
    }
    // Without a key, anybody who reaches the gossip port of a balancer could announce applications.
    if (to.config.load_balancer) to.config.gossip.plaintext_networks = private_networks();
}

constexpr ValueType versions_type{
    .label = "three numbers", .schema = R"({"type": "array", "minItems": 3, "maxItems": 3, "items":
        {"type": ["integer", "string"], "pattern": "^\\s*[0-9]+\\s*$", "minimum": 0, "maximum": 255}})"};

constexpr auto gossip_table = std::to_array<NodeRow>({
    {"gossip-profile", takes::word(profile_names), R"("lan")", Shown::All, Needs::Restart,
     "the gossip timers for one data centre, several data centres, one machine, or the [Go "
     "program](migration.md)",
     read_profile},
    {"compression", takes::flag, "true", Shown::All, Needs::Restart, "compress outgoing gossip",
     [](const Setting& key, auto& to) {
         to.config.gossip.envelope.compress = key.fields.flag(key.spec.name).value_or(true);
     }},
    {"delegate-versions", versions_type, "[0, 0, 0]", Shown::All, Needs::Restart,
     "the minimum, maximum and current version of memberlist's delegate protocol. All nodes must "
     "agree; Serf needs `[2, 5, 5]`",
     [](const Setting& key, auto& to) { read_delegate_versions(key.fields, to.config.gossip); }},
    {"gossip-config", takes::object([] { return specs_of(gossip_config_table); }), "{}", Shown::All,
     Needs::Restart, "[gossip settings](configuration.md#gossip-gossip-config)",
     read_gossip_config},
});

}  // namespace

std::span<const NodeRow> gossip_rows() {
    return gossip_table;
}

std::string sealing_text(const wire::Envelope& envelope) {
    if (envelope.keys.empty()) return "not encrypted";
    return std::string(envelope.verify_outgoing ? "encrypted" : "not encrypted yet") +
           (envelope.verify_incoming ? "" : ", unencrypted gossip is accepted") + ", " +
           counted(envelope.keys.size(), "key") + ": " + keys_text(envelope.keys);
}

Problem plaintext_problem(const swim::Config& gossip) {
    if (!gossip.allowed_networks.empty() || !wire::accepts_plaintext(gossip.envelope)) return {};
    const std::string encrypt = gossip.envelope.keys.empty()
                                    ? "Create a key with `scrimplb keygen` and set "
                                      "`gossip-config.keyring-file` on all nodes"
                                    : "Remove `verify-incoming` once all nodes have the key";
    return {&problems::gossip_unencrypted, "",
            gossip.plaintext_networks.empty()
                ? "Gossip is not encrypted. Nodes in other public networks are still allowed, but "
                  "the next version will reject them."
                : "Gossip is not encrypted, so nodes in other public networks are rejected.",
            encrypt + ", or list the nodes' networks in `gossip-config.allowed-cidrs`."};
}

}  // namespace scrimp::app
