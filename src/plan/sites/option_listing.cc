#include "plan/sites/option_listing.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/strings.h"
#include "plan/sites/selection.h"
#include "plan/sites/shared_options.h"
#include "service/table/places.h"
#include "text/json_writer.h"
#include "text/shell.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

constexpr std::size_t listing_columns = 100;

/// The entry in the application's file. A container or the main file has no such entry, so the
/// result is made from what the application announces.
ApplicationEntry listed_entry(const LocalApplication& local, const MachineFacts& facts) {
    const auto file = facts.files.find(local.path);
    if (file != facts.files.end() && file->second.contents)
        return file->second.contents->entries.at(local.index);
    return announced_entry(local.application);
}

/// The value as the arguments of `set`.
std::string listed_value(const Json& value) {
    if (value.is_string()) return shell_quoted(value.get<std::string>());
    if (!value.is_array() || value.empty() || !value.front().is_string())
        return shell_quoted(json_text(value));
    std::string words;
    for (const Json& each : value)
        words.append(words.empty() ? "" : " ").append(listed_value(each));
    return words;
}

std::string listed_secret(const KeySpec& key, const Json& value) {
    const bool has_users = key.name == service::option_key::basic_auth;
    const bool has_links = key.name == service::option_key::share;
    if (!has_users && !has_links && !value.is_object()) return "(hidden)";
    std::string names;
    for (const auto& [name, each] : value.items()) {
        const std::string text =
            value.is_array() && each.is_string() ? each.get<std::string>() : name;
        names.append(shell_quoted(text.substr(0, text.find(':')))).append(" ");
    }
    if (has_links) return names.empty() ? "(no link is left)" : names + "(keys hidden)";
    return names + (has_users ? "(passwords hidden)" : "(values hidden)");
}

/// Says where and when each option of one path was changed.
using Origins = std::map<std::string, std::string>;

std::string listed_values(const OptionValues& values, Origins origins,
                          std::span<const KeySpec> keys) {
    std::string text;
    for (const auto& [name, value] : values) {
        const auto key = std::ranges::find(keys, name, &KeySpec::name);
        if (key == keys.end()) continue;
        const bool is_file = key->type.kind == ValueKind::Path && value.is_string() &&
                             value.get<std::string>().find('\n') == std::string::npos;
        // A check may send a token in a header or a query, or pass one to its command.
        const bool is_check =
            name == file_key::health_check || name == service::option_key::forward_auth;
        const bool is_secret = (key->shown == Shown::Nothing && !is_file) ||
                               value.contains("headers") || value.contains("command") ||
                               (is_check && json_text(value).find('?') != std::string::npos);
        text += fmt::format("  {:<20} {}{}\n", name,
                            is_secret ? listed_secret(*key, value) : listed_value(value),
                            origins[name]);
        origins.erase(name);
    }
    for (const auto& [name, origin] : origins)
        text += fmt::format("  {:<20} (not set){}\n", name, origin);
    return text;
}

/// Replaces the entry's superseded values, and returns the origins by path.
std::map<std::string, Origins> show_in_force(const service::Application& application,
                                             const std::string& domain,
                                             const service::SiteMemory& changes,
                                             ApplicationEntry& entry) {
    std::map<std::string, Origins> origins;
    for (const PlacedChange& each : changes_of(application, domain, changes)) {
        const auto& [change, conflicting, rejects_everybody] = *each.in_force;
        // A removal applies only to the values that were removed.
        const service::FileOption place{change.option(), !each.path.empty()};
        if (change.is_unset() &&
            change.applied_to(change_from_file(application, place).value()) != service::Options())
            continue;
        std::string& origin = origins[each.path][change.key];
        origin = fmt::format("  # {} {}", change.is_unset() ? "unset" : "set", change.origin());
        if (!conflicting.empty())
            origin += "; conflicting changes on " + shortened_list(conflicting);
        if (rejects_everybody) origin += " reject every client";
        if (write_in_force(application, each, entry)) origin += "; supersedes this machine's file";
    }
    return origins;
}

std::string unset_keys(const OptionValues& values, std::span<const KeySpec> keys) {
    std::set<std::string_view> names;
    for (const KeySpec& key : keys) {
        if (!values.contains(key.name) && !key.name.starts_with('$')) names.insert(key.name);
    }
    std::string text;
    std::string line = " ";
    for (const std::string_view name : names) {
        if (line.size() + name.size() >= listing_columns) {
            text.append(line).append("\n");
            line = " ";
        }
        line.append(" ").append(name);
    }
    return text + line + "\n";
}

std::string how_to_change(const LocalApplication& local, const std::string& site) {
    if (local.source == LocalApplication::Source::Container) {
        return fmt::format(
            "To change an option, set the container's label scrimplb.KEY, or run: scrimplb set {} "
            "KEY VALUE\n",
            shell_quoted(site));
    }
    if (local.source == LocalApplication::Source::MainFile)
        return fmt::format("To change an option, edit {} and run `scrimplb reload`.\n", local.path);
    return fmt::format(
        "To change an option:  scrimplb set {0} KEY VALUE\n"
        "To remove an option:  scrimplb unset {0} KEY\n",
        shell_quoted(site));
}

}  // namespace

Result<std::string> list_options(const service::Site& site, const MachineFacts& facts,
                                 std::span<const KeySpec> keys) {
    const Result<Selection> selection = select_site(site, facts.applications);
    if (!selection) return tl::unexpected(selection.error());
    std::string text;
    OptionValues first_values;
    for (const LocalApplication* const local : selection->instances) {
        const service::Application& application = local->application;
        ApplicationEntry entry = listed_entry(*local, facts);
        auto origins = show_in_force(application, selection->domain, facts.changes, entry);
        if (text.empty()) first_values = entry.values;
        const auto name = [&](std::string_view path) {
            return service::site_text(application, selection->domain, path);
        };
        text += fmt::format("{} (defined in {})\n", name(service::paths_of(application).front()),
                            local->path);
        text += listed_values(entry.values, origins[""], keys);
        for (const PathEntry& each : entry.paths) {
            text += fmt::format("{}\n{}", name(each.path),
                                listed_values(each.values, origins[each.path], keys));
        }
    }
    const LocalApplication& first = *selection->instances.front();
    return fmt::format(
        "{}\nOther options, which have their default values:\n{}\n{}"
        "For their meanings:   scrimplb help serve\n",
        text, unset_keys(first_values, keys), how_to_change(first, site.text()));
}

}  // namespace scrimp::plan
