// Decides which node may announce what. The balancer's operator configures rules for nodes, and
// keys for the permits that nodes present. Both must allow an announcement; without configuration
// everything is allowed.
//
// The first rule that matches a node's name and address decides alone. If there are rules and none
// matches, the node may announce nothing. A permit is verified if there are keys, and then limits
// the node to what it grants. A node without a permit is refused only if permits are required.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "service/admission/permit.h"
#include "service/application/refusal_kind.h"

namespace scrimp::service {

struct AdmissionRule {
    std::vector<std::string> nodes{};  ///< Patterns of node names; empty: every node.
    std::vector<Network> networks{};   ///< Of the nodes' addresses; empty: every address.
    Scope scope{};
    friend bool operator==(const AdmissionRule&, const AdmissionRule&) = default;
};

struct AdmissionConfig {
    std::vector<AdmissionRule> rules{};  ///< Empty: every node may announce everything.
    std::vector<PermitKey> permit_keys{};
    bool require_permit = false;
    friend bool operator==(const AdmissionConfig&, const AdmissionConfig&) = default;
};

/// What one node may announce at one moment. Must not outlive the Admission that made it.
class AdmissionDecision {
  public:
    /// Why the node may announce nothing at all; nullopt if it may announce something.
    [[nodiscard]] const std::optional<RefusalCause>& closed() const { return closed_; }
    /// Why the node may not announce this application; nullopt if it may.
    [[nodiscard]] std::optional<RefusalCause> refusal(const Application& application) const;
    /// Whether it may announce any application.
    [[nodiscard]] bool allows_all() const;
    /// When the node's permit ends, in Unix seconds; nullopt if it does not end.
    [[nodiscard]] std::optional<std::int64_t> expires() const;

  private:
    friend class Admission;
    std::optional<RefusalCause> closed_{};
    const Scope* rule_ = nullptr;
    std::shared_ptr<const Permit> permit_{};
};

class Admission {
  public:
    explicit Admission(AdmissionConfig config) : config_(std::move(config)) {}

    [[nodiscard]] const AdmissionConfig& config() const { return config_; }
    /// `name` is the unescaped node name. `permit` is the announced text, empty if there is none.
    /// The text of a reason stays the same while its cause does.
    [[nodiscard]] AdmissionDecision decide_for(const std::string& name, const Endpoint& address,
                                               const std::string& permit,
                                               std::int64_t unix_seconds) const;

  private:
    using Verified = Result<std::shared_ptr<const Permit>>;
    [[nodiscard]] const Verified& verify(const std::string& permit) const;

    AdmissionConfig config_;
    /// By the permit's text. Each rebuild of the table needs the permits, and verifying a signature
    /// costs more than all other work for a member.
    mutable std::map<std::string, Verified> verified_;
};

}  // namespace scrimp::service
