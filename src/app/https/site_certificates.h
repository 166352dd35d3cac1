// The certificates of the sites that a balancer serves by TLS: it has the missing ones ordered, and
// tells for each domain what visitors are shown, and what stands in the way of a better one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "app/balancer/balancer.h"
#include "app/https/order_driver.h"
#include "app/https/presented.h"

namespace scrimp::app {

struct SiteCertificate {
    /// What the proxy presents, or will present as far as is known; null if nothing is.
    const proxy::Certificate* shown = nullptr;
    /// Follows "its certificate". What clients refuse, why it is not renewed, or why visitors do
    /// not arrive although it is issued; usually empty.
    std::string gap{};
    /// "ordering": a certificate is on its way to the proxy; "waiting": for the DNS; "paused": the
    /// authority, the DNS provider or a limit holds it up; "issued". Empty if the balancer orders
    /// none.
    std::string order{};
};

/// The loop must not run on after it is destroyed.
class SiteCertificates {
  public:
    /// `files`, `balancer` and `budget` must outlive it.
    SiteCertificates(boost::asio::io_context& loop, runtime::FileThread& files,
                     const Config& config, Balancer& balancer, runtime::LineBudget& budget,
                     ChallengeHooks challenges);

    /// Call after each rollout, and after each change of the certificates.
    void update();
    /// Somebody waits for the domain's certificate.
    void hurry(const service::Domain& domain);

    [[nodiscard]] SiteCertificate of(const service::Domain& domain) const;
    /// The operator's certificates, and those from ACME that a site needs. No placeholder.
    [[nodiscard]] std::vector<const proxy::Certificate*> in_use() const;
    /// The domains whose certificate from ACME is missing, or not renewed although it is due.
    [[nodiscard]] std::vector<admin::WaitingCertificate> waiting() const;
    /// A domain without a certificate whose order is under way or paused; empty if there is none.
    [[nodiscard]] std::string first_awaited() const;
    /// A sentence for each of the first certificates from ACME whose renewal is overdue.
    [[nodiscard]] std::vector<std::string> faults() const;

  private:
    [[nodiscard]] std::map<service::Domain, std::uint16_t> tls_domains() const;
    /// Whether no valid certificate of the operator's covers the domain.
    [[nodiscard]] bool needs_one(const service::Domain& domain) const;
    /// Why the authority issues none for this name, with the ways that work; empty if it does.
    [[nodiscard]] std::string obstacle_of(const service::Domain& domain) const;
    /// Null if it is unknown, or if the proxy obtains it.
    [[nodiscard]] const proxy::Certificate* expected_for(const service::Domain& domain) const;
    void add_order(const service::Domain& domain, SiteCertificate& site) const;

    Balancer& balancer_;
    runtime::LineBudget& budget_;
    std::uint16_t http_port_;
    bool has_zone_;
    std::optional<service::Authority> authority_;  ///< Nothing without `automatic-https`.
    std::unique_ptr<OrderDriver> driver_;          ///< Null if the proxy orders, or nobody.
    std::set<service::Domain> automatic_;          ///< The domains that get theirs by ACME.
    std::set<service::Domain> hindered_;           ///< Those whose obstacle is in the log.
    PresentedCertificates presented_;
    runtime::DeadlineTimer timer_;  ///< An operator's certificate may expire without any event.
};

}  // namespace scrimp::app
