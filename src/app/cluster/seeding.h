// Joins the cluster through seeds and publishes this node as a seed: connects seed::Keeper and its
// driver to the seed store, the resolver and gossip.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/cluster/advertised_address.h"
#include "app/cluster/log_text.h"
#include "app/config/config.h"
#include "providers/providers.h"
#include "runtime/drivers/seed_driver.h"
#include "runtime/gossip/gossip_driver.h"
#include "seed/keeper.h"
#include "service/sites/snapshot.h"

namespace scrimp::app {

/// Publishes this node's address in the seed store. Reports the result in the log (the first
/// failure, then summaries at growing intervals, then the recovery) and in the status. If
/// publishing fails, only new nodes are affected: they cannot find the cluster.
class Publisher {
  public:
    /// `store` must support publishing (SeedStore::publishes) and must outlive this object.
    explicit Publisher(providers::SeedStore& store) : store_(store) {}

    /// Only one publication at a time.
    void publish(const Endpoint& self, std::function<void(Result<void>)> done);

    /// "seeds published 20 s ago" or "publishing has been failing since 3 min: REASON"; empty
    /// before the first result.
    [[nodiscard]] std::string status(Instant now) const;
    /// The last success in Unix seconds; 0: none yet.
    [[nodiscard]] std::int64_t published_at() const { return published_unix_; }
    /// Like status(), with times instead of ages, so that it can be compared with an earlier text:
    /// "published at 2026-11-23T18:12:31Z".
    [[nodiscard]] std::string record() const;
    [[nodiscard]] bool is_published() const { return published_ && !is_failing(); }
    [[nodiscard]] bool is_failing() const { return failures_.ongoing(); }
    /// The reason for the latest failure.
    [[nodiscard]] const std::string& failure() const { return failures_.reason(); }

  private:
    void report(const Endpoint& self, const Result<void>& outcome);

    providers::SeedStore& store_;
    FailureLog failures_{"publishing"};
    std::optional<Endpoint> published_;
    Instant published_at_{};
    std::int64_t published_unix_ = 0;
};

[[nodiscard]] std::vector<Endpoint> endpoints_of(
    const std::vector<service::SnapshotMember>& members);

/// The parts that Seeding connects.
struct SeedingParts {
    providers::SeedStore* store;  ///< Null: no store is configured.
    Publisher* publisher;         ///< Null: this node does not publish.
    AdvertisedAddress& advertised_address;
    runtime::GossipDriver& gossip;
    /// Called after each publication, successful or not: the publisher's status has changed.
    std::function<void()> published;
    /// Returns the seeds that are tried in addition to those of the store.
    std::function<std::vector<Endpoint>()> further_seeds;
};

/// The loop must not run after this object is destroyed.
class Seeding {
  public:
    /// `self`: the announced address. `known`: members from the snapshot of the previous run.
    Seeding(boost::asio::io_context& loop, const Config& config, const Endpoint& self,
            const std::vector<service::SnapshotMember>& known, SeedingParts means);

    /// The caller starts it once.
    [[nodiscard]] runtime::SeedDriver& driver() { return driver_; }
    /// The seeds of the latest join.
    [[nodiscard]] const std::vector<Endpoint>& tried() const { return tried_; }
    /// Why the latest search for the cluster failed; empty if none has.
    [[nodiscard]] const std::string& search_fault() const { return search_fault_; }

  private:
    [[nodiscard]] runtime::SeedCallbacks callbacks();

    SeedingParts means_;
    bool is_balancer_;
    std::vector<Endpoint> tried_;
    std::string search_fault_;
    seed::Keeper keeper_;
    runtime::SeedDriver driver_;
};

}  // namespace scrimp::app
