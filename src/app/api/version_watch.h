// Finds the members that must be upgraded. Announcements contain no version, so a balancer sends
// each new member one question of a survey (service/queries/survey.h), which every release answers.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "problems/problem.h"
#include "runtime/loop/timer.h"
#include "service/queries/survey.h"
#include "swim/types.h"

namespace scrimp::app {

class VersionWatch {
  public:
    using Ask = std::function<void(const std::string& member)>;

    VersionWatch(boost::asio::io_context& loop, Ask ask);

    void handle_event(const swim::MemberEvent& event);
    void handle_answer(const service::SurveyAnswer& answer);
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void ask_members(Instant now);

    Ask ask_;
    std::set<std::string> members_;
    std::set<std::string> unasked_;
    /// These are asked repeatedly, because a quick restart causes no member event.
    std::set<std::string> outdated_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
