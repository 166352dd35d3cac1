#include "service/queries/survey_limit.h"

#include <algorithm>

namespace scrimp::service {

bool SurveyLimit::may_answer(Instant now, const SurveyQuestion& question) {
    std::erase_if(answered_,
                  [now](const auto& each) { return each.second + surveyed_pause <= now; });
    const Instant paid = std::max(paid_until_, now) + survey_answer_cost;
    if (paid > now + survey_answers_burst * survey_answer_cost) return false;
    if (!answered_.emplace(std::pair(question.asker, question.by), now).second) return false;
    paid_until_ = paid;
    return true;
}

}  // namespace scrimp::service
