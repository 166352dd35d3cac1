#include "service/acme/orders.h"
#include "base/time.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>
#include <utility>

namespace scrimp::service {
namespace {

constexpr std::array<std::int64_t, 6> refusal_pauses{minute_seconds,    15 * minute_seconds,
                                                     hour_seconds,      4 * hour_seconds,
                                                     12 * hour_seconds, day_seconds};
/// After so many refusals only a check that passes ends a pause: a CDN's addresses change all day.
constexpr std::int64_t early_retries_max = 10;
constexpr std::int64_t check_pause_least = 2;
constexpr std::int64_t check_pause_most = 10 * minute_seconds;
constexpr std::int64_t outage_pause_least = 5;
/// An order that the authority does not find for so long has expired.
constexpr std::int64_t lag_most = 5 * minute_seconds;
/// After this time an order reports what it waits for, so that `serve` need not time out.
constexpr std::int64_t quiet_seconds = 20;
constexpr std::int64_t window_pause = 6 * hour_seconds;
/// No limit of an authority lasts longer. A later time comes from a clock that was wrong.
constexpr std::int64_t pause_most = week_seconds + day_seconds;

/// After two thirds of its life; after half, if that is less than ten days.
std::int64_t usual_renewal(const HeldCertificate& held) {
    const std::int64_t life = held.not_after - held.not_before;
    return held.not_before + (life < 10 * day_seconds ? life / 2 : life * 2 / 3);
}

void end_pause(DomainRecord& record) {
    record.pause.until = std::min(record.pause.until, record.retry_at);
}

void add_reason(std::string& reasons, const std::string& reason) {
    if (!reason.empty()) reasons.append(reasons.empty() ? "" : "; ").append(reason);
}

/// Where DNS-01 is possible too. After a failed check, HTTP gets a try only at first.
bool prefers_http(StepFate check, const DomainRecord& record) {
    if (record.failed != Validation::Dns)
        return record.failed == Validation::None && check == StepFate::Done;
    return check == StepFate::Done || check == StepFate::Uncertain ||
           (check != StepFate::NoRecord && record.refusals <= 1);
}

}  // namespace

CertificateOrders::CertificateOrders(std::int64_t now, Authority authority, OrderLedger ledger,
                                     std::uint64_t seed, DnsZone zone)
    : authority_(std::move(authority)),
      zone_(std::move(zone)),
      ledger_(std::move(ledger)),
      random_(seed) {
    if (ledger_.directory != authority_.directory) {
        ledger_ = {.directory = authority_.directory,
                   .domains = std::move(ledger_.domains),
                   .published = std::move(ledger_.published)};
        for (auto& [domain, record] : ledger_.domains) record = {.is_outdated = true};
    }
    if (std::exchange(ledger_.email, authority_.email) != authority_.email) ledger_.account.clear();
    ledger_.pause.until = std::min(ledger_.pause.until, now + pause_most);
    for (auto& [domain, record] : ledger_.domains) {
        record.pause.until = std::min(record.pause.until, now + pause_most);
    }
    for (PlacedOrder& order : ledger_.orders) order.at = std::min(order.at, now);
    std::erase_if(ledger_.published,
                  [this](const auto& each) { return !is_challenge_name(each.name, zone_); });
    for (PublishedValue& each : ledger_.published) each.withdraw_at = 0;
}

void CertificateOrders::set_wanted(std::int64_t now, const WantedDomains& wanted) {
    std::erase_if(wanted_, [&](const auto& each) { return !wanted.contains(each.first); });
    for (const auto& [domain, held] : wanted) {
        Wanted& state = wanted_[domain];
        DomainRecord& record = ledger_.domains[domain];
        if (state.held == held) continue;
        state = {.held = held, .renew_at = held ? usual_renewal(*held) : 0};
        // The process was killed after it had stored the certificate.
        if (now < state.renew_at && !record.is_outdated && !running_.contains(domain)) record = {};
    }
    // The CA discards an unfinished order after a week.
    const auto has_recent_order = [&](const std::string& domain) {
        return std::ranges::any_of(ledger_.orders, [&](const PlacedOrder& each) {
            return each.domain == domain && now <= each.at + week_seconds;
        });
    };
    // A refusal outlives its domain, which a backend may announce again at once.
    std::erase_if(ledger_.domains, [&](const auto& each) {
        const auto& [domain, record] = each;
        return !wanted.contains(domain) && !running_.contains(domain) &&
               (record.order.empty() || !has_recent_order(domain)) && !record.is_outdated &&
               record.pause.until + day_seconds < now;
    });
}

void CertificateOrders::hurry(const std::string& domain) {
    const auto found = wanted_.find(domain);
    if (found == wanted_.end()) return;
    Wanted& wanted = found->second;
    end_pause(ledger_.domains.at(domain));
    outage_ = wanted.limit = {};
    wanted.is_hurried = true;
    wanted.doubt.until = wanted.checked_at + 1;
    if (wanted.step == OrderStep::Check) wanted.check.reset();
    if (!wanted.step_pause.reason.empty()) wanted.step_pause = {};
    if (wanted.visit) wanted.visit->until = 0;
}

const CertificateOrders::WantedEntry* CertificateOrders::wildcard_for(const std::string& domain,
                                                                      const Wanted& wanted) const {
    if (!wanted_.begin()->first.starts_with('*')) return nullptr;  // Wildcards sort first.
    const std::size_t dot = domain.find('.');
    const bool has_own = wanted.held || wanted.step != OrderStep::Check;
    if (has_own || dot == std::string::npos || domain.starts_with('*')) return nullptr;
    const auto found = wanted_.find("*" + domain.substr(dot));
    return found == wanted_.end() ? nullptr : &*found;
}

std::int64_t CertificateOrders::covers_until(const WantedEntry* wildcard) const {
    if (wildcard == nullptr) return 0;
    const auto& [domain, wanted] = *wildcard;
    const bool is_failing = wanted.failing_since || wanted.provider_failing_since ||
                            !wanted.limit.reason.empty() ||
                            !ledger_.domains.at(domain).pause.reason.empty();
    if (!is_failing) return not_due;
    // A failed renewal is retried for a while, and reported, before each name orders its own.
    const auto& held = wanted.held;
    return held ? held->not_after - (held->not_after - held->not_before) / 5 : 0;
}

std::int64_t CertificateOrders::visit_at(const std::string& domain, const Wanted& wanted) const {
    if (zone_.provider.empty()) return not_due;
    const WantedEntry* const wildcard = wildcard_for(domain, wanted);
    if (!wanted.held && (wildcard == nullptr || !wildcard->second.held)) return not_due;
    if (!wanted.visit) return 0;
    return wanted.visit->reason.empty() ? not_due : wanted.visit->until;
}

/// The pause grows with the time `since` the first failure.
OrderPause CertificateOrders::retry(std::int64_t now, std::int64_t since, std::int64_t least,
                                    const std::string& reason) const {
    // Thousands of names that lead elsewhere must not keep the machine busy.
    const auto most = std::max(check_pause_most, 2 * static_cast<std::int64_t>(wanted_.size()));
    return {now + std::clamp((now - since) / 4, least, most), reason};
}

std::int64_t CertificateOrders::paused_until(const DomainRecord& record,
                                             const Wanted& wanted) const {
    return std::max({record.pause.until, wanted.limit.until, ledger_.pause.until, outage_.until});
}

std::int64_t CertificateOrders::order_at(const std::string& domain, const Wanted& wanted) const {
    const DomainRecord& record = ledger_.domains.at(domain);
    if (wanted.step == OrderStep::Publish && !may_write(domain, wanted.txt_name)) return not_due;
    const bool is_begun = record.is_outdated || wanted.step != OrderStep::Check;
    const bool checks_in_pause =
        wanted.step == OrderStep::Check && (!wanted.check || wanted.failing_since);
    return std::max({is_begun ? 0 : wanted.renew_at, wanted.step_pause.until,
                     checks_in_pause ? wanted.doubt.until : paused_until(record, wanted),
                     covers_until(wildcard_for(domain, wanted))});
}

std::int64_t CertificateOrders::due_at(const std::string& domain, const Wanted& wanted) const {
    const std::int64_t order = order_at(domain, wanted);
    const bool asks = wanted.held && !wanted.held->renewal_id.empty() &&
                      wanted.window_at < wanted.renew_at && !ledger_.domains.at(domain).is_outdated;
    return asks ? std::min(order, std::max({wanted.window_at, ledger_.pause.until, outage_.until}))
                : order;
}

bool CertificateOrders::has_room() const {
    // The first order makes the account and its key, and shows whether an outage is over.
    const auto places = [](const auto& each) { return each.second == OrderStep::Place; };
    const bool is_first = ledger_.account.empty() || unavailable_since_;
    return running_.size() < order_steps_max &&
           !(is_first && std::ranges::any_of(running_, places));
}

/// Counts the order before it is placed, since the process may be killed meanwhile.
bool CertificateOrders::may_place(std::int64_t now, const std::string& domain, Wanted& wanted) {
    DomainRecord& record = ledger_.domains.at(domain);
    const bool is_hurried = std::exchange(wanted.is_hurried, false);
    if (!record.order.empty()) return true;
    const NextOrder order{.at = now,
                          .domain = domain,
                          .registered = wanted.registered,
                          .is_renewal = wanted.held && !record.is_outdated,
                          .is_doubted = wanted.failing_since.has_value(),
                          .is_retry = record.refusals > 0,
                          .is_hurried = is_hurried};
    wanted.limit = ledger_.limit_for(order, authority_.is_public).value_or(OrderPause{});
    if (wanted.limit.until > now) {
        wanted.step = OrderStep::Check;
        return false;
    }
    ++revision_;
    std::erase_if(ledger_.orders, [now](const auto& each) { return each.at + week_seconds < now; });
    ledger_.orders.push_back({now, domain, order.is_renewal});
    return true;
}

StepRequest CertificateOrders::begin(OrderStep step, const std::string& domain) {
    running_[domain] = step;
    return {.step = step, .domain = domain, .authority = authority_, .zone = zone_};
}

std::optional<StepRequest> CertificateOrders::poll_step(std::int64_t now) {
    if (!has_room()) return std::nullopt;
    if (auto step = poll_withdrawal(now)) return step;
    if (auto step = poll_order(now)) return step;
    return zone_.provider.empty() ? std::nullopt : poll_visit(now);
}

std::optional<StepRequest> CertificateOrders::poll_visit(std::int64_t now) {
    std::pair<std::int64_t, std::string_view> first{not_due, ""};
    for (const auto& [domain, wanted] : wanted_) {
        if (!running_.contains(domain)) first = std::min(first, {visit_at(domain, wanted), domain});
    }
    if (first.first > now) return std::nullopt;
    return begin(OrderStep::Visit, std::string(first.second));
}

std::optional<StepRequest> CertificateOrders::poll_order(std::int64_t now) {
    while (true) {
        // What is begun comes first, then renewals and what an operator waits for, then what was
        // refused least often, then what has waited longest.
        std::optional<std::tuple<bool, bool, std::int64_t, std::int64_t, std::string_view>> first;
        for (const auto& [domain, wanted] : wanted_) {
            const std::int64_t due = due_at(domain, wanted);
            if (due > now || running_.contains(domain)) continue;
            const std::tuple rank(
                wanted.step == OrderStep::Check, !wanted.held && !wanted.is_hurried,
                ledger_.domains.at(domain).refusals, due, std::string_view(domain));
            first = first ? std::min(*first, rank) : rank;
        }
        if (!first) break;
        const std::string domain(std::get<std::string_view>(*first));
        Wanted& wanted = wanted_.at(domain);
        const OrderStep step = order_at(domain, wanted) > now ? OrderStep::Window : wanted.step;
        if (step == OrderStep::Place && !may_place(now, domain, wanted)) continue;
        const DomainRecord& record = ledger_.domains.at(domain);
        StepRequest request = begin(step, domain);
        request.account = ledger_.account;
        request.order = record.order;
        if (wanted.held && !record.is_outdated) request.renewal_id = wanted.held->renewal_id;
        request.proof = wanted.proof;
        if (step != OrderStep::Check && wanted.validation == Validation::Dns) {
            request.txt_name = wanted.txt_name;
        }
        if (wanted.publication) request.change = wanted.publication->change;
        if (step == OrderStep::Publish) list_value(now, request);
        return request;
    }
    return std::nullopt;
}

std::optional<std::int64_t> CertificateOrders::next_deadline() const {
    if (!has_room()) return std::nullopt;
    std::int64_t first = not_due;
    for (const auto& [domain, wanted] : wanted_) {
        if (running_.contains(domain)) continue;
        first = std::min({first, due_at(domain, wanted), visit_at(domain, wanted)});
    }
    for (const PublishedValue& each : ledger_.published) first = std::min(first, withdraw_at(each));
    return first == not_due ? std::nullopt : std::optional(first);
}

void CertificateOrders::handle_result(std::int64_t now, const StepRequest& step,
                                      const StepResult& result) {
    running_.erase(step.domain);
    const auto found = wanted_.find(step.domain);
    Wanted unwanted;
    Wanted& wanted = found == wanted_.end() ? unwanted : found->second;
    if (step.step == OrderStep::Check) return take_check(now, step.domain, wanted, result);
    if (step.step == OrderStep::Publish) return take_publication(now, step, wanted, result);
    if (step.step == OrderStep::Await)
        return take_name_servers(now, ledger_.domains.at(step.domain).refusals, wanted, result);
    if (step.step == OrderStep::Withdraw) return take_withdrawal(now, step, result);
    if (step.step == OrderStep::Visit) return take_visit(now, wanted, result);
    if (step.step == OrderStep::Window) return take_window(now, wanted, result);
    take_order(now, step, wanted, result);
}

void CertificateOrders::take_check(std::int64_t now, const std::string& domain, Wanted& wanted,
                                   const StepResult& result) {
    DomainRecord& record = ledger_.domains.at(domain);
    wanted.check = result.fate;
    wanted.checked_at = now;
    wanted.step_pause = wanted.doubt = {};
    wanted.txt_name = result.txt_name;
    wanted.registered = result.registered;
    const bool has_dns = !result.txt_name.empty();
    wanted.validation =
        has_dns && !prefers_http(result.fate, record) ? Validation::Dns : Validation::Http;
    if (has_dns || result.fate == StepFate::Done) {
        if (std::exchange(wanted.failing_since, {}) || !record.doubt.empty()) {
            wanted.limit = {};
            wanted.is_hurried = true;
        }
        if (!std::exchange(record.doubt, "").empty()) end_pause(record);
    } else {
        wanted.failing_since = wanted.failing_since.value_or(now);
        wanted.doubt = retry(now, *wanted.failing_since, check_pause_least, result.reason);
        // The resolver of this machine may hide a record that the authority has seen before.
        const bool was_seen =
            wanted.held && wanted.held->not_after > now && !domain.starts_with('*');
        if (result.fate == StepFate::NoRecord && !was_seen) return;
        if (result.reason != record.doubt && record.refusals < early_retries_max) end_pause(record);
        if (record.pause.until > now)
            wanted.doubt.until = std::min(wanted.doubt.until, record.pause.until);
    }
    if (paused_until(record, wanted) <= now) wanted.step = OrderStep::Place;
}

void CertificateOrders::take_visit(std::int64_t now, Wanted& wanted, const StepResult& result) {
    if (!wanted.visit) wanted.first_visit_at = now;
    const bool is_ours = result.fate == StepFate::Done || result.fate == StepFate::Uncertain;
    wanted.visit = is_ours ? OrderPause{}
                           : retry(now, wanted.first_visit_at, check_pause_least, result.reason);
}

void CertificateOrders::take_window(std::int64_t now, Wanted& wanted, const StepResult& result) {
    const std::int64_t pause = result.retry_seconds > 0 ? result.retry_seconds : window_pause;
    wanted.window_at = now + std::clamp(pause, minute_seconds, day_seconds);
    const std::pair window(result.window_start, result.window_end);
    if (!wanted.held || window.first <= 0 || window.second <= window.first) return;
    if (std::exchange(wanted.window, window) == window) return;
    const auto offset = random_.below(static_cast<std::uint64_t>(window.second - window.first));
    // Before the warning, which comes when a quarter is left.
    const std::int64_t life = wanted.held->not_after - wanted.held->not_before;
    wanted.renew_at = std::min(window.first + static_cast<std::int64_t>(offset),
                               wanted.held->not_after - life * 3 / 10);
}

void CertificateOrders::take_order(std::int64_t now, const StepRequest& step, Wanted& wanted,
                                   const StepResult& result) {
    ++revision_;
    DomainRecord& record = ledger_.domains.at(step.domain);
    if (!result.account.empty()) ledger_.account = result.account;
    if (!result.order.empty()) record.order = result.order;
    if (result.fate == StepFate::Lagging) {
        wanted.lagging_since = wanted.lagging_since.value_or(now);
        wanted.step_pause = retry(now, *wanted.lagging_since, check_pause_least, "");
        if (now < *wanted.lagging_since + lag_most) return;
    }
    wanted.lagging_since.reset();
    if (result.fate == StepFate::Unavailable) {
        // A proof stays: name servers may have taken an hour to show it.
        if (step.step == OrderStep::Place) wanted.step = OrderStep::Check;
        return take_outage(now, step.domain, result);
    }
    wanted.step = OrderStep::Check;
    wanted.proof = result.proof;
    wanted.publication.reset();
    if (result.fate != StepFate::Done || step.step == OrderStep::Finish) unavailable_since_.reset();
    if (result.fate == StepFate::Gone) {
        mark_refused(step.domain);
        record.order.clear();
        wanted.doubt.until = 0;
    } else if (result.fate != StepFate::Done) {
        take_refusal(now, step.domain, wanted, result);
    } else if (step.step == OrderStep::Place) {
        const bool needs_txt = !step.txt_name.empty() && !result.proof.answer.empty();
        wanted.step = needs_txt ? OrderStep::Publish : OrderStep::Finish;
    } else {
        record = {};
        // set_wanted() tells of the new certificate long before.
        wanted.step_pause = {now + hour_seconds};
        wanted.doubt = {};
        wanted.failing_since.reset();
    }
}

void CertificateOrders::take_outage(std::int64_t now, const std::string& domain,
                                    const StepResult& result) {
    // An authority that has got the order all the same returns it the next time.
    if (ledger_.domains.at(domain).order.empty()) {
        const auto last =
            std::ranges::find(std::views::reverse(ledger_.orders), domain, &PlacedOrder::domain);
        if (last != ledger_.orders.rend()) ledger_.orders.erase(std::next(last).base());
    }
    unavailable_since_ = unavailable_since_.value_or(now);
    const auto pause =
        std::clamp((now - *unavailable_since_) / 2, outage_pause_least, hour_seconds);
    outage_ = {now + pause, result.reason};
    if (result.retry_seconds > 0) {
        ledger_.pause = {now + std::min(result.retry_seconds, pause_most), result.reason};
    }
}

void CertificateOrders::take_refusal(std::int64_t now, const std::string& domain, Wanted& wanted,
                                     const StepResult& result) {
    DomainRecord& record = ledger_.domains.at(domain);
    const bool is_limited = result.fate == StepFate::Limited;
    // An open order outlives a rate limit: its certificate may be issued already.
    if (!is_limited || record.order.empty()) {
        if (result.fate != StepFate::Unusable && result.fate != StepFate::Lagging)
            mark_refused(domain);
        record.order.clear();
    }
    const auto last = static_cast<std::int64_t>(refusal_pauses.size() - 1);
    std::int64_t pause = refusal_pauses.at(
        static_cast<std::size_t>(std::clamp<std::int64_t>(record.refusals++, 0, last)));
    if (wanted.held && wanted.held->not_after > now) {
        pause = std::min(pause, std::max((wanted.held->not_after - now) / 4, refusal_pauses[1]));
    }
    // The operator may have removed the cause while this order was under way.
    if (wanted.is_hurried) pause = refusal_pauses.front();
    if (is_limited && result.retry_seconds > 0) pause = 0;
    if (result.fate == StepFate::Refused) {
        record.failed = wanted.validation;
        // Port 80 may be open from here only. DNS-01 is then tried at once.
        const bool is_dns_next = wanted.validation == Validation::Http && !wanted.txt_name.empty();
        if (is_dns_next && record.refusals == 1 && wanted.dns_fault.empty()) pause = 0;
    }
    record.retry_at = now + std::min(result.retry_seconds, pause_most);
    record.pause = {std::max(record.retry_at, now + pause), result.reason};
    add_reason(record.pause.reason, wanted.dns_fault);
    record.doubt = wanted.doubt.reason;
    wanted.doubt.until = std::min(wanted.doubt.until, record.pause.until);
}

void CertificateOrders::mark_refused(const std::string& domain) {
    const auto last =
        std::ranges::find(std::views::reverse(ledger_.orders), domain, &PlacedOrder::domain);
    if (last != ledger_.orders.rend()) last->is_refused = true;
}

std::optional<OrderStatus> CertificateOrders::status_of(std::int64_t now,
                                                        const std::string& domain) const {
    using enum OrderStatus::State;
    const auto found = wanted_.find(domain);
    if (found == wanted_.end()) return std::nullopt;
    const WantedEntry* const wildcard = wildcard_for(domain, found->second);
    const auto& [ordered, wanted] = covers_until(wildcard) > now ? *wildcard : *found;
    const DomainRecord& record = ledger_.domains.at(ordered);
    const std::int64_t next = wanted.step == OrderStep::Publish ? now : order_at(ordered, wanted);
    if (wanted.held && now < wanted.renew_at && !record.is_outdated)
        return OrderStatus{Held, "", next};
    if (!wanted.step_pause.reason.empty())
        return OrderStatus{Paused, wanted.step_pause.reason, next};
    const bool is_quiet =
        wanted.step != OrderStep::Check && now < wanted.checked_at + quiet_seconds;
    const bool is_doubted = wanted.check && wanted.failing_since && !is_quiet;
    if (is_doubted && wanted.check == StepFate::NoRecord)
        return OrderStatus{NotOurs, wanted.doubt.reason, next};
    const std::int64_t until = wanted.check ? paused_until(record, wanted) : record.pause.until;
    if (is_doubted || until > now) {
        std::string reasons = is_doubted ? wanted.doubt.reason : "";
        add_reason(reasons, record.pause.reason);
        if (wanted.limit.until > now) add_reason(reasons, wanted.limit.reason);
        if (const OrderPause& all = ledger_.pause.until > now ? ledger_.pause : outage_;
            all.until > now)
            add_reason(reasons, all.reason);
        const bool blames_dns = is_doubted && wanted.check != StepFate::Uncertain;
        return OrderStatus{blames_dns ? NotOurs : Paused, reasons, std::max({now, next, until})};
    }
    if (is_quiet || (wanted.step != OrderStep::Publish && wanted.step != OrderStep::Await))
        return OrderStatus{UnderWay};
    return OrderStatus{.state = Publishing, .progress = progress_of(now, ordered, wanted)};
}

std::optional<std::string> CertificateOrders::address_fault_of(const std::string& domain) const {
    const auto found = wanted_.find(domain);
    if (found == wanted_.end() || visit_at(domain, found->second) == not_due) return "";
    const auto& visit = found->second.visit;
    return visit ? std::optional(visit->reason) : std::nullopt;
}

}  // namespace scrimp::service
