#include "app/balancer/registry_driver.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "admin/judgement/proxy_problems.h"
#include "app/balancer/host_network.h"
#include "app/balancer/proxy_files.h"
#include "app/balancer/rollout_setup.h"
#include "app/cluster/log_text.h"
#include "plan/sites/lan_problems.h"
#include "problems/node_kinds.h"
#include "runtime/drivers/peer_calls.h"
#include "service/application/access_control.h"
#include "service/routing/operator_commands.h"
#include "service/sites/release_obstacle.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// The node itself listens on these TCP ports, so the proxy cannot.
std::vector<std::uint16_t> own_ports(const Config& config) {
    std::vector<std::uint16_t> ports{config.bind.port};
    if (config.admin_listen) ports.push_back(config.admin_listen->port);
    return ports;
}

std::string refusal_line(const service::Refusal& refusal) {
    const std::string what =
        refusal.application.empty() ? "" : ", application '" + refusal.application + "'";
    return "refused: " + refusal.member_name + what + ": " + refusal.reason;
}

}  // namespace

RegistryDriver::RegistryDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                               runtime::FileThread& helper_calls, const Config& config,
                               runtime::LineBudget& budget, service::BalancerStart start,
                               Hooks hooks)
    : hooks_(std::move(hooks)),
      budget_(budget),
      start_(std::move(start)),
      registry_(own_ports(config), config.load_balancer_config.policy,
                config.load_balancer_config.rotation.rotation),
      advertises_loopback_(is_on_loopback(config)),
      addresses_(
          loop,
          [this] {
              probe_host();
              run_actions();
          },
          /*watches_routes=*/true),
      maintenance_(files, config.state_dir, config.state_name(), registry_),
      monitor_(
          loop, config.load_balancer_config.rotation.sight, registry_, budget,
          [this] { run_actions(); },
          [&helper_calls, proxy = ProxyFiles(config)](const Endpoint& upstream, auto done) {
              helper_calls.run([proxy, upstream] { return proxy.disconnect(upstream); },
                               std::move(done));
          }),
      outliers_(loop, registry_, config.load_balancer_config.render.backend_ca_path,
                [this] { run_actions(); }),
      trust_(loop, registry_, config.load_balancer_config.render.backend_ca_path,
             [this] {
                 upstreams_.touch();
                 run_actions();
             }),
      upstream_log_(loop, budget),
      upstreams_(loop, registry_,
                 [this](const auto& statuses) {
                     upstream_log_.log_changes(statuses);
                     for (const auto& listener : upstreams_listeners_) listener(statuses);
                     monitor_.set_upstreams(statuses);
                     outliers_.set_upstreams(statuses);  // Last, since it may change the registry.
                 }),
      timer_(loop, [this](Instant now) {
          start_.handle_deadline(now);
          registry_.handle_clock(now, runtime::unix_seconds());
          registry_.handle_deadline(now);
          run_actions();
      }) {
    registry_.configure(runtime::now(), [&config](service::RoutingSettings& settings) {
        if (config.has_applications) settings.own_name = config.node_name;
        settings.admission = config.load_balancer_config.admission;
        settings.fetches_changes = true;
        // A template chooses its TLS server name itself.
        settings.verifies_targets = config.load_balancer_config.generator != "custom";
    });
    registry_.update(runtime::now(), [](service::RoutingFacts& facts) {
        facts.ledger.caches.seed(static_cast<std::uint64_t>(runtime::random_call_number()));
        return false;
    });
    outliers_.set_ejection(config.load_balancer_config.rotation.rotation.ejects_outliers);
    probe_host();
}

void RegistryDriver::restore(const std::vector<service::SnapshotMember>& members,
                             std::int64_t known_at) {
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    if (const auto memory = start_.take_memory())
        registry_.restore(runtime::now(), members, *memory, known_at);
    for (const Problem& each : problems()) runtime::log_warning(each.text());
}

void RegistryDriver::begin() {
    start_.begin(runtime::now(), !registry_.table().routes.empty());
    run_actions();
}

void RegistryDriver::apply(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    std::map<std::string, std::vector<std::string>> replaced;
    for (const service::BackendView& each : registry_.members().views()) {
        replaced[each.member_name] = replaced_guards(registry_.facts(), each.member_name);
    }
    registry_.configure(runtime::now(), [&](service::RoutingSettings& settings) {
        settings.policy = given.policy;
        settings.rotation = given.rotation.rotation;
        settings.admission = given.admission;
    });
    for (const auto& [member, before] : replaced) {
        if (replaced_guards(registry_.facts(), member) != before) refused_(member);
    }
    outliers_.set_ejection(given.rotation.rotation.ejects_outliers);
    monitor_.set_config(given.rotation.sight);
}

