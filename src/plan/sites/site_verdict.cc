#include "plan/sites/site_verdict.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "admin/https/passed_certificates.h"
#include "admin/judgement/cache_notes.h"
#include "admin/judgement/typed_domain.h"
#include "plan/sites/lasting_problems.h"
#include "problems/catalogue.h"
#include "service/application/local.h"
#include "service/application/page_path.h"
#include "service/health/visitor_request.h"
#include "service/sites/site_caches.h"
#include "service/table/places.h"

namespace scrimp::plan {
namespace {

using admin::OrderState;

admin::SiteCertificate certificate_at(const service::Application& application,
                                      const BalancerProbe& balancer) {
    admin::SiteCertificate certificate;
    for (const admin::SiteApplication& each : balancer.report.applications) {
        if (application.name.folded() == lower(each.name)) certificate = each.certificate;
    }
    return certificate;
}

std::string visitor_url(const service::Application& application, const std::string& domain,
                        bool tls) {
    const bool is_stream = service::is_stream(application.protocol);
    const std::uint16_t port = application.listen_port;
    const std::string host =
        admin::typed_domain(domain) +
        (!is_stream && port == (tls ? 443 : 80) ? "" : ":" + std::to_string(port));
    if (is_tls_stream(application)) return "tls://" + host;
    if (is_stream) return std::string(service::name_of(application.protocol)) + "://" + host;
    const auto& paths = application.options->paths;
    return (tls ? "https://" : "http://") + host + (paths.empty() ? "/" : paths.front());
}

std::string fix_for_failed_request(const service::Application& application,
                                   const std::string& domain, const admin::SiteReport& report) {
    if (const auto open = check_index_open(application, domain, report); !open)
        return open.error().message;
    const service::Options& options = *application.options;
    const bool has_log = !is_static_folder(options) && options.redirect_to.empty();
    return fmt::format("see {}`scrimplb explain {}` on {}",
                       has_log ? "the application's log, and " : "", domain, report.balancer);
}

void add_unconfirmed(SiteVerdict& verdict, const std::string& text) {
    verdict.kind = SiteVerdict::Kind::Unconfirmed;
    verdict.findings.push_back({"unconfirmed", text});
}

Result<void> judge_certificate(const admin::SiteCertificate& certificate,
                               const std::string& balancer, SiteVerdict& verdict) {
    const Problem& problem = certificate.problem;
    if (certificate.order == OrderState::Ordering)
        return fail(balancer + " is ordering the certificate");
    if (certificate.order == OrderState::Paused) {
        add_unconfirmed(verdict, balancer + " reports: " + problem.text());
    } else if (problem && verdict.findings.empty()) {
        // While the order waits for the DNS, the last line of the report says what to do.
        const bool is_waiting = certificate.order == OrderState::Waiting;
        verdict.findings.push_back({"certificate", is_waiting ? problem.cause : problem.text()});
    }
    return {};
}

std::string response_text(const Result<int>& status) {
    if (!status) return "does not answer (" + status.error().message + ")";
    return *status == 0 ? "is routed" : "answers " + std::to_string(*status);
}

Result<void> judge_visit(const service::Application& application, const std::string& domain,
                         const BalancerProbe& balancer, SiteVerdict& verdict) {
    const std::string& name = balancer.report.balancer;
    const std::string url = visitor_url(application, domain, balancer.report.tls);
    if (!balancer.connection) {
        add_unconfirmed(verdict, fmt::format("{} routes {}, but {} cannot be reached from here "
                                             "({}): open that port for visitors",
                                             name, url, balancer.address.text(),
                                             balancer.connection.error().message));
        return {};
    }
    const std::string line = url + " " + response_text(balancer.status) + " through " + name;
    if (!balancer.status || *balancer.status >= 500) {
        if (balancer.is_self || !service::is_local(application))
            return fail(line + ": " + fix_for_failed_request(application, domain, balancer.report));
        add_unconfirmed(
            verdict,
            line +
                ", which cannot reach a target that is local to this machine. Serve the site on "
                "that balancer too, or make the application listen on the private address");
        return {};
    }
    if (balancer.status == 0 && has_requests(application)) {
        if (auto open = check_index_open(application, domain, balancer.report); !open) return open;
    }
    verdict.findings.push_back({"site", line});
    if (!service::passes_tls(application)) return {};
    const ReportLine warning{
        "warning", admin::wide_certificate_warning(application, balancer.presented_names).text()};
    if (!warning.text.empty() && std::ranges::count(verdict.findings, warning) == 0)
        verdict.findings.push_back(warning);
    return {};
}

std::vector<ReportLine> dns_steps(const service::Application& application,
                                  const std::string& domain, const SiteProbe& probe) {
    std::set<OrderState> orders;
    bool awaits_txt = false;
    for (const BalancerProbe& balancer : probe.balancers) {
        const admin::SiteCertificate certificate = certificate_at(application, balancer);
        const bool still_needs_dns = certificate.order == OrderState::Issued && certificate.problem;
        orders.insert(still_needs_dns ? OrderState::None : certificate.order);
        if (certificate.order == OrderState::Waiting) awaits_txt = certificate.awaits_txt;
    }
    if (orders == std::set{OrderState::Issued})
        return {{"certificate", "is issued, and will be renewed in time"}};
    if (orders.contains(OrderState::Waiting)) {
        return {{"next", fmt::format("the certificate is issued automatically once the DNS {}",
                                     awaits_txt ? "has that record" : "points to a balancer")}};
    }
    if (orders.contains(OrderState::Paused)) return {};
    return {{"next", "point the DNS record of " + admin::typed_domain(domain) +
                         " to the balancer's public address, if it does not lead there yet"}};
}

/// A front page that redirects or is missing says nothing about the site's other pages.
void add_cache_note(const service::Application& application, const SiteProbe& probe,
                    SiteVerdict& verdict) {
    if (!service::is_cacheable(application)) return;
    for (const BalancerProbe& each : probe.balancers) {
        if (each.status != 200) continue;
        std::string note =
            admin::uncached_note("this page is not cached", each.cache, application.name.text());
        if (!note.empty()) return verdict.findings.push_back({"cache", std::move(note)});
    }
}

SiteVerdict verdict_for(const Problem& problem) {
    return {is_lasting(problem) ? SiteVerdict::Kind::Broken : SiteVerdict::Kind::NotYet,
            {problem.text()}};
}

}  // namespace

bool needs_visit(const service::Application& application, const BalancerProbe& balancer) {
    return !balancer.unreachable && application.protocol != service::Protocol::Udp &&
           certificate_at(application, balancer).order != OrderState::Ordering;
}

bool allows_proxy_request(const service::Application& application) {
    const service::Options& options = *application.options;
    return service::serves_front_page(application) || !options.folder.empty() ||
           !options.redirect_to.empty();
}

SiteVerdict judge_site(const service::Application& application, const std::string& domain,
                       const SiteProbe& probe) {
    if (probe.problem) return verdict_for(probe.problem);
    if (!probe.routed) return {SiteVerdict::Kind::NotYet, probe.routed.error()};
    SiteVerdict verdict;
    for (const BalancerProbe& each : probe.balancers) {
        if (each.unreachable) return verdict_for(each.unreachable);
        if (!probe.target) return {SiteVerdict::Kind::NotYet, probe.target.error()};
        Result<void> works =
            judge_certificate(certificate_at(application, each), each.report.balancer, verdict);
        if (works) works = judge_visit(application, domain, each, verdict);
        if (!works) return {SiteVerdict::Kind::NotYet, works.error()};
    }
    if (probe.target == TargetState::IgnoresGet) {
        verdict.findings.push_back(
            {"note",
             "the application accepts connections, but does not respond to GET. That is normal if "
             "it speaks only WebSocket. Otherwise, check its log, and whether it needs https://"});
    }
    add_cache_note(application, probe, verdict);
    if (service::is_standby(application)) {
        verdict.findings.push_back(
            {"standby",
             "this backend receives requests only while no regular backend is healthy; Scrimp LB "
             "does not copy the application's data to it"});
    }
    verdict.next_steps = dns_steps(application, domain, probe);
    return verdict;
}

Result<void> check_index_open(const service::Application& application, const std::string& domain,
                              const admin::SiteReport& report) {
    const std::string_view path = service::without_slash(service::paths_of(application).front());
    for (const std::string& closed : report.closed) {
        if (service::directory_of_index(closed) != path) continue;
        return fail(fmt::format(
            "{0}{1} is closed, because it was protected by a machine that no longer serves it. Set "
            "the access rule again, or run `scrimplb release {0}{1}` on {2}",
            domain, closed, report.balancer));
    }
    return {};
}

}  // namespace scrimp::plan
