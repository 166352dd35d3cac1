#include "app/api/exposure_driver.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "app/balancer/firewall_marker.h"
#include "app/balancer/proxy_files.h"
#include "app/cluster/log_text.h"
#include "app/engines/common/listening_ports.h"
#include "problems/node_kinds.h"
#include "providers/providers.h"
#include "runtime/host/own_container.h"
#include "service/application/access_control.h"
#include "service/sites/changed_applications.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* guarded_topic = "guarded";
constexpr const char* open_ports_topic = "open-ports";
/// Limits the cost of a series of changes.
constexpr Duration port_check_pause = std::chrono::seconds{1};
/// A question makes a balancer pass over all of its routes.
constexpr Duration guards_question_interval = std::chrono::minutes{1};
/// Reading the rules starts the root helper and several programs.
constexpr Duration blocked_port_interval = std::chrono::minutes{5};
constexpr Duration open_port_interval = std::chrono::seconds{30};
constexpr Duration firewall_read_timeout = std::chrono::seconds{10};

bool is_closed_by_table(admin::TransportPort port) {
    return is_marker_dropped(admin::closed_marker(port)) &&
           !is_marker_dropped(admin::control_marker());
}

admin::GuardedApplications guarded_among(const service::RoutingTable& table,
                                         const admin::GuardedApplications& asked) {
    std::set<std::string> unanswered(asked.keys.begin(), asked.keys.end());
    admin::GuardedApplications guarded;
    for (const service::Route& route : table.routes) {
        if (!service::has_guard(*route.application.options)) continue;
        for (std::string& key : application_keys(route.application)) {
            if (unanswered.erase(key) > 0) guarded.keys.push_back(std::move(key));
        }
    }
    return guarded;
}

bool has_port_problem(const admin::PortFinding& finding) {
    return static_cast<bool>(finding.problem);
}

}  // namespace

ExposureDriver::ExposureDriver(Parts parts, const admin::OpenAlerts& open_alerts)
    : parts_(std::move(parts)),
      thread_(parts_.router.loop(), "the program that lists the firewall's rules",
              "public ports are reported as open"),
      timer_(parts_.router.loop(), [this](Instant now) { check(now); }) {
    reports_.restore(runtime::now(), open_alerts);
    if (parts_.sources.balancer != nullptr) serve_calls();
    parts_.router.get_later("/v1/ports", [this](const admin::Request&, const auto& reply) {
        queued_.emplace_back(read_only_step(reply, [this, reply] {
            reply->send({.body = json_text(struct_json(admin::PortFindings(findings_))) + "\n"});
        }));
        if (!is_checking_) timer_.arm(runtime::now());
    });
    touch();
}

void ExposureDriver::serve_calls() {
    parts_.calls.serve(guarded_topic, [this](const auto&, const Json& body, const auto& reply) {
        if (const auto asked = read_struct<admin::GuardedApplications>(body))
            reply(struct_json(guarded_among(parts_.sources.balancer->registry().table(), *asked)));
    });
    parts_.calls.serve(open_ports_topic,
                       [this](const std::string& from, const Json& body, const auto&) {
                           const auto report = read_struct<admin::PortFindings>(body);
                           if (!report || !parts_.calls.members().contains(from)) return;
                           reports_.handle_report(runtime::now(), from, *report);
                           parts_.changed();
                       });
}

void ExposureDriver::touch() {
    is_touched_ = true;
    if (!is_checking_) timer_.arm(queued_.empty() ? earliest_ : runtime::now());
}

std::vector<Problem> ExposureDriver::problems() const {
    std::vector<Problem> all = reports_.problems();
    std::ranges::copy(blocked_balancers_, std::back_inserter(all));
    return all;
}

void ExposureDriver::check(Instant now) {
    is_checking_ = true;
    waiting_ = std::exchange(queued_, {});
    if (std::exchange(is_touched_, false) || !waiting_.empty()) guards_due_ = now;
    if (!waiting_.empty()) firewall_due_ = now;
    find_ports();
    ask_balancers(now);
}

void ExposureDriver::find_ports() {
    exposed_.clear();
    if (config().applications.empty()) return;
    machine_ = {.name = shown(config().node_name),
                .is_balancer = config().load_balancer,
                .is_behind_tunnel = config().has_only_tunnel(),
                .can_close_ports = !runtime::own_container().exists,
                .firewalled_ports = config().firewalled_ports};
    if (const auto own = parse_endpoint(parts_.sources.address())) machine_.advertised = *own;
    for (const auto& each :
         providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>())) {
        if (each.up) machine_.addresses.push_back(each.address);
    }
    const std::vector<ContainerStatus>& containers = config().containers.containers;
    if (std::ranges::any_of(machine_.addresses, is_public_ip)) {
        machine_.listeners =
            list_sockets(std::ranges::count(config().applications, service::Protocol::Udp,
                                            &service::Application::protocol) > 0);
    } else if (std::ranges::all_of(containers,
                                   [](const auto& each) { return each.published.empty(); })) {
        return;
    }
    exposed_ = exposed_ports(
        service::effective_applications(config().applications, parts_.sources.records->changes()),
        containers, machine_);
}

