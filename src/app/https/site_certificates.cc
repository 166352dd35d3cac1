#include "app/https/site_certificates.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "admin/judgement/words.h"
#include "app/config/sections.h"
#include "proxy/generator/names.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration update_longest = std::chrono::minutes{10};
constexpr std::size_t overdue_told_max = 5;

constexpr const char* placeholder_words = "is a self-signed placeholder, so browsers warn: ";

/// What some clients refuse in the certificate of the domain; usually empty.
std::string gap_of(const proxy::Certificate& shown, const service::Domain& domain) {
    if (shown.is_placeholder()) {
        return std::string(placeholder_words) +
               "set automatic-https, or put one into certificate-directory (tls.md)";
    }
    if (!shown.domains.empty() && !shown.is_for(domain)) {
        std::vector<std::string> names;
        names.reserve(shown.domains.size());
        for (const service::Domain& each : shown.domains) names.push_back(each.text());
        return admin::other_names_words(names, domain.text());
    }
    return shown.missing_issuer.empty() ? "" : admin::missing_issuer_words(shown.missing_issuer);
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

bool sends_proxy_protocol(const Config& config) {
    return !config.load_balancer_config.render.proxy_protocol_from.empty() &&
           generator_of(config).expects_local_proxy_protocol;
}

}  // namespace

SiteCertificates::SiteCertificates(boost::asio::io_context& loop, runtime::FileThread& files,
                                   const Config& config, Balancer& balancer,
                                   runtime::LineBudget& budget, ChallengeHooks challenges)
    : balancer_(balancer),
      budget_(budget),
      http_port_(config.load_balancer_config.render.http_port),
      has_zone_(!config.load_balancer_config.public_dns.zone.provider.empty()),
      presented_(loop, sends_proxy_protocol(config)),
      timer_(loop, [this](Instant) { update(); }) {
    if (config.load_balancer_config.render.automatic_https) authority_ = authority_of(config);
    if (orders_certificates(config.load_balancer_config)) {
        driver_ = std::make_unique<OrderDriver>(loop, files, config, balancer.certificate_watch(),
                                                budget, std::move(challenges));
    }
}

/// With a port for each; 0 if the site has no backend, so that its port may be closed.
std::map<service::Domain, std::uint16_t> SiteCertificates::tls_domains() const {
    std::map<service::Domain, std::uint16_t> domains;
    const auto add = [&](const service::Application& application, std::uint16_t port) {
        if (application.listen_port == http_port_ || !service::has_requests(application)) return;
        for (const service::Domain& domain : application.domains) domains.try_emplace(domain, port);
    };
    const service::RoutingTable* const table = balancer_.served_table();
    if (table == nullptr || !balancer_.generator().serves_generation) return domains;
    for (const service::Route& route : table->routes) {
        add(route.application, route.application.listen_port);
    }
    for (const service::Application& each : table->closed) add(each, 0);
    for (const service::SiteRecord& each : balancer_.registry().vacant_sites()) {
        add(each.application, 0);
    }
    return domains;
}

bool SiteCertificates::needs_one(const service::Domain& domain) const {
    const proxy::Certificate* const file = balancer_.certificates().shown_for(domain);
    return file == nullptr || file->is_obtained() || !file->is_for(domain) ||
           (driver_ && file->not_after <= runtime::unix_seconds());
}

std::string SiteCertificates::obstacle_of(const service::Domain& domain) const {
    const std::string own = "put a certificate into certificate-directory";
    if (proxy::is_address(domain))
        return "automatic-https gets none for an address; use a name, or " + own;
    if (!proxy::can_be_obtained(domain) && !has_zone_) {
        return "a wildcard cannot be validated by HTTP; name its zone in public-dns, announce each "
               "name, or " +
               own;
    }
    const proxy::Certificates& known = balancer_.certificates();
    if (driver_ && known.all().size() >= certificates_max && !known.find(domain)) {
        return "a balancer has at most " + std::to_string(certificates_max) +
               " certificates; put one for several names into certificate-directory";
    }
    if (!authority_ || !authority_->is_public || service::is_public_name(domain.text())) return "";
    return "no public authority issues one for " + domain.text() +
           "; use a domain that you own, name your own authority in automatic-https.directory, "
           "or " +
           own;
}

const proxy::Certificate* SiteCertificates::expected_for(const service::Domain& domain) const {
    if (!driver_ && automatic_.contains(domain)) return nullptr;
    return balancer_.certificates().shown_for(domain);
}

void SiteCertificates::update() {
    service::WantedDomains wanted;
    std::vector<PresentedCertificates::Question> questions;
    std::set<service::Domain> hindered;
    std::set<const proxy::Certificate*> asked;
    automatic_.clear();
    for (const auto& [domain, port] : tls_domains()) {
        if (authority_ && needs_one(domain)) {
            const std::string obstacle = obstacle_of(domain);
            (obstacle.empty() ? automatic_ : hindered).insert(domain);
            if (!obstacle.empty() && !hindered_.contains(domain)) {
                budget_.warning("no certificate for " + domain.text() + ": " + obstacle);
            }
        }
        const proxy::Certificate* const expected = expected_for(domain);
        const bool is_automatic = automatic_.contains(domain);
        if (is_automatic) add_wanted(wanted, domain, expected, has_zone_);
        if (port == 0 || (!is_automatic && !proxy::can_be_obtained(domain))) continue;
        if (expected == nullptr && is_automatic) questions.push_back({domain, port});
        if (expected != nullptr && asked.insert(expected).second) {
            questions.push_back({domain, port, *expected});
        }
    }
    hindered_ = std::move(hindered);
    presented_.set_questions(questions);
    if (driver_ && balancer_.certificate_watch().is_complete()) driver_->set_wanted(wanted);
    timer_.arm(runtime::now() + update_longest);
}

