// Decides whether the DNS records of sites still lead to a balancer.
//
// An address on one of this machine's interfaces needs no proof. Any other new address is visited
// with the request that precedes a certificate order, which passes through a CDN or a router.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/reach/baseline.h"
#include "admin/reach/findings.h"
#include "service/acme/steps.h"
#include "service/application/options.h"
#include "service/health/lookups.h"

namespace scrimp::admin {

inline constexpr std::size_t lookups_per_round = 100;
/// A single failed connection may be a lost packet.
inline constexpr int reach_failures_min = 2;

/// What a visit has found at the addresses of one domain, and what is needed to judge that.
struct VisitedAddresses {
    std::set<std::string> own{};  ///< The addresses of this machine.
    bool has_other_balancers = false;
    std::set<std::string> foreign{};  ///< Another server responds there.
    std::set<std::string> silent{};   ///< These accept no connection from this machine.
};

class DomainWatch {
  public:
    /// Most domains have an empty set, or the same one as many others.
    using Addresses = service::Shared<std::set<std::string>>;
    struct State {
        Addresses addresses{};
        Instant asked_at = Instant::min();
        bool is_resolved = false;  ///< The resolver has responded, perhaps without addresses.
        bool is_own = false;       ///< All addresses are this machine's.
        /// The addresses may come from /etc/hosts, and no name server has confirmed them.
        bool is_unconfirmed = false;
        bool leads_here = false;
        bool needs_visit = false;
        int failures = 0;
        service::Shared<std::string> error{};  ///< Why the latest lookup has failed.
        Addresses not_own{};
        Addresses stray{};      ///< The domain leads here, but these of its addresses do not.
        Addresses unchecked{};  ///< This machine may be unable to reach them.
    };

    /// `baseline` must outlive this object.
    explicit DomainWatch(Baseline& baseline) : baseline_(baseline) {}

    /// Returns true if a domain has not been looked up yet.
    bool set_domains(const std::set<std::string>& domains);
    /// Returns the domains that have waited longest, and those that are failing.
    [[nodiscard]] service::Lookups next_lookups(Instant now);
    void handle_lookup(Instant now, const service::Lookup& lookup,
                       const std::set<std::string>& own);
    /// Visits all foreign addresses again, for example after the firewall has changed.
    void revisit();
    [[nodiscard]] std::optional<std::string> next_visit() const;
    /// The result applies to all waiting domains with the same addresses. It is nothing if the
    /// visit proves nothing.
    void handle_visit(Instant now, const std::string& domain, std::optional<bool> leads_here,
                      const VisitedAddresses& facts = {});

    [[nodiscard]] const State& state(const std::string& domain) const;
    [[nodiscard]] Problem problem(const std::string& domain) const;
    /// Returns true if a failure still has to be confirmed.
    [[nodiscard]] bool has_suspicion() const;
    [[nodiscard]] CheckResult result() const;

  private:
    using Entry = std::pair<std::string, State>;

    [[nodiscard]] bool has_moved(const std::string& domain, const State& state) const;
    void judge_addresses(Instant now, State& state, const VisitedAddresses& facts);

    Baseline& baseline_;
    std::vector<Entry> domains_;  ///< Sorted by name.
    Addresses latest_addresses_;
    Addresses latest_not_own_;
};

/// Returns whether a visit has reached a balancer, or nothing if the visit proves neither.
/// `is_published` is true if every balancer knew the visit's token.
[[nodiscard]] std::optional<bool> visit_verdict(service::StepFate fate, bool is_cdn,
                                                bool is_published);

}  // namespace scrimp::admin
