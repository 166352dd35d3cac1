#include "app/setup/site_transaction.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "app/setup/await_site.h"
#include "app/setup/exposure.h"
#include "app/setup/listener.h"
#include "app/setup/login_check.h"
#include "app/setup/site_switch.h"
#include "plan/sites/dropped_guards.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using service::Application;
using Changes = std::span<const SiteChange>;

/// The applications that the change adds or alters.
std::vector<Application> changed_applications(const SiteChange& change) {
    std::vector<Application> changed = change.after;
    std::erase_if(changed, [&change](const Application& each) {
        return std::ranges::count(change.before, each) > 0;
    });
    return changed;
}

/// The checks that need no running node.
Result<void> check_files(Changes changes, const LocalNode& node, const CommandOptions& command) {
    const auto path_of = [](const Application& each) { return service::local_path(*each.options); };
    for (const SiteChange& change : changes) {
        if (change.action == plan::FileEdit::Action::Replace && change.changes_file()) {
            if (Result<void> allowed = change.file.may_replace(change.text, command); !allowed)
                return allowed;
        }
        for (const Application& each : change.after) {
            if (std::ranges::count(change.before, path_of(each), path_of) > 0) continue;
            if (Result<void> usable = check_local_path(each, node.config); !usable) return usable;
            warn_of_php_files(each);
        }
    }
    return {};
}

/// Unchanged applications are checked too, so that a repeated command fails again.
Result<void> check_logins(Changes changes, const std::string& domain, const NodeClient& node) {
    for (const SiteChange& change : changes) {
        for (const Application& each : service::with_paths_apart(change.after)) {
            if (std::ranges::count(each.domains, domain, &service::Domain::text) == 0) continue;
            if (Result<void> checked = check_login(each, domain, node); !checked) return checked;
        }
    }
    return {};
}

void show_changes(Changes changes, const CommandOptions& command) {
    for (const SiteChange& change : changes) {
        const std::string& path = change.file.path();
        if (command.print_only) {
            command.report("would write", path);
            std::fputs(change.text.c_str(), stdout);
        } else if (change.changes_file()) {
            command.report("would write", path + "\n" + change.file.difference(change.text));
        } else {
            command.report("unchanged", path);
        }
    }
}

Result<void> write_change(const SiteChange& change, gid_t group, const CommandOptions& command) {
    const ManagedFile& file = change.file;
    if (!change.changes_file()) {
        command.report("unchanged",
                       file.path() + (file.is_edited() ? ", which was edited by hand" : ""));
        return {};
    }
    // write() keeps a copy of an edited file in any case.
    const bool needs_copy = !file.is_edited() && !dropped_guards({&change, 1}).empty();
    return (needs_copy ? file.keep_copy(command) : Result<void>()).and_then([&] {
        return file.write(change.text, group, command);
    });
}

/// The node has other rights than this process, so it may be unable to read a file that an option
/// names. It then continues with the earlier version.
Result<void> check_loaded(Changes changes, const NodeClient& node) {
    const Result<std::string> reloaded = node.act("/v1/reload", {{"wait", false}});
    if (reloaded) return {};
    for (const SiteChange& change : changes) {
        for (const Application& each : changed_applications(change)) {
            const auto site = node.view<admin::SiteView>(
                "/v1/site?domain=" + runtime::percent_encoded(each.domains.front().text()));
            const std::string digest = service::digest_of_application(each).text();
            if (!site || std::ranges::count(site->configured, digest) == 0)
                return tl::unexpected(reloaded.error());
        }
    }
    return {};  // The error is in another file.
}

/// The applications that may be login services of other sites. A balancer that has evaluated the
/// plan has reported that already.
std::set<std::string> unchecked_names(const SiteTransaction& transaction) {
    std::set<std::string> names;
    if (transaction.reviewed.is_fully_checked) return names;
    for (const SiteChange& change : transaction.changes) {
        for (const auto* const list : {&change.before, &change.after}) {
            for (const Application& each : *list) names.insert(each.name.text());
        }
    }
    return names;
}

