#include "app/setup/serve.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "app/setup/listener.h"
#include "app/setup/managed_file.h"
#include "app/setup/site.h"
#include "app/setup/site_change.h"
#include "service/application/access_control.h"
#include "service/routing/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using service::Application;

/// The file has no name, so that messages begin with the key.
TextFile text_file_of(const Json& keys) {
    return {.path = "", .text = json_text(keys)};
}

/// The domain, and what else tells the site from others of that domain: "shop.example.com-api".
std::string site_name(const Application& site, const std::string& domain) {
    std::string name = domain;
    if (site.listen_port != default_listen_port) name += "-" + std::to_string(site.listen_port);
    if (!share_paths(site.options->paths, {})) name += site.options->paths.front();
    std::ranges::replace_if(name, [](char c) { return c == '/' || c == '~'; }, '-');
    return name_for_domain(name);
}

bool share_site(const Application& a, const Application& b) {
    return a.listen_port == b.listen_port && share_paths(a.options->paths, b.options->paths) &&
           std::ranges::find_first_of(a.domains, b.domains) != a.domains.end();
}

/// The application of this machine that has the site; of several instances, that on the same port.
const LocalApplication* local_holder(const std::vector<LocalApplication>& all,
                                     const Application& wanted) {
    const LocalApplication* found = nullptr;
    for (const LocalApplication& each : all) {
        if (!share_site(each.application, wanted)) continue;
        const bool has_port = each.application.application_port == wanted.application_port;
        if (found == nullptr || has_port) found = &each;
    }
    return found;
}

/// Whether the application is as `keys` say, whatever else it has.
bool has_keys(const Json& application, const Json& keys) {
    Json merged = application;
    merged.update(keys);
    Mistakes mistakes;
    const ApplicationList before = read_application_file(text_file_of(application), mistakes);
    const ApplicationList after = read_application_file(text_file_of(merged), mistakes);
    return mistakes.count() == 0 && before.applications == after.applications &&
           before.checks == after.checks;
}

/// Makes `keys` fit to one application that a balancer has on a domain of theirs. `replaced` is
/// ours from before, which does not count where it has no other backend.
Result<void> fit_to(const admin::SiteApplication& other, const std::string& domain,
                    const Application* replaced, const std::string& self, const Application& wanted,
                    Json& keys) {
    const std::string& name = other.name;
    std::vector<std::string> machines = other.machines;
    if (replaced != nullptr && replaced->name.folded() == lower(name)) std::erase(machines, self);
    const std::vector<std::string>& paths = other.paths;
    const bool is_wanted = share_paths(paths, wanted.options->paths);
    if (is_wanted && service::Name::parse(name)) keys.emplace("name", name);
    if (machines.empty()) return {};  // A site without a backend is free for any name.
    // A path with options of its own belongs to the application around it.
    const bool is_own_path = !paths.empty() && equal_but_for_case(string_at(keys, "name"), name);
    if (!is_wanted && !paths.empty() && !is_own_path) keys.emplace("paths", Json::array({"/"}));
    if (!other.is_routed || (!is_wanted && !paths.empty())) return {};
    const std::string held =
        domain + " belongs to the application '" + name + "' on " + shortened_list(machines);
    if (!is_wanted) {
        return fail(held + ", with all its paths: run `scrimplb set " + domain +
                    " paths /` there to share it, or give the path an option: scrimplb set " +
                    domain + wanted.options->paths.front() + " KEY VALUE");
    }
    if (!equal_but_for_case(string_at(keys, "name"), name)) {
        return fail(held + ": leave out --name to share its requests, or first run `scrimplb " +
                    "unserve " + domain + "` there");
    }
    if (const std::string& protocol = other.protocol;
        protocol != service::name_of(wanted.protocol)) {
        return fail(held + ", which speaks " + protocol + ": add --protocol " + protocol +
                    ", or first run `scrimplb unserve " + domain + "` there");
    }
    return {};
}

std::string foreign_site_text(const std::string& domain, const admin::SiteReport& report) {
    return "the proxy on " + report.balancer + " serves " + domain + " itself, by " +
           report.foreign_file +
           ": use another domain, or move that site. For that, run `scrimplb set "
           "certificate-directory /etc/letsencrypt` there to keep a certificate of certbot, "
           "disable that file, and run this again; guide.md has the steps";
}

/// Takes the name under which other machines serve the site, so that they share its requests.
Result<void> fit_to_cluster(const LocalNode& node, const Application* replaced,
                            const Application& wanted, Json& keys) {
    for (const service::Domain& domain : wanted.domains) {
        auto balancers = ask_balancers(node.client, domain.text(), wanted.listen_port);
        if (!balancers) return tl::unexpected(balancers.error());
        if (balancers->empty()) break;
        for (const admin::SiteReport& report : *balancers) {
            if (!report.foreign_file.empty()) return fail(foreign_site_text(domain.text(), report));
        }
        std::vector<admin::SiteApplication>& others = balancers->front().applications;
        // Of rivals, the one that has the domain gives its name.
        std::ranges::stable_partition(others, &admin::SiteApplication::is_routed);
        for (const admin::SiteApplication& other : others) {
            Result<void> fits =
                fit_to(other, domain.text(), replaced, node.config.node_name, wanted, keys);
            if (!fits) return fits;
        }
    }
    return {};
}

