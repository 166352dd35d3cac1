#include "admin/judgement/notifier.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "base/backoff.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/text_format.h"
#include "text/url.h"

namespace scrimp::admin {
namespace {

/// Discord takes 2,000 characters.
constexpr std::size_t notification_bytes_max = 1800;
constexpr std::size_t ranks_max = 3;
constexpr Duration notify_retry_min = std::chrono::seconds{10};
/// A site that is missing for so long has been withdrawn or released.
constexpr Duration removed_site_delay = std::chrono::minutes{5};
constexpr Duration subject_keep = std::chrono::hours{72};
/// After a start, a site seems to be up until the checks have found its problem again.
constexpr Duration good_news_start_delay = std::chrono::seconds{20};
/// Sites with a common cause fail one after the other. A change waits this long for the others, so
/// that they do not use up the burst of messages.
constexpr Duration gathering_time = std::chrono::seconds{10};
constexpr std::string_view site_key_prefix = "site ";

/// Slack would read "<!channel>" as a command.
std::string escaped_for_slack(std::string_view text) {
    std::string escaped;
    for (const char c : text) {
        escaped += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
    }
    return escaped;
}

}  // namespace

Notifier::Level Notifier::level_of(const Alert& alert) {
    if (!alert.is_bad) return Level::Good;
    return alert.is_degraded ? Level::Degraded : Level::Bad;
}

void Notifier::restore(Instant now, const OpenAlerts& open) {
    if (!open.empty()) good_news_at_ = now + good_news_start_delay;
    for (const auto& [key, is_degraded] : open) {
        const Level level = is_degraded ? Level::Degraded : Level::Bad;
        subjects_[key] = {.level = level, .told = level, .seen_at = now - Duration{1}};
    }
}

OpenAlerts Notifier::open_alerts() const {
    OpenAlerts open;
    for (const auto& [key, subject] : subjects_) {
        if ((subject.told != Level::Good || subject.is_being_told_down) && !subject.opened_at)
            open.emplace(key, subject.told != Level::Bad);
    }
    return open;
}

std::vector<Alert> Notifier::update(Instant now, const std::vector<Alert>& alerts,
                                    std::size_t rank) {
    const Duration hold =
        notify_hold + static_cast<int>(std::min(rank, ranks_max)) * notify_rank_delay;
    std::vector<Alert> due;
    has_pending_ = false;
    bool has_waiting = false;
    bool is_overdue = false;
    for (const Alert& alert : alerts) {
        Subject& subject = subjects_[alert.key];
        if (std::exchange(subject.seen_at, now) == now) {
            continue;  // The more urgent one came first.
        }
        if (subject.opened_at != alert.opened_at)
            subject = {.seen_at = now, .opened_at = alert.opened_at};
        const Level level = level_of(alert);
        if (subject.level != level) {
            subject.since = now;
            if (subject.level == Level::Bad && subject.told == Level::Bad)
                subject.failed_until = now;
            if (level == Level::Bad) {
                const bool is_repeated = std::exchange(subject.failure, alert.code) == alert.code;
                subject.has_relapsed = is_repeated && now < subject.failed_until + relapse_time;
            }
            subject.level = level;
        }
        if (subject.peer_told_bad == alert.is_bad) {
            subject.told = level;
            subject.peer_told_bad.reset();
        }
        // A site that alternates between degraded and down is reported only when it gets worse.
        if (alert.is_bad ? level <= subject.told : subject.told == Level::Good) continue;
        has_pending_ = true;
        if (!alert.is_bad && subject.has_relapsed && now < subject.since + 2 * relapse_time)
            continue;
        if (now - subject.since >= hold && (alert.is_bad || now >= good_news_at_)) {
            due.push_back(alert);
            is_overdue = is_overdue || now - subject.since >= hold + gathering_time;
        } else {
            has_waiting = true;
        }
    }
    if (has_waiting && !is_overdue) due.clear();
    std::erase_if(subjects_, [now](const auto& each) {
        const Subject& subject = each.second;
        return subject.seen_at != now &&
               (subject.told == Level::Good || now - subject.seen_at > subject_keep);
    });
    for (auto& [key, subject] : subjects_) {
        if (!key.starts_with(site_key_prefix) || now - subject.seen_at < removed_site_delay + hold)
            continue;
        if (subject.peer_told_bad == false) {
            subject.told = Level::Good;
        } else {
            due.push_back({key, false, key.substr(site_key_prefix.size()) + " was removed."});
        }
    }
    const bool is_paid = paid_until_ <= now + (notify_burst - 1) * notify_interval;
    if (due.empty() || is_sending_ || now < retry_at_ || !is_paid) return {};
    is_sending_ = true;
    for (const Alert& alert : due)
        subjects_[alert.key].is_being_told_down = level_of(alert) == Level::Bad;
    return due;
}

void Notifier::handle_sent(Instant now, const std::vector<Alert>& alerts, bool is_success) {
    is_sending_ = false;
    for (auto& [key, subject] : subjects_) subject.is_being_told_down = false;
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
        subject->second.told = level_of(alert);
        subject->second.peer_told_bad.reset();
    }
}

void Notifier::handle_sent_by_peer(const std::string& key, bool is_bad) {
    const auto subject = subjects_.find(key);
    if (subject != subjects_.end()) subject->second.peer_told_bad = is_bad;
}

std::string notification_text(const std::vector<Alert>& alerts) {
    if (alerts.empty()) return "This is a test message from Scrimp LB. Alerts will arrive here.";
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
    const UrlParts parts = split_url(url).value_or(UrlParts());
    if (url.starts_with(ntfy_prefix) || parts.authority.find("ntfy") != std::string::npos) {
        return {url.starts_with(ntfy_prefix) ? url.substr(ntfy_prefix.size()) : url,
                {"Content-Type: text/plain; charset=utf-8", "Title: Scrimp LB on " + sender,
                 is_bad ? "Priority: high" : "Priority: default"},
                text};
    }
    Json body{{"text", escaped_for_slack(text)},
              {"content", text},
              {"allowed_mentions", {{"parse", Json::array()}}},
              {"balancer", sender},
              {"alerts", Json::array()}};
    for (const Alert& alert : alerts) {
        body["alerts"].push_back({{"subject", alert.key},
                                  {"state", alert.opened_at     ? "opened"
                                            : alert.is_degraded ? "degraded"
                                            : alert.is_bad      ? "down"
                                                                : "up"},
                                  {"message", alert.text}});
        if (!alert.code.empty()) body["alerts"].back()["code"] = alert.code;
    }
    return {url, {"Content-Type: application/json"}, json_text(body)};
}

}  // namespace scrimp::admin
