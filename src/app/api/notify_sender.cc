#include "app/api/notify_sender.h"

#include <utility>

#include "problems/node_kinds.h"
#include "runtime/host/log.h"
#include "service/health/check.h"
#include "service/health/fetch_requests.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration notify_longest = std::chrono::seconds{20};
constexpr std::size_t notify_failure_bytes_max = 200;
/// Longer than the pause between the retries of an alert, which make a test unnecessary.
constexpr Duration retest_interval = admin::notify_interval + std::chrono::minutes{1};
constexpr std::size_t deliveries_running_max = 4;

runtime::CommandSpec post_command(service::PostRequest request) {
    return {.argv = {std::string(service::tls_check_program), std::string(service::post_argument)},
            .timeout = notify_longest,
            .input = json_text(struct_json(std::move(request)))};
}

void log_notify_failure(const std::string& failure) {
    runtime::log_warning("notify: " + failure + "; the message will be sent again");
}

}  // namespace

NotifySender::NotifySender(HttpRouter& router, const LiveConfig& live, runtime::FileThread& files)
    : loop_(router.loop()),
      live_(live),
      target_(live.config().notify_target()),
      file_(files, live.config().state_dir, live.config().state_name()),
      retest_(loop_, [this](Instant) { send({}, [](bool) {}); }) {
    router.post("/v1/test-alert", [this](const admin::Request& request, const auto& reply) {
        if (const Result<void> valid = read_body(request.body, [](Fields&) {}); !valid)
            return reply->send(admin::problem(400, valid.error().message));
        if (target_.empty()) return AdminProgress(reply).finish(false, "notify is not set");
        if (commands_.size() >= deliveries_running_max)
            return reply->send(admin::problem(409, "other messages are still being sent"));
        send({}, [this, progress = AdminProgress(reply)](bool is_delivered) mutable {
            progress.finish(is_delivered,
                            is_delivered ? "a test message was accepted" : file_.state().failure);
        });
    });
    if (target_.empty()) set_failure("");
    // The operator may have corrected the receiver while the node was stopped.
    if (problem()) retest_.arm(runtime::now());
}

void NotifySender::handle_config() {
    if (target_ == live_.config().notify_target()) return;
    target_ = live_.config().notify_target();
    set_failure("");
}

void NotifySender::set_failure(const std::string& failure) {
    file_.save({open_alerts(), failure});
    retest_.arm(failure.empty() ? never : runtime::now() + retest_interval);
}

void NotifySender::store_open_alerts(admin::OpenAlerts open) {
    file_.save({std::move(open), file_.state().failure});
}

Problem NotifySender::problem() const {
    const std::string& failure = file_.state().failure;
    if (failure.empty()) return {};
    return {
        &problems::alerts_undelivered, "", "Alerts cannot be delivered: " + as_sentence(failure),
        "Check the receiver, then run `scrimplb set notify` with the correct value to test it."};
}

void NotifySender::send(const std::vector<admin::Alert>& alerts, const Done& done) {
    runtime::CommandSpec spec{.argv = target_.command,
                              .timeout = notify_longest,
                              .input = admin::notification_text(alerts) + "\n"};
    if (!target_.url.empty()) {
        const auto request =
            admin::notification_request(target_.url, live_.config().node_name, alerts);
        spec = post_command({request.url, request.headers, base64_encode(request.body)});
    }
    run(spec, [this, done, count = alerts.size(), target = target_](const std::string& failure) {
        if (!failure.empty()) {
            log_notify_failure(failure);
        } else if (count > 0) {
            runtime::log_info("notify: sent a message about " + counted(count, "change"));
        }
        if (target == target_) set_failure(failure);
        done(failure.empty());
    });
}

void NotifySender::check_receiver(const Done& done) {
    if (target_.url.empty()) return done(true);
    run(post_command(
            {.url = admin::notification_request(target_.url, "", {}).url, .connects_only = true}),
        [this, done](const std::string& failure) {
            if (!failure.empty() && !is_unreachable_) log_notify_failure(failure);
            is_unreachable_ = !failure.empty();
            done(failure.empty());
        });
}

void NotifySender::run(const runtime::CommandSpec& spec,
                       const std::function<void(const std::string& failure)>& done) {
    const auto place = commands_.emplace(commands_.end());
    place->emplace(loop_, spec, [this, place, done](const auto& end) {
        decltype(commands_) ended;  // It owns this function.
        ended.splice(ended.end(), commands_, place);
        if (!end) return done(end.error().message);
        if (end->succeeded()) return done("");
        const std::string output = one_line(end->output, notify_failure_bytes_max);
        done(output.empty() ? "the receiver " + end->fate_text() : output);
    });
}

}  // namespace scrimp::app
