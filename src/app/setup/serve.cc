#include "app/setup/serve.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <span>
#include <utility>

#include "app/engines/common/listening_ports.h"
#include "app/setup/managed_file.h"
#include "app/setup/site.h"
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
Result<void> fit_to(const Json& other, const std::string& domain, const Application* replaced,
                    const std::string& self, Json& keys) {
    const Application wanted = *application_of(keys);
    const std::string name = string_at(other, "application");
    std::vector<std::string> machines = texts_at(other, "machines", service::applications_max);
    if (replaced != nullptr && replaced->name.folded() == lower(name)) std::erase(machines, self);
    const std::vector<std::string> paths = texts_at(other, "paths", service::places_max);
    const bool is_wanted = share_paths(paths, wanted.options->paths);
    if (is_wanted && service::Name::parse(name)) keys.emplace("name", name);
    if (machines.empty()) return {};  // A site without a backend is free for any name.
    if (!is_wanted && !paths.empty()) keys.emplace("paths", Json::array({"/"}));
    if (!flag_at(other, "routed") || (!is_wanted && !paths.empty())) return {};
    const std::string held =
        domain + " belongs to the application '" + name + "' on " + shortened_list(machines);
    if (!is_wanted) {
        return fail(held + ", with all its paths: let it share the domain by serving it there " +
                    "with --paths /");
    }
    if (!equal_but_for_case(string_at(keys, "name"), name)) {
        return fail(held + ": leave out --name to share its requests, or first run `scrimplb " +
                    "unserve " + domain + "` there");
    }
    if (const std::string protocol = string_at(other, "protocol");
        protocol != service::name_of(wanted.protocol)) {
        return fail(held + ", which speaks " + protocol + ": add --protocol " + protocol +
                    ", or first run `scrimplb unserve " + domain + "` there");
    }
    return {};
}

/// Takes the name under which other machines serve the site, so that they share its requests.
Result<void> fit_to_cluster(const LocalNode& node, const Application* replaced, Json& keys) {
    const Application wanted = *application_of(keys);
    for (const service::Domain& domain : wanted.domains) {
        const Json balancers = ask_balancers(node.client, domain.text(), wanted.listen_port);
        if (balancers.empty()) break;
        const std::span<const Json> listed = list_at(balancers[0], "applications");
        std::vector<Json> others(listed.begin(), listed.end());
        // Of rivals, the one that has the domain gives its name.
        std::ranges::stable_partition(others,
                                      [](const Json& each) { return flag_at(each, "routed"); });
        for (const Json& other : others) {
            Result<void> fits = fit_to(other, domain.text(), replaced, node.config.node_name, keys);
            if (!fits) return fits;
        }
    }
    return {};
}

/// The node may read a file of its socket's group.
Result<gid_t> group_of(const NodeClient& node) {
    struct stat socket{};
    const Result<runtime::AdminAnswer> answer = node.get("/healthz");
    if (!answer) return tl::unexpected(answer.error());
    if (stat(node.socket().c_str(), &socket) != 0) return fail("cannot examine " + node.socket());
    return socket.st_gid;
}

/// A mistyped port must not take down a site that is served.
Result<void> await_listener(const Application& application, const Manner& manner) {
    const service::Options& options = *application.options;
    if (!options.application_host.empty() || !options.redirect_to.empty()) return {};
    const std::uint16_t port = application.application_port;
    const bool udp = application.protocol == service::Protocol::Udp;
    return manner.retry([&]() -> Result<void> {
        if (is_listened_on({port, false, udp}) || is_listened_on({port, true, udp})) return {};
        return fail("nothing listens on port " + std::to_string(port) +
                    " of this machine, so the site stays as it is: start the application first");
    });
}

Result<int> write_and_await(const ManagedFile& file, const std::string& text,
                            const std::string& domain, const LocalNode& node,
                            const Manner& manner) {
    const Application application = *application_of(*parse_json(text));
    const Result<gid_t> group = group_of(node.client);
    if (!group) return tl::unexpected(group.error());
    Result<void> written = file.may_replace(text, manner);
    if (written && file.exists()) written = await_listener(application, manner);
    if (written) written = file.write(text, *group, manner);
    if (!written) return tl::unexpected(written.error());
    const Result<int> status = await_site(application, domain, node.client, manner);
    if (status) return status;
    if (!file.exists()) {
        manner.report("kept", file.path() + ", so the site starts once that is corrected; " +
                                  "`scrimplb unserve " + domain + "` removes it");
    } else if (file.restore(*group, manner)) {
        (void)node.client.act("/v1/reload", Json::object());
    }
    return status;
}

}  // namespace

Result<Application> application_of(const Json& keys) {
    Mistakes mistakes;
    const ApplicationList list = read_application_file(text_file_of(keys), mistakes);
    if (mistakes.count() == 0) return list.applications.front();
    const std::string& first = mistakes.lines().front();
    return fail(first.starts_with("domains:") ? first : "--" + first);
}

Result<int> serve(Json keys, const LocalNode& node, const Manner& manner) {
    const auto all = local_applications(node.config, !manner.prints);
    if (!all) return tl::unexpected(all.error());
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
    if (holder != nullptr && file->is_edited() && !manner.forces && !manner.prints &&
        has_keys(file->content(), keys)) {
        manner.report("unchanged", file->path() + ", which was edited by hand");
        return await_site(holder->application, domain, node.client, manner);
    }
    if (holder != nullptr) keys.emplace("name", holder->application.name.text());
    const Result<void> fits = fit_to_cluster(node, holder ? &holder->application : nullptr, keys);
    if (!fits) return tl::unexpected(fits.error());
    keys.emplace("name", own_name);
    manner.report("application", string_at(keys, "name"));
    if (keys["name"] == name_for_domain(domain)) keys.erase("name");
    const auto checked = check_application_file(text_file_of(keys));
    if (!checked) return tl::unexpected(checked.error());
    if (manner.prints) {
        manner.report("would write", file->path());
        std::fputs(checked->canonical.c_str(), stdout);
        return 0;
    }
    if (!file->has_text(checked->canonical)) {
        return write_and_await(*file, checked->canonical, domain, node, manner);
    }
    manner.report("unchanged", file->path());
    return await_site(*application_of(keys), domain, node.client, manner);
}

}  // namespace scrimp::app
