#include "app/entrance/entrance_driver.h"

#include <algorithm>
#include <chrono>
#include <variant>

#include "base/strings.h"
#include "runtime/host/log.h"
#include "service/health/check.h"

namespace scrimp::app {
namespace {

constexpr const char* entrance_topic = "entrance";
/// How often the keepers hear of the proxy, the certificates and the other balancers.
constexpr Duration facts_period = std::chrono::seconds{1};
/// That check visits every upstream, and asks the other balancers.
constexpr Duration backends_check_period = std::chrono::seconds{5};
/// Three balancers with the most names stay within every provider's limit.
constexpr Duration read_period_for_a_name = std::chrono::seconds{15};
constexpr std::size_t records_result_bytes_max = std::size_t{256} * 1024;
constexpr std::size_t failure_bytes_max = 500;
/// The names of former balancers only label DNS records in the status, so they may be forgotten.
constexpr std::size_t balancer_names_max = 256;

/// Where a router maps the ports, visitors come by the usual ones.
std::uint16_t public_http_port(const proxy::RenderOptions& options) {
    return options.public_https_port == 443 ? 80 : options.http_port;
}

/// A cluster is known by its label and its keys, so another one never takes our records for its
/// own.
std::vector<std::string> cluster_ids(const wire::Envelope& envelope) {
    std::vector<std::string> ids = envelope.keys.fingerprints();
    if (ids.empty()) ids.emplace_back();
    for (std::string& id : ids) id = public_id(id.append(envelope.label));
    return ids;
}

bool reaches_backends(const service::Registry& registry) {
    return std::ranges::any_of(registry.plan().upstreams, [](const auto& upstream) {
        return upstream.condition.state != service::Availability::Unavailable;
    });
}

service::RecordsResult records_of(const Result<runtime::CommandEnd, runtime::StartFault>& end) {
    const std::string fault = runtime::describe_end(service::tls_check_program, end);
    return service::parse_records_result(end ? end->output : "")
        .value_or(service::RecordsResult{service::RecordsFate::Failed, fault});
}

}  // namespace

EntranceDriver::EntranceDriver(boost::asio::io_context& loop, Parts parts)
    : loop_(loop),
      parts_(parts),
      dns_(parts.live.config().load_balancer_config.public_dns),
      floating_address_(parts.live.config().load_balancer_config.floating_address),
      self_(public_id(parts.calls.self())),
      addresses_(loop, parts.live.config().load_balancer_config),
      timer_(loop, [this](Instant now) { tick(now); }) {
    const Duration period = read_period_for_a_name * std::max(std::ssize(dns_.names), 4L);
    for (const std::string& name : dns_.names) {
        keepers_.try_emplace(name, service::KeptName{name, self_, dns_.ttl, period});
    }
    if (!floating_address_.command.empty()) {
        floating_.emplace(floating_address_.address.ip_text(), self_);
    }
    parts_.calls.serve(entrance_topic,
                       [this](const auto& from, const Json& body, const auto& reply) {
                           const auto call = read_struct<service::EntranceCall>(body);
                           if (!call) return;
                           call->asks ? reply(struct_json(own_)) : ask_balancer(from, true);
                       });
    timer_.arm(runtime::now());
}

void EntranceDriver::tick(Instant now) {
    if (now >= next_backends_check_) check_backends(now);
    const service::BalancerFacts present = facts(now);
    own_.is_cut_off = present.is_cut_off;
    for (auto& [name, keeper] : keepers_) keeper.handle_facts(now, present);
    if (floating_) floating_->handle_facts(now, present);
    next_tick_ = now + facts_period;
    run_actions();
}

void EntranceDriver::check_backends(Instant now) {
    next_backends_check_ = now + backends_check_period;
    own_.reaches_backends = reaches_backends(parts_.routes.registry());
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (name != parts_.calls.self()) ask_balancer(name, false);
    }
}

