// The proxy's own configuration and logs. A daemon without the rights for them asks the root
// helper, which answers with this class too. Every call blocks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/activation/protocol.h"
#include "app/engines/common/engine.h"

namespace scrimp::app {

class ProxyFiles {
  public:
    explicit ProxyFiles(const Config& config);

    /// Whether the operator may have sites in the proxy's configuration.
    [[nodiscard]] bool has_main_file() const { return !paths_.main.empty(); }
    [[nodiscard]] Result<std::vector<service::ForeignSite>> sites() const;
    [[nodiscard]] admin::RequestList requests(const admin::RequestQuery& query) const;
    /// Whether rotate_log() is what limits the size of `access-log`.
    [[nodiscard]] bool rotates_log() const;
    [[nodiscard]] Result<void> rotate_log() const;

    /// See Engine::find_low_limit() and Engine::find_reached_limit().
    [[nodiscard]] std::optional<Problem> low_limit() const;
    [[nodiscard]] std::optional<Problem> reached_limit() const;

    /// The helper's answer to Sites, Logs, Rotate or Limit.
    [[nodiscard]] Result<std::string> answer(ActivationVerb verb, const std::string& text) const;

  private:
    [[nodiscard]] Result<admin::RequestList> read_requests(const admin::RequestQuery& query) const;
    [[nodiscard]] Result<std::string> ask(ActivationVerb verb, const std::string& text) const;

    const Engine* engine_;  ///< Null if no known proxy is configured.
    CheckRequest paths_;
    proxy::RenderOptions web_;
    std::string helper_;  ///< Its socket; empty: there is none.
};

}  // namespace scrimp::app
