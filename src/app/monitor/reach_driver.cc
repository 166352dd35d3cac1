#include "app/monitor/reach_driver.h"

#include <algorithm>

#include "app/https/order_driver.h"
#include "problems/proxy_kinds.h"
#include "providers/addresses.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "service/routing/registry.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr Duration reach_interval = std::chrono::minutes{1};
constexpr Duration barrier_interval = std::chrono::seconds{15};
constexpr Duration reach_pause_min = std::chrono::seconds{3};
/// Reading the rules starts the root helper, which should exit in between.
constexpr Duration firewall_interval = std::chrono::minutes{5};
/// `scrimplb status` waits this long for a round.
constexpr Duration reach_response_timeout = std::chrono::milliseconds{1500};
constexpr Duration reach_fetch_timeout = std::chrono::seconds{30};
constexpr Duration probe_call_timeout = std::chrono::seconds{10};
constexpr int visits_per_round = 5;
constexpr int loop_checks_per_round = 10;

std::set<std::string> interface_addresses() {
    std::set<std::string> own{"127.0.0.1", "::1"};
    for (const auto& each :
         providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>()))
        own.insert(each.address.ip_text());
    return own;
}

}  // namespace

ReachDriver::ReachDriver(const Parts& parts)
    : parts_(parts),
      path_(runtime::state::checks.path(parts.config.state_dir, parts.config.state_name())),
      watch_(parts.config.node_name, parts.config.load_balancer_config.render, baseline_),
      timer_(parts.router.loop(), [this](Instant now) { begin_round(now); }),
      response_timer_(parts.router.loop(), [this](Instant) { respond(); }) {
    const auto restore = [this](std::string_view text, std::size_t*) {
        return baseline_.restore(runtime::now(), text);
    };
    runtime::report_loss(runtime::state::checks, path_,
                         runtime::inspect_stored(runtime::state::checks, path_, restore));
    parts_.router.get_later("/v1/checks", [this](const auto&, const auto& reply) {
        parts_.router_watch.check(read_only_step(reply, [this, reply] { handle_request(reply); }));
    });
}

void ReachDriver::touch() {
    is_touched_ = true;
    if (!is_running_) timer_.arm(std::max(runtime::now(), began_at_ + reach_pause_min));
}

void ReachDriver::handle_request(const std::shared_ptr<runtime::HttpReply>& reply) {
    const Instant now = runtime::now();
    waiting_.push_back(reply);
    if (!is_running_ && now >= began_at_ + reach_pause_min) {
        due_ = firewall_due_ = now;
        begin_round(now);
    }
    is_running_ ? response_timer_.arm(began_at_ + reach_response_timeout) : respond();
}

void ReachDriver::respond() {
    for (const auto& reply : std::exchange(waiting_, {}))
        reply->send({.body = json_text(struct_json(watch_.results())) + "\n"});
}

void ReachDriver::begin_round(Instant now) {
    const service::RoutingTable& table = parts_.registry.table();
    if (parts_.config.load_balancer_config.generator_target.empty() || table.routes.empty()) return;
    is_touched_ = false;
    if (!watch_.set_table(table) && now < due_) return timer_.arm(due_);
    is_running_ = true;
    began_at_ = now;
    visits_ = loop_checks_ = 0;
    timer_.arm(never);
    own_addresses_ = interface_addresses();
    const bool is_blocked = std::ranges::any_of(barriers_, [](const admin::Barrier& each) {
        return each.problem.is(problems::firewall_blocks_port);
    });
    if (now < firewall_due_ && !is_blocked && !watch_.needs_firewall()) return look_up();
    firewall_due_ = now + firewall_interval;
    parts_.helper_calls.run([files = ProxyFiles(parts_.config),
                             ports = watch_.ports()] { return files.firewall(ports); },
                            [this](const Result<admin::FirewallRules>& rules) {
                                watch_.handle_firewall(runtime::now(), rules);
                                look_up();
                            },
                            reach_fetch_timeout);
}

void ReachDriver::fetch(std::string_view job, std::string request,
                        std::function<void(const Result<std::string>&)> done) {
    const runtime::CommandSpec spec{
        .argv = {std::string(service::tls_check_program), std::string(job)},
        .timeout = reach_fetch_timeout,
        .input = std::move(request),
        .errors_apart = true,
        .output_bytes_max = runtime::program_answer_bytes_max};
    command_.emplace(parts_.router.loop(), spec, [done = std::move(done)](const auto& end) {
        if (end && end->succeeded()) return done(end->output);
        done(fail(runtime::describe_end(service::tls_check_program, end) +
                  (end ? ": " + printable(end->output + end->errors) : "")));
    });
}

void ReachDriver::run_step(const service::StepRequest& step,
                           std::function<void(const service::StepResult&)> done) {
    fetch(service::acme_argument, service::encode_step(step),
          [done = std::move(done)](const Result<std::string>& output) {
              done(output.and_then(service::parse_step_result)
                       .value_or(service::StepResult{service::StepFate::Unavailable}));
          });
}

void ReachDriver::look_up() {
    const service::Lookups asked = watch_.domains().next_lookups(runtime::now());
    fetch(service::resolve_argument, json_text(struct_json(asked)),
          [this, asked](const Result<std::string>& output) {
              const auto found = output.and_then(parse_struct<service::Lookups>);
              for (service::Lookup each : found ? found->all : asked.all) {
                  if (!found) each.error = found.error().message;
                  watch_.domains().handle_lookup(runtime::now(), each, own_addresses_);
              }
              watch_.select_loop_domains();
              publish();
              visit_next();
          });
}

