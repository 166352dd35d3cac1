#include "plan/containers/unknowns.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"
#include "plan/containers/file_routers.h"
#include "plan/containers/foreign_guards.h"
#include "plan/containers/nginx_directives.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

using HostSet = std::set<std::string>;

/// The hosts that the container has in each proxy. An empty host stands for any.
std::map<ProxyKind, HostSet> foreign_hosts(const Container& container,
                                           std::span<const Container> all) {
    std::map<ProxyKind, HostSet> hosts;
    const auto add = [&hosts](ProxyKind kind, const std::vector<ForeignRoute>& routes) {
        for (const ForeignRoute& route : routes) {
            for (const RulePlace& place : route.places) hosts[kind].insert(place.host);
        }
    };
    const std::string enable = label_at(container.labels, "traefik.enable");
    if (enable.empty() || is_label_true(enable))
        add(ProxyKind::Traefik, traefik_routes(container, all));
    add(ProxyKind::Caddy, caddy_routes(container, all));
    for (const std::string& host : nginx_proxy_hosts(container.labels))
        hosts[ProxyKind::NginxProxy].insert(host);
    return hosts;
}

/// A removed proxy is known only by its kind.
std::string proxy_name(const Container& proxy) {
    if (proxy.status == given_status) return "the static file in " + proxy.name;
    return proxy.status == removed_status
               ? fmt::format("the removed {} container", name_of(proxy.proxy.kind))
               : proxy.name;
}

bool is_static_file(std::string_view path) {
    return is_any_of(path.substr(path.rfind('/') + 1),
                     {"traefik.yml", "traefik.yaml", "traefik.toml"});
}

/// Whether Traefik's file provider reads the file.
bool is_dynamic_file(const std::string& path, const Labels& settings) {
    const std::string directory = label_at(settings, "providers.file.directory");
    const std::string named =
        directory.empty() ? label_at(settings, "providers.file.filename") : directory;
    return !named.empty() && !is_static_file(path) &&
           has_path_prefix(path, "/" + std::string(trimmed(named, "./")));
}

/// Whether the proxy publishes nothing, or only ports without sites, such as Traefik's dashboard.
bool publishes_no_site(const OldProxy& proxy) {
    if (proxy.published.empty()) return proxy.is_unpublished;
    bool has_address = false;
    for (const auto& [name, settings] :
         named_below(proxy.traefik.static_settings, "entrypoints.")) {
        const std::string address = label_at(settings, "address");
        if (name == "traefik" || address.empty()) continue;
        const std::string port = address.substr(address.rfind(':') + 1);
        if (proxy.published.contains(port) || proxy.published.contains(port + "/tcp")) return false;
        has_address = true;
    }
    return has_address;
}

/// The unpublished entry points that were the only way to a site of the routes.
std::set<std::string> unpublished_entry_points(std::span<const ForeignRoute> routes) {
    std::set<std::string> names;
    for (const ForeignRoute& route : routes) {
        // A plain router is ignored if another router serves its hosts with TLS.
        const bool is_plain = route.ports == std::set<std::uint16_t>{80};
        const auto publishes_it = [&](const ForeignRoute& other) {
            return other.unpublished_entry_point.empty() &&
                   (other.guards.empty() || (is_plain && !other.ports.contains(80))) &&
                   std::ranges::includes(other.places, route.places);
        };
        if (!route.unpublished_entry_point.empty() && std::ranges::none_of(routes, publishes_it))
            names.insert(route.unpublished_entry_point);
    }
    return names;
}

/// Collects the unknowns of one container behind the proxies of one kind.
class UnknownFinder {
  public:
    UnknownFinder(const Container& container, const HostSet& hosts, std::span<const Container> all,
                  std::set<Unknown>& found)
        : container_(container), hosts_(hosts), all_(all), found_(found) {}

