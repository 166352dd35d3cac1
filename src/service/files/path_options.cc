#include "service/files/path_options.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <string>
#include <utility>

#include "base/quoting.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/application/page_path.h"
#include "service/table/places.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

/// Returns the application's own spelling of the path, or null if it is not one of its `paths`.
const std::string* find_own_path(const Application& application, std::string_view path) {
    const std::vector<std::string>& own = application.options->paths;
    const auto found = std::ranges::find(own, path, without_slash);
    return found == own.end() ? nullptr : &*found;
}

/// Spells the entry's path, and returns it without a final slash.
Result<std::string> read_entry_path(Json& entry, const Application& application) {
    const auto& codec = codec::paths;
    if (!value_at(entry, "path").is_string()) {
        return fail(
            R"(each entry needs a path, as in {"path": "/admin", "allow": ["10.0.0.0/8"]})");
    }
    const auto paths = codec.spell(entry["path"]).and_then(codec.read);
    if (!paths) return tl::unexpected(paths.error());
    if (paths->size() != 1) return fail("each path needs an entry of its own");
    std::string path(without_slash(paths->front()));
    bool is_within = false;
    for (const std::string& own : paths_of(application)) {
        if (without_slash(own) == path && (path.empty() || paths_of(application).size() == 1)) {
            return fail(in_quotes(own) +
                        " is the application's own path; set its options beside 'domains'");
        }
        is_within |= is_path_within(path, without_slash(own));
    }
    if (!is_within) return fail(in_quotes(path) + " is not within the application's paths");
    entry["path"] = path;
    return path;
}

Result<Options> read_entry_options(Json& entry, const FileAccess& access) {
    static const std::vector<KeySpec> known = path_option_keys();
    for (const auto& [key, value] : entry.items()) {
        if (std::ranges::count(known, key, &KeySpec::name) == 0) {
            return fail(
                in_quotes(key) +
                " is not a per-path option; check the spelling, or set it for the whole site");
        }
    }
    if (const Result<void> spelled = spell_options(entry); !spelled)
        return tl::unexpected(spelled.error());
    Json loaded = entry;
    return access.load_named_files(loaded).and_then([&] { return parse_options(loaded); });
}

/// In a folder, /about.html is the page at /about, so its entry must not drop the guard of that
/// path.
bool inherits_from_same_page(const std::string& path, const std::string& other,
                             const Options& of_other, const Options& inherited) {
    return is_static_folder(inherited) && other.size() < path.size() && is_same_page(path, other) &&
           weaker_rules(apply({of_other}, inherited), inherited).empty();
}

Result<void> read_path_entries(Json& entries, Application& application, const FileAccess& access) {
    const Options& own = *application.options;
    if (!has_requests(application) || !own.client_ca.empty()) {
        return fail(
            "per-path options cannot be used with tcp, udp, tls-passthrough or client-ca; set the "
            "option for the whole site");
    }
    if (!entries.is_array()) entries = Json::array({entries});
    if (entries.size() > paths_max)
        return fail("at most " + std::to_string(paths_max) + " paths are allowed");
    std::map<std::string, Options> by_path;
    for (Json& entry : entries) {
        const Result<std::string> path = read_entry_path(entry, application);
        if (!path) return tl::unexpected(path.error());
        // An inner path is announced as an application, whose whole path a balancer would strip.
        // A folder has Options::folder_prefix for that.
        if (own.strip_prefix == true && own.folder.empty() &&
            find_own_path(application, *path) == nullptr) {
            return fail(
                "per-path options cannot be used with strip-prefix, unless the site serves a "
                "folder; set the option for the whole site");
        }
        if (runs_php(own) && (lower(*path) + "/").find("/index.php/") != std::string::npos) {
            return fail(in_quotes(*path) +
                        " is also served without /index.php. Leave out that part, and the options "
                        "apply to both URLs");
        }
        const Result<Options> options = read_entry_options(entry, access);
        if (!options) return fail(*path + ": " + options.error().message);
        if (!by_path.emplace(*path, *options).second)
            return fail(in_quotes(*path) + " has two entries; merge them");
    }
    std::vector<Options> all;
    std::vector<Options> own_entries;
    for (const std::string& path : std::views::keys(by_path)) {
        Options options = own;
        for (const auto& [around, said] : by_path) {
            if (is_path_within(path, around) ||
                inherits_from_same_page(path, around, said, options)) {
                const Options outer = options;
                options = apply({said}, outer);
                add_bans(options, outer);
            }
        }
        const std::string* const own_path = find_own_path(application, path);
        options.paths = {own_path != nullptr ? *own_path : path};
        // Such a path is a site of its own, where a new guard does not end `satisfy`.
        if (own_path != nullptr && !by_path.at(path).satisfy) options.satisfy = own.satisfy;
        inherit_folder_prefix(options, own);
        all.push_back(std::move(options));
        own_entries.emplace_back(by_path.at(path)).paths = {path};
    }
    application.path_options = Shared(std::move(all));
    application.path_entries = Shared(std::move(own_entries));
    return {};
}

}  // namespace

std::vector<KeySpec> path_option_keys() {
    std::vector<KeySpec> keys = {{.name = "path", .is_required = true, .shown = Shown::All}};
    for_each_option([&keys](const auto& row) {
        if (row.applies.scope == OptionScope::Path) keys.push_back(row.spec());
    });
    return keys;
}

Result<void> read_path_options(Json& object, Application& application, const FileAccess& access) {
    const auto entries = object.find(path_options_key);
    if (entries == object.end() || entries->empty()) return {};
    const Result<void> read = read_path_entries(*entries, application, access);
    return read ? read : fail(std::string(path_options_key) + ": " + read.error().message);
}

}  // namespace scrimp::service
