#include "service/members/policy.h"

#include <algorithm>
#include <iterator>

#include "base/lines.h"
#include "service/admission/permit.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/options_json.h"
#include "service/members/address_claims.h"
#include "service/table/lan.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// The most items of the operator's list that a refusal quotes.
constexpr std::size_t shown_max = 8;

template <class Item, class TextOf>
std::string listed(const std::vector<Item>& items, TextOf text_of) {
    std::string text;
    for (std::size_t i = 0; i < std::min(items.size(), shown_max); ++i)
        text.append(i == 0 ? "" : ", ").append(text_of(items[i]));
    return items.size() > shown_max ? text + " and more" : text;
}

bool has_rule_for(const RoutingPolicy& policy, const std::string& key) {
    return policy.overrides.contains(key) || policy.spoken.contains(key) ||
           policy.weights.contains(key);
}

bool rule_has_guard(const RoutingPolicy& policy, const std::string& key) {
    const auto found = policy.overrides.find(key);
    return found != policy.overrides.end() && has_guard(found->second.said);
}

bool rule_changes_paths(const RoutingPolicy& policy, const std::string& key) {
    const auto found = policy.overrides.find(key);
    return found != policy.overrides.end() &&
           (!found->second.said.paths.empty() ||
            std::ranges::count(found->second.unsaid, option_key::paths) > 0);
}

/// A container's site without TLS is a second application, NAME-80, on this port.
constexpr std::uint16_t twin_port = 80;

/// The keys of the rules with guards for the applications whose plain HTTP twin has this name.
std::vector<std::string> guarded_originals(const RoutingPolicy& policy, const std::string& name) {
    constexpr std::string_view suffix = "-80";
    // If NAME-80 exceeds 63 characters, it is cut to 50, followed by '-' and a fingerprint of 8.
    constexpr std::size_t kept_chars = 50;
    constexpr std::size_t shortened_chars = 59;
    constexpr std::size_t fitting_chars_max = 60;
    std::vector<std::string> keys;
    if (name.ends_with(suffix)) {
        keys.push_back(name.substr(0, name.size() - suffix.size()));
    } else if (name.size() == shortened_chars && name[kept_chars] == '-') {
        for (const auto& [key, rule] : policy.overrides) {
            if (key.size() > fitting_chars_max && key.starts_with(name.substr(0, kept_chars))) {
                keys.push_back(key);
            }
        }
    }
    std::erase_if(keys, [&](const std::string& key) { return !rule_has_guard(policy, key); });
    return keys;
}

/// The keys of the operator's rules for one domain of an application.
struct RuleKeys {
    std::vector<std::string> originals{};  ///< Of a twin. Only their guards apply, before `own`.
    std::vector<std::string> own{};        ///< In the order in which they apply.
    std::vector<std::string> former{};     ///< Only their guards apply.
    bool is_inner_path = false;            ///< Only set if one of `own` changes `paths`.
    friend auto operator<=>(const RuleKeys&, const RuleKeys&) = default;
};

RuleKeys rule_keys_of(const RoutingPolicy& policy, const Application& application,
                      const Domain& domain, const FormerNames& former_names,
                      const IsInnerPath& is_inner_path) {
    RuleKeys keys{.own = wildcards_around(domain.text())};
    keys.own.push_back(application.name.folded());
    std::ranges::reverse(keys.own);
    keys.own.push_back(domain.text());
    std::erase_if(keys.own, [&](const std::string& key) { return !has_rule_for(policy, key); });
    const bool may_be_twin = application.listen_port == twin_port;
    if (may_be_twin) keys.originals = guarded_originals(policy, application.name.folded());
    const auto guards = [&](const std::string& key) { return rule_has_guard(policy, key); };
    if (former_names && keys.originals.empty() && std::ranges::none_of(keys.own, guards)) {
        for (const std::string& name : former_names(application, domain)) {
            if (guards(name)) keys.former.push_back(name);
            if (!may_be_twin) continue;
            std::ranges::move(guarded_originals(policy, name), std::back_inserter(keys.former));
        }
    }
    const auto moves = [&](const std::string& key) { return rule_changes_paths(policy, key); };
    keys.is_inner_path =
        is_inner_path && std::ranges::any_of(keys.own, moves) && is_inner_path(application, domain);
    return keys;
}

/// Restores the announced paths if they lie within those that the rules have set.
void keep_inner_paths(const Application& announced, Application& ruled) {
    const auto is_within = [&ruled](std::string_view path) {
        return std::ranges::any_of(paths_of(ruled), [path](std::string_view outer) {
            return is_path_within(without_slash(path), without_slash(outer));
        });
    };
    if (std::ranges::all_of(paths_of(announced), is_within))
        ruled = with_paths(ruled, announced.options->paths);
}

/// Resolves "." and "..", and removes repeated and final slashes. The root becomes empty.
std::string normalized_path(std::string_view path) {
    std::string normal;
    while (!path.empty()) {
        const std::string_view name = take_until(path, '/');
        if (name == "..") {
            normal.resize(normal.empty() ? 0 : normal.rfind('/'));
        } else if (!name.empty() && name != ".") {
            normal.append("/").append(name);
        }
    }
    return normal;
}

