// Closes sites whose login admits everybody: drives service::LoginWatch, and answers GET /v1/login.
//
// A balancer asks the login service as its proxy would for an anonymous visitor. A backend has the
// balancers do that. A member may ask only about a site that it may announce, and learns only
// whether the status was 2xx. It would learn as much by announcing the site.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "app/api/router.h"
#include "app/config/reload.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"
#include "service/sites/login_watch.h"

namespace scrimp::app {

class RegistryDriver;

/// The loop must not run on after the driver is destroyed.
class LoginDriver {
  public:
    /// All must outlive the driver.
    struct Parts {
        HttpRouter& router;
        const LiveConfig& live;
        RegistryDriver* routes;  ///< Null on a backend.
        /// Returns this machine's applications with the cluster's option changes.
        std::function<std::vector<service::Application>()> own_applications;
        const service::BalancerList& balancers;
        runtime::PeerCalls& calls;
        std::function<void()> changed;  ///< Called when a check has changed open().
    };
    explicit LoginDriver(Parts parts);

    /// The balancer's table or the backend's applications may have changed.
    void touch() { update_.arm(runtime::now()); }
    /// See LoginWatch::open().
    [[nodiscard]] std::vector<service::OpenLogin> open() const { return watch_.open(); }

  private:
    using Done = std::function<void(service::LoginVerdict)>;

    void update_sites(Instant now);
    void run_actions();
    void handle_verdict(const service::Application& site, service::LoginVerdict verdict);
    /// Returns Closed instead of a weaker verdict if this balancer has closed the site.
    [[nodiscard]] service::LoginVerdict with_closure(const service::Application& site,
                                                     service::LoginVerdict verdict) const;
    void answer_member(const std::string& member, const Json& body,
                       const runtime::PeerCalls::Reply& reply);
    void ask_balancers(const service::Application& site, const Done& done);
    /// `member`: as in service::login_route().
    void ask_service(const std::string& member, const service::Application& site, const Done& done);

    Parts parts_;
    service::LoginWatch watch_;
    std::size_t answering_ = 0;  ///< Questions of members.
    runtime::DeadlineTimer update_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
