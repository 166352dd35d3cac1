#include "plan/sites/set.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/sorted.h"
#include "plan/sites/entry_drafts.h"
#include "plan/sites/own_paths.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/shared_options.h"
#include "plan/sites/upstream_host.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

bool restricts_access(std::string_view key) {
    bool found = key == service::option_key::rate_limit;
    service::for_each_guard([&](const auto& row) { found = found || row.key == key; });
    return found;
}

class SetPlanner {
  public:
    SetPlanner(SetRequest request, const MachineFacts& facts, Selection selection)
        : request_(std::move(request)), facts_(facts), selection_(std::move(selection)) {
        // `cache-lifetime` alone would keep the cache on.
        const auto cache = request_.options.find(std::string(service::option_key::cache));
        drops_lifetime_ =
            cache != request_.options.end() && cache->second.is_null() &&
            request_.options.emplace(service::option_key::cache_lifetime, nullptr).second;
    }

    Result<SetPlan> plan() && {
        const Result<void> prepared =
            choose_transport().and_then([this] { return check_per_path(); }).and_then([this] {
                return resolve_edit();
            });
        if (!prepared) return tl::unexpected(prepared.error());
        for (const LocalApplication* const instance : selection_.instances) {
            if (const Result<void> changed = change(*instance); !changed)
                return tl::unexpected(changed.error());
        }
        if (const Result<void> replaced = replace_instances(); !replaced)
            return tl::unexpected(replaced.error());
        name_sites(selection_, named_keys(request_.options));
        if (request_.edit && request_.options.contains(service::option_key::deny) &&
            !request_.edit->removed.empty())
            name_sites(selection_, {std::string(service::option_key::deny)});
        // New credentials replace the old ones on every domain, which is no loss of protection.
        for (const auto key : {service::option_key::basic_auth, service::option_key::client_ca,
                               service::option_key::share}) {
            if (value_of(request_.options, key).is_null()) continue;
            plan_.named.push_back(
                {{.path = selection_.is_inner ? selection_.path : ""}, {std::string(key)}});
        }
        if (request_.target) note_remaining_twins();
        if (!request_.site.listen_port()) {
            for (const Selection& twin : select_twins(selection_, facts_.applications)) {
                if (const Result<void> guarded = guard_twin(twin); !guarded)
                    return tl::unexpected(guarded.error());
            }
        }
        for (const LocalApplication* const each : drafts_.changed())
            drafts_.drop_borrowed_values(*each, divided_keys_);
        for (FileEdit& edit : plan_.edits) {
            if (edit.action == FileEdit::Action::Update &&
                facts_.files.at(edit.path).contents == edit.contents)
                edit.action = FileEdit::Action::Keep;
        }
        note_other_sites();
        sort_and_deduplicate(plan_.notes);
        plan_.selection = std::move(selection_);
        return std::move(plan_);
    }

  private:
    /// A port can have a TCP and a UDP application. They may share options, but not their target.
    Result<void> choose_transport() {
        std::vector<const LocalApplication*>& instances = selection_.instances;
        const auto is_udp = [](const LocalApplication* each) {
            return each->application.protocol == service::Protocol::Udp;
        };
        const bool identifies = request_.target || request_.options.contains(file_key::name) ||
                                request_.options.contains(file_key::protocol);
        if (!identifies || std::ranges::all_of(instances, is_udp) ||
            std::ranges::none_of(instances, is_udp))
            return {};
        const auto* const port =
            request_.target ? std::get_if<PortTarget>(&*request_.target) : nullptr;
        if (port == nullptr || !port->protocol) {
            return fail(fmt::format(
                "{0}:{1} is served by TCP and by UDP. Name tcp://{0}:{1} or udp://{0}:{1}",
                selection_.domain, instances.front()->application.listen_port));
        }
        std::erase_if(instances, [&](const LocalApplication* each) {
            return is_udp(each) != (port->protocol == service::Protocol::Udp);
        });
        return {};
    }

