#include "app/cluster/seeding.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "runtime/host/log.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

seed::KeeperConfig keeper_config(const Config& config, const Endpoint& self,
                                 const std::vector<service::SnapshotMember>& known,
                                 const SeedingParts& means) {
    seed::KeeperConfig keeper;
    keeper.fetches = means.store != nullptr;
    keeper.publishes = means.publisher != nullptr;
    keeper.self = self;
    keeper.remembered = endpoints_of(known);
    keeper.publish_period = config.load_balancer_config.push_period;
    keeper.publish_jitter = config.load_balancer_config.push_jitter;
    return keeper;
}

}  // namespace

std::vector<Endpoint> endpoints_of(const std::vector<service::SnapshotMember>& members) {
    std::vector<Endpoint> endpoints;
    endpoints.reserve(members.size());
    for (const service::SnapshotMember& member : members) endpoints.push_back(member.endpoint);
    return endpoints;
}

Seeding::Seeding(boost::asio::io_context& loop, const Config& config, const Endpoint& self,
                 const std::vector<service::SnapshotMember>& known, SeedingParts means)
    : means_(std::move(means)),
      is_balancer_(config.load_balancer),
      keeper_(runtime::now(), keeper_config(config, self, known, means_), runtime::kernel_seed()),
      driver_(loop, keeper_, callbacks()) {}

runtime::SeedCallbacks Seeding::callbacks() {
    return {
        .fetch =
            [this](auto done) {
                means_.store->fetch(
                    [this, done = std::move(done)](Result<std::vector<Endpoint>> seeds) {
                        if (seeds)
                            std::ranges::copy(means_.further_seeds(), std::back_inserter(*seeds));
                        done(std::move(seeds));
                    });
            },
        .publish =
            [this](auto done) {
                // The resolver is asked for each publication, because the address may have changed.
                means_.advertised_address.look_up(
                    [this, done = std::move(done)](const Endpoint& self) {
                        means_.publisher->publish(self, [this, done](const Result<void>& outcome) {
                            means_.published();
                            done(outcome);
                        });
                    });
            },
        .join =
            [this](std::span<const Endpoint> seeds) {
                tried_.assign(seeds.begin(), seeds.end());
                return means_.gossip.join(seeds);
            },
        .reconnect = [this](std::span<const Endpoint> seeds) { means_.gossip.reconnect(seeds); },
        .waiting =
            [this](const seed::Waiting& waiting) {
                // The first balancer of a cluster has no seeds, and is found by others.
                const bool is_first = is_balancer_ && waiting.has_no_seeds;
                search_fault_ = is_first ? "" : waiting.reason;
                if (is_first) return;
                runtime::log_info("still looking for the cluster: " + waiting.reason +
                                  "; next try in " + rough_text(waiting.next_try) + " (attempt " +
                                  std::to_string(waiting.attempts) + ")");
            }};
}

void Publisher::publish(const Endpoint& self, std::function<void(Result<void>)> done) {
    store_.publish(self, [this, self, done = std::move(done)](const Result<void>& outcome) {
        report(self, outcome);
        done(outcome);
    });
}

void Publisher::report(const Endpoint& self, const Result<void>& outcome) {
    const Instant now = runtime::now();
    if (!outcome) {
        const auto line = failures_.handle_failed(now, outcome.error().message);
        if (line) runtime::log_warning("seeds: " + *line);
        return;
    }
    const auto log = [](const std::string& line) {
        runtime::log_event(runtime::LogLevel::Info, "seeds: " + line, routine_event());
    };
    if (const auto line = failures_.handle_worked(now)) log(*line);
    if (published_ != self) log(self.text() + " is published");
    published_ = self;
    published_at_ = now;
    published_unix_ = runtime::unix_seconds();
}

std::string Publisher::status(Instant now) const {
    if (failures_.ongoing()) return failures_.text(now);
    if (!published_) return "";
    return "seeds published " + rough_text(now - published_at_) + " ago";
}

std::string Publisher::record() const {
    const auto text = [](Instant moment) { return rfc3339(runtime::unix_seconds(moment)); };
    if (failures_.ongoing()) return failures_.text(text(failures_.began()));
    return published_ ? "published at " + text(published_at_) : "";
}

}  // namespace scrimp::app
