#include "app/balancer/balancer.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "app/balancer/start_facts.h"
#include "app/engines/engines.h"
#include "runtime/host/state_layout.h"

namespace scrimp::app {

Result<std::unique_ptr<Balancer>> Balancer::open(
    boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
    const std::optional<std::vector<service::SnapshotMember>>& remembered,
    runtime::LineBudget& budget, const service::RoutingMemory& routing, std::int64_t known_at) {
    const proxy::RolloutConfig rollout = rollout_config(config);
    const auto found = find_texts(config, rollout);
    if (!found) return tl::unexpected(found.error());
    const FindReaders readers = target_readers(config);
    restrict_target(generator_of(config), rollout.target_path, readers());
    if (const std::string missing = missing_http3(config, rollout.options); !missing.empty())
        runtime::log_warning(missing);
    auto history = std::make_unique<ConfigHistory>(
        files, config.state_dir.empty() || rollout.target_path.empty()
                   ? ""
                   : runtime::state::generations.path(config.state_dir));
    if (const auto loaded = history->load(); !loaded) {
        runtime::log_warning("configurations are not kept for a rollback: " +
                             loaded.error().message);
    }

    service::StartFacts facts = read_start_facts(config, *found, *history);
    facts.remembers_members = remembered.has_value();
    facts.routing = routing;
    const bool needs_record = facts.guard_record.empty() || facts.is_record_outdated;
    const std::string guard_record = facts.guard_record;
    service::BalancerStart start(runtime::unix_seconds(), std::move(facts));
    const service::RoutingTable served = start.take_served_table();

    std::unique_ptr<Balancer> balancer(new Balancer(loop, files, config, budget, rollout, *found,
                                                    readers, std::move(history), std::move(start)));
    balancer->openings_.begin(served);
    balancer->lockouts_.begin(guard_record);
    balancer->proxy_.set_traffic(balancer->traffic());
    balancer->proxy_.begin(served, needs_record);
    balancer->routes_.restore(remembered.value_or(std::vector<service::SnapshotMember>()),
                              known_at);
    balancer->generations_.begin();
    balancer->routes_.begin();
    if (const service::BalancerStart& begun = balancer->routes_.start(); begun.awaits_members()) {
        runtime::log_info("keeping the configuration in " + rollout.target_path +
                          (begun.next_deadline() == never
                               ? " until a backend joins"
                               : " for a few seconds, in case a backend joins"));
    }
    return balancer;
}

Balancer::Balancer(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
                   runtime::LineBudget& budget, const proxy::RolloutConfig& rollout,
                   const FoundConfigs& found, const FindReaders& readers,
                   std::unique_ptr<ConfigHistory> history, service::BalancerStart start)
    : history_(std::move(history)),
      openings_(budget),
      request_log_(loop, config),
      log_relay_(loop, ProxyFiles(config)),
      lockouts_(loop, files, request_log_.thread(), config, *history_),
      routes_(loop, files, request_log_.thread(), config, budget, std::move(start),
              registry_hooks()),
      bans_(loop, files, config, routes_,
            [this](const auto& then) {
                deliveries_.when_settled([then](const service::Delivery&) { then(); });
            }),
      proxy_(loop, config, rollout, found, readers, registry(), *history_, budget, proxy_hooks()),
      deliveries_(loop, routes_, proxy_, *history_, [this] { handle_moved(); }),
      generations_(*history_, routes_, proxy_, openings_,
                   [this](const auto& step) {
                       deliveries_.handle_new_attempt();
                       step();
                       handle_moved();
                   }),
      connection_limit_(loop, request_log_.thread(), ProxyFiles(config)),
      folders_(loop, proxy_program(config)),
      folder_access_(loop, generator_of(config).runs_pcre, [this] { proxy_.handle_folders(); }),
      php_(loop),
      traffic_(loop, config, rollout.options,
               [this](const auto& instance, const auto& outcomes) {
                   routes_.outliers().handle_requests(instance, outcomes);
                   listeners_.requests(instance, outcomes);
                   if (outcomes.has_early_hints) proxy_.handle_early_hints(instance.second);
               }),
      running_requests_(loop, request_log_.thread(), routes_, traffic_,
                        generator_of(config).marks_long_lived) {
    folder_access_.set_configured(config.applications);
}

void Balancer::use_baseline(admin::Baseline& baseline, const std::function<void()>& changed) {
    folders_.use_baseline(baseline, changed);
    folder_access_.use_baseline(baseline, changed);
}

RegistryDriver::Hooks Balancer::registry_hooks() {
    return {.table_changed = [this] { traffic_.handle_table(registry().table()); },
            .roll_out = [this] { proxy_.roll_out(); },
            .moved = [this] { handle_moved(); }};
}

ProxyDriver::Hooks Balancer::proxy_hooks() {
    const auto files_read = [this] {
        generations_.handle_certificates();
        routes_.set_foreign_sites(proxy_.foreign_sites().holders());
    };
    const auto rolling_out = [this] {
        openings_.handle_table(registry());
        routes_.monitor().handle_table(registry().table());
        folders_.watch(registry().table());
        php_.watch(registry().table());
    };
    const auto ended = [this](const proxy::RolloutEnded& end, bool is_accepted) {
        if (is_accepted && !proxy_.rollout().serves_pinned)
            routes_.monitor().handle_served(end.revision);
        if (is_accepted) lockouts_.handle_served(proxy_, registry());
        if (is_accepted) log_relay_.handle_reload();
        bans_.addresses().handle_rollout();
        deliveries_.handle_ended(end, is_accepted);
        listeners_.sites_changed();
        handle_moved();
    };
    return {.files_read = files_read,
            .folder_access = [this] { return folder_access_.access_for(registry().table()); },
            .rolling_out = rolling_out,
            .ended = ended,
            .sites_changed = [this] { listeners_.sites_changed(); },
            .silence_changed = [this] { handle_moved(); }};
}

void Balancer::apply(const Config& config) {
    proxy_.apply(config);
    routes_.apply(config);
    bans_.apply(config);
    folder_access_.set_configured(config.applications);
}

void Balancer::handle_moved() {
    routes_.touch_upstreams();
    lockouts_.handle_registry(registry());
    listeners_.moved();
    deliveries_.handle_moved();
}

void Balancer::stop(std::function<void()> then) {
    traffic_.close();
    lockouts_.stop();
    bans_.save();
    proxy_.stop([this, then = std::move(then)] { log_relay_.stop(then); });
}

std::vector<Problem> Balancer::problems() const {
    std::vector<Problem> all;
    for (std::vector<Problem> part :
         {proxy_.problems(), generations_.problems(), routes_.problems(), folders_.problems(),
          folder_access_.problems(), php_.problems(), connection_limit_.problems(),
          lockouts_.problems(), log_relay_.problems(), router_watch_.problems()})
        std::ranges::move(part, std::back_inserter(all));
    return all;
}

}  // namespace scrimp::app