void SiteCertificates::hurry(const service::Domain& domain) {
    if (driver_) driver_->hurry(domain.text());
}

SiteCertificate SiteCertificates::of(const service::Domain& domain) const {
    const proxy::Certificate* const expected = expected_for(domain);
    const proxy::Certificate* const other = presented_.other_than(expected, domain);
    SiteCertificate site{.shown = other != nullptr ? other : expected};
    if (site.shown != nullptr) site.gap = gap_of(*site.shown, domain);
    if (other != nullptr && expected != nullptr && site.gap.empty()) {
        site.gap =
            "is not the latest: the proxy has not loaded that; see the rollout in `scrimplb "
            "status`";
    }
    if (authority_ && needs_one(domain)) add_order(domain, site);
    if (site.shown != nullptr && site.shown->is_placeholder()) site.shown = nullptr;
    return site;
}

void SiteCertificates::add_order(const service::Domain& domain, SiteCertificate& site) const {
    using State = service::OrderStatus::State;
    const bool has_one = site.shown != nullptr && site.shown->is_for(domain);
    const std::string lack = has_one ? "is not renewed yet: "
                             : site.shown == nullptr || site.shown->is_placeholder()
                                 ? placeholder_words
                                 : "is for other names, so browsers warn: ";
    if (hindered_.contains(domain)) {
        site.gap = lack + obstacle_of(domain);
        return;
    }
    if (!driver_) {
        if (!has_one) site.gap = "is missing: the proxy orders it, and its log says more";
        return;
    }
    const std::int64_t now = runtime::unix_seconds();
    const auto status = driver_->orders().status_of(now, domain.text());
    if (!status) return;
    if (status->state == State::NotOurs || status->state == State::Paused) {
        site.order = status->state == State::Paused ? "paused" : "waiting";
        site.gap = lack + status->reason + "; next try in " + age_text(status->next_try, now);
        return;
    }
    if (status->state == State::Publishing && !has_one) {
        site.order = "waiting";
        site.gap = lack + "the name servers do not show its _acme-challenge record yet";
        return;
    }
    const proxy::Certificate* const expected = expected_for(domain);
    const auto astray = driver_->orders().address_fault_of(domain.text());
    if (!has_one) site.gap = lack + "the real one is being ordered";
    if (site.gap.empty() && astray && !astray->empty()) site.gap = "is issued, but " + *astray;
    const bool is_seen = has_one && expected != nullptr && presented_.was_asked(*expected);
    site.order = is_seen && astray ? "issued" : "ordering";
}

std::vector<const proxy::Certificate*> SiteCertificates::in_use() const {
    std::vector<const proxy::Certificate*> all;
    const proxy::Certificates& known = balancer_.certificates();
    if (const auto& fallback = known.fallback(); fallback && !fallback->is_placeholder()) {
        all.push_back(&*fallback);
    }
    for (const proxy::Certificate& each : known.all()) {
        if (!each.is_obtained()) all.push_back(&each);
    }
    std::set<const proxy::Certificate*> listed;
    for (const service::Domain& domain : automatic_) {
        const proxy::Certificate* const shown = of(domain).shown;
        const bool is_automatic = shown != nullptr && (!driver_ || shown->is_obtained());
        if (is_automatic && listed.insert(shown).second) all.push_back(shown);
    }
    return all;
}

std::vector<admin::WaitingCertificate> SiteCertificates::waiting() const {
    std::vector<admin::WaitingCertificate> all;
    if (!driver_) return all;
    for (const service::Domain& domain : automatic_) {
        const auto status = driver_->orders().status_of(runtime::unix_seconds(), domain.text());
        if (!status || status->reason.empty()) continue;
        all.push_back({domain.text(), status->reason, status->next_try});
    }
    return all;
}

std::string SiteCertificates::first_awaited() const {
    if (!driver_) return "";
    for (const service::Domain& domain : automatic_) {
        const proxy::Certificate* const held = expected_for(domain);
        if (held != nullptr && held->is_for(domain) && !held->is_placeholder()) continue;
        const auto status = driver_->orders().status_of(runtime::unix_seconds(), domain.text());
        if (!status || status->state != service::OrderStatus::State::NotOurs) return domain.text();
    }
    return "";
}

std::vector<std::string> SiteCertificates::faults() const {
    std::vector<std::string> faults;
    const std::int64_t now = runtime::unix_seconds();
    for (const service::Domain& domain : automatic_) {
        const SiteCertificate site = of(domain);
        if (site.shown == nullptr || !site.shown->is_for(domain) ||
            !proxy::is_overdue(site.shown->not_before, site.shown->not_after, now)) {
            continue;
        }
        faults.push_back("the certificate of " + domain.text() + " " +
                         admin::certificate_words(site.shown->not_after, now) +
                         (site.gap.empty() ? "" : "; it " + site.gap));
        if (faults.size() == overdue_told_max) break;
    }
    return faults;
}

}  // namespace scrimp::app
