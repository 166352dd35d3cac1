// Decides which option changes a balancer accepts from a member, and which it passes on.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/routing/facts.h"
#include "service/sites/change_recorder.h"

namespace scrimp::service {

/// Adds the received changes that their senders may make. Returns true if that changes the facts.
bool accept_changes(RoutingFacts& facts, const RoutingTable& table);
/// Applies the accepted changes to the announcement of each member.
void change_announcements(RoutingFacts& facts);

/// Returns the changes on these hosts that the member may announce, or nothing if the cluster has
/// not reported the member yet.
[[nodiscard]] std::optional<std::vector<OptionChange>> changes_for(const RoutingFacts& facts,
                                                                   const std::string& member,
                                                                   const std::set<SiteKey>& hosts);
/// Returns the values that backends, running or not, have for the options of these changes.
[[nodiscard]] std::vector<FileValue> values_replaced_by(const RoutingFacts& facts,
                                                        std::span<const OptionChange> changes);

}  // namespace scrimp::service
