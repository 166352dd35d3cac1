#include "app/balancer/upstream_log.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/judgement/site_problems.h"
#include "base/sorted.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Lines in one pass. A host with a hundred applications that goes into maintenance needs no
/// hundred.
constexpr std::size_t logged_upstreams_max = 20;

std::string log_line_of(const service::UpstreamStatus& status) {
    const std::string application = status.application->name.text();
    if (status.condition.state == service::Availability::Healthy) {
        return application + " on " + status.member_name + " is healthy again";
    }
    // The fix is left to `scrimplb status`, which also knows whether the machine is offline.
    return admin::health_problem({.application = application, .machine = status.member_name},
                                 status.condition.state, status.condition.reason)
        .cause;
}

/// UpstreamMonitorDriver logs what it finds itself.
bool is_logged_as_unwell(const service::UpstreamStatus& status) {
    return status.is_outlier || (status.condition.state != service::Availability::Healthy &&
                                 status.condition.state != service::Availability::Unavailable);
}

std::size_t upstream_hash(const service::UpstreamStatus& status) {
    return std::hash<std::string>{}(fmt::format("{}\n{}\n{}", status.application->name.text(),
                                                status.member_name, status.endpoint.text()));
}

std::size_t condition_hash(const service::Condition& condition) {
    return std::hash<std::string>{}(condition.reason) + static_cast<std::size_t>(condition.state);
}

}  // namespace

UpstreamLog::UpstreamLog(boost::asio::io_context& loop, runtime::LineBudget& budget)
    : budget_(budget),
      repeated_(loop, [this](runtime::LogLevel, const std::string& line) { budget_.info(line); }) {}

void UpstreamLog::log_changes(const std::vector<service::UpstreamStatus>& statuses) {
    const Conditions before = std::exchange(unwell_, {});
    for (const service::UpstreamStatus& each : statuses) {
        if (is_logged_as_unwell(each))
            unwell_.emplace_back(upstream_hash(each), condition_hash(each.condition));
    }
    std::ranges::stable_sort(unwell_, {}, &Conditions::value_type::first);
    if (!before.empty() || !unwell_.empty()) log_conditions(before, statuses);
    log_failovers(statuses);
}

void UpstreamLog::log_failovers(const std::vector<service::UpstreamStatus>& statuses) {
    const std::set<std::string> before = std::exchange(on_standby_, {});
    for (const service::UpstreamStatus& each : statuses) {
        if (each.is_reserve || !service::is_standby(*each.application)) continue;
        const std::string& name = each.application->name.text();
        if (on_standby_.insert(name).second && !before.contains(name)) {
            budget_.warning(
                fmt::format("failover: {} uses its standby on {}", name, each.member_name),
                routine_event());
        }
    }
    std::set<std::string> logged;
    for (const service::UpstreamStatus& each : statuses) {
        const std::string& name = each.application->name.text();
        if (!each.in_rotation || !before.contains(name) || on_standby_.contains(name)) continue;
        if (logged.insert(name).second) {
            budget_.warning(
                fmt::format("failback: {} uses its primary on {}", name, each.member_name),
                routine_event());
        }
    }
}

void UpstreamLog::log_conditions(const Conditions& before,
                                 const std::vector<service::UpstreamStatus>& statuses) {
    std::size_t told = 0;
    for (const service::UpstreamStatus& each : statuses) {
        const bool is_unwell = is_logged_as_unwell(each);
        if (!is_unwell && before.empty()) continue;
        const auto* const known =
            find_sorted(before, upstream_hash(each), &Conditions::value_type::first);
        const bool was_unwell = known != nullptr;
        const bool is_news =
            is_unwell ? !was_unwell || known->second != condition_hash(each.condition)
                      : was_unwell && each.condition.state == service::Availability::Healthy;
        if (!is_news || ++told > logged_upstreams_max) continue;
        repeated_.report(runtime::now(), each.application->name.text() + "\n" + each.member_name,
                         runtime::LogLevel::Info, log_line_of(each));
    }
    if (told > logged_upstreams_max) {
        budget_.info(counted(told - logged_upstreams_max, "further backend") +
                     " changed state too; see: scrimplb routes");
    }
}

}  // namespace scrimp::app
