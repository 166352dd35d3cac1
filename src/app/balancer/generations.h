// Shows, compares and pins the generations of a balancer's configuration.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "app/balancer/generation_restorer.h"
#include "app/balancer/opening_log.h"
#include "app/balancer/proxy_driver.h"
#include "app/balancer/registry_driver.h"

namespace scrimp::app {

class Generations {
  public:
    using Pinned = GenerationRestorer::Pinned;
    using Reviewed = std::function<bool(const std::vector<std::string>& access)>;
    using Shown = std::function<void(const Result<std::string>&)>;
    /// Calls `step`, which pins or unpins, and informs those who wait for the proxy.
    using Switch = std::function<void(const std::function<void()>& step)>;

    /// The references must outlive this object.
    Generations(ConfigHistory& history, RegistryDriver& routes, ProxyDriver& proxy,
                OpeningLog& openings, Switch perform_switch);

    /// Serves the generation that was pinned before the restart.
    void begin();
    void handle_certificates() {
        restorer_.set_has_certificates(proxy_.certificates().is_complete());
    }

    /// Rolls back to the generation with this name or unique prefix, until unpin(). `pinned` is
    /// called once the pin is on disk. It gets an error if the generation does not exist, or lacks
    /// present guards without `drop_guards`. `reviewed` first receives the access changes. If it
    /// returns false, nothing is pinned, and `pinned` reports whether the rollback would begin.
    void pin(std::string_view name, bool drop_guards, Pinned pinned, Reviewed reviewed = nullptr);
    /// Ends a rollback or accepts the loss of its pin. Otherwise, it accepts lost guards or fails.
    /// `unpinned` receives a sentence that says what was done.
    void unpin(Shown unpinned);

    /// Shows the text of a generation, or that of the present table if the name is empty.
    void show(std::string_view name, const Shown& shown);
    /// Fails for a custom template, which may contain any secret.
    [[nodiscard]] Result<void> check_redactable() const;
    /// Renders the present table without passwords and tokens.
    [[nodiscard]] Result<std::string> render_without_secrets() const;

    [[nodiscard]] const ConfigHistory& history() const { return history_; }
    /// Returns the generation that the proxy serves, or an empty string during a reload.
    [[nodiscard]] std::string served() const { return proxy_.rollout().generation; }
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    [[nodiscard]] Result<std::string> render(const service::RoutingTable& table,
                                             const proxy::RenderOptions& options) const;
    void pin(const Generation& generation, const GenerationTexts& texts, bool drop_guards,
             const Pinned& pinned, const Reviewed& reviewed);

    ConfigHistory& history_;
    RegistryDriver& routes_;
    ProxyDriver& proxy_;
    OpeningLog& openings_;
    Switch switch_;
    GenerationRestorer restorer_;
};

}  // namespace scrimp::app
