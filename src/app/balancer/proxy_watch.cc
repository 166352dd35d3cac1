#include "app/balancer/proxy_watch.h"

#include <utility>

#include "app/balancer/rollout_setup.h"
#include "base/result.h"
#include "proxy/generator/table_diff.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

ProxyTraffic::ProxyTraffic(boost::asio::io_context& loop, const Config& config,
                           const proxy::RenderOptions& options)
    : source_(generator_of(config).traffic) {
    const bool is_asked = source_ && !source_->question.empty();
    const std::string& socket = is_asked ? options.runtime_socket : options.traffic_socket;
    if (!config.load_balancer_config.traffic_metrics || socket.empty()) return;
    counts_ = std::make_unique<proxy::TrafficCounts>(runtime::now());
    driver_ = std::make_unique<runtime::TrafficDriver>(loop, *source_, *counts_);
    if (is_asked) {
        driver_->ask(socket);
    } else if (const auto listens = driver_->listen(socket); !listens) {
        runtime::log_warning("no figures of requests: " + listens.error().message);
        driver_.reset();
        counts_.reset();
    }
}

void ProxyTraffic::handle_table(const service::RoutingTable& table) {
    if (!counts_) return;
    const proxy::Routes routes = proxy::routes_of(table);
    counts_->set_routes(routes, source_->names(routes));
}

void ProxyTraffic::close() {
    if (driver_) driver_->close();
}

ReloadWatch::ReloadWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                         std::function<std::string()> look)
    : files_(files),
      look_(std::move(look)),
      timer_(loop, [this](Instant) { check_connections(); }) {}

void ReloadWatch::handle_reload() {
    if (look_) timer_.arm(runtime::now() + look_after);
}

void ReloadWatch::check_connections() {
    files_.run([look = look_] { return Result<std::string>(look()); },
               [this](const Result<std::string>& found) { take(found.value_or("")); });
}

void ReloadWatch::take(std::string warning) {
    warning_ = std::move(warning);
    if (warning_.empty()) return;
    const Instant now = runtime::now();
    timer_.arm(now + look_after);
    if (now < told_until_) return;
    told_until_ = now + told_again_after;
    runtime::log_info(warning_);  // Status has it already, beside the latest warnings.
}

}  // namespace scrimp::app
