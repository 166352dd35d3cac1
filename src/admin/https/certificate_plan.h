// Decides which sites get a certificate by ACME, and says for each domain what visitors are shown
// and why it is no better one. app/https/site_certificates.h supplies the facts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/judgement/facts.h"
#include "problems/problem.h"
#include "proxy/generator/certificates.h"
#include "service/acme/orders.h"
#include "service/sites/site_memory.h"

namespace scrimp::admin {

enum class OrderState : std::uint8_t {
    None,      ///< The balancer orders no certificate for the domain.
    Ordering,  ///< A certificate is on its way to the proxy.
    Waiting,   ///< For the DNS.
    Paused,    ///< By the authority, the DNS provider or a limit.
    Issued,
};

[[nodiscard]] std::string_view name_of(OrderState state);

struct SiteCertificate {
    /// What the proxy presents, or will present as far as is known; null if nothing is.
    const proxy::Certificate* shown = nullptr;
    /// Why clients reject the certificate, why it is not renewed, or why visitors do not arrive
    /// although it is issued.
    Problem problem{};
    OrderState order = OrderState::None;
    bool awaits_txt = false;  ///< It waits for the record of a DNS-01 challenge.
};

/// A TLS handshake that shows which certificate the proxy presents.
struct CertificateProbe {
    service::Domain domain;
    std::uint16_t port = 0;
    /// Nothing if the proxy obtains the certificate itself.
    std::optional<proxy::Certificate> expected{};
};

/// With a port for each; 0 if the site has no backend, so that its port may be closed.
using TlsDomains = std::map<service::Domain, std::uint16_t>;

[[nodiscard]] TlsDomains tls_domains(const service::RoutingTable& served,
                                     std::span<const service::SiteRecord> vacant,
                                     std::uint16_t http_port);

class CertificatePlan {
  public:
    struct Settings {
        std::optional<service::Authority> authority{};  ///< Nothing without `automatic-https`.
        bool has_zone = false;
        std::size_t certificates_max = 0;
    };
    struct Probed {
        bool is_tried = false;
        const proxy::Certificate* other = nullptr;  ///< Presented in place of the expected one.
    };
    struct Facts {
        std::int64_t now;  ///< Unix seconds.
        const proxy::Certificates* known;
        const service::CertificateOrders* orders;  ///< Null if the proxy orders, or nobody.
        std::function<Probed(const proxy::Certificate* expected, const service::Domain&)> probed;
    };
    struct Update {
        service::WantedDomains wanted{};
        std::vector<CertificateProbe> probes{};
        std::vector<std::string> warnings{};  ///< Each is given once.
    };

    explicit CertificatePlan(Settings settings) : settings_(std::move(settings)) {}

    [[nodiscard]] Update update(const Facts& facts, const TlsDomains& domains);

    [[nodiscard]] SiteCertificate of(const Facts& facts, const service::Domain& domain) const;
    /// The operator's certificates, and those from ACME that a site needs. No placeholder.
    [[nodiscard]] std::vector<const proxy::Certificate*> in_use(const Facts& facts) const;
    /// Why one of in_use() is overdue. Empty if it is not, or is the operator's.
    [[nodiscard]] std::string renewal_fault(const Facts& facts,
                                            const proxy::Certificate& certificate) const;
    /// The domains whose certificate from ACME is missing, or not renewed although it is due.
    [[nodiscard]] std::vector<WaitingCertificate> waiting(const Facts& facts) const;
    /// A domain without a certificate whose order is under way or paused; empty if there is none.
    [[nodiscard]] std::string first_awaited(const Facts& facts) const;
    /// Returns a problem for each of the first ACME certificates whose renewal is overdue.
    [[nodiscard]] std::vector<Problem> problems(const Facts& facts) const;

  private:
    /// Whether ACME is on, and no valid certificate of the operator's covers the domain.
    [[nodiscard]] bool needs_one(const Facts& facts, const service::Domain& domain) const;
    /// Returns why the authority cannot issue a certificate for this name, if it cannot.
    [[nodiscard]] Problem obstacle_of(const Facts& facts, const service::Domain& domain) const;
    /// Null if it is unknown, or if the proxy obtains it.
    [[nodiscard]] const proxy::Certificate* expected_for(const Facts& facts,
                                                         const service::Domain& domain) const;
    void add_order(const Facts& facts, const service::Domain& domain, SiteCertificate& site) const;

    Settings settings_;
    std::set<service::Domain> automatic_;  ///< The domains that get theirs by ACME.
    std::set<service::Domain> hindered_;   ///< Those with an obstacle.
};

}  // namespace scrimp::admin
