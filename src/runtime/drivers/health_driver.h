// Runs the checks that a service::Health asks for, and its timer. It decides nothing. It logs a
// warning if checks cannot be made.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"
#include "runtime/loop/timer.h"
#include "service/health/check.h"
#include "service/health/health.h"
#include "wire/packet.h"

namespace scrimp::runtime {

/// One health check of an application: a connection with a request and its answer
/// (service/health/check.h), or a command. The check's timeout limits it.
class CheckRun {
  public:
    using Done = std::function<void(const service::CheckOutcome&)>;

    /// Connects to `to`; a command ignores it. `done` is called once, from the loop, and may
    /// destroy the CheckRun.
    CheckRun(boost::asio::io_context& loop, const service::Check& check, const Endpoint& to,
             Done done);
    /// Cancels the check; `done` is not called any more.
    ~CheckRun();
    CheckRun(const CheckRun&) = delete;
    CheckRun& operator=(const CheckRun&) = delete;

  private:
    struct Asking;
    std::shared_ptr<Asking> asking_;
};

class HealthDriver {
  public:
    /// Called from within the driver's functions, which it may call again.
    using Changed = std::function<void(const service::ConditionChanged&)>;
    /// `health` must outlive the driver and may be read at any time. All calls that make it act
    /// must go through this driver.
    HealthDriver(boost::asio::io_context& loop, service::Health& health, Changed changed);

    /// Checks that name no address look at `local`. A failure says so if others are told
    /// `announced`.
    void set_address(const Endpoint& announced, const Endpoint& local) {
        announced_ = announced;
        local_ = local;
    }
    /// `passed` gets each successful check before the machine does.
    using Passed =
        std::function<void(const std::string& application, const service::CheckOutcome&)>;
    void set_passed(Passed passed) { passed_ = std::move(passed); }

    /// Runs `what` on the machine, then carries out the resulting actions.
    void call(const std::function<void(Instant now, service::Health&)>& what);
    /// Starts no checks from now on and cancels those under way.
    void stop();

  private:
    void run_actions();
    void perform(const service::RunCheck& run);
    void warn(const std::string& application, const std::string& hindrance);

    boost::asio::io_context& loop_;
    service::Health& health_;
    Changed changed_;
    Passed passed_;
    Endpoint announced_;
    Endpoint local_;
    std::map<service::CheckId, std::unique_ptr<CheckRun>> runs_;
    DeadlineTimer timer_;
    Instant warn_at_{};         ///< No warning before this time.
    std::size_t unwarned_ = 0;  ///< Checks that could not be made since the last warning.
    bool pumping_ = false;
    bool running_ = true;
};

// Checks whether a cluster member listens at an address: one ping over TCP, with the cluster's
// label and encryption. The ping adds no member on either side.

/// `done` is called once, on the loop, after `longest` at the latest. The error is a phrase that
/// says why no member of a cluster with this `envelope` answered.
void ask_member(boost::asio::io_context& loop, const Endpoint& peer, const wire::Envelope& envelope,
                Duration longest, std::function<void(Result<void>)> done);

}  // namespace scrimp::runtime
