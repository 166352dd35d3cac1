#include "app/balancer/stale_connections.h"

#include <algorithm>
#include <set>
#include <utility>

#include "proxy/generator/generator.h"
#include "runtime/host/log.h"
#include "text/text_format.h"

namespace scrimp::app {

StaleConnections::StaleConnections(boost::asio::io_context& loop, Disconnect disconnect,
                                   CurrentTable table)
    : disconnect_(std::move(disconnect)),
      table_(std::move(table)),
      timer_(loop, [this](Instant now) { handle_deadline(now); }) {}

void StaleConnections::handle_silent(const Endpoint& endpoint, std::uint64_t revision) {
    kept_.erase(endpoint);
    waiting_.try_emplace(endpoint, revision);
}

void StaleConnections::handle_kept(const Endpoint& endpoint) {
    // The entry in `waiting_` applies when the upstream is finally removed.
    waiting_.insert_or_assign(endpoint, table_().revision);
    once_more_.erase(endpoint);
    kept_.try_emplace(endpoint, runtime::now() + kept_disconnect_delay);
    arm();
}

void StaleConnections::handle_hung(const Endpoint& endpoint) {
    waiting_.try_emplace(endpoint, table_().revision - 1);
    handle_table(table_());
    handle_served(served_);
}

void StaleConnections::handle_back(const Endpoint& endpoint) {
    waiting_.erase(endpoint);
    once_more_.erase(endpoint);
    kept_.erase(endpoint);
}

void StaleConnections::handle_table(const service::RoutingTable& table) {
    if (waiting_.empty() && once_more_.empty()) return;
    for (const service::Route& route : table.routes) {
        for (const service::Upstream& upstream : route.upstreams) {
            const auto waits = waiting_.find(upstream.endpoint);
            if (waits != waiting_.end()) waits->second = table.revision;
            once_more_.erase(upstream.endpoint);
        }
    }
}

void StaleConnections::handle_served(std::uint64_t revision) {
    served_ = revision;
    std::erase_if(waiting_, [&](const auto& each) {
        const auto& [endpoint, last_revision] = each;
        if (last_revision >= revision) return false;
        disconnect(endpoint);
        kept_.erase(endpoint);
        once_more_.erase(endpoint);
        const Instant second = runtime::now() + second_disconnect_delay;
        once_more_.insert({{endpoint, second}, {endpoint, second + proxy::handover_time}});
        return true;
    });
    arm();
}

void StaleConnections::handle_deadline(Instant now) {
    std::erase_if(once_more_, [&](const auto& each) {
        if (each.second > now) return false;
        disconnect(each.first);
        return true;
    });
    disconnect_kept(now);
    arm();
}

void StaleConnections::disconnect_kept(Instant now) {
    std::set<Endpoint> due;
    for (auto& [endpoint, deadline] : kept_) {
        if (deadline > now) continue;
        due.insert(endpoint);
        deadline = never;
    }
    if (due.empty()) return;
    const auto is_silent = [this](const service::Upstream& each) {
        return waiting_.contains(each.endpoint);
    };
    for (const service::Route& route : table_().routes) {
        if (std::ranges::all_of(route.upstreams, is_silent)) continue;
        for (const service::Upstream& upstream : route.upstreams) {
            if (due.erase(upstream.endpoint) > 0) disconnect(upstream.endpoint);
        }
    }
}

void StaleConnections::arm() {
    Instant next = never;
    for (const auto& [endpoint, deadline] : once_more_) next = std::min(next, deadline);
    for (const auto& [endpoint, deadline] : kept_) next = std::min(next, deadline);
    timer_.arm(next);
}

void StaleConnections::disconnect(const Endpoint& endpoint) {
    disconnect_(endpoint, [this, endpoint](const Result<std::size_t>& closed) {
        if (closed && *closed == 0) return;
        const bool had_failed = std::exchange(has_failed_, !closed);
        if (closed) {
            runtime::log_info("closed " + counted(*closed, "connection") + " to " +
                              endpoint.text() +
                              ", which does not answer; waiting requests go to other backends");
        } else if (!had_failed) {
            runtime::log_warning("cannot close connections to " + endpoint.text() +
                                 ", which does not answer: " + closed.error().message +
                                 "; their requests wait for the proxy's read timeout");
        }
    });
}

}  // namespace scrimp::app
