#include "app/api/notify_driver.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "admin/judgement/alerts.h"
#include "app/cluster/log_text.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

constexpr const char* notified_topic = "notified";
constexpr Duration notify_check_pause = std::chrono::seconds{1};
/// With thousands of sites a status takes long, and is to take a small part of the time.
constexpr int notify_time_share = 50;
/// While nothing changes, a balancer with many sites checks less often.
constexpr Duration quiet_pause_per_site = std::chrono::milliseconds{30};

/// Tells the other balancers which alerts they need not send.
struct SentAlerts {
    struct Entry {
        std::string key;
        bool is_bad = false;
    };
    std::vector<Entry> alerts;
};

void visit_fields(StructFields& json, SentAlerts::Entry& alert) {
    json.required("key", alert.key);
    json.required("bad", alert.is_bad);
}

void visit_fields(StructFields& json, SentAlerts& sent) {
    json.required("alerts", sent.alerts);
}

}  // namespace

NotifyDriver::NotifyDriver(boost::asio::io_context& loop, const AdminSources& sources,
                           const service::BalancerList& balancers, runtime::PeerCalls& calls,
                           AbsentBalancers absent, NotifySender& sender)
    : sources_(sources),
      views_(sources),
      balancers_(balancers),
      calls_(calls),
      absent_(std::move(absent)),
      sender_(sender),
      timer_(loop, [this](Instant now) { check(now); }) {
    calls_.serve(notified_topic, [this](const std::string& from, const Json& body, const auto&) {
        const auto sent = read_struct<SentAlerts>(body);
        if (!sent || !balancers_.answers(from)) return;
        for (const auto& [key, is_bad] : sent->alerts) notifier_.handle_sent_by_peer(key, is_bad);
    });
    notifier_.restore(runtime::now(), sender.open_alerts());
    touch();
}

void NotifyDriver::check(Instant now) {
    if (sources_.live.config().notify_target().empty() || sources_.stopping()) return;
    const admin::StatusView status = views_.status();
    const auto& all = balancers_.all();
    const auto rank = static_cast<std::size_t>(std::distance(all.begin(), all.find(calls_.self())));
    std::vector<admin::Alert> alerts = sources_.balancer->openings().alerts();
    std::ranges::move(admin::alerts_of(status.now, status.judged, status.certificates,
                                       sources_.balancer->proxy().certificates().problems()),
                      std::back_inserter(alerts));
    std::ranges::move(sources_.open_port_alerts(), std::back_inserter(alerts));
    std::ranges::move(balancer_alerts(now), std::back_inserter(alerts));
    const std::vector<admin::Alert> due = notifier_.update(now, alerts, rank);
    sender_.store_open_alerts(notifier_.open_alerts());
    earliest_ = now + std::max(notify_check_pause, notify_time_share * (runtime::now() - now));
    const Instant quiet_until = now + (quiet_pause_per_site * std::ssize(status.judged.sites));
    timer_.arm(notifier_.has_pending() ? earliest_ : std::max(earliest_, quiet_until));
    if (due.empty()) return;
    sender_.send(due, [this, due](bool is_delivered) { handle_sent(due, is_delivered); });
}

std::vector<admin::Alert> NotifyDriver::balancer_alerts(Instant now) {
    std::vector<std::string> living;
    for (const auto& [name, answers] : balancers_.all()) {
        if (name != calls_.self()) living.push_back(shown(name));
    }
    return balancer_watch_.update(now, sources_.live.config().notify_delay, living, absent_());
}

void NotifyDriver::handle_sent(const std::vector<admin::Alert>& alerts, bool is_delivered) {
    notifier_.handle_sent(runtime::now(), alerts, is_delivered);
    if (!is_delivered) return;
    sender_.store_open_alerts(notifier_.open_alerts());
    SentAlerts sent;
    for (const admin::Alert& alert : alerts) sent.alerts.push_back({alert.key, alert.is_bad});
    const Json body = struct_json(std::move(sent));
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (answers && balancer != calls_.self()) calls_.call(balancer, notified_topic, body);
    }
}

}  // namespace scrimp::app
