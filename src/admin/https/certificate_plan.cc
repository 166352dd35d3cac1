#include "admin/https/certificate_plan.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "admin/judgement/typed_domain.h"
#include "problems/certificate_kinds.h"
#include "proxy/generator/names.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::array<std::string_view, 5> order_state_names{"", "ordering", "waiting", "paused",
                                                            "issued"};
constexpr std::size_t overdue_reported_max = 5;

constexpr std::size_t other_names_max = 3;

std::string placeholder_cause(const service::Domain& domain) {
    return typed_domain(domain.text()) +
           " uses a self-signed placeholder certificate, so browsers warn visitors.";
}

std::string other_names_cause(const proxy::Certificate& shown, const service::Domain& domain) {
    std::vector<std::string> names;
    names.reserve(shown.domains.size());
    for (const service::Domain& each : shown.domains) names.push_back(typed_domain(each.text()));
    return fmt::format("The certificate is for {}, not for {}, so browsers warn visitors.",
                       names.empty() ? "no domain" : shortened_list(names, other_names_max),
                       typed_domain(domain.text()));
}

/// Returns why some clients reject the certificate that they receive for the domain, if they do.
Problem trust_problem(const proxy::Certificate& shown, const service::Domain& domain) {
    const auto untrusted = [&domain](std::string cause, std::string fix) {
        return Problem{&problems::certificate_untrusted, domain.text(), std::move(cause),
                       std::move(fix)};
    };
    const std::string get_one = "Set `automatic-https` on the balancer, or put a certificate for " +
                                typed_domain(domain.text()) + " into its `certificate-directory`.";
    if (shown.is_placeholder()) return untrusted(placeholder_cause(domain), get_one);
    if (!shown.domains.empty() && !shown.is_for(domain)) {
        return untrusted(other_names_cause(shown, domain), get_one);
    }
    if (shown.missing_issuer.empty()) return {};
    return untrusted(fmt::format("The certificate file for {} lacks the certificate of its issuer, "
                                 "{}, so some clients reject the site.",
                                 typed_domain(domain.text()), shown.missing_issuer),
                     "Use the file that contains the whole chain, such as fullchain.pem.");
}

/// A certificate is renewed under its own name, which is a wildcard if it only covers the domain.
void add_wanted(service::WantedDomains& wanted, const service::Domain& domain,
                const proxy::Certificate* expected, bool has_zone) {
    wanted.try_emplace(domain.text());
    if (expected == nullptr || !expected->is_obtained()) return;
    const bool names_it = std::ranges::count(expected->domains, domain) > 0;
    if (!names_it && !has_zone) return;
    wanted[(names_it ? domain : expected->domains.front()).text()] = {
        expected->not_before, expected->not_after, expected->renewal_id};
}

}  // namespace

std::string_view name_of(OrderState state) {
    return order_state_names[static_cast<std::size_t>(state)];
}

TlsDomains tls_domains(const service::RoutingTable& served,
                       std::span<const service::SiteRecord> vacant, std::uint16_t http_port) {
    TlsDomains domains;
    const auto add = [&](const service::Application& application, std::uint16_t port) {
        if (is_plain(application, http_port) || !service::has_requests(application)) return;
        for (const service::Domain& domain : application.domains) domains.try_emplace(domain, port);
    };
    for (const service::Route& route : served.routes) {
        add(route.application, route.application.listen_port);
    }
    for (const service::Application& each : served.closed) add(each, 0);
    for (const service::SiteRecord& each : vacant) add(each.application, 0);
    // A probe of a TCP site would open a connection to its application.
    for (const service::Route& route : served.routes) {
        if (is_tls_stream(route.application)) domains.emplace(route.application.domains.front(), 0);
    }
    return domains;
}

bool CertificatePlan::needs_one(const Facts& facts, const service::Domain& domain) const {
    if (!settings_.authority) return false;
    const proxy::Certificate* const file = facts.known->shown_for(domain);
    return file == nullptr || file->is_obtained() || !file->is_for(domain) ||
           (facts.orders != nullptr && file->not_after <= facts.now);
}

