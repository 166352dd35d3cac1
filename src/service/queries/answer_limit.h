// Limits the answers of an Exchange. memberlist does not authenticate the asker, so each
// member is sent the same text only so often, and all members together only so many bytes. An
// answer to a broadcast is delayed by a random time, so that the asker does not get all answers at
// once. A question of an unknown member is held for a moment: a balancer that joins learns of all
// members at once and asks them at once, while gossip about the balancer itself still travels.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "service/queries/exchange.h"

namespace scrimp::service {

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

}  // namespace scrimp::service
