#include "app/backend/balancer_reports.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/site_problems.h"
#include "base/strings.h"
#include "problems/node_kinds.h"
#include "runtime/host/log.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// A proxy that runs accepts on all its ports, so a few of ours tell.
constexpr std::size_t probed_ports_max = 4;
constexpr std::uint16_t usual_listen_port = 443;
/// Enough for one lost packet.
constexpr Duration proxy_probe_longest = std::chrono::milliseconds{1500};

/// The applications that the balancer does not route, and those that its proxy does not accept.
std::vector<service::RefusedApplication> refused_applications(
    const std::vector<service::Refusal>& refusals, const service::BackendReport& answer) {
    std::vector<service::RefusedApplication> refused;
    for (const service::Refusal& row : refusals) {
        if (row.is_served || row.kind == service::RefusalKind::UnreadableFile) continue;
        refused.push_back({row.application, admin::own_refusal_problem(row)});
    }
    for (const auto& each : answer.left_out) refused.push_back({each.application, each.problem});
    return refused;
}

}  // namespace

BalancerReports::BalancerReports(boost::asio::io_context& loop,
                                 const service::BalancerList& balancers, runtime::PeerCalls& calls,
                                 Callbacks callbacks)
    : loop_(loop),
      balancers_(balancers),
      calls_(calls),
      callbacks_(std::move(callbacks)),
      deliveries_(balancers.is_one() ? calls.self() : ""),
      timer_(loop, [this](Instant) { run_actions(); }) {
    calls_.serve(service::refused_topic, [this](const auto& from, const auto&, const auto&) {
        deliveries_.handle_news(runtime::now(), from);
        timer_.arm(deliveries_.next_deadline());
    });
}

void BalancerReports::remember(const std::vector<admin::OfflineRow>& balancers) {
    for (const admin::OfflineRow& row : balancers) {
        if (const auto address = parse_endpoint(row.address))
            deliveries_.handle_absent(runtime::now(), row.name, *address);
    }
}

void BalancerReports::handle_event(const swim::MemberEvent& event) {
    deliveries_.handle_event(runtime::now(), event);
    timer_.arm(deliveries_.next_deadline());
}

void BalancerReports::handle_announced(const Bytes& metadata,
                                       const std::vector<service::Application>& applications) {
    for (const service::Application& each : applications) {
        const bool is_new = std::ranges::count(listen_ports_, each.listen_port) == 0;
        if (is_new && each.protocol != service::Protocol::Udp &&
            listen_ports_.size() < probed_ports_max) {
            listen_ports_.push_back(each.listen_port);
        }
    }
    deliveries_.set_announced(runtime::now(), service::digest_of(text_of(metadata)));
    timer_.arm(deliveries_.next_deadline());
}

service::DeliveryReader BalancerReports::watch(service::DeliveryScope scope, bool is_dry_run) {
    if (is_dry_run) deliveries_.handle_dry_run();
    return [this, is_dry_run, since = runtime::now(), scope = std::move(scope)] {
        deliveries_.handle_waiting(runtime::now(), since);
        timer_.arm(deliveries_.next_deadline());
        return is_dry_run ? deliveries_.outcome_of_next_change(since, scope)
                          : deliveries_.outcome(since, scope);
    };
}

void BalancerReports::run_actions() {
    deliveries_.handle_deadline(runtime::now());
    while (const auto ask = deliveries_.poll_action()) {
        ask->way == service::AskDelivery::Way::Call ? call(*ask) : probe(*ask);
    }
    timer_.arm(deliveries_.next_deadline());
}

void BalancerReports::call(const service::AskDelivery& ask) {
    const auto answered = [this, balancer = ask.balancer](const Json* body) {
        const auto answer = read_answer<service::BackendReport>(body);
        answer ? take(balancer, *answer) : deliveries_.handle_no_report(runtime::now(), balancer);
        run_actions();
    };
    calls_.call(ask.balancer, service::refusals_topic,
                struct_json(service::ReportRequest{ask.digest.text(), ask.wants_retry}), answered);
}

