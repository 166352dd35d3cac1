#include "plan/sites/shared_options.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include "plan/sites/own_paths.h"
#include "problems/site_kinds.h"
#include "service/application/local.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/input/site.h"
#include "service/sites/changed_applications.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/shell.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

constexpr std::size_t option_problems_max = 10;

Problem conflict_problem(const service::OptionInForce& option) {
    const service::Application& place = option.change.application;
    const std::string site =
        service::site_text(place, place.domains[0].text(), option.change.site().path);
    return {&problems::option_conflict, site,
            fmt::format("The option {} of {} was changed concurrently on {}{}.", option.change.key,
                        site, shortened_list(option.conflicting),
                        option.rejects_everybody ? ", so the site rejects every client" : ""),
            option.change.key == service::option_key::share
                ? fmt::format("On one of its backends, check the links with `scrimplb share {0}`, "
                              "and replace a missing one with `scrimplb share {0} NAME`.",
                              site)
                : fmt::format("Run `scrimplb set {} {} VALUE` on one of its backends.", site,
                              option.change.key)};
}

/// Returns this machine's values that are not in force, by their site as commands spell it.
std::map<std::string, std::vector<service::SupersededOption>> superseded_by_site(
    const std::vector<service::Application>& files, const service::SiteMemory& changes) {
    std::map<service::SiteKey, const service::Application*> hosts;
    for (const service::Application& each : files) {
        for (const service::SiteKey& site : service::SiteKey::all_of(each))
            hosts.emplace(site.host(), &each);
    }
    auto changed = service::apply_changes(service::with_paths_apart(files), changes)
                       .value_or(service::ChangedApplications());
    std::map<std::string, std::vector<service::SupersededOption>> by_site;
    for (service::SupersededOption& each : changed.superseded) {
        const service::SiteKey& key = each.option.site;
        const service::Application& application = *hosts.at(key.host());
        const std::string& domain =
            key.domain.empty() ? application.domains.front().text() : key.domain;
        const std::string site = service::site_text(application, domain, key.path);
        by_site[site].push_back(std::move(each));
    }
    return by_site;
}

/// Returns the command that applies the option. A pipeline's log must not contain password hashes,
/// and the path of a file is not known here, so those values are left to the reader.
std::string applying_command(const std::string& site, const std::string& key,
                             const service::Options& options) {
    const Json value = value_at(service::options_object(options), key);
    std::string words =
        fmt::format("{} {} {}", value.is_null() ? "unset" : "set", shell_quoted(site), key);
    if (value.is_null()) return "scrimplb " + words;
    if (key == service::option_key::share) return "scrimplb share " + shell_quoted(site) + " NAME";
    if (key == service::option_key::basic_auth) {
        for (const service::Credential& each : options.basic_auth)
            words += " " + shell_quoted(each.user) + ":HASH";
    } else if (std::ranges::count(service::file_keys(), key) > 0) {
        words += " FILE";
    } else {
        for (const Json& each : value.is_array() ? value : Json::array({value})) {
            const std::string word = each.is_string() ? each.get<std::string>() : json_text(each);
            words += " " + shell_quoted(word);
        }
    }
    return "scrimplb " + words;
}

}  // namespace

std::string_view name_of(OptionsRequest::Action action) {
    constexpr std::array names{"read", "begin", "undo", "leave"};
    return names.at(static_cast<std::size_t>(action));
}

void visit_fields(StructFields& json, OptionsRequest& request) {
    json.check(json.named("action", request.action, OptionsRequest::Action::Leave));
    visit_fields(json, request.command);
    json.unless_empty("ended", request.ended);
    json.unless_empty("planned", request.planned);
}

void visit_fields(StructFields& json, OptionsState& state) {
    service::visit_changes(json, state.changes);
    json.unless_empty("values", state.values);
}

std::vector<PlacedChange> changes_of(const service::Application& application,
                                     const std::string& domain,
                                     const service::SiteMemory& changes) {
    std::vector<PlacedChange> placed;
    const service::Domain host =
        service::Domain::parse(domain).value_or(application.domains.front());
    const auto has_path = [&](std::string_view path) {
        return service::is_at(application, application.listen_port, host, path);
    };
    for (const auto* const found : changes.in_force(service::SiteKey::of(application, host, ""))) {
        const service::OptionChange& change = found->change;
        if (change.is_inner && change.owner() == change.site() &&
            is_one_of_paths(application, change.within)) {
            placed.push_back({change.within, found});
        } else if (has_path(change.site().path)) {
            if (!change.is_inner || !change.is_unset()) placed.push_back({"", found});
        } else if (change.is_inner && has_path(change.within)) {
            placed.push_back({change.site().path, found});
        }
    }
    return placed;
}

