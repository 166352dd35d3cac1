#include "app/setup/site_change.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "app/config/fields.h"
#include "app/setup/exposure.h"
#include "app/setup/listener.h"
#include "app/setup/login_check.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/routing/openings.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using service::Application;

/// A mistyped port must not take down a site that is served.
Result<void> await_listener(const Application& application, const CommandOptions& command) {
    const service::Options& options = *application.options;
    const bool is_device = !options.application_host.empty() && !service::is_local(application);
    if (is_device || !service::uses_port(options)) return {};
    const std::uint16_t port = application.application_port;
    const bool udp = application.protocol == service::Protocol::Udp;
    return command.retry([&]() -> Result<void> {
        if (!listening_at(port, udp).empty()) return {};
        return fail("nothing listens on port " + std::to_string(port) +
                    " of this machine, so the site stays as it is: start the application first");
    });
}

service::RoutingTable table_of(const std::vector<Application>& applications) {
    service::RoutingTable table;
    for (Application& each : service::with_paths_apart(applications))
        table.routes.push_back({std::move(each), {}});
    return table;
}

/// Of all that the files have, so that a repeated command fails again.
Result<void> check_logins(std::span<const SiteChange> changes, const std::string& domain,
                          const NodeClient& node) {
    for (const SiteChange& change : changes) {
        Mistakes ignored;
        const ApplicationList list = read_application_file({"", change.text}, ignored);
        for (const Application& each : service::with_paths_apart(list.applications)) {
            if (std::ranges::count(each.domains, domain, &service::Domain::text) == 0) continue;
            if (Result<void> checked = check_login(each, domain, node); !checked) return checked;
        }
    }
    return {};
}

std::set<std::string> changed_names(std::span<const SiteChange> changes) {
    std::set<std::string> names;
    for (const SiteChange& change : changes) {
        for (const auto* const list : {&change.before, &change.after}) {
            for (const Application& each : *list) names.insert(each.name.text());
        }
    }
    return names;
}

Result<void> check_login_services(const LoginServiceWatch& watch, const CommandOptions& command) {
    const std::string loss = watch.loss();
    if (loss.empty()) return {};
    if (command.force) {
        CommandOptions::warn(loss + ", and answers 503 until its forward-auth names another");
        return {};
    }
    return fail(loss +
                " by this change: a login service keeps its name, shares it with no other "
                "machine's application, and has no forward-auth. To rename it, run `serve` with "
                "--name and --force, then set forward-auth of its sites");
}

Result<void> await_new_ports(const SiteChange& change, const CommandOptions& command) {
    for (const Application& each : change.after) {
        const bool is_new = std::ranges::count(change.before, each.application_port,
                                               &Application::application_port) == 0;
        if (!is_new || !change.file.exists()) continue;
        if (Result<void> listens = await_listener(each, command); !listens) return listens;
    }
    return {};
}

Result<void> write_change(const SiteChange& change, gid_t group, const CommandOptions& command) {
    const ManagedFile& file = change.file;
    if (file.has_text(change.text)) {
        command.report("unchanged",
                       file.path() + (file.is_edited() ? ", which was edited by hand" : ""));
        return {};
    }
    // write() keeps a file that was edited.
    const bool needs_copy =
        !file.is_edited() && !dropped_guards(change.before, change.after).empty();
    return await_new_ports(change, command)
        .and_then([&] { return needs_copy ? file.keep_copy(command) : Result<void>(); })
        .and_then([&] { return file.write(change.text, group, command); });
}

/// The node has other rights than this process, so it may be unable to read a file that an option
/// names. It then goes on with the earlier version.
Result<void> check_taken(std::span<const SiteChange> changes, const NodeClient& node) {
    const Result<std::string> reloaded = node.act("/v1/reload", {{"wait", false}});
    if (reloaded) return {};
    for (const SiteChange& change : changes) {
        for (const Application& each : change.after) {
            const auto site = node.view<admin::SiteView>(
                "/v1/site?domain=" + runtime::percent_encoded(each.domains.front().text()));
            const std::string digest = service::digest_of_application(each).text();
            if (!site || std::ranges::count(site->configured, digest) == 0)
                return tl::unexpected(reloaded.error());
        }
    }
    return {};  // The mistake is in another file.
}

/// Whether the earlier file would admit clients that the operator has just shut out. Taking a
/// guard back would also end the rule of that key that balancers keep for another backend.
bool adds_guards(const SiteChange& change) {
    if (!dropped_guards(change.after, change.before).empty()) return true;
    const service::RoutingTable before = table_of(change.before);
    const service::RoutingTable after = table_of(change.after);
    return service::weaker_guards(before, after).found.empty() &&
           !service::weaker_guards(after, before).found.empty();
}

/// `is_wrong`: the change would never work as it is.
void undo(std::span<const SiteChange> changes, bool is_wrong, const std::string& domain,
          gid_t group, const NodeClient& node, const CommandOptions& command) {
    bool is_undone = false;
    for (const SiteChange& change : changes) {
        const ManagedFile& file = change.file;
        if (file.has_text(change.text)) continue;
        if (!is_wrong && !file.exists()) {
            command.report("kept",
                           fmt::format("{}, so the site starts once that is corrected; "
                                       "`scrimplb unserve {}` removes it",
                                       file.path(), typed_site(change.after.front(), domain)));
        } else if (!is_wrong && adds_guards(change)) {
            command.report("kept", file.path() + ", since the earlier file admits more clients");
        } else {
            const Result<void> undone = file.restore(change.text, group, command);
            undone ? void(is_undone = true) : CommandOptions::warn(undone.error().message);
        }
    }
    // The caller reports the first failure.
    if (is_undone) (void)node.act("/v1/reload", {{"timeout", timeout_text(command)}});
}

