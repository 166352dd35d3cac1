// Drives service::Survey, which asks the members, and service::SurveyLimit, which limits our
// answers to their questions.
//
//   GET /v1/survey ─► Survey ─► questions ─► answers ─► SurveyView ─► all clients that wait
//   a question of a member ─► SurveyLimit ─► two answers, by packet and by stream
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/views/survey.h"
#include "app/api/router.h"
#include "app/api/version_watch.h"
#include "app/api/views.h"
#include "app/cluster/session.h"
#include "runtime/loop/timer.h"
#include "service/queries/survey.h"
#include "service/queries/survey_limit.h"

namespace scrimp::app {

/// The loop must not run on after the surveyor is destroyed.
class SurveyDriver {
  public:
    using Told = std::function<void(const admin::SurveyView&)>;

    /// `session` returns null while this node is in no cluster.
    SurveyDriver(boost::asio::io_context& loop, const std::string& node_name,
                 std::function<ClusterSession*()> session);

    void handle_message(const service::SurveyMessage& message);
    /// `told` is called once, perhaps before this returns. In a small cluster that takes two
    /// seconds if a member does not answer.
    void ask(Told told);
    [[nodiscard]] VersionWatch& versions() { return versions_; }

  private:
    void answer(const service::SurveyQuestion& question);
    void run_actions();
    void finish(const service::SurveyEnded& survey);
    [[nodiscard]] service::NodeFacts own_facts() const;
    [[nodiscard]] std::vector<std::string> those_to_ask();
    [[nodiscard]] admin::SurveyView view_of(const service::SurveyEnded& survey);

    std::string self_;
    std::function<ClusterSession*()> session_;
    service::Survey survey_;
    service::SurveyLimit limit_;
    MemberReadings readings_;
    std::vector<Told> waiting_;
    VersionWatch versions_;
    runtime::DeadlineTimer timer_;
};

// GET /v1/survey returns the members' answers as JSON, or as the text of a subcommand.
//
// The query may have `view`: reachability, rtt or keyring. It chooses the text, and what makes the
// answer degraded. `node` limits the answer to one member. The view keyring also takes `key`, a
// fingerprint.

/// The surveyor and what the sources refer to must outlive the router.
void add_survey_page(HttpRouter& router, SurveyDriver& surveyor, const AdminSources& sources);

}  // namespace scrimp::app
