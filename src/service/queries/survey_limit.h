// The limit on answers to surveys. The asker's name is a claim, so an answer may go to a member
// that never asked. The limit bounds what that costs: each member is answered only so often, and
// all members together only so often. The caller answers known members only. An asker that gets no
// answer asks again.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/time.h"
#include "service/queries/survey.h"

namespace scrimp::service {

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

}  // namespace scrimp::service
