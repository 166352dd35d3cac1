// An authority with the limits of Let's Encrypt, and a balancer that orders from it on virtual
// time. Meeting a limit, and a second order beside an open one, fail the test.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "service/acme/orders.h"

namespace scrimp::service::acme_testing {

inline constexpr std::int64_t day = 24 * hour_seconds;
inline constexpr std::int64_t start = 1'800'000'000;

struct FakeAuthority {
    struct Order {
        std::int64_t at;
        std::string domain;
        bool is_renewal;
        bool is_failed = false;
        std::optional<HeldCertificate> issued{};
    };

    std::int64_t life = 90 * day;
    bool has_windows = true;
    /// What it answers instead of doing its work.
    std::function<std::optional<StepResult>(std::int64_t now, const StepRequest&)> trouble{};
    std::vector<Order> orders{};
    std::map<std::string, std::int64_t> silent_until{};  ///< By each domain's last Retry-After.

    [[nodiscard]] std::int64_t count(std::int64_t since,
                                     const std::function<bool(const Order&)>& counts) const {
        return std::count_if(std::ranges::upper_bound(orders, since, {}, &Order::at), orders.end(),
                             counts);
    }

    void expect_within_limits(std::int64_t now, const std::string& domain) const {
        const auto is_same = [&](const Order& each) { return each.domain == domain; };
        EXPECT_LT(count(now - 3 * hour_seconds, [](auto&) { return true; }), 300);
        EXPECT_LT(count(now - hour_seconds, [&](auto& o) { return is_same(o) && o.is_failed; }), 5);
        EXPECT_LT(count(now - week_seconds, [&](auto& o) { return is_same(o) && o.issued; }), 5);
        const std::string parent = domain.substr(domain.find('.'));
        EXPECT_LT(
            count(now - week_seconds,
                  [&](auto& o) { return o.issued && !o.is_renewal && o.domain.ends_with(parent); }),
            50);
        EXPECT_EQ(count(now - week_seconds,
                        [&](auto& o) { return is_same(o) && !o.issued && !o.is_failed; }),
                  0)
            << "a second order for " << domain;
    }

    StepResult answer(std::int64_t now, const StepRequest& step) {
        Order* const open = step.order.empty() ? nullptr : &orders.at(std::stoul(step.order));
        EXPECT_TRUE(step.step != OrderStep::Place || now >= silent_until[step.domain])
            << "before Retry-After";
        if (auto instead = trouble ? trouble(now, step) : std::nullopt) {
            if (open != nullptr && instead->fate == StepFate::Refused) open->is_failed = true;
            silent_until[step.domain] = now + instead->retry_seconds;
            return *instead;
        }
        if (step.step == OrderStep::Window) {
            if (!has_windows) return {};
            const std::int64_t middle = std::stol(step.renewal_id) + life * 2 / 3;
            return {.window_start = middle - life / 90, .window_end = middle + life / 90};
        }
        if (open == nullptr) {
            expect_within_limits(now, step.domain);
            orders.push_back({now, step.domain, !step.renewal_id.empty()});
            return {.account = "account", .order = std::to_string(orders.size() - 1)};
        }
        if (open->is_failed) return {StepFate::Gone};
        if (step.step == OrderStep::Finish && !open->issued) {
            open->issued = {now, now + life, std::to_string(now)};
        }
        return {.account = "account", .order = step.order};
    }
};

/// The zone example.org at a provider.
struct FakeZone {
    std::map<std::string, std::int64_t> values{};  ///< Of all TXT records, and since when.
    std::string refusal{};                         ///< Not empty: every call fails.
    std::size_t calls = 0;
    std::int64_t delay = 0;  ///< Until the name servers show a value.
    bool keeps_one = false;  ///< For the whole zone, and lists none.
    bool is_hidden = false;  ///< The balancer cannot ask the name servers.

    [[nodiscard]] bool shows(std::int64_t now, const std::string& value) const {
        return values.contains(value) && values.at(value) + delay <= now;
    }