void ReachDriver::visit_next() {
    const std::optional<std::string> domain = watch_.domains().next_visit();
    if (domain && !parts_.proxy.is_silent() && ++visits_ <= visits_per_round) return visit(*domain);
    check_next_loop();
}

void ReachDriver::visit(const std::string& domain) {
    const proxy::RenderOptions& web = parts_.config.load_balancer_config.render;
    const service::StepRequest step{.step = service::OrderStep::Visit,
                                    .domain = domain,
                                    .proof = random_proof(),
                                    .http_port = web.http_port,
                                    .addresses = *watch_.domains().state(domain).addresses};
    const auto address = parse_ip(*step.addresses.begin());
    const bool is_cdn =
        address && !web.trusted_proxies.empty() && is_allowed(*address, web.trusted_proxies);
    parts_.acme.add(
        {step.proof.token, step.proof.answer},
        [this, step, is_cdn](bool is_published, const std::string&) {
            run_step(step, [this, step, is_cdn, is_published](const service::StepResult& result) {
                parts_.acme.remove(step.proof.token);
                admin::VisitedAddresses facts{own_addresses_, parts_.has_other_balancers()};
                if (!is_cdn) facts.silent = result.silent;
                if (!is_cdn && is_published) facts.foreign = result.foreign;
                watch_.domains().handle_visit(
                    runtime::now(), step.domain,
                    admin::visit_verdict(result.fate, is_cdn, is_published), facts);
                visit_next();
            });
        });
}

void ReachDriver::check_next_loop() {
    const std::optional<std::string> domain =
        watch_.loops().next_check(began_at_, /*is_requested=*/!waiting_.empty());
    // If the proxy did not respond to the challenge, the request would reach the application.
    const bool serves_challenges = parts_.acme.answers() && !parts_.proxy.is_silent() &&
                                   parts_.config.load_balancer_config.generator != "custom";
    if (domain && serves_challenges && ++loop_checks_ <= loop_checks_per_round)
        return check_loop(*domain);
    probe();
}

void ReachDriver::check_loop(const std::string& domain) {
    const service::StepRequest step{
        .step = service::OrderStep::FindLoop,
        .domain = domain,
        .proof = random_proof(),
        .addresses = *watch_.domains().state(service::sample_host_of(domain)).not_own};
    parts_.acme.watch(step.proof.token);
    parts_.acme.add({step.proof.token, step.proof.answer}, [this, step](bool, const std::string&) {
        run_step(step, [this, step](const service::StepResult& result) {
            parts_.acme.remove(step.proof.token);
            std::optional<Endpoint> front = parts_.acme.plain_client();
            // A known loop may continue although another balancer has received this request.
            if (!front) front = watch_.loops().proxy(step.domain);
            if (front) return confirm_loop(step, *front);
            const bool is_connected = result.fate != service::StepFate::Unreachable;
            // Further timeouts would delay the rest of the round.
            if (!is_connected) loop_checks_ = loop_checks_per_round;
            end_loop_check(step.domain, {.is_connected = is_connected});
        });
    });
}

/// The other proxy may send only challenges to the HTTP port.
void ReachDriver::confirm_loop(service::StepRequest step, const Endpoint& front) {
    step.proof = {};
    run_step(step, [this, domain = step.domain, front](const service::StepResult& result) {
        const bool loops = result.fate == service::StepFate::Done;
        end_loop_check(domain, {true, loops ? std::optional(front) : std::nullopt});
    });
}

void ReachDriver::end_loop_check(const std::string& domain, const admin::LoopCheck& check) {
    watch_.loops().handle_check(began_at_, domain, check,
                                parts_.config.load_balancer_config.render.trusted_proxies);
    check_next_loop();
}

void ReachDriver::probe() {
    const auto calls = std::make_shared<std::map<std::string, admin::ReachCall>>(
        watch_.probe_calls(own_addresses_));
    std::map<std::string, Json> bodies;
    for (const auto& [backend, call] : *calls) {
        if (parts_.calls.members().contains(backend)) bodies[backend] = struct_json(call);
    }
    const auto take = [calls](const std::string& backend, const Json* body) {
        const auto response = read_answer<admin::ReachCall>(body);
        std::vector<admin::PortProbe>& probes = calls->at(backend).probes;
        if (!response || response->probes.size() != probes.size()) return;
        for (std::size_t i = 0; i < probes.size(); ++i)
            probes[i].connects = response->probes[i].connects;
    };
    const auto done = [this, calls] {
        // A proxy that is down has its own problem.
        if (parts_.proxy.is_silent()) calls->clear();
        watch_.handle_probes(runtime::now(), *calls);
        end_round();
    };
    parts_.calls.call_all(bodies, admin::reach_topic, take, done, probe_call_timeout);
}

void ReachDriver::publish() {
    std::map<std::string, admin::ReachCall> calls;
    for (const std::string& backend : std::exchange(informed_, {})) calls[backend];
    barriers_ = watch_.barriers(own_addresses_, calls);
    for (const auto& [backend, call] : calls) {
        if (!call.barriers.empty()) informed_.insert(backend);
        parts_.calls.call(backend, admin::reach_topic, struct_json(call));
    }
}

void ReachDriver::store_baseline() {
    if (baseline_.take_change(runtime::now()) && !path_.empty())
        parts_.files.writes().replace(path_, baseline_.text());
}

void ReachDriver::end_round() {
    const Instant now = runtime::now();
    publish();
    baseline_.expire(now);
    store_baseline();
    is_running_ = false;
    due_ = now + (watch_.has_suspicion() ? reach_pause_min
                  : barriers_.empty()    ? reach_interval
                                         : barrier_interval);
    is_touched_ ? touch() : timer_.arm(due_);
    respond();
}

}  // namespace scrimp::app
