#include "app/setup/site_files.h"

#include <algorithm>
#include <cstdio>

#include "admin/views/site_report.h"
#include "app/setup/listener.h"
#include "app/setup/login_check.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/sites/changed_applications.h"
#include "text/text_format.h"
#include "text/url.h"

namespace scrimp::app {

std::vector<service::Application> changed_applications(const SiteChange& change) {
    std::vector<service::Application> changed = change.after;
    std::erase_if(changed, [&change](const service::Application& each) {
        return std::ranges::count(change.before, each) > 0;
    });
    return changed;
}

Result<void> check_files(std::span<const SiteChange> changes, const LocalNode& node,
                         const CommandOptions& command) {
    const auto path_of = [](const service::Application& each) {
        return service::local_target(*each.options);
    };
    for (const SiteChange& change : changes) {
        if (change.action == plan::FileEdit::Action::Replace && change.changes_file()) {
            if (Result<void> allowed = change.file.may_replace(change.text, command); !allowed)
                return allowed;
        }
        for (const service::Application& each : change.after) {
            if (std::ranges::count(change.before, path_of(each), path_of) > 0) continue;
            if (Result<void> usable = check_local_path(each, node.config, command); !usable)
                return usable;
        }
    }
    return {};
}

Result<void> check_logins(std::span<const SiteChange> changes, const std::string& domain,
                          const service::SiteMemory& planned, const NodeClient& node) {
    for (const SiteChange& change : changes) {
        for (const auto& each : service::effective_applications(change.after, planned)) {
            if (std::ranges::count(each.domains, domain, &service::Domain::text) == 0) continue;
            if (Result<void> checked = check_login(each, domain, node); !checked) return checked;
        }
    }
    return {};
}

void show_changes(std::span<const SiteChange> changes, const CommandOptions& command) {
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
    const std::vector<std::string> dropped = dropped_guards(changes);
    if (!dropped.empty()) command.report("would drop", shortened_list(dropped));
}

Result<void> write_change(const SiteChange& change, gid_t group, const CommandOptions& command) {
    const ManagedFile& file = change.file;
    if (!change.changes_file()) {
        const bool is_by_hand =
            file.is_edited() && !is_container_file(parse_json(file.text()).value_or(Json()));
        command.report("unchanged", file.path() + (is_by_hand ? ", which was edited by hand" : ""));
        return {};
    }
    // write() keeps a copy of an edited file in any case.
    const bool needs_copy = !file.is_edited() && !dropped_guards({&change, 1}).empty();
    return (needs_copy ? file.keep_copy(command) : Result<void>()).and_then([&] {
        return file.write(change.text, group, command);
    });
}

Result<void> check_loaded(std::span<const SiteChange> changes, const NodeClient& node) {
    const Result<std::string> reloaded = node.act("/v1/reload", {{"wait", false}});
    if (reloaded) return {};
    for (const SiteChange& change : changes) {
        for (const service::Application& each : changed_applications(change)) {
            const auto site = node.view<admin::SiteView>(
                "/v1/site?domain=" + percent_encoded(each.domains.front().text()));
            const std::string digest = service::digest_of_application(each).text();
            if (!site || std::ranges::count(site->configured, digest) == 0)
                return tl::unexpected(reloaded.error());
        }
    }
    return {};  // The error is in another file.
}

}  // namespace scrimp::app
