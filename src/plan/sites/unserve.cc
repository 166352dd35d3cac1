#include "plan/sites/unserve.h"

#include <algorithm>

#include <fmt/format.h>

#include "plan/sites/own_paths.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

bool is_on_host(const LocalApplication& local, const service::Site& site) {
    const auto has_it = [&local](const std::string& domain) { return local.has_domain(domain); };
    return site.matches_listener(local.application) && std::ranges::any_of(site.domains, has_it);
}

bool is_removed_by(const LocalApplication& local, const service::Site& site) {
    const auto prefix = site.prefix();
    return is_on_host(local, site) &&
           (!prefix || share_paths({&*prefix, 1}, local.application.options->paths));
}

/// A file is removed or changed as a whole, so it must not define more than the command names.
Result<void> check_removable(const LocalApplication& local, const service::Site& site,
                             const MachineFacts& facts) {
    const std::string& domain = site.domains.front();
    if (local.source == LocalApplication::Source::Container) {
        if (local.container.empty()) return {};
        return fail("the labels of the container " + local.container +
                    " ask for this site. Remove the container, then run this command again");
    }
    const std::string owned = fmt::format("{} belongs to the application '{}' in {}", domain,
                                          local.application.name.text(), local.path);
    if (local.source != LocalApplication::Source::OwnFile) {
        return fail(owned +
                    ", which also contains other configuration. Remove the application from that "
                    "file, then run "
                    "`scrimplb reload`");
    }
    const auto is_typed = [&site](const service::Domain& each) {
        return std::ranges::count(site.domains, each.text()) > 0;
    };
    if (std::ranges::all_of(local.application.domains, is_typed)) return {};
    const Result<ApplicationFile>& file = facts.files.at(local.path).contents;
    if (file && value_of(file->entries.front().values, file_key::domains).front() == domain)
        return {};
    return fail(
        fmt::format("{}, which has other domains too. List the domains to keep in `scrimplb set {} "
                    "domains`, or name its "
                    "first domain to remove all of them",
                    owned, domain));
}

/// The application keeps its other paths.
Result<void> remove_path(const LocalApplication& local, const service::Site& site,
                         const MachineFacts& facts, UnservePlan& plan) {
    if (local.source == LocalApplication::Source::Container) {
        return fail(fmt::format(
            "{} is one of several paths of a removed container. To forget all of them, omit the "
            "path",
            site.text()));
    }
    const Result<ApplicationFile>& file = facts.files.at(local.path).contents;
    if (!file) return tl::unexpected(file.error());
    if (local.index > 0) return {};
    plan.edits.push_back(
        {FileEdit::Action::Update, local.path, without_path(*file, local.application, site.path)});
    plan.notes.push_back(fmt::format("the application '{}' keeps {}", local.application.name.text(),
                                     shortened_list(paths_without(local.application, site.path))));
    return {};
}

/// Removing nothing must not count as success if an application here goes on serving the site.
Result<void> check_not_covered(const service::Site& site,
                               const std::vector<LocalApplication>& all) {
    const std::string& domain = site.domains.front();
    const std::string_view path = service::without_slash(site.path);
    const auto covers_path = [path](const std::string& each) {
        return service::is_path_within(path, service::without_slash(each));
    };
    for (const LocalApplication& local : all) {
        const service::Application& application = local.application;
        if (!site.matches_listener(application) ||
            std::ranges::none_of(service::paths_of(application), covers_path))
            continue;
        if (is_on_host(local, site)) {
            return fail(fmt::format(
                "{0} is a part of the application '{1}'. Unserve the whole site, or close the "
                "path: scrimplb set {0} deny 0.0.0.0/0 ::/0",
                site.text(), application.name.text()));
        }
    }
    const auto has_it = [&domain](const LocalApplication& each) { return each.has_domain(domain); };
    for (const LocalApplication& local : all) {
        const service::Application& named = local.application;
        if (named.name.folded() != domain || std::ranges::any_of(all, has_it)) continue;
        return fail(fmt::format(
            "{} is the name of an application. Name its site instead: scrimplb unserve {}", domain,
            service::site_text(named, named.domains.front().text(),
                               service::paths_of(named).front())));
    }
    for (const std::string& wildcard : service::wildcards_around(domain)) {
        for (const LocalApplication& local : all) {
            if (!local.has_domain(wildcard) || !site.matches_listener(local.application)) continue;
            // A wildcard that redirects unknown names does not serve them.
            if (!local.application.options->redirect_to.empty()) continue;
            return fail(fmt::format(
                "{0} is served by the wildcard {1}. Unserve that, or close only this name: "
                "scrimplb serve {0} --redirect-to example.com --deny 0.0.0.0/0 --deny ::/0",
                domain, wildcard));
        }
    }
    return {};
}

}  // namespace

Result<UnservePlan> plan_unserve(const service::Site& site, const MachineFacts& facts) {
    UnservePlan plan;
    for (const LocalApplication& local : facts.applications) {
        if (!is_removed_by(local, site)) continue;
        if (const Result<void> removable = check_removable(local, site, facts); !removable)
            return tl::unexpected(removable.error());
        const bool keeps_paths = site.prefix() && local.application.options->paths.size() > 1;
        if (keeps_paths) {
            if (const Result<void> edited = remove_path(local, site, facts, plan); !edited)
                return tl::unexpected(edited.error());
            continue;
        }
        plan.removed.push_back(&local);
        if (local.source == LocalApplication::Source::Container) continue;
        if (local.index == 0) plan.edits.push_back({FileEdit::Action::Remove, local.path});
        if (local.application.options->folder.empty())
            plan.drained.insert(local.application.name.text());
    }
    if (plan.removed.empty() && plan.edits.empty())
        return check_not_covered(site, facts.applications).map([&plan] { return plan; });
    for (const LocalApplication& local : facts.applications) {
        if (std::ranges::count(plan.removed, &local) == 0)
            plan.drained.erase(local.application.name.text());
    }
    // A path must outlast the site around it, which may have weaker guards.
    std::ranges::stable_sort(plan.edits, {}, [&facts](const FileEdit& edit) {
        const auto local =
            std::ranges::find(facts.applications, edit.path, &LocalApplication::path);
        return service::paths_of(local->application).front().size();
    });
    return plan;
}

}  // namespace scrimp::plan
