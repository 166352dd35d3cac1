#include "plan/containers/container.h"

#include <algorithm>
#include <array>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/caddyfile.h"
#include "plan/containers/mistyped_labels.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

constexpr auto label_beginnings = std::to_array<std::string_view>(
    {"scrimplb.", "traefik.", "caddy", "com.github.nginx-proxy.", "env.virtual_",
     "env.network_access", "env.https_method", "env.hsts", "env.letsencrypt_host", "env.acme_host",
     "env.cert_name", "env.external_https_port"});

/// Other labels and variables may be large, or secret.
void keep(Container& container, const std::string& key, std::string_view value) {
    const auto begins = [&key](std::string_view each) { return key.starts_with(each); };
    if (std::ranges::any_of(label_beginnings, begins)) {
        container.labels[key] = key.ends_with("_multiports") ? value : trimmed(value);
    } else if (const std::string intended = intended_label(key); !intended.empty()) {
        std::string_view typed = key;
        container.typo = skip(typed, "env.") ? "the environment variable " : "the label ";
        container.typo.append(typed).append(" would be ignored; did you mean the label ");
        container.typo.append(intended).append("?");
    }
}

/// The members of an object; none of anything else.
const Json::object_t& members_at(const Json& object, std::string_view key) {
    static const Json::object_t none;
    const Json& value = value_at(object, key);
    return value.is_object() ? value.get_ref<const Json::object_t&>() : none;
}

void keep_labels(Container& container, const Json& config) {
    for (const auto& [key, value] : members_at(config, "Labels")) {
        // The last part of such a key is a user's name.
        const bool keeps_case = key.starts_with("caddy") && key.find("auth.") != std::string::npos;
        keep(container, keeps_case ? key : lower(trimmed(key)), read_text(value).value_or(""));
    }
    container.snippets = snippets_in_labels(container.labels);
}

bool is_loopback(const std::string& address) {
    return parse_ip(address).map(&Endpoint::is_loopback).value_or(false);
}

ContainerNetwork read_network(const Json& inspected) {
    const std::string mode = string_at(value_at(inspected, "HostConfig"), "NetworkMode");
    ContainerNetwork network{.is_host = mode == "host"};
    if (std::string_view owner = mode; skip(owner, "container:")) network.owner = owner;
    const Json& settings = value_at(inspected, "NetworkSettings");
    for (const auto& [name, each] : members_at(settings, "Networks")) {
        if (const auto ip = parse_ip(string_at(each, "IPAddress"))) {
            network.addresses[name] = ip->ip_text();
            if (const std::string mac = string_at(each, "MacAddress"); !mac.empty())
                network.mac_addresses.push_back(lower(mac));
        }
        if (const auto ip = parse_ip(string_at(each, "GlobalIPv6Address")))
            network.ipv6_addresses.push_back(ip->ip_text());
    }
    network.published = read_published(value_at(settings, "Ports"));
    return network;
}

}  // namespace

bool Container::has_web_ports() const {
    return std::ranges::any_of(fixed_ports, [](const auto& each) {
        return each.first.ends_with("/tcp") && (each.second.port == 80 || each.second.port == 443);
    });
}

Container read_container(const Json& inspected) {
    const Json& config = value_at(inspected, "Config");
    const Json& state = value_at(inspected, "State");
    const Json& labels = value_at(config, "Labels");
    const Json& signal = value_at(config, "StopSignal");
    Container container{.id = plain_text_at(inspected, "Id"),
                        .name = std::string(trimmed(plain_text_at(inspected, "Name"), "/")),
                        .project = plain_text_at(labels, "com.docker.compose.project"),
                        .service = plain_text_at(labels, "com.docker.compose.service"),
                        .created = plain_text_at(inspected, "Created"),
                        .started = plain_text_at(state, "StartedAt"),
                        .status = plain_text_at(state, "Status"),
                        .health = plain_text_at(value_at(state, "Health"), "Status"),
                        .exit_code = count_at(state, "ExitCode"),
                        .stop_signal = signal.is_number() ? signal.dump() : plain_text_of(signal),
                        .network = read_network(inspected),
                        .swarm_service = plain_text_at(labels, "com.docker.swarm.service.id"),
                        .process_id = count_at(state, "Pid")};
    for (const Json::object_t* ports :
         {&members_at(config, "ExposedPorts"),
          &members_at(value_at(inspected, "NetworkSettings"), "Ports")}) {
        for (const auto& [inner, unused] : *ports) {
            const auto port = parse_port(inner.substr(0, inner.find('/')));
            if (port && inner.ends_with("/tcp")) container.exposed.insert(*port);
        }
    }
    const Json& bindings = value_at(value_at(inspected, "HostConfig"), "PortBindings");
    container.fixed_ports =
        bindings.is_object() ? read_published(bindings) : container.network.published;
    // `docker compose run` copies the labels of a service.
    if (equal_but_for_case(string_at(labels, "com.docker.compose.oneoff"), "true"))
        return container;
    keep_labels(container, config);
    container.proxy = read_old_proxy(inspected);
    for (const Json& each : list_at(config, "Env")) {
        const std::string variable = read_text(each).value_or("");
        std::string_view value = variable;
        const std::string name = lower(take_until(value, '='));
        if (name != "virtual_env" && !value.empty()) keep(container, "env." + name, value);
    }
    return container;
}

