#include "service/routing/site_options.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "service/application/folder_prefix.h"
#include "service/application/local.h"

namespace scrimp::service {
namespace {

/// A folder or a socket of this balancer gets all requests while it is healthy, whatever the vote.
/// A socket also keeps the route while requests wait for its deployment.
void take_local_path(Application& routed, const RouteGroup& group) {
    const auto serves = [](const Claim& claim) {
        return claim.fitness.state == Availability::Healthy && !claim.fitness.is_reserve;
    };
    const bool any_serves = std::ranges::any_of(group.claims, serves);
    const auto local = std::ranges::find_if(group.claims, [&](const Claim& claim) {
        return (any_serves ? serves(claim) : claim.fitness.can_hold && !claim.fitness.is_reserve) &&
               !local_path(*claim.application->options).empty();
    });
    const bool has_one = local != group.claims.end();
    if (!has_one && local_path(*routed.options).empty()) return;
    Options options = *routed.options;
    options.folder = has_one ? local->application->options->folder : "";
    options.application_socket = has_one ? local->application->options->application_socket : "";
    options.php = has_one ? local->application->options->php : std::nullopt;
    options.php_fpm = has_one ? local->application->options->php_fpm : "";
    options.publish = has_one ? local->application->options->publish : std::vector<std::string>();
    options.folder_prefix.clear();
    if (has_one) inherit_folder_prefix(options, *local->application->options);
    if (has_one && !options.spa) options.spa = local->application->options->spa;
    if (!is_static_folder(options)) options.spa.reset();
    routed.options = SharedOptions(std::move(options));
    if (has_one) routed.application_port = discard_port;
}

}  // namespace

OptionVote::OptionVote(const RouteGroup& group) : site_(group.application) {
    const SharedOptions& first = group.claims.front().application->options;
    site_.options = first;
    const std::vector<std::string>& paths = group.application.options->paths;
    const auto agrees = [&](const Claim& claim) { return claim.application->options == first; };
    if (std::ranges::all_of(group.claims, agrees) && first->paths == paths && !first->standby &&
        !first->shared_data && first->tls_name.empty())
        return;
    const auto rank_of = [](const Claim& claim) {
        return std::pair(!is_standby(*claim.application) && !claim.only_guards, can_vote(claim));
    };
    const auto voting_rank = rank_of(std::ranges::max(group.claims, {}, rank_of));
    bool has_tls_name = false;
    for (const Claim& claim : group.claims) {
        Options options = *claim.application->options;
        options.application_host.clear();  // It is in the endpoints.
        options.standby.reset();
        options.shared_data.reset();
        has_tls_name |= !std::exchange(options.tls_name, {}).empty();
        options.paths = paths;
        votes_[std::move(options)] += rank_of(claim) == voting_rank ? 1U : 0U;
    }
    ranked_.reserve(votes_.size());
    for (const auto& [options, count] : votes_) ranked_.push_back(&options);
    const auto is_in_force = [&](const Options& options) {
        if (group.incumbent == nullptr) return false;
        Options routed = *group.incumbent->application.options;
        routed.tls_name.clear();  // TrustedTargets sets these two after the vote.
        if (has_tls_name && !options.verify_backend) routed.verify_backend.reset();
        return routed == options;
    };
    std::ranges::stable_sort(ranked_, std::greater(), [&](const Options* each) {
        return std::pair(votes_.at(*each), is_in_force(*each));
    });
    site_.options = SharedOptions(*ranked_.front());
}

void set_target(Application& routed, const RouteGroup& group) {
    routed.application_port = group.claims.front().application->application_port;
    const auto differs = [&routed](const Claim& claim) {
        return claim.application->application_port != routed.application_port;
    };
    if (std::ranges::any_of(group.claims, differs)) routed.application_port = routed.listen_port;
    // Weight and label belong to single backends, so the route has the defaults.
    routed.weight = announced_weight_max;
    routed.label = {};
    take_local_path(routed, group);
}

}  // namespace scrimp::service
