#include "service/table/places.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "base/sorted.h"
#include "base/strings.h"

namespace scrimp::service {

std::uint32_t port_key(const Application& application) {
    constexpr std::uint32_t of_udp = 1U << 16U;
    return application.listen_port + (application.protocol == Protocol::Udp ? of_udp : 0U);
}

std::span<const std::string> paths_of(const Application& application) {
    static const std::array<std::string, 1> all = {"/"};
    if (application.options->paths.empty()) return all;
    return application.options->paths;
}

std::string_view without_slash(std::string_view path) {
    return path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
}

bool is_path_within(std::string_view inner, std::string_view outer) {
    return inner.starts_with(outer) && (inner.size() == outer.size() || inner[outer.size()] == '/');
}

std::vector<std::string_view> paths_around(std::string_view path) {
    path = without_slash(path);
    std::vector<std::string_view> around = {path};
    while (!path.empty()) {
        path = path.substr(0, path.rfind('/'));
        around.push_back(path);
    }
    return around;
}

std::vector<std::string> wildcards_around(std::string_view domain) {
    std::vector<std::string> around;
    if (domain.starts_with("*.")) domain.remove_prefix(2);
    for (auto dot = domain.find('.'); dot != std::string_view::npos; dot = domain.find('.')) {
        domain.remove_prefix(dot + 1);
        around.push_back("*." + std::string(domain));
    }
    return around;
}

bool is_at(const Application& routed, std::uint16_t port, const Domain& domain,
           std::string_view path) {
    return routed.listen_port == port && std::ranges::binary_search(routed.domains, domain) &&
           std::ranges::any_of(paths_of(routed), [&](std::string_view each) {
               return without_slash(each) == without_slash(path);
           });
}

std::optional<std::size_t> serving_path_length(const Application& announced,
                                               const Application& routed) {
    std::optional<std::size_t> longest;
    for (const std::string& each : paths_of(announced)) {
        const std::string_view path = without_slash(each);
        if (is_path_within(without_slash(paths_of(routed).front()), path))
            longest = std::max(longest.value_or(0), path.size());
    }
    return longest;
}

bool has_place(const RoutingTable& table, const Application& application, const Domain& domain) {
    const auto routes = std::ranges::equal_range(
        table.routes, application.name, {},
        [](const Route& route) -> const Name& { return route.application.name; });
    const auto closed =
        std::ranges::equal_range(table.closed, application.name, {}, &Application::name);
    return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
        const auto has_it = [&](const Application& each) {
            return is_at(each, application.listen_port, domain, path);
        };
        return std::ranges::any_of(routes, has_it, &Route::application) ||
               std::ranges::any_of(closed, has_it);
    });
}

std::set<std::uint16_t> plain_ports(const RoutingTable& table, std::uint16_t http_port) {
    std::map<std::uint16_t, bool> kinds;
    const auto add = [&](const Application& application) {
        if (!is_stream(application.protocol))
            kinds.try_emplace(application.listen_port, is_plain(application, http_port));
    };
    std::ranges::for_each(table.routes, add, &Route::application);
    std::ranges::for_each(table.closed, add);
    std::set<std::uint16_t> ports;
    if (http_port != 0) ports.insert(http_port);
    for (const auto& [port, plain] : kinds) {
        if (plain) ports.insert(port);
    }
    return ports;
}

Application place_of(const Application& application) {
    return place_with(application, {.error_page = application.options->error_page,
                                    .plain_http = application.options->plain_http});
}

Application place_with(const Application& application, Options options) {
    options.paths = application.options->paths;
    return {.name = application.name,
            .listen_port = application.listen_port,
            .application_port = application.application_port,
            .protocol = application.protocol,
            .domains = application.domains,
            .options = SharedOptions(std::move(options))};
}

Application with_paths(Application application, std::vector<std::string> paths) {
    SharedOptions& options = application.options;
    if (options->paths != paths) options = options.edited([&](auto& each) { each.paths = paths; });
    return application;
}

std::vector<Application> closed_with(std::vector<Application> closed,
                                     const std::vector<const Route*>& left_out) {
    if (left_out.empty()) return closed;
    for (const Route* const route : left_out) {
        if (!is_stream(route->application.protocol)) closed.push_back(place_of(route->application));
    }
    sort_and_deduplicate(closed);
    return closed;
}

bool serves_around(const Application& announced, const Application& routed) {
    const std::string_view inner = without_slash(paths_of(routed).front());
    return std::ranges::any_of(paths_of(announced), [inner](std::string_view path) {
        return without_slash(path) != inner && is_path_within(inner, without_slash(path));
    });
}

std::vector<Application> split_by_site(const Application& application) {
    std::vector<Application> sites;
    for (const std::string& path : paths_of(application)) {
        Application site =
            paths_of(application).size() > 1 ? with_paths(application, {path}) : application;
        for (const Domain& domain : application.domains) {
            site.domains = {domain};
            sites.push_back(site);
            if (is_stream(application.protocol)) break;
        }
    }
    return sites;
}

bool is_called(const Application& application, std::string_view subject) {
    if (equal_but_for_case(application.name.text(), subject)) return true;
    const std::string_view authority = subject.substr(0, subject.find('/'));
    const std::string_view host = authority.substr(0, authority.find(':'));
    if (host != authority &&
        parse_port(authority.substr(host.size() + 1)) != application.listen_port)
        return false;
    const std::string_view path = without_slash(subject.substr(authority.size()));
    const auto is_host = [&](const Domain& each) { return equal_but_for_case(each.text(), host); };
    const auto is_path = [&](const std::string& each) { return without_slash(each) == path; };
    return std::ranges::any_of(application.domains, is_host) &&
           (authority == subject || std::ranges::any_of(paths_of(application), is_path));
}

}  // namespace scrimp::service
