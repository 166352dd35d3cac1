// The part of CertificateOrders that decides when the TXT value of an order is added, how long the
// name servers get to show it, and when it is removed.
#include <algorithm>
#include <array>

#include "base/time.h"
#include "service/acme/orders.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

/// Providers allow some thousand calls an hour, for all domains together.
constexpr std::int64_t provider_pause_least = 30;
/// The slowest registrars take an hour. Then the authority is asked all the same, since it may see
/// other servers than this machine does.
constexpr std::int64_t name_servers_wait_most = 75 * minute_seconds;
/// Where no name server can be asked: before the first validation, and after each refusal.
constexpr std::array<std::int64_t, 4> unconfirmed_waits{10, 3 * minute_seconds, 15 * minute_seconds,
                                                        name_servers_wait_most};
constexpr std::int64_t name_servers_pause_most = 30;
/// Another balancer may have overwritten the value.
constexpr std::int64_t republish_seconds = 5 * minute_seconds;

auto is_value_of(const StepRequest& step) {
    return [&step](const PublishedValue& each) {
        return each.name == step.txt_name && each.value == step.proof.answer;
    };
}

}  // namespace

/// One call at a time goes to the provider. Orders for one TXT name take turns, since some
/// providers keep one value. Those that list none may keep one for the whole zone, as DuckDNS does.
bool CertificateOrders::may_write(const std::string& domain, const std::string& txt_name) const {
    const auto writes = [&](const auto& each) {
        return each.first != domain &&
               (each.second == OrderStep::Publish || each.second == OrderStep::Withdraw);
    };
    const auto has_turn = [this](const std::string& whose) {
        const auto found = wanted_.find(whose);
        return found != wanted_.end() && found->second.publication.has_value();
    };
    const auto is_before = [&](const PublishedValue& each) {
        return (is_zone_unread_ || each.name == txt_name) && has_turn(each.domain);
    };
    return std::ranges::none_of(running_, writes) &&
           (has_turn(domain) || std::ranges::none_of(ledger_.published, is_before));
}

std::string CertificateOrders::progress_of(std::int64_t now, const std::string& domain,
                                           const Wanted& wanted) const {
    if (wanted.publication) {
        return "its TXT record was added " + age_text(now, wanted.publication->at) + " ago" +
               (wanted.dns_fault.empty() ? "" : ", and " + wanted.dns_fault);
    }
    return may_write(domain, wanted.txt_name)
               ? "the provider is adding its TXT record"
               : "its TXT record is queued behind the TXT record of another certificate order";
}

void CertificateOrders::list_value(std::int64_t now, const StepRequest& step) {
    if (std::ranges::any_of(ledger_.published, is_value_of(step))) return;
    ledger_.published.push_back({step.domain, step.txt_name, step.proof.answer, now});
    ++revision_;
}

/// The value of an open order stays. After a restart it is not known at first which that is.
std::int64_t CertificateOrders::withdraw_at(const PublishedValue& published) const {
    const std::string& domain = published.domain;
    if (const auto found = wanted_.find(domain);
        found != wanted_.end() && !ledger_.domains.at(domain).order.empty()) {
        const std::string& answer = found->second.proof.answer;
        if (answer.empty() || answer == published.value || found->second.publication)
            return not_due;
    }
    return running_.contains(domain) || !may_write(domain, published.name) ? not_due
                                                                           : published.withdraw_at;
}

std::optional<StepRequest> CertificateOrders::poll_withdrawal(std::int64_t now) {
    for (const PublishedValue& each : ledger_.published) {
        if (withdraw_at(each) > now) continue;
        StepRequest request = begin(OrderStep::Withdraw, each.domain);
        request.txt_name = each.name;
        request.proof.answer = each.value;
        return request;
    }
    return std::nullopt;
}

/// After a failure the order stays open, so the next try needs no new one.
void CertificateOrders::take_publication(std::int64_t now, const StepRequest& step, Wanted& wanted,
                                         const StepResult& result) {
    ++revision_;
    wanted.dns_fault = result.reason;
    if (result.fate == StepFate::Done) {
        wanted.step = OrderStep::Await;
        if (!wanted.publication)
            wanted.publication = Publication{.at = now, .change = result.change};
        wanted.publication->repeated_at = now;
        is_zone_unread_ = result.is_unread;
        wanted.provider_failing_since.reset();
        for (PublishedValue& each : ledger_.published) {
            if (is_value_of(step)(each)) each.withdraw_at = 0;
        }
        return;
    }
    wanted.step = OrderStep::Check;
    wanted.publication.reset();
    wanted.provider_failing_since = wanted.provider_failing_since.value_or(now);
    wanted.step_pause =
        retry(now, *wanted.provider_failing_since, provider_pause_least, result.reason);
    DomainRecord& record = ledger_.domains.at(step.domain);
    record.failed = Validation::Dns;
    if (result.retry_seconds > 0) {
        record.pause = {now + std::min(result.retry_seconds, day_seconds), result.reason};
        record.retry_at = record.pause.until;
    }
}

void CertificateOrders::take_withdrawal(std::int64_t now, const StepRequest& step,
                                        const StepResult& result) {
    ++revision_;
    const auto found = std::ranges::find_if(ledger_.published, is_value_of(step));
    if (found == ledger_.published.end()) return;
    if (result.fate == StepFate::Done || found->at + week_seconds < now) {
        ledger_.published.erase(found);
        return;
    }
    const std::int64_t pause = std::max(now - found->at, result.retry_seconds);
    found->withdraw_at = now + std::clamp(pause, provider_pause_least, day_seconds);
}

void CertificateOrders::take_name_servers(std::int64_t now, std::int64_t refusals, Wanted& wanted,
                                          const StepResult& result) {
    if (!wanted.publication) return;  // The domain has left meanwhile.
    Publication& publication = *wanted.publication;
    if (result.fate == StepFate::Lagging) publication.is_lagging = true;
    wanted.dns_fault = result.reason;
    const std::int64_t waited = now - publication.at;
    const std::int64_t most =
        publication.is_lagging ? name_servers_wait_most
                               : unconfirmed_waits.at(std::min(static_cast<std::size_t>(refusals),
                                                               unconfirmed_waits.size() - 1));
    if (result.fate == StepFate::Done || waited >= most) {
        wanted.step = OrderStep::Finish;
        return;
    }
    wanted.step_pause = {now + std::clamp<std::int64_t>(waited / 20, 1, name_servers_pause_most)};
    if (now >= publication.repeated_at + republish_seconds) wanted.step = OrderStep::Publish;
}

}  // namespace scrimp::service
