// Runs a balancer's admin::CertificatePlan: it gathers the facts, has the missing certificates
// ordered, and has the proxy probed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/https/certificate_plan.h"
#include "app/balancer/proxy_driver.h"
#include "app/https/order_driver.h"
#include "app/https/presented.h"

namespace scrimp::app {

/// The loop must not run on after it is destroyed.
class SiteCertificates {
  public:
    /// The references must outlive it.
    SiteCertificates(boost::asio::io_context& loop, runtime::FileThread& files,
                     const Config& config, ProxyDriver& proxy, const service::Registry& registry,
                     runtime::LineBudget& budget, ChallengeHooks challenges);

    /// Call after each rollout, and after each change of the certificates.
    void update();
    /// Somebody waits for the domain's certificate.
    void hurry(const service::Domain& domain);

    [[nodiscard]] admin::SiteCertificate of(const service::Domain& domain) const {
        return plan_.of(facts(), domain);
    }
    [[nodiscard]] std::vector<const proxy::Certificate*> in_use() const {
        return plan_.in_use(facts());
    }
    [[nodiscard]] std::string renewal_fault(const proxy::Certificate& certificate) const {
        return plan_.renewal_fault(facts(), certificate);
    }
    [[nodiscard]] std::vector<admin::WaitingCertificate> waiting() const {
        return plan_.waiting(facts());
    }
    [[nodiscard]] std::string first_awaited() const { return plan_.first_awaited(facts()); }
    /// Returns overdue renewals, and TLS passthrough certificates that cover other sites.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    [[nodiscard]] admin::CertificatePlan::Facts facts() const;

    const ProxyDriver& proxy_;
    const service::Registry& registry_;
    runtime::LineBudget& budget_;
    std::uint16_t http_port_;
    admin::CertificatePlan plan_;
    admin::TlsDomains domains_;
    std::unique_ptr<OrderDriver> driver_;  ///< Null if the proxy orders, or nobody.
    PresentedCertificates presented_;
    PresentedCertificates passed_;  ///< Those of applications with `tls-passthrough`.
    runtime::DeadlineTimer timer_;  ///< An operator's certificate may expire without any event.
};

}  // namespace scrimp::app
