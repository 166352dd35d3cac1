// What all questions among members share: which balancers can answer, when to repeat a question,
// and how names and digests are read. Members lose messages and restart, so each question is
// repeated until it is answered or given up.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "service/application/metadata.h"
#include "service/queries/exchange.h"
#include "service/queries/survey.h"
#include "swim/types.h"
#include "text/json.h"

namespace scrimp::service {

/// The times at which one member is asked: at once, then after pauses that double from half a
/// second to two seconds.
class Retry {
  public:
    explicit Retry(Instant at) : at_(at) {}

    [[nodiscard]] Instant at() const { return at_; }
    [[nodiscard]] bool is_due(Instant now) const { return at_ <= now; }
    /// Call after each question that was sent.
    void handle_asked(Instant now);
    /// Call after an answer: the next message is due after `pause`.
    void wait(Instant now, Duration pause) { at_ = now + pause; }

  private:
    Instant at_;
    Duration pause_{};  ///< After the last question.
};

/// Whether the member is a balancer that answers questions; the original Scrimp LB does not.
/// Nothing if it is not a balancer, or has left.
[[nodiscard]] std::optional<bool> answering_balancer(const swim::MemberEvent& event);

// What the messages between balancers and backends share: their version, and how names and digests
// are read from untrusted JSON.

/// The value of "scrimplb" in each message.
inline constexpr std::uint64_t message_version = 1;

/// 1 to 255 printable ASCII characters without spaces, as the configuration requires. Names of
/// other members may be any bytes; such members take no part in questions.
[[nodiscard]] bool is_plain_name(std::string_view name);

/// Nothing if `value` is null or not a string with a plain name.
[[nodiscard]] std::optional<std::string> read_name(const Json* value);
/// Nothing if `value` is null or not a string with a digest.
[[nodiscard]] std::optional<ListDigest> read_digest(const Json* value);

// Limits on the answers that this node sends, and the cache of lists that it answers from.
//
// AnswerLimit is the limit of an Exchange. memberlist does not authenticate the asker, so each
// member is sent the same text only so often, and all members together only so many bytes. An
// answer to a broadcast is delayed by a random time, so that the asker does not get all answers at
// once. A question of an unknown member is held for a moment: a balancer that joins learns of all
// members at once and asks them at once, while gossip about the balancer itself still travels.

class AnswerLimit {
  public:
    /// Both arguments must outlive the limit.
    AnswerLimit(const ExchangeConfig& config, Random& random)
        : config_(config), random_(random), tokens_(config.answer_burst_bytes) {}

    /// Whether the text may be sent to `asker` now. It may if the same text was last sent there at
    /// least `pause` ago and the byte budget allows it. If so, it counts as sent.
    [[nodiscard]] bool may_answer(Instant now, const std::string& asker, const ListDigest& digest,
                                  std::size_t bytes, Duration pause);
    /// Plans an answer to a broadcast, unless one is planned already. False if too many are
    /// planned.
    [[nodiscard]] bool plan(Instant now, const std::string& asker);
    /// Takes the askers whose answers are due.
    [[nodiscard]] std::vector<std::string> take_due(Instant now);
    [[nodiscard]] Instant next_deadline() const;

    /// Holds the question of an unknown member. Only the latest questions are kept.
    void hold(Instant now, const Question& question);
    /// Takes the held questions of `asker` that are recent enough to answer.
    [[nodiscard]] std::vector<Question> take_held(Instant now, const std::string& asker);

  private:
    void refill(Instant now);
    void forget_old(Instant now);

    const ExchangeConfig& config_;
    Random& random_;
    std::size_t tokens_;  ///< Bytes that may be sent now.
    Instant refilled_at_{};
    std::map<std::pair<std::string, ListDigest>, Instant> sent_;
    Instant forget_at_{};
    std::map<std::string, Instant> planned_;
    std::deque<std::pair<Instant, Question>> held_;
};

// The limit on answers to surveys. The asker's name is a claim, so an answer may go to a member
// that never asked. The limit bounds what that costs: each member is answered only so often, and
// all members together only so often. The caller answers known members only. An asker that gets no
// answer asks again.

/// Shorter than the time after which an asker repeats a question (service/queries/survey.cc).
inline constexpr Duration surveyed_pause = std::chrono::milliseconds{400};
/// The long-term rate is a hundred answers a second; each costs a packet and a connection.
inline constexpr Duration survey_answer_cost = std::chrono::milliseconds{10};
/// Answers sent without delay: enough for two hundred members that all ask at the same moment.
inline constexpr int survey_answers_burst = 400;

class SurveyLimit {
  public:
    /// Whether the question may be answered now. If so, it counts as answered.
    [[nodiscard]] bool may_answer(Instant now, const SurveyQuestion& question);

  private:
    /// Answers within the last surveyed_pause.
    std::map<std::pair<std::string, Way>, Instant> answered_;
    Instant paid_until_{};
};

/// A text that an Exchange keeps. Texts that no member announces any more are kept for a while and
/// dropped first when space is needed.
struct CachedList {
    std::shared_ptr<const std::string> text;
    std::string source;
    std::size_t users = 0;    ///< Members that announce the text.
    Instant drop_at = never;  ///< Set while no member announces it.
};

/// Lists by digest, within a bound on their total size.
class ListCache {
  public:
    ListCache(std::size_t bytes_max, Duration unused_keep)
        : bytes_max_(bytes_max), unused_keep_(unused_keep) {}

    /// Null if the text is not kept. The pointer is valid until the next call that changes the
    /// cache.
    [[nodiscard]] const CachedList* find(const ListDigest& digest) const;
    /// Adds a new text, without users. Returns false, and drops nothing, if the texts that have
    /// users leave no room for it.
    [[nodiscard]] bool add(Instant now, const ListDigest& digest,
                           std::shared_ptr<const std::string> text, const std::string& source);
    /// Counts one more, or one fewer, member that announces the text. The text must be kept for
    /// use(); release() ignores an unknown one.
    void use(const ListDigest& digest);
    void release(Instant now, const ListDigest& digest);
    /// Drops texts that have been unused for too long.
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;

  private:
    void drop_oldest_unused();

    std::size_t bytes_max_;
    Duration unused_keep_;
    std::size_t bytes_ = 0;
    std::size_t used_bytes_ = 0;  ///< Total size of the texts that have users.
    std::map<ListDigest, CachedList> lists_;
    std::set<std::pair<Instant, ListDigest>> unused_;
};

}  // namespace scrimp::service
