// GET /v1/bans, POST /v1/ban and POST /v1/unban on any node, and the calls between the balancers.
//
// A change goes to one balancer first, which may reject it. Once that balancer has stored the
// change, it goes to the others. Balancers also fetch each other's records, so one that has missed
// a change catches up.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "app/api/routes.h"
#include "runtime/loop/timer.h"
#include "service/queries/bans.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class BanDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        HttpRouter& router;
        AdminSources sources;
        const service::BalancerList& balancers;
        runtime::PeerCalls& calls;
        std::function<std::vector<admin::OfflineRow>()> absent_balancers;
    };

    explicit BanDriver(Parts parts);

    /// Call when a balancer has joined.
    void fetch_soon();

  private:
    using Reply = std::shared_ptr<runtime::HttpReply>;

    [[nodiscard]] bool is_trusted(const std::string& member) const;
    [[nodiscard]] std::vector<service::ProtectedNetwork> member_networks() const;
    /// Says which balancers will apply a change only later.
    [[nodiscard]] std::string late_balancers_note() const;
    void fetch_all(Instant now);
    void fetch_from(const std::string& balancer);
    void handle_listing(const admin::Request& request, const Reply& reply);
    void handle_command(const admin::Request& request, const Reply& reply, bool lifts);
    void handle_change_call(const std::string& from, const Json& body,
                            const runtime::PeerCalls::Reply& reply) const;
    [[nodiscard]] Json records_after(const service::BanRecords& known) const;

    Parts parts_;
    std::int64_t run_ = runtime::random_call_number();
    /// The run and the revision that were last fetched from each peer.
    std::map<std::string, service::BanRecords> fetched_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
