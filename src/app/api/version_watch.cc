#include "app/api/version_watch.h"

#include <utility>

#include "problems/catalogue.h"
#include "service/application/metadata.h"

namespace scrimp::app {
namespace {

/// A member responds only after it has learned of this node.
constexpr Duration version_question_delay = std::chrono::seconds{5};

bool is_outdated_version(std::string_view version) {
    return version.starts_with("0.") && version.find('.', 2) == 3 && version < "0.6";
}

}  // namespace

VersionWatch::VersionWatch(boost::asio::io_context& loop, Ask ask)
    : ask_(std::move(ask)), timer_(loop, [this](Instant now) { ask_members(now); }) {}

void VersionWatch::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    if (swim::is_gone(event.member.state)) {
        for (auto* const names : {&members_, &unasked_, &outdated_}) names->erase(profile.name);
        return;
    }
    if (members_.contains(profile.name)) return;
    // Members without a role run other programs, some of which log each unknown message.
    const auto announced = service::decode_metadata(profile.metadata);
    if (!announced || announced->role == service::Role::Unknown) return;
    if (unasked_.empty()) timer_.arm(runtime::now() + version_question_delay);
    members_.insert(profile.name);
    unasked_.insert(profile.name);
}

void VersionWatch::handle_answer(const service::SurveyAnswer& answer) {
    if (!members_.contains(answer.member)) return;
    if (!is_outdated_version(answer.facts.version)) {
        outdated_.erase(answer.member);
    } else if (outdated_.insert(answer.member).second) {
        timer_.arm(runtime::now() + version_question_delay);
    }
}

void VersionWatch::ask_members(Instant now) {
    unasked_.insert(outdated_.begin(), outdated_.end());
    for (const std::string& member : std::exchange(unasked_, {})) ask_(member);
    if (!outdated_.empty()) timer_.arm(now + version_question_delay);
}

std::vector<Problem> VersionWatch::problems() const {
    std::vector<Problem> found;
    found.reserve(outdated_.size());
    for (const std::string& member : outdated_)
        found.push_back(problems::outdated_node_problem(member));
    return found;
}

}  // namespace scrimp::app
