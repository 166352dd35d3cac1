// Drives admin::Notifier on a balancer with `notify`. A message is sent by a process of its own, so
// a slow receiver blocks nothing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/notifier.h"
#include "app/api/views.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/host/command.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class NotifyDriver {
  public:
    /// What the arguments refer to must outlive the driver.
    NotifyDriver(boost::asio::io_context& loop, const AdminSources& sources,
                 const service::BalancerList& balancers, runtime::PeerCalls& calls);

    /// Call after a change of the configuration.
    void touch() { timer_.arm(runtime::now()); }

  private:
    void check(Instant now);
    void send(const std::vector<admin::Alert>& alerts);
    void handle_sent(const std::vector<admin::Alert>& alerts, const std::string& failure);

    boost::asio::io_context& loop_;
    AdminSources sources_;
    NodeViews views_;
    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    admin::Notifier notifier_;
    std::optional<runtime::Command> command_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
