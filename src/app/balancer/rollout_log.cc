#include "app/balancer/rollout_log.h"

#include "app/cluster/log_text.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {

void RolloutLog::handle_table(std::uint64_t revision) {
    newest_ = Handed{revision, runtime::now()};
    if (!oldest_) oldest_ = newest_;
}

std::string RolloutLog::take_figures(const proxy::RolloutEnded& end,
                                     const service::RoutingTable& table) {
    std::string line = "revision " + std::to_string(end.revision);
    if (!end.generation.empty()) line += ", generation " + end.generation;
    if (table.revision == end.revision) {
        std::size_t upstreams = 0;
        for (const service::Route& route : table.routes) upstreams += route.upstreams.size();
        line += ", " + counted(table.routes.size(), "application") + ", " +
                counted(upstreams, "upstream");
    }
    if (oldest_ && oldest_->revision <= end.revision) {
        line += ", in " + milliseconds_text(runtime::now() - oldest_->at);
        oldest_ = newest_->revision > end.revision ? newest_ : std::nullopt;
    }
    line += ", " + counted(rollout_.reloads(), "reload") + " so far";
    if (rollout_.patches() > 0)
        line += ", " + counted(rollout_.patches(), "change") + " without one";
    return line;
}

void RolloutLog::write(const proxy::RolloutEnded& end, const std::string& figures,
                       bool is_accepted) {
    const std::string outcome(proxy::name_of(end.verdict));
    const std::string why =
        end.why + (end.why.empty() || end.detail.empty() ? "" : "; ") + end.detail;
    const std::string line =
        "rollout " + outcome + ": " + figures + (why.empty() ? "" : "; " + why);
    const EventFields fields{
        {"kind", "rollout"}, {"outcome", outcome}, {"figures", figures}, {"why", why}};
    // Peers can cause any number of rejected applications, so these lines count against the budget.
    if (end.verdict == proxy::Verdict::Rejected) return budget_.warning(line, fields);
    runtime::log_event(is_accepted ? runtime::LogLevel::Info : runtime::LogLevel::Warning, line,
                       fields);
}

}  // namespace scrimp::app
