// The living balancers of the cluster, and whether each answers calls (calls.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "service/application/metadata.h"
#include "service/queries/message_fields.h"
#include "swim/types.h"

namespace scrimp::service {

/// Whether the member is a balancer that answers questions; the original Scrimp LB does not.
/// Nothing if it is not a balancer, or has left.
[[nodiscard]] inline std::optional<bool> answering_balancer(const swim::MemberEvent& event) {
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) {
        return std::nullopt;
    }
    const swim::Profile& profile = *event.member.profile;
    const auto announced = decode_metadata(profile.metadata);
    if (!announced || announced->role != Role::LoadBalancer) return std::nullopt;
    // Messages cannot carry a name that is not plain, so such a balancer is not asked.
    return announced->acknowledges && is_plain_name(profile.name);
}

class BalancerList {
  public:
    /// `self`: the name of this node if it is a balancer, else empty.
    explicit BalancerList(const std::string& self) : self_(self) {
        if (is_one()) all_[self] = true;
    }

    /// Returns whether a balancer that answers calls has joined or recovered.
    bool handle_event(const swim::MemberEvent& event) {
        const swim::Profile& profile = *event.member.profile;
        const bool is_new = all_.erase(profile.name) == 0;
        if (!answering_balancer(event)) return false;
        const bool answers = decode_metadata(profile.metadata)->answers_calls;
        all_[profile.name] = answers && is_plain_name(profile.name);
        return all_[profile.name] && (is_new || event.change == swim::Change::Recovered);
    }

    /// This node included.
    [[nodiscard]] const std::map<std::string, bool>& all() const { return all_; }
    [[nodiscard]] bool answers(const std::string& name) const {
        const auto found = all_.find(name);
        return found != all_.end() && found->second;
    }
    /// Returns the balancers that answer calls, beginning with this node.
    [[nodiscard]] std::vector<std::string> answering() const {
        std::vector<std::string> names;
        for (const auto& [name, answers_calls] : all_) {
            if (answers_calls) names.insert(name == self_ ? names.begin() : names.end(), name);
        }
        return names;
    }
    /// Whether this node is a balancer.
    [[nodiscard]] bool is_one() const { return !self_.empty(); }

  private:
    std::map<std::string, bool> all_;
    std::string self_;
};

}  // namespace scrimp::service