service::BalancerFacts EntranceDriver::facts(Instant now) {
    const service::RoutingTable* const served = parts_.proxy.served_table();
    const service::Registry& registry = parts_.routes.registry();
    service::Readiness::Own own{
        .has_met_cluster = parts_.routes.start().met_at() <= now - 2 * service::first_table_settle,
        .proxy_has_sites =
            served != nullptr && (!served->routes.empty() || registry.table().routes.empty()),
        .awaited_certificate = parts_.certificates.first_awaited(),
        .lacks_backends = !own_.reaches_backends && (registry.members().application_count() > 0 ||
                                                     !registry.plan().vacant.empty())};
    if (names_.size() > balancer_names_max) names_.clear();
    for (const auto& [name, answers] : parts_.balancers.all()) {
        const std::string id = public_id(name);
        names_[id] = name;
        if (id != self_) own.living.insert(id);
    }
    service::BalancerFacts present = readiness_.update(now, own);
    present.is_proxy_up = parts_.proxy.has_configuration() && !parts_.proxy.is_silent();
    present.addresses = addresses_.all();
    present.clusters = cluster_ids(parts_.live.config().gossip.envelope);
    return present;
}

void EntranceDriver::run_actions() {
    Instant deadline = next_tick_;
    for (auto& [name, keeper] : keepers_) {
        run_actions(keeper);
        deadline = std::min(deadline, keeper.next_deadline());
    }
    if (floating_) {
        run_floating_actions();
        deadline = std::min(deadline, floating_->next_deadline());
    }
    timer_.arm(deadline);
    if (handed_over_ && handing_over_ == 0) std::exchange(handed_over_, nullptr)();
}

void EntranceDriver::run_actions(service::RecordKeeper& keeper) {
    const auto probe_for_zone = [this, &keeper](const service::ProbeAddress& asked) {
        probe(asked.address, [this, &keeper, asked](const std::string& identity) {
            keeper.handle_probed(runtime::now(), asked.address,
                                 identity.starts_with(public_id(dns_.zone.name)));
        });
    };
    const auto queue = [this, &keeper](service::RecordsRequest& request) {
        request.zone = dns_.zone;
        requests_.emplace_back(&keeper, std::move(request));
        if (requests_.size() == 1) ask_provider();
    };
    while (auto action = keeper.poll_action()) {
        std::visit(Overloaded{probe_for_zone, queue,
                              [this](const service::EntranceNotice& notice) { report(notice); },
                              [this](service::HandedOver) { --handing_over_; }},
                   *action);
    }
}

void EntranceDriver::run_floating_actions() {
    const auto probe_for_holder = [this](const service::ProbeAddress& asked) {
        probe(asked.address, [this](const std::string& identity) {
            floating_->handle_probed(runtime::now(), identity.substr(identity.size() / 2));
        });
    };
    while (const auto action = floating_->poll_action()) {
        std::visit(
            Overloaded{probe_for_holder, [this](service::TakeAddress) { take_floating_address(); },
                       [this](const service::EntranceNotice& notice) { report(notice); },
                       [this](service::HandedOver) { --handing_over_; }},
            *action);
    }
}

void EntranceDriver::probe(const std::string& address, Probed probed) {
    const std::uint16_t port = public_http_port(parts_.live.config().load_balancer_config.render);
    const auto slot = probes_.emplace(probes_.end());
    // A mark without an address fails at once: nothing listens on port 0.
    slot->emplace(loop_, parse_ip(address, port).value_or(Endpoint().on_loopback()),
                  std::string(proxy::identity_path), service::entrance_probe_longest,
                  [this, slot, probed = std::move(probed)](const Result<std::string>& answer) {
                      const std::string identity(trimmed(answer.value_or("")));
                      probed(proxy::is_identity(identity) ? identity : "");
                      probes_.erase(slot);
                      run_actions();
                  });
}

