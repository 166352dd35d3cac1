#include "plan/sites/selection.h"

#include <algorithm>
#include <set>

#include "plan/sites/own_paths.h"
#include "service/application/local.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

/// Selects the applications on the port whose path is the longest one around the selected path.
bool select_instances(Selection& selection, const std::vector<const LocalApplication*>& candidates,
                      std::uint16_t port) {
    for (const std::string_view around : service::paths_around(selection.path)) {
        for (const LocalApplication* const each : candidates) {
            if (service::is_at(each->application, port, each->application.domains.front(), around))
                selection.instances.push_back(each);
        }
        if (selection.instances.empty()) continue;
        selection.is_inner = around != selection.path ||
                             is_one_of_paths(selection.instances.front()->application, around);
        return true;
    }
    return false;
}

/// Whether the candidates are the instances of one application that has several paths on the port.
bool is_one_application(std::vector<const LocalApplication*> candidates, std::uint16_t port) {
    std::erase_if(candidates, [port](auto* each) { return each->application.listen_port != port; });
    return !candidates.empty() && std::ranges::all_of(candidates, [&](const auto* each) {
        return each->application.options->paths.size() > 1 &&
               same_pool(each->application, candidates.front()->application);
    });
}

std::vector<const LocalApplication*> on_domain(const std::vector<LocalApplication>& applications,
                                               const std::string& domain) {
    std::vector<const LocalApplication*> found;
    for (const LocalApplication& each : applications) {
        if (each.has_domain(domain)) found.push_back(&each);
    }
    return found;
}

std::set<std::uint16_t> listen_ports(const std::vector<const LocalApplication*>& applications) {
    std::set<std::uint16_t> ports;
    for (const LocalApplication* const each : applications)
        ports.insert(each->application.listen_port);
    return ports;
}

bool have_same_target(const service::Application& a, const service::Application& b) {
    const auto host = [](const service::Application& each) {
        return service::is_local(each) ? "" : each.options->application_host;
    };
    return a.application_port == b.application_port && host(a) == host(b) &&
           service::local_path(*a.options) == service::local_path(*b.options) &&
           a.options->redirect_to == b.options->redirect_to;
}

}  // namespace

Result<Selection> select_site(const service::Site& site,
                              const std::vector<LocalApplication>& applications) {
    Selection selection{.domain = site.domains.front(),
                        .path = std::string(service::without_slash(site.path))};
    std::vector<const LocalApplication*> candidates = on_domain(applications, selection.domain);
    if (candidates.empty()) {
        for (const LocalApplication& each : applications) {
            if (each.application.name.folded() == selection.domain) candidates.push_back(&each);
        }
        if (candidates.empty()) {
            return fail("this machine does not serve " + selection.domain +
                        ". Run the command on the machine that does; `scrimplb apps` lists the "
                        "sites");
        }
        const service::Application& named = candidates.front()->application;
        selection.is_by_name = true;
        selection.domain = named.domains.front().text();
        if (!site.prefix()) selection.path = service::without_slash(service::paths_of(named)[0]);
    }
    std::set<std::string> served;
    for (const LocalApplication* const each : candidates) {
        for (const std::string& path : service::paths_of(each->application))
            served.insert(service::site_text(each->application, selection.domain, path));
    }
    std::erase_if(candidates, [&](const LocalApplication* each) {
        return !each->has_domain(selection.domain) || !site.matches_listener(each->application);
    });
    const std::set<std::uint16_t> ports = listen_ports(candidates);
    const std::uint16_t port = ports.size() == 1 ? *ports.begin() : service::standard_https_port;
    const bool is_whole =
        !site.prefix() && (selection.is_by_name || is_one_application(candidates, port));
    if (is_whole && !selection.is_by_name) {
        const auto* const whole = *std::ranges::find(
            candidates, port, [](const auto* each) { return each->application.listen_port; });
        selection.path = service::without_slash(service::paths_of(whole->application).front());
    }
    if (!select_instances(selection, candidates, port)) {
        return fail("on that domain, this machine serves only " + shortened_list(served) +
                    ". Name one of these");
    }
    if (is_whole && is_one_of_paths(selection.instances.front()->application, selection.path))
        selection.is_inner = false;
    for (const std::string& domain : std::span(site.domains).subspan(1)) {
        if (!selection.instances.front()->has_domain(domain))
            return fail("these domains are different sites. Change each of them separately");
    }
    return selection;
}

std::vector<Selection> select_twins(const Selection& selection,
                                    const std::vector<LocalApplication>& applications) {
    const auto candidates = on_domain(applications, selection.domain);
    const service::Application& selected = selection.instances.front()->application;
    const std::span<const std::string> paths =
        selection.is_inner ? std::span(&selection.path, 1) : service::paths_of(selected);
    std::vector<Selection> twins;
    for (const std::uint16_t port : listen_ports(candidates)) {
        for (const std::string& path : paths) {
            Selection twin{.domain = selection.domain,
                           .path = std::string(service::without_slash(path))};
            if (port == selected.listen_port || !select_instances(twin, candidates, port)) continue;
            std::erase_if(twin.instances, [&selection](const LocalApplication* each) {
                return std::ranges::none_of(selection.instances, [each](const auto* own) {
                    return service::has_requests(each->application) &&
                           have_same_target(each->application, own->application);
                });
            });
            if (twin.instances.empty()) continue;
            const bool is_whole =
                !selection.is_inner &&
                std::ranges::equal(service::paths_of(twin.instances.front()->application), paths);
            if (is_whole) twin.is_inner = false;
            twins.push_back(std::move(twin));
            if (is_whole) break;
        }
    }
    return twins;
}

}  // namespace scrimp::plan
