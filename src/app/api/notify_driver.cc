#include "app/api/notify_driver.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/host/log.h"
#include "service/health/check.h"
#include "service/health/fetch_requests.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* notified_topic = "notified";
constexpr Duration notify_check_pause = std::chrono::seconds{1};
/// With thousands of sites a status takes long, and is to take a small part of the time.
constexpr int notify_time_share = 50;
constexpr Duration notify_longest = std::chrono::seconds{20};
constexpr std::size_t notify_failure_bytes_max = 200;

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
                           const service::BalancerList& balancers, runtime::PeerCalls& calls)
    : loop_(loop),
      sources_(sources),
      views_(sources),
      balancers_(balancers),
      calls_(calls),
      timer_(loop, [this](Instant now) { check(now); }) {
    calls_.serve(notified_topic, [this](const std::string& from, const Json& body, const auto&) {
        const auto sent = read_struct<SentAlerts>(body);
        if (!sent || !balancers_.answers(from)) return;
        for (const auto& [key, is_bad] : sent->alerts) notifier_.handle_sent_by_peer(key, is_bad);
    });
    touch();
}

void NotifyDriver::check(Instant now) {
    if (sources_.live.config().load_balancer_config.notify.empty() || sources_.stopping()) return;
    const admin::StatusView status = views_.status();
    const auto& all = balancers_.all();
    const auto rank = static_cast<std::size_t>(std::distance(all.begin(), all.find(calls_.self())));
    std::vector<admin::Alert> alerts = sources_.balancer->openings().alerts();
    std::ranges::move(admin::alerts_of(status.now, status.judged, status.certificates,
                                       sources_.balancer->certificate_faults()),
                      std::back_inserter(alerts));
    const std::vector<admin::Alert> due = notifier_.update(now, alerts, rank);
    timer_.arm(now + std::max(notify_check_pause, notify_time_share * (runtime::now() - now)));
    if (!due.empty()) send(due);
}

void NotifyDriver::send(const std::vector<admin::Alert>& alerts) {
    const NotifyTarget& target = sources_.live.config().load_balancer_config.notify;
    runtime::CommandSpec spec{.argv = target.command,
                              .timeout = notify_longest,
                              .input = admin::notification_text(alerts) + "\n"};
    if (!target.url.empty()) {
        const auto request = admin::notification_request(target.url, calls_.self(), alerts);
        spec.argv = {std::string(service::tls_check_program), std::string(service::post_argument)};
        spec.input = json_text(struct_json(
            service::PostRequest{request.url, request.headers, base64_encode(request.body)}));
    }
    command_.emplace(loop_, spec,
                     [this, alerts](const Result<runtime::CommandEnd, runtime::StartFault>& end) {
                         if (!end) return handle_sent(alerts, end.error().message);
                         if (end->succeeded()) return handle_sent(alerts, "");
                         handle_sent(alerts, end->output.empty()
                                                 ? "the receiver " + end->fate_text()
                                                 : one_line(end->output, notify_failure_bytes_max));
                     });
}

void NotifyDriver::handle_sent(const std::vector<admin::Alert>& alerts,
                               const std::string& failure) {
    notifier_.handle_sent(runtime::now(), alerts, failure.empty());
    if (!failure.empty()) {
        return runtime::log_warning("notify: " + failure + "; the message will be sent again");
    }
    runtime::log_info("notify: sent a message about " + counted(alerts.size(), "change"));
    SentAlerts sent;
    for (const admin::Alert& alert : alerts) sent.alerts.push_back({alert.key, alert.is_bad});
    const Json body = struct_json(std::move(sent));
    for (const auto& [balancer, answers] : balancers_.all()) {
        if (answers && balancer != calls_.self()) calls_.call(balancer, notified_topic, body);
    }
}

}  // namespace scrimp::app