    void inspect(ProxyKind kind, const std::vector<const Container*>& proxies) {
        if (kind == ProxyKind::Traefik) traefik_routes_ = traefik_routes(container_, all_);
        for (const Container* const proxy : proxies) {
            if (kind == ProxyKind::Traefik) {
                inspect_static_settings(*proxy);
                inspect_dynamic_settings(*proxy);
                continue;
            }
            if (kind == ProxyKind::NginxProxy) inspect_nginx_proxy(*proxy);
            if (kind == ProxyKind::Caddy) inspect_caddy(*proxy);
            for (const std::string& path : proxy->proxy.unreadable_files)
                add_unread_file(*proxy, path, "cannot be read from this machine");
            for (const std::string& path : proxy->proxy.unmounted_files)
                add_unread_file(*proxy, path, "is not mounted from this machine");
        }
        for (const Container& each : all_) {
            if (kind == ProxyKind::Traefik) inspect_file_routers(each.proxy.traefik);
        }
        if (!container_.labels.contains("scrimplb.allow")) inspect_addresses(kind, proxies);
    }

  private:
    void add(Unknown::Kind kind, std::string text) { found_.insert({kind, std::move(text)}); }

    void add_unread_file(const Container& proxy, const std::string& path, std::string_view why) {
        add(Unknown::Kind::Unread,
            fmt::format("{} in {} may contain access rules, but {}", path, proxy_name(proxy), why));
    }

    [[nodiscard]] bool is_given(Labels TraefikConfig::* settings) const {
        return std::ranges::any_of(all_, [settings](const Container& each) {
            return each.status == given_status && !(each.proxy.traefik.*settings).empty();
        });
    }

    [[nodiscard]] bool knows_entry_points() const {
        return !labels_below(find_static_settings(all_).value_or(Labels()), "entrypoints.").empty();
    }

    /// Traefik ignores its flags and variables if it finds a static file.
    void inspect_static_settings(const Container& traefik) {
        if (is_given(&TraefikConfig::static_settings)) return;
        const OldProxy& proxy = traefik.proxy;
        const std::string named = label_at(proxy.traefik.static_settings, "configfile");
        const bool has_read_file = proxy.traefik.has_read_static_file;
        std::string path = named.empty() ? "/etc/traefik/traefik.yml" : named;
        const auto unmounted = std::ranges::find_if(proxy.unmounted_files, is_static_file);
        const bool has_unmounted = unmounted != proxy.unmounted_files.end();
        if (named.empty() && has_unmounted) path = *unmounted;
        const bool may_have_file = !named.empty() || proxy.has_custom_image || has_unmounted ||
                                   !proxy.unreadable_files.empty();
        if (has_read_file || (!may_have_file && knows_entry_points())) return;
        add(may_have_file ? Unknown::Kind::Unread : Unknown::Kind::Missing,
            fmt::format("the entry points of {} may have access rules in a static file that is not "
                        "mounted, such as {}. If there is one, copy it to {}/",
                        proxy_name(traefik), path, given_folder));
    }

    void inspect_dynamic_settings(const Container& traefik) {
        const TraefikConfig& config = traefik.proxy.traefik;
        for (const std::string& path : traefik.proxy.unmounted_files) {
            if (is_dynamic_file(path, config.static_settings) &&
                !is_given(&TraefikConfig::dynamic_settings)) {
                add_unread_file(traefik, path,
                                fmt::format("is not mounted. Copy it to {}/", given_folder));
            }
        }
        const bool has_provider = !labels_below(config.static_settings, "providers.file.").empty();
        const auto is_read = [&traefik](const auto& setting) {
            return std::ranges::any_of(traefik.proxy.mounts, [&](const auto& mount) {
                return has_path_prefix(mount.first, setting.second) ||
                       has_path_prefix("/" + std::string(trimmed(setting.second, "./")),
                                       mount.first);
            });
        };
        if (has_provider && config.dynamic_settings.empty() &&
            !is_given(&TraefikConfig::dynamic_settings) &&
            (traefik.status == given_status ||
             std::ranges::none_of(labels_below(config.static_settings, "providers.file."),
                                  is_read))) {
            add(Unknown::Kind::Missing,
                fmt::format("the dynamic files that {} names may contain access rules, but are not "
                            "mounted. Copy them to {}/",
                            proxy_name(traefik), given_folder));
        }
    }

