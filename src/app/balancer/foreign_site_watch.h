// Follows the operator's own sites in the proxy's configuration, so that no rollout takes a domain
// from one of them.
//
// The first to have a domain keeps it. If the operator's file took a domain from us, it could open
// a guarded site; `scrimplb doctor` reports that conflict.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/balancer/proxy_files.h"
#include "proxy/generator/backend_trust.h"
#include "runtime/host/file_thread.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class ForeignSiteWatch {
  public:
    /// `was_read` is called after each reading, with whether it has found a new site or port, a
    /// different request capacity, or a change of the CA directory.
    ForeignSiteWatch(boost::asio::io_context& loop, runtime::FileThread& thread, ProxyFiles files,
                     std::function<void(bool)> was_read);

    /// Reads the files again, and calls `then`, perhaps before this returns.
    void read(std::function<void()> then = [] {});
    /// Takes the table that the proxy has from before the start.
    void set_served(const service::RoutingTable& table);
    /// Whether the table may go to the proxy now. If not, ask again from `was_read`.
    [[nodiscard]] bool admits(const service::RoutingTable& table);
    /// Why the last reading has failed; usually empty. Meanwhile no new domain is admitted.
    [[nodiscard]] const std::string& fault() const { return fault_; }

    /// The sites whose domains are not ours already.
    [[nodiscard]] std::vector<service::ForeignSite> holders() const;
    /// Of all sites on the port, sorted.
    [[nodiscard]] std::vector<service::Domain> domains_on(std::uint16_t port) const;
    /// See RenderOptions::foreign_ports.
    [[nodiscard]] const std::optional<std::vector<std::uint16_t>>& ports() const { return ports_; }
    /// See RenderOptions::request_capacity.
    [[nodiscard]] std::uint32_t request_capacity() const { return request_capacity_; }
    [[nodiscard]] proxy::CaDirectory ca_directory() const {
        return ca_directory_.value_or(proxy::CaDirectory{});
    }

  private:
    using DomainsOnPorts = std::vector<std::pair<std::string, std::uint16_t>>;  ///< Sorted.
    [[nodiscard]] static DomainsOnPorts domains_of(const service::RoutingTable& table);
    void begin_reading();
    /// Also true if the ports have become known or unknown.
    [[nodiscard]] bool has_new_port(const std::optional<std::vector<std::uint16_t>>& found) const;

    runtime::FileThread& thread_;
    ProxyFiles files_;
    std::function<void(bool)> was_read_;
    std::vector<service::ForeignSite> sites_;  ///< Sorted.
    std::optional<std::vector<std::uint16_t>> ports_;
    std::uint32_t request_capacity_ = 0;
    bool verifies_backends_ = false;  ///< The CA directory is scanned only for such a table.
    std::optional<proxy::CaDirectory> ca_directory_;  ///< Unset if the last reading had no scan.
    std::string fault_;
    DomainsOnPorts ours_;
    std::vector<std::function<void()>> waiting_;  ///< For the next reading.
    bool is_reading_ = false;
    bool is_fresh_ = false;  ///< While `was_read_` runs.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