/// A person is asked. A script relies on `serve` replacing all options.
Result<void> confirm_dropping(const std::vector<std::string>& dropped, const std::string& domain,
                              const CommandOptions& command) {
    if (dropped.empty() || command.drop_guards || command.print_only || isatty(STDIN_FILENO) == 0)
        return {};
    const std::string cause =
        "`serve` replaces all options, so it would drop " + shortened_list(dropped);
    const std::string answer = lower(ask_person(cause + ". Go on? [y/N]").value_or(""));
    if (answer == "y" || answer == "yes") return {};
    return fail("nothing was changed: `scrimplb set " + domain +
                " KEY VALUE` changes one option and keeps the guards; --drop-guards drops them");
}

/// Reports what visitors get otherwise than it was typed, and the guards that are gone.
Result<void> report_differences(const std::vector<std::string>& dropped, const Application& served,
                                const std::string& domain, const NodeClient& node,
                                const CommandOptions& command) {
    bool keeps_guard = service::has_guard(*served.options);
    const auto reports = ask_balancers(node, domain, served.listen_port);
    if (!reports) return tl::unexpected(reports.error());
    for (const auto& [option, sentence] : find_overruled(*reports, domain)) {
        const bool is_guard = service::is_access_key(option.key);
        const bool is_own =
            service::is_at(served, served.listen_port, served.domains.front(), option.path);
        if (is_guard && is_own && command.drop_guards) return fail(sentence);
        keeps_guard |= is_guard && is_own;
        command.report("note", sentence);
    }
    if (dropped.empty()) return {};
    const std::string effect = keeps_guard ? "" : ", so the site is now open to everybody";
    if (command.drop_guards) {
        command.report("dropped", shortened_list(dropped) + effect);
    } else {
        CommandOptions::warn("this machine has dropped " + shortened_list(dropped) + effect +
                             "; `scrimplb set` changes one option and keeps the rest");
    }
    return {};
}

Result<int> replace_site(const SiteChange& change, const Application& wanted,
                         const std::string& domain, const LocalNode& node,
                         const CommandOptions& command) {
    const std::vector<std::string> dropped = dropped_guards(change.before, change.after);
    Result<int> status =
        (change.file.has_text(change.text) ? Result<void>()
                                           : change.file.may_replace(change.text, command))
            .and_then([&] { return confirm_dropping(dropped, domain, command); })
            .and_then([&] {
                return apply_changes({&change, 1}, domain, node, command, [&] {
                    return await_site(wanted, domain, node.client, command);
                });
            });
    if (command.print_only && !dropped.empty())
        command.report("would drop", shortened_list(dropped));
    if (!status || command.print_only) return status;
    return report_differences(dropped, wanted, domain, node.client, command).map([&] {
        return *status;
    });
}

}  // namespace

std::optional<runtime::EditLock> LocalNode::lock_files(const CommandOptions& command) const {
    if (command.print_only) return std::nullopt;
    auto lock = runtime::EditLock::of(config.application_directory + "/.lock", [&command] {
        command.report("waiting", "for another scrimplb command on this machine to finish");
    });
    return lock ? std::optional(*std::move(lock)) : std::nullopt;
}

Result<Application> application_of(const Json& keys) {
    Mistakes mistakes;
    const ApplicationList list = read_application_file(text_file_of(keys), mistakes);
    if (mistakes.count() == 0) return list.applications.front();
    const std::string& first = mistakes.lines().front();
    // Each key but this one is a flag.
    const std::string key = first.substr(0, first.find(':'));
    return fail(key == "domains" ? first : "--" + first);
}

Result<int> serve(Json keys, const LocalNode& node, const CommandOptions& command) {
    const auto lock = node.lock_files(command);
    const auto all = local_applications(node.config, !command.print_only);
    if (!all) return tl::unexpected(all.error());
    settle_loopback(keys, node.config);
    const Application typed = *application_of(keys);
    const std::string domain = keys["domains"][0];
    const std::string own_name = site_name(typed, domain);
    const LocalApplication* const holder = local_holder(*all, typed);
    if (holder != nullptr && holder->is_of_container) {
        return fail(
            domain +
            " belongs to a container: change its labels, or remove it and run `scrimplb unserve " +
            domain + "`");
    }
    if (holder != nullptr && !holder->has_file) {
        return fail(domain + " belongs to the application '" + holder->application.name.text() +
                    "' in " + holder->path + ": change it there, or remove it there first");
    }
    const auto file = ManagedFile::read(
        holder ? holder->path : node.config.application_directory + "/" + own_name + ".json");
    if (!file) return tl::unexpected(file.error());
    if (holder != nullptr && file->is_edited() && !command.force && !command.print_only &&
        !command.drop_guards && has_keys(file->content(), keys)) {
        return replace_site({*file, file->text()}, holder->application, domain, node, command);
    }
    if (holder != nullptr) keys.emplace("name", holder->application.name.text());
    const bool is_alone = command.print_only && !node.client.get("/healthz");
    const Result<void> fits =
        is_alone ? Result<void>()
                 : fit_to_cluster(node, holder ? &holder->application : nullptr, typed, keys);
    if (!fits) return tl::unexpected(fits.error());
    keys.emplace("name", own_name);
    command.report("application", string_at(keys, "name"));
    if (keys["name"] == name_for_domain(domain)) keys.erase("name");
    const Result<Application> wanted = application_of(keys);
    if (!wanted) return tl::unexpected(wanted.error());
    return plan_change(*file, keys, *all).and_then([&](const SiteChange& change) {
        return replace_site(change, *wanted, domain, node, command);
    });
}

}  // namespace scrimp::app
