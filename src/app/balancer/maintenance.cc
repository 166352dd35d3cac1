#include "app/balancer/maintenance.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "app/config/fields.h"
#include "base/strings.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/routing/registry.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Applications listed in one sentence.
constexpr std::size_t named_max = 10;
/// Log lines about one start; an operator rarely takes more out of service by hand.
constexpr std::size_t words_told_max = 20;
/// Length at which an unknown name is cut.
constexpr std::size_t named_chars_max = 80;

/// "b1", or "'shop' on b1".
std::string describe_target(const service::MaintenanceTarget& target) {
    return target.application.empty() ? target.member_name
                                      : "'" + target.application + "' on " + target.member_name;
}

}  // namespace

BalancerMaintenance::BalancerMaintenance(runtime::FileThread& files,
                                         const std::string& state_directory,
                                         const std::string& node_name, service::Registry& registry)
    : files_(files),
      registry_(registry),
      file_(state_directory, node_name),
      list_(file_.load().upstream_maintenance) {
    std::size_t told = 0;
    for (const auto& [target, condition] : list_.all()) {
        if (++told > words_told_max) continue;
        runtime::log_warning("maintenance: " + describe_target(target) +
                             " gets no traffic from here (" + condition.reason +
                             "), as before the restart; end it: scrimplb maintenance off --node " +
                             target.member_name);
    }
    if (told > words_told_max) {
        runtime::log_warning("maintenance: " + std::to_string(told - words_told_max) +
                             " more like these");
    }
    registry_.configure(runtime::now(),
                        [&](service::RoutingSettings& settings) { settings.maintenance = list_; });
}

void BalancerMaintenance::set(bool on, const service::MaintenanceTarget& target,
                              const std::string& reason, bool is_known, const Said& said) {
    if (on) {
        // A target that is absent now may stay in maintenance, and its reason may change.
        const bool is_set = list_.all().contains(target);
        if (const Result<void> known = must_be_known(target); !known && !is_set && !is_known) {
            return said(tl::unexpected(known.error()));
        }
        if (!is_set && list_.all().size() >= maintenance_max) {
            return said(fail("maintenance is on for " + std::to_string(maintenance_max) +
                             " backends already; end some of those first"));
        }
        list_.add(target, printable(reason, service::maintenance_words_max));
    } else if (!target.application.empty() && list_.all().contains({target.member_name})) {
        return said(fail("maintenance is on for the whole machine " + target.member_name +
                         ". To end it, run `scrimplb maintenance off --node " + target.member_name +
                         "`"));
    } else if (!list_.remove(target) && !is_known) {
        return said(fail(
            "there is no maintenance of " + describe_target(target) + " on this load balancer" +
            (list_.concerns(target.member_name)
                 ? ". Maintenance is on for a different application on " + target.member_name
                 : "")));
    }
    registry_.configure(runtime::now(),
                        [&](service::RoutingSettings& settings) { settings.maintenance = list_; });
    file_.save(files_, {.upstream_maintenance = list_},
               "maintenance of " + describe_target(target) + " is " + (on ? "on" : "off"), said);
}

void BalancerMaintenance::take(bool on, const service::MaintenanceTarget& target,
                               const std::string& reason) {
    if (on && list_.all().size() >= maintenance_max) return;
    on ? list_.add(target, reason) : void(list_.remove(target));
    registry_.configure(runtime::now(),
                        [&](service::RoutingSettings& settings) { settings.maintenance = list_; });
    file_.save(files_, {.upstream_maintenance = list_},
               "maintenance of " + describe_target(target) + " is " + (on ? "on" : "off"),
               [](const Result<std::string>& said) {
                   runtime::log_info((said ? *said : said.error().message) +
                                     ", as set on another balancer");
               });
}

Result<void> BalancerMaintenance::must_be_known(const service::MaintenanceTarget& target) const {
    std::vector<std::string_view> members;
    std::vector<std::string_view> applications;
    const std::vector<service::BackendView> backends = registry_.members().views();
    for (const service::BackendView& backend : backends) {
        if (backend.applications.empty()) continue;
        members.push_back(backend.member_name);
        if (backend.member_name != target.member_name) continue;
        for (const auto& each : backend.applications) applications.push_back(each.name.text());
    }
    for (const service::SiteRecord& site : registry_.plan().vacant) {
        if (std::ranges::count(site.members, target.member_name) == 0) continue;
        applications.push_back(site.application.name.text());
    }
    if (applications.empty()) {
        return fail("no backend is called '" + printable(target.member_name, named_chars_max) +
                    "'" + suggestion(target.member_name, members));
    }
    const bool serves = target.application.empty() ||
                        std::ranges::find(applications, target.application) != applications.end();
    if (serves) return {};
    return fail(target.member_name + " announces no application '" +
                printable(target.application, named_chars_max) + "'" +
                suggestion(target.application, applications));
}

std::string applications_left_without_backend(const service::Registry& registry,
                                              const service::MaintenanceTarget& target) {
    struct Rest {
        bool is_concerned = false;
        bool is_served = false;
        bool is_well = false;
    };
    std::map<std::string, Rest> rests;
    for (const service::UpstreamStatus& each : registry.plan().upstreams) {
        const std::string& name = each.application->name.text();
        Rest& rest = rests[name];
        rest.is_concerned =
            rest.is_concerned || (each.member_name == target.member_name &&
                                  (target.application.empty() || target.application == name));
        rest.is_served = rest.is_served || each.in_rotation;
        rest.is_well = rest.is_well ||
                       (each.in_rotation && each.condition.state == service::Availability::Healthy);
    }
    std::vector<std::string> unserved;
    std::vector<std::string> unwell;
    for (const auto& [name, rest] : rests) {
        if (!rest.is_concerned || rest.is_well) continue;
        (rest.is_served ? unwell : unserved).push_back(name);
    }
    std::string text;
    if (!unserved.empty()) text = "no backend is left for " + shortened_list(unserved, named_max);
    if (!unwell.empty()) {
        text += (text.empty() ? "" : "; ") + ("only backends that are not healthy are left for " +
                                              shortened_list(unwell, named_max));
    }
    return text;
}

}  // namespace scrimp::app
