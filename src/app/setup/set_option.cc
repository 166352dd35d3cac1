#include "app/setup/set_option.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/config/path_options.h"
#include "app/config/sections.h"
#include "app/setup/listener.h"
#include "app/setup/site.h"
#include "app/setup/site_change.h"
#include "base/quoting.h"
#include "runtime/host/files.h"
#include "service/application/local.h"
#include "service/routing/places.h"
#include "service/routing/site_key.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr std::string_view port_key = "application-port";

Result<KeySpec> key_named(const std::string& typed) {
    std::string name = lower(trimmed(typed));
    std::ranges::replace(name, '_', '-');
    if (name == "port") name = port_key;
    std::vector<std::string_view> names;
    for (const KeySpec& key : application_keys()) {
        if (key.name == name) return key;
        names.push_back(key.name);
    }
    const std::string suggestion = key_suggestion(name, names);
    return fail(in_quotes(typed) + " is no option of a site" +
                (suggestion.empty() ? "; `scrimplb serve --help` lists them" : suggestion));
}

/// The applications of this machine that get the requests of a typed site.
struct TargetSite {
    std::vector<const LocalApplication*> instances{};
    std::string domain{};
    std::string path{};              ///< Without a final slash.
    bool is_inner = false;           ///< The path is within one of theirs.
    std::set<std::string> others{};  ///< Further sites of the domain on this machine.
};

/// The longest of the application's paths around `path`.
std::optional<std::string_view> own_path_around(const service::Application& application,
                                                const std::string& path) {
    for (const std::string_view around : service::paths_around(path)) {
        if (service::is_at(application, application.listen_port, application.domains.front(),
                           around))
            return around;
    }
    return std::nullopt;
}

bool has_domain(const service::Application& application, const std::string& domain) {
    return std::ranges::count(application.domains, domain, &service::Domain::text) > 0;
}

Result<TargetSite> find_target(const Json& site, const std::vector<LocalApplication>& all) {
    const std::vector<std::string> paths = texts_at(site, "paths", 1);
    TargetSite target{.domain = site["domains"][0]};
    if (!paths.empty()) target.path = service::without_slash(paths.front());
    const auto is_on_domain = [&](const LocalApplication& each) {
        return has_domain(each.application, target.domain);
    };
    auto first = std::ranges::find_if(all, is_on_domain);
    std::uint16_t port = site.value("listen-port", default_listen_port);
    if (first == all.end()) {
        first = std::ranges::find(all, target.domain,
                                  [](const auto& each) { return each.application.name.folded(); });
        if (first == all.end()) {
            return fail("this machine does not serve " + target.domain +
                        ": run this on one that does, or see which sites it has: scrimplb apps");
        }
        target.domain = first->application.domains.front().text();
        if (paths.empty())
            target.path = service::without_slash(service::paths_of(first->application).front());
        port = first->application.listen_port;
    }
    const bool has_one_port = std::ranges::all_of(all, [&](const LocalApplication& each) {
        return !is_on_domain(each) ||
               each.application.listen_port == first->application.listen_port;
    });
    if (has_one_port && !site.contains("listen-port")) port = first->application.listen_port;
    std::map<std::size_t, std::vector<const LocalApplication*>> by_length;
    for (const LocalApplication& each : all) {
        if (!is_on_domain(each)) continue;
        target.others.insert(typed_site(each.application, target.domain));
        const auto around = own_path_around(each.application, target.path);
        if (around && each.application.listen_port == port)
            by_length[around->size()].push_back(&each);
    }
    if (by_length.empty()) {
        return fail("of that domain this machine serves only " + shortened_list(target.others) +
                    ": name one of these");
    }
    target.is_inner = by_length.rbegin()->first < target.path.size();
    target.instances = by_length.rbegin()->second;
    for (const LocalApplication* const each : target.instances)
        target.others.erase(typed_site(each->application, target.domain));
    return target;
}

/// An application has one of them.
constexpr std::array target_keys{port_key, service::option_key::folder,
                                 service::option_key::application_socket};

bool names_target(const Json& keys) {
    return std::ranges::any_of(target_keys, [&keys](auto key) { return keys.contains(key); });
}

/// Unlike a merge patch, it replaces an object as a whole.
void put_keys(Json& object, const Json& keys) {
    for (const auto& [key, value] : keys.items()) {
        value.is_null() ? void(object.erase(key)) : void(object[key] = value);
    }
}