Problem CertificatePlan::obstacle_of(const Facts& facts, const service::Domain& domain) const {
    const auto obstacle = [&domain](std::string cause, const std::string& alternatives) {
        return Problem{
            &problems::certificate_untrusted, domain.text(), std::move(cause),
            alternatives + ", or put your own certificate into `certificate-directory`."};
    };
    if (proxy::is_address(domain)) {
        return obstacle("Automatic HTTPS does not support IP addresses.", "Use a domain name");
    }
    if (!proxy::can_be_obtained(domain) && !settings_.has_zone) {
        return obstacle("A wildcard cannot be validated over HTTP.",
                        "Configure its DNS zone in `public-dns`, serve each name separately");
    }
    const proxy::Certificates& known = *facts.known;
    if (facts.orders != nullptr && known.all().size() >= settings_.certificates_max &&
        !known.find(domain)) {
        return obstacle(fmt::format("The balancer has reached its limit of {} certificates.",
                                    settings_.certificates_max),
                        "Use wildcard domains");
    }
    if (!settings_.authority || !settings_.authority->is_public ||
        service::is_public_name(domain.text()))
        return {};
    return obstacle(
        "Public authorities do not issue certificates for " + typed_domain(domain.text()) + ".",
        "Use a domain that you own, set `automatic-https.directory` to your own authority");
}

const proxy::Certificate* CertificatePlan::expected_for(const Facts& facts,
                                                        const service::Domain& domain) const {
    if (facts.orders == nullptr && automatic_.contains(domain)) return nullptr;
    return facts.known->shown_for(domain);
}

CertificatePlan::Update CertificatePlan::update(const Facts& facts, const TlsDomains& domains) {
    Update next;
    std::set<service::Domain> hindered;
    std::set<const proxy::Certificate*> asked;
    automatic_.clear();
    for (const auto& [domain, port] : domains) {
        if (needs_one(facts, domain)) {
            const Problem obstacle = obstacle_of(facts, domain);
            (obstacle ? hindered : automatic_).insert(domain);
            if (obstacle && !hindered_.contains(domain)) {
                next.warnings.push_back("no certificate for " + domain.text() + ": " +
                                        obstacle.text());
            }
        }
        const proxy::Certificate* const expected = expected_for(facts, domain);
        const bool is_automatic = automatic_.contains(domain);
        if (is_automatic) add_wanted(next.wanted, domain, expected, settings_.has_zone);
        if (port == 0 || (!is_automatic && !proxy::can_be_obtained(domain))) continue;
        if (expected == nullptr && is_automatic) next.probes.push_back({domain, port});
        if (expected != nullptr && asked.insert(expected).second) {
            next.probes.push_back({domain, port, *expected});
        }
    }
    hindered_ = std::move(hindered);
    return next;
}

SiteCertificate CertificatePlan::of(const Facts& facts, const service::Domain& domain) const {
    const proxy::Certificate* const expected = expected_for(facts, domain);
    const proxy::Certificate* const other = facts.probed(expected, domain).other;
    SiteCertificate site{.shown = other != nullptr ? other : expected};
    if (site.shown != nullptr) site.problem = trust_problem(*site.shown, domain);
    if (other != nullptr && expected != nullptr && !site.problem) {
        site.problem = {&problems::certificate_pending, domain.text(),
                        "The proxy has not loaded the latest certificate for " +
                            typed_domain(domain.text()) + " yet.",
                        "If this lasts, run `scrimplb status` on the balancer."};
    }
    if (needs_one(facts, domain)) add_order(facts, domain, site);
    if (site.shown != nullptr && site.shown->is_placeholder()) site.shown = nullptr;
    return site;
}

void CertificatePlan::add_order(const Facts& facts, const service::Domain& domain,
                                SiteCertificate& site) const {
    using State = service::OrderStatus::State;
    const std::string name = typed_domain(domain.text());
    const bool has_one = site.shown != nullptr && site.shown->is_for(domain);
    // The cause begins with what visitors see, unless the certificate only needs a renewal.
    const auto report = [&](const ProblemKind& kind, const std::string& cause, std::string fix) {
        const std::string effect = has_one ? ""
                                   : site.shown == nullptr || site.shown->is_placeholder()
                                       ? placeholder_cause(domain)
                                       : other_names_cause(*site.shown, domain);
        site.problem = {&kind, domain.text(), join_sentences(effect, as_sentence(cause)),
                        std::move(fix)};
    };
    if (hindered_.contains(domain)) {
        const Problem obstacle = obstacle_of(facts, domain);
        return report(problems::certificate_untrusted, obstacle.cause, obstacle.fix);
    }
    if (facts.orders == nullptr) {
        if (has_one) return;
        site.problem = {&problems::certificate_pending, domain.text(),
                        "The proxy has not obtained a certificate for " + name + " yet.",
                        "If this lasts, read the proxy's log."};
        return;
    }
    const auto status = facts.orders->status_of(facts.now, domain.text());
    if (!status) return;
    const std::string failure = has_one ? "The certificate for " + name + " cannot be renewed: "
                                        : "A certificate cannot be issued yet: ";
    if (status->state == State::Paused) {
        site.order = OrderState::Paused;
        return report(problems::certificate_order_failed, failure + status->reason,
                      "Run `scrimplb status` on the balancer to see when the order is retried.");
    }
    if (status->state == State::NotOurs) {
        site.order = OrderState::Waiting;
        site.awaits_txt = domain.text().starts_with('*');
        return report(problems::dns_record_wrong, failure + status->reason,
                      "Update the DNS record. The order is retried automatically.");
    }
    if (status->state == State::Publishing && !has_one) {
        site.order = OrderState::Waiting;
        site.awaits_txt = true;
        return report(problems::certificate_pending,
                      "A certificate is being ordered: " + status->progress, "");
    }
    const proxy::Certificate* const expected = expected_for(facts, domain);
    const auto astray = facts.orders->address_fault_of(domain.text());
    if (!has_one) report(problems::certificate_pending, "A certificate is being ordered.", "");
    if (!site.problem && astray && !astray->empty()) {
        report(problems::dns_record_wrong, "The certificate is issued, but " + *astray,
               "Update the DNS record, so that visitors reach the balancer.");
    }
    const bool is_seen = has_one && expected != nullptr && facts.probed(expected, domain).is_tried;
    site.order = is_seen && astray ? OrderState::Issued : OrderState::Ordering;
}

