#include "plan/sites/entry_drafts.h"

#include <algorithm>

#include <fmt/format.h>

#include "plan/sites/own_paths.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/shared_options.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {

std::string EntryDrafts::site_at(const LocalApplication& local, std::string_view path) const {
    const std::vector<std::string>& own = local.application.options->paths;
    const bool is_only_path = path.empty() && !selection_.is_inner && own.size() == 1;
    return service::site_text(local.application, selection_.domain,
                              is_only_path ? std::string_view(own.front()) : path);
}

Result<ApplicationEntry> EntryDrafts::lists_in_force(const LocalApplication& local) const {
    const std::string& key = request_.options.begin()->first;
    ApplicationEntry entry = stored_entry(local);
    for (const PlacedChange& each :
         changes_of(local.application, selection_.domain, facts_.changes)) {
        if (each.in_force->change.key != key) continue;
        // Links cannot be typed again, so the edit starts from those that are in force.
        if (!each.in_force->conflicting.empty() && key != service::option_key::share) {
            return fail(fmt::format(
                "{0} of {1} was changed concurrently on {2}. First set the whole list: "
                "scrimplb set {1} {0} VALUE",
                key, site_at(local, each.path), shortened_list(each.in_force->conflicting)));
        }
        write_in_force(local.application, each, entry);
    }
    return entry;
}

Result<ApplicationEntry*> EntryDrafts::entry_of(const LocalApplication& local) {
    const std::string site = service::site_text(local.application, selection_.domain, "");
    if (local.source == LocalApplication::Source::Container) return labelled_entry(local, site);
    if (local.source == LocalApplication::Source::MainFile) {
        return fail(fmt::format("{} is defined in {}. Edit that file, then run `scrimplb reload`",
                                site, local.path));
    }
    auto edit = std::ranges::find(plan_.edits, local.path, &FileEdit::path);
    if (edit == plan_.edits.end()) {
        const Result<ApplicationFile>& contents = facts_.files.at(local.path).contents;
        if (!contents) return tl::unexpected(contents.error());
        edit = plan_.edits.insert(edit, {FileEdit::Action::Update, local.path, *contents});
    }
    ApplicationEntry& entry = edit->contents.entries.at(local.index);
    if (changed_.insert(&local).second) entry = entry_in_force(local);
    return &entry;
}

Result<ApplicationEntry*> EntryDrafts::labelled_entry(const LocalApplication& local,
                                                      const std::string& site) {
    const auto own = std::ranges::find_if(
        request_.options, [](const auto& each) { return !service::is_shared_key(each.first); });
    if (request_.target || own != request_.options.end()) {
        return fail(fmt::format("{} belongs to a container. Change its label scrimplb.{}", site,
                                request_.target ? file_key::application_port : own->first));
    }
    if (selection_.is_inner && !local.application.options->client_ca.empty())
        return fail(site + " has client-ca, so its paths cannot have options of their own");
    if (std::ranges::count(plan_.edits, local.path, &FileEdit::path) == 0)
        plan_.edits.push_back({FileEdit::Action::Keep, local.path});
    plan_.notes.push_back(site + " belongs to a container, so this change overrides its labels");
    changed_.insert(&local);
    return &plan_.labelled.try_emplace(&local, entry_in_force(local)).first->second;
}

ApplicationEntry EntryDrafts::stored_entry(const LocalApplication& local) const {
    if (local.source != LocalApplication::Source::Container)
        return facts_.files.at(local.path).contents->entries.at(local.index);
    const service::Application& application = local.application;
    ApplicationEntry entry = announced_entry(application);
    entry.update({{std::string(file_key::name), application.name.text()},
                  {std::string(file_key::listen_port), application.listen_port},
                  {std::string(file_key::protocol), name_of(application.protocol)}});
    for (const std::string_view key : service::file_keys()) {
        set_value(entry.values, key, nullptr);
        for (PathEntry& each : entry.paths) set_value(each.values, key, nullptr);
    }
    return entry;
}

ApplicationEntry EntryDrafts::entry_in_force(const LocalApplication& local) const {
    const OptionValues& typed = request_.options;
    const bool moves = typed.contains(file_key::domains) || typed.contains(file_key::listen_port) ||
                       typed.contains(service::option_key::paths);
    ApplicationEntry entry = stored_entry(local);
    for (const PlacedChange& each :
         changes_of(local.application, selection_.domain, facts_.changes)) {
        const service::OptionChange& latest = each.in_force->change;
        const bool needs_file =
            std::ranges::count(service::file_keys(), latest.key) > 0 && !latest.is_unset();
        // The guards of other paths stay out of the file, where a later `serve` would remove
        // them.
        const auto own = std::ranges::find(entry.paths, each.path, &PathEntry::path);
        const bool is_affected = service::is_path_within(selection_.path, each.path) ||
                                 is_header_key(latest.key) ||
                                 ((!selection_.is_inner || value_of(typed, latest.key).is_null()) &&
                                  is_one_of_paths(local.application, each.path)) ||
                                 (own != entry.paths.end() && own->values.contains(latest.key));
        if ((moves || (typed.contains(latest.key) && is_affected)) && !needs_file &&
            each.in_force->conflicting.empty())
            write_in_force(local.application, each, entry);
    }
    return entry;
}

void EntryDrafts::drop_borrowed_values(const LocalApplication& local,
                                       const std::set<std::string>& divided_keys) {
    if (!selection_.is_inner) return;
    const ApplicationEntry stored = stored_entry(local);
    ApplicationEntry& entry = **entry_of(local);
    for (const auto& [path, found] :
         changes_of(local.application, selection_.domain, facts_.changes)) {
        const std::string& key = found->change.key;
        if (path == selection_.path || !effective_value(stored, path, key).is_null() ||
            divided_keys.contains(key))
            continue;
        // A twin may have the selected path as a site of its own.
        if (path.empty() && service::is_at(local.application, local.application.listen_port,
                                           local.application.domains.front(), selection_.path))
            continue;
        entry.set(path, key, nullptr);
    }
}

}  // namespace scrimp::plan
