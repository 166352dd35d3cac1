#include "admin/history/table_changes.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "admin/judgement/site.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/single_option.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// Returns a text such as "allow was added, basic-auth was changed", or an empty one.
std::string access_change_text(const service::Options& before, const service::Options& after) {
    if (&before == &after || service::has_same_guard(before, after)) return "";
    std::vector<std::string> changes;
    for (const std::string_view key : service::guard_difference(before, after)) {
        changes.push_back(fmt::format("{} was {}", key,
                                      service::has_same_option(key, before, {})  ? "added"
                                      : service::has_same_option(key, after, {}) ? "removed"
                                                                                 : "changed"));
    }
    return as_sentence(shortened_list(changes));
}

}  // namespace

std::string history_place(const service::Application& application) {
    return places_of({.listen_port = application.listen_port,
                      .protocol = std::string(name_of(application.protocol)),
                      .domains = {application.domains.front().text()},
                      .paths = application.options->paths})
        .front();
}

auto TableChanges::receiver(const Sites& sites, const service::SiteKey& site) -> const Served* {
    for (const std::string_view path : service::paths_around(site.path)) {
        const auto found = sites.find({site.port, site.domain, std::string(path)});
        if (found != sites.end()) return &found->second;
    }
    return nullptr;
}

std::vector<SiteEvent> TableChanges::handle_table(std::int64_t now,
                                                  const service::RoutingTable& table) {
    Sites before = std::exchange(sites_, {});
    for (const service::Route& route : table.routes) {
        if (sites_.size() == history_sites_max) break;
        Served served{history_place(route.application), route.application.options};
        for (const service::Upstream& each : route.upstreams) {
            const auto [target, is_only] = served.targets.emplace(
                each.member_name, service::uses_port(*served.options)
                                      ? fmt::format("port {}", each.endpoint.port)
                                      : service::local_path(*served.options));
            // One of several targets may just have failed or recovered.
            if (!is_only) target->second.clear();
        }
        sites_.emplace(service::SiteKey::first_of(route.application), std::move(served));
    }
    std::vector<SiteEvent> events;
    const auto add = [&](SiteEvent::Kind kind, const std::string& place, std::string text) {
        if (!text.empty())
            events.push_back({.at = now, .kind = kind, .text = std::move(text), .places = {place}});
    };
    for (const auto& [key, served] : sites_) {
        const Served* const earlier = receiver(before, key);
        if (earlier == nullptr) continue;
        add(SiteEvent::Kind::Access, served.place,
            access_change_text(*earlier->options, *served.options));
        for (const auto& [machine, target] : served.targets) {
            const auto known = earlier->targets.find(machine);
            if (!before.contains(key) || known == earlier->targets.end() || known->second.empty() ||
                target.empty() || known->second == target)
                continue;
            add(SiteEvent::Kind::Deployment, served.place,
                fmt::format("{} switched from {} to {}.", machine, known->second, target));
        }
    }
    std::set<service::SiteKey> closed;
    for (const service::Application& each : table.closed)
        closed.insert(service::SiteKey::first_of(each));
    std::erase_if(before, [&](const auto& each) {
        const auto& [key, earlier] = each;
        if (sites_.contains(key)) return true;
        const Served* const around = receiver(sites_, key);
        if (around == nullptr || closed.contains(key)) return false;
        add(SiteEvent::Kind::Access, earlier.place,
            access_change_text(*earlier.options, *around->options));
        return true;
    });
    if (before.size() <= history_sites_max) sites_.merge(before);
    merge_events(events);
    return events;
}

}  // namespace scrimp::admin
