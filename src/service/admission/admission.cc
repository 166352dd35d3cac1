#include "service/admission/admission.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"

namespace scrimp::service {
namespace {

/// Enough for all members of a cluster, with several permits each. Beyond it the cache is cleared.
constexpr std::size_t verified_max = 20'000;

}  // namespace

std::optional<RefusalCause> AdmissionDecision::refusal(const Application& application) const {
    if (rule_ != nullptr) {
        if (auto more = outside_scope(*rule_, application))
            return RefusalCause(RefusalKind::Admission, *more + " by its rule");
    }
    if (permit_ != nullptr) {
        if (auto more = outside_scope(permit_->scope, application)) {
            return RefusalCause(RefusalKind::Permit, *more + " by the permit it presents");
        }
    }
    return std::nullopt;
}

bool AdmissionDecision::allows_all() const {
    return !closed_ && (rule_ == nullptr || *rule_ == Scope{}) &&
           (permit_ == nullptr || permit_->scope == Scope{});
}

std::optional<std::int64_t> AdmissionDecision::expires() const {
    return permit_ != nullptr ? permit_->expires : std::nullopt;
}

const Admission::Verified& Admission::verify(const std::string& permit) const {
    if (const auto known = verified_.find(permit); known != verified_.end()) return known->second;
    if (verified_.size() >= verified_max) verified_.clear();
    const auto made = verify_permit(permit, config_.permit_keys).map([](const Permit& good) {
        return std::make_shared<const Permit>(good);
    });
    return verified_.emplace(permit, made).first->second;
}

AdmissionDecision Admission::decide_for(const std::string& name, const Endpoint& address,
                                        const std::string& permit,
                                        std::int64_t unix_seconds) const {
    AdmissionDecision gate;
    if (!config_.rules.empty()) {
        const auto rule = std::ranges::find_if(config_.rules, [&](const AdmissionRule& candidate) {
            return matches_any(candidate.nodes, name) && is_allowed(address, candidate.networks);
        });
        if (rule == config_.rules.end()) {
            gate.closed_ = RefusalCause(RefusalKind::Admission,
                                        "no rule matches this node at " + address.ip_text());
            return gate;
        }
        gate.rule_ = &rule->scope;
    }
    if (permit.empty()) {
        if (config_.require_permit)
            gate.closed_ = RefusalCause(RefusalKind::Permit,
                                        "the node has no permit, and require-permit is set");
        return gate;
    }
    if (config_.permit_keys.empty()) return gate;
    const Verified& verified = verify(permit);
    if (!verified) {
        gate.closed_ =
            RefusalCause(RefusalKind::Permit, "the node's permit " + verified.error().message);
        return gate;
    }
    const Permit& held = **verified;
    gate.permit_ = *verified;
    if (!matches(held.node, name)) {
        gate.closed_ =
            RefusalCause(RefusalKind::Permit, "it is for nodes named " + printable(held.node));
    } else if (!is_allowed(address, held.networks)) {
        gate.closed_ = RefusalCause(RefusalKind::Permit,
                                    "it is not valid for the address " + address.ip_text());
    } else if (held.expires && *held.expires <= unix_seconds) {
        gate.closed_ = RefusalCause(RefusalKind::Permit, "it has expired");
    }
    return gate;
}

}  // namespace scrimp::service
