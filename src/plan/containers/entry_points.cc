#include "plan/containers/entry_points.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/endpoint.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"

namespace scrimp::plan {
namespace {

enum class Reach : std::uint8_t { Private, Plain, Tls };

bool asks_for_tls(const Labels& labels, const std::string& key) {
    return is_label_true(label_at(labels, key)) || !labels_below(labels, key + ".").empty();
}

/// `address`: "HOST:PORT", where the host may be empty.
bool has_private_host(std::string_view address) {
    const auto ip = parse_ip(trimmed(address.substr(0, address.rfind(':')), "[]"));
    return ip && !ip->is_unspecified() && is_allowed(*ip, private_networks());
}

std::string port_in(const std::string& address) {
    return address.substr(0, address.find('/'))
        .substr(address.substr(0, address.find('/')).rfind(':') + 1);
}

Reach reach_of(std::string name, const std::string& inner, const PublishedPorts& published) {
    std::string outer = published.empty() ? inner : "";
    if (const auto found = published.find(port_in(inner) + "/tcp"); found != published.end())
        outer = found->second.address + ":" + std::to_string(found->second.port);
    if (has_private_host(inner) || has_private_host(outer)) return Reach::Private;
    if (port_in(outer) == "443") return Reach::Tls;
    if (port_in(outer) == "80") return Reach::Plain;
    std::erase_if(name, [](char c) { return c == '-' || c == '_'; });
    if (is_any_of(name, {"websecure", "websecured", "secureweb", "https", "secure", "ssl"}))
        return Reach::Tls;
    return is_any_of(name, {"web", "http", "insecure", "webinsecure"}) ? Reach::Plain
                                                                       : Reach::Private;
}

/// A container without published ports may use the host's network, so nothing is known about it.
bool is_unpublished_address(const std::string& address, const PublishedPorts& published) {
    const std::string port = port_in(address);
    return !published.empty() && !port.empty() && !published.contains(port) &&
           !published.contains(port + "/tcp");
}

/// Those of a router that names none.
std::vector<std::string> default_names(const std::map<std::string, Labels>& known) {
    if (known.empty()) return {"web", "websecure"};
    std::vector<std::string> all;
    std::vector<std::string> chosen;
    for (const auto& [name, its] : known) {
        all.push_back(name);
        if (is_label_true(label_at(its, "asdefault"))) chosen.push_back(name);
    }
    return chosen.empty() ? all : chosen;
}

}  // namespace

EntryPoints entry_points_of(const Labels& router, const Labels& settings,
                            std::span<const Container> all) {
    std::map<std::string, Labels> known = named_below(settings, "entrypoints.");
    const PublishedPorts published = find_traefik_ports(all);
    std::vector<std::string> names = label_words(lower(label_at(router, "entrypoints")));
    // Earlier versions served such a router with TLS.
    EntryPoints found{.has_tls = names.empty(), .tls_options = label_at(router, "tls.options")};
    if (names.empty()) names = default_names(known);
    std::map<bool, std::vector<std::pair<std::string, Reach>>> by_privacy;
    for (const std::string& name : names) {
        const Labels& its = known[name];
        const Reach reach = reach_of(name, label_at(its, "address"), published);
        const bool takes_it =
            reach != Reach::Plain || names.size() == 1 || !asks_for_tls(router, "tls");
        if (takes_it && !its.contains("http.redirections.entrypoint.to"))
            by_privacy[reach == Reach::Private].emplace_back(name, reach);
    }
    const auto& serving = by_privacy[!by_privacy.contains(false)];
    const auto is_unpublished = [&](const auto& each) {
        return is_unpublished_address(label_at(known[each.first], "address"), published);
    };
    if (!serving.empty() && std::ranges::all_of(serving, is_unpublished))
        found.unpublished_name = serving.front().first;
    for (const auto& [name, reach] : serving) {
        const Labels& its = known[name];
        const bool has_tls =
            reach != Reach::Plain || asks_for_tls(router, "tls") || asks_for_tls(its, "http.tls");
        (has_tls ? found.has_tls : found.has_plain) = true;
        if (reach == Reach::Private) found.private_name = name;
        if (found.tls_options.empty()) found.tls_options = label_at(its, "http.tls.options");
        for (const auto& [index, value] : labels_below(its, "http.middlewares"))
            found.middlewares += value + ",";
    }
    found.middlewares += label_at(router, "middlewares");
    return found;
}

}  // namespace scrimp::plan
