// Stores a balancer's bans, and applies them. Single addresses go to AddressBans. Whatever that
// does not cover goes into the routing table, at the pace of service::BanPace.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "app/balancer/address_bans.h"
#include "app/balancer/registry_driver.h"
#include "service/queries/bans.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class BanKeeper {
  public:
    /// Calls its argument once the proxy serves the current table, or has failed to.
    using WhenServed = std::function<void(std::function<void()>)>;

    /// Applies the stored bans, so create it before the first rollout. The references must outlive
    /// this object.
    BanKeeper(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
              RegistryDriver& routes, WhenServed when_served);

    void apply(const Config& config);
    /// `read` returns the addresses of the cluster's members.
    void set_members(std::function<std::vector<service::ProtectedNetwork>()> read);

    [[nodiscard]] const service::BanList& list() const { return list_; }
    /// Returns a sentence for the user.
    [[nodiscard]] Result<std::string> change(const service::BanRequest& request);
    void merge(std::span<const service::Ban> bans);
    [[nodiscard]] AddressBans& addresses() { return addresses_; }
    /// Returns how long the latest change must wait for its reload.
    [[nodiscard]] Duration delay() const;
    /// Writes the changes that are not stored yet.
    void save();
    /// Does the same, and calls `done` when they are on the disk.
    void flush(std::function<void(const Result<void>&)> done);

  private:
    [[nodiscard]] std::vector<service::ProtectedNetwork> protected_networks() const;
    [[nodiscard]] std::set<std::uint16_t> site_ports() const;
    void load();
    void review(Instant now);
    void update_table(Instant now);
    void run_due(Instant now);

    runtime::FileThread& files_;
    RegistryDriver& routes_;
    WhenServed when_served_;
    std::set<std::uint16_t> web_ports_;
    std::string path_;
    std::string unsupported_proxy_;  ///< The proxy's name, if it cannot apply bans.
    std::vector<service::ProtectedNetwork> proxies_;
    std::function<std::vector<service::ProtectedNetwork>()> members_;
    service::BanList list_;
    service::BanSchedule schedule_;
    service::BanPace pace_;
    std::vector<Network> banned_;  ///< The result of the latest review.
    bool is_table_outdated_ = false;
    AddressBans addresses_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