std::string overruled_text(const service::OverruledOption& option, const std::string& domain,
                           const std::string& balancer) {
    const std::string site = domain + option.path;
    if (!option.machines.empty()) {
        return fmt::format(
            "{} of {} is not the same on {}, so the value of this machine is not in force: give "
            "all its machines the same, by `scrimplb set` or `unset`",
            option.key, site, shortened_list(option.machines));
    }
    if (!service::is_access_key(option.key)) {
        return fmt::format("'applications' on {} replaces {} of {}: change it there", balancer,
                           option.key, site);
    }
    return fmt::format(
        "{0} has its own rule for {1} of {2}, from an earlier backend or its 'applications': to "
        "end it, run `scrimplb release {3}{4}` on {0}, or change that key",
        balancer, option.key, site, domain, option.path.empty() ? "/" : option.path);
}

}  // namespace

Result<gid_t> group_of(const NodeClient& node) {
    struct stat socket{};
    const Result<runtime::AdminAnswer> answer = node.get("/healthz");
    if (!answer) return tl::unexpected(answer.error());
    if (stat(node.socket().c_str(), &socket) != 0) return fail("cannot examine " + node.socket());
    return socket.st_gid;
}

Result<SiteChange> plan_change(const ManagedFile& file, const Json& contents,
                               const std::vector<LocalApplication>& all) {
    const Result<CheckedFile> checked = check_application_file({"", json_text(contents)});
    if (!checked) return tl::unexpected(checked.error());
    Mistakes mistakes;
    const ApplicationList read = read_application_file({"", checked->canonical}, mistakes);
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    SiteChange change{.file = file, .text = checked->canonical, .after = read.applications};
    for (const LocalApplication& other : all) {
        const Application& application = other.application;
        if (other.path == file.path()) {
            if (std::erase(change.after, application) == 0) change.before.push_back(application);
        } else if (std::ranges::count(read.applications, application_key(application),
                                      application_key) > 0) {
            return fail(fmt::format(
                "{} has an application '{}' on port {} already: give this one another name",
                other.path, application.name.text(), application.application_port));
        }
    }
    return change;
}

std::vector<std::string> dropped_guards(const std::vector<Application>& before,
                                        const std::vector<Application>& after) {
    const service::RoutingTable earlier = table_of(before);
    const service::RoutingTable later = table_of(after);
    std::vector<std::string> dropped;
    for (const service::WeakerGuard& each : service::weaker_guards(earlier, later).found) {
        const Application& now = each.after->application;
        // A path that loses its own options may still have a weaker guard of the same key.
        const bool is_same_site = std::ranges::count(service::SiteKey::all_of(now), each.site) > 0;
        for (const std::string_view key :
             is_same_site ? service::missing_guards(*now.options, *each.before->options)
                          : each.keys) {
            dropped.push_back(fmt::format("{} of {}", key, each.site.text()));
        }
    }
    return dropped;
}

Result<int> apply_changes(std::span<const SiteChange> changes, const std::string& domain,
                          const LocalNode& node, const CommandOptions& command,
                          const std::function<Result<int>()>& await) {
    if (command.print_only) {
        for (const SiteChange& change : changes) {
            command.report("would write", change.file.path());
            std::fputs(change.text.c_str(), stdout);
        }
        return 0;
    }
    for (const SiteChange& change : changes) {
        for (const Application& each : change.after) {
            const auto path_of = [](const Application& any) {
                return service::local_path(*any.options);
            };
            if (std::ranges::count(change.before, path_of(each), path_of) > 0) continue;
            if (const auto usable = check_local_path(each, node.config); !usable)
                return tl::unexpected(usable.error());
            warn_of_php_files(each);
        }
    }
    const Result<gid_t> group = group_of(node.client);
    if (!group) return tl::unexpected(group.error());
    Result<void> sound = check_logins(changes, domain, node.client);
    const LoginServiceWatch services(node.client, domain, changed_names(changes));
    std::size_t written = 0;
    while (sound && written < changes.size()) {
        sound = write_change(changes[written], *group, command).map([&] { ++written; });
    }
    if (sound) sound = check_taken(changes, node.client);
    Result<int> status = sound.and_then(await);
    // The login service may not have run before.
    if (status) sound = check_logins(changes, domain, node.client);
    if (sound) sound = check_login_services(services, command);
    if (!sound) status = tl::unexpected(sound.error());
    for (const SiteChange& change : changes)
        std::ranges::for_each(change.after, warn_of_public_port);
    if (!status) undo(changes.first(written), !sound, domain, *group, node.client, command);
    return status;
}

std::vector<Overruled> find_overruled(const std::vector<admin::SiteReport>& reports,
                                      const std::string& domain) {
    std::vector<Overruled> found;
    std::set<std::pair<std::string, std::string>> known;
    for (const admin::SiteReport& report : reports) {
        for (const auto& option : report.overruled) {
            if (!known.emplace(option.path, option.key).second) continue;
            found.push_back({option, overruled_text(option, domain, report.balancer)});
        }
    }
    return found;
}

}  // namespace scrimp::app
