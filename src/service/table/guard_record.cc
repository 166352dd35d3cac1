#include "service/table/guard_record.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::service {

/// Twice as much as the history keeps of all texts.
constexpr std::size_t record_bytes_max = std::size_t{32} << 20;

std::string target_address(const Application& application, const Endpoint& endpoint) {
    if (!uses_port(*application.options)) return local_path(*application.options);
    return endpoint.port == discard_port ? "" : endpoint.text();
}

std::optional<RecordedTargets> recorded_targets(std::string_view record) {
    const Result<Json> json = parse_json(record, {.bytes_max = record_bytes_max});
    if (!json || !value_at(*json, "targets").is_object()) return std::nullopt;
    RecordedTargets targets;
    for (const auto& [name, list] : json->at("targets").items()) {
        for (const Json& each : list) {
            if (each.is_string()) targets.emplace(name, each.get<std::string>());
        }
    }
    return targets;
}

std::string render_guard_record(const RoutingTable& table,
                                const std::vector<Application>& guarded) {
    std::map<SiteKey, SharedOptions> guards;
    for (const Application& each : guarded) guards.emplace(SiteKey::first_of(each), each.options);
    std::vector<Application> closed;
    for (const Application& place : table.closed) {
        for (Application& site : split_by_site(place)) {
            const auto found = guards.find(SiteKey::first_of(site));
            if (found != guards.end()) site.options = found->second;
            closed.push_back(std::move(site));
        }
    }
    std::vector<Application> routed;
    routed.reserve(table.routes.size());
    std::map<std::string, std::set<std::string>> targets;
    for (const Route& route : table.routes) {
        const Application& site = route.application;
        routed.push_back(place_with(site, place_options(*site.options)));
        for (const Upstream& each : route.upstreams)
            targets[site.name.folded()].insert(target_address(site, each.endpoint));
    }
    return fmt::format(R"({{"routes":{},"closed":{},"targets":{}}})", render_list(routed),
                       render_list(closed), json_text(targets));
}

Result<RoutingTable> parse_guard_record(std::string_view text) {
    const Result<Json> json = parse_json(text, {.bytes_max = record_bytes_max});
    if (!json) return tl::unexpected(json.error());
    if (!value_at(*json, "routes").is_array()) return fail("routes: must be a list");
    if (!value_at(*json, "closed").is_array()) return fail("closed: must be a list");
    RoutingTable table;
    for (const Json& entry : list_at(*json, "routes")) {
        if (auto place = parse_place(entry)) table.routes.push_back({*std::move(place), {}});
    }
    for (const Json& entry : list_at(*json, "closed")) {
        if (auto place = parse_place(entry)) table.closed.push_back(*std::move(place));
    }
    return table;
}

std::vector<std::string> lost_guards(const RoutingTable& present, const RoutingTable& earlier,
                                     std::size_t most) {
    const WeakerGuards weaker = weaker_guards(present, earlier, most);
    std::set<Name> named;
    std::vector<std::string> lost;
    for (const WeakerGuard& each : weaker.found) {
        if (!named.insert(each.before->name).second) continue;
        lost.push_back(each.before->name.text() + " at " + each.site.text() + " (" +
                       shortened_list(each.keys) + ")");
    }
    std::ranges::sort(lost);
    if (!weaker.is_complete)
        lost.emplace_back("perhaps others, since there are too many places to compare");
    return lost;
}

}  // namespace scrimp::service
