#include "app/balancer/proxy_driver.h"

#include <algorithm>
#include <utility>

#include "admin/judgement/weakened_options.h"
#include "app/balancer/connection_sweep.h"
#include "app/engines/engines.h"
#include "base/strings.h"
#include "proxy/engines.h"
#include "proxy/generator/boot_text.h"
#include "proxy/generator/early_hints.h"
#include "proxy/generator/shared_certificates.h"
#include "runtime/host/files.h"
#include "service/routing/registry.h"

namespace scrimp::app {
namespace {

std::set<std::string> container_applications(const Config& config) {
    std::set<std::string> names;
    for (const ContainerStatus& container : config.containers.containers) {
        for (const std::string& name : container.applications) names.insert(lower(name));
    }
    return names;
}

std::string relay_folder(const proxy::Generator& generator, const proxy::RenderOptions& options) {
    const bool is_needed = generator.misreads_early_hints != nullptr &&
                           generator.misreads_early_hints(options) && !options.hold_socket.empty();
    return is_needed ? options.hold_socket + std::string(proxy::relay_folder_suffix) : "";
}

}  // namespace

ProxyDriver::ProxyDriver(boost::asio::io_context& loop, const Config& config,
                         const proxy::RolloutConfig& rollout, const FoundConfigs& found,
                         const FindReaders& readers, const service::Registry& registry,
                         ConfigHistory& history, runtime::LineBudget& budget, Hooks hooks)
    : hooks_(std::move(hooks)),
      generator_(generator_of(config)),
      engine_(engine_of(config)),
      registry_(registry),
      history_(history),
      budget_(budget),
      target_path_(rollout.target_path),
      target_has_text_(found.target && !found.target->empty()),
      own_name_(printable(config.node_name)),
      container_applications_(container_applications(config)),
      certificates_(loop, certificate_paths(config), certificate_store(config),
                    [this] { handle_certificates(); }),
      rollout_(generator_, rollout, found.target, found.last_good),
      log_(budget, rollout_),
      proxy_files_(loop, "the disk with " + target_path_, "changes do not reach the proxy"),
      driver_(
          loop, rollout_, proxy_files_,
          {.ended = [this](const proxy::RolloutEnded& end) { handle_ended(end); },
           .noticed = [](const proxy::RolloutNotice& notice) { runtime::log_warning(notice.text); },
           .count_old_workers =
               [engine = engine_, port = config.load_balancer_config.render.http_port] {
                   return engine == nullptr ? proxy::OldWorkers{} : engine->count_old_workers(port);
               },
           .before_swap = extra_file_step(config, readers),
           .readers = readers,
           .installed_path = rollout.installed_path,
           .reclaim_memory =
               [proxy = ProxyFiles(config)] { return proxy.reclaim_memory(Reclaim::Any); }}),
      workers_(loop, proxy_files_, config, std::bind_front(&ProxyDriver::handle_handover, this)),
      relay_(loop, relay_folder(generator_, rollout.options)),
      cache_space_(loop, proxy_files_,
                   generator_.cache_files == nullptr ? proxy::CacheFiles()
                                                     : generator_.cache_files(rollout.options)),
      foreign_(loop, proxy_files_, ProxyFiles(config),
               [this](bool needs_rollout) { handle_foreign_sites(needs_rollout); }),
      stopped_check_(loop, rollout),
      ping_(
          loop, generator_, rollout,
          [this](const std::string& generation) { recall_served_table(generation); },
          [this] {
              stopped_check_.set_silent(ping_.is_silent());
              hooks_.silence_changed();
          }) {}

void ProxyDriver::begin(const service::RoutingTable& served, bool needs_record) {
    needs_record_ = needs_record;
    handle_certificates();
    foreign_.set_served(served);
}

void ProxyDriver::apply(const Config& config) {
    container_applications_ = container_applications(config);
}

void ProxyDriver::roll_out() {
    // A text without the certificates would take them from their sites.
    awaits_files_ = !certificates_.is_complete() || !foreign_.admits(registry_.table());
    const service::FolderAccessMap* const folders =
        awaits_files_ ? nullptr : hooks_.folder_access();
    awaits_files_ = folders == nullptr;
    if (awaits_files_) return;
    rollout_.set_folders(*folders);
    has_table_ = true;
    log_.handle_table(registry_.table().revision);
    hooks_.rolling_out();
    container_endpoints_ = proxy::container_endpoints(
        registry_.table(), own_name_, container_applications_, container_endpoints_);
    rollout_.set_container_endpoints(container_endpoints_);
    rollout_.set_relayed(relay_.backends());
    driver_.handle_shared_table(registry_.plan().table);
    cache_space_.handle_table(registry_.table());
    const std::string cache_proxies = proxy::generator_names(
        [](const proxy::Generator& each) { return each.cache_files != nullptr; });
    const auto told = std::exchange(
        weakened_, admin::weakened_options(generator_, registry_.table(), cache_proxies));
    for (const Problem& each : weakened_) {
        if (std::ranges::find(told, each) == told.end()) budget_.warning(each.text());
    }
}

void ProxyDriver::handle_folders() {
    if (awaits_files_ || has_table_) roll_out();
}

void ProxyDriver::handle_early_hints(const Endpoint& backend) {
    if (!relay_.add(backend, registry_.table()) || !has_table_) return;
    relay_served_at_ = never;
    roll_out();
}

std::string ProxyDriver::name() const {
    return generator_.serves_generation ? std::string(generator_.name) : "";
}

proxy::RolloutView ProxyDriver::rollout() const {
    proxy::RolloutView view = rollout_.view();
    // The rollout counts only before a reload, and while it waits.
    if (view.waits_for.empty()) view.old_workers = workers_.found().old_workers;
    if (awaits_files_ && !foreign_.fault().empty())
        view.waits_for = "the list of the proxy's own sites: " + foreign_.fault();
    return view;
}

bool ProxyDriver::has_loaded_certificates() const {
    const proxy::RolloutView view = rollout_.view();
    return !has_new_certificates_ && view.phase == proxy::Phase::Idle && view.failure.empty();
}

Result<runtime::ConnectionCounts> ProxyDriver::connections_to(const Endpoint& upstream) const {
    using enum runtime::LongLived;
    return runtime::classify_connections(upstream,
                                         generator_.marks_long_lived ? HasKeepalive : IsSilent);
}

std::vector<Problem> ProxyDriver::problems() const {
    std::vector<Problem> all = certificates_.problems();
    if (Problem disk = proxy_files_.problem()) all.push_back(std::move(disk));
    if (cache_space_.problem()) all.push_back(cache_space_.problem());
    all.insert(all.end(), weakened_.begin(), weakened_.end());
    if (const Problem& warning = workers_.found().warning) all.push_back(warning);
    return all;
}

/// A new certificate may be that of a new site of the operator's.
void ProxyDriver::handle_certificates() {
    has_new_certificates_ = true;
    foreign_.read();
    hooks_.sites_changed();
}

/// Starts no rollout before the first table has been handed over, and none for a site whose file is
/// gone: the proxy serves that until an application takes its place.
void ProxyDriver::handle_foreign_sites(bool needs_rollout) {
    rollout_.set_foreign(foreign_.domains_on(rollout_.options().https_port), foreign_.ports());
    rollout_.set_request_capacity(foreign_.request_capacity());
    rollout_.set_ca_directory(foreign_.ca_directory());
    if (std::exchange(has_new_certificates_, false))
        driver_.handle_certificates(certificates_.known());
    hooks_.files_read();
    if (awaits_files_ || (needs_rollout && has_table_)) roll_out();
}

void ProxyDriver::handle_handover(bool has_handover) {
    rollout_.set_handover(has_handover);
    if (has_table_ && has_handover != rollout_.options().has_handover) roll_out();
}

void ProxyDriver::find_replaced_workers(Instant begun_at, Instant accepted_at,
                                        std::function<void(const ReplacedWorkers&)> done) {
    if (engine_ == nullptr) return done({});
    const auto find = [engine = engine_, begun_at, accepted_at, version = options().proxy_version] {
        const Instant now = runtime::now();
        const auto age = std::chrono::floor<std::chrono::milliseconds>(now - begun_at);
        const auto started_by = milliseconds_since_boot() - static_cast<std::uint64_t>(age.count());
        return Result<ReplacedWorkers>(
            engine->replaced_workers(started_by, now - accepted_at, version));
    };
    proxy_files_.run(find, [done = std::move(done)](const Result<ReplacedWorkers>& found) {
        done(found.value_or(ReplacedWorkers{.take_requests = true}));
    });
}

void ProxyDriver::handle_ended(const proxy::RolloutEnded& end) {
    const std::string figures = log_.take_figures(end, registry_.table());
    if (!end.refusal.empty()) certificates_.handle_refusal(end.refusal);
    const bool is_accepted =
        end.verdict == proxy::Verdict::Activated || end.verdict == proxy::Verdict::Unchanged;
    if (auto accepted = rollout_.shared_accepted(); accepted || is_accepted) {
        served_table_ = std::move(accepted);
        recalled_.clear();
        targets_.clear();
        recall_served_table(end.generation);
    }
    if (end.verdict == proxy::Verdict::Activated) {
        ping_.handle_confirmed();
        stopped_check_.set_silent(false);
    }
    // The first rollout also repairs a history that lacks the proxy's present generation.
    if (end.verdict == proxy::Verdict::Activated || (is_accepted && needs_record_)) remember(end);
    if (is_accepted) {
        rolled_out_at_ = runtime::unix_seconds();
        left_out_ = rollout_.view().left_out;
    }
    if (relay_served_at_ == never && rollout_.options().relayed == relay_.backends()) {
        const bool has_reloaded = end.verdict == proxy::Verdict::Activated;
        relay_served_at_ = has_reloaded ? runtime::now() + proxy::old_workers_accept : Instant{};
    }
    hooks_.ended(end, is_accepted);
    log_.write(end, figures, is_accepted);
}

/// The proxy serves a generation that no rollout of this process has built: it is pinned, or from
/// before the start.
void ProxyDriver::recall_served_table(const std::string& generation) {
    if (served_table_ || std::exchange(recalled_, generation) == generation) return;
    const auto known = history_.find(generation);
    if (!known) return;
    history_.read(*known, [this](const Result<GenerationTexts>& texts) {
        if (served_table_ || !texts) return;
        auto table = service::parse_guard_record(texts->guards);
        if (!table) return;
        std::ranges::sort(table->routes, {}, &service::Route::application);
        served_table_ = std::make_shared<const service::RoutingTable>(*std::move(table));
        targets_ = service::recorded_targets(texts->guards).value_or(service::RecordedTargets());
        hooks_.sites_changed();
    });
}

void ProxyDriver::remember(const proxy::RolloutEnded& end) {
    needs_record_ = false;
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
    Generation generation{.name = end.generation,
                          .at = runtime::unix_seconds(),
                          .revision = end.revision,
                          .why = end.why};
    if (end.verdict == proxy::Verdict::Unchanged)
        generation = history_.find(end.generation).value_or(generation);
    history_.record(
        std::move(generation), std::move(text),
        is_built ? service::render_guard_record(*served_table_, registry_.plan().closed_guards)
                 : "",
        [](const Result<void>&) {});
}

}  // namespace scrimp::app
