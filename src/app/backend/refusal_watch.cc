#include "app/backend/refusal_watch.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "admin/judgement/words.h"
#include "runtime/host/log.h"
#include "service/queries/rotation_report.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration announcement_latency = std::chrono::milliseconds{300};
/// In case a message was lost.
constexpr Duration ask_again_after = std::chrono::seconds{15};
constexpr std::size_t refusal_chars_max = 500;

}  // namespace

RefusalWatch::RefusalWatch(boost::asio::io_context& loop, const service::BalancerList& balancers,
                           runtime::PeerCalls& calls)
    : balancers_(balancers), calls_(calls), timer_(loop, [this](Instant) { ask(); }) {
    calls_.serve(service::refused_topic,
                 [this](const auto&, const auto&, const auto&) { ask_soon(); });
}

void RefusalWatch::arm(Duration pause) {
    ask_at_ = std::min(ask_at_, runtime::now() + pause);
    timer_.arm(ask_at_);
}

void RefusalWatch::ask_soon(std::function<void()> done) {
    if (done) {
        waiting_.push_back(std::move(done));
        ask_at_ = never;
    }
    arm(announcement_latency);
}

void RefusalWatch::ask() {
    ask_at_ = never;
    std::erase_if(said_, [this](const auto& each) { return !balancers_.answers(each.first); });
    const auto open = std::make_shared<std::size_t>(1);
    const auto count_down = [open, waiting = std::exchange(waiting_, {})] {
        if (--*open > 0) return;
        for (const auto& done : waiting) done();
    };
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (!answers || balancer == calls_.self()) continue;
        ++*open;
        calls_.call(balancer, service::refusals_topic, {},
                    [this, name = balancer, count_down](const Json* body) {
                        body == nullptr ? arm(ask_again_after) : take(name, *body);
                        count_down();
                    });
    }
    count_down();
}

void RefusalWatch::take(const std::string& balancer, const Json& body) {
    Said said{.replaced = texts_at(body, "replaced", service::applications_max)};
    const std::vector<admin::RefusalRow>& before = said_[balancer].refusals;
    for (const Json& each : list_at(body, "refusals")) {
        if (said.refusals.size() == service::refusals_per_member_max) break;
        const admin::RefusalRow row{balancer, plain_text_at(each, "application"),
                                    plain_text_at(each, "reason").substr(0, refusal_chars_max)};
        if (std::ranges::find(before, row) == before.end()) {
            runtime::log_warning(admin::notice_text(admin::own_refusal_notice(row)));
        }
        said.refusals.push_back(row);
    }
    for (const Json& each : list_at(body, "faults")) {
        if (said.faults.size() == service::applications_max) break;
        said.faults.push_back({balancer, plain_text_at(each, "application"),
                               static_cast<std::uint16_t>(count_at(each, "port")),
                               plain_text_at(each, "fault").substr(0, refusal_chars_max),
                               flag_at(each, "blocked")});
    }
    if (!said.refusals.empty() || !said.faults.empty()) arm(ask_again_after);
    said_[balancer] = std::move(said);
}

std::vector<admin::RefusalRow> RefusalWatch::refusals() const {
    std::vector<admin::RefusalRow> rows;
    for (const auto& [balancer, said] : said_) {
        if (!balancers_.answers(balancer)) continue;
        std::ranges::copy(said.refusals, std::back_inserter(rows));
    }
    return rows;
}

std::vector<admin::FaultRow> RefusalWatch::faults() const {
    std::vector<admin::FaultRow> rows;
    for (const auto& [balancer, said] : said_) {
        if (balancers_.answers(balancer)) std::ranges::copy(said.faults, std::back_inserter(rows));
    }
    return rows;
}

std::vector<std::string> RefusalWatch::replaced_guards() const {
    std::vector<std::string> sentences;
    for (const auto& [balancer, said] : said_) {
        if (said.replaced.empty() || !balancers_.answers(balancer)) continue;
        sentences.push_back("the access rules of " + shortened_list(said.replaced) +
                            " are not in force as they are here: 'applications' on " + balancer +
                            " changes them");
    }
    return sentences;
}

}  // namespace scrimp::app
