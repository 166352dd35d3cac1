#include "app/https/presented.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "app/certificates/handshakes.h"
#include "app/certificates/pair.h"
#include "app/https/recheck_schedule.h"
#include "proxy/generator/generator.h"
#include "runtime/host/log.h"
#include "service/acme/steps.h"
#include "service/health/check.h"

namespace scrimp::app {
namespace {

constexpr Duration unsettled_pause_least = std::chrono::seconds{2};
constexpr Duration handshakes_longest = std::chrono::seconds{20};

}  // namespace

PresentedCertificates::PresentedCertificates(boost::asio::io_context& loop,
                                             bool sends_proxy_protocol,
                                             std::function<void()> unread)
    : loop_(loop),
      sends_proxy_protocol_(sends_proxy_protocol),
      unread_(std::move(unread)),
      timer_(loop, [this](Instant now) { ask(now); }) {}

void PresentedCertificates::set_probes(const std::vector<admin::CertificateProbe>& probes,
                                       const std::vector<std::string>& samples) {
    changed_at_ = runtime::now();
    std::map<std::string, Asked> asked;
    for (const auto& [domain, port, expected] : probes) {
        const std::string& key = expected ? expected->fingerprint : domain.text();
        Asked fresh{.domain = domain,
                    .port = port,
                    .not_after = expected ? expected->not_after : 0,
                    .not_before = expected ? expected->not_before : 0,
                    .due = changed_at_ + proxy::old_workers_accept};
        if (const auto known = asked_.find(key);
            known != asked_.end() && known->second.is_settled) {
            fresh = known->second;
            fresh.domain = domain;
            fresh.port = port;
        }
        fresh.is_encrypted = expected && !expected->encrypted_copy.empty();
        if (fresh.is_encrypted && std::ranges::count(samples, key) > 0)
            fresh.due = changed_at_ + proxy::old_workers_accept;
        asked.try_emplace(key, std::move(fresh));
    }
    asked_ = std::move(asked);
    command_.reset();
    arm();
}

void PresentedCertificates::arm() {
    Instant first = never;
    for (const auto& [key, asked] : asked_) first = std::min(first, asked.due);
    timer_.arm(first);
}

void PresentedCertificates::ask(Instant now) {
    std::vector<std::string> keys;
    service::PresentedRequest request{sends_proxy_protocol_};
    for (const auto& [key, asked] : asked_) {
        if (asked.due > now || keys.size() == handshakes_per_interval) continue;
        keys.push_back(key);
        request.sites.push_back(
            {service::sample_host_of(asked.domain.text()),
             std::string(proxy::generation_address) + ":" + std::to_string(asked.port)});
    }
    command_.emplace(loop_, handshakes_command(std::move(request), handshakes_longest),
                     [this, keys](const Result<runtime::CommandEnd, runtime::StartFault>& end) {
                         log_new_fault(end);
                         take(keys, presented_chains(end, keys.size()));
                     });
}

void PresentedCertificates::log_new_fault(
    const Result<runtime::CommandEnd, runtime::StartFault>& end) {
    if (end && end->succeeded()) return fault_.clear();
    const std::string fault = runtime::describe_end(service::tls_check_program, end);
    if (std::exchange(fault_, fault) != fault)
        runtime::log_warning("cannot check which certificates the proxy serves: " + fault);
}

void PresentedCertificates::take(const std::vector<std::string>& keys,
                                 const std::vector<std::string>& chains) {
    const Instant now = runtime::now();
    bool is_unread = false;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        Asked& asked = asked_.at(keys[i]);
        const std::string& chain = chains[i];
        is_unread = is_unread || (asked.is_encrypted && chain == service::server_error_chain);
        const auto facts = read_chain(chain);
        const bool is_expected =
            facts && facts->not_after == asked.not_after && facts->not_before == asked.not_before;
        asked.other.reset();
        if (facts && !is_expected) asked.other = described(asked.domain.text(), *facts, chain);
        asked.is_tried = true;
        const bool was_settled = asked.is_settled;
        asked.is_settled = is_expected || (asked.not_after == 0 && asked.other &&
                                           asked.other->is_for(asked.domain));
        const auto position =
            static_cast<std::size_t>(std::distance(asked_.begin(), asked_.find(keys[i])));
        asked.due = now + (asked.is_settled ? recheck_delay(position, asked_.size(), !was_settled)
                                            : std::clamp((now - changed_at_) / 2,
                                                         unsettled_pause_least, recheck_interval));
    }
    arm();
    if (is_unread && unread_) unread_();
}

const proxy::Certificate* PresentedCertificates::other_than(const proxy::Certificate* expected,
                                                            const service::Domain& domain) const {
    const auto found = asked_.find(expected != nullptr ? expected->fingerprint : domain.text());
    if (found == asked_.end()) return nullptr;
    const auto& other = found->second.other;
    // The operator's own configuration may give one domain another certificate.
    const bool applies = other && (found->second.domain == domain || other->is_for(domain));
    return applies ? &*other : nullptr;
}

bool PresentedCertificates::was_asked(const proxy::Certificate& expected) const {
    const auto found = asked_.find(expected.fingerprint);
    return found != asked_.end() && found->second.is_tried;
}

}  // namespace scrimp::app