void EntranceDriver::ask_provider() {
    const runtime::CommandSpec spec{
        .argv = {std::string(service::tls_check_program), std::string(service::records_argument)},
        .timeout = std::chrono::seconds{service::records_seconds_max + 5},
        .input = service::encode_records(requests_.front().second),
        .errors_apart = true,
        .output_bytes_max = records_result_bytes_max};
    helper_.emplace(loop_, spec, [this](const auto& end) {
        service::RecordsResult result = records_of(end);
        result.reason = printable(result.reason, failure_bytes_max);
        if (!result.reason.empty() && result.reason != logged_failure_) {
            runtime::log_warning("public-dns: " + result.reason);
            logged_failure_ = result.reason;
        }
        requests_.front().first->handle_result(runtime::now(), result);
        requests_.pop_front();
        if (!requests_.empty()) ask_provider();
        run_actions();
    });
}

void EntranceDriver::take_floating_address() {
    const runtime::CommandSpec spec{.argv = floating_address_.command,
                                    .timeout = service::floating_move_longest};
    command_.emplace(loop_, spec, [this](const auto& end) {
        // The arguments are left out, since they may have secrets.
        std::string failure = end ? "" : end.error().message;
        if (end && !end->succeeded()) {
            failure = "the command " + end->fate_text() + ": " +
                      printable(trimmed(end->output), failure_bytes_max);
        }
        if (!failure.empty()) runtime::log_warning("floating-address: " + failure);
        floating_->handle_taken(runtime::now(), failure);
        run_actions();
    });
}

void EntranceDriver::report(const service::EntranceNotice& notice) {
    runtime::log_info(notice.text);
    logged_failure_.clear();
    tell_balancers();
}

void EntranceDriver::tell_balancers() {
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (answers && name != parts_.calls.self()) {
            parts_.calls.call(name, entrance_topic, struct_json(service::EntranceCall{}));
        }
    }
}

void EntranceDriver::ask_balancer(const std::string& balancer, bool has_news) {
    if (!parts_.balancers.answers(balancer)) return;
    const Json question = struct_json(service::EntranceCall{.asks = true});
    parts_.calls.call(balancer, entrance_topic, question, [=, this](const Json* body) {
        const auto peer = read_answer<service::Readiness::Peer>(body);
        if (!peer) return;
        readiness_.handle_answer(public_id(balancer), *peer);
        if (!has_news) return;
        for (auto& [name, keeper] : keepers_) keeper.handle_news(runtime::now());
        tick(runtime::now());
    });
}

void EntranceDriver::hand_over(std::function<void()> done) {
    own_.is_leaving = true;
    handed_over_ = std::move(done);
    handing_over_ = keepers_.size() + (floating_ ? 1 : 0);
    const Instant now = runtime::now();
    for (auto& [name, keeper] : keepers_) keeper.hand_over(now);
    if (floating_) floating_->hand_over(now);
    tell_balancers();
    timer_.arm(now);
}

admin::EntranceAddress EntranceDriver::address_row(const service::KeptAddress& kept) const {
    const auto name = names_.find(kept.balancer);
    return {kept.address,
            name != names_.end() ? name->second : printable(kept.balancer, proxy::identity_digits),
            kept.balancer == self_, kept.answers};
}

std::vector<admin::EntranceRow> EntranceDriver::rows() const {
    std::vector<admin::EntranceRow> all;
    for (const auto& [name, keeper] : keepers_) {
        service::KeptRecords kept = keeper.view();
        if (kept.failure.empty()) {
            kept.failure = addresses_.failure();
            kept.next_try = addresses_.next_look();
        }
        admin::EntranceRow& row = all.emplace_back(
            admin::EntranceRow{name,
                               {},
                               kept.ttl,
                               dns_.ttl,
                               kept.absence,
                               kept.failure,
                               kept.failure.empty() ? 0 : runtime::unix_seconds(kept.next_try)});
        for (const auto& each : kept.addresses) row.addresses.push_back(address_row(each));
    }
    if (floating_) {
        const service::FloatingView seen = floating_->view();
        all.push_back({.name = admin::floating_row,
                       .addresses = {address_row(
                           {floating_address_.address.ip_text(), seen.holder, seen.answers})},
                       .failure = seen.failure,
                       .next_try = runtime::unix_seconds(seen.next_try)});
    }
    return all;
}

}  // namespace scrimp::app
