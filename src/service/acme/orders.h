// Decides when a balancer checks, orders and renews the certificate of each domain. It does no I/O.
// Time is an argument, in Unix seconds, since certificates and limits go by the calendar.
//
//   due ─► Check ─► within the limits ─► Place ─► Finish ─► held ─► Window … ─► due
//   refused: after 1 min, 15 min, 1 h, 4 h, 12 h, then daily; sooner before the certificate expires
//
// The check is advice, since the authority may see another DNS and network than this machine. Only
// a new name without a record gets no order. A failed check is repeated soon, later every ten
// minutes. When it finds something else, the pause after a refusal ends.
//
// With a zone, DNS-01 takes the place of a failed check (dns_steps.cc):
//
//   Place ─► its turn ─► Publish ─► Await … ─► Finish ─► Withdraw
//
// Where both validations are possible, HTTP comes first and they alternate after each failure. A
// certificate then proves nothing about the domain's address, so Visit repeats until that is right.
// A domain under a wanted wildcard gets no order of its own, unless the wildcard's fails.
//
// Whoever performs a step must first write ledger() to disk, if it has changed. Then a restart
// continues an open order and places no second one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/random.h"
#include "service/acme/ledger.h"
#include "service/acme/steps.h"

namespace scrimp::service {

/// Steps under way at a time. Each is a process of 14 MB.
inline constexpr std::size_t order_steps_max = 3;

struct HeldCertificate {
    std::int64_t not_before = 0;
    std::int64_t not_after = 0;
    std::string renewal_id{};
    friend bool operator==(const HeldCertificate&, const HeldCertificate&) = default;
};

/// The domains that need a certificate from the authority, each with the one that it has.
using WantedDomains = std::map<std::string, std::optional<HeldCertificate>>;

struct OrderStatus {
    enum class State : std::uint8_t { Held, UnderWay, Publishing, NotOurs, Paused };
    State state{};
    std::string reason{};  ///< Of the last two.
    std::int64_t next_try = 0;
    std::string progress{};  ///< Of Publishing.
};

class CertificateOrders {
  public:
    /// `ledger`: of the previous run.
    CertificateOrders(std::int64_t now, Authority authority, OrderLedger ledger, std::uint64_t seed,
                      DnsZone zone = {});

    void set_wanted(std::int64_t now, const WantedDomains& wanted);
    /// Somebody waits for the domain, so our own pauses end. Limits and a Retry-After still apply.
    void hurry(const std::string& domain);

    /// The next step that is due. handle_result() must follow, once for each.
    [[nodiscard]] std::optional<StepRequest> poll_step(std::int64_t now);
    void handle_result(std::int64_t now, const StepRequest& step, const StepResult& result);
    /// When poll_step() has more without another event; nothing if never.
    [[nodiscard]] std::optional<std::int64_t> next_deadline() const;

    /// Nothing if the domain is not wanted.
    [[nodiscard]] std::optional<OrderStatus> status_of(std::int64_t now,
                                                       const std::string& domain) const;
    /// Why a domain with a certificate does not lead to a balancer. Empty: it does, or there is no
    /// zone. Nothing: it was not visited yet.
    [[nodiscard]] std::optional<std::string> address_fault_of(const std::string& domain) const;
    [[nodiscard]] const OrderLedger& ledger() const { return ledger_; }
    /// Grows with each change of the ledger.
    [[nodiscard]] std::uint64_t revision() const { return revision_; }

  private:
    static constexpr std::int64_t not_due = std::numeric_limits<std::int64_t>::max();

