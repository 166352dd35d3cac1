// Drives admin::Notifier on a balancer with `notify`.
#pragma once

#include <functional>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/balancer_watch.h"
#include "admin/judgement/notifier.h"
#include "app/api/notify_sender.h"
#include "app/api/views.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class NotifyDriver {
  public:
    /// Returns the balancers that have failed or left, except those removed by `force-leave`.
    using AbsentBalancers = std::function<std::vector<admin::OfflineRow>()>;

    /// What the arguments refer to must outlive the driver.
    NotifyDriver(boost::asio::io_context& loop, const AdminSources& sources,
                 const service::BalancerList& balancers, runtime::PeerCalls& calls,
                 AbsentBalancers absent, NotifySender& sender);

    /// Call if the configuration or the state of a site may have changed.
    void touch() { timer_.arm(earliest_); }

  private:
    void check(Instant now);
    [[nodiscard]] std::vector<admin::Alert> balancer_alerts(Instant now);
    void handle_sent(const std::vector<admin::Alert>& alerts, bool is_delivered);

    AdminSources sources_;
    NodeViews views_;
    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    AbsentBalancers absent_;
    admin::BalancerWatch balancer_watch_;
    admin::Notifier notifier_;
    NotifySender& sender_;
    Instant earliest_ = runtime::now();  ///< For the next check.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
