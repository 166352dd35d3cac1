#include "plan/sites/kept_guards.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "plan/sites/list_edit.h"
#include "plan/sites/own_paths.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/shared_options.h"
#include "service/application/access_control.h"
#include "service/application/options_json.h"
#include "service/table/places.h"

namespace scrimp::plan {
namespace {

/// Returns the file's entry with the values in force for the access rules that it has. The file
/// does not receive the rules and bans of other backends, which apply without it.
ApplicationEntry rules_in_force(const ApplicationEntry& stored,
                                const service::Application& application, const std::string& domain,
                                const service::SiteMemory& changes) {
    ApplicationEntry entry = stored;
    for (const PlacedChange& each : changes_of(application, domain, changes)) {
        const service::OptionChange& latest = each.in_force->change;
        const Json& own = own_value(stored, each.path, latest.key);
        const bool needs_file =
            std::ranges::count(service::file_keys(), latest.key) > 0 && !latest.is_unset();
        if (own.is_null() || needs_file || !each.in_force->conflicting.empty()) continue;
        write_in_force(application, each, entry);
        if (latest.key != service::option_key::deny) continue;
        const Json bans = own_value(entry, each.path, latest.key);
        entry.set(each.path, latest.key,
                  without_entries(latest.key, bans, without_entries(latest.key, bans, own)));
    }
    return entry;
}

/// An exception was meant for the previous guards, so it does not apply beside a typed one.
bool weakens_typed_guard(const ApplicationEntry& typed, const std::string& path,
                         const std::string& key, const Json& value) {
    namespace option = service::option_key;
    const bool is_exception = (key == option::satisfy && value == "any") ||
                              (key == option::skip_auth_preflight && value == true);
    return is_exception &&
           std::ranges::any_of(std::array{option::allow, option::basic_auth, option::forward_auth},
                               [&](std::string_view guard) {
                                   return !effective_value(typed, path, guard).is_null();
                               });
}

/// Returns the keys that `entry` has received at the path.
std::vector<std::string> keep_rules(const PathEntry& previous, const ApplicationEntry& typed,
                                    KeptGuards which, ApplicationEntry& entry) {
    std::vector<std::string> kept;
    for (const auto& [key, value] : previous.values) {
        if (which == KeptGuards::Links && key != service::option_key::share) continue;
        if (!service::is_access_key(key) || weakens_typed_guard(typed, previous.path, key, value))
            continue;
        const Json& given = own_value(typed, previous.path, key);
        Json merged = given.is_null() ? value : given;
        if (key == service::option_key::deny) merged = with_entries(key, given, value);
        if (merged == given) continue;
        entry.set(previous.path, key, merged);
        kept.push_back(key);
    }
    return kept;
}

}  // namespace

std::vector<std::string> keep_guards(ApplicationFile& file, const LocalApplication& previous,
                                     const std::string& domain, const MachineFacts& facts,
                                     KeptGuards which) {
    const Result<ApplicationFile>& stored = facts.files.at(previous.path).contents;
    const auto read = facts.read(file);
    if (!stored || !read || which == KeptGuards::None) return {};
    const service::Application& served = read->applications.front();
    ApplicationEntry rules =
        rules_in_force(stored->entries.at(previous.index), previous.application,
                       previous.has_domain(domain) ? domain : "", facts.changes);
    fit_to_paths(rules, served.options->paths);
    rules.paths.insert(rules.paths.begin(), {"", rules.values});
    ApplicationFile guarded = facts.spelled(file);
    const ApplicationEntry typed = guarded.entries.front();
    std::vector<std::string> kept;
    for (const PathEntry& each : rules.paths) {
        const std::string site = service::site_text(
            served, domain,
            each.path.empty() && served.options->paths.size() == 1 ? served.options->paths.front()
                                                                   : each.path);
        std::vector<std::string> keys;
        for (ApplicationEntry& entry : guarded.entries)
            keys = keep_rules(each, typed, which, entry);
        for (const std::string& key : keys) kept.push_back(fmt::format("{} of {}", key, site));
    }
    if (kept.empty() || !facts.read(guarded)) return {};
    file = std::move(guarded);
    return kept;
}

}  // namespace scrimp::plan
