// Delivers messages to the URL or the command in `notify`, and serves POST /v1/test-alert. A child
// process does the work, so a slow receiver does not block the node.
//
// A failed delivery is a problem until a message is accepted. If no alert is due, a test message is
// tried from time to time.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/notifier.h"
#include "app/api/router.h"
#include "app/config/reload.h"
#include "app/state/alert_file.h"
#include "runtime/host/command.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after the sender is destroyed.
class NotifySender {
  public:
    using Done = std::function<void(bool has_succeeded)>;

    /// The references must outlive the sender.
    NotifySender(HttpRouter& router, const LiveConfig& live, runtime::FileThread& files);

    /// Call after a change of the configuration.
    void handle_config();
    /// Without alerts, it sends a test message. `notify` must be set, as for check_receiver().
    void send(const std::vector<admin::Alert>& alerts, const Done& done);
    /// Connects to the server of a URL without sending a request. For a command, which cannot be
    /// checked, it succeeds at once.
    void check_receiver(const Done& done);

    [[nodiscard]] Problem problem() const;
    [[nodiscard]] const admin::OpenAlerts& open_alerts() const { return file_.state().open; }
    void store_open_alerts(admin::OpenAlerts open);

  private:
    void run(const runtime::CommandSpec& spec,
             const std::function<void(const std::string& failure)>& done);
    void set_failure(const std::string& failure);

    boost::asio::io_context& loop_;
    const LiveConfig& live_;
    NotifyTarget target_;
    AlertFile file_;
    std::list<std::optional<runtime::Command>> commands_;
    bool is_unreachable_ = false;  ///< The last check has failed, and that was logged.
    runtime::DeadlineTimer retest_;
};

}  // namespace scrimp::app