    StepResult answer(std::int64_t now, const StepRequest& step) {
        if (step.step == OrderStep::Await) {
            if (is_hidden) return {StepFate::Uncertain};
            return shows(now, step.proof.answer) ? StepResult{}
                                                 : StepResult{StepFate::Lagging, "none shows it"};
        }
        ++calls;
        EXPECT_TRUE(is_challenge_name(step.txt_name, step.zone)) << step.txt_name;
        if (!refusal.empty()) return {StepFate::Unavailable, refusal};
        if (keeps_one && !values.contains(step.proof.answer)) values.clear();
        if (step.step == OrderStep::Publish) {
            values.try_emplace(step.proof.answer, now);
        } else {
            values.erase(step.proof.answer);
        }
        return {.is_unread = keeps_one};
    }
};

struct OrderingBalancer {
    FakeAuthority authority{};
    Authority settings{.directory = "https://acme.example.org"};
    WantedDomains wanted{};
    std::set<std::string> elsewhere{};  ///< Domains that do not lead to it.
    std::int64_t now = start;
    std::size_t checks = 0;
    std::size_t overdue = 0;  ///< How often a certificate was in the last quarter of its life.
    /// Whether the process is killed after a step, before it has taken the result.
    std::function<bool(const StepRequest&)> dies = [](const StepRequest&) { return false; };
    OrderLedger disk{};
    std::uint64_t saved = 0;  ///< Its revision.
    std::optional<CertificateOrders> orders{};
    DnsZone zone{};
    FakeZone provider{};
    StepFate failed_check = StepFate::NoRecord;  ///< For those that lead elsewhere.
    std::string validations{};                   ///< For each, 'h' (HTTP-01) or 'd' (DNS-01).

    void add(std::size_t count, const std::string& parent) {
        for (std::size_t i = 0; i < count; ++i) wanted["s" + std::to_string(i) + "." + parent];
    }

    void save() {
        if (std::exchange(saved, orders->revision()) != orders->revision()) disk = orders->ledger();
    }

    void restart() {
        saved = 0;
        orders.emplace(now, settings, parse_ledger(encode_ledger(disk)).value(), 7, zone);
        orders->set_wanted(now, wanted);
    }

    [[nodiscard]] std::int64_t held() const {
        return std::ranges::count_if(wanted,
                                     [](const auto& each) { return each.second.has_value(); });
    }

    StepResult check(const StepRequest& step) {
        ++checks;
        StepResult result;
        if (elsewhere.contains(step.domain)) result = {failed_check, "no record"};
        if (step.step == OrderStep::Visit) return result;
        if (step.domain.starts_with('*')) result = {StepFate::NoRecord, "a wildcard"};
        const std::string name = challenge_name_of(step.domain);
        if (is_challenge_name(name, zone)) result.txt_name = name;
        result.registered = step.domain.substr(step.domain.find('.') + 1);
        return result;
    }

    StepResult ask(const StepRequest& step) {
        if (step.step == OrderStep::Publish || step.step == OrderStep::Withdraw ||
            step.step == OrderStep::Await) {
            return provider.answer(now, step);
        }
        if (step.step == OrderStep::Finish) {
            validations += step.txt_name.empty() ? 'h' : 'd';
            EXPECT_TRUE(step.txt_name.empty() || provider.values.contains(step.proof.answer));
            if (!step.txt_name.empty() && !provider.shows(now, step.proof.answer)) {
                authority.orders.at(std::stoul(step.order)).is_failed = true;
                return {StepFate::Refused, "no TXT record"};
            }
        }
        StepResult result = authority.answer(now, step);
        if (step.step == OrderStep::Place) result.proof.answer = "for order " + result.order;
        return result;
    }

    void perform(const StepRequest& step) {
        if (step.step == OrderStep::Check || step.step == OrderStep::Visit) {
            return orders->handle_result(now, step, check(step));
        }
        save();
        const StepResult result = ask(step);
        if (dies(step)) return restart();
        orders->handle_result(now, step, result);
        save();
        if (step.step != OrderStep::Finish || result.fate != StepFate::Done) return;
        auto& certificate = wanted.at(step.domain);
        if (certificate) {
            EXPECT_LT(now, certificate->not_after) << step.domain << " has expired";
            if (certificate->not_after - now <= authority.life / 4) ++overdue;
        }
        certificate = authority.orders.at(std::stoul(step.order)).issued;
        orders->set_wanted(now, wanted);
    }

    void run(std::int64_t seconds) {
        if (!orders) restart();
        for (const std::int64_t end = now + seconds; now < end;) {
            while (const auto step = orders->poll_step(now)) perform(*step);
            now = std::clamp(orders->next_deadline().value_or(end), now + 1, end);
        }
        for (const auto& [domain, certificate] : wanted) {
            EXPECT_TRUE(!certificate || now < certificate->not_after) << domain << " has expired";
        }
    }
};

}  // namespace scrimp::service::acme_testing
