#include "app/balancer/lockout_driver.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "app/balancer/proxy_driver.h"
#include "app/config/container_file.h"
#include "app/state/config_history.h"
#include "problems/proxy_kinds.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "service/routing/registry.h"
#include "service/table/guard_record.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"
#include "text/text_format.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, SiteConnections& former) {
    json.required("port", former.site.port);
    json.optional("domain", former.site.domain);
    json.optional("path", former.site.path, any_text);
    json.required("target", former.target.address, any_text);
    json.required("traffic", former.target.traffic);
    json.required("until", former.until);
}

}  // namespace scrimp::service

namespace scrimp::app {

static void visit_fields(StructFields& json, PendingSweep& pending) {
    json.required("site", pending.site, {FieldLimits::Text::Escaped});
    visit_fields(json, pending.sweep);
}

namespace {

/// A client that was connected before the reload can still start a request on an old worker. It has
/// 60 s for its handshake, and may then stay idle for 75 s.
constexpr Duration sweeps_last_at_least = std::chrono::minutes{3};
/// The pause between two sweeps is a third of the time since the lockout, within these limits.
constexpr Duration sweep_pause_min = std::chrono::milliseconds{250};
constexpr Duration sweep_pause_max = std::chrono::seconds{15};
constexpr Duration unused_targets_interval = std::chrono::minutes{1};
/// After this time, the owner is told about connections that were not recognized as long-lived.
constexpr Duration remaining_connections_timeout = std::chrono::minutes{2};
/// A sweep that cannot even list the connections is reported for this long.
constexpr Duration failed_sweep_timeout = std::chrono::minutes{10};

struct LockoutFile {
    std::uint32_t version = 1;
    std::string boot{};  ///< Times and connections are valid only until the machine reboots.
    std::vector<service::SiteConnections> former{};
    std::vector<PendingSweep> sweeps{};
};

void visit_fields(StructFields& json, LockoutFile& file) {
    json.required("version", file.version);
    json.required("boot", file.boot);
    json.unless_empty("former", file.former);
    json.unless_empty("sweeps", file.sweeps);
}

/// Returns nothing if the record is missing or damaged.
std::optional<service::ServedSites> recorded_sites(std::string_view guard_record) {
    auto table = service::parse_guard_record(guard_record);
    if (!table) return std::nullopt;
    service::ServedSites sites{.guarded_closed = table->closed};
    sites.table = std::make_shared<const service::RoutingTable>(*std::move(table));
    if (auto targets = service::recorded_targets(guard_record))
        sites.recorded_targets = *std::move(targets);
    return sites;
}

Problem open_connections_problem(const PendingSweep& pending) {
    const std::string& target = pending.sweep.target.address;
    return {&problems::connections_not_closed, pending.site,
            fmt::format("Visitors who were locked out of {} may still be connected. The balancer "
                        "has not closed all connections to {}, because {}.",
                        pending.site, target, pending.error),
            fmt::format("Restart the application that listens on {}.", target)};
}

/// Returns the reason to report after a sweep, or an empty string.
std::string sweep_error(const Result<SweepResult>& result, Duration since_lockout) {
    if (!result) return "it cannot list them: " + result.error().message;
    if (!result->error.empty() || result->remaining.empty()) return result->error;
    return since_lockout < remaining_connections_timeout
               ? ""
               : "it cannot tell them from slow requests, uploads or downloads";
}

}  // namespace

LockoutDriver::LockoutDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                             runtime::FileThread& helper_calls, const Config& config,
                             ConfigHistory& history)
    : files_(files),
      helper_calls_(helper_calls),
      history_(history),
      proxy_(config),
      has_proxy_(!config.load_balancer_config.generator_target.empty()),
      sees_tcp_clients_(generator_of(config).applies_bans &&
                        config.load_balancer_config.render.proxy_protocol_from.empty()),
      sees_http_clients_(sees_tcp_clients_ &&
                         !proxy::trusts_headers(config.load_balancer_config.render)),
      sweep_timer_(loop, [this](Instant) { sweep_next(); }),
      unused_timer_(loop, [this](Instant) { forget_unused_targets(); }) {
    path_ = runtime::state::lockouts.path(config.state_dir, config.state_name());
}

void LockoutDriver::begin(std::string_view guard_record) {
    if (!has_proxy_) return;
    boot_ = current_boot();
    const LockoutFile empty{.boot = boot_};
    const auto parse = [](std::string_view text, std::size_t*) {
        return parse_struct<LockoutFile>(text);
    };
    LockoutFile file = runtime::load_stored<LockoutFile>(runtime::state::lockouts, path_, parse)
                           .value.value_or(empty);
    if (file.boot != boot_) file = empty;
    saved_ = json_text(struct_json(file));
    const service::ServedSites nothing{.table = std::make_shared<service::RoutingTable>()};
    watch_.emplace(recorded_sites(guard_record).value_or(nothing), file.former);
    for (PendingSweep& each : file.sweeps) pending_.emplace(++last_sweep_, std::move(each));
    sweep_next();
}

void LockoutDriver::handle_served(const ProxyDriver& proxy, const service::Registry& registry) {
    if (!watch_) return;
    const proxy::RolloutView view = proxy.rollout();
    const auto age = std::chrono::ceil<std::chrono::milliseconds>(runtime::now() - view.begun_at);
    const std::uint64_t begun_at =
        milliseconds_since_boot() - static_cast<std::uint64_t>(age.count());
    ++rollouts_;
    serves_registry_ = !view.serves_pinned && proxy.shared_served_table();
    if (view.serves_pinned) compare_pinned(view.generation, begun_at);
    if (serves_registry_)
        compare({proxy.shared_served_table(), registry.plan().closed_guards}, begun_at);
}

