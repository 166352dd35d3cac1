#include "admin/judgement/notifier.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "base/backoff.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// Discord takes 2,000 characters.
constexpr std::size_t notification_bytes_max = 1800;
constexpr std::size_t ranks_max = 3;
constexpr Duration notify_retry_min = std::chrono::seconds{10};
/// A site that is missing for so long has been withdrawn or released.
constexpr Duration subject_keep = std::chrono::hours{72};

/// Slack would read "<!channel>" as a command.
std::string escaped_for_slack(std::string_view text) {
    std::string escaped;
    for (const char c : text) {
        escaped += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
    }
    return escaped;
}

}  // namespace

std::vector<Alert> Notifier::update(Instant now, const std::vector<Alert>& alerts,
                                    std::size_t rank) {
    const Duration hold =
        notify_hold + static_cast<int>(std::min(rank, ranks_max)) * notify_rank_delay;
    std::vector<Alert> due;
    for (const Alert& alert : alerts) {
        Subject& subject = subjects_[alert.key];
        if (std::exchange(subject.seen_at, now) == now) {
            continue;  // The more urgent one came first.
        }
        if (subject.opened_at != alert.opened_at)
            subject = {.seen_at = now, .opened_at = alert.opened_at};
        if (std::exchange(subject.is_bad, alert.is_bad) != alert.is_bad) subject.since = now;
        if (subject.peer_told_bad == subject.is_bad) {
            subject.told_bad = subject.is_bad;
            subject.peer_told_bad.reset();
        }
        if (subject.told_bad != subject.is_bad && now - subject.since >= hold) due.push_back(alert);
    }
    std::erase_if(subjects_, [now](const auto& each) {
        const Subject& subject = each.second;
        return subject.seen_at != now &&
               (!subject.told_bad || now - subject.seen_at > subject_keep);
    });
    const bool is_paid = paid_until_ <= now + (notify_burst - 1) * notify_interval;
    if (due.empty() || is_sending_ || now < retry_at_ || !is_paid) return {};
    is_sending_ = true;
    return due;
}

void Notifier::handle_sent(Instant now, const std::vector<Alert>& alerts, bool is_success) {
    is_sending_ = false;
    if (!is_success) {
        retry_pause_ = Backoff{notify_retry_min, notify_interval}.after(retry_pause_);
        retry_at_ = now + retry_pause_;
        return;
    }
    retry_pause_ = {};
    paid_until_ = std::max(paid_until_, now) + notify_interval;
    for (const Alert& alert : alerts) {
        const auto subject = subjects_.find(alert.key);
        if (subject == subjects_.end()) continue;
        if (subject->second.opened_at != alert.opened_at) continue;  // It has opened again.
        subject->second.told_bad = alert.is_bad;
        subject->second.peer_told_bad.reset();
    }
}

void Notifier::handle_sent_by_peer(const std::string& key, bool is_bad) {
    const auto subject = subjects_.find(key);
    if (subject != subjects_.end()) subject->second.peer_told_bad = is_bad;
}

std::string notification_text(const std::vector<Alert>& alerts) {
    std::vector<Alert> sorted = alerts;
    std::ranges::stable_partition(sorted, &Alert::is_bad);
    std::map<std::string_view, std::vector<std::string>> sites_by_cause;
    for (const Alert& alert : sorted) {
        if (!alert.site.empty()) sites_by_cause[alert.root_cause].push_back(alert.site);
    }
    std::vector<std::string> lines;
    for (const Alert& alert : sorted) {
        const auto shared = sites_by_cause.find(alert.root_cause);
        if (shared == sites_by_cause.end() || shared->second.size() == 1) {
            lines.push_back(alert.text);
        } else if (!shared->second.empty()) {
            lines.push_back(join_sentences(
                affected_sites_text(std::exchange(shared->second, {}), "down"), alert.root_cause));
        }
    }
    std::string text;
    std::size_t told = 0;
    for (const std::string& line : lines) {
        if (told > 0 && text.size() + line.size() > notification_bytes_max) break;
        text.append(told++ == 0 ? "" : "\n").append(line);
    }
    if (told == lines.size()) return text;
    return text + "\nRun `scrimplb status` to see " + std::to_string(lines.size() - told) +
           " more.";
}

NotificationRequest notification_request(const std::string& url, const std::string& sender,
                                         const std::vector<Alert>& alerts) {
    const std::string text = notification_text(alerts);
    const bool is_bad = std::ranges::any_of(alerts, &Alert::is_bad);
    constexpr std::string_view ntfy_prefix = "ntfy+";
    if (url.substr(0, url.find('/', url.find("://") + 3)).find("ntfy") != std::string::npos) {
        return {url.starts_with(ntfy_prefix) ? url.substr(ntfy_prefix.size()) : url,
                {"Content-Type: text/plain; charset=utf-8", "Title: Scrimp LB on " + sender,
                 is_bad ? "Priority: high" : "Priority: default"},
                text};
    }
    Json body{{"text", escaped_for_slack(text)},
              {"content", text},
              {"allowed_mentions", {{"parse", Json::array()}}},
              {"balancer", sender}};
    for (const Alert& alert : alerts) {
        body["alerts"].push_back({{"subject", alert.key},
                                  {"state", alert.opened_at ? "opened"
                                            : alert.is_bad  ? "down"
                                                            : "up"},
                                  {"message", alert.text}});
        if (!alert.code.empty()) body["alerts"].back()["code"] = alert.code;
    }
    return {url, {"Content-Type: application/json"}, json_text(body)};
}

}  // namespace scrimp::admin