    /// An option of the whole application would also change the paths that were not typed.
    [[nodiscard]] Result<void> check_per_path() const {
        const service::Application& application = selection_.instances.front()->application;
        if (!selection_.is_inner || !is_one_of_paths(application, selection_.path)) return {};
        for (const auto& [key, value] : request_.options) {
            const service::Applies* const applies = service::where_applies(key);
            if (applies != nullptr && applies->scope == service::OptionScope::Path) continue;
            return fail(fmt::format(
                "{0} applies to all paths of the application '{1}', which also serves {2}. To "
                "change it for all of them, name the application: scrimplb {3} {1} {0}{4}",
                key, application.name.text(),
                shortened_list(paths_without(application, selection_.path)),
                value.is_null() ? "unset" : "set", value.is_null() ? "" : " VALUE"));
        }
        return {};
    }

    /// Replaces the typed entries with the whole list that results from them.
    Result<void> resolve_edit() {
        if (!request_.edit) return {};
        const LocalApplication& local = *selection_.instances.front();
        if (const Result<ApplicationEntry*> entry = drafts_.entry_of(local); !entry)
            return tl::unexpected(entry.error());
        auto& [key, value] = *request_.options.begin();
        const std::string path = selection_.is_inner ? selection_.path : "";
        const Result<ApplicationEntry> current = drafts_.lists_in_force(local);
        if (!current) return tl::unexpected(current.error());
        const Result<Json> edited = edited_option(*current, drafts_.site_at(local, ""), path, key,
                                                  *request_.edit, plan_.notes);
        if (!edited) return tl::unexpected(edited.error());
        value = *edited;
        edited_from_ = effective_value(*current, path, key);
        // A path must not get a copy of an unchanged list, which would no longer follow the site's.
        changes_path_ = path.empty() || !own_value(*current, path, key).is_null() ||
                        (!value.is_null() && value != effective_value(*current, path, key));
        return {};
    }

    /// A client that an edit locks out also loses the paths that have a list of their own. With
    /// `is_twin`, that includes the list at `where` itself.
    Result<void> revoke_within(const LocalApplication& local, const Selection& where,
                               bool is_twin) {
        if (!request_.edit) return {};
        const std::string& key = request_.options.begin()->first;
        const Result<ApplicationEntry> current = drafts_.lists_in_force(local);
        if (!current) return tl::unexpected(current.error());
        const std::string outer = where.is_inner ? where.path : "";
        std::map<std::string, Json> lists;
        if (is_twin) lists.emplace(outer, effective_value(*current, outer, key));
        for (const PathEntry& each : current->paths) {
            // A path inherits new bans.
            if (key != service::option_key::deny && each.path != outer &&
                service::is_path_within(each.path, outer) && each.values.contains(key))
                lists.emplace(each.path, value_of(each.values, key));
        }
        for (const auto& [path, list] : lists) {
            const std::string site = drafts_.site_at(local, path);
            const ListEdit revoking = key == service::option_key::share
                                          ? inherited_link_edit(list, edited_from_, *request_.edit)
                                          : revoking_part(key, list, *request_.edit);
            const Result<Json> edited = edited_list(site, key, list, revoking);
            if (!edited) return tl::unexpected(edited.error());
            if (*edited == list) continue;
            const Selection inner{{&local}, where.domain, path, !path.empty()};
            if (Result<void> set = guard_instance(local, inner, key, *edited); !set) return set;
            std::erase(plan_.notes, fmt::format("{} keeps its own {}", site, key));
            plan_.notes.push_back(fmt::format("{} has its own {}, which changes too", site, key));
            name_sites(where, {key});
        }
        return {};
    }

    Result<void> change(const LocalApplication& local) {
        const Result<ApplicationEntry*> entry = drafts_.entry_of(local);
        if (!entry) return tl::unexpected(entry.error());
        if (request_.target && selection_.is_inner) {
            return fail(fmt::format(
                "{0}{1} is part of the application '{2}'. To serve it from another target, run "
                "`scrimplb serve {0}{1} {3}`",
                selection_.domain, selection_.path, local.application.name.text(),
                target_text(*request_.target)));
        }
        // The default name follows the first domain, and must not change with it.
        if (request_.options.contains(file_key::domains) && !selection_.is_inner)
            (*entry)->values.emplace(file_key::name, local.application.name.text());
        if (request_.target) move_to_target(**entry, local.application, *request_.target);
        for (const auto& [key, value] : request_.options) {
            if (!changes_path_) continue;
            if (drops_lifetime_ && key == service::option_key::cache_lifetime) {
                if (Result<void> dropped = drop_lifetime(local, **entry); !dropped) return dropped;
                continue;
            }
            if (value.is_null() && selection_.is_inner) divide_value(local, **entry, key);
            if (Result<void> set = set_at(local, **entry, selection_, key, value); !set) return set;
            if (request_.edit && key == service::option_key::paths)
                fit_to_paths(**entry, value.get<std::vector<std::string>>());
        }
        return revoke_within(local, selection_, false);
    }