void apply_rule(const RoutingPolicy& policy, const std::string& key, std::string_view node_name,
                Application& application) {
    if (const auto found = policy.overrides.find(key); found != policy.overrides.end()) {
        application.options = SharedOptions(apply(found->second, *application.options));
    }
    if (const auto found = policy.spoken.find(key); found != policy.spoken.end()) {
        application.protocol = found->second;
    }
    if (const auto found = policy.weights.find(key); found != policy.weights.end()) {
        const auto wanted = std::ranges::find_if(found->second, [&](const NodeWeight& each) {
            return matches(each.pattern, node_name);
        });
        if (wanted != found->second.end()) application.weight = wanted->weight;
    }
}

void apply_guard(const Options& rule, Application& application) {
    const Options* const both[] = {&rule, &*application.options};
    application.options = application.options.edited([&](auto& each) { merge_guards(each, both); });
}

std::optional<std::string> hidden_visitor_refusal(const std::vector<Endpoint>& engine_addresses,
                                                  const Options& options) {
    if (!engine_addresses.empty() && allows_lan(options)) {
        return "allow: `lan` would be the container's own network, from which any visitor can "
               "appear; list the networks instead, or run the balancer with `network_mode: host`";
    }
    std::string allowed;
    for (const Endpoint& address : engine_addresses) {
        const auto contains = [&](const Network& each) { return each.contains(address); };
        const auto is_everybody = [&](const Network& each) {
            return contains(each) && each.prefix == 0;
        };
        if (std::ranges::any_of(options.allow, contains) &&
            std::ranges::none_of(options.allow, is_everybody) &&
            std::ranges::none_of(options.deny, contains)) {
            allowed += (allowed.empty() ? "" : ",") + address.ip_text();
        }
    }
    if (allowed.empty()) return std::nullopt;
    return "allow: the container engine can make any visitor appear as " + allowed +
           "; add that to `deny`, or run the balancer with `network_mode: host`";
}

}  // namespace

std::string page_in_maintenance(const Options& options, const RoutingPolicy& policy) {
    if (!options.maintenance_page.empty()) return options.maintenance_page;
    return policy.maintenance_page.empty() ? options.error_page : policy.maintenance_page;
}

bool can_hold_requests(const Application& application) {
    const Options& options = *application.options;
    // The proxy serves folders and redirects itself, so there is no process to wait for.
    return has_requests(application) && !is_static_folder(options) && options.redirect_to.empty();
}

std::optional<RefusalCause> unsupported(const RoutingPolicy& policy,
                                        const Application& application) {
    const auto& [protocols, ports, lacks, unheeded, http_ports, port_without_grpc,
                 passthrough_fault, rejects_underscore_headers, holds_requests, has_cache,
                 device_networks, overrides, spoken, weights, maintenance_page, private_paths,
                 private_directories, engine_addresses] = policy;
    if (!protocols.empty() && std::ranges::count(protocols, application.protocol) == 0) {
        return "protocol: " + std::string(name_of(application.protocol)) +
               " is not supported by this balancer; supported-protocols lists " +
               listed(protocols, [](Protocol each) { return name_of(each); });
    }
    const bool listens = std::ranges::any_of(ports, [&](const PortRange& range) {
        return range.first <= application.listen_port && application.listen_port <= range.last;
    });
    const auto wrong_port = [&application](const std::string& reason) {
        return RefusalCause(RefusalKind::ListenPort,
                            std::to_string(application.listen_port) + " " + reason);
    };
    if (!ports.empty() && !listens)
        return wrong_port("is not supported by this balancer; supported-listen-ports lists " +
                          listed(ports, port_range_text));
    if (application.protocol == Protocol::Tcp &&
        std::ranges::count(http_ports, application.listen_port) > 0)
        return wrong_port("is used for HTTP on this balancer; tcp needs another port");
    if (application.options->plain_http == true && !http_ports.empty() &&
        application.listen_port == http_ports.back())
        return wrong_port("has TLS on this balancer; plain-http needs another port");
    if (is_grpc(application.protocol) && port_without_grpc != 0 &&
        is_plain(application, port_without_grpc))
        return wrong_port("supports only HTTP/1.1 on this balancer; grpc needs another port");
    if (auto conflict = option_conflict(application)) return conflict;
    const bool needs_tls = passes_tls(application) || !application.options->client_ca.empty();
    if (needs_tls && !http_ports.empty() && application.listen_port == http_ports.front())
        return wrong_port("has no TLS on this balancer, which tls-passthrough and client-ca need");
    if (passes_tls(application) && !passthrough_fault.empty()) {
        return "tls-passthrough: " + passthrough_fault;
    }
    if (rejects_underscore_headers && application.options->underscore_headers == true)
        return "underscore-headers: this balancer's proxy cannot combine it with trusted-proxies "
               "or identity-proxies";
    if (auto reason = hidden_visitor_refusal(engine_addresses, *application.options)) return reason;
    if (!unheeded.empty()) {
        const std::vector<std::string_view> keys = essential_keys(*application.options);
        if (const auto key = std::ranges::find_first_of(keys, unheeded); key != keys.end()) {
            return std::string(*key) +
                   ": this balancer's template does not use this option, so the site would be "
                   "unprotected";
        }
    }
    return lacks == nullptr ? std::nullopt : lacks(application);
}