void ExposureDriver::ask_balancers(Instant now) {
    admin::GuardedApplications question;
    for (const ExposedPort& each : exposed_) {
        if (each.guarded_sites.empty())
            std::ranges::copy(each.keys, std::back_inserter(question.keys));
    }
    const bool is_new = std::exchange(asked_keys_, question.keys) != question.keys;
    std::map<std::string, Json> bodies;
    if (!question.keys.empty() && (is_new || now >= guards_due_)) {
        guards_due_ = now + guards_question_interval;
        const Json body = struct_json(std::move(question));
        for (const auto& [balancer, answers] : parts_.balancers.all()) {
            if (answers) bodies[balancer] = body;
        }
    }
    if (!bodies.empty()) {
        std::erase_if(balancer_guards_,
                      [&](const auto& each) { return !bodies.contains(each.first); });
    }
    parts_.calls.call_all(
        bodies, guarded_topic,
        [this](const std::string& balancer, const Json* body) {
            if (const auto guarded = read_answer<admin::GuardedApplications>(body))
                balancer_guards_[balancer] = guarded->keys;
        },
        [this] { read_firewall(); });
}

void ExposureDriver::read_firewall() {
    admin::FirewallRules request;
    for (ExposedPort& each : exposed_) {
        for (const auto& [balancer, keys] : balancer_guards_) {
            for (const std::string& key : keys) {
                if (each.guarded_sites.empty() && each.keys.contains(key))
                    each.guarded_sites.insert(key.substr(key.find(' ') + 1));
            }
        }
        if (each.guarded_sites.empty() || !each.container.empty()) continue;
        for (const Endpoint& address : each.addresses)
            request.public_ports.push_back({address, each.port.is_udp});
    }
    const bool is_known = std::ranges::equal(
        request.public_ports, firewall_, [](const auto& asked, const auto& known) {
            return asked.address == known.address && asked.is_udp == known.is_udp;
        });
    if (request.public_ports.empty() || (is_known && runtime::now() < firewall_due_))
        return finish();
    thread_.run(
        [files = ProxyFiles(config()), request] { return files.firewall(request); },
        [this, request](const Result<admin::FirewallRules>& rules) {
            // A port counts as open if the rules cannot be read.
            firewall_ = rules.value_or(request).public_ports;
            const bool is_safe = std::ranges::all_of(firewall_, &admin::PublicPort::is_blocked);
            firewall_due_ = runtime::now() + (is_safe ? blocked_port_interval : open_port_interval);
            finish();
        },
        firewall_read_timeout);
}

void ExposureDriver::finish() {
    const bool had_problems = std::ranges::any_of(findings_.ports, has_port_problem);
    findings_ = {};
    blocked_balancers_.clear();
    for (const ExposedPort& each : exposed_) {
        admin::PortFinding& finding = findings_.ports.emplace_back(
            admin::PortFinding{each.port, {each.domains.begin(), each.domains.end()}});
        if (is_closed_by_table(each.port)) {
            add_blocked_balancers(each.port);
        } else if (allows_bypass(each, machine_, firewall_)) {
            finding.problem = bypass_problem(each, machine_);
        }
    }
    send_report(had_problems);
    for (const Waiter& respond : std::exchange(waiting_, {})) respond();
    is_checking_ = false;
    earliest_ = runtime::now() + port_check_pause;
    timer_.arm(runtime::now() + admin::port_check_interval);
    if (is_touched_ || !queued_.empty()) touch();
}

/// A balancer that joined or moved after `close-port` is missing from the table.
void ExposureDriver::add_blocked_balancers(admin::TransportPort port) {
    const ClusterSession* const session = parts_.sources.session();
    if (session == nullptr || machine_.is_behind_tunnel) return;
    for (const auto& balancer : session->balancers()) {
        if (balancer->name == config().node_name || !is_public_ip(balancer->endpoint) ||
            is_marker_dropped(admin::allowed_marker(port, balancer->endpoint)))
            continue;
        blocked_balancers_.push_back(
            {&problems::config_warning, port.text(),
             fmt::format("Port {} was closed before the balancer {} had the address {}, so that "
                         "balancer cannot connect to it.",
                         port.text(), shown(balancer->name), balancer->endpoint.ip_text()),
             fmt::format("Run `sudo scrimplb close-port {}` again.", port.number)});
    }
}

void ExposureDriver::send_report(bool had_problems) {
    admin::PortFindings report;
    for (const admin::PortFinding& each : findings_.ports) {
        if (each.problem && report.ports.size() < admin::reported_ports_max)
            report.ports.push_back({.port = each.port, .problem = each.problem});
    }
    const std::string& self = parts_.calls.self();
    reports_.handle_report(runtime::now(), self, report);
    std::set<std::string> living = parts_.calls.members();
    living.insert(self);
    reports_.update(runtime::now(), living);
    if (report.ports.empty() && !had_problems) return;
    parts_.changed();
    const Json body = struct_json(std::move(report));
    for (const auto& [balancer, answers] : parts_.balancers.all()) {
        if (answers && balancer != self) parts_.calls.call(balancer, open_ports_topic, body);
    }
}

}  // namespace scrimp::app
