#include "app/setup/arguments.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/keys.h"
#include "app/config/sections.h"
#include "app/setup/folder_check.h"
#include "app/setup/password.h"
#include "app/setup/site_change.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "plan/input/unknown_words.h"
#include "plan/sites/path_inheritance.h"
#include "runtime/host/files.h"
#include "runtime/host/idn.h"
#include "runtime/host/transliteration.h"
#include "service/application/share_links.h"
#include "text/canonical.h"
#include "text/edited_text.h"
#include "text/text_format.h"
#include "text/time_span.h"

namespace scrimp::app {
namespace {

Result<std::vector<std::string>> with_secrets_read(const KeySpec& key,
                                                   const std::vector<std::string>& values,
                                                   const std::string& domain) {
    std::vector<std::string> all;
    for (const std::string& value : values) {
        if (!value.starts_with("file:")) {
            const bool is_user = key.name == service::option_key::basic_auth && !value.empty() &&
                                 value.find_first_of(":[$") == std::string::npos;
            const Result<std::string> whole = is_user ? ask_credential(value, domain) : value;
            if (!whole) return tl::unexpected(whole.error());
            all.push_back(*whole);
            continue;
        }
        const auto text = runtime::read_edited_file(value.substr(5), config_bytes_max);
        if (!text) return tl::unexpected(text.error());
        if (!*text) return fail("there is no file " + value.substr(5));
        std::string_view lines = trimmed(**text);
        if (lines.empty()) return fail(value.substr(5) + " is empty");
        if (lines.starts_with('{') || lines.starts_with('['))
            all.emplace_back(std::exchange(lines, {}));
        while (!lines.empty()) {
            const std::string_view line = trimmed(take_line(lines));
            if (!line.empty() && !line.starts_with('#')) all.emplace_back(line);
        }
    }
    return all;
}

/// The readers of files accept texts for numbers, flags and lists, so these are not converted.
Result<Json> file_value_of(const KeySpec& key, const std::vector<std::string>& values) {
    const bool takes_one = !key.type.is_list && key.type.kind != ValueKind::Object;
    if (takes_one && std::ranges::count(values, values.back()) != std::ssize(values))
        return fail("takes one value, but several different ones were given");
    if (key.type.kind == ValueKind::Path) {
        std::error_code ignored;
        return std::filesystem::absolute(values.back(), ignored).string();
    }
    const std::string_view first = trimmed(values.front());
    const bool is_json = first.starts_with('{') || (first.starts_with('[') && first.ends_with(']'));
    if (values.size() == 1 && is_json) return parse_edited_json(first);
    const bool is_object = key.type.kind == ValueKind::Object;
    Json pairs;
    for (const std::string& value : values) {
        // "/health?a=b" is the path of a check, and "Link: a=b" a header.
        const std::size_t mark = value.find_first_of("=:?");
        if (!is_object || mark == std::string::npos || value[mark] != '=') continue;
        const std::string name = value.substr(0, mark);
        if (key.type.is_list) {  // Of redirects. As a key, a path would lose its capitals.
            pairs.push_back({{"from", name}, {"to", value.substr(mark + 1)}});
        } else if (!pairs.emplace(lower(name), value.substr(mark + 1)).second) {
            return fail(in_quotes(name) + " is given twice. Keep one of its values");
        }
    }
    if (pairs.size() == values.size()) return pairs;
    if (takes_one) return values.back();
    if (values.size() == 1) return values.front();
    if (is_object || key.shown == Shown::Nothing) return values;
    return shortened_list(values, values.size());  // Each may have commas itself.
}

plan::FileSystem local_file_system() {
    std::error_code ignored;
    return {std::filesystem::current_path(ignored), [](const std::string& path) {
                std::error_code missing;
                const std::filesystem::file_status status = std::filesystem::status(path, missing);
                if (std::filesystem::is_directory(status)) return plan::FileKind::Directory;
                return std::filesystem::is_socket(status) ? plan::FileKind::Socket
                                                          : plan::FileKind::Other;
            }};
}

Result<plan::OptionValues> read_option_flags(const OptionFlags& flags, const std::string& domain) {
    plan::OptionValues options;
    for (const KeySpec& key : application_keys()) {
        const auto given = flags.find(std::string(key.name));
        if (given == flags.end() || given->second.empty()) continue;
        const Result<Json> value = read_value(key, given->second, domain);
        if (!value) return fail("--" + given->first + ": " + value.error().message);
        options[given->first] = *value;
    }
    if (canonical::flag(plan::value_of(options, service::option_key::php)) == Json(true)) {
        if (const auto socket = find_other_php_fpm())
            options.emplace(service::option_key::php_fpm, *socket);
    }
    return options;
}

/// The keys `folder` and `application-socket` say which kind of target their value is.
Result<plan::Target> read_target_of(std::string_view key, const std::string& typed) {
    const plan::FileSystem files = local_file_system();
    if (trimmed(typed).empty()) return fail(std::string(key) + " needs a path");
    if (key == service::option_key::folder) return plan::FolderTarget{files.absolute(typed)};
    return plan::parse_target(typed.starts_with("unix") ? typed : "unix:" + typed, files);
}

Result<void> check_valid(const plan::ServeRequest& request) {
    const Result<ApplicationList> read = read_planned_file({{request.entry()}});
    if (read) return {};
    // The message begins with a key. If the domains alone are valid, that key is one of the flags.
    plan::ServeRequest domains_only{.site = {.domains = request.site.domains}};
    domains_only.options.emplace(plan::file_key::application_port, request.listen_port);
    const Result<ApplicationList> domains = read_planned_file({{domains_only.entry()}});
    return fail(domains ? "--" + read.error().message : domains.error().message);
}

/// Returns the entries in their canonical form, or null if there are no words.
Result<Json> read_list_entries(const KeySpec& key, const std::vector<std::string>& words,
                               const std::string& domain) {
    if (words.empty()) return Json();
    const std::string name(key.name);
    const Result<Json> value = read_value(key, words, domain);
    if (!value) return fail(name + ": " + value.error().message);
    Json object{{name, *value}};
    return service::spell_application(object, runtime::domain_in_punycode)
        .and_then([&]() -> Result<Json> {
            const Json& entries = object[name];
            const bool is_list =
                plan::is_header_key(name) ? entries.is_object() : entries.is_array();
            if (is_list && !entries.empty()) return entries;
            return fail(name +
                        ": that is not an entry of this list; `scrimplb help serve` has examples");
        });
}

}  // namespace

Result<service::Site> read_site(const std::string& typed) {
    return service::parse_site(typed, runtime::domain_in_punycode);
}

Result<std::string> read_link_name(const std::string& typed) {
    return service::share_name_of(typed, runtime::transliterated(canonical::plain_text(typed)));
}

Result<void> check_not_switch(const KeySpec& key, const std::string& word) {
    // Values of the other kinds are checked exactly, and these three keys can be turned off.
    using enum ValueKind;
    const ValueKind kind = key.type.kind;
    const bool takes_any_word = (kind == Text || kind == Path || kind == Url || kind == Command ||
                                 key.name == service::option_key::forward_auth) &&
                                key.name != service::option_key::auth_check &&
                                key.name != "runtime-socket" && key.name != "admin-socket";
    const std::string small = lower(word);
    const bool is_switch =
        canonical::flag(small) || small == "none" || small == "disable" || small == "disabled";
    if (!takes_any_word || !is_switch) return {};
    return fail(in_quotes(word) +
                " is not a valid value, because this option is not a switch. To turn it off, omit "
                "it or use `scrimplb unset`");
}

Result<Json> read_value(const KeySpec& key, const std::vector<std::string>& words,
                        const std::string& domain) {
    if (const Result<void> checked = check_not_switch(key, words.front()); !checked)
        return tl::unexpected(checked.error());
    if (key.type.kind == ValueKind::Interval) {
        if (const Result<void> unit = check_time_unit(words.front()); !unit)
            return tl::unexpected(unit.error());
    }
    const bool may_be_secret = key.shown == Shown::Nothing && key.type.kind != ValueKind::Path;
    const auto values = may_be_secret ? with_secrets_read(key, words, domain) : words;
    if (!values) return tl::unexpected(values.error());
    if (values->empty()) return fail("the given file contains no value");
    if (key.type.kind == ValueKind::Command && values->size() > 1) return Json(*values);
    return file_value_of(key, *values);
}

Result<KeySpec> find_site_option(const std::string& typed) {
    std::string name = lower(trimmed(typed));
    std::ranges::replace(name, '_', '-');
    if (name == "port") name = plan::file_key::application_port;
    std::vector<std::string_view> names;
    for (const KeySpec& key : application_keys()) {
        if (key.name == name) return key;
        names.push_back(key.name);
    }
    return fail(in_quotes(typed) + " is not an option of a site." +
                plan::advice_for_option(name, names) + " `scrimplb set SITE` lists the options");
}

Result<plan::ServeRequest> read_serve_request(const std::string& site, const std::string& target,
                                              const OptionFlags& flags) {
    namespace key = service::option_key;
    // Other tools have these words after `serve`, and each would be a valid host name.
    for (const char* const word : {"http", "https", "tcp", "udp", "add", "create", "new"}) {
        if (lower(site) == word)
            return fail(in_quotes(site) + " is not a domain; see `scrimplb help serve`");
    }
    Result<service::Site> parsed = read_site(site);
    if (!parsed) return tl::unexpected(parsed.error());
    const bool has_target_flag = std::ranges::any_of(flags, [](const auto& flag) {
        const auto& [name, values] = flag;
        return !values.empty() &&
               (name == key::redirect_to || name == key::folder || name == key::application_socket);
    });
    std::vector<plan::Target> where;
    if (!target.empty() || !has_target_flag) {
        const auto typed = plan::parse_targets(target, local_file_system());
        if (!typed) return tl::unexpected(typed.error());
        where = *typed;
    }
    Result<plan::OptionValues> options = read_option_flags(flags, parsed->domains.front());
    if (!options) return tl::unexpected(options.error());
    return plan::make_serve_request(*std::move(parsed),
                                    where.empty() ? std::nullopt : std::optional(where.front()),
                                    *std::move(options))
        .and_then([&where](plan::ServeRequest request) {
            return plan::with_more_targets(std::move(request), where);
        })
        .and_then([](const plan::ServeRequest& request) {
            return check_valid(request).map([&request] { return request; });
        });
}

void consent_to_project(const std::string& target, OptionFlags& flags) {
    namespace key = service::option_key;
    const auto values = [&flags](std::string_view name) -> auto& {
        return flags[std::string(name)];
    };
    if (!values(key::php).empty() || !values(key::php_fpm).empty() || !values(key::publish).empty())
        return;
    const std::string& folder = values(key::folder).empty() ? target : values(key::folder).front();
    if (!folder.empty() && is_php_project(folder)) values(key::publish) = {"/"};
}

Result<plan::SetRequest> read_set_request(const std::string& site, const std::string& key,
                                          std::vector<std::string> words) {
    const Result<service::Site> parsed = read_site(site);
    if (!parsed) return tl::unexpected(parsed.error());
    const std::size_t equals = key.find('=');
    const Result<KeySpec> spec = find_site_option(key.substr(0, equals));
    if (!spec) return tl::unexpected(spec.error());
    if (equals != std::string::npos) words.insert(words.begin(), key.substr(equals + 1));
    const std::string name(spec->name);
    if (words.empty() && spec->type.kind == ValueKind::Flag) words = {"true"};
    if (words.empty()) return fail(name + " needs a value; `scrimplb unset` removes an option");
    if (name == plan::file_key::application_port) {
        return plan::parse_targets(fmt::format("{}", fmt::join(words, ",")), local_file_system())
            .map([&parsed](const std::vector<plan::Target>& all) {
                return plan::SetRequest{*parsed, all.front(), {}, {all.begin() + 1, all.end()}};
            });
    }
    if (words.size() > 1 && !spec->type.is_list && spec->type.kind != ValueKind::Object)
        return fail(name + " takes one value. Set each option with a separate command");
    if (name == service::option_key::folder || name == service::option_key::application_socket) {
        return read_target_of(name, words.front()).map([&parsed](const plan::Target& target) {
            return plan::SetRequest{*parsed, target};
        });
    }
    const Result<Json> value = read_value(*spec, words, parsed->domains.front());
    if (!value) return fail(name + ": " + value.error().message);
    return plan::SetRequest{*parsed, std::nullopt, {{name, *value}}};
}

Result<plan::SetRequest> read_edit_request(const std::string& site, const std::string& key,
                                           const TypedEdit& typed) {
    const Result<service::Site> parsed = read_site(site);
    if (!parsed) return tl::unexpected(parsed.error());
    const Result<KeySpec> spec = find_site_option(key);
    if (!spec) return tl::unexpected(spec.error());
    const std::string name(spec->name);
    if (name == plan::file_key::path_options)
        return fail("to change the options of one path, run `scrimplb set SITE/PATH KEY VALUE`");
    if (!spec->type.is_list && !plan::is_header_key(name))
        return fail(name + " is not a list. Give its new value without --add or --remove");
    const Result<Json> added = read_list_entries(*spec, typed.added, parsed->domains.front());
    if (!added) return tl::unexpected(added.error());
    const bool is_by_name = name == service::option_key::basic_auth ||
                            name == service::option_key::share ||
                            name == service::option_key::redirects || plan::is_header_key(name);
    std::vector<std::string> names = typed.removed;
    for (std::string& each : names) {
        if (name == service::option_key::share) each = read_link_name(each).value_or(each);
    }
    const Result<Json> removed = is_by_name ? Json(names) : read_list_entries(*spec, names, "");
    if (!removed) return tl::unexpected(removed.error());
    return plan::SetRequest{
        .site = *parsed, .options = {{name, true}}, .edit = plan::ListEdit{*added, *removed}};
}

Result<plan::SetRequest> read_unset_request(const std::string& site,
                                            const std::vector<std::string>& keys) {
    const Result<service::Site> parsed = read_site(site);
    if (!parsed) return tl::unexpected(parsed.error());
    plan::SetRequest request{*parsed};
    for (const std::string& key : keys) {
        const Result<KeySpec> spec = find_site_option(key);
        if (!spec) return tl::unexpected(spec.error());
        request.options.emplace(spec->name, nullptr);
    }
    return request;
}

}  // namespace scrimp::app