    /// Completes `unset cache`. A path that has its own `cache`, or that inherits a cache, keeps
    /// its lifetime.
    Result<void> drop_lifetime(const LocalApplication& local, ApplicationEntry& entry) {
        const std::string key(service::option_key::cache_lifetime);
        const std::string path = selection_.is_inner ? selection_.path : "";
        const auto cache_at = [&entry](const std::string& where) -> const Json& {
            return effective_value(entry, where, service::option_key::cache);
        };
        if (selection_.is_inner) {
            divide_value(local, entry, key);
            const bool inherits =
                !effective_value(entry, path.substr(0, path.rfind('/')), key).is_null();
            if (cache_at(path).is_null() ? inherits : cache_at(path) != false) {
                plan_.notes.push_back(fmt::format(
                    "{0} inherits the cache of its parent site. To turn it off, run `scrimplb set "
                    "{0} cache false`",
                    drafts_.site_at(local, path)));
                return {};
            }
            if (inherits) return {};
        }
        const ApplicationEntry before = entry;
        for (const PathEntry& each : before.paths) {
            if (each.path == path || !service::is_path_within(each.path, path) ||
                !each.values.contains(key) || !cache_at(each.path).is_null())
                continue;
            plan_.assignments.push_back({&local, each.path, key});
            entry.set(each.path, key, nullptr);
        }
        Result<void> unset = set_at(local, entry, selection_, key, nullptr);
        if (entry != before)
            plan_.notes.emplace_back("cache-lifetime is unset too, because it turns the cache on");
        return unset;
    }

    /// One of several paths can only lose the application's value if the others have their own.
    void divide_value(const LocalApplication& local, ApplicationEntry& entry,
                      const std::string& key) {
        for (const std::string& path :
             move_to_other_paths(entry, local.application, selection_.path, key)) {
            plan_.assignments.push_back({&local, path, key});
            divided_keys_.insert(key);
        }
    }

    Result<void> set_at(const LocalApplication& local, ApplicationEntry& entry,
                        const Selection& where, const std::string& key, const Json& value) {
        const std::string site =
            service::site_text(where.instances.front()->application, where.domain, "");
        std::vector<std::string> paths{where.is_inner ? where.path : ""};
        // The application's paths within the typed one are sites of their own, and do not inherit.
        for (const std::string& each : local.application.options->paths) {
            const std::string own(service::without_slash(each));
            if (where.is_inner && own != where.path && service::is_path_within(own, where.path) &&
                own_value(entry, own, key) == own_value(entry, where.path, key))
                paths.push_back(own);
        }
        for (const std::string& path : paths) {
            plan_.assignments.push_back({&local, path, key});
            if (Result<void> set = set_option(entry, site, path, key, value, plan_.notes); !set)
                return set;
        }
        return {};
    }

    /// Leaves one entry for each target. A bare port moves the instances on several devices alike.
    Result<void> replace_instances() {
        if (!request_.target) return {};
        const LocalApplication& first = *selection_.instances.front();
        if (first.source != LocalApplication::Source::OwnFile || plan_.edits.size() > 1) {
            if (request_.more_targets.empty()) return {};
            return fail(first.path +
                        " is not this site's own file. Edit it, and list the application once for "
                        "each target");
        }
        std::vector<ApplicationEntry>& entries = plan_.edits.front().contents.entries;
        std::set<Json> hosts;
        std::erase_if(entries, [&hosts](const ApplicationEntry& each) {
            return !hosts.insert(value_of(each.values, service::option_key::application_host))
                        .second;
        });
        for (const Target& each : request_.more_targets) {
            move_to_target(entries.emplace_back(drafts_.entry_in_force(first)), first.application,
                           each);
        }
        return {};
    }

