#include "app/setup/serve.h"

#include <algorithm>
#include <set>

#include "app/setup/managed_file.h"
#include "app/setup/site.h"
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
    return fail(held + ", which has other domains too: serve it again without this one, or name " +
                "its first domain to remove all");
}

}  // namespace

Result<void> unserve(const Json& site, const LocalNode& node, const Manner& manner) {
    const auto all = local_applications(node.config, !manner.prints);
    if (!all) return tl::unexpected(all.error());
    std::vector<ManagedFile> files;
    std::set<std::string> names;
    for (const LocalApplication& each : *all) {
        if (!is_meant(each.application, site)) continue;
        const Result<ManagedFile> file = file_to_remove(each, site);
        if (!file) return tl::unexpected(file.error());
        files.push_back(*file);
        names.insert(each.application.name.text());
        if (manner.prints) manner.report("would remove", each.path);
    }
    const std::string domain = site["domains"][0];
    if (files.empty()) manner.report("unchanged", "this machine does not serve " + domain);
    if (files.empty() || manner.prints) return {};
    // A drain takes out every application of a name, so one that stays is not drained.
    for (const LocalApplication& each : *all) {
        if (!is_meant(each.application, site)) names.erase(each.application.name.text());
    }
    const bool runs = node.client.get("/healthz").has_value();
    for (const std::string& name : runs ? names : std::set<std::string>()) {
        const auto drained = node.client.act("/v1/drain", {{"application", name}, {"wait", true}});
        manner.report(drained ? "drained" : "not drained",
                      drained ? name : drained.error().message);
    }
    for (const ManagedFile& file : files) {
        if (Result<void> removed = file.remove(manner); !removed) return removed;
    }
    if (!runs) {
        return fail("the node does not run, so balancers may still route " + domain +
                    " here: systemctl start scrimplb");
    }
    (void)node.client.act("/v1/reload", Json::object());  // Other files may have mistakes.
    manner.report("done", "this machine no longer serves " + domain);
    return {};
}

}  // namespace scrimp::app