std::vector<const proxy::Certificate*> CertificatePlan::in_use(const Facts& facts) const {
    std::vector<const proxy::Certificate*> all;
    const proxy::Certificates& known = *facts.known;
    if (const auto& fallback = known.fallback(); fallback && !fallback->is_placeholder()) {
        all.push_back(&*fallback);
    }
    for (const proxy::Certificate& each : known.all()) {
        if (!each.is_obtained()) all.push_back(&each);
    }
    std::set<const proxy::Certificate*> listed;
    for (const service::Domain& domain : automatic_) {
        const proxy::Certificate* const shown = of(facts, domain).shown;
        const bool is_automatic =
            shown != nullptr && (facts.orders == nullptr || shown->is_obtained());
        if (is_automatic && listed.insert(shown).second) all.push_back(shown);
    }
    return all;
}

std::string CertificatePlan::renewal_fault(const Facts& facts,
                                           const proxy::Certificate& certificate) const {
    if (certificate.domains.empty() ||
        !proxy::is_overdue(certificate.not_before, certificate.not_after, facts.now))
        return "";
    const service::Domain& domain = certificate.domains.front();
    if (facts.orders == nullptr)
        return automatic_.contains(domain) ? "see the proxy's log for the cause" : "";
    if (!certificate.is_obtained()) return "";
    const auto status = facts.orders->status_of(facts.now, domain.text());
    return status && !status->reason.empty() ? status->reason : "another attempt is in progress";
}

std::vector<WaitingCertificate> CertificatePlan::waiting(const Facts& facts) const {
    std::vector<WaitingCertificate> all;
    if (facts.orders == nullptr) return all;
    for (const service::Domain& domain : automatic_) {
        const auto status = facts.orders->status_of(facts.now, domain.text());
        if (!status || status->reason.empty()) continue;
        all.push_back({domain.text(), status->reason, status->next_try});
    }
    return all;
}

std::string CertificatePlan::first_awaited(const Facts& facts) const {
    if (facts.orders == nullptr) return "";
    for (const service::Domain& domain : automatic_) {
        const proxy::Certificate* const held = expected_for(facts, domain);
        if (held != nullptr && held->is_for(domain) && !held->is_placeholder()) continue;
        const auto status = facts.orders->status_of(facts.now, domain.text());
        if (!status || status->state != service::OrderStatus::State::NotOurs) return domain.text();
    }
    return "";
}

std::vector<Problem> CertificatePlan::problems(const Facts& facts) const {
    std::vector<Problem> overdue;
    const std::int64_t now = facts.now;
    for (const service::Domain& domain : automatic_) {
        const SiteCertificate site = of(facts, domain);
        if (site.shown == nullptr || !site.shown->is_for(domain) ||
            !proxy::is_overdue(site.shown->not_before, site.shown->not_after, now)) {
            continue;
        }
        const std::int64_t end = site.shown->not_after;
        const std::string expiry = fmt::format(
            "The certificate for {} {} on {}.", typed_domain(domain.text()),
            end <= now ? "expired" : "expires", rfc3339(end).substr(0, sizeof "2026-02-21" - 1));
        overdue.push_back(
            {end <= now ? &problems::certificate_expired : &problems::certificate_expiring,
             domain.text(), join_sentences(expiry, site.problem.cause),
             site.problem.fix.empty() ? "Check the balancer's log to see why the renewal is late."
                                      : site.problem.fix});
        if (overdue.size() == overdue_reported_max) break;
    }
    return overdue;
}

}  // namespace scrimp::admin