    /// A port without a host stays on the application's device, if it has one.
    void move_to_target(ApplicationEntry& entry, const service::Application& application,
                        Target target) {
        auto* const port = std::get_if<PortTarget>(&target);
        const auto host = parse_ip(application.options->application_host);
        const bool is_on_device =
            !application.options->application_host.empty() && !service::is_local(application) &&
            !(host && std::ranges::count(facts_.network.own_addresses, *host) > 0);
        if (port == nullptr || !port->host.empty() || !is_on_device ||
            !request_.more_targets.empty()) {
            set_value(entry.values, service::option_key::application_host, nullptr);
            if (port != nullptr) {
                const bool is_udp =
                    port->protocol.value_or(application.protocol) == service::Protocol::Udp;
                *port = with_upstream_host(*port, is_udp, facts_.network, plan_.notes);
            }
        }
        entry.set_target(target);
        if (port != nullptr) move_check(entry, application.application_port, port->port);
    }

    /// A health check that names the application's port would otherwise stay with the old version.
    static void move_check(ApplicationEntry& entry, std::uint16_t from, std::uint16_t to) {
        Json check = value_of(entry.values, file_key::health_check);
        if (!check.is_object() || check.contains("address") || value_at(check, "port") != from)
            return;
        check["port"] = to;
        set_value(entry.values, file_key::health_check, check);
    }

    /// A twin receives a guard or rate limit that it lacks, and follows the change of a login that
    /// both share. It keeps any other guard of its own, which may be stricter.
    Result<void> guard_twin(const Selection& twin) {
        for (const auto& [key, value] : request_.options) {
            if (!restricts_access(key) || value.is_null()) continue;
            for (const LocalApplication* const instance : twin.instances) {
                const bool is_editable = instance->source == LocalApplication::Source::Container ||
                                         (facts_.files.contains(instance->path) &&
                                          facts_.files.at(instance->path).contents);
                if (is_editable && !follows(*instance, twin, key)) {
                    if (Result<void> revoked = revoke_within(*instance, twin, true); !revoked)
                        return revoked;
                    continue;
                }
                const std::string site =
                    service::site_text(instance->application, twin.domain, twin.path);
                const Result<void> set = guard_instance(*instance, twin, key, value).and_then([&] {
                    return revoke_within(*instance, twin, false);
                });
                if (!set) {
                    return fail(fmt::format(
                        "{} reaches the same application, and cannot get this guard: {}. To guard "
                        "only the other site, type it with its scheme or port",
                        site, set.error().message));
                }
                plan_.notes.push_back(
                    fmt::format("{} reaches the same application, so it gets {} too", site, key));
                name_sites(twin, {key});
            }
        }
        return {};
    }

    Result<void> guard_instance(const LocalApplication& instance, const Selection& twin,
                                const std::string& key, const Json& value) {
        if (key == service::option_key::client_ca &&
            service::is_plain(instance.application, service::standard_http_port))
            return fail("a client certificate requires TLS");
        return drafts_.entry_of(instance).and_then(
            [&](ApplicationEntry* entry) { return set_at(instance, *entry, twin, key, value); });
    }

    [[nodiscard]] bool follows(const LocalApplication& instance, const Selection& twin,
                               const std::string& key) const {
        namespace option = service::option_key;
        const ApplicationEntry own = drafts_.entry_in_force(instance);
        const ApplicationEntry selected = drafts_.entry_in_force(*selection_.instances[0]);
        const auto own_of = [&](std::string_view name) -> const Json& {
            return effective_value(own, twin.is_inner ? twin.path : "", name);
        };
        const auto is_unset_or_same = [&](std::string_view name) {
            return own_of(name).is_null() ||
                   own_of(name) ==
                       effective_value(selected, selection_.is_inner ? selection_.path : "", name);
        };
        // A link would pass the twin's other guards.
        if (key == option::share) {
            return std::ranges::all_of(
                std::array{option::share, option::allow, option::basic_auth, option::forward_auth},
                is_unset_or_same);
        }
        const bool is_login = key == option::basic_auth || key == option::forward_auth;
        return is_login ? is_unset_or_same(key) : own_of(key).is_null();
    }