Result<void> check_login_services(const LoginServiceWatch& watch, const CommandOptions& command) {
    const std::vector<std::string> lost = watch.lost_logins();
    if (lost.empty()) return {};
    return confirm_changes(plan::SiteVerb::Serve, {.lost_logins = lost}, {}, command);
}

/// Reports the change that stays although it is not served, if there is one.
bool keeps_changes(const SiteTransaction& transaction, bool is_forced_switch,
                   const CommandOptions& command) {
    if (is_forced_switch) {
        command.report("kept", "the new target, because you specified --force");
        return true;
    }
    for (const SiteChange& change : transaction.changes) {
        if (!change.file.exists()) {
            const Application& site = change.after.front();
            command.report("kept",
                           fmt::format("{}, so the site starts once that is corrected; `scrimplb "
                                       "unserve {}` removes it",
                                       change.file.path(),
                                       service::site_text(site, transaction.domain,
                                                          service::paths_of(site).front())));
            return true;
        }
        if (plan::adds_guards(change.before, change.after)) {
            command.report("kept",
                           change.file.path() +
                               ", because restoring the previous version would allow more clients");
            return true;
        }
    }
    return false;
}

void roll_back(Changes written, gid_t group, const NodeClient& node,
               const CommandOptions& command) {
    bool is_restored = false;
    for (const SiteChange& change : std::views::reverse(written)) {
        if (!change.changes_file()) continue;
        const Result<void> restored = change.file.restore(change.text, group, command);
        if (!restored) CommandOptions::warn(restored.error().message);
        is_restored = is_restored || restored;
    }
    // The caller reports the first failure.
    if (is_restored) (void)node.act("/v1/reload", {{"timeout", timeout_text(command)}});
}

Result<int> commit(const SiteTransaction& transaction, bool is_forced_switch, gid_t group,
                   const NodeClient& node, const CommandOptions& command) {
    const Changes changes = transaction.changes;
    const LoginServiceWatch services(node, transaction.domain, unchecked_names(transaction));
    Result<void> works;
    std::size_t written = 0;
    while (works && written < changes.size())
        works = write_change(changes[written], group, command).map([&written] { ++written; });
    if (works) works = check_loaded(changes, node);
    Result<int> status = works.and_then(transaction.await);
    // The login service may not have been running before the change.
    if (status) works = check_logins(changes, transaction.domain, node);
    if (works) works = check_login_services(services, command);
    if (!works) status = tl::unexpected(works.error());
    for (const SiteChange& change : changes)
        std::ranges::for_each(changed_applications(change), warn_of_public_port);
    if (!works || (!status && !keeps_changes(transaction, is_forced_switch, command)))
        roll_back(changes.first(written), group, node, command);
    return status;
}

}  // namespace

Result<int> apply_transaction(const SiteTransaction& transaction, const LocalNode& node,
                              const CommandOptions& command) {
    const Changes changes = transaction.changes;
    const std::vector<std::string> dropped = dropped_guards(changes);
    const bool replaces = transaction.verb == plan::SiteVerb::Serve;
    Result<void> ready;
    if (!command.print_only) {
        ready = check_files(changes, node, command).and_then([&] {
            return check_logins(changes, transaction.domain, node.client);
        });
    }
    ready = ready.and_then([&] {
        return confirm_changes(transaction.verb, transaction.reviewed.review,
                               replaces ? dropped : std::vector<std::string>(), command);
    });
    if (!ready) return tl::unexpected(ready.error());
    SiteSwitch site_switch(changes, node, command);
    if (command.changes_nothing()) {
        show_changes(changes, command);
        const Result<void> works = command.dry_run ? site_switch.prepare() : Result<void>();
        if (!works) CommandOptions::warn(works.error().message);
        if (!dropped.empty()) command.report("would drop", shortened_list(dropped));
        return 0;
    }
    const Result<gid_t> group = node.group();
    if (!group) return tl::unexpected(group.error());
    const bool is_forced_switch = site_switch.changes_target() && command.skips_target_check;
    return site_switch.prepare()
        .and_then(
            [&] { return commit(transaction, is_forced_switch, *group, node.client, command); })
        .map([&](int status) { return std::max(status, site_switch.drain(transaction.machine)); });
}

}  // namespace scrimp::app
