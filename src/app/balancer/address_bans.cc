#include "app/balancer/address_bans.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "admin/reach/ban_rules.h"
#include "app/balancer/firewall_marker.h"
#include "app/balancer/rollout_setup.h"
#include "proxy/generator/ban_files.h"
#include "runtime/host/log.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration ban_probe_timeout = std::chrono::seconds{2};
/// A flushed firewall is noticed within this time. The test costs one datagram.
constexpr Duration ban_rules_check_interval = std::chrono::seconds{1};
constexpr Duration ban_store_retry = std::chrono::seconds{10};

bool has_ban_path(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(path, ignored);
}

}  // namespace

AddressBans::AddressBans(boost::asio::io_context& loop, const Config& config, Hooks hooks)
    : loop_(loop),
      hooks_(std::move(hooks)),
      proxy_(config),
      http_port_(config.load_balancer_config.render.http_port),
      sees_clients_(config.load_balancer_config.render.proxy_protocol_from.empty()),
      thread_(loop, "the disk with the proxy's bans", "bans do not reach the proxy"),
      timer_(loop, [this](Instant now) { check(now); }) {
    // Without an HTTP port, the proxy cannot confirm that it sees the files.
    if (!generator_of(config).applies_bans || http_port_ == 0) return;
    target_ = config.load_balancer_config.generator_target;
    if (target_.empty()) return;
    // The first attempt verifies this. Until then, it saves a restart of the node a reload.
    const bool has_script = has_ban_path(ban_rules_path(target_));
    coverage_ = {has_ban_path(proxy::ban_folder(target_)), has_script && sees_clients_};
    is_outdated_ = coverage_.by_files || has_script;
}

void AddressBans::set(std::vector<Endpoint> addresses) {
    if (target_.empty()) return;
    if (std::exchange(has_begun_, true)) {
        for (const Endpoint& each : addresses) {
            if (!std::ranges::binary_search(addresses_, each))
                added_.push_back(network_of_one(each));
        }
    }
    is_outdated_ |= addresses != addresses_;
    addresses_ = std::move(addresses);
    store();
}

void AddressBans::handle_rollout() {
    if (addresses_.empty()) return;
    is_outdated_ = true;
    // Until then, an old worker may respond to the probe.
    timer_.arm(runtime::now() + proxy::old_workers_accept);
}

void AddressBans::when_stored(Done done) {
    if (!is_outdated_ && !is_storing_) return done(outcome_);
    (is_outdated_ ? next_ : running_).push_back(std::move(done));
    store();
}

void AddressBans::disconnect(std::vector<Network> clients) {
    if (clients.empty()) return;
    const ConnectionSweep sweep{.clients = std::move(clients), .ports = hooks_.site_ports()};
    thread_.run(
        [proxy = proxy_, sweep] { return proxy.sweep(sweep); },
        [](const Result<SweepResult>& result) {
            const std::string error = result ? result->error : result.error().message;
            if (!error.empty())
                return runtime::log_warning("a banned client may still be connected: " + error);
            if (result->closed == 0) return;
            runtime::log_info(
                fmt::format("closed {} of banned clients", counted(result->closed, "connection")));
        });
}

void AddressBans::when_disconnected(std::function<void()> done) {
    thread_.run([] { return Result<void>(); },
                [done = std::move(done)](const Result<void>&) { done(); });
}

void AddressBans::store() {
    if (is_storing_ || !std::exchange(is_outdated_, false)) return;
    is_storing_ = true;
    running_ = std::exchange(next_, {});
    thread_.run([proxy = proxy_, addresses = addresses_] { return proxy.store_bans(addresses); },
                std::bind_front(&AddressBans::handle_stored, this));
    disconnect(std::exchange(added_, {}));
}

void AddressBans::handle_stored(const Result<StoredBans>& stored) {
    outcome_ = stored.map([](const StoredBans&) {});
    has_rules_ = stored && stored->has_rules;
    if (!stored) {
        coverage_ = {};
        report_fallback(stored.error().message);
        return finish();
    }
    // Without TCP or UDP sites, the attempt says nothing about the firewall.
    if (has_rules_) coverage_.by_firewall = sees_clients_;
    if (!stored->firewall_error.empty()) {
        coverage_.by_firewall = false;
        report_fallback("the firewall cannot cover the TCP and UDP sites: " +
                        stored->firewall_error);
    }
    if (!stored->has_files) return finish();
    probe_ = std::make_unique<runtime::HttpGet>(
        loop_, *parse_ip(proxy::generation_address, http_port_), std::string(proxy::ban_probe_path),
        ban_probe_timeout, std::bind_front(&AddressBans::handle_probe, this));
}

/// A proxy that is down, or that has the text of an earlier version, says nothing about the files.
void AddressBans::handle_probe(const Result<std::string>& response) {
    if (response) coverage_.by_files = *response == proxy::ban_probe_success;
    if (response && !coverage_.by_files)
        report_fallback("the proxy's workers cannot read " + proxy::ban_folder(target_));
    finish();
}

void AddressBans::finish() {
    is_storing_ = false;
    const std::vector<Done> callers = std::exchange(running_, {});
    const Result<void> outcome = outcome_;
    hooks_.stored();
    for (const Done& done : callers) done(outcome);
    store();
    if (is_storing_) return;
    is_outdated_ = !outcome;
    if (is_outdated_ || has_rules_)
        timer_.arm(runtime::now() + (is_outdated_ ? ban_store_retry : ban_rules_check_interval));
}

void AddressBans::check(Instant now) {
    if (is_storing_) return;
    is_outdated_ |= has_rules_ && !is_marker_dropped(admin::ban_marker());
    if (is_outdated_) return store();
    if (has_rules_) timer_.arm(now + ban_rules_check_interval);
}

void AddressBans::report_fallback(const std::string& reason) {
    constexpr std::size_t reasons_max = 16;
    if (reported_.size() < reasons_max && reported_.insert(reason).second)
        runtime::log_info("each ban reloads the proxy, because " + reason);
}

}  // namespace scrimp::app