    /// A TXT value that the provider has taken.
    struct Publication {
        std::int64_t at = 0;
        std::int64_t repeated_at = 0;
        std::string change{};
        bool is_lagging = false;  ///< A name server was seen to lack it.
    };
    struct Wanted {
        std::optional<HeldCertificate> held{};
        OrderStep step = OrderStep::Check;  ///< The next one towards a certificate.
        Proof proof{};
        std::int64_t renew_at = 0;
        std::int64_t window_at = 0;  ///< When the authority is asked for the window again.
        std::pair<std::int64_t, std::int64_t> window{};
        OrderPause step_pause{};  ///< Before `step`. It has a reason after a failed Publish.
        OrderPause limit{};       ///< One of ours, which the last order has met.
        bool is_hurried = false;  ///< See NextOrder.
        std::optional<StepFate> check{};  ///< Of the last one, unless a new one is wanted.
        std::int64_t checked_at = 0;
        /// What that has found, and when it is repeated. Empty if it has passed, or DNS-01 will do.
        OrderPause doubt{};
        std::optional<std::int64_t> failing_since{};  ///< Set while there is a doubt.
        std::optional<std::int64_t> lagging_since{};
        std::string txt_name{};  ///< From the last check.
        std::string registered{};
        Validation validation{};
        std::string dns_fault{};  ///< Of the last Publish or Await. It may explain a refusal.
        std::optional<Publication> publication{};
        std::optional<std::int64_t> provider_failing_since{};
        std::optional<OrderPause> visit{};  ///< Without a reason after a successful one.
        std::int64_t first_visit_at = 0;
    };
    using WantedEntry = std::pair<const std::string, Wanted>;

    /// The wanted wildcard whose certificate the domain uses or waits for; null if there is none.
    [[nodiscard]] const WantedEntry* wildcard_for(const std::string& domain,
                                                  const Wanted& wanted) const;
    /// Until when the domains under the wildcard order no certificate of their own.
    [[nodiscard]] std::int64_t covers_until(const WantedEntry* wildcard) const;
    [[nodiscard]] std::int64_t visit_at(const std::string& domain, const Wanted& wanted) const;
    [[nodiscard]] OrderPause retry(std::int64_t now, std::int64_t since, std::int64_t least,
                                   const std::string& reason) const;
    [[nodiscard]] StepRequest begin(OrderStep step, const std::string& domain);
    [[nodiscard]] std::optional<StepRequest> poll_order(std::int64_t now);
    [[nodiscard]] std::optional<StepRequest> poll_visit(std::int64_t now);

    [[nodiscard]] std::int64_t paused_until(const DomainRecord& record, const Wanted& wanted) const;
    [[nodiscard]] std::int64_t order_at(const std::string& domain, const Wanted& wanted) const;
    [[nodiscard]] std::int64_t due_at(const std::string& domain, const Wanted& wanted) const;
    [[nodiscard]] bool has_room() const;
    [[nodiscard]] bool may_place(std::int64_t now, const std::string& domain, Wanted& wanted);
    void take_check(std::int64_t now, const std::string& domain, Wanted& wanted,
                    const StepResult& result);
    void take_visit(std::int64_t now, Wanted& wanted, const StepResult& result);
    void take_window(std::int64_t now, Wanted& wanted, const StepResult& result);
    void take_order(std::int64_t now, const StepRequest& step, Wanted& wanted,
                    const StepResult& result);
    void take_outage(std::int64_t now, const std::string& domain, const StepResult& result);
    void take_refusal(std::int64_t now, const std::string& domain, Wanted& wanted,
                      const StepResult& result);
    void mark_refused(const std::string& domain);

    // dns_steps.cc
    [[nodiscard]] bool may_write(const std::string& domain, const std::string& txt_name) const;
    [[nodiscard]] std::string progress_of(std::int64_t now, const std::string& domain,
                                          const Wanted& wanted) const;
    void list_value(std::int64_t now, const StepRequest& step);
    [[nodiscard]] std::int64_t withdraw_at(const PublishedValue& published) const;
    [[nodiscard]] std::optional<StepRequest> poll_withdrawal(std::int64_t now);
    void take_publication(std::int64_t now, const StepRequest& step, Wanted& wanted,
                          const StepResult& result);
    void take_withdrawal(std::int64_t now, const StepRequest& step, const StepResult& result);
    static void take_name_servers(std::int64_t now, std::int64_t refusals, Wanted& wanted,
                                  const StepResult& result);

    Authority authority_;
    DnsZone zone_;
    bool is_zone_unread_ = false;  ///< See RecordsResult.
    OrderLedger ledger_;           ///< Has a record for each of `wanted_`.
    std::uint64_t revision_ = 0;
    std::map<std::string, Wanted> wanted_;
    std::map<std::string, OrderStep> running_;
    std::optional<std::int64_t> unavailable_since_;
    OrderPause outage_;  ///< A restart ends it: the operator may have corrected a setting.
    Random random_;
};

}  // namespace scrimp::service
