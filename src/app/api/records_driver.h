// Runs service::RecordsSync: it makes the calls, stores the decisions and applies them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/api/offline_driver.h"
#include "app/balancer/deliveries.h"
#include "app/state/state_files.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/delivery.h"
#include "service/queries/records_sync.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class RecordsDriver {
  public:
    /// All must outlive the driver.
    struct Parts {
        runtime::PeerCalls& calls;
        const service::BalancerList& balancers;
        RegistryDriver* routes;  ///< Null on a backend, like the next.
        Deliveries* deliveries;
        OfflineDriver& offline;
        DecisionsFile& file;
    };

    RecordsDriver(boost::asio::io_context& loop, const Parts& parts,
                  const std::vector<service::Decision>& remembered);

    /// `is_new_balancer`: what BalancerList::handle_event() returned.
    void handle_event(const swim::MemberEvent& event, bool is_new_balancer);
    /// Call when the balancer's registry may have changed.
    void touch();
    /// Takes a decision of this node's operator. Maintenance is in force here already.
    void decide(const service::Decision& decision);
    /// Whether the decisions made so far are stored on this node. Retries a failed write.
    [[nodiscard]] service::DeliveryReader watch_storage() { return parts_.file.flush(); }
    /// Whether the machine, or an application on it, is in maintenance on all balancers.
    [[nodiscard]] bool has_maintenance_of(const std::string& member) const {
        return sync_.decisions().machines(service::Decision::Kind::Maintenance).contains(member);
    }
    /// Has the other balancers fetch our records. `subject`: the application, domain or machine
    /// that they must not refuse. `of_earlier`: how a balancer counts whose version takes no
    /// records.
    [[nodiscard]] service::DeliveryReader spread(const std::string& subject,
                                                 service::Delivery::State of_earlier);
    [[nodiscard]] const service::SiteMemory& changes() const;
    void add_changes(std::span<const service::OptionChange> changes);
    void set_applications(std::span<const service::Application> applications);
    /// Fetches from the other balancers, and calls `done` once each has responded or timed out.
    /// The fetches include the `planned` sites, which this node does not serve yet.
    void refresh(std::span<const service::SiteKey> planned, std::function<void()> done);
    /// `listener` is called from the loop after changes() has changed.
    void set_changes_listener(std::function<void()> listener) {
        changes_listener_ = std::move(listener);
    }
    /// Returns a problem for each balancer whose own guards differ from this balancer's.
    [[nodiscard]] std::vector<Problem> differing_balancers() const;
    /// Whether an operator has given the machine up.
    [[nodiscard]] bool is_forgotten(const std::string& member) const {
        return sync_.decisions().machines(service::Decision::Kind::Forgotten).contains(member);
    }

  private:
    struct Refresh {
        std::set<std::uint64_t> fetches;
        std::function<void()> done;
    };

    void notice_changes();
    void run_actions();
    void run(const service::FetchRecords& fetch);
    void run(const service::SendNews& news);
    void run(const service::FetchEnded& end);
    void run(const service::DecisionsChanged& change);
    void apply_decisions();

    Parts parts_;
    service::RecordsSync sync_;
    std::map<std::uint64_t, runtime::PeerCalls::Reply> senders_;
    std::vector<Refresh> refreshes_;
    std::uint64_t changes_hash_ = 0;
    std::function<void()> changes_listener_ = [] {};
    runtime::DeadlineTimer changes_timer_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
