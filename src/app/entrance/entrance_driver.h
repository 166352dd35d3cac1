// Runs the keepers of service/entrance: one for each kept name, and one for the floating address.
// It makes their probes, runs scrimplb-fetch and the operator's command, and tells the other
// balancers when something has changed, so that they look at once.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/entrance.h"
#include "app/balancer/proxy_driver.h"
#include "app/balancer/registry_driver.h"
#include "app/config/reload.h"
#include "app/entrance/public_addresses.h"
#include "app/https/site_certificates.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/host/command.h"
#include "runtime/http/client.h"
#include "service/entrance/floating_keeper.h"
#include "service/entrance/readiness.h"
#include "service/entrance/record_keeper.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class EntranceDriver {
  public:
    /// All must outlive the driver.
    struct Parts {
        const LiveConfig& live;
        const RegistryDriver& routes;
        const ProxyDriver& proxy;
        const SiteCertificates& certificates;
        const service::BalancerList& balancers;
        runtime::PeerCalls& calls;
    };

    EntranceDriver(boost::asio::io_context& loop, Parts parts);

    /// `done` is called once, within service::hand_over_longest.
    void hand_over(std::function<void()> done);
    [[nodiscard]] std::vector<admin::EntranceRow> rows() const;

  private:
    /// Gets the identity of the proxy that has answered; empty if none has.
    using Probed = std::function<void(const std::string&)>;

    void tick(Instant now);
    [[nodiscard]] service::BalancerFacts facts(Instant now);
    void check_backends(Instant now);
    void run_actions();
    void run_actions(service::RecordKeeper& keeper);
    void run_floating_actions();
    void probe(const std::string& address, Probed probed);
    void ask_provider();
    void take_floating_address();
    void report(const service::EntranceNotice& notice);
    void tell_balancers();
    /// `has_news`: it may have changed the records.
    void ask_balancer(const std::string& balancer, bool has_news);
    [[nodiscard]] admin::EntranceAddress address_row(const service::KeptAddress& kept) const;

    boost::asio::io_context& loop_;
    Parts parts_;
    const PublicDns dns_;
    const FloatingAddress floating_address_;
    const std::string self_;
    PublicAddresses addresses_;
    std::map<std::string, service::RecordKeeper> keepers_;  ///< By name.
    std::optional<service::FloatingKeeper> floating_;
    std::map<std::string, std::string> names_;  ///< Of the balancers that we have met, by id.
    service::Readiness readiness_;
    service::Readiness::Peer own_;  ///< As other balancers are told.
    Instant next_backends_check_{};
    /// The first is under way. One at a time, since each is a process of 14 MB.
    std::deque<std::pair<service::RecordKeeper*, service::RecordsRequest>> requests_;
    std::optional<runtime::Command> helper_;
    std::optional<runtime::Command> command_;
    std::list<std::optional<runtime::HttpGet>> probes_;
    std::string logged_failure_;
    std::size_t handing_over_ = 0;  ///< Keepers that are not done.
    std::function<void()> handed_over_;
    Instant next_tick_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
