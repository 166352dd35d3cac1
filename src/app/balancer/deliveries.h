// Tells commands when a balancer serves their change, and has stored its access rules.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "app/balancer/proxy_driver.h"
#include "app/balancer/registry_driver.h"
#include "service/queries/served_tables.h"

namespace scrimp::app {

/// Stores the registry's access rules, so that they survive a restart.
struct RuleStore {
    /// Served once the current rules are on disk.
    std::function<service::Delivery()> delivery = [] { return service::Delivery(); };
    std::function<void()> retry = [] {};
    /// Stores the remembered sites too, and reports the outcome.
    std::function<service::DeliveryReader()> flush = [] {
        return [] { return service::Delivery(); };
    };
};

/// The loop must not run on after this object is destroyed.
class Deliveries {
  public:
    /// The references must outlive this object. `moved` is called when served() has changed.
    Deliveries(boost::asio::io_context& loop, RegistryDriver& routes, ProxyDriver& proxy,
               const ConfigHistory& history, std::function<void()> moved);

    void set_rule_store(RuleStore store) { rule_store_ = std::move(store); }
    void handle_ended(const proxy::RolloutEnded& end, bool is_accepted);
    /// A pin or an unpin replaces a rollout that may have failed.
    void handle_new_attempt() { served_tables_.handle_retry(); }
    /// Call when a delivery may have settled.
    void handle_moved();
    /// Repeats a failed rollout or write at once, because the operator may have removed the cause.
    void retry();

    /// Returns the revision of the table that every new connection gets. It is empty before the
    /// first rollout, and while a pinned generation is served.
    [[nodiscard]] std::optional<std::uint64_t> served() const;
    /// Whether the proxy serves the table `first` or a later one, and the access rules are stored.
    [[nodiscard]] service::Delivery delivery(std::optional<std::uint64_t> first) const;
    /// Follows the delivery of all that is known at this moment.
    [[nodiscard]] service::DeliveryReader watch();
    /// The same for a generation that was just pinned.
    [[nodiscard]] service::DeliveryReader watch_pin(const std::string& generation) const;
    /// Follows the storage of all that the registry remembers at this moment.
    [[nodiscard]] service::DeliveryReader watch_storage() const { return rule_store_.flush(); }
    /// Calls `then` once watch() is no longer pending, perhaps before this returns. If many callers
    /// wait, the oldest is dropped.
    void when_settled(std::function<void(const service::Delivery&)> then);

  private:
    struct Awaiting {
        service::DeliveryReader read;
        std::function<void(const service::Delivery&)> then;
    };

    [[nodiscard]] service::ProxyCondition proxy_condition() const;
    [[nodiscard]] service::Replacement::Kind take_served_table();
    void end_overlaps(Instant now);

    RegistryDriver& routes_;
    ProxyDriver& proxy_;
    const ConfigHistory& history_;
    std::function<void()> moved_;
    service::ServedTables served_tables_;
    std::shared_ptr<const service::RoutingTable> accepted_;  ///< Null if it is unknown.
    RuleStore rule_store_;
    std::deque<Awaiting> awaiting_;
    runtime::DeadlineTimer overlap_timer_;
};

}  // namespace scrimp::app
