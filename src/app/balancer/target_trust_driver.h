// Runs the certificate checks of service::TrustedTargets. scrimplb-fetch makes the handshakes.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <string>

#include <boost/asio/io_context.hpp>

#include "runtime/drivers/health_driver.h"
#include "runtime/loop/timer.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class TargetTrustDriver {
  public:
    /// `registry` must outlive the driver. `checked` is called after each result.
    TargetTrustDriver(boost::asio::io_context& loop, service::Registry& registry,
                      std::string ca_file, std::function<void()> checked);

    /// Call when the registry may have changed.
    void arm_timer();

  private:
    struct Running {
        std::list<runtime::CheckRun> runs;
        service::CertificateResults results;
    };

    void start(const service::CertificateCheck& wanted);
    void handle_outcome(const service::TargetName& subject, const Endpoint& endpoint,
                        const service::CheckOutcome& outcome);

    boost::asio::io_context& loop_;
    service::Registry& registry_;
    std::string ca_file_;
    std::function<void()> checked_;
    std::map<service::TargetName, Running> running_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
