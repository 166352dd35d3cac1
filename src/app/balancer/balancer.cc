#include "app/balancer/balancer.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "app/balancer/rollout_setup.h"
#include "app/cluster/log_text.h"
#include "app/engines/engines.h"
#include "base/machine.h"
#include "base/strings.h"
#include "plan/sites/rollback_review.h"
#include "problems/node_kinds.h"
#include "proxy/generator/boot_text.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/line_diff.h"
#include "proxy/generator/shared_certificates.h"
#include "proxy/generator/table_diff.h"
#include "runtime/host/files.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/routing/guards.h"
#include "service/routing/release_obstacle.h"
#include "service/routing/snapshot.h"
#include "text/text_format.h"

namespace scrimp::app {

namespace {

Problem lost_pin_problem() {
    return {&problems::pin_lost, "",
            "The files that record a rollback are missing or damaged, so the balancer applies new "
            "changes again.",
            "Run `scrimplb config rollback` to pin an earlier configuration, or `scrimplb config "
            "unpin` to accept the current one."};
}

/// The node itself listens on these TCP ports, so the proxy cannot.
std::vector<std::uint16_t> own_ports(const Config& config) {
    std::vector<std::uint16_t> ports{config.bind.port};
    if (config.admin_listen) ports.push_back(config.admin_listen->port);
    return ports;
}

std::set<std::string> container_applications(const Config& config) {
    std::set<std::string> names;
    for (const ContainerStatus& container : config.containers.containers) {
        for (const std::string& name : container.applications) names.insert(lower(name));
    }
    return names;
}

/// Returns false if another program, such as the Go program, has replaced the file since this
/// node's latest rollout, or if the file cannot be read.
bool contains_latest_generation(const std::string& path, const proxy::Generator& generator,
                                const ConfigHistory& history) {
    if (history.generations().empty()) return false;
    const auto installed = runtime::read_file(path, target_bytes_max);
    if (!installed) {
        runtime::log_warning("cannot compare the proxy's configuration with the history: " +
                             installed.error().message);
        return false;
    }
    return *installed && generator.generation_in(**installed) == history.generations().front().name;
}

/// See ReloadWatch.
std::function<ReloadWatch::Found()> look_after_reloads(const Config& config) {
    const Engine* const engine = engine_of(config);
    if (engine == nullptr || config.load_balancer_config.generator_target.empty()) return nullptr;
    return [engine, paths = engine->paths(config),
            port = config.load_balancer_config.render.http_port] {
        const auto ending = engine->find_ending_connections(paths, port);
        return ReloadWatch::Found{engine->count_old_workers(port), ending.value_or(Problem{})};
    };
}

/// Returns a problem for each option that the proxy does not apply in full, with its applications.
std::vector<Problem> weakened_options(const proxy::Generator& generator,
                                      const service::RoutingTable& table) {
    if (generator.weakens == nullptr) return {};
    std::map<std::string, std::set<std::string>> names;
    for (const service::Route& route : table.routes) {
        const auto how = generator.weakens(route.application);
        if (how) names[*how].insert("'" + route.application.name.text() + "'");
    }
    std::vector<Problem> found;
    found.reserve(names.size());
    for (const auto& [how, all] : names) {
        const std::string applications = shortened_list(all);
        found.push_back(
            {&problems::proxy_limitation, applications,
             fmt::format("An option of {} is not fully enforced: {}.", applications, how),
             "Set the same limit in the application too."});
    }
    return found;
}

}  // namespace

Result<std::unique_ptr<Balancer>> Balancer::open(
    boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
    const std::optional<std::vector<service::SnapshotMember>>& remembered,
    runtime::LineBudget& budget, const service::RoutingMemory& routing, std::int64_t known_at) {
    const proxy::RolloutConfig rollout = rollout_config(config);
    const auto found = find_texts(config, rollout);
    if (!found) return tl::unexpected(found.error());
    const FindReaders readers = target_readers(config);
    restrict_target(generator_of(config), rollout.target_path, readers());
    if (const std::string missing = missing_http3(config, rollout.options); !missing.empty()) {
        runtime::log_warning(missing);
    }
    std::unique_ptr<Balancer> balancer(
        new Balancer(loop, files, config, rollout, *found, readers, budget));
    balancer->begin(config.load_balancer_config.generator_target, remembered, routing, known_at);
    return balancer;
}

Balancer::Balancer(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
                   const proxy::RolloutConfig& rollout, const FoundConfigs& found,
                   const FindReaders& readers, runtime::LineBudget& budget)
    : generator_(generator_of(config)),
      keeper_(loop, certificate_paths(config), certificate_store(config),
              [this] { handle_certificates(); }),
      target_path_(rollout.target_path),
      own_name_(printable(config.node_name)),
      container_applications_(container_applications(config)),
      history_(files, config.state_dir.empty() || target_path_.empty()
                          ? ""
                          : config.state_dir + "/history"),
      target_has_text_(found.target && !found.target->empty()),
      budget_(budget),
      registry_(own_ports(config), config.load_balancer_config.policy,
                config.load_balancer_config.rotation.rotation),
      advertises_loopback_(is_on_loopback(config)),
      addresses_(loop,
                 [this] {
                     probe_host();
                     run_actions();
                 }),
      maintenance_(files, config.state_dir, config.state_name(), registry_),
      monitor_(
          loop, config.load_balancer_config.rotation.sight, registry_, budget,
          [this] { run_actions(); },
          [this, proxy = ProxyFiles(config)](const Endpoint& upstream, auto done) {
              request_log_.thread().run([proxy, upstream] { return proxy.disconnect(upstream); },
                                        std::move(done));
          }),
      outliers_(loop, registry_, [this] { run_actions(); }),
      news_(loop, budget),
      upstreams_(loop, registry_,
                 [this](const auto& statuses) {
                     news_.log_changes(statuses);
                     upstreams_listener_(statuses);
                     outliers_.set_upstreams(statuses);  // Last, since it may change the registry.
                 }),
      rollout_(generator_, rollout, found.target, found.last_good),
      proxy_files_(loop, "the disk with " + target_path_, "changes do not reach the proxy"),
      driver_(
          loop, rollout_, proxy_files_,
          {.ended = [this](const proxy::RolloutEnded& end) { report(end); },
           .noticed = [](const proxy::RolloutNotice& notice) { runtime::log_warning(notice.text); },
           .count_old_workers =
               [engine = engine_of(config), port = config.load_balancer_config.render.http_port] {
                   return engine == nullptr ? proxy::OldWorkers{} : engine->count_old_workers(port);
               },
           .before_swap = extra_file_step(config, readers),
           .readers = readers,
           .installed_path = rollout.installed_path,
           .reclaim_memory = [proxy = ProxyFiles(config)] { return proxy.reclaim_memory(); }}),
      restorer_(generator_, history_,
                {.options = [this]() -> const proxy::RenderOptions& { return rollout_.options(); },
                 .activate =
                     [this](const std::string& name, const std::string& text) {
                         served_tables_.handle_retry();
                         driver_.handle_pin(name, text);
                         handle_moved();
                     }}),
      reloads_(loop, proxy_files_, look_after_reloads(config)),
      foreign_(loop, proxy_files_, ProxyFiles(config),
               [this](bool needs_rollout) { handle_foreign_sites(needs_rollout); }),
      request_log_(loop, config),
      connection_limit_(loop, request_log_.thread(), ProxyFiles(config)),
      folders_(loop, proxy_program(config)),
      traffic_(loop, config, rollout.options,
               [this](const auto& instance, const auto& outcomes) {
                   outliers_.handle_requests(instance, outcomes);
               }),
      ping_(
          loop, generator_, rollout,
          [this](const std::string& generation) { recall_served_table(generation); },
          [this] { handle_moved(); }),
      overlap_timer_(loop, [this](Instant now) { end_overlaps(now); }),
      timer_(loop,
             [this](Instant when) {
                 registry_.handle_clock(when, runtime::unix_seconds());
                 registry_.handle_deadline(when);
                 run_actions();
             }),
      first_table_(loop, [this](Instant) {
          holding_ = false;
          roll_out();
      }) {
    if (config.has_applications) registry_.set_own_name(config.node_name);
    registry_.expect_changes();
    registry_.set_admission(runtime::now(), config.load_balancer_config.admission);
    outliers_.set_ejection(config.load_balancer_config.rotation.rotation.ejects_outliers);
    probe_host();
    handle_certificates();
}

void Balancer::begin(const std::string& installed_path,
                     const std::optional<std::vector<service::SnapshotMember>>& remembered,
                     service::RoutingMemory routing, std::int64_t known_at) {
    if (const auto loaded = history_.load(); !loaded) {
        runtime::log_warning("configurations are not kept for a rollback: " +
                             loaded.error().message);
    }
    const auto recorded = service::parse_guard_record(history_.latest_guards());
    const service::RoutingTable served_before = recorded.value_or(service::RoutingTable());
    openings_.begin(served_before);
    foreign_.set_served(served_before);
    if (routing.is_incomplete)
        service::complete_from(served_before, runtime::unix_seconds(), routing);
    remembers_ = remembered.has_value();
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    if (remembers_ || routing.is_incomplete || !routing.records.rules.empty() ||
        !routing.records.changes.empty()) {
        registry_.restore(runtime::now(),
                          remembered.value_or(std::vector<service::SnapshotMember>()), routing,
                          known_at);
    }
    holding_ = target_has_text_;
    if (holding_) {
        // If all backends were already gone, waiting protects no site. It would only keep renewed
        // certificates from the proxy, for as long as the backends stay away.
        const bool serves_nothing =
            remembers_ && registry_.table().routes.empty() && recorded &&
            recorded->routes.empty() &&
            contains_latest_generation(installed_path, generator_, history_);
        if (serves_nothing) first_table_.arm(runtime::now() + service::confirmation_grace);
        runtime::log_info("keeping the configuration in " + target_path_ +
                          (serves_nothing ? " for a few seconds, in case a backend joins"
                                          : " until a backend joins"));
    }
    if (!history_.lost_pin().empty()) {
        runtime::log_error(as_sentence(history_.lost_pin()) + " " + lost_pin_problem().fix);
    } else if (!history_.pinned().empty()) {
        const std::string name = history_.pinned();
        const auto text = history_.text_of(*history_.find(name));
        if (text) {
            runtime::log_warning(
                "generation " + name +
                " is pinned: changes are not applied until you run 'scrimplb config unpin'");
            driver_.handle_pin(name, *text);
            restorer_.renew(*history_.find(name));
        } else {
            runtime::log_warning("cannot read the pinned generation: " + text.error().message);
        }
    }
    run_actions();
    // Even if the registry reports no change, the proxy needs its first configuration.
    if (!holding_ && !newest_) roll_out();
}

void Balancer::subscribe(MemberEvents& members) {
    members.subscribe([this](const swim::MemberEvent& event) {
        if (event.change == swim::Change::Joined) handle_met();
        monitor_.handle_event(event);
    });
}

void Balancer::handle_own(const swim::Profile& own, const std::string& list_text) {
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

void Balancer::handle_list(const service::ListLearned& learned) {
    const std::optional<std::size_t> taken = registry_.handle_list(
        runtime::now(), learned.member, learned.digest, learned.text, learned.source);
    if (taken) {
        budget_.info("learned " + counted(*taken, "application") + " of " + shown(learned.member) +
                         " from " + shown(learned.source),
                     routine_event());
    }
    run_actions();
}

void Balancer::probe_host() {
    registry_.set_host(runtime::now(), own_host(advertises_loopback_));
}

void Balancer::set_address(const Endpoint& advertised) {
    advertises_loopback_ = advertised.is_loopback();
    probe_host();
    run_actions();
}

void Balancer::set_asker(std::function<void(const service::AskName&)> ask) {
    ask_ = std::move(ask);
    for (const service::AskName& each : std::exchange(unasked_, {})) ask_(each);
}

void Balancer::handle_name_answered(const swim::NameAnswered& answer) {
    registry_.handle_name_answered(runtime::now(), answer.name, answer.endpoint, answer.is_there,
                                   answer.is_probed);
    run_actions();
}

void Balancer::handle_blackout() {
    monitor_.handle_blackout();
    registry_.handle_blackout(runtime::now());
    run_actions();
}

void Balancer::apply(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    container_applications_ = container_applications(config);
    std::map<std::string, std::vector<std::string>> replaced;
    for (const service::BackendView& each : registry_.backends()) {
        replaced[each.member_name] = registry_.replaced_guards(each.member_name);
    }
    registry_.set_policy(runtime::now(), given.policy);
    for (const auto& [member, before] : replaced) {
        if (registry_.replaced_guards(member) != before) refused_(member);
    }
    registry_.set_rotation(runtime::now(), given.rotation.rotation);
    registry_.set_admission(runtime::now(), given.admission);
    outliers_.set_ejection(given.rotation.rotation.ejects_outliers);
    monitor_.set_config(given.rotation.sight);
}

void Balancer::handle_met() {
    met_at_ = std::min(met_at_, runtime::now());
    stop_holding();
}

/// After a pause, in which more members may be heard of.
void Balancer::stop_holding() {
    if (!std::exchange(stops_holding_, true) && holding_) {
        first_table_.arm(runtime::now() +
                         (remembers_ ? remembered_table_settle : first_table_settle));
    }
}

void Balancer::run_actions() {
    bool any_refused = false;
    while (const std::optional<service::RegistryAction> action = registry_.poll_action()) {
        std::visit(Overloaded{[this](const service::TableChanged&) {
                                  traffic_.handle_table(registry_.table());
                                  if (!holding_) roll_out();
                                  if (probes_remembered_) stop_holding();
                              },
                              [this](const service::MissingBackend& unheard) {
                                  probes_remembered_ = true;
                                  monitor_.handle_event(unheard.death);
                              },
                              [this](const service::AskName& ask) {
                                  ask_ ? ask_(ask) : unasked_.push_back(ask);
                              },
                              [&](const service::Refusal& refusal) {
                                  report(refusal);
                                  any_refused = true;
                              }},
                   *action);
    }
    if (any_refused || registry_.refusals().size() != told_refusals_.size()) tell_refused();
    timer_.arm(registry_.next_deadline());
    handle_moved();
}

void Balancer::tell_refused() {
    std::vector<service::Refusal> changed;
    std::ranges::set_symmetric_difference(told_refusals_, registry_.refusals(),
                                          std::back_inserter(changed));
    told_refusals_ = registry_.refusals();
    const auto repeated = std::ranges::unique(changed, {}, &service::Refusal::member_name);
    changed.erase(repeated.begin(), repeated.end());
    for (const service::Refusal& each : changed) refused_(each.member_name);
}

void Balancer::handle_moved() {
    upstreams_.touch();
    moved_();
    for (Awaiting& each : std::exchange(awaiting_, {})) {
        const service::Delivery state = each.read();
        state.is_pending() ? awaiting_.push_back(std::move(each)) : each.then(state);
    }
}

/// The proxy serves a generation that no rollout of this process has built: it is pinned, or from
/// before the start.
void Balancer::recall_served_table(const std::string& generation) {
    if (served_table_ || std::exchange(recalled_, generation) == generation) return;
    const auto known = history_.find(generation);
    if (!known) return;
    history_.read(*known, [this](const Result<GenerationTexts>& texts) {
        if (served_table_ || !texts) return;
        auto table = service::parse_guard_record(texts->guards);
        if (!table) return;
        std::ranges::sort(table->routes, {}, &service::Route::application);
        served_table_ = std::make_shared<const service::RoutingTable>(*std::move(table));
        sites_changed_();
    });
}

void Balancer::roll_out() {
    // A text without the certificates would take them from their sites.
    awaits_files_ = !keeper_.is_complete() || !foreign_.admits(registry_.table());
    if (awaits_files_) return;
    newest_ = Handed{registry_.table().revision, runtime::now()};
    if (!oldest_) oldest_ = newest_;
    openings_.handle_table(registry_);
    monitor_.handle_table(registry_.table());
    folders_.watch(registry_.table());
    container_endpoints_ = proxy::container_endpoints(
        registry_.table(), own_name_, container_applications_, container_endpoints_);
    rollout_.set_container_endpoints(container_endpoints_);
    driver_.handle_table(registry_.table());
    const auto told = std::exchange(weakened_, weakened_options(generator_, registry_.table()));
    for (const Problem& each : weakened_) {
        if (std::ranges::find(told, each) == told.end()) budget_.warning(each.text());
    }
}

proxy::RolloutView Balancer::rollout() const {
    proxy::RolloutView view = rollout_.view();
    // The rollout counts only before a reload, and while it waits.
    if (view.waits_for.empty()) view.old_workers = reloads_.found().old_workers;
    if (awaits_files_ && !foreign_.fault().empty())
        view.waits_for = "the list of the proxy's own sites: " + foreign_.fault();
    return view;
}

/// A new certificate may be that of a new site of the operator's.
void Balancer::handle_certificates() {
    has_new_certificates_ = true;
    foreign_.read();
    sites_changed_();
}

/// Starts no rollout before the first table has been handed over, and none for a site whose file is
/// gone: the proxy serves that until an application takes its place.
void Balancer::handle_foreign_sites(bool needs_rollout) {
    rollout_.set_foreign(foreign_.domains_on(rollout_.options().https_port));
    rollout_.set_request_capacity(foreign_.request_capacity());
    rollout_.set_ca_directory(foreign_.ca_directory());
    if (std::exchange(has_new_certificates_, false)) driver_.handle_certificates(keeper_.known());
    restorer_.set_has_certificates(keeper_.is_complete());
    if (registry_.set_foreign_sites(runtime::now(), foreign_.holders())) run_actions();
    if (awaits_files_ || (needs_rollout && newest_)) roll_out();
}

void Balancer::report(const service::Refusal& refusal) {
    const std::string what =
        refusal.application.empty() ? "" : ", application '" + refusal.application + "'";
    budget_.warning("refused: " + refusal.member_name + what + ": " + refusal.reason);
}

/// Also ends the measurement of the rollout's duration.
std::string Balancer::take_figures(const proxy::RolloutEnded& end) {
    std::string line = "revision " + std::to_string(end.revision);
    if (!end.generation.empty()) line += ", generation " + end.generation;
    if (const service::RoutingTable& table = registry_.table(); table.revision == end.revision) {
        std::size_t upstreams = 0;
        for (const service::Route& route : table.routes) upstreams += route.upstreams.size();
        line += ", " + counted(table.routes.size(), "application") + ", " +
                counted(upstreams, "upstream");
    }
    if (oldest_ && oldest_->revision <= end.revision) {
        line += ", in " + milliseconds_text(runtime::now() - oldest_->at);
        oldest_ = newest_->revision > end.revision ? newest_ : std::nullopt;
    }
    line += ", " + counted(rollout_.reloads(), "reload") + " so far";
    if (rollout_.patches() > 0)
        line += ", " + counted(rollout_.patches(), "change") + " without one";
    return line;
}

void Balancer::report(const proxy::RolloutEnded& end) {
    const std::string figures = take_figures(end);
    if (!end.refusal.empty()) keeper_.handle_refusal(end.refusal);
    const bool well =
        end.verdict == proxy::Verdict::Activated || end.verdict == proxy::Verdict::Unchanged;
    if (auto accepted = rollout_.shared_accepted(); accepted || well) {
        served_table_ = std::move(accepted);
        recalled_.clear();
        recall_served_table(end.generation);
    }
    if (end.verdict == proxy::Verdict::Activated) {
        ping_.handle_confirmed();
        remember(end);
    }
    if (well) rolled_out_at_ = runtime::unix_seconds();
    if (std::exchange(reloads_seen_, rollout_.reloads()) != rollout_.reloads()) {
        reloads_.handle_reload();
    }
    if (well && !rollout_.view().serves_pinned) monitor_.handle_served(end.revision);
    record_delivery(end, well);
    sites_changed_();
    handle_moved();
    const std::string outcome(proxy::name_of(end.verdict));
    const std::string why =
        end.why + (end.why.empty() || end.detail.empty() ? "" : "; ") + end.detail;
    const std::string line =
        "rollout " + outcome + ": " + figures + (why.empty() ? "" : "; " + why);
    const EventFields fields{
        {"kind", "rollout"}, {"outcome", outcome}, {"figures", figures}, {"why", why}};
    // Peers can cause any number of rejected applications, so these lines count against the budget.
    if (end.verdict == proxy::Verdict::Rejected) return budget_.warning(line, fields);
    runtime::log_event(well ? runtime::LogLevel::Info : runtime::LogLevel::Warning, line, fields);
}

void Balancer::remember(const proxy::RolloutEnded& end) {
    if (target_path_.empty()) return;
    std::string text;
    if (driver_.written()) {
        text = *driver_.written();
    } else if (const auto read = runtime::read_file(target_path_, target_bytes_max);
               read && *read) {
        text = **read;  // An earlier process wrote it, and was killed before the reload.
    }
    if (text.empty()) return;
    handshake_samples_ = proxy::handshake_samples_in(text);
    const bool is_built = served_table_ && !rollout_.view().serves_pinned;
    history_.record(
        {.name = end.generation,
         .at = runtime::unix_seconds(),
         .revision = end.revision,
         .why = end.why,
         .bytes = 0},
        std::move(text),
        is_built ? service::render_guard_record(*served_table_, registry_.guarded_closed()) : "",
        [name = end.generation](const Result<void>& kept) {
            if (kept) return;
            runtime::log_warning("generation " + name + " is not kept: " + kept.error().message);
        });
}

void Balancer::pin(std::string_view name, bool drop_guards, Pinned pinned, Reviewed reviewed) {
    const auto generation = history_.find(name);
    if (!generation) return pinned(generation);
    history_.read(*generation,
                  [this, generation = *generation, drop_guards, pinned = std::move(pinned),
                   reviewed = std::move(reviewed)](const auto& texts) {
                      if (!texts) return pinned(tl::unexpected(texts.error()));
                      pin(generation, *texts, drop_guards, pinned, reviewed);
                  });
}

void Balancer::pin(const Generation& generation, const GenerationTexts& texts, bool drop_guards,
                   const Pinned& pinned, const Reviewed& reviewed) {
    const plan::RollbackReview review =
        plan::review_rollback(registry_, generation.name, texts.guards);
    const std::string& lost = review.lost;
    const bool proceeds = !reviewed || reviewed(review.access);
    if (!lost.empty() && !drop_guards) {
        return pinned(fail(lost + ". `scrimplb config rollback " + generation.name +
                           " --drop-guards` rolls back anyway"));
    }
    if (!proceeds) return pinned(restorer_.check(generation, texts));
    if (lost.empty()) return restorer_.restore(generation, texts, pinned);
    const auto report_openings = [this, lost, guards = texts.guards,
                                  pinned](const Result<Generation>& restored) {
        if (restored) {
            runtime::log_warning("rollback with --drop-guards: " + lost);
            openings_.handle_rollback(
                service::parse_guard_record(guards).value_or(service::RoutingTable()));
        }
        pinned(restored);
    };
    restorer_.restore(generation, texts, report_openings);
}

void Balancer::unpin(ConfigHistory::Kept unpinned) {
    if (history_.pinned().empty() && history_.lost_pin().empty()) {
        return unpinned(fail("no generation is pinned"));
    }
    history_.set_pinned("", [this, unpinned = std::move(unpinned)](const Result<void>& kept) {
        if (!kept) return unpinned(kept);
        runtime::log_info("unpinned: the latest configuration is applied");
        served_tables_.handle_retry();
        driver_.handle_unpin();
        handle_moved();
        unpinned(kept);
    });
}

std::optional<Problem> Balancer::reached_limit() const {
    const std::optional<Problem>& reached = connection_limit_.limits().reached;
    return reached && reached->kind != &problems::site_overloaded ? reached : std::nullopt;
}

std::vector<Problem> Balancer::problems() const {
    std::vector<Problem> all = keeper_.problems();
    // Unlike the limit of the whole proxy, one site's limit does not explain other sites' errors.
    if (const auto& reached = connection_limit_.limits().reached; reached && !reached_limit())
        all.push_back(*reached);
    if (Problem disk = proxy_files_.problem()) all.push_back(std::move(disk));
    if (!history_.lost_pin().empty()) all.push_back(lost_pin_problem());
    if (monitor_.guarded() > 0) {
        all.push_back(
            {&problems::backends_unreachable, "",
             "Many backends have become unreachable at once, so the cause may be this machine's "
             "own network. Their routes are kept.",
             "Check this machine's network connection. `scrimplb routes` lists the backends."});
    }
    all.insert(all.end(), weakened_.begin(), weakened_.end());
    for (Problem& each : folders_.problems()) all.push_back(std::move(each));
    if (const Problem& warning = reloads_.found().warning) all.push_back(warning);
    if (const auto& [low, reached] = connection_limit_.limits(); low && !reached)
        all.push_back(*low);
    return all;
}

void Balancer::set_maintenance(bool on, const service::MaintenanceTarget& target,
                               const std::string& reason, bool is_known,
                               const BalancerMaintenance::Said& said) {
    maintenance_.set(on, target, reason, is_known, said);
    run_actions();
}

void Balancer::take_maintenance(const service::Decision& decision) {
    maintenance_.take(decision.is_on, decision.target, decision.reason);
    run_actions();
}

Result<std::string> Balancer::release(const std::string& subject, bool is_repeated) {
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    const bool released = registry_.release(runtime::now(), subject);
    run_actions();
    const std::string name = "'" + shown(subject) + "'";
    const std::string done = name + " is released: its sites without a backend are forgotten, " +
                             "and access rules of backends that are gone no longer apply";
    if (released) return done;
    const auto obstacle =
        service::release_obstacle(registry_.statuses(), subject, [this](const std::string& member) {
            using enum service::BackendPresence;
            if (monitor_.keeps_offline(member)) return Offline;
            return registry_.is_unconfirmed(member) ? Unconfirmed : Running;
        });
    const auto is_guard_of_subject = [&subject](const auto& each) {
        const service::OptionChange& change = each.second.change;
        return service::has_guard(change.value()) &&
               service::is_called(change.application, subject);
    };
    if (obstacle && std::ranges::any_of(registry_.changes().in_force(), is_guard_of_subject)) {
        return fail(*obstacle +
                    ". To remove only a guard, run `scrimplb unset SITE KEY` on a backend");
    }
    if (obstacle) return fail(*obstacle);
    if (is_repeated) return done;
    return fail(
        name +
        " is not a site that has lost its backends; to list those sites, run: scrimplb status");
}

void Balancer::set_forgotten(const std::map<std::string, std::int64_t>& members) {
    registry_.handle_clock(runtime::now(), runtime::unix_seconds());
    registry_.set_forgotten(runtime::now(), members);
    monitor_.handle_forgotten();
}

void Balancer::change_registry(const std::function<void(service::Registry*)>& change) {
    change(&registry_);
    run_actions();
}

Result<std::string> Balancer::render() const {
    const auto rendered = generator_.render(registry_.table(), rollout_.options());
    if (!rendered) return tl::unexpected(rendered.error());
    return rendered->text;
}

Result<std::string> Balancer::render_without_secrets() const {
    proxy::RenderOptions options = rollout_.options();
    if (!options.template_text.empty())
        return fail("secrets cannot be redacted from a configuration that uses a custom template");
    if (options.automatic_https) options.automatic_https->email.clear();
    const auto rendered = generator_.render(service::without_secrets(registry_.table()), options);
    if (!rendered) return tl::unexpected(rendered.error());
    return rendered->text;
}

void Balancer::show(std::string_view name, const Shown& shown) {
    if (name.empty()) return shown(render());
    const auto generation = history_.find(name);
    if (!generation) return shown(tl::unexpected(generation.error()));
    history_.read(*generation, [shown](const Result<GenerationTexts>& texts) {
        if (!texts) return shown(tl::unexpected(texts.error()));
        shown(std::string(proxy::without_input_note(texts->text)));
    });
}

void Balancer::show_difference(std::string_view from, const std::string& to, const Shown& shown) {
    // A prefix of a name will do, and the heading has all of it.
    const auto full_name = [this](std::string_view name) {
        const auto generation = history_.find(name);
        return name.empty() ? "next" : generation ? generation->name : std::string(name);
    };
    const std::string old_name = full_name(from);
    const std::string new_name = full_name(to);
    if (from.empty()) return shown(tl::unexpected(history_.find(from).error()));
    show(from, [=, this](const Result<std::string>& before) {
        if (!before) return shown(before);
        show(to, [=, before = *before](const Result<std::string>& after) {
            shown(after ? proxy::line_diff(old_name, before, new_name, *after) : after);
        });
    });
}

}  // namespace scrimp::app
