// The tables of the main file's keys. A new key needs a row (text/key_rows.h), and a member for its
// value.
#pragma once

#include <span>
#include <vector>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "text/key_rows.h"

namespace scrimp::app {

/// What the rows of the top level and of gossip-config read into.
struct NodeReading {
    Config& config;
    const Environment& environment;
    bool is_original_profile = false;
};
using NodeRow = KeyRow<NodeReading>;
using BalancerRow = KeyRow<LoadBalancerConfig>;

// The tables that a section is joined from, each in the file of its name.

[[nodiscard]] std::span<const NodeRow> admin_socket_rows();
[[nodiscard]] std::span<const NodeRow> firewalled_ports_rows();
[[nodiscard]] std::span<const NodeRow> gossip_rows();
[[nodiscard]] std::span<const NodeRow> notify_rows();
[[nodiscard]] std::span<const NodeRow> seeds_rows();
[[nodiscard]] std::span<const NodeRow> tunnel_rows();
[[nodiscard]] std::span<const BalancerRow> tls_rows();
[[nodiscard]] std::span<const BalancerRow> rotation_rows();
[[nodiscard]] std::span<const BalancerRow> admission_rows();
[[nodiscard]] std::span<const BalancerRow> acme_rows();
[[nodiscard]] std::span<const BalancerRow> public_dns_rows();
[[nodiscard]] std::span<const BalancerRow> rollout_rows();
[[nodiscard]] std::span<const BalancerRow> floating_address_rows();

/// `notify` is a key of the top level and of load-balancer-config.
inline constexpr ValueType notify_type{.kind = ValueKind::Command, .label = "URL or command"};
void read_notify(const Setting& key, NotifyTarget& to);

template <class Row>
[[nodiscard]] std::vector<Row> joined_rows(std::initializer_list<std::span<const Row>> tables) {
    std::vector<Row> rows;
    for (const auto table : tables) rows.insert(rows.end(), table.begin(), table.end());
    return rows;
}

}  // namespace scrimp::app
