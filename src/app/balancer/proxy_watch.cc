#include "app/balancer/proxy_watch.h"

#include <utility>

#include "app/balancer/rollout_setup.h"
#include "base/result.h"
#include "proxy/generator/table_diff.h"
#include "proxy/rollout/drift.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

namespace {

/// Together less than the three seconds within which a stopped proxy is to show.
constexpr Duration ping_pause = std::chrono::seconds{1};
constexpr Duration ping_longest = std::chrono::milliseconds{1800};
/// A reload may refuse one connection.
constexpr Duration ping_again_after = std::chrono::milliseconds{300};

/// Another program on the proxy's port may respond to every path with status 200.
Result<std::string> checked_generation(const std::string& text) {
    if (text.size() == proxy::zero_generation.size() &&
        text.find_first_not_of("0123456789abcdef") == std::string::npos)
        return text;
    return fail("the response is not a generation");
}

}  // namespace

ProxyPing::ProxyPing(boost::asio::io_context& loop, const proxy::Generator& generator,
                     const proxy::RolloutConfig& rollout,
                     std::function<void(const std::string&)> answered,
                     std::function<void()> changed)
    : loop_(loop),
      port_(rollout.options.http_port),
      answered_(std::move(answered)),
      changed_(std::move(changed)),
      timer_(loop, [this](Instant) { ask(); }) {
    const bool is_ours = !rollout.target_path.empty() && !rollout.reload_command.empty();
    if (generator.serves_generation && port_ != 0 && is_ours) timer_.arm(runtime::now());
}

void ProxyPing::ask() {
    const auto done = [this,
                       late = runtime::now() + ping_longest](const Result<std::string>& body) {
        const Result<std::string> answer =
            body.map(proxy::shown_generation).and_then(checked_generation);
        const bool failed_before = std::exchange(failed_once_, !answer);
        const bool was_silent = is_silent_;
        is_silent_ = !answer && (failed_before || runtime::now() >= late);
        timer_.arm(runtime::now() + (answer || is_silent_ ? ping_pause : ping_again_after));
        if (answer) answered_(*answer);
        if (is_silent_ != was_silent) changed_();
    };
    question_ =
        std::make_unique<runtime::HttpGet>(loop_, *parse_ip(proxy::generation_address, port_),
                                           std::string(proxy::generation_path), ping_longest, done);
}

ProxyTraffic::ProxyTraffic(boost::asio::io_context& loop, const Config& config,
                           const proxy::RenderOptions& options,
                           proxy::TrafficCounts::Observer observer)
    : source_(generator_of(config).traffic) {
    const bool is_asked = source_ && !source_->question.empty();
    const bool is_privileged = is_asked && options.traffic_socket.empty();
    if (is_asked && !is_privileged) source_->question = source_->unprivileged_question;
    const std::string& socket = is_privileged ? options.runtime_socket : options.traffic_socket;
    if (!config.load_balancer_config.traffic_metrics || socket.empty()) return;
    counts_ = std::make_unique<proxy::TrafficCounts>(runtime::now());
    counts_->set_observer(std::move(observer));
    driver_ = std::make_unique<runtime::TrafficDriver>(loop, *source_, *counts_);
    if (is_asked) {
        driver_->ask(socket);
    } else if (const auto listens = driver_->listen(socket); !listens) {
        runtime::log_warning("requests are not counted: " + listens.error().message);
        driver_.reset();
        counts_.reset();
    }
}

void ProxyTraffic::handle_table(const service::RoutingTable& table) {
    if (!counts_) return;
    proxy::Routes routes = proxy::routes_of(table);
    for (const service::Route& offline : table.offline) routes.push_back(&offline);
    counts_->set_routes(routes, source_->names(routes), table.closed);
}

void ProxyTraffic::close() {
    if (driver_) driver_->close();
}

}  // namespace scrimp::app
