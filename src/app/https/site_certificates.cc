#include "app/https/site_certificates.h"

#include <chrono>
#include <utility>

#include "admin/https/passed_certificates.h"
#include "app/config/sections.h"
#include "service/routing/registry.h"

namespace scrimp::app {
namespace {

constexpr Duration update_longest = std::chrono::minutes{10};

admin::CertificatePlan::Settings plan_settings(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    return {given.render.automatic_https ? std::optional(authority_of(config)) : std::nullopt,
            !given.public_dns.zone.provider.empty(), certificates_max};
}

bool sends_proxy_protocol(const Config& config) {
    return !config.load_balancer_config.render.proxy_protocol_from.empty() &&
           generator_of(config).expects_local_proxy_protocol;
}

}  // namespace

SiteCertificates::SiteCertificates(boost::asio::io_context& loop, runtime::FileThread& files,
                                   const Config& config, ProxyDriver& proxy,
                                   const service::Registry& registry, runtime::LineBudget& budget,
                                   ChallengeHooks challenges)
    : proxy_(proxy),
      registry_(registry),
      budget_(budget),
      http_port_(config.load_balancer_config.render.http_port),
      plan_(plan_settings(config)),
      presented_(loop, sends_proxy_protocol(config),
                 [&proxy] { proxy.certificates().handle_unread_copy(); }),
      passed_(loop, sends_proxy_protocol(config)),
      timer_(loop, [this](Instant) { update(); }) {
    if (orders_certificates(config.load_balancer_config)) {
        driver_ = std::make_unique<OrderDriver>(loop, files, config, proxy.certificates(), budget,
                                                std::move(challenges));
    }
}

admin::CertificatePlan::Facts SiteCertificates::facts() const {
    const auto probed = [this](const proxy::Certificate* expected, const service::Domain& domain) {
        // Without a port for a handshake, a finished rollout has to confirm the certificate.
        if (const auto site = domains_.find(domain); site != domains_.end() && site->second == 0)
            return admin::CertificatePlan::Probed{proxy_.has_loaded_certificates()};
        return admin::CertificatePlan::Probed{
            expected != nullptr && presented_.was_asked(*expected),
            presented_.other_than(expected, domain)};
    };
    return {runtime::unix_seconds(), proxy_.certificates().known().get(),
            driver_ ? &driver_->orders() : nullptr, probed};
}

void SiteCertificates::update() {
    const service::RoutingTable* const served = proxy_.served_table();
    domains_.clear();
    if (served != nullptr && proxy_.generator().serves_generation) {
        domains_ = admin::tls_domains(*served, registry_.plan().vacant, http_port_);
        passed_.set_probes(admin::passed_probes(*served));
    }
    const admin::CertificatePlan::Update next = plan_.update(facts(), domains_);
    for (const std::string& warning : next.warnings) budget_.warning(warning);
    presented_.set_probes(next.probes, proxy_.handshake_samples());
    if (driver_ && proxy_.certificates().is_complete()) driver_->set_wanted(next.wanted);
    timer_.arm(runtime::now() + update_longest);
}

std::vector<Problem> SiteCertificates::problems() const {
    std::vector<Problem> all = plan_.problems(facts());
    const service::RoutingTable* const served = proxy_.served_table();
    if (served == nullptr) return all;
    for (const admin::CertificateProbe& probe : admin::passed_probes(*served)) {
        const proxy::Certificate* const shown = passed_.other_than(nullptr, probe.domain);
        if (shown == nullptr) continue;
        Problem warning = admin::captured_site_warning(*served, probe, *shown);
        if (warning) all.push_back(std::move(warning));
    }
    return all;
}

void SiteCertificates::hurry(const service::Domain& domain) {
    if (driver_) driver_->hurry(domain.text());
}

}  // namespace scrimp::app
