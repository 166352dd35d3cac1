#include "plan/sites/path_inheritance.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "service/application/options_json.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

/// Returns the headers in their canonical form, which is an object.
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

/// Returns a path's headers with those of `inherited` in place of its copies of `previous`.
Json with_inherited(const Json& own, const Json& inherited, const Json& previous = {}) {
    Json merged;
    for (const auto& [name, value] : own.items()) {
        const Json* const original = find_header_member(previous, name);
        if (original == nullptr || *original != value) merged[name] = value;
    }
    for (const auto& [name, value] : inherited.items()) {
        if (find_header_member(merged, name) == nullptr) merged[name] = value;
    }
    return merged;
}

bool has_own_guard(const PathEntry& path) {
    namespace key = service::option_key;
    return path.values.contains(key::allow) || path.values.contains(key::basic_auth) ||
           path.values.contains(key::forward_auth);
}

std::string_view parent_of(std::string_view path) {
    return path.substr(0, path.rfind('/'));
}

/// Brings the change of `key` at `path` to the paths within it that have their own value.
void update_inner_paths(ApplicationEntry& entry, const ApplicationEntry& before,
                        const std::string& domain, const std::string& path, const std::string& key,
                        std::vector<std::string>& notes) {
    std::map<std::string, Json> inner;  // A path sorts before those within it.
    for (const PathEntry& each : entry.paths) {
        if (each.path != path && service::is_path_within(each.path, path) &&
            each.values.contains(key))
            inner.emplace(each.path, value_of(each.values, key));
    }
    for (const auto& [name, own] : inner) {
        const Json& inherited = effective_value(entry, parent_of(name), key);
        if (is_header_key(key)) {
            entry.set(
                name, key,
                with_inherited(own, inherited, effective_value(before, parent_of(name), key)));
        } else if (own != inherited) {
            notes.push_back(fmt::format("{}{} keeps its own {}", domain, name, key));
        }
    }
}

}  // namespace

bool is_header_key(std::string_view key) {
    return key == service::option_key::request_headers ||
           key == service::option_key::response_headers;
}

const Json& own_value(const ApplicationEntry& entry, std::string_view path, std::string_view key) {
    static const Json missing;
    if (path.empty()) return value_of(entry.values, key);
    const auto found = std::ranges::find(entry.paths, path, &PathEntry::path);
    return found == entry.paths.end() ? missing : value_of(found->values, key);
}

const Json& effective_value(const ApplicationEntry& entry, std::string_view path,
                            std::string_view key) {
    for (const std::string_view around : service::paths_around(path)) {
        const auto found = std::ranges::find(entry.paths, around, &PathEntry::path);
        if (found == entry.paths.end()) continue;
        // A link does not pass a path's own guard.
        if (found->values.contains(key) ||
            (key == service::option_key::share && has_own_guard(*found)))
            return value_of(found->values, key);
    }
    return value_of(entry.values, key);
}

Result<void> set_option(ApplicationEntry& entry, const std::string& domain, const std::string& path,
                        const std::string& key, const Json& value,
                        std::vector<std::string>& notes) {
    const ApplicationEntry before = entry;
    const bool is_merged = is_header_key(key) && !value.is_null();
    const Result<Json> given = is_merged ? canonical_value(key, value) : value;
    if (!given) return tl::unexpected(given.error());
    if (path.empty()) {
        entry.update({{key, *given}});
    } else {
        const Json& inherited = effective_value(before, parent_of(path), key);
        const Json own = is_merged ? with_inherited(*given, inherited) : *given;
        entry.set(path, key, own);
        if (given->is_null() && !inherited.is_null() && entry == before) {
            return fail(fmt::format(
                "{}{} inherits {} from its parent site. Unset it there, and set it for the "
                "paths that need it",
                domain, path, key));
        }
        if (own.size() > given->size())
            notes.push_back(fmt::format("{}{} also keeps the site's {}", domain, path, key));
    }
    update_inner_paths(entry, before, domain, path, key, notes);
    std::erase_if(entry.paths, [](const PathEntry& each) { return each.values.empty(); });
    return {};
}

std::vector<std::string> replaced_on_paths(const service::Application& application,
                                           const std::string& domain) {
    const service::Options& site = *application.options;
    std::vector<std::string> notes;
    for (const service::Options& own : *application.path_options) {
        const auto compare = [&](auto headers, std::string_view key) {
            std::vector<std::string> missing;
            for (const service::Header& each : site.*headers) {
                if (std::ranges::count(own.*headers, each.name, &service::Header::name) == 0)
                    missing.push_back(each.name);
            }
            if (missing.empty()) return;
            notes.push_back(fmt::format("{}{} overrides the site's {}, so it does not inherit {}",
                                        domain, own.paths.front(), key, shortened_list(missing)));
        };
        compare(&service::Options::request_headers, service::option_key::request_headers);
        compare(&service::Options::response_headers, service::option_key::response_headers);
    }
    return notes;
}

}  // namespace scrimp::plan
