#include "service/routing/guards.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/routing/openings.h"
#include "service/routing/places.h"
#include "service/routing/site_memory.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::service {

/// Twice as much as the history keeps of all texts.
constexpr std::size_t record_bytes_max = std::size_t{32} << 20;

void StandingGuards::add(const StandingGuard& guard, const std::vector<Domain>& had) {
    const Application& application = *guard.application;
    for (const Domain& domain : application.domains) {
        const Entry entry{all_.size(), std::ranges::binary_search(had, domain)};
        for (const std::string& path : paths_of(application))
            by_place_.emplace(SiteKey::of(application, domain, path), entry);
    }
    all_.push_back(guard);
}

std::vector<const StandingGuard*> StandingGuards::on(const Application& application) const {
    std::vector<const StandingGuard*> found;
    if (all_.empty()) return found;
    std::map<std::tuple<const std::string*, Name, std::uint16_t, std::string>, std::size_t> longest;
    const auto add_from = [&](const SiteKey& place, const SiteKey& site) {
        for (auto [each, end] = by_place_.equal_range(place); each != end; ++each) {
            const StandingGuard& guard = all_[each->second.guard];
            const Application& guarded = *guard.application;
            const bool covers =
                place == site || guarded.options->paths.empty() ||
                (guard.successor != nullptr && guard.successor->name == application.name);
            if (guarded.name != application.name &&
                !(each->second.had && place.has_host_of(site) && covers))
                continue;
            // A target's announcement of a path already has what it inherits from shorter paths.
            auto& length =
                longest[{guard.member_name, guarded.name, guarded.application_port, place.domain}];
            if (!guard.is_gone) length = std::max(length, place.path.size());
            if (guard.is_gone || length == place.path.size()) found.push_back(&guard);
        }
    };
    for (const SiteKey& site : SiteKey::all_of(application)) {
        longest.clear();
        for (const std::string_view path : paths_around(site.path)) {
            add_from({site.port, site.domain, std::string(path)}, site);
            for (const std::string& wildcard : wildcards_around(site.domain))
                add_from({site.port, wildcard, std::string(path)}, site);
        }
    }
    sort_and_deduplicate(found);
    return found;
}

void enforce(Options& options, const std::vector<const StandingGuard*>& guards) {
    const Options before = options;
    std::vector<const Options*> strict = {&before};
    for (const StandingGuard* const each : guards) {
        if (each->is_known && !each->is_gone) strict.push_back(&*each->application->options);
    }
    merge_guards(options, strict);
    if (!needs_either(options) && options.satisfy == Satisfy::Any) options.satisfy.reset();
    const bool has_bans = !options.deny.empty();
    // Remembered rules are sorted by path, and a path's own rule precedes those around it.
    for (const StandingGuard* const each : std::views::reverse(guards)) {
        const Options& rule = *each->application->options;
        if (each->is_gone) add_missing_rules(options, rule);
        if (each->is_gone && (each->is_shadowed || !has_bans)) add_bans(options, rule);
        if (each->is_shadowed && !weaker_rules(options, rule).empty()) refuse_everybody(options);
    }
    if (!has_guard(options) && !std::ranges::all_of(guards, &StandingGuard::is_known))
        refuse_everybody(options);
}

std::string target_address(const Application& application, const Endpoint& endpoint) {
    if (!uses_port(*application.options)) return local_path(*application.options);
    return endpoint.port == discard_port ? "" : endpoint.text();
}

std::optional<std::set<std::pair<std::string, std::string>>> recorded_targets(
    std::string_view record) {
    const Result<Json> json = parse_json(record, {.bytes_max = record_bytes_max});
    if (!json || !value_at(*json, "targets").is_object()) return std::nullopt;
    std::set<std::pair<std::string, std::string>> targets;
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
