#include "plan/sites/path_inheritance.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "service/application/options_json.h"
#include "service/routing/places.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

bool is_header_key(std::string_view key) {
    return key == service::option_key::request_headers ||
           key == service::option_key::response_headers;
}

bool is_merged_key(std::string_view key) {
    return key == service::option_key::deny || is_header_key(key);
}

/// The value in its canonical form: a list of networks, or an object of headers.
Result<Json> canonical_value(const std::string& key, const Json& value) {
    Json object{{key, value}};
    return service::spell_options(object)
        .and_then([&object] { return service::parse_options(object); })
        .map([&](const service::Options&) { return object[key]; });
}

/// The member of the object with this name in any case, or null.
const Json* find_header_member(const Json& headers, std::string_view name) {
    for (const auto& [key, value] : headers.items()) {
        if (equal_but_for_case(key, name)) return &value;
    }
    return nullptr;
}

/// Adds the inherited networks or headers to a path's own.
Json merged_with(Json own, const Json& inherited) {
    for (const auto& [name, value] : inherited.items()) {
        if (own.is_array()) {
            if (std::ranges::count(own, value) == 0) own.push_back(value);
        } else if (find_header_member(own, name) == nullptr) {
            own[name] = value;
        }
    }
    return own;
}

/// Removes the headers that a path has copied from `inherited`.
Json without_copies(const Json& own, const Json& inherited) {
    Json rest = Json::object();
    for (const auto& [name, value] : own.items()) {
        const Json* const original = find_header_member(inherited, name);
        if (original == nullptr || *original != value) rest[name] = value;
    }
    return rest;
}

std::string_view parent_of(std::string_view path) {
    return path.substr(0, path.rfind('/'));
}

/// The entries of `list` that are in `other`, or those that are not.
std::vector<std::string> filtered(const Json& list, const Json& other, bool is_in_other) {
    std::vector<std::string> entries;
    for (const Json& each : list) {
        if ((std::count(other.begin(), other.end(), each) > 0) == is_in_other)
            entries.push_back(each.get<std::string>());
    }
    return entries;
}

/// A file does not record whether a path's ban was copied from the site or was also set for the
/// path. So a ban that is lifted around a path is kept there, and this note says how to lift it.
/// Returns an empty string if the path has none of the lifted bans.
std::string kept_bans_note(const std::string& site, const Json& own, const Json& before,
                           const Json& after) {
    const Json lifted = filtered(before, after, false);
    const std::vector<std::string> kept = filtered(own, lifted, true);
    if (kept.empty()) return "";
    const std::vector<std::string> rest = filtered(filtered(own, lifted, false), after, false);
    std::string command = fmt::format("scrimplb {} {} deny", rest.empty() ? "unset" : "set", site);
    for (const std::string& network : rest) command.append(" ").append(network);
    return fmt::format(
        "{} still denies {}, because it has its own deny list. To lift the ban there too, run: {}",
        site, shortened_list(kept), command);
}

/// Brings the change of `key` at `path` to the paths within it that have their own value.
void update_inner_paths(ApplicationEntry& entry, const ApplicationEntry& before,
                        const std::string& domain, const std::string& path, const std::string& key,
                        std::vector<std::string>& notes) {
    std::vector<PathEntry*> inner;
    for (PathEntry& each : entry.paths) {
        if (each.path != path && service::is_path_within(each.path, path) &&
            each.values.contains(key))
            inner.push_back(&each);
    }
    std::ranges::sort(inner, {}, &PathEntry::path);  // A path comes before those within it.
    for (PathEntry* const each : inner) {
        Json own = value_of(each->values, key);
        const Json& inherited = effective_value(entry, parent_of(each->path), key);
        if (is_header_key(key))
            own = without_copies(own, effective_value(before, parent_of(each->path), key));
        if (is_merged_key(key)) own = merged_with(own, inherited);
        set_value(each->values, key, own.empty() ? Json() : own);
        std::string note;
        if (key == service::option_key::deny) {
            note = kept_bans_note(domain + each->path, own, effective_value(before, path, key),
                                  effective_value(entry, path, key));
        }
        if (note.empty() && !is_header_key(key) && own != inherited)
            note = fmt::format("{}{} keeps its own {}", domain, each->path, key);
        if (!note.empty()) notes.push_back(std::move(note));
    }
}

template <class Value, class Name>
void add_replaced(const std::vector<Value>& around, const std::vector<Value>& own, Name name_of,
                  const std::string& sentence, std::vector<std::string>& notes) {
    std::vector<std::string> missing;
    for (const Value& each : around) {
        if (std::ranges::count(own, name_of(each), name_of) == 0) missing.push_back(name_of(each));
    }
    if (!missing.empty()) notes.push_back(sentence + shortened_list(missing));
}

}  // namespace

const Json& effective_value(const ApplicationEntry& entry, std::string_view path,
                            std::string_view key) {
    for (const std::string_view around : service::paths_around(path)) {
        const auto found = std::ranges::find(entry.paths, around, &PathEntry::path);
        if (found != entry.paths.end() && found->values.contains(key))
            return value_of(found->values, key);
    }
    return value_of(entry.values, key);
}

Result<void> set_option(ApplicationEntry& entry, const std::string& domain, const std::string& path,
                        const std::string& key, const Json& value,
                        std::vector<std::string>& notes) {
    const ApplicationEntry before = entry;
    const bool is_merged = is_merged_key(key) && !value.is_null();
    const Result<Json> given = is_merged ? canonical_value(key, value) : value;
    if (!given) return tl::unexpected(given.error());
    if (path.empty()) {
        entry.update({{key, *given}});
    } else {
        const Json& inherited = effective_value(before, parent_of(path), key);
        auto own = std::ranges::find(entry.paths, path, &PathEntry::path);
        if (own == entry.paths.end()) own = entry.paths.insert(own, {path});
        if (given->is_null() && !own->values.contains(key) && !inherited.is_null()) {
            return fail(fmt::format(
                "{}{} inherits {} from its parent site. Unset it there, and set it for the "
                "paths that need it",
                domain, path, key));
        }
        set_value(own->values, key, is_merged ? merged_with(*given, inherited) : *given);
        if (is_merged && value_of(own->values, key) != *given)
            notes.push_back(fmt::format("{}{} also keeps the site's {}", domain, path, key));
    }
    update_inner_paths(entry, before, domain, path, key, notes);
    std::erase_if(entry.paths, [](const PathEntry& each) { return each.values.empty(); });
    return {};
}

std::vector<std::string> replaced_on_paths(const service::Application& application,
                                           const std::string& domain) {
    const auto header_name = [](const service::Header& header) { return header.name; };
    const auto network_text = [](const Network& network) { return network.text(); };
    const service::Options& site = *application.options;
    std::vector<std::string> notes;
    for (const service::Options& own : *application.path_options) {
        const auto sentence = [&](std::string_view key) {
            return fmt::format("{}{} overrides the site's {}, so it does not inherit ", domain,
                               own.paths.front(), key);
        };
        add_replaced(site.deny, own.deny, network_text, sentence(service::option_key::deny), notes);
        add_replaced(site.request_headers, own.request_headers, header_name,
                     sentence(service::option_key::request_headers), notes);
        add_replaced(site.response_headers, own.response_headers, header_name,
                     sentence(service::option_key::response_headers), notes);
    }
    return notes;
}

}  // namespace scrimp::plan
