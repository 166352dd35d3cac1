#include "admin/reach/reach_watch.h"

#include <algorithm>

#include <fmt/format.h>

#include "problems/proxy_kinds.h"
#include "service/acme/steps.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// A second backend shows whether only the first one is blocked.
constexpr std::size_t probing_backends_max = 2;

std::string open_port_key(std::uint16_t port, bool is_udp) {
    return fmt::format("open {}/{}", port, is_udp ? "udp" : "tcp");
}

}  // namespace

ReachWatch::ReachWatch(std::string self, const proxy::RenderOptions& web, Baseline& baseline)
    : self_(std::move(self)),
      http_port_(web.http_port),
      https_port_(web.https_port),
      public_https_port_(web.public_https_port),
      baseline_(baseline),
      domains_(baseline) {}

bool ReachWatch::set_table(const service::RoutingTable& table) {
    std::map<std::pair<std::string, Port>, std::pair<std::set<std::string>, bool>> hosts;
    std::set<std::string> names;
    std::set<std::string> not_redirected;
    std::set<Port> ports{{http_port_, false}, {https_port_, false}};
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        const Port port{application.listen_port, application.protocol == service::Protocol::Udp};
        ports.insert(port);
        const bool is_plain = port.first == http_port_;
        const bool is_passthrough = application.options->tls_passthrough.value_or(false);
        for (const service::Domain& domain : application.domains) {
            names.insert(service::sample_host_of(domain.text()));
            if (is_plain || is_passthrough) not_redirected.insert(domain.text());
            auto& [backends, is_probed] = hosts[{domain.text(), port}];
            // A connection to a TCP site would reach its application, and a firewall may repeat an
            // allow list.
            is_probed |= !is_stream(application.protocol) && application.options->allow.empty();
            for (const service::Upstream& each : route.upstreams) {
                if (each.member_name != self_) backends.insert(each.member_name);
            }
        }
    }
    hosts_.clear();
    hosts_.reserve(hosts.size());
    std::set<service::Shared<std::set<std::string>>> groups;
    for (auto& [key, host] : hosts) {
        const bool redirects = http_port_ != 0 && key.second == Port{https_port_, false} &&
                               !not_redirected.contains(key.first);
        hosts_.push_back({.domain = key.first,
                          .port = key.second,
                          .backends = *groups.emplace(std::move(host.first)).first,
                          .is_probed = host.second,
                          .redirects_to_https = redirects});
    }
    ports.erase({0, false});
    std::erase_if(rules_, [&ports](const auto& each) { return !ports.contains(each.first); });
    for (const Port& port : ports)
        has_new_port_ |= rules_.try_emplace(port, PortRules{port.first, port.second}).second;
    return domains_.set_domains(names) || has_new_port_;
}

void ReachWatch::select_loop_domains() {
    std::set<std::string> selected;
    for (const Host& host : hosts_) {
        if (!host.redirects_to_https) continue;
        const DomainWatch::State& state = domains_.state(service::sample_host_of(host.domain));
        if (state.not_own) selected.insert(host.domain);
    }
    loops_.set_domains(selected);
}

FirewallRules ReachWatch::ports() const {
    FirewallRules request;
    for (const auto& [port, rules] : rules_) request.ports.push_back({port.first, port.second});
    return request;
}

bool ReachWatch::needs_firewall() const {
    return has_new_port_ || has_suspicion();
}

void ReachWatch::handle_firewall(Instant now, const Result<FirewallRules>& rules) {
    has_new_port_ = false;
    firewall_error_ = rules ? "" : rules.error().message;
    if (!rules) return;
    for (const PortRules& each : rules->ports) {
        baseline_.record(now, open_port_key(each.port, each.is_udp), each.closed.empty());
        if (std::exchange(rules_[{each.port, each.is_udp}], each).closed != each.closed)
            domains_.revisit();
    }
}

std::uint16_t ReachWatch::public_port(const Port& port) const {
    return port.first == https_port_ && public_https_port_ != 0 ? public_https_port_ : port.first;
}

std::map<std::string, ReachCall> ReachWatch::probe_calls(const std::set<std::string>& own) const {
    std::map<Target, std::set<std::string>> probers;
    for (const Host& host : hosts_) {
        if (!host.is_probed) continue;
        for (const std::string& address :
             *domains_.state(service::sample_host_of(host.domain)).addresses) {
            std::set<std::string>& backends = probers[{address, public_port(host.port)}];
            for (const std::string& each : *host.backends) {
                if (backends.size() < probing_backends_max) backends.insert(each);
            }
        }
    }
    std::map<std::string, ReachCall> calls;
    for (const auto& [target, backends] : probers) {
        for (const std::string& each : backends)
            calls[each].probes.push_back({target.first, target.second, own.contains(target.first)});
    }
    for (auto& [backend, call] : calls) {
        std::ranges::stable_partition(call.probes, &PortProbe::is_own);
        call.probes.resize(std::min(call.probes.size(), port_probes_max));
    }
    return calls;
}

void ReachWatch::handle_probes(Instant now, const std::map<std::string, ReachCall>& responses) {
    auto before = std::exchange(outcomes_, {});
    for (const auto& [backend, response] : responses) {
        for (const PortProbe& probe : response.probes) {
            const Target target{probe.address, probe.port};
            const std::string key =
                fmt::format("reached {} {} {}", probe.address, probe.port, backend);
            baseline_.record(now, key, probe.connects == true);
            if (probe.connects == true) {
                outcomes_[target] = {backend};
            } else if (probe.connects == false && baseline_.find(key) != nullptr) {
                outcomes_.try_emplace(target, Outcome{backend, std::min(before[target].failures + 1,
                                                                        reach_failures_min)});
            }
        }
    }
}

