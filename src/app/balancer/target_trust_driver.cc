#include "app/balancer/target_trust_driver.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace scrimp::app {
namespace {

/// Bounds the processes that one member's announcement can start.
constexpr std::size_t checked_endpoints_max = 8;
/// As long as the proxies wait for a distant server.
constexpr Duration certificate_check_timeout = std::chrono::seconds{5};

}  // namespace

TargetTrustDriver::TargetTrustDriver(boost::asio::io_context& loop, service::Registry& registry,
                                     std::string ca_file, std::function<void()> checked)
    : loop_(loop),
      registry_(registry),
      ca_file_(std::move(ca_file)),
      checked_(std::move(checked)),
      timer_(loop, [this](Instant now) {
          registry_.update(now, [&](service::RoutingFacts& facts) {
              while (const auto wanted = facts.health.targets.poll_check(now)) start(*wanted);
              return false;
          });
          arm_timer();
      }) {}

void TargetTrustDriver::arm_timer() {
    timer_.arm(std::max(runtime::now(), registry_.facts().health.targets.next_deadline()));
}

void TargetTrustDriver::start(const service::CertificateCheck& wanted) {
    const service::Check handshake{.tls = true,
                                   .is_remote = true,
                                   .path = "",
                                   .host = wanted.subject.name,
                                   .timeout = certificate_check_timeout,
                                   .ca_file = ca_file_,
                                   .sends_proxy_protocol = wanted.sends_proxy_protocol};
    std::list<runtime::CheckRun>& runs = running_[wanted.subject].runs;
    for (const Endpoint& endpoint : wanted.endpoints) {
        if (runs.size() == checked_endpoints_max) break;
        runs.emplace_back(
            loop_, handshake, endpoint,
            std::bind_front(&TargetTrustDriver::handle_outcome, this, wanted.subject, endpoint));
    }
}

void TargetTrustDriver::handle_outcome(const service::TargetName& subject, const Endpoint& endpoint,
                                       const service::CheckOutcome& outcome) {
    Running& running = running_.at(subject);
    running.results[endpoint] = outcome.well ? "" : outcome.reason;
    if (running.results.size() < running.runs.size()) return;
    const auto ended = running_.extract(subject);
    registry_.update(runtime::now(), [&](service::RoutingFacts& facts) {
        return facts.health.targets.handle_results(runtime::now(), ended.key(),
                                                   ended.mapped().results);
    });
    checked_();
}

}  // namespace scrimp::app
