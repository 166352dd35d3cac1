// Drives admin::OutageReporter on a backend with `notify`.
#pragma once

#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/outage_reporter.h"
#include "app/api/notify_driver.h"
#include "app/api/notify_sender.h"
#include "app/api/views.h"
#include "app/state/outage_file.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class OutageDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        AdminSources sources;
        runtime::FileThread& files;
        const service::BalancerList& balancers;
        runtime::PeerCalls& calls;
        NotifyDriver::AbsentBalancers absent;
        NotifySender& sender;
    };

    OutageDriver(boost::asio::io_context& loop, Parts parts);

    /// Call after a change of the configuration.
    void touch() { timer_.arm(runtime::now()); }

  private:
    [[nodiscard]] const Config& config() const { return parts_.sources.live.config(); }
    [[nodiscard]] bool is_enabled() const;
    [[nodiscard]] std::vector<std::string> other_backends() const;
    void update(Instant now);
    void run_actions();
    void run(const admin::CheckReceiver& check);
    void run(const admin::ClaimMessage& claim);
    void run(const admin::SendMessage& message);
    void run(const admin::AnnounceMessage& announcement);
    void run(const admin::StoreMessage& store);
    void handle_status(const Json& body);

    Parts parts_;
    admin::OutageReporter reporter_;
    OutageFile file_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
