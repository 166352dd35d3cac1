#include "plan/sites/served_values.h"

#include <algorithm>
#include <iterator>

#include "plan/sites/shared_options.h"
#include "service/application/access_control.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "text/json_fields.h"

namespace scrimp::plan {

std::vector<service::OverruledOption> keep_revocations(FileEdit& edit, const MachineFacts& facts,
                                                       bool may_drop_guards) {
    const auto read = facts.read(edit.contents);
    if (!read || edit.action == FileEdit::Action::Keep) return {};
    const service::Application& typed = read->applications.front();
    const auto previous = std::ranges::find(facts.applications, edit.path, &LocalApplication::path);
    const bool has_file = previous != facts.applications.end();
    std::vector<PlacedChange> placed;
    for (const service::Domain& domain : typed.domains) {
        std::ranges::move(changes_of(typed, domain.text(), facts.changes),
                          std::back_inserter(placed));
    }
    ApplicationFile file = facts.spelled(edit.contents);
    std::vector<service::OverruledOption> kept;
    for (const PlacedChange& each : placed) {
        const service::OptionChange& latest = each.in_force->change;
        const auto value_in = [&](const service::Application& application) {
            return change_from_file(application, {latest.option(), !each.path.empty()}).alone();
        };
        const service::Options wanted = value_in(typed);
        if (!service::is_access_key(latest.key) ||
            (may_drop_guards && wanted == service::Options()))
            continue;
        const service::ValueDigests digests = service::digests_of(latest.alone());
        const service::Options permitted =
            latest.history
                .accepted(latest.key, latest.alone(), wanted, &digests,
                          service::ChangeSource::Serve)
                .value_or(has_file ? latest.applied_to(value_in(previous->application))
                                   : latest.alone());
        if (permitted == wanted) continue;
        const bool is_stale = latest.history.replacer_of(wanted).has_value();
        kept.push_back({latest.option().site.path,
                        latest.key,
                        {},
                        latest.origin(),
                        service::falls_short(latest.key, permitted, wanted, is_stale)});
        Json value = value_at(service::options_object(permitted), latest.key);
        if (std::ranges::count(service::file_keys(), latest.key) > 0) {
            // The change has the contents of a file, whose path only this machine's entry knows.
            if (!has_file || value_in(previous->application) != permitted) continue;
            value = value_of(facts.files.at(edit.path).contents.value_or(file).entries[0].values,
                             latest.key);
        }
        for (ApplicationEntry& entry : file.entries) entry.set(each.path, latest.key, value);
    }
    if (!kept.empty() && facts.read(file)) edit.contents = std::move(file);
    return kept;
}

service::OptionCommand serve_command(const service::Application& served,
                                     const service::SiteMemory& changes,
                                     std::span<const service::OverruledOption> kept,
                                     bool is_for_all_backends, bool is_typed) {
    std::vector<service::FileValue> values =
        shared_values(served, served, "", std::string(file_key::path_options), changes);
    for (const std::string_view key : service::shared_keys()) {
        std::ranges::move(shared_values(served, served, "", std::string(key), changes),
                          std::back_inserter(values));
    }
    const std::string first_domain = service::SiteKey::first_of(served).domain;
    service::OptionCommand command{.is_serve = is_for_all_backends || is_typed};
    for (service::FileValue& each : values) {
        const service::SiteOption& option = each.place.option;
        const service::OptionInForce* const current = changes.find(option);
        if (current != nullptr && current->conflicting.empty() &&
            current->change.source == service::ChangeSource::Set &&
            current->change.is_inner == each.place.is_inner &&
            service::digests_of(current->change.alone()).value == each.digests.value)
            continue;
        const auto is_it = [&option](const service::OverruledOption& guard) {
            return guard.path == option.site.path && guard.key == option.key;
        };
        const bool replaces_change =
            is_typed && current != nullptr && each.digests.value != service::digests_of({}).value &&
            each.digests.value != service::digests_of(current->change.alone()).value;
        if (replaces_change || (is_for_all_backends && std::ranges::none_of(kept, is_it))) {
            command.set.push_back(std::move(each));
        } else if (option.site.domain == first_domain &&
                   (current != nullptr || each.digests != service::digests_of({}))) {
            command.served.push_back(std::move(each));
        }
    }
    return command;
}

}  // namespace scrimp::plan
