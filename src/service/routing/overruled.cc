#include "service/routing/overruled.h"

#include <algorithm>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/option_rows.h"
#include "service/application/share_links.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

constexpr std::size_t dissenters_max = 10;

/// Without the options that describe one backend.
std::vector<std::string_view> differing_keys(const Application& a, const Application& b) {
    std::vector<std::string_view> keys = guard_difference(*a.options, *b.options);
    for_each_option([&](const auto& row) {
        if (row.controls_access || row.key == option_key::paths || row.applies.is_per_backend())
            return;
        if (*a.options.*row.member != *b.options.*row.member) keys.push_back(row.key);
    });
    // A balancer verifies such a target by default (trusted_targets.h).
    if (!a.options->tls_name.empty() && !a.options->verify_backend &&
        b.options->verify_backend == true)
        std::erase(keys, option_key::verify_backend);
    return keys;
}

std::vector<std::string> dissenters(std::span<const UpstreamStatus> statuses,
                                    const UpstreamStatus& own, std::string_view key) {
    std::vector<std::string> machines;
    for (const UpstreamStatus& other : statuses) {
        if (machines.size() == dissenters_max) break;
        if (other.routed != own.routed || std::ranges::count(machines, other.member_name) > 0)
            continue;
        if (std::ranges::count(differing_keys(*own.application, *other.application), key) > 0)
            machines.push_back(other.member_name);
    }
    return machines;
}

void add_overruled(const SitePlan& site, const UpstreamStatus& own, std::int64_t planned_at,
                   std::vector<OverruledOption>& found) {
    const Application& routed = *own.routed;
    std::vector<std::string_view> keys = differing_keys(*own.application, routed);
    if (without_expired_links(own.application->options, planned_at)->share == routed.options->share)
        std::erase(keys, option_key::share);
    // Allow lists that have nothing in common become a ban of every address.
    const bool is_closed = site.guard_reason == GuardReason::NoCommonClient &&
                           !dissenters(site.upstreams, own, option_key::allow).empty();
    const bool is_lost = site.guard_reason == GuardReason::RecordLost;
    if (is_closed) {
        std::erase(keys, option_key::deny);
        if (std::ranges::count(keys, option_key::allow) == 0) keys.push_back(option_key::allow);
    }
    for (const std::string_view key : keys) {
        const bool is_list = key == option_key::allow || key == option_key::deny;
        found.push_back({std::string(without_slash(paths_of(routed).front())), std::string(key),
                         dissenters(site.upstreams, own, key), "",
                         (is_list && (is_closed || is_lost)) ||
                             falls_short(key, *routed.options, *own.application->options, false),
                         is_list && is_lost});
    }
}

}  // namespace

std::vector<OverruledOption> overruled_options(const RoutingPlan& plan, const std::string& member,
                                               const Domain& domain, std::int64_t port) {
    std::vector<OverruledOption> found;
    if (const auto superseded = plan.superseded.find(member); superseded != plan.superseded.end()) {
        for (const auto& [option, origin, is_weaker, value] : superseded->second) {
            const SiteKey& site = option.site;
            if (site.listen_port() == port && (site.domain.empty() || site.domain == domain.text()))
                found.push_back({site.path, option.key, {}, origin, is_weaker});
        }
    }
    const std::string shown_name = printable(member);
    for (const SitePlan& site : plan.sites) {
        const Application& routed = site.application();
        if (routed.listen_port != port || !std::ranges::binary_search(routed.domains, domain))
            continue;
        for (const UpstreamStatus& own : site.upstreams) {
            if (own.member_name == shown_name && own.routed != nullptr &&
                serving_path_length(*own.application, routed))
                add_overruled(site, own, plan.unix_seconds, found);
        }
    }
    return found;
}

void visit_fields(StructFields& json, OverruledOption& option) {
    json.required("path", option.path);
    json.required("key", option.key);
    json.required("machines", option.machines, {.entries = dissenters_max});
    json.unless_empty("changed", option.changed);
    json.unless_empty("weaker", option.is_weaker);
    json.unless_empty("guards_lost", option.is_closed_by_loss);
}

}  // namespace scrimp::service
