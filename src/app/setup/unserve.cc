#include "app/setup/serve.h"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "app/setup/login_check.h"
#include "app/setup/managed_file.h"
#include "app/setup/site.h"
#include "app/setup/site_change.h"
#include "runtime/host/files.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

bool is_meant(const service::Application& application, const Json& site) {
    const std::vector<std::string> domains = texts_at(site, "domains", service::domains_max);
    const std::vector<std::string> paths = texts_at(site, "paths", 1);
    const auto is_typed = [&](const auto& each) {
        return std::ranges::count(domains, each.text());
    };
    return std::ranges::any_of(application.domains, is_typed) &&
           site.value("listen-port", application.listen_port) == application.listen_port &&
           (paths.empty() || share_paths(paths, application.options->paths));
}

/// A path within a site would go on answering.
Result<void> check_not_within(const std::vector<LocalApplication>& all, const Json& site) {
    const std::vector<std::string> paths = texts_at(site, "paths", 1);
    Json host = site;
    host.erase("paths");
    const auto is_it = [&paths](const service::Options& each) {
        return share_paths(paths, each.paths);
    };
    for (const LocalApplication& local : all) {
        const service::Application& each = local.application;
        if (paths.empty() || !is_meant(each, host)) continue;
        if (!each.options->paths.empty() && std::ranges::none_of(*each.path_options, is_it))
            continue;
        return fail(
            fmt::format("{0}{1} is a part of the application '{2}': unserve the whole site, "
                        "or close the path: scrimplb set {0}{1} deny 0.0.0.0/0 ::/0",
                        site["domains"][0].get<std::string>(), paths.front(), each.name.text()));
    }
    return {};
}

/// A file goes as a whole, so it must be about the site: its first domain is the typed one.
Result<ManagedFile> file_to_remove(const LocalApplication& local, const Json& site) {
    const std::string domain = site["domains"][0];
    const std::string held = domain + " belongs to the application '" +
                             local.application.name.text() + "' in " + local.path;
    if (!local.has_file) {
        return fail(held + ", which has more: remove it there, then run `scrimplb reload`");
    }
    Result<ManagedFile> file = ManagedFile::read(local.path);
    if (!file || local.application.domains.size() <= site["domains"].size()) return file;
    const std::vector<std::string> first = texts_at(file->content(), "domains", 1);
    if (!first.empty() && spell_domain(first.front()) == domain) return file;
    return fail(held + ", which has other domains too: list those in `scrimplb set " + domain +
                " domains`, or name its first domain to remove all");
}

/// Containers that are removed keep their sites for a time. Ends those of `name`.
Result<void> forget_containers(const std::string& path, const std::string& name,
                               const CommandOptions& command) {
    ContainerFile file = read_container_file(path);
    for (ContainerEntry& entry : file.containers) {
        const auto is_named = [&name](const Json& keys) { return string_at(keys, "name") == name; };
        if (std::erase_if(entry.applications.get_ref<Json::array_t&>(), is_named) > 0 &&
            entry.removed_at == 0) {
            return fail("the labels of the container " + entry.name +
                        " ask for this site: remove the container, then run this again");
        }
    }
    std::erase_if(file.containers, [](const ContainerEntry& entry) {
        return entry.removed_at != 0 && entry.applications.empty();
    });
    command.report(command.print_only ? "would forget" : "forgot",
                   name + " of a removed container");
    return command.print_only ? Result<void>() : write_container_file(path, file);
}

/// The site around a path, or a wildcard, takes its requests from now on.
void warn_of_open_paths(const std::vector<LocalApplication>& all, const Json& site) {
    std::vector<service::Application> before;
    std::ranges::transform(all, std::back_inserter(before), &LocalApplication::application);
    std::vector<service::Application> after = before;
    std::erase_if(after, [&site](const auto& each) { return is_meant(each, site); });
    const std::vector<std::string> dropped = dropped_guards(before, after);
    if (dropped.empty()) return;
    CommandOptions::warn("another site of this machine takes those requests, without " +
                         shortened_list(dropped));
}

}  // namespace

Result<void> unserve(const Json& site, const LocalNode& node, const CommandOptions& command) {
    const auto lock = node.lock_files(command);
    const auto all = local_applications(node.config, !command.print_only);
    if (!all) return tl::unexpected(all.error());
    std::vector<ManagedFile> files;
    std::set<std::string> names;
    for (const LocalApplication& each : *all) {
        if (!is_meant(each.application, site) || each.is_of_container) continue;
        const Result<ManagedFile> file = file_to_remove(each, site);
        if (!file) return tl::unexpected(file.error());
        files.push_back(*file);
        names.insert(each.application.name.text());
        if (command.print_only) command.report("would remove", each.path);
    }
    bool has_forgotten = false;
    for (const LocalApplication& each : *all) {
        if (!is_meant(each.application, site) || !each.is_of_container) continue;
        const Result<void> forgotten =
            forget_containers(each.path, each.application.name.text(), command);
        if (!forgotten) return forgotten;
        has_forgotten = true;
    }
    std::string typed = site["domains"][0];
    for (const std::string& path : texts_at(site, "paths", 1)) typed += path;
    const bool changes = has_forgotten || !files.empty();
    if (!changes) {
        if (Result<void> apart = check_not_within(*all, site); !apart) return apart;
        command.report("unchanged", "this machine does not serve " + typed);
    }
    if (command.print_only) return {};
    // A drain takes out every application of a name, so one that stays is not drained.
    for (const LocalApplication& each : *all) {
        if (!is_meant(each.application, site)) names.erase(each.application.name.text());
    }
    const bool runs = node.client.get("/healthz").has_value();
    const LoginServiceWatch services(node.client, site["domains"][0], names);
    for (const std::string& name : runs ? names : std::set<std::string>()) {
        const auto drained = node.client.act(
            "/v1/drain",
            {{"application", name}, {"wait", true}, {"timeout", timeout_text(command)}});
        command.report(drained ? "drained" : "not drained",
                       drained ? name : drained.error().message);
    }
    for (const ManagedFile& file : files) {
        if (Result<void> removed = file.remove(command); !removed) return removed;
    }
    if (!runs) {
        return fail("the node does not run, so balancers may still route " + typed +
                    " here: systemctl start scrimplb");
    }
    // Also without a change: an earlier command may have removed the file and then failed.
    Result<void> served = await_served(node.client, command, service::scope_of_removal);
    if (served && changes) command.report("done", "this machine no longer serves " + typed);
    warn_of_open_paths(*all, site);
    if (const std::string loss = services.loss(); !loss.empty())
        CommandOptions::warn(loss + ", and answers 503 until that is served again");
    return served;
}

}  // namespace scrimp::app
