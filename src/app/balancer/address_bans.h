// Applies the bans of single addresses without a reload (ban_store.h), and finds out which kinds of
// site that covers. It also closes the connections of banned clients.
//
// The bans are stored again after each rollout, which may change the ports, and when the firewall
// has been flushed. A balancer without such bans does nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/proxy_files.h"
#include "runtime/host/file_thread.h"
#include "runtime/http/client.h"
#include "runtime/loop/timer.h"
#include "service/queries/bans.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class AddressBans {
  public:
    struct Hooks {
        std::function<void()> stored;  ///< An attempt has ended, so coverage() may have changed.
        std::function<std::set<std::uint16_t>()> site_ports;
    };
    using Done = std::function<void(const Result<void>&)>;

    AddressBans(boost::asio::io_context& loop, const Config& config, Hooks hooks);

    /// `addresses` must be sorted. The first call passes the bans from before the start.
    void set(std::vector<Endpoint> addresses);
    void handle_rollout();
    /// Calls `done` once the latest addresses are stored, perhaps before this returns. After an
    /// error, an earlier ban may still apply.
    void when_stored(Done done);

    /// Closes the connections that these clients have to the sites.
    void disconnect(std::vector<Network> clients);
    /// Calls `done` once all earlier calls of disconnect() have finished.
    void when_disconnected(std::function<void()> done);

    [[nodiscard]] bool is_storing() const { return is_storing_; }
    [[nodiscard]] service::BanCoverage coverage() const { return coverage_; }

  private:
    void store();
    void handle_stored(const Result<StoredBans>& stored);
    void handle_probe(const Result<std::string>& response);
    void finish();
    void check(Instant now);
    void report_fallback(const std::string& reason);

    boost::asio::io_context& loop_;
    Hooks hooks_;
    ProxyFiles proxy_;
    std::string target_;  ///< It is empty if every ban needs a reload.
    std::uint16_t http_port_;
    bool sees_clients_;  ///< Behind the PROXY protocol, the firewall does not see the clients.
    service::BanCoverage coverage_;
    std::vector<Endpoint> addresses_;
    std::vector<Network> added_;  ///< These are new since the running attempt began.
    bool has_begun_ = false;
    bool is_outdated_ = false;  ///< Another attempt is needed.
    bool is_storing_ = false;
    bool has_rules_ = false;
    Result<void> outcome_;       ///< The outcome of the latest attempt.
    std::vector<Done> running_;  ///< These callers wait for the running attempt.
    std::vector<Done> next_;     ///< These callers wait for the attempt after it.
    std::set<std::string> reported_;
    runtime::FileThread thread_;
    std::unique_ptr<runtime::HttpGet> probe_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
