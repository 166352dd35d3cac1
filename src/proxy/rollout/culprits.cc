#include "proxy/rollout/culprits.h"

#include <algorithm>

#include "base/assert.h"
#include "text/text_format.h"

namespace scrimp::proxy {

Bisect::Bisect(std::size_t items) : segments_{{0, items}, {0, 0}} {}

std::vector<std::size_t> Bisect::trial() const {
    SCRIMP_ASSERT(!is_done());
    // Segments are tried from left to right, so all kept items come before this one.
    std::vector<std::size_t> items = kept_;
    for (auto i = segments_.back().first; i < segments_.back().second; ++i) items.push_back(i);
    return items;
}

std::optional<std::size_t> Bisect::handle_verdict(bool accepted) {
    if (accepted) {
        kept_ = trial();
        segments_.pop_back();
        return std::nullopt;
    }
    const auto [from, end] = segments_.back();
    segments_.pop_back();
    if (from == end) {
        segments_.clear();
        return std::nullopt;
    }
    if (end - from == 1) return from;
    const std::size_t middle = from + (end - from) / 2;
    segments_.emplace_back(middle, end);
    segments_.emplace_back(from, middle);
    return std::nullopt;
}

namespace {

/// Limit on runs of the check before a rollout: enough to find one of five thousand applications
/// (28). nginx -t takes some 40 ms for a hundred applications and 0.5 s for five thousand, so a
/// change may wait for a second or for ten. The proxy keeps running meanwhile.
constexpr std::size_t trials_max = 30;

constexpr std::size_t given_up_max = 3;

/// Limit on the reason that is logged for one application.
constexpr std::size_t blame_bytes_max = 400;

/// Limit on the applications that are logged one by one; a last line counts the others.
constexpr std::size_t blames_max = 16;

}  // namespace

std::string named(const service::Route& route) {
    return "application '" + route.application.name.text() + "' (listen-port " +
           std::to_string(route.application.listen_port) + ") of " + nodes_of(route.upstreams);
}

void Culprits::begin_search(std::size_t routes) {
    guilty_.clear();
    bisect_.emplace(routes);
}

void Culprits::end_search() {
    trials_ = 0;
    given_up_ = 0;
}

bool Culprits::give_up_search() {
    if (given_up_ >= given_up_max) return false;
    ++given_up_;
    return true;
}

std::vector<std::size_t> Culprits::next_trial() {
    ++trials_;
    return bisect_->trial();
}

bool Culprits::has_spent_trials() const {
    return trials_ >= trials_max;
}

void Culprits::blame(const service::Route& route, std::string reason, FailureCause cause) {
    guilty_.push_back({&route, std::move(reason), std::move(cause)});
}

bool Culprits::blame_untried(const Routes& newcomers, const std::string& complaint,
                             std::size_t routes) {
    if (guilty_.size() + newcomers.size() == routes) return false;
    for (const service::Route* route : newcomers) {
        guilty_.push_back(
            {route, "not tried, because too many other applications were rejected: " + complaint});
        not_tried_.push_back(route->application);
    }
    return true;
}

std::vector<std::string> Culprits::leave_out() {
    std::vector<std::string> lines;
    for (const auto& [route, reason, cause] : guilty_) {
        left_out_.emplace(route->application, std::pair(one_line(reason, blame_bytes_max), cause));
        if (lines.size() == blames_max) continue;
        lines.push_back(one_line("left out " + named(*route) + ": " + reason, blame_bytes_max));
    }
    if (guilty_.size() > blames_max) {
        lines.push_back("left out " + std::to_string(guilty_.size() - blames_max) +
                        " more applications");
    }
    guilty_.clear();
    return lines;
}

std::vector<LeftOut> Culprits::left_out_of(const service::RoutingTable& table,
                                           const std::string& balancer) const {
    std::vector<LeftOut> all;
    for (const auto& [application, reason] : left_out_) {
        const auto found =
            std::ranges::lower_bound(table.routes, application, {}, &service::Route::application);
        if (found == table.routes.end() || found->application != application) continue;
        all.push_back({application.name.text(), application.listen_port, nodes_of(found->upstreams),
                       reason.first, reason.second, balancer});
    }
    return all;
}

void Culprits::handle_retry(bool urgent) {
    if (not_tried_.empty() && !urgent) left_out_.clear();
    for (const auto& application : std::exchange(not_tried_, {})) left_out_.erase(application);
}

}  // namespace scrimp::proxy
