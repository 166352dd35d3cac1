// Allows forwarded tunnel requests when Docker uses its nftables backend (Docker 29 and later).
//
// That backend has no DOCKER-USER chain. It drops packets for unpublished ports in the table
// `ip docker-bridges`, and a rule in another table cannot undo a drop. So one rule is inserted into
// Docker's chain `filter-FORWARD`. It matches only connections that have passed the tunnel's filter
// and were forwarded. Docker recreates the table when it starts, so the check must be repeated.
//
// Source: integration/network/bridge/nftablesdoc in the repository moby/moby. All calls block.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::app {

/// The listing of Docker's table with rule handles; empty if there is no such table.
[[nodiscard]] std::string list_docker_table();

/// True if the table filters the traffic of this interface.
[[nodiscard]] bool is_docker_bridge(const std::string& listing, const std::string& interface);

/// Inserts the rule, unless `listing` already contains it.
[[nodiscard]] Result<void> add_docker_table_rule(const std::string& listing);

void remove_docker_table_rule();

}  // namespace scrimp::app