    /// The operator's dynamic files count even if there is no static file beside them.
    void inspect_file_routers(const TraefikConfig& config) {
        if (!config.dynamic_error.empty()) add(Unknown::Kind::Missing, config.dynamic_error);
        for (const auto& [name, router] : named_below(config.dynamic_settings, "http.routers.")) {
            const std::string rule = label_at(router, "rule");
            std::string effect;
            if (guards_a_host(router, traefik_routes_, all_)) {
                effect = "restricts access to " + rule;
            } else if (diverts_requests(router, container_, traefik_routes_, all_)) {
                effect = fmt::format("sends {} to the service {} instead of this container", rule,
                                     label_at(router, "service"));
            } else {
                continue;
            }
            add(Unknown::Kind::Unread,
                fmt::format("the router {}@file {}, and routers in files are not carried over",
                            name, effect));
        }
    }

    void inspect_nginx_proxy(const Container& proxy) {
        if (proxy.proxy.has_custom_image) {
            add(Unknown::Kind::Unread, fmt::format("{} was built from a custom image of "
                                                   "nginx-proxy, which may contain access rules "
                                                   "in /etc/nginx. Check its Dockerfile",
                                                   proxy_name(proxy)));
        }
        for (const auto& [path, lines] : proxy.proxy.nginx.files) {
            std::string_view name = path;
            if (skip(name, "htpasswd/") || skip(name, "certs/")) continue;
            if (skip(name, "vhost.d/")) {
                const auto is_ours = [name](const std::string& host) {
                    return name == host || name.starts_with(host + "_");
                };
                if (!is_ours("default") && std::ranges::none_of(hosts_, is_ours)) continue;
            }
            const std::set<std::string> directives = restricting_directives(lines);
            if (directives.empty()) continue;
            if (path == replaced_template_key) {
                add_unread_file(proxy, "the custom template /app/nginx.tmpl",
                                "is not carried over");
                continue;
            }
            add(Unknown::Kind::Unread,
                fmt::format("{}{} in {} may restrict access with directives that are not carried "
                            "over: {}",
                            path.starts_with('/') ? "the template " : "/etc/nginx/", path,
                            proxy_name(proxy), shortened_list(directives, 5)));
        }
    }

    void inspect_caddy(const Container& proxy) {
        const CaddyConfig& caddy = proxy.proxy.caddy;
        const auto is_configured = [&caddy](const std::string& host) {
            return caddy.configured_hosts.contains(host);
        };
        if (is_configured("*") || std::ranges::any_of(hosts_, is_configured))
            add_unread_file(proxy, caddy.caddyfile, "only its snippets are carried over");
        const auto binds = [](const auto& label) { return label.first.ends_with(".default_bind"); };
        if (std::ranges::any_of(proxy.labels, binds)) {
            add(Unknown::Kind::Unread,
                proxy_name(proxy) + " has default_bind, so its sites may be private");
        }
    }

    /// The address on which a proxy listens may be the only protection of its sites.
    void inspect_addresses(ProxyKind kind, const std::vector<const Container*>& proxies) {
        constexpr const char* fix =
            "Unless they are meant to be public, list the allowed networks in the label "
            "scrimplb.allow";
        const auto is_unpublished = [](const Container* each) {
            return publishes_no_site(each->proxy);
        };
        const auto is_container = [](const Container* each) {
            return each->status != given_status;
        };
        const auto first = std::ranges::find_if(proxies, is_container);
        if (first != proxies.end() && std::ranges::count_if(proxies, is_unpublished) ==
                                          std::ranges::count_if(proxies, is_container)) {
            add(Unknown::Kind::Unread,
                fmt::format(
                    "{} publishes no port for its sites, so they were reachable only through a "
                    "tunnel or another proxy. {}",
                    proxy_name(**first), fix));
        } else {
            for (const std::string& name : unpublished_entry_points(traefik_routes_)) {
                add(Unknown::Kind::Unread,
                    fmt::format("Traefik does not publish the port of the entry point {}, so its "
                                "sites were reachable only through a tunnel or another proxy. {}",
                                name, fix));
            }
        }
        // A router on a private entry point is rejected when its labels are read.
        if (kind == ProxyKind::Traefik && knows_entry_points()) return;
        for (const Container* const proxy : proxies) {
            for (const auto& [inner, outer] : proxy->proxy.published) {
                const auto address = parse_ip(outer.address);
                const bool is_web = is_any_of(inner, {"80/tcp", "443/tcp"}) || outer.port == 80 ||
                                    outer.port == 443 || proxy->proxy.published.size() == 1;
                if (!is_web || !address || !is_allowed(*address, private_networks())) continue;
                add(address->is_loopback() ? Unknown::Kind::LoopbackOnly : Unknown::Kind::Unread,
                    fmt::format("{} listens only on {}, so its sites may be private. {}",
                                proxy_name(*proxy), outer.address, fix));
            }
        }
    }

