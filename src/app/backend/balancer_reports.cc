#include "app/backend/balancer_reports.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "admin/judgement/words.h"
#include "base/strings.h"
#include "runtime/host/log.h"
#include "service/queries/rotation_report.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration announcement_latency = std::chrono::milliseconds{300};
/// In case a message was lost.
constexpr Duration ask_again_after = std::chrono::seconds{15};
constexpr std::size_t sentence_chars_max = 500;

/// A sentence may quote the proxy's output, which need not be ASCII.
std::string sentence_at(const Json& object, std::string_view key) {
    return printable_message(string_at(object, key), sentence_chars_max);
}

}  // namespace

BalancerReports::BalancerReports(boost::asio::io_context& loop,
                                 const service::BalancerList& balancers, runtime::PeerCalls& calls)
    : balancers_(balancers), calls_(calls), timer_(loop, [this](Instant) { ask(); }) {
    calls_.serve(service::refused_topic,
                 [this](const auto&, const auto&, const auto&) { ask_soon(); });
}

void BalancerReports::arm(Duration pause) {
    ask_at_ = std::min(ask_at_, runtime::now() + pause);
    timer_.arm(ask_at_);
}

void BalancerReports::ask_soon(std::function<void()> done) {
    if (done) {
        waiting_.push_back(std::move(done));
        ask_at_ = never;
    }
    arm(announcement_latency);
}

void BalancerReports::ask() {
    ask_at_ = never;
    std::erase_if(reports_, [this](const auto& each) { return !balancers_.answers(each.first); });
    std::map<std::string, Json> requests;
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (answers && balancer != calls_.self()) requests[balancer] = {};
    }
    const auto each = [this](const std::string& balancer, const Json* body) {
        body == nullptr ? arm(ask_again_after) : take(balancer, *body);
    };
    calls_.call_all(requests, service::refusals_topic, each,
                    [waiting = std::exchange(waiting_, {})] {
                        for (const auto& done : waiting) done();
                    });
}

void BalancerReports::take(const std::string& balancer, const Json& body) {
    Report report{.replaced = texts_at(body, "replaced", service::applications_max)};
    const std::vector<admin::RefusalRow>& before = reports_[balancer].refusals;
    for (const Json& each : list_at(body, "refusals")) {
        if (report.refusals.size() == service::refusals_per_member_max) break;
        const admin::RefusalRow row{balancer, plain_text_at(each, "application"),
                                    sentence_at(each, "reason"), flag_at(each, "served")};
        if (std::ranges::find(before, row) == before.end()) {
            runtime::log_warning(admin::notice_text(admin::own_refusal_notice(row)));
        }
        report.refusals.push_back(row);
    }
    for (const Json& each : list_at(body, "faults")) {
        if (report.faults.size() == service::applications_max) break;
        report.faults.push_back({balancer, plain_text_at(each, "application"),
                                 static_cast<std::uint16_t>(count_at(each, "port")),
                                 sentence_at(each, "fault"), flag_at(each, "blocked")});
    }
    if (!report.refusals.empty() || !report.faults.empty()) arm(ask_again_after);
    reports_[balancer] = std::move(report);
}

std::vector<admin::RefusalRow> BalancerReports::refusals() const {
    std::vector<admin::RefusalRow> rows;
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

std::vector<std::string> BalancerReports::replaced_guards() const {
    std::vector<std::string> sentences;
    for (const auto& [balancer, report] : reports_) {
        if (report.replaced.empty() || !balancers_.answers(balancer)) continue;
        sentences.push_back("the access rules of " + shortened_list(report.replaced) +
                            " are not in force as they are here: 'applications' on " + balancer +
                            " changes them");
    }
    return sentences;
}

}  // namespace scrimp::app
