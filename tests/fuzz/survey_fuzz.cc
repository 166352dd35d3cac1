// What anybody may say in a survey: a message that decodes is written and read as the same, a
// question is answered within the budget, and an answer changes nothing unless it is to the
// question that was asked. The input is the payload.
#include <chrono>
#include <variant>

#include "base/bytes.h"
#include "fuzz.h"
#include "service/queries/survey.h"
#include "service/queries/survey_limit.h"

namespace {

using namespace scrimp;

/// Takes the answer as it came, and then with the number of our question, which it cannot know.
void hear_answer(service::SurveyAnswer answer) {
    service::Survey survey(Instant{}, "lb1", 1);
    survey.handle_wish(Instant{}, {answer.member});
    const auto asked = survey.poll_action();
    SCRIMP_ASSERT(asked && survey.poll_action() && !survey.poll_action());
    const auto question = service::decode_survey(std::get<service::AskMember>(*asked).payload);
    const std::uint64_t number = std::get<service::SurveyQuestion>(*question).number;
    if (answer.number != number) {
        survey.handle_answer(Instant{}, answer.clock, answer);
        SCRIMP_ASSERT(!survey.poll_action());
    }
    answer.number = number;
    const Instant later = Instant{} + std::chrono::milliseconds{1};
    survey.handle_answer(later, service::ClockReading::max(), answer);
    survey.handle_answer(later, service::ClockReading::min(), answer);
    // Given up in the end, whatever else it said.
    while (survey.next_deadline() != never) survey.handle_deadline(survey.next_deadline());
    std::optional<service::SurveyEnded> ended;
    while (const auto action = survey.poll_action()) {
        if (const auto* end = std::get_if<service::SurveyEnded>(&*action)) ended = *end;
    }
    SCRIMP_ASSERT(ended && ended->members.size() == 1 && ended->members[0].answered);
    SCRIMP_ASSERT(ended->members[0].facts == answer.facts);
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto message = service::decode_survey(fuzz::view(data, size));
    if (!message) return 0;
    const Bytes written = service::encode_survey(*message);
    SCRIMP_ASSERT(written.size() <= service::survey_bytes_max);
    SCRIMP_ASSERT(service::decode_survey(written) == message);
    if (const auto* question = std::get_if<service::SurveyQuestion>(&*message)) {
        service::SurveyLimit desk;
        SCRIMP_ASSERT(desk.may_answer(Instant{}, *question));
        SCRIMP_ASSERT(!desk.may_answer(Instant{}, *question));
    } else {
        hear_answer(std::get<service::SurveyAnswer>(*message));
    }
    return 0;
}