Result<void> put_path_keys(Json& object, const TargetSite& target, const Json& keys) {
    const std::span<const Json> listed = list_at(object, path_options_key);
    std::vector<Json> entries(listed.begin(), listed.end());
    auto entry = std::ranges::find(entries, target.path,
                                   [](const Json& each) { return string_at(each, "path"); });
    if (entry == entries.end()) entry = entries.insert(entry, Json{{"path", target.path}});
    for (const auto& [key, value] : keys.items()) {
        const auto passes_it_on = [&, &key = key](const Json& around) {
            return around.contains(key) &&
                   service::is_path_within(target.path, string_at(around, "path"));
        };
        if (value.is_null() && !entry->contains(key) &&
            (passes_it_on(object) || std::ranges::any_of(entries, passes_it_on))) {
            return fail(
                fmt::format("{}{} has {} from the site around it: unset it there, and set it for "
                            "the paths that need it",
                            target.domain, target.path, key));
        }
    }
    put_keys(*entry, keys);
    if (entry->size() == 1) entries.erase(entry);
    put_keys(object, {{path_options_key, entries.empty() ? Json() : Json(entries)}});
    return {};
}

/// The application's object in a file of any of the three forms.
Json& object_at(Json& contents, std::size_t index) {
    Json& list = contents.contains("applications") ? contents["applications"] : contents;
    return list.is_array() ? list.at(index) : list;
}

Result<SiteChange> plan_file(const std::string& path, const TargetSite& target, const Json& keys,
                             const std::vector<LocalApplication>& all, const Config& config) {
    const Result<ManagedFile> file = ManagedFile::read(path);
    if (!file) return tl::unexpected(file.error());
    Result<Json> contents =
        check_application_file({path, json_text(file->content())})
            .and_then([](const CheckedFile& checked) { return parse_json(checked.canonical); });
    if (!contents) return tl::unexpected(contents.error());
    const Json unchanged = *contents;
    for (const LocalApplication* const each : target.instances) {
        if (each->path != path) continue;
        Json& object = object_at(*contents, each->index);
        if (target.is_inner) {
            if (const auto put = put_path_keys(object, target, keys); !put)
                return tl::unexpected(put.error());
            continue;
        }
        // The default name follows the first domain.
        if (keys.contains("domains")) object.emplace("name", each->application.name.text());
        const bool moves = names_target(keys);
        for (const std::string_view key : target_keys) {
            if (moves) object.erase(key);
        }
        if (moves && service::is_local(each->application))
            object.erase(service::option_key::application_host);
        put_keys(object, keys);
        if (moves) settle_loopback(object, config);
    }
    // A file that says it already keeps its comments.
    return *contents == unchanged ? SiteChange{*file, file->text()}
                                  : plan_change(*file, *contents, all);
}

Result<std::vector<SiteChange>> plan_files(const TargetSite& target, const Json& keys,
                                           const std::vector<LocalApplication>& all,
                                           const Config& config) {
    std::vector<SiteChange> changes;
    for (const LocalApplication* const each : target.instances) {
        if (each->is_of_container) {
            return fail(target.domain + " belongs to a container: change its label scrimplb." +
                        keys.begin().key());
        }
        if (each->path == config.path) {
            return fail(target.domain + " stands in " + each->path +
                        ": change it there, then run `scrimplb reload`");
        }
        if (!changes.empty() && changes.back().file.path() == each->path) continue;
        Result<SiteChange> change = plan_file(each->path, target, keys, all, config);
        if (!change) return tl::unexpected(change.error());
        changes.push_back(*std::move(change));
    }
    return changes;
}

/// Whether the change may keep requests from reaching the application.
bool concerns_connection(const Json& keys) {
    using namespace service::option_key;
    const std::initializer_list<std::string_view> concerned = {
        "listen-port",  "protocol",     "health-check",  application_host,
        verify_backend, proxy_protocol, tls_passthrough, plain_http};
    return names_target(keys) || std::ranges::any_of(concerned, [&keys](std::string_view key) {
               return keys.contains(key);
           });
}

