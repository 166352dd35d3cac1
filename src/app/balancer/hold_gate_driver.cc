#include "app/balancer/hold_gate_driver.h"

#include <algorithm>
#include <set>
#include <utility>

#include "proxy/generator/concurrency.h"
#include "proxy/generator/hold.h"
#include "runtime/host/log.h"
#include "runtime/host/socket_table.h"
#include "service/table/guard_record.h"

namespace scrimp::app {

using Verdict = service::SlotDecision::Verdict;

static_assert(service::held_requests_max < runtime::http_proxy_connections_max);

HoldGateDriver::HoldGateDriver(boost::asio::io_context& loop, const service::Registry& registry,
                               std::function<bool()> has_low_connection_limit,
                               const std::string& socket)
    : registry_(registry),
      has_low_connection_limit_(std::move(has_low_connection_limit)),
      slots_(loop, std::bind_front(&HoldGateDriver::respond, this),
             std::bind_front(&HoldGateDriver::count_site_connections, this)),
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
        const std::string slots = proxy::slot_socket_of(socket);
        if (const auto listens = slots_.listen(slots); !listens) {
            runtime::log_warning(
                "requests above a concurrency-limit cannot wait, because the socket " + slots +
                " cannot be created: " + listens.error().message);
        }
    } else {
        runtime::log_warning("requests cannot wait for deployments, because the socket " + socket +
                             " cannot be created: " + server.error().message);
    }
}

void HoldGateDriver::handle_moved(const service::RoutingTable* accepted,
                                  std::optional<std::uint64_t> served) {
    gate_.set_served(served);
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
    gate_.set_upstreams(
        runtime::now(), routes, registry_.plan().upstreams, *revision,
        accepted == nullptr ? std::span<const service::Route>() : std::span(accepted->routes));
    run_actions();
}

std::size_t HoldGateDriver::waiting_max() const {
    return has_low_connection_limit_() ? service::held_requests_max_small_proxy
                                       : service::held_requests_max;
}

/// Drained backends are included, because their running requests keep their slots.
std::size_t HoldGateDriver::count_site_connections(const std::string& site) const {
    std::set<std::string> addresses;
    for (const service::UpstreamStatus& each : registry_.plan().upstreams) {
        if (each.shown().options->concurrency_limit && proxy::concurrency_key(each.shown()) == site)
            addresses.insert(service::target_address(*each.application, each.endpoint));
    }
    std::size_t count = 0;
    for (const std::string& address : addresses) {
        const auto connections = runtime::list_connections_to(address);
        if (connections) count += connections->size();
    }
    return count;
}

void HoldGateDriver::handle_request(const admin::Request& request,
                                    std::shared_ptr<runtime::HttpReply> reply) {
    const std::size_t limit = waiting_max();
    if (requests_.size() >= limit) drop_disconnected();
    // The queues of hung sites must leave room for other sites and for deployments.
    if (requests_.size() >= limit) slots_.shorten_longest_queue(limit / 8);
    const service::HoldId id{++last_id_};
    const auto header = request.headers.find(std::string(proxy::slot_header));
    auto slot = header == request.headers.end() ? std::nullopt : proxy::parse_slot(header->second);
    if (slot) slot->may_wait = !request.headers.contains(std::string(proxy::slot_first_header));
    requests_.emplace(id, Request{std::move(reply), std::move(slot)});
    gate_.handle_request(runtime::now(), id, proxy::applications_in_hold_path(request.path),
                         limit - std::min(limit, slots_.waiting()));
    run_actions();
}

void HoldGateDriver::drop_disconnected() {
    std::erase_if(requests_, [this](const auto& each) {
        if (!each.second.reply->gone()) return false;
        gate_.cancel(each.first);
        return true;
    });
}

void HoldGateDriver::respond(const service::SlotDecision& decision, const std::string& epoch) {
    const auto request = requests_.extract(decision.id);
    if (!request) return;
    admin::Response response{.content_type = std::string(admin::text_type)};
    if (decision.verdict == Verdict::Trial) response.status = proxy::slot_trial_status;
    if (decision.verdict == Verdict::Rejected) response.status = proxy::hold_rejected_status;
    if (decision.verdict == Verdict::Busy) response.status = proxy::slot_busy_status;
    if (!epoch.empty()) response.headers.emplace(proxy::epoch_header, epoch);
    request.mapped().reply->send(response);
}

void HoldGateDriver::run_actions() {
    while (const auto ended = gate_.poll_action()) {
        const auto& [reply, slot] = requests_.at(ended->id);
        const bool is_released = ended->is_released && !reply->gone();
        if (!is_released || !slot) {
            respond({ended->id, is_released ? Verdict::Granted : Verdict::Rejected}, "");
            continue;
        }
        const std::size_t limit = waiting_max();
        slots_.handle_request(ended->id, *slot, requests_.size() > limit ? 0 : limit / 2);
    }
    timer_.arm(gate_.next_deadline());
}

}  // namespace scrimp::app