bool write_in_force(const service::Application& application, const PlacedChange& change,
                    ApplicationEntry& entry) {
    const service::OptionChange& latest = change.in_force->change;
    const service::Options in_file =
        service::change_from_file(application, {latest.option(), !change.path.empty()}).alone();
    const service::Options in_force = latest.applied_to(in_file);
    if (in_force == in_file) return false;
    Json value = value_at(service::options_object(in_force), latest.key);
    if (!value.is_null() && std::ranges::count(service::file_keys(), latest.key) > 0)
        value = "a file on " + latest.machine;
    // One of the application's paths may have lost its own value.
    if (is_one_of_paths(application, latest.site().path))
        entry.set(latest.site().path, latest.key, nullptr);
    entry.set(change.path, latest.key, value);
    return true;
}

ApplicationEntry announced_entry(const service::Application& application) {
    const auto values_of = [](const service::Options& options) {
        return service::options_object(options).get<OptionValues>();
    };
    ApplicationEntry entry{values_of(*application.options)};
    if (service::uses_port(*application.options))
        set_value(entry.values, file_key::application_port, application.application_port);
    for (const service::Domain& domain : application.domains)
        entry.values[std::string(file_key::domains)].push_back(domain.text());
    for (const service::Options& each : *application.path_entries) {
        entry.paths.push_back({each.paths.front(), values_of(each)});
        set_value(entry.paths.back().values, service::option_key::paths, nullptr);
    }
    return entry;
}

std::vector<service::FileValue> shared_values(const service::Application& before,
                                              const service::Application& after,
                                              const std::string& path, const std::string& key,
                                              const service::SiteMemory& changes) {
    std::set<std::pair<std::string, std::string>> places{{path, key}};
    if (key == file_key::path_options) {
        for (const auto* const application : {&before, &after}) {
            for (const service::Options& entry : *application->path_entries) {
                for (const std::string_view each : service::said_keys(entry))
                    places.emplace(entry.paths.front(), each);
            }
        }
        for (const PlacedChange& each : changes_of(after, after.domains.front().text(), changes)) {
            if (!each.path.empty()) places.emplace(each.path, each.in_force->change.key);
        }
    }
    std::vector<service::FileValue> values;
    for (const auto& [inner, option] : places) {
        if (!service::is_shared_key(option)) continue;
        const bool is_inner = !inner.empty() && !is_one_of_paths(after, inner);
        for (service::SiteKey& site : service::SiteKey::all_of(after)) {
            if (!inner.empty()) site.path = inner;
            values.push_back(service::file_value(after, {{site, option}, is_inner}));
            values.back().digests.entries.clear();  // The node finds them in the file.
        }
    }
    return values;
}

std::vector<Problem> option_problems(const std::vector<service::Application>& files,
                                     const service::SiteMemory& changes, bool is_balancer) {
    if (changes.changes_hash() == 0) return {};
    std::set<service::SiteKey> hosts;
    for (const service::Application& each : files) {
        for (const service::SiteKey& site : service::SiteKey::all_of(each))
            hosts.insert(site.host());
    }
    std::vector<Problem> found;
    for (const service::OptionInForce* const each : changes.in_force()) {
        if (!each->conflicting.empty() &&
            (is_balancer || hosts.contains(each->change.site().host())))
            found.push_back(conflict_problem(*each));
    }
    for (const auto& [site, superseded] : superseded_by_site(files, changes)) {
        std::vector<std::string> options;
        for (const service::SupersededOption& each : superseded)
            options.push_back(fmt::format("{} (changed {})", each.option.key, each.origin));
        found.push_back(
            {&problems::option_superseded, site,
             fmt::format("This machine's values for {} are superseded: {}.", site,
                         shortened_list(options)),
             fmt::format("`scrimplb set {0}` shows the values in force, and `scrimplb set {0} "
                         "KEY VALUE` or `scrimplb unset {0} KEY` changes them.",
                         site)});
    }
    found.resize(std::min(found.size(), option_problems_max));
    return found;
}

std::vector<std::string> guards_not_in_force(const std::vector<service::Application>& files,
                                             const service::SiteMemory& changes) {
    std::vector<std::string> lines;
    for (const auto& [site, superseded] : superseded_by_site(files, changes)) {
        for (const auto& [option, origin, is_weaker, announced] : superseded) {
            if (!is_weaker || lines.size() == option_problems_max) continue;
            lines.push_back(fmt::format(
                "{} of {} would not be in force, because it was changed {}. To apply the file's "
                "value, run: {}",
                option.key, site, origin, applying_command(site, option.key, *announced)));
        }
    }
    return lines;
}

}  // namespace scrimp::plan
