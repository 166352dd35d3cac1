// Decides when a backend reports that it has lost all balancers, and that one is back.
//
//   no balancer ─► check the receiver ─► wait for gossip ─► claim ─► send ─► tell the backends
//   a balancer stays ──────────────────────────────────────► claim ─► send ─► tell the backends
//
// A backend cannot tell a dead balancer from the loss of its own connection. It therefore reports
// an outage only if no balancer has returned some time after the receiver was reachable.
//
// Before it sends, a backend claims the message from the backends that it can see. They respond
// with the last message that they know of, and whether they are about to send one. Of two
// simultaneous claims, the lower name wins. A backend that does not respond blocks no message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/notifier.h"
#include "base/machine.h"
#include "base/time.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

/// A delivered message. It has an age instead of a time, since the backends' clocks may differ.
struct OutageMessage {
    bool is_down = false;
    std::int64_t age_milliseconds = 0;
};

/// What backends tell each other.
struct OutageStatus {
    std::optional<OutageMessage> last{};  ///< The last message that any backend has delivered.
    bool is_busy = false;                 ///< In a response: the claim is rejected.
};
void visit_fields(StructFields& json, OutageStatus& status);

/// Connect to the receiver without sending a message, then call handle_checked().
struct CheckReceiver {};
/// Send status() to the other backends, pass each response to handle_status(), and then call
/// handle_claimed().
struct ClaimMessage {};
/// Send the alert, then call handle_sent().
struct SendMessage {
    Alert alert;
};
/// Send status() to the other backends.
struct AnnounceMessage {};
/// Store status() for the next start.
struct StoreMessage {};
using OutageAction =
    std::variant<CheckReceiver, ClaimMessage, SendMessage, AnnounceMessage, StoreMessage>;

struct OutageFacts {
    std::int64_t unix_now = 0;
    Duration delay{};                   ///< `notify-delay`.
    std::vector<std::string> living{};  ///< The balancers that this backend can reach.
    std::vector<OfflineRow> absent{};   ///< Includes the balancers of an earlier run.
    std::size_t rank = 0;               ///< The number of living backends with a lower name.
};

class OutageReporter {
  public:
    static constexpr Duration update_interval = std::chrono::seconds{1};
    /// After its own connection returns, a backend rejoins within this time, even via the tunnel.
    static constexpr Duration rejoin_time = std::chrono::seconds{60};
    /// A balancer must stay this long to end an outage. A shorter `notify-delay` shortens both.
    static constexpr Duration recovery_hold = std::chrono::seconds{30};

    explicit OutageReporter(std::string name) : name_(std::move(name)) {}

    /// Call every update_interval. A long gap means that the machine has slept, and restarts the
    /// delay.
    void update(Instant now, const OutageFacts& facts);
    void handle_checked(Instant now, bool is_reachable);
    void handle_claimed();
    void handle_sent(Instant now, bool is_delivered);
    /// Takes a response, an announcement or the stored status.
    void handle_status(Instant now, const OutageStatus& status);
    /// Returns the response to another backend's claim.
    [[nodiscard]] OutageStatus handle_claim(Instant now, const std::string& from,
                                            const OutageStatus& claim);

    [[nodiscard]] OutageStatus status(Instant now) const;
    [[nodiscard]] std::optional<OutageAction> poll_action() { return actions_.take(); }

  private:
    enum class Step : std::uint8_t { Idle, Checking, Claiming, Claimed, Sending };
    struct Delivered {
        bool is_down;
        Instant at;
    };
    struct Outage {
        Instant began;  ///< Or when this machine last woke up.
        std::int64_t unix_began;
        bool is_undeliverable = false;  ///< A check of the receiver or a message has failed.
        Duration length{};              ///< Until a balancer returned, or until now.
    };

    void track_sleep(Instant now, std::int64_t unix_now);
    void track_balancers(Instant now, const OutageFacts& facts);
    [[nodiscard]] bool is_reported_down() const { return last_ && last_->is_down; }
    [[nodiscard]] Instant outage_due(const OutageFacts& facts) const;
    [[nodiscard]] Instant message_due(const OutageFacts& facts) const;
    [[nodiscard]] Alert alert(Duration delay) const;
    void record(Delivered message);

    std::string name_;
    std::vector<std::string> balancers_;  ///< The living ones, or those that were seen last.
    std::optional<Outage> outage_;
    std::optional<Outage> ended_;  ///< An outage whose end is still to be reported.
    std::optional<Instant> connected_since_;
    std::optional<Instant> receiver_reached_at_;
    std::optional<Delivered> last_;
    Step step_ = Step::Idle;
    bool attempts_down_ = false;  ///< Which message is being claimed or sent.
    Instant retry_at_ = Instant::min();
    Duration retry_pause_{};
    std::optional<Instant> updated_at_;
    std::int64_t unix_updated_at_ = 0;
    ActionQueue<OutageAction> actions_;
};

}  // namespace scrimp::admin
