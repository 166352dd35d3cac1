#include "app/containers/preview.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "app/containers/entry_places.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/application.h"
#include "service/containers/old_proxy.h"
#include "service/containers/sites.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

using service::Container;
using service::Labels;
using service::labels_below;

constexpr std::size_t preview_line_chars_max = 600;

void add_line(MovePreview& preview, std::string_view topic, const std::string& text) {
    preview.text +=
        fmt::format("{:<12}{}\n", topic, printable_message(text, preview_line_chars_max));
}

void add_obstacle(MovePreview& preview, std::string_view topic, const std::string& text) {
    preview.is_ready = false;
    add_line(preview, topic, text);
}

void add_site_lines(MovePreview& preview, const Json& keys) {
    const std::uint16_t port = listen_port_in(keys);
    std::string notes;
    for (const auto& each : keys.items()) {
        if (service::is_access_key(each.key())) notes += ", " + each.key();
    }
    if (keys.contains("redirect-to")) notes += ", 301 to " + string_at(keys, "redirect-to");
    if (value_at(keys, "response-headers").contains("access-control-allow-origin"))
        notes += ", CORS: the application must answer OPTIONS itself";
    const std::string suffix = port == 80 || port == 443 ? "" : ":" + std::to_string(port);
    for (const std::string& domain : texts_at(keys, "domains", service::domains_max)) {
        for (const std::string& path : paths_in(keys)) {
            add_line(preview, "",
                     fmt::format("  {}://{}{}{}{}", port == 80 ? "http" : "https", domain, suffix,
                                 path, notes));
        }
    }
}

void add_old_proxy(MovePreview& preview, const Container& proxy, std::span<const Container> all) {
    const std::string kind = service::proxy_kind_of(proxy);
    if (!kind.empty()) {
        add_line(preview, "old proxy",
                 proxy.name + "; sites that it serves itself go offline when you stop it");
    }
    if (kind == "traefik" && service::find_definition("static.providers.", all, "") == Labels() &&
        service::find_definition("static.entrypoints.", all, "") == Labels()) {
        add_obstacle(
            preview, "unknown",
            fmt::format("the entry points of {} may have access rules; copy its traefik.yml to {}",
                        proxy.name, service::given_folder));
    }
    if (proxy.labels.contains("file.fault"))
        add_obstacle(preview, "unknown", proxy.labels.at("file.fault"));
    for (const char* const section : {"file.http.routers.", "file.tcp.routers."}) {
        for (const auto& [name, router] : service::named_below(proxy.labels, section)) {
            if (service::label_at(router, "service").ends_with("@internal")) continue;
            add_obstacle(
                preview, "not moved",
                fmt::format("the router {}@file, {}: use `scrimplb serve`, with its guards", name,
                            service::label_at(router, "rule")));
        }
    }
    for (const auto& [name, text] : labels_below(proxy.labels, "file.vhost.d/"))
        add_line(preview, "not read", "the directives in vhost.d/" + name);
    if (proxy.labels.contains("proxy.caddyfile"))
        add_line(preview, "not read", proxy.labels.at("proxy.caddyfile") + ", except its snippets");
}

/// By project and service: the ports that are not published.
using MissingPorts = std::map<std::string, std::map<std::string, std::set<std::string>>>;

void add_missing_ports(MissingPorts& missing, const Container& container,
                       std::span<const Container> all, const ContainerHost& host) {
    const Container& owner = service::network_owner(container, all);
    if (owner.service.empty() || !owner.swarm_service.empty()) return;
    for (const auto& site :
         service::sites_of(container, all).value_or(std::vector<service::ContainerSite>())) {
        const auto inner = service::inner_port(site, container);
        if (inner && !site.keys.contains("redirect-to") &&
            !host.address_of(owner.network, *inner, ""))
            missing[owner.project][owner.service].insert(*inner);
    }
}

std::string overrides_text(const MissingPorts& missing) {
    std::string text;
    for (const auto& [project, services] : missing) {
        text += fmt::format(
            "\n# compose.override.yaml of {}. Set PRIVATE_ADDRESS in its .env.\nservices:\n",
            printable(project));
        for (const auto& [name, ports] : services) {
            text += fmt::format("  {}:\n    ports:\n", json_text(name));
            for (const std::string& port : ports)
                text += "      - \"${PRIVATE_ADDRESS:?the address of this node}::" + port + "\"\n";
        }
    }
    return text;
}

}  // namespace

MovePreview preview_move(std::span<const Container> containers,
                         const std::vector<ContainerEntry>& before, const ContainerHost& host) {
    MovePreview preview;
    MissingPorts missing;
    const std::vector<ContainerEntry> entries = container_entries(containers, before, host);
    for (const Container& container : containers) {
        if (container.status == service::removed_status) continue;
        const auto entry = std::ranges::find(entries, container.id, &ContainerEntry::id);
        if (!service::proxy_kind_of(container).empty() ||
            container.status == service::given_status) {
            add_old_proxy(preview, container, containers);
        } else if (container.status != "running") {
            add_line(preview, "not running", container.name);
        } else if (entry == entries.end()) {
            add_line(preview, "no site", container.name);
        } else if (!entry->refusal.empty()) {
            add_obstacle(preview, "refused", container.name + ": " + entry->refusal);
        } else if (entry->condition.state == service::Availability::Unhealthy) {
            add_obstacle(preview, "down",
                         std::string(service::words_of_reason(entry->condition.reason)));
            add_missing_ports(missing, container, containers, host);
        } else {
            add_line(preview, "served", container.name);
            for (const Json& keys : entry->applications) add_site_lines(preview, keys);
        }
    }
    add_line(preview, "result",
             preview.is_ready ? "ready for the move" : "not ready; keep the old proxy running");
    preview.text += overrides_text(missing);
    return preview;
}

}  // namespace scrimp::app