    /// A domain also names its sibling with or without "www.". A name stands for all domains.
    [[nodiscard]] bool is_named(const std::string& domain) const {
        return selection_.is_by_name ||
               std::ranges::any_of(request_.site.domains, [&domain](const std::string& typed) {
                   return domain == typed || domain == "www." + typed || typed == "www." + domain;
               });
    }

    void name_sites(const Selection& where, const std::vector<std::string>& keys) {
        const bool names_all_paths = !selection_.is_inner && !request_.site.prefix();
        for (const LocalApplication* const instance : where.instances) {
            const service::Application& application = instance->application;
            for (const service::Domain& domain : application.domains) {
                if (!is_named(domain.text())) continue;
                plan_.named.push_back(
                    {service::SiteKey::of(application, domain, names_all_paths ? "" : where.path),
                     keys});
            }
        }
    }

    void note_remaining_twins() {
        for (const Selection& twin : select_twins(selection_, facts_.applications)) {
            plan_.notes.push_back(fmt::format(
                "{0} keeps the previous target, so guards that you set from now on do not apply to "
                "it. To switch it too, repeat this command for {0}",
                service::site_text(twin.instances.front()->application, twin.domain, twin.path)));
        }
    }

    void note_other_sites() {
        std::set<std::string> others;
        for (const LocalApplication& each : facts_.applications) {
            if (!each.has_domain(selection_.domain) || drafts_.changed().contains(&each)) continue;
            const std::string& path = service::paths_of(each.application).front();
            if (selection_.is_inner &&
                !service::is_path_within(service::without_slash(path), selection_.path))
                continue;
            others.insert(service::site_text(each.application, selection_.domain, path));
        }
        if (others.empty()) return;
        plan_.notes.push_back("other sites of this domain keep their own options: " +
                              shortened_list(others));
    }

    SetRequest request_;  ///< After resolve_edit(), `options` has the edited list.
    const MachineFacts& facts_;
    Selection selection_;
    SetPlan plan_;
    EntryDrafts drafts_{request_, facts_, selection_, plan_};
    std::set<std::string> divided_keys_;  ///< The keys that divide_value() has moved.
    Json edited_from_;                    ///< The list before resolve_edit().
    bool changes_path_ = true;  ///< False if an edit leaves a path with the list that it inherits.
    bool drops_lifetime_ = false;  ///< `cache-lifetime` is unset only because `cache` is.
};

}  // namespace

bool SetRequest::affects_connection() const {
    namespace key = service::option_key;
    const std::initializer_list<std::string_view> keys = {
        file_key::listen_port, file_key::protocol,     file_key::health_check,
        key::application_host, key::verify_backend,    key::proxy_protocol,
        key::tls_passthrough,  key::plain_http,        file_key::application_port,
        key::folder,           key::application_socket};
    return target ||
           std::ranges::any_of(keys, [this](auto each) { return options.contains(each); });
}

Result<SetPlan> plan_set(const SetRequest& request, const MachineFacts& facts) {
    return select_site(request.site, facts.applications).and_then([&](Selection selection) {
        return SetPlanner(request, facts, std::move(selection)).plan();
    });
}

Result<service::OptionCommand> set_command(const SetPlan& plan, const MachineFacts& facts) {
    service::OptionCommand command;
    for (const auto& [instance, path, key] : plan.assignments) {
        const bool is_labelled = plan.labelled.contains(instance);
        const FileEdit& edit = *std::ranges::find(plan.edits, instance->path, &FileEdit::path);
        const auto read = facts.read({{is_labelled ? plan.labelled.at(instance)
                                                   : edit.contents.entries.at(instance->index)}});
        if (!read) return tl::unexpected(read.error());
        const service::Application& before = instance->application;
        const service::Application& after = read->applications.front();
        for (service::FileValue& each : shared_values(before, after, path, key, facts.changes)) {
            if (!is_labelled) {
                command.set.push_back(std::move(each));
                continue;
            }
            command.imposed.push_back(service::change_from_file(after, each.place));
            command.replaced.emplace_back(service::file_value(before, each.place))
                .place.option.site.domain.clear();
        }
    }
    return command;
}

}  // namespace scrimp::plan
