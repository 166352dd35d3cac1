#include "app/api/notify_sender.h"

#include <utility>

#include "runtime/host/log.h"
#include "service/health/check.h"
#include "service/health/fetch_requests.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration notify_longest = std::chrono::seconds{20};
constexpr std::size_t notify_failure_bytes_max = 200;

runtime::CommandSpec post_command(service::PostRequest request) {
    return {.argv = {std::string(service::tls_check_program), std::string(service::post_argument)},
            .timeout = notify_longest,
            .input = json_text(struct_json(std::move(request)))};
}

void log_notify_failure(const std::string& failure) {
    runtime::log_warning("notify: " + failure + "; the message will be sent again");
}

}  // namespace

void NotifySender::send(const Config& config, const std::vector<admin::Alert>& alerts,
                        const Done& done) {
    const NotifyTarget& target = config.notify_target();
    runtime::CommandSpec spec{.argv = target.command,
                              .timeout = notify_longest,
                              .input = admin::notification_text(alerts) + "\n"};
    if (!target.url.empty()) {
        const auto request = admin::notification_request(target.url, config.node_name, alerts);
        spec = post_command({request.url, request.headers, base64_encode(request.body)});
    }
    run(spec, [done, count = alerts.size()](const std::string& failure) {
        if (failure.empty()) {
            runtime::log_info("notify: sent a message about " + counted(count, "change"));
        } else {
            log_notify_failure(failure);
        }
        done(failure.empty());
    });
}

void NotifySender::check_receiver(const Config& config, const Done& done) {
    const std::string& url = config.notify_target().url;
    if (url.empty()) return done(true);
    run(post_command({.url = admin::notification_request(url, config.node_name, {}).url,
                      .connects_only = true}),
        [this, done](const std::string& failure) {
            if (!failure.empty() && !is_unreachable_) log_notify_failure(failure);
            is_unreachable_ = !failure.empty();
            done(failure.empty());
        });
}

void NotifySender::run(const runtime::CommandSpec& spec,
                       const std::function<void(const std::string& failure)>& done) {
    command_.emplace(loop_, spec,
                     [done](const Result<runtime::CommandEnd, runtime::StartFault>& end) {
                         if (!end) return done(end.error().message);
                         if (end->succeeded()) return done("");
                         const std::string output = one_line(end->output, notify_failure_bytes_max);
                         done(output.empty() ? "the receiver " + end->fate_text() : output);
                     });
}

}  // namespace scrimp::app
