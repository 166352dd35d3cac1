#include "plan/sites/list_edit.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/strings.h"
#include "plan/sites/path_inheritance.h"
#include "service/application/options.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

std::string entry_name(std::string_view key, const Json& entry) {
    if (entry.is_object()) return string_at(entry, "from");
    const std::string text = entry.is_string() ? entry.get<std::string>() : json_text(entry);
    if (key == service::option_key::basic_auth) return text.substr(0, text.find(':'));
    if (key == service::option_key::share) return lower(text.substr(0, text.find(':')));
    if (key == service::option_key::redirects) return text.substr(0, text.find('='));
    if (key == service::option_key::paths) return std::string(service::without_slash(text));
    return lower(is_header_key(key) ? text.substr(0, text.find_first_of(":=")) : text);
}

std::vector<std::string> entry_names(std::string_view key, const Json& list) {
    std::vector<std::string> names;
    for (const auto& [name, entry] : list.items())
        names.push_back(entry_name(key, list.is_object() ? Json(name) : entry));
    return names;
}

Result<void> check_uncovered(const std::string& name, const Json& list, const Json& removed) {
    for (const Json& each : removed) {
        const auto inner = read_text(each).and_then(parse_network);
        for (const Json& other : list) {
            const auto outer = read_text(other).and_then(parse_network);
            if (!inner || !outer || !outer->includes(*inner)) continue;
            return fail(fmt::format(
                "{} would still include {}, because it lists {}. Nothing was changed. Replace that "
                "network with smaller ones, or remove it too",
                name, inner->text(), outer->text()));
        }
    }
    return {};
}

}  // namespace

Json with_entries(std::string_view key, const Json& list, const Json& added) {
    // Version 0.6.0 has stored links whose names differ only in case. A new link replaces them all.
    Json result = key == service::option_key::share && !added.empty()
                      ? without_entries(key, list, added)
                      : list;
    for (const auto& [name, entry] : added.items()) {
        if (added.is_object()) {
            result = without_entries(key, result, Json::array({name}));
            result[name] = entry;
            continue;
        }
        const std::vector<std::string> names = entry_names(key, result);
        // An unknown name has the position after the last entry.
        result[static_cast<std::size_t>(std::ranges::find(names, entry_name(key, entry)) -
                                        names.begin())] = entry;
    }
    return result;
}

Json without_entries(std::string_view key, const Json& list, const Json& removed) {
    const std::vector<std::string> names = entry_names(key, removed);
    Json result;
    for (const auto& [name, entry] : list.items()) {
        if (std::ranges::count(names, entry_name(key, list.is_object() ? Json(name) : entry)) > 0)
            continue;
        (list.is_object() ? result[name] : result[result.size()]) = entry;
    }
    return result;
}

std::vector<std::string> missing_entries(std::string_view key, const Json& list,
                                         const Json& entries) {
    return entry_names(key, without_entries(key, entries, list));
}

Result<Json> edited_list(const std::string& subject, std::string_view key, const Json& list,
                         const ListEdit& edit) {
    namespace option = service::option_key;
    Json result = with_entries(key, without_entries(key, list, edit.removed), edit.added);
    const std::string name = fmt::format("{}{}{}", key, subject.empty() ? "" : " of ", subject);
    if (const Result<void> uncovered = check_uncovered(name, result, edit.removed); !uncovered)
        return tl::unexpected(uncovered.error());
    if (!result.empty()) return result;
    if (key == option::share) return list.is_null() ? list : Json::array();
    if (key == file_key::domains || key == option::paths) {
        return fail(fmt::format(
            "{} needs at least one entry. To remove the site, run `scrimplb unserve {}`", name,
            subject));
    }
    const bool is_guard = key == option::allow || key == option::basic_auth;
    if (is_guard && list.empty())
        return fail(name + " is not set, so there is no list from which to remove a client");
    if (!is_guard && (!subject.empty() || list.empty())) return result;
    return fail(fmt::format(
        "this would remove the last entry of {}{}. Nothing was changed. If you intend that, run "
        "`scrimplb unset {}{}{}`",
        name, is_guard ? ", and let everybody pass" : "", subject, subject.empty() ? "" : " ",
        key));
}

Result<Json> edited_option(const ApplicationEntry& entry, const std::string& site,
                           const std::string& path, const std::string& key, const ListEdit& edit,
                           std::vector<std::string>& notes) {
    const bool is_ban = key == service::option_key::deny;
    Json list = is_ban ? own_value(entry, path, key) : effective_value(entry, path, key);
    if (key == service::option_key::paths && list.empty()) list = Json::array({"/"});
    Result<Json> edited = edited_list(site + path, key, list, edit);
    if (!edited) return edited;
    // Bans and headers add to those around the path, and an empty list inherits.
    for (const std::string_view around : service::paths_around(path)) {
        if (around == path || !(is_ban || is_header_key(key) || edited->is_null())) continue;
        const Json& inherited = own_value(entry, around, key);
        if (without_entries(key, inherited, edit.removed).size() == inherited.size() &&
            check_uncovered(key, inherited, edit.removed))
            continue;
        return fail(fmt::format("{0}{1} inherits that entry of {2} from {0}{3}. Remove it there",
                                site, path, key, around));
    }
    if (const auto missing = missing_entries(key, list, edit.removed); !missing.empty()) {
        notes.push_back(
            fmt::format("{} of {}{} does not list {}", key, site, path, shortened_list(missing)));
    }
    return edited;
}

ListEdit revoking_part(std::string_view key, const Json& list, const ListEdit& edit) {
    namespace option = service::option_key;
    if (key == option::deny) return {.added = edit.added};
    if (key == option::allow) return {.removed = edit.removed};
    if (key != option::basic_auth) return {};
    return {without_entries(key, edit.added, without_entries(key, edit.added, list)), edit.removed};
}

ListEdit inherited_link_edit(const Json& list, const Json& around, const ListEdit& edit) {
    constexpr std::string_view key = service::option_key::share;
    Json common;
    for (const Json& each : around) {
        if (std::ranges::count(list, each) > 0) common.push_back(each);
    }
    if (!common.empty() && common.size() == around.size()) return edit;
    return {without_entries(key, edit.added, without_entries(key, edit.added, common)),
            edit.removed};
}

}  // namespace scrimp::plan