bool ReachWatch::has_closed(const Port& port) const {
    const auto found = rules_.find(port);
    return found != rules_.end() && !found->second.closed.empty() && !found->second.is_uncertain &&
           baseline_.find(open_port_key(port.first, port.second)) != nullptr;
}

Problem ReachWatch::firewall_problem(const DomainWatch::State& domain, const Port& port) const {
    if (!has_closed(port)) return {};
    const PortRules& rules = rules_.at(port);
    if (rules.allows_private && std::ranges::all_of(*domain.addresses, is_private_address))
        return {};
    // A visit uses the HTTP port. If it succeeds although that is closed, a CDN has a tunnel to us.
    if (has_closed({http_port_, false}) && !domain.is_own &&
        (domain.leads_here || domain.needs_visit))
        return {};
    return {&problems::firewall_blocks_port, self_,
            fmt::format("The firewall on {} now blocks {} port {}.", self_,
                        port.second ? "UDP" : "TCP", port.first),
            fmt::format("On {}, {}", self_, as_sentence(rules.closed))};
}

Problem ReachWatch::probe_problem(const Target& target, const Outcome& outcome) const {
    return {&problems::port_unreachable, self_,
            fmt::format("{} can no longer connect to port {} of {} at {}.", outcome.backend,
                        target.second, self_, target.first),
            fmt::format("Allow TCP port {} in your provider's firewall or router, and on {}.",
                        target.second, self_)};
}

Barrier ReachWatch::barrier_of(const Host& host, const std::set<std::string>& own) const {
    const std::string& domain = host.domain;
    const Port& port = host.port;
    const std::string name = service::sample_host_of(domain);
    const DomainWatch::State& state = domains_.state(name);
    Problem unreachable;
    bool is_reached = false;
    bool has_own_address = false;
    for (const std::string& address : *state.addresses) {
        has_own_address |= own.contains(address);
        const auto found = outcomes_.find({address, public_port(port)});
        if (found == outcomes_.end() || !host.is_probed) continue;
        is_reached |= found->second.failures == 0;
        if (found->second.failures == reach_failures_min)
            unreachable = probe_problem(found->first, found->second);
    }
    if (Problem loop = host.redirects_to_https ? loops_.problem(domain, self_) : Problem())
        return {domain, port.first, port.second, std::move(loop), has_own_address};
    if (Problem closed = firewall_problem(state, port))
        return {domain, port.first, port.second, std::move(closed)};
    if (unreachable) return {domain, port.first, port.second, std::move(unreachable), is_reached};
    return {domain, port.first, port.second, domains_.problem(name),
            has_own_address || state.leads_here || name != domain};
}

std::vector<Barrier> ReachWatch::barriers(const std::set<std::string>& own,
                                          std::map<std::string, ReachCall>& calls) const {
    std::vector<Barrier> all;
    for (const Host& host : hosts_) {
        Barrier barrier = barrier_of(host, own);
        if (!barrier.problem) continue;
        for (const std::string& each : *host.backends) calls[each].barriers.push_back(barrier);
        all.push_back(std::move(barrier));
    }
    return all;
}

bool ReachWatch::has_suspicion() const {
    return domains_.has_suspicion() || std::ranges::any_of(outcomes_, [](const auto& each) {
               return each.second.failures > 0 && each.second.failures < reach_failures_min;
           });
}

CheckResult ReachWatch::firewall_result() const {
    const std::string check = "visitor-ports";
    if (!firewall_error_.empty())
        return {check, Verdict::Unknown, "not checked: " + firewall_error_};
    for (const Host& host : hosts_) {
        const Problem found =
            firewall_problem(domains_.state(service::sample_host_of(host.domain)), host.port);
        if (found) return {check, Verdict::Problem, found.cause};
    }
    std::string closed;
    for (const auto& [port, rules] : rules_) {
        if (!rules.closed.empty()) closed.append(closed.empty() ? "" : ". ").append(rules.closed);
    }
    if (closed.empty())
        return {check, Verdict::Ok, "no firewall rule on this machine closes a site's port"};
    return {check, Verdict::Unknown, "the firewall may block visitors, because " + closed};
}

CheckResult ReachWatch::outside_result() const {
    std::vector<std::string> reached;
    for (const auto& [target, outcome] : outcomes_) {
        if (outcome.failures == reach_failures_min)
            return {"outside", Verdict::Problem, probe_problem(target, outcome).cause};
        if (outcome.failures > 0)
            return {"outside", Verdict::Unknown, "a failed connection is being checked again"};
        reached.push_back(
            fmt::format("{} reaches port {} at {}", outcome.backend, target.second, target.first));
    }
    if (reached.empty()) {
        return {"outside", Verdict::Unknown,
                "not checked: no backend reaches this balancer at the address of a site"};
    }
    return {"outside", Verdict::Ok, shortened_list(reached, 3)};
}

CheckResults ReachWatch::results() const {
    if (hosts_.empty()) return {};
    return {{domains_.result(), firewall_result(), outside_result()}};
}

}  // namespace scrimp::admin