void add_swarm_service(Container& task, const Json& service, const Json& gateway) {
    const Json& spec = value_at(service, "Spec");
    keep_labels(task, spec);
    task.project = plain_text_at(value_at(spec, "Labels"), "com.docker.stack.namespace");
    task.service = plain_text_at(spec, "Name");
    if (task.service.starts_with(task.project + "_"))
        task.service.erase(0, task.project.size() + 1);
    const std::string address =
        string_at(value_at(value_at(gateway, "Containers"), task.id), "IPv4Address");
    if (const auto ip = parse_ip(address.substr(0, address.find('/')))) {
        // Outside of the overlay its addresses may be those of other machines.
        task.network.addresses = {{"", ip->ip_text()}};
        task.network.ipv6_addresses.clear();
    }
    for (const Json& each : list_at(value_at(service, "Endpoint"), "Ports")) {
        const std::string inner =
            std::to_string(count_at(each, "TargetPort")) + "/" + string_at(each, "Protocol");
        if (const auto port = read_port(value_at(each, "PublishedPort")))
            task.network.published.try_emplace(inner, PublishedPort{"", *port});
    }
    if (!task.network.published.empty()) task.proxy.is_unpublished = false;
    const Json& files = value_at(value_at(spec, "TaskTemplate"), "ContainerSpec");
    for (const char* const kind : {"Configs", "Secrets"}) {
        for (const Json& each : list_at(files, kind)) {
            const std::string path = string_at(value_at(each, "File"), "Name");
            add_unmounted_file(task.proxy, path.starts_with('/') ? path : "/" + path);
        }
    }
}

const Container& network_owner(const Container& container, std::span<const Container> all) {
    const auto owner = std::ranges::find_if(all, [&container](const Container& each) {
        return each.id == container.network.owner || each.name == container.network.owner;
    });
    return owner == all.end() ? container : *owner;
}

ContainerNetwork forwardable_network(ContainerNetwork network) {
    network.ipv6_addresses.clear();
    if (network.addresses.empty()) return network;
    std::erase_if(network.published, [](const auto& each) { return !each.second.address.empty(); });
    return network;
}

Result<ContainerAddress> address_of(const ContainerNetwork& network, const std::string& inner,
                                    bool is_local, const std::string& preferred) {
    const std::string number = inner.substr(0, inner.find('/'));
    const std::uint16_t port = parse_port(number).value_or(0);
    if (network.is_host) return ContainerAddress{{""}, port};
    const auto published = network.published.find(inner);
    if (published != network.published.end() &&
        (is_local || !is_loopback(published->second.address))) {
        return ContainerAddress{{published->second.address}, published->second.port};
    }
    std::vector<std::string> hosts;
    for (const auto& [name, address] : network.addresses)
        hosts.insert(name == preferred ? hosts.begin() : hosts.end(), address);
    hosts.insert(hosts.end(), network.ipv6_addresses.begin(), network.ipv6_addresses.end());
    if (is_local && !hosts.empty()) return ContainerAddress{hosts, port};
    return fail("publishes no reachable port: add `-p PRIVATE_ADDRESS::" +
                (inner.ends_with("/tcp") ? number : inner) + "`");
}

}  // namespace scrimp::plan
