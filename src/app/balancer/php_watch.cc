#include "app/balancer/php_watch.h"

#include <algorithm>

#include <fmt/format.h>

#include "problems/site_kinds.h"
#include "runtime/host/socket_table.h"
#include "service/application/local.h"

namespace scrimp::app {
namespace {

constexpr Duration php_check_interval = std::chrono::seconds{5};
constexpr Duration php_hang_time = std::chrono::seconds{15};

}  // namespace

PhpWatch::PhpWatch(boost::asio::io_context& loop)
    : loop_(loop), timer_(loop, [this](Instant now) { check(now); }) {}

void PhpWatch::watch(const service::RoutingTable& table) {
    const bool was_idle = pools_.empty();
    for (auto& [address, pool] : pools_) pool.applications.clear();
    for (const service::Route& route : table.routes) {
        const std::string address = service::php_fpm_address(*route.application.options);
        if (!address.empty()) pools_[address].applications.insert(route.application.name.text());
    }
    std::erase_if(pools_, [](const auto& each) { return each.second.applications.empty(); });
    if (was_idle && !pools_.empty()) timer_.arm(runtime::now());
}

std::vector<Problem> PhpWatch::problems() const {
    std::vector<Problem> all;
    for (const auto& [address, pool] : pools_) {
        if (pool.waits_since > runtime::now() - php_hang_time) continue;
        for (const std::string& name : pool.applications) {
            all.push_back({&problems::php_hangs, name,
                           fmt::format("All workers of php-fpm at {} are stuck.", address),
                           "Check the database and PHP's log. With systemd, `systemctl restart "
                           "'php*-fpm.service'` frees the workers."});
        }
    }
    return all;
}

void PhpWatch::check(Instant now) {
    for (auto& [address, pool] : pools_) {
        if (const Result<Endpoint> endpoint = parse_endpoint(address)) {
            if (!pool.is_pinging) ping(now, address, *endpoint, pool);
            continue;
        }
        const auto accepted = runtime::connections_before_backlog(address);
        if (accepted.empty()) {
            pool.waits_since = never;
        } else if (accepted != pool.accepted) {
            pool.waits_since = now;
        }
        pool.accepted = accepted;
    }
    if (!pools_.empty()) timer_.arm(now + php_check_interval);
}

void PhpWatch::ping(Instant now, const std::string& address, const Endpoint& endpoint, Pool& pool) {
    const service::Check check{.kind = service::CheckKind::Http,
                               .is_remote = true,
                               .port = endpoint.port,
                               .timeout = std::chrono::minutes{5},
                               .php_fpm = address};
    pool.is_pinging = true;
    pool.waits_since = std::min(pool.waits_since, now);
    pool.ping.emplace(loop_, check, endpoint, [&pool](const service::CheckOutcome& outcome) {
        pool.is_pinging = false;
        if (outcome.reason != service::reason::timeout) pool.waits_since = never;
    });
}

}  // namespace scrimp::app