void LockoutDriver::handle_registry(const service::Registry& registry) {
    if (!serves_registry_ || !watch_->watches_closed_site()) return;
    const service::ServedSites& served = watch_->served();
    if (served.table->revision != registry.table().revision) return;  // A rollout follows.
    std::vector<service::Application> guards = registry.plan().closed_guards;
    if (guards != served.guarded_closed) compare({served.table, std::move(guards)}, 0);
}

void LockoutDriver::stop() {
    is_stopped_ = true;
    sweep_timer_.arm(never);
    unused_timer_.arm(never);
}

std::vector<Problem> LockoutDriver::problems() const {
    std::vector<Problem> all;
    for (const auto& [number, each] : pending_) {
        if (!each.error.empty() && std::ranges::count(all, each.site, &Problem::subject) == 0)
            all.push_back(open_connections_problem(each));
    }
    return all;
}

void LockoutDriver::compare(service::ServedSites next, std::uint64_t begun_at) {
    // One sweep serves all domains and paths of an application.
    std::set<std::tuple<service::SiteTarget, std::uint64_t, std::vector<Network>,
                        std::set<std::uint16_t>>>
        known;
    for (const service::SiteConnections& each : watch_->handle_served(std::move(next), begun_at)) {
        ConnectionSweep sweep{.target = each.target,
                              .started_by = each.until,
                              .locked_at = milliseconds_since_boot()};
        const bool is_tcp = each.target.traffic == service::TargetTraffic::Tcp;
        if (!each.clients.empty() && (is_tcp ? sees_tcp_clients_ : sees_http_clients_)) {
            sweep.clients = each.clients;
            sweep.ports = {each.site.listen_port()};
        }
        if (known.emplace(each.target, each.until, sweep.clients, sweep.ports).second)
            pending_[++last_sweep_] = {.site = each.site.text(), .sweep = std::move(sweep)};
    }
    save();
    sweep_next();
}

void LockoutDriver::compare_pinned(const std::string& name, std::uint64_t begun_at) {
    const auto generation = history_.find(name);
    if (!generation) return;
    const auto take = [this, begun_at, rollout = rollouts_](const Result<GenerationTexts>& texts) {
        if (!texts || rollout != rollouts_) return;
        if (auto sites = recorded_sites(texts->guards)) compare(*std::move(sites), begun_at);
    };
    // The history is recording this rollout, and omits the guards until it has finished writing.
    files_.run(
        [] { return Result<void>(); },
        [this, pinned = *generation, take](const Result<void>&) { history_.read(pinned, take); });
}

void LockoutDriver::sweep_next() {
    if (is_sweeping_ || is_stopped_ || pending_.empty()) return;
    const auto next =
        std::ranges::min_element(pending_, {}, [](const auto& each) { return each.second.due; });
    if (next->second.due > runtime::now()) return sweep_timer_.arm(next->second.due);
    is_sweeping_ = true;
    sweep(next->second.sweep, [this, number = next->first](const Result<SweepResult>& result) {
        is_sweeping_ = false;
        handle_swept(number, result);
        sweep_next();
    });
}

void LockoutDriver::sweep(const ConnectionSweep& sweep,
                          std::function<void(const Result<SweepResult>&)> done) {
    helper_calls_.run([proxy = proxy_, sweep] { return proxy.sweep(sweep); }, std::move(done));
}

void LockoutDriver::handle_swept(std::uint64_t number, const Result<SweepResult>& result) {
    PendingSweep& pending = pending_.at(number);
    const Duration age =
        std::chrono::milliseconds(milliseconds_since_boot() - pending.sweep.locked_at);
    const std::string earlier_error = std::exchange(pending.error, sweep_error(result, age));
    if (earlier_error.empty() && !pending.error.empty())
        runtime::log_warning(open_connections_problem(pending).text());
    if (result && result->closed > 0) {
        runtime::log_info(fmt::format("closed {} to {}, because a change locks visitors out of {}",
                                      counted(result->closed, "long-lived connection"),
                                      pending.sweep.target.address, pending.site));
    }
    pending.due = runtime::now() + std::clamp(age / 3, sweep_pause_min, sweep_pause_max);
    const bool is_first = result && !pending.sweep.sockets;
    if (result) pending.sweep.sockets = result->remaining;
    const bool is_finished = result ? result->remaining.empty() && age >= sweeps_last_at_least
                                    : age >= failed_sweep_timeout;
    if (is_finished) pending_.erase(number);
    // A lockout of many sites is saved once, after the last of its sweeps that are due.
    if ((is_first && number == last_sweep_) || (is_finished && pending_.empty())) save();
}

void LockoutDriver::forget_unused_targets() {
    const auto find_unused = [former = watch_->former()]() mutable {
        std::erase_if(former, [](const auto& each) { return is_target_in_use(each.target); });
        return Result<std::vector<service::SiteConnections>>(std::move(former));
    };
    helper_calls_.run(find_unused, [this](const auto& unused) {
        awaits_unused_check_ = false;
        if (unused) std::ranges::for_each(*unused, [this](const auto& it) { watch_->forget(it); });
        save();
    });
}

void LockoutDriver::save() {
    LockoutFile file{.boot = boot_, .former = watch_->former()};
    if (!file.former.empty() && !is_stopped_ && !std::exchange(awaits_unused_check_, true))
        unused_timer_.arm(runtime::now() + unused_targets_interval);
    for (const auto& [number, each] : pending_) file.sweeps.push_back(each);
    std::string text = json_text(struct_json(std::move(file)));
    if (path_.empty() || text == saved_) return;
    saved_ = text;
    files_.writes().replace(path_, std::move(text));
}

}  // namespace scrimp::app
