#include "service/sites/changed_applications.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/metadata.h"
#include "service/application/page_path.h"
#include "service/application/single_option.h"
#include "service/table/places.h"
#include "service/table/route_index.h"

namespace scrimp::service {
namespace {

/// The changes in force on each domain and port.
using HostChanges = std::map<SiteKey, std::vector<const OptionInForce*>>;

/// One path of one target on one domain.
struct TargetPath {
    /// The announcement of this path or of the one around it.
    const Application* source = nullptr;
    bool is_announced = false;
    bool is_dropped = false;
    std::map<std::string_view, const OptionInForce*> changes{};
    Options options{};  ///< The result, with only this path in `paths`.
};
/// A path sorts before the paths within it.
using TargetPaths = std::map<std::string, TargetPath, std::less<>>;

/// Identifies the announcements that with_paths_apart() makes from one application.
Application target_identity(const Application& application, const Domain& domain) {
    const Options& options = *application.options;
    Application target = place_with(application, {.application_host = options.application_host,
                                                  .folder = options.folder,
                                                  .application_socket = options.application_socket,
                                                  .php = options.php,
                                                  .php_fpm = options.php_fpm});
    target.domains = {domain};
    return with_paths(std::move(target), {});
}

/// A change must not alter which files a folder exposes, or leave a site without a target.
bool suits_target(const OptionChange& change, const Application& application) {
    const Options& own = *application.options;
    if (change.key == option_key::strip_prefix) return own.folder.empty() && !own.paths.empty();
    if (change.key != option_key::redirect_to || application.application_port != discard_port)
        return true;
    return change.is_inner || (!own.redirect_to.empty() && !change.is_unset());
}

const TargetPath* enclosing_path(const TargetPaths& paths, std::string_view path) {
    for (const std::string_view around : paths_around(path)) {
        const auto found = paths.find(around);
        if (around != path && found != paths.end()) return &found->second;
    }
    return nullptr;
}

/// In a folder, /about.html inherits from /about unless that would weaken its guards.
const TargetPath& inherited_path(const TargetPaths& paths, const std::string& path,
                                 const TargetPath& around) {
    const TargetPath* parent = &around;
    for (const auto& [other, page] : paths) {
        if (around.options.folder.empty() || other >= path) break;
        if (is_same_page(path, other) && weaker_rules(page.options, parent->options).empty())
            parent = &page;
    }
    return *parent;
}

void attach_changes(const Application& target, const HostChanges& hosts, TargetPaths& paths) {
    const auto attach = [&paths](std::string_view path, const OptionInForce* found) {
        const bool is_within = found->change.is_inner && paths.contains(found->change.within) &&
                               enclosing_path(paths, path) != nullptr;
        if (is_within || paths.contains(path))
            paths[std::string(path)].changes.emplace(found->change.key, found);
    };
    const Application& outermost = *paths.begin()->second.source;
    for (const OptionInForce* const found : hosts.at(SiteKey::first_of(target)))
        attach(found->change.site().path, found);
    // The other domains and paths of the application would otherwise keep an old password.
    for (const Domain& domain : outermost.domains) {
        for (const OptionInForce* const found : hosts.at(SiteKey::of(target, domain, ""))) {
            if (!has_guard(found->change.value())) continue;
            const std::string path = found->change.site().path;
            attach(path, found);
            if (found->change.is_inner || !is_at(outermost, target.listen_port, domain, path))
                continue;
            for (const std::string& other : paths_of(outermost))
                attach(without_slash(other), found);
        }
    }
}

void change_outer_path(TargetPath& path) {
    for (const auto& [key, found] : path.changes)
        copy_option(key, found->change.applied_to(path.options), path.options);
}

/// An announcement does not say which values a path inherits, so equal values count as inherited.
void change_inner_path(const std::string& name, const TargetPath& parent, TargetPath& path) {
    const Options& announced = *path.source->options;
    const Options& around = *parent.source->options;
    Options own;
    Options result = path.is_announced ? path.options : parent.options;
    for (const std::string_view key : shared_keys()) {
        if (!has_same_option(key, announced, around)) copy_option(key, announced, own);
        if (const auto change = path.changes.find(key); change != path.changes.end())
            copy_option(key, change->second->change.applied_to(own), own);
        copy_option(key, has_same_option(key, own, {}) ? parent.options : own, result);
    }
    // The announcement lacks the site's links if the path's own guard equals the site's.
    const bool has_no_links = around.share && !announced.share && has_allow_or_login(result);
    if (!own.share && (has_allow_or_login(own) || has_no_links)) result.share.reset();
    if (!own.satisfy && has_allow_or_login(own)) {
        const auto is_as_announced = [&](std::string_view key) {
            return has_same_option(key, own, announced);
        };
        const bool keeps_satisfy = path.is_announced &&
                                   !path.changes.contains(option_key::satisfy) &&
                                   std::ranges::all_of(guards_of(own), is_as_announced);
        result.satisfy = keeps_satisfy ? announced.satisfy : std::nullopt;
    }
    add_bans(result, parent.options);
    if (!path.is_announced) {
        result.paths = {name};
        inherit_folder_prefix(result, parent.options);
    }
    // The proxy would strip the inner path, so such a path is either left out or closed.
    const bool is_unsupported =
        result.strip_prefix == true && result.folder.empty() && !path.is_announced;
    if (is_unsupported) refuse_everybody(result);
    // If the path is also a site of its own, this entry keeps the two targets apart.
    const bool is_only_inner = std::ranges::all_of(
        path.changes, [](const auto& each) { return each.second->change.is_inner; });
    path.is_dropped = !path.changes.empty() && is_only_inner &&
                      (is_unsupported ? !has_guard(own) : own == Options{});
    path.options = std::move(result);
}

/// A path's list begins as a copy of the site's, which a machine that was cut off may have made
/// after one of those links had ended.
void drop_ended_links(const TargetPaths& paths, std::string_view name, Options& options) {
    for (const std::string_view around : paths_around(name)) {
        const auto outer = paths.find(around);
        if (!options.share || around == name || outer == paths.end()) continue;
        const auto found = outer->second.changes.find(option_key::share);
        if (found == outer->second.changes.end() || found->second->change.is_unset()) continue;
        const OptionHistory& history = found->second->change.history;
        std::erase_if(*options.share, [&](const ShareLink& each) { return history.revokes(each); });
    }
}

void change_paths(const Application& target, TargetPaths& paths,
                  std::vector<SupersededOption>& superseded) {
    for (auto& [name, path] : paths) {
        const TargetPath* parent = enclosing_path(paths, name);
        if (parent != nullptr && parent->source == path.source) parent = nullptr;
        if (parent != nullptr) {
            parent = &inherited_path(paths, name, *parent);
            if (!path.is_announced) path.source = parent->source;
        }
        const Application& source = *path.source;
        std::erase_if(path.changes, [&](const auto& each) {
            const OptionChange& change = each.second->change;
            // A path that is a site of its own has no entry that could be unset.
            return !suits_target(change, source) ||
                   (parent == nullptr && change.is_inner && change.is_unset());
        });
        parent == nullptr ? change_outer_path(path) : change_inner_path(name, *parent, path);
        drop_ended_links(paths, name, path.options);
        for (const auto& [key, found] : path.changes) {
            const OptionChange& change = found->change;
            const Options own = only_option(key, *source.options);
            // The value may belong to another target, or to the site around the path.
            const bool is_foreign =
                parent != nullptr &&
                (!change.is_inner ||
                 (change.is_unset() && has_same_option(key, own, *parent->source->options)) ||
                 (key == option_key::deny && std::ranges::includes(path.options.deny, own.deny) &&
                  std::ranges::includes(own.deny, change.value().deny)));
            if (is_foreign ||
                (has_same_option(key, own, path.options) && !found->rejects_everybody))
                continue;
            const bool is_stale = change.history.replacer_of(own).has_value();
            superseded.push_back({{SiteKey::of(target, target.domains.front(), name), change.key},
                                  change.origin(),
                                  falls_short(key, path.options, *source.options, is_stale),
                                  source.options});
        }
    }
}

/// Joins the domains, and then the announced paths, that still have the same options.
void add_rejoined(const std::map<Application, TargetPaths>& targets,
                  std::vector<Application>& applications) {
    std::map<std::tuple<const Application*, bool, Options>, std::vector<Domain>> by_path;
    for (const auto& [target, paths] : targets) {
        for (const auto& [name, path] : paths) {
            if (path.is_dropped) continue;
            by_path[{path.source, path.is_announced, path.options}].push_back(target.domains[0]);
        }
    }
    std::map<std::pair<const Application*, Application>, std::vector<std::string>> joined;
    for (const auto& [key, domains] : by_path) {
        const auto& [source, is_announced, options] = key;
        Application part = *source;
        part.domains = domains;
        part.options = SharedOptions(options);
        if (is_announced) part = with_paths(std::move(part), {});
        std::ranges::copy(options.paths, std::back_inserter(joined[{source, std::move(part)}]));
    }
    for (const auto& [key, paths] : joined) applications.push_back(with_paths(key.second, paths));
}

/// An outdated balancer would open a site whose guard it ignores.
bool has_unreadable_guard(const Options& options) {
    constexpr std::uint64_t level_of_version_0_5 = 8;
    return guard_level(options) > level_of_version_0_5;
}

/// Marks the applications from which version 0.5.0 would serve `site`.
void mark_nearest(std::vector<Application>& announced, const Application& site) {
    const auto length_of = [&site](const Application& each) {
        const bool has_host = port_key(each) == port_key(site) &&
                              std::ranges::count(each.domains, site.domains.front()) > 0;
        return has_host ? serving_path_length(each, site) : std::nullopt;
    };
    const auto longest = length_of(*std::ranges::max_element(announced, {}, length_of));
    for (Application& each : announced) {
        if (!longest || length_of(each) != longest || has_unreadable_guard(*each.options)) continue;
        each.options = each.options.edited([](Options& it) { it.has_newer_guard = true; });
    }
}

}  // namespace

bool falls_short(std::string_view key, const Options& served, const Options& wanted,
                 bool is_stale) {
    const Options value = only_option(key, served);
    if (!value.basic_auth.empty() && !wanted.basic_auth.empty()) {
        return !std::ranges::includes(wanted.basic_auth, value.basic_auth, {}, &Credential::user,
                                      &Credential::user) ||
               (!is_stale && !std::ranges::includes(value.basic_auth, wanted.basic_auth));
    }
    if (is_stale && (value.forward_auth || !value.client_ca.empty())) return false;
    return std::ranges::count(weaker_rules(served, wanted), key) > 0;
}

std::optional<ChangedApplications> apply_changes(std::span<const Application> announced,
                                                 const SiteMemory& sites) {
    if (sites.changes_hash() == 0) return std::nullopt;
    ChangedApplications result;
    HostChanges hosts;
    std::map<Application, TargetPaths> targets;
    for (const Application& each : announced) {
        bool has_changes = false;
        for (const Domain& domain : each.domains) {
            const auto [host, is_new] = hosts.try_emplace(SiteKey::of(each, domain, ""));
            if (is_new) host->second = sites.in_force(host->first);
            has_changes |= !host->second.empty();
        }
        if (!has_changes) {
            result.applications.push_back(each);
            continue;
        }
        for (const Domain& domain : each.domains) {
            TargetPaths& paths = targets[target_identity(each, domain)];
            for (const std::string& name : paths_of(each)) {
                TargetPath path{.source = &each, .is_announced = true, .options = *each.options};
                if (!path.options.paths.empty()) path.options.paths = {name};
                paths.emplace(without_slash(name), std::move(path));
            }
        }
    }
    if (targets.empty()) return std::nullopt;
    for (auto& [target, paths] : targets) {
        attach_changes(target, hosts, paths);
        change_paths(target, paths, result.superseded);
    }
    add_rejoined(targets, result.applications);
    sort_and_deduplicate(result.applications);
    sort_and_deduplicate(result.superseded);
    return result;
}

void mark_newer_guards(std::vector<Application>& announced, const SiteMemory& sites) {
    const auto sets_newer = [&](const OptionInForce* each) {
        return has_unreadable_guard(each->change.value());
    };
    if (std::ranges::none_of(sites.in_force(), sets_newer)) return;
    for (const Application& changed : effective_applications(announced, sites)) {
        if (!has_unreadable_guard(*changed.options)) continue;
        for (const Application& site : split_by_site(changed)) mark_nearest(announced, site);
    }
}

std::vector<Application> effective_applications(std::vector<Application> configured,
                                                const SiteMemory& sites) {
    std::vector<Application> announced = with_paths_apart(std::move(configured));
    auto changed = apply_changes(announced, sites);
    return changed ? std::move(changed->applications) : std::move(announced);
}

const RouteMatcher* receiver_of_change(const RouteIndex& index, const OptionChange& change) {
    const SiteKey site = change.site();
    for (const std::string_view path : paths_around(site.path)) {
        const RouteMatcher* const found = index.find({site.port, site.domain, std::string(path)});
        if (found != nullptr || change.owner() == site) return found;
    }
    return nullptr;
}

}  // namespace scrimp::service
