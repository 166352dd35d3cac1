// The proxy's own configuration, logs and processes. A daemon without the rights for them asks the
// root helper, which answers with this class too. Every call blocks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/reach/findings.h"
#include "app/activation/protocol.h"
#include "app/balancer/ban_store.h"
#include "app/balancer/connection_sweep.h"
#include "app/engines/common/engine.h"

namespace scrimp::app {

class ProxyFiles {
  public:
    explicit ProxyFiles(const Config& config);

    /// Whether the operator may have sites in the proxy's configuration.
    [[nodiscard]] bool has_main_file() const { return !paths_.main.empty(); }
    [[nodiscard]] Result<ForeignSites> sites() const;
    [[nodiscard]] admin::RequestList requests(const admin::RequestQuery& query) const;
    /// Whether the proxy writes log files that it does not rotate itself.
    [[nodiscard]] bool rotates_logs() const;
    [[nodiscard]] Result<void> rotate_logs() const;
    /// Whether divert_logs() can ever succeed.
    [[nodiscard]] bool diverts_logs() const;
    /// See Engine::divert_logs() and Engine::restore_logs().
    [[nodiscard]] Result<std::vector<DivertedLog>> divert_logs() const;
    [[nodiscard]] Result<void> restore_logs() const;

    /// Closes the connections to an upstream, and returns their number.
    [[nodiscard]] Result<std::size_t> disconnect(const Endpoint& upstream) const;
    /// See sweep_connections().
    [[nodiscard]] Result<SweepResult> sweep(const ConnectionSweep& sweep) const;
    /// See app::store_bans().
    [[nodiscard]] Result<StoredBans> store_bans(const std::vector<Endpoint>& addresses) const;
    /// See Engine::reclaim_memory().
    [[nodiscard]] Result<void> reclaim_memory(Reclaim which) const;

    /// See Engine::find_low_limit() and Engine::find_reached_limit().
    [[nodiscard]] std::optional<Problem> low_limit() const;
    [[nodiscard]] std::optional<Problem> reached_limit() const;

    /// See read_firewall().
    [[nodiscard]] Result<admin::FirewallRules> firewall(const admin::FirewallRules& ports) const;

    /// The helper's answer to Sites, Logs, Rotate, Restore, Limit, Disconnect, Sweep, Reclaim,
    /// Overdue, Firewall or Bans.
    [[nodiscard]] Result<std::string> answer(ActivationVerb verb, const std::string& text) const;
    /// The helper's answer to Divert. Without files, its text is the reason for the failure.
    [[nodiscard]] ActivationAnswer answer_divert() const;

  private:
    [[nodiscard]] std::vector<std::string> oversized_logs() const;
    [[nodiscard]] Result<admin::RequestList> read_requests(const admin::RequestQuery& query) const;
    [[nodiscard]] Result<std::string> ask(ActivationVerb verb, const std::string& text) const;

    const Engine* engine_;  ///< Null if no known proxy is configured.
    CheckRequest paths_;
    proxy::RenderOptions web_;
    SweptProxy swept_;
    std::string ban_target_;  ///< The absolute target. It is empty if the proxy applies no bans.
    std::string helper_;      ///< Its socket; empty: there is none.
};

}  // namespace scrimp::app