void BalancerReports::probe(const service::AskDelivery& ask) {
    if (callbacks_.is_forgotten(ask.balancer)) return deliveries_.handle_forgotten(ask.balancer);
    const auto ended = [this, balancer = ask.balancer](const service::CheckOutcome& outcome) {
        Probe& open = probes_.at(balancer);
        if (!outcome.well && ++open.failed < open.connections.size()) return;
        deliveries_.handle_probed(runtime::now(), balancer, outcome.well);
        timer_.arm(deliveries_.next_deadline());
        probes_.erase(probes_.find(balancer));
    };
    for (const std::uint16_t port :
         listen_ports_.empty() ? std::vector{usual_listen_port} : listen_ports_) {
        Endpoint proxy = callbacks_.entrance(ask.address);
        proxy.port = port;
        probes_[ask.balancer].connections.emplace_back(
            loop_, service::Check{.is_remote = true, .port = port, .timeout = proxy_probe_longest},
            proxy, ended);
    }
}

void BalancerReports::take(const std::string& balancer, const service::BackendReport& answer) {
    Report report{.replaced = answer.replaced, .still_served = answer.still_served};
    for (const service::Refusal& each : answer.refusals) {
        report.refusals.push_back(
            {balancer, each.application, each.reason, each.is_served, each.kind});
    }
    for (const auto& [application, port, problem, reason, is_blocked] : answer.faults) {
        report.faults.push_back({balancer, application, port, problem, reason, is_blocked});
    }
    for (const service::BackendReport::Fault& each : answer.withheld)
        report.withheld.push_back({balancer, each.application, each.port, each.problem});
    deliveries_.handle_report(
        runtime::now(), balancer,
        {.delivery = answer.delivery,
         .refused = refused_applications(report.refusals, answer),
         .has_warnings = !report.refusals.empty() || !report.faults.empty() ||
                         !report.still_served.empty() || !report.withheld.empty()});
    // A balancer logs and shows its own refusals already.
    if (balancer != calls_.self()) keep(balancer, std::move(report));
}

void BalancerReports::keep(const std::string& balancer, Report report) {
    std::erase_if(reports_, [this](const auto& each) { return !balancers_.answers(each.first); });
    for (const service::Refusal& row : report.refusals) {
        if (std::ranges::count(reports_[balancer].refusals, row) > 0) continue;
        runtime::log_warning(admin::own_refusal_problem(row).text());
    }
    reports_[balancer] = std::move(report);
}

std::vector<service::Refusal> BalancerReports::refusals() const {
    std::vector<service::Refusal> rows;
    for (const auto& [balancer, report] : reports_) {
        if (!balancers_.answers(balancer)) continue;
        std::ranges::copy(report.refusals, std::back_inserter(rows));
    }
    return rows;
}

std::vector<admin::FaultRow> BalancerReports::faults() const {
    std::vector<admin::FaultRow> rows;
    for (const auto& [balancer, report] : reports_) {
        if (balancers_.answers(balancer))
            std::ranges::copy(report.faults, std::back_inserter(rows));
    }
    return rows;
}

std::vector<admin::FaultRow> BalancerReports::withheld() const {
    std::vector<admin::FaultRow> rows;
    for (const auto& [balancer, report] : reports_) {
        if (balancers_.answers(balancer))
            std::ranges::copy(report.withheld, std::back_inserter(rows));
    }
    return rows;
}

std::set<std::string> BalancerReports::still_served() const {
    std::set<std::string> names;
    for (const auto& [balancer, report] : reports_) {
        if (balancers_.answers(balancer))
            names.insert(report.still_served.begin(), report.still_served.end());
    }
    return names;
}

std::vector<Problem> BalancerReports::replaced_guards() const {
    std::vector<Problem> found;
    for (const auto& [balancer, report] : reports_) {
        if (report.replaced.empty() || !balancers_.answers(balancer)) continue;
        found.push_back({&problems::guard_overridden, balancer,
                         fmt::format("The balancer {} overrides the access rules of {}.", balancer,
                                     shortened_list(report.replaced)),
                         fmt::format("To use this machine's rules, remove the override from "
                                     "`load-balancer-config.applications` on {}.",
                                     balancer)});
    }
    return found;
}

}  // namespace scrimp::app
