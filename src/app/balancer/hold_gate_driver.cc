#include "app/balancer/hold_gate_driver.h"

#include <algorithm>
#include <utility>

#include "proxy/generator/hold.h"
#include "runtime/host/log.h"

namespace scrimp::app {

static_assert(service::held_requests_max < runtime::http_proxy_connections_max);

HoldGateDriver::HoldGateDriver(boost::asio::io_context& loop, const service::Registry& registry,
                               std::function<bool()> has_low_connection_limit,
                               const std::string& socket)
    : registry_(registry),
      has_low_connection_limit_(std::move(has_low_connection_limit)),
      timer_(loop, [this](Instant now) {
          gate_.handle_deadline(now);
          run_actions();
      }) {
    if (socket.empty()) return;
    auto server = runtime::HttpServer::listen(
        loop, socket,
        [this](const auto& request, auto reply) { handle_request(request, std::move(reply)); },
        runtime::HttpAccess::Proxy);
    if (server) {
        server_ = *std::move(server);
    } else {
        runtime::log_warning("requests cannot wait for deployments, because the socket " + socket +
                             " cannot be created: " + server.error().message);
    }
}

void HoldGateDriver::handle_moved() {
    const std::optional<std::uint64_t> revision = registry_.settled_revision();
    if (!revision) return;
    const bool is_new_table = std::exchange(revision_, revision) != revision;
    const auto& routes = registry_.table().routes;
    // Statuses are expensive, so they are computed only during a deployment.
    if (!gate_.is_closed() &&
        !(is_new_table && std::ranges::any_of(routes, &service::Route::is_held))) {
        return;
    }
    drop_disconnected();
    gate_.set_upstreams(runtime::now(), routes, registry_.statuses());
    run_actions();
}

void HoldGateDriver::handle_request(const admin::Request& request,
                                    std::shared_ptr<runtime::HttpReply> reply) {
    const std::size_t limit = has_low_connection_limit_() ? service::held_requests_max_small_proxy
                                                          : service::held_requests_max;
    if (replies_.size() >= limit) drop_disconnected();
    const service::HoldId id{++last_id_};
    replies_.emplace(id, std::move(reply));
    gate_.handle_request(runtime::now(), id, proxy::applications_in_hold_path(request.path), limit);
    run_actions();
}

void HoldGateDriver::drop_disconnected() {
    std::erase_if(replies_, [this](const auto& each) {
        if (!each.second->gone()) return false;
        gate_.cancel(each.first);
        return true;
    });
}

void HoldGateDriver::run_actions() {
    while (const auto ended = gate_.poll_action()) {
        replies_.extract(ended->id).mapped()->send(
            {.status = ended->is_released ? 200 : proxy::hold_rejected_status,
             .content_type = std::string(admin::text_type)});
    }
    timer_.arm(gate_.next_deadline());
}

}  // namespace scrimp::app