std::optional<std::string> private_folder_refusal(const RoutingPolicy& policy,
                                                  std::string_view folder) {
    if (folder.empty()) return std::nullopt;
    const std::string served = normalized_path(folder);
    const auto refusal = [folder](const std::string& relation) {
        return "folder: " + std::string(folder) + " " + relation +
               ", which is private to the balancer; move the site's files to a folder of their "
               "own, such as /srv/www";
    };
    for (const auto* const paths : {&policy.private_directories, &policy.private_paths}) {
        for (const std::string& path : *paths) {
            if (is_path_within(normalized_path(path), served)) {
                return refusal("would publish " + path);
            }
        }
    }
    for (const std::string& directory : policy.private_directories) {
        if (is_path_within(served, normalized_path(directory))) {
            return refusal("is inside " + directory);
        }
    }
    return std::nullopt;
}

std::optional<std::string> device_refusal(const RoutingPolicy& policy,
                                          const Application& application, bool is_own) {
    if (!is_own && !local_path(*application.options).empty()) {
        return local_path_key(*application.options) +
               ": only a balancer's own files may name a path; serve it on the balancer";
    }
    if (auto refusal = private_folder_refusal(policy, application.options->folder)) return refusal;
    const std::string& host = application.options->application_host;
    if (host.empty()) return std::nullopt;
    const std::string subject = "application-host: " + host;
    const auto address = parse_ip(host);
    if (!address) return subject + " cannot be resolved on the node that announces it";
    if (is_own) return std::nullopt;
    if (is_no_host(*address))
        return subject +
               " is a link-local or cloud-internal address; configure the application on the "
               "balancer itself";
    // A wide network must not include the balancer's own services.
    const auto allows = [&](const Network& network) {
        return network.contains(*address) && network.base.is_loopback() == address->is_loopback();
    };
    if (std::ranges::any_of(policy.device_networks, allows)) return std::nullopt;
    return subject + " is not in device-networks of this balancer; add its network there";
}

bool sets_guard(const RoutingPolicy& policy, const std::string& key) {
    return rule_has_guard(policy, key) || !guarded_originals(policy, key).empty();
}

std::vector<Application> overridden(const RoutingPolicy& policy, std::string_view node_name,
                                    const Application& application, const FormerNames& former_names,
                                    std::set<std::string>* used, const IsInnerPath& is_inner_path) {
    if (policy.overrides.empty() && policy.spoken.empty() && policy.weights.empty()) return {};
    std::map<RuleKeys, std::vector<Domain>> groups;
    for (const Domain& domain : application.domains) {
        groups[rule_keys_of(policy, application, domain, former_names, is_inner_path)].push_back(
            domain);
    }
    if (groups.size() == 1 && groups.contains({})) return {};
    // TCP and UDP know no domain, so all rules apply to the whole port.
    const bool is_whole = is_stream(application.protocol);
    std::vector<Application> parts;
    for (auto& [keys, domains] : groups) {
        if (parts.empty() || !is_whole) parts.push_back(application);
        Application& part = parts.back();
        if (!is_whole) part.domains = std::move(domains);
        for (const std::string& key : keys.originals) {
            apply_guard(policy.overrides.at(key).said, part);
        }
        for (const std::string& key : keys.own) apply_rule(policy, key, node_name, part);
        if (keys.is_inner_path) keep_inner_paths(application, part);
        for (const std::string& key : keys.former) apply_guard(policy.overrides.at(key).said, part);
        if (used == nullptr) continue;
        used->insert(keys.originals.begin(), keys.originals.end());
        used->insert(keys.own.begin(), keys.own.end());
        used->insert(keys.former.begin(), keys.former.end());
    }
    return parts;
}

void MaintenanceList::add(const MaintenanceTarget& target, std::string_view words) {
    all_.insert_or_assign(target, Condition{Availability::Maintenance,
                                            reason_with_words(reason::maintenance, words)});
}

bool MaintenanceList::remove(const MaintenanceTarget& target) {
    if (!target.application.empty()) return all_.erase(target) > 0;
    return std::erase_if(all_, [&](const auto& each) {
               return each.first.member_name == target.member_name;
           }) > 0;
}

const Condition* MaintenanceList::find(const std::string& member_name,
                                       const std::string& application) const {
    if (all_.empty()) return nullptr;
    auto said = all_.find({member_name, application});
    if (said == all_.end()) said = all_.find({member_name});
    return said == all_.end() ? nullptr : &said->second;
}

bool MaintenanceList::concerns(const std::string& member_name) const {
    const auto first = all_.lower_bound({member_name});
    return first != all_.end() && first->first.member_name == member_name;
}

}  // namespace scrimp::service