void RegistryDriver::handle_event(const swim::MemberEvent& event) {
    if (event.change == swim::Change::Joined) handle_met();
    monitor_.handle_event(event);
}

void RegistryDriver::handle_met() {
    start_.handle_met(runtime::now());
    arm_timer();
}

void RegistryDriver::handle_own(const swim::Profile& own, const std::string& list_text) {
    const Instant now = runtime::now();
    registry_.handle_own(now, own);
    if (!list_text.empty()) {
        own_list_ = std::make_shared<const std::string>(list_text);
        (void)registry_.handle_list(now, own.name, service::digest_of(list_text), own_list_,
                                    std::string(service::source_metadata));
    }
    handle_met();  // This machine may be the whole cluster.
    run_actions();
}

void RegistryDriver::handle_list(const service::ListLearned& learned) {
    const std::optional<std::size_t> taken = registry_.handle_list(
        runtime::now(), learned.member, learned.digest, learned.text, learned.source);
    if (taken) {
        budget_.info("learned " + counted(*taken, "application") + " of " + shown(learned.member) +
                         " from " + shown(learned.source),
                     routine_event());
    }
    run_actions();
}

void RegistryDriver::set_address(const Endpoint& advertised) {
    advertises_loopback_ = advertised.is_loopback();
    probe_host();
    run_actions();
}

void RegistryDriver::set_asker(std::function<void(const service::AskName&)> ask) {
    ask_ = std::move(ask);
    for (const service::AskName& each : std::exchange(unasked_, {})) ask_(each);
}

void RegistryDriver::handle_name_answered(const swim::NameAnswered& answer) {
    registry_.handle_name_answered(runtime::now(), answer.name, answer.endpoint, answer.is_there,
                                   answer.is_probed);
    run_actions();
}

void RegistryDriver::handle_blackout() {
    monitor_.handle_blackout();
    registry_.handle_blackout(runtime::now());
    run_actions();
}

void RegistryDriver::change(const std::function<void(service::Registry*)>& change) {
    change(&registry_);
    run_actions();
}

void RegistryDriver::set_foreign_sites(std::vector<service::ForeignSite> sites) {
    std::ranges::sort(sites);
    if (sites == registry_.facts().settings.foreign) return;
    registry_.configure(runtime::now(),
                        [&sites](service::RoutingSettings& settings) { settings.foreign = sites; });
    registry_.settle(runtime::now());
    run_actions();
}

void RegistryDriver::set_bans(std::vector<Network> usual, std::vector<Network> with_streams) {
    const service::RoutingSettings& known = registry_.facts().settings;
    if (usual == *known.bans && with_streams == *known.bans_with_streams) return;
    registry_.configure(runtime::now(), [&](service::RoutingSettings& settings) {
        settings.bans = service::Shared(std::move(usual));
        settings.bans_with_streams = service::Shared(std::move(with_streams));
    });
    arm_timer();
}

void RegistryDriver::set_maintenance(bool on, const service::MaintenanceTarget& target,
                                     const std::string& reason, bool is_known,
                                     const BalancerMaintenance::Said& said) {
    maintenance_.set(on, target, reason, is_known, said);
    run_actions();
}

void RegistryDriver::take_maintenance(const service::Decision& decision) {
    maintenance_.take(decision.is_on, decision.target, decision.reason);
    run_actions();
}

Result<std::string> RegistryDriver::release(const std::string& subject, bool is_repeated) {
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    const bool released = registry_.release(runtime::now(), subject);
    run_actions();
    const std::string name = "'" + shown(subject) + "'";
    std::string done = name + " is released: its sites without a backend are forgotten, " +
                       "and access rules of backends that are gone no longer apply";
    if (released) return done;
    const auto obstacle = service::release_obstacle(
        registry_.plan().upstreams, subject, [this](const std::string& member) {
            using enum service::BackendPresence;
            if (monitor_.keeps_offline(member)) return Offline;
            return registry_.members().is_unconfirmed(member) ? Unconfirmed : Running;
        });
    const auto is_guard_of_subject = [&subject](const service::OptionInForce* each) {
        const service::OptionChange& change = each->change;
        return service::has_guard(change.value()) &&
               service::is_called(change.application, subject);
    };
    if (obstacle &&
        std::ranges::any_of(registry_.facts().ledger.sites.in_force(), is_guard_of_subject)) {
        return fail(*obstacle +
                    ". To remove only a guard, run `scrimplb unset SITE KEY` on a backend");
    }
    if (obstacle) return fail(*obstacle);
    if (is_repeated) return done;
    return fail(
        name +
        " is not a site that has lost its backends; to list those sites, run: scrimplb status");
}

