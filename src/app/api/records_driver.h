// Keeps what nodes remember equal: decisions about machines (service/queries/decisions.h) on every
// node, and the records of sites (service/routing/site_memory.h) on balancers.
//
// A node only takes what it has fetched itself, since only an answer proves its sender
// (service/queries/calls.h). It fetches from each balancer that it meets, from its first other
// members, and from any member that says that it has news. Balancers also fetch from each other
// now and then, in case a message was lost.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/api/offline_driver.h"
#include "app/balancer/balancer.h"
#include "app/state/state_files.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"
#include "service/queries/decisions.h"
#include "service/queries/delivery.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class RecordsDriver {
  public:
    /// All must outlive the driver.
    struct Parts {
        runtime::PeerCalls& calls;
        const service::BalancerList& balancers;
        Balancer* balancer;  ///< Null on a backend.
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
    /// Whether the machine, or an application on it, is in maintenance on all balancers.
    [[nodiscard]] bool has_maintenance_of(const std::string& member) const {
        return decisions_.machines(service::Decision::Kind::Maintenance).contains(member);
    }
    /// Has the other balancers fetch our records. `subject`: the application, domain or machine
    /// that they must not refuse. `of_earlier`: how a balancer counts whose version takes no
    /// records.
    [[nodiscard]] service::DeliveryReader spread(const std::string& subject,
                                                 service::Delivery::State of_earlier);
    /// Whether an operator has given the machine up.
    [[nodiscard]] bool is_forgotten(const std::string& member) const {
        return decisions_.machines(service::Decision::Kind::Forgotten).contains(member);
    }

  private:
    /// Gets the subjects of the records that were refused; null if the member did not answer.
    using Fetched = std::function<void(const std::set<std::string>* refused)>;

    void fetch(const std::string& member, int attempts, const Fetched& done = nullptr);
    [[nodiscard]] std::set<std::string> take(const std::string& member, const Json& body);
    [[nodiscard]] Json records_for(const std::string& member) const;
    void handle_news(const std::string& from, bool wants_delivery,
                     const runtime::PeerCalls::Reply& reply);
    void apply_decisions();
    void tell_others();

    Parts parts_;
    service::Decisions decisions_;
    std::set<std::string> untold_;     ///< Those that are to hear of news.
    std::map<std::string, int> open_;  ///< Fetches under way.
    std::size_t met_ = 0;
    std::uint64_t told_revision_ = 0;
    runtime::DeadlineTimer news_timer_;
    runtime::DeadlineTimer fetch_timer_;
};

}  // namespace scrimp::app
