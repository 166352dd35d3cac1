// Decides when a person is told that a site went down, came back or lost a guard, or that a
// certificate needs attention, and formats the message for its receiver.
//
// A change must last notify_hold. All changes that are due go into one message. After a burst of
// messages, further ones come at most every notify_interval. Each balancer waits notify_rank_delay
// longer than the one before it by name, and skips what another has sent meanwhile.
//
// A site that fails again for the same reason within relapse_time is in a crash loop. Its next
// recovery is reported only when it has lasted for twice that time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/judgement.h"
#include "base/time.h"

namespace scrimp::admin {

inline constexpr Duration notify_hold = std::chrono::seconds{5};
inline constexpr Duration notify_rank_delay = std::chrono::seconds{10};
/// With the burst, this stays below the 250 messages a day that ntfy.sh accepts.
inline constexpr Duration notify_interval = std::chrono::minutes{6};
inline constexpr Duration relapse_time = std::chrono::minutes{1};
inline constexpr int notify_burst = 6;

/// The state of one site or certificate.
struct Alert {
    std::string key;  ///< The same on all balancers: "site shop.example:443".
    bool is_bad = false;
    std::string text{};
    /// Set if a site has lost a guard. Each such time is reported, and no good news follows.
    std::optional<Instant> opened_at{};
    std::string code{};  ///< The code of the problem that begins or ends.
    /// For a site that is down: its name, and the cause and fix that it may share with other sites.
    std::string site{};
    std::string root_cause{};
    bool is_degraded = false;  ///< With `is_bad`: visitors are still served.
};

/// The keys of the bad alerts that were delivered and have not ended, each with its `is_degraded`.
using OpenAlerts = std::map<std::string, bool>;

class Notifier {
  public:
    /// Takes the open alerts of the previous run, so that their end is reported.
    void restore(Instant now, const OpenAlerts& open);
    /// An alert that is being sent may or may not arrive, and is listed as degraded. After a
    /// restart, its end is then reported, and it is repeated if the subject is still down.
    [[nodiscard]] OpenAlerts open_alerts() const;
    /// Returns true if a change is waiting to be sent.
    [[nodiscard]] bool has_pending() const { return has_pending_; }

    /// `rank`: the number of living balancers before this one. Returns the alerts to send now; none
    /// while a message is under way. The caller then calls handle_sent().
    [[nodiscard]] std::vector<Alert> update(Instant now, const std::vector<Alert>& alerts,
                                            std::size_t rank);
    /// After a failure the alerts are due again later.
    void handle_sent(Instant now, const std::vector<Alert>& alerts, bool is_success);
    /// Another balancer has sent this.
    void handle_sent_by_peer(const std::string& key, bool is_bad);

  private:
    enum class Level : std::uint8_t { Good, Degraded, Bad };
    struct Subject {
        Level level = Level::Good;
        Instant since{};
        Level told = Level::Good;
        std::optional<bool> peer_told_bad{};
        Instant seen_at{};
        std::optional<Instant> opened_at{};
        bool is_being_told_down = false;
        Instant failed_until = Instant::min();  ///< The end of its latest reported outage.
        std::optional<std::string> failure{};   ///< The code of that outage.
        bool has_relapsed = false;
    };

    [[nodiscard]] static Level level_of(const Alert& alert);

    std::map<std::string, Subject> subjects_;
    Instant good_news_at_ = Instant::min();
    bool has_pending_ = false;
    Instant paid_until_ = Instant::min();
    Instant retry_at_ = Instant::min();
    Duration retry_pause_{};
    bool is_sending_ = false;
};

/// Returns one line for each alert, the bad ones first. Sites with the same root cause share a
/// line. A long list is cut. Without alerts, it returns a test message.
[[nodiscard]] std::string notification_text(const std::vector<Alert>& alerts);

struct NotificationRequest {
    std::string url;
    std::vector<std::string> headers;
    std::string body;
};
/// ntfy gets plain text: a host with "ntfy" in its name, or a URL that begins with "ntfy+". All
/// others get JSON that Slack and Discord understand too. `sender` is the name of this node.
[[nodiscard]] NotificationRequest notification_request(const std::string& url,
                                                       const std::string& sender,
                                                       const std::vector<Alert>& alerts);

}  // namespace scrimp::admin