void RegistryDriver::set_forgotten(const std::map<std::string, std::int64_t>& members) {
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    registry_.handle_forgotten(runtime::now(), members);
    monitor_.handle_forgotten();
}

void RegistryDriver::accept_lost_guards() {
    service::accept_lost_guards(registry_, runtime::now());
    start_.handle_accepted();
    run_actions();
}

void RegistryDriver::arm_timer() {
    timer_.arm(std::min({registry_.next_deadline(), start_.next_deadline(), rollout_latest_}));
    trust_.arm_timer();
}

std::vector<Problem> RegistryDriver::problems() const {
    std::vector<Problem> all;
    if (registry_.facts().ledger.lost_guards) {
        all.push_back(
            admin::lost_guards_problem(registry_.plan().weakened_sites, start_.awaits_operator()));
    }
    std::ranges::move(
        plan::lan_problems(registry_.table(), registry_.facts().settings.local_networks),
        std::back_inserter(all));
    if (monitor_.guarded() > 0) {
        all.push_back(
            {&problems::backends_unreachable, "",
             "Many backends have become unreachable at once, so the cause may be this machine's "
             "own network. Their routes are kept.",
             "Check this machine's network connection. `scrimplb routes` lists the backends."});
    }
    return all;
}

void RegistryDriver::probe_host() {
    registry_.set_host(runtime::now(), own_host(advertises_loopback_));
    registry_.configure(runtime::now(), [](service::RoutingSettings& settings) {
        const service::HostNetwork host = read_host_network();
        settings.local_networks = service::local_networks(host);
        settings.local_routers = service::local_routers(host);
    });
}

void RegistryDriver::run_actions() {
    bool any_refused = false;
    while (const std::optional<service::RegistryAction> action = registry_.poll_action()) {
        std::visit(Overloaded{[this](const service::TableChanged&) {
                                  start_.handle_table(runtime::now());
                                  hooks_.table_changed();
                              },
                              [this](const service::MissingBackend& unheard) {
                                  start_.handle_missing_backend();
                                  monitor_.handle_event(unheard.death);
                              },
                              [this](const service::AskName& ask) {
                                  ask_ ? ask_(ask) : unasked_.push_back(ask);
                              },
                              [&](const service::Refusal& refusal) {
                                  budget_.warning(refusal_line(refusal));
                                  any_refused = true;
                              }},
                   *action);
    }
    roll_out_if_due();
    if (any_refused || registry_.plan().refusals.size() != told_refusals_.size()) tell_refused();
    arm_timer();
    hooks_.moved();
}

/// A new target is verified until it has been checked, which would fail the first requests to a
/// self-signed one. So the rollout waits for that check, and for the table with its result.
void RegistryDriver::roll_out_if_due() {
    constexpr Duration wait_max = std::chrono::seconds{2};
    const Instant now = runtime::now();
    if (start_.poll_action()) rollout_latest_ = std::min(rollout_latest_, now + wait_max);
    if (rollout_latest_ == never) return;
    awaits_certificates_ =
        now < rollout_latest_ && (registry_.facts().health.targets.is_undecided() ||
                                  (awaits_certificates_ && !registry_.settled_revision()));
    if (awaits_certificates_) return;
    rollout_latest_ = never;
    hooks_.roll_out();
}

void RegistryDriver::tell_refused() {
    std::vector<service::Refusal> changed;
    std::ranges::set_symmetric_difference(told_refusals_, registry_.plan().refusals,
                                          std::back_inserter(changed));
    told_refusals_ = registry_.plan().refusals;
    const auto repeated = std::ranges::unique(changed, {}, &service::Refusal::member_name);
    changed.erase(repeated.begin(), repeated.end());
    for (const service::Refusal& each : changed) refused_(each.member_name);
}

}  // namespace scrimp::app