    const Container& container_;
    const HostSet& hosts_;
    std::span<const Container> all_;
    std::set<Unknown>& found_;
    std::vector<ForeignRoute> traefik_routes_;
};

/// The operator's files count as Traefik if they contain its static configuration.
std::vector<const Container*> proxies_of_kind(ProxyKind kind, std::span<const Container> all) {
    std::vector<const Container*> proxies;
    for (const Container& each : all) {
        const bool is_given = kind == ProxyKind::Traefik && each.status == given_status &&
                              !each.proxy.traefik.static_settings.empty();
        if (each.proxy.kind == kind || is_given) proxies.push_back(&each);
    }
    return proxies;
}

Unknown missing_proxy(ProxyKind kind, const Container& container, std::span<const Container> all) {
    const std::string text = fmt::format(
        "no {} container was found, so its access rules are unknown. {}", name_of(kind),
        kind == ProxyKind::Traefik
            ? fmt::format("Create that container again, or copy its files to {}/", given_folder)
            : "Create that container again; it does not have to run");
    const auto suspect = std::ranges::find_if(all, [&container](const Container& each) {
        return each.has_web_ports() && each.proxy.kind == ProxyKind::None &&
               each.id != container.id;
    });
    if (suspect == all.end()) return {Unknown::Kind::Missing, text};
    return {Unknown::Kind::Unread,
            fmt::format("{} publishes port 80 or 443 and may be the old proxy, but it is not "
                        "recognised as {}, so its access rules are unknown",
                        suspect->name, name_of(kind))};
}

}  // namespace

std::set<Unknown> unknowns_of(const Container& container, std::span<const Container> all) {
    const std::map<ProxyKind, HostSet> by_kind = foreign_hosts(container, all);
    std::set<Unknown> found;
    bool has_proxy = false;
    for (const auto& [kind, hosts] : by_kind) {
        const std::vector<const Container*> proxies = proxies_of_kind(kind, all);
        has_proxy = has_proxy || !proxies.empty();
        UnknownFinder(container, hosts, all, found).inspect(kind, proxies);
    }
    if (!has_proxy && !by_kind.empty())
        found.insert(missing_proxy(by_kind.begin()->first, container, all));
    return found;
}

Unknown partly_guarded_unknown(const RulePlace& prefix) {
    return {
        Unknown::Kind::Unread,
        fmt::format(
            "the guard on {0}{1} also covered longer names such as {1}.php, but Scrimp "
            "LB matches whole path segments. Add each such path to the guarded rule, then confirm",
            prefix.host, prefix.path)};
}

bool has_foreign_labels(const Container& container, std::span<const Container> all) {
    return !foreign_hosts(container, all).empty();
}

std::vector<const Container*> old_proxies_of(const Container& container,
                                             std::span<const Container> all) {
    std::vector<const Container*> proxies;
    for (const auto& [kind, hosts] : foreign_hosts(container, all))
        std::ranges::copy(proxies_of_kind(kind, all), std::back_inserter(proxies));
    return proxies;
}

bool share_foreign_host(const Container& one, const Container& other,
                        std::span<const Container> all) {
    std::map<ProxyKind, HostSet> others = foreign_hosts(other, all);
    return std::ranges::any_of(foreign_hosts(one, all), [&others](const auto& each) {
        return std::ranges::find_first_of(each.second, others[each.first]) != each.second.end();
    });
}

}  // namespace scrimp::plan