Result<void> check_not_overruled(const TargetSite& target, const service::Application& application,
                                 const Json& keys, const std::vector<admin::SiteReport>& reports) {
    for (const auto& [option, sentence] : find_overruled(reports, target.domain)) {
        const bool is_there = target.is_inner
                                  ? option.path == target.path
                                  : service::is_at(application, application.listen_port,
                                                   application.domains.front(), option.path);
        if (is_there && keys.contains(option.key))
            return fail(sentence + ". This machine keeps the change");
    }
    return {};
}

/// A path without options of its own belongs to its site again, unless another machine guarded it.
Result<void> check_not_closed(const TargetSite& target, const service::Application& application,
                              const std::vector<admin::SiteReport>& reports) {
    const auto is_its_own = [&target](const service::Options& each) {
        return each.paths.front() == target.path;
    };
    if (!target.is_inner || std::ranges::any_of(*application.path_options, is_its_own)) return {};
    for (const admin::SiteReport& report : reports) {
        if (std::ranges::count(report.closed, target.path) == 0) continue;
        return fail(
            fmt::format("{0}{1} answers 503, since another machine has guarded it: unset its "
                        "options there, or run `scrimplb release {0}{1}` on {2}",
                        target.domain, target.path, report.balancer));
    }
    return {};
}

}  // namespace

Result<Json> keys_to_set(const std::string& typed_key, std::vector<std::string> words,
                         const std::string& site) {
    const std::size_t equals = typed_key.find('=');
    const Result<KeySpec> key = key_named(typed_key.substr(0, equals));
    if (!key) return tl::unexpected(key.error());
    if (equals != std::string::npos) words.insert(words.begin(), typed_key.substr(equals + 1));
    const std::string name(key->name);
    if (words.empty() && key->type.kind == ValueKind::Flag) words = {"true"};
    if (words.empty()) return fail(name + " needs a value; `scrimplb unset` removes an option");
    if (words.size() > 1 && !key->type.is_list && key->type.kind != ValueKind::Object) {
        return fail(name + " takes one value: set each option by a command of its own");
    }
    return std::ranges::count(target_keys, name) > 0 ? port_keys(words.front())
                                                     : option_keys({{name, words}}, site);
}

Result<Json> keys_to_unset(const std::vector<std::string>& words) {
    Json keys;
    for (const std::string& word : words) {
        const Result<KeySpec> key = key_named(word);
        if (!key) return tl::unexpected(key.error());
        keys[key->name] = nullptr;
    }
    return keys;
}

Result<int> set_options(const Json& site, const Json& keys, const LocalNode& node,
                        const CommandOptions& command) {
    const auto lock = node.lock_files(command);
    const auto all = local_applications(node.config, !command.print_only);
    if (!all) return tl::unexpected(all.error());
    const Result<TargetSite> target = find_target(site, *all);
    if (!target) return tl::unexpected(target.error());
    const service::Application& before = target->instances.front()->application;
    for (const Json& domain : list_at(site, "domains").subspan(1)) {
        if (!has_domain(before, domain))
            return fail("these domains are different sites: change each by itself");
    }
    const auto changes = plan_files(*target, keys, *all, node.config);
    if (!changes) return tl::unexpected(changes.error());
    const service::Application& after =
        changes->front().after.empty() ? before : changes->front().after.front();
    std::vector<std::string> sites;
    for (const service::SiteKey& each : service::SiteKey::all_of(after))
        sites.push_back(each.text());
    command.report("application", after.name.text() + ", at " + shortened_list(sites));
    Result<int> status = apply_changes(*changes, target->domain, node, command, [&] {
        if (concerns_connection(keys))
            return await_site(after, target->domain, node.client, command);
        return await_served(node.client, command, service::scope_of(after.name.text())).map([] {
            return 0;
        });
    });
    if (!status || command.print_only) return status;
    const auto reports = ask_balancers(node.client, target->domain, after.listen_port);
    if (!reports) return tl::unexpected(reports.error());
    if (const auto open = check_not_closed(*target, after, *reports); !open)
        return tl::unexpected(open.error());
    return check_not_overruled(*target, after, keys, *reports).map([&] {
        for (const SiteChange& change : *changes) {
            const std::vector<std::string> dropped = dropped_guards(change.before, change.after);
            if (!dropped.empty()) command.report("dropped", shortened_list(dropped));
        }
        if (!target->is_inner && !target->others.empty()) {
            command.report("note", "other sites of this domain keep their own options: " +
                                       shortened_list(target->others));
        }
        return *status;
    });
}

}  // namespace scrimp::app
