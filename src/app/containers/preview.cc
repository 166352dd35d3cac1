#include "app/containers/preview.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/containers/entry_places.h"
#include "app/containers/serve_hint.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"
#include "plan/containers/file_routers.h"
#include "plan/containers/sites.h"
#include "service/application/access_control.h"
#include "service/application/application.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/shell.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using plan::Container;

constexpr std::size_t preview_line_chars_max = 600;

void add_line(MovePreview& preview, std::string_view topic, const std::string& text) {
    preview.text +=
        fmt::format("{:<12}{}\n", topic, printable_message(text, preview_line_chars_max));
}

void add_obstacle(MovePreview& preview, std::string_view topic, const std::string& text) {
    preview.is_ready = false;
    add_line(preview, topic, text);
}

/// A container that awaits approval is no part of a move, so it is no obstacle to one.
bool is_unapproved(const Container& container, const MovePlan& move) {
    const auto found = move.unknowns.find(container.id);
    return found != move.unknowns.end() &&
           std::ranges::count(found->second, plan::Unknown::Kind::Unapproved,
                              &plan::Unknown::kind) > 0;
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

void add_old_proxy(MovePreview& preview, const Container& container, const MovePlan& move) {
    const std::span<const Container> all = move.containers;
    const plan::OldProxy& proxy = container.proxy;
    if (proxy.kind != plan::ProxyKind::None) {
        add_line(preview, "old proxy",
                 container.name + "; sites that it serves itself go offline when you stop it");
    }
    // The operator's static file may have replaced one that cannot be read.
    if (!proxy.traefik.static_error.empty() && !plan::find_static_settings(all))
        add_obstacle(preview, "unreadable", proxy.traefik.static_error);
    if (!proxy.traefik.dynamic_error.empty())
        add_obstacle(preview, "unreadable", proxy.traefik.dynamic_error);
    for (const char* const section : {"http.routers.", "tcp.routers."}) {
        for (const auto& [name, router] :
             plan::named_below(proxy.traefik.dynamic_settings, section)) {
            if (plan::label_at(router, "service").ends_with("@internal")) continue;
            if (std::string_view(section).starts_with("http") &&
                plan::is_router_moved(router, move.served, all)) {
                add_line(preview, "moved", fmt::format("the router {}@file", name));
                continue;
            }
            add_obstacle(
                preview, "not moved",
                fmt::format("the router {}@file, {}: use `scrimplb serve`, with its guards. If "
                            "this line remains, remove the router from Traefik's file",
                            name, plan::label_at(router, "rule")));
        }
    }
    for (const auto& [name, text] : proxy.nginx.files) {
        if (!name.starts_with("htpasswd/") && !name.starts_with("certs/"))
            add_line(preview, "not read", "the directives in " + name);
    }
    if (!proxy.caddy.caddyfile.empty())
        add_line(preview, "not read", proxy.caddy.caddyfile + ", except its snippets");
}

void add_without_site(MovePreview& preview, const Container& container, const ContainerHost& host) {
    const std::string hint = serve_hint(container, host);
    add_line(preview, "no site", container.name);
    if (!hint.empty()) add_line(preview, "", "  to serve it, " + hint);
    if (host.is_balancer && container.has_web_ports()) {
        add_line(preview, "",
                 "  it publishes port 80 or 443, which the balancer needs. If it is a reverse "
                 "proxy, its sites are not moved");
    }
}

/// Why balancers would not serve the entry's applications.
std::set<std::string> rejections_of(const ContainerEntry& entry,
                                    std::span<const plan::Evaluation> evaluations) {
    std::set<std::string> reasons;
    for (const plan::Evaluation& evaluation : evaluations) {
        for (const plan::Rejection& rejection : evaluation.rejections) {
            const auto is_rejected = [&rejection](const Json& keys) {
                return rejection.application.empty() ||
                       equal_but_for_case(string_at(keys, "name"), rejection.application);
            };
            if (std::ranges::any_of(entry.applications, is_rejected))
                reasons.insert(evaluation.balancer + " would reject it: " + rejection.reason);
        }
    }
    return reasons;
}

void add_served(MovePreview& preview, const Container& container, const ContainerEntry& entry,
                const MovePlan& move) {
    if (move.unknowns.contains(container.id)) {
        add_line(preview, "closed", container.name + ", until you confirm these sites:");
    } else {
        add_line(preview, "served", container.name);
    }
    for (const Json& keys : entry.applications) add_site_lines(preview, keys);
    std::set<std::string> omitted;
    for (const plan::ContainerSite& site :
         plan::sites_of(container, move.containers).value_or(std::vector<plan::ContainerSite>()))
        omitted.insert(site.omitted_headers.begin(), site.omitted_headers.end());
    if (!omitted.empty()) {
        add_line(preview, "",
                 "  response headers that are not changed: " + shortened_list(omitted));
    }
}

/// Each unknown is listed once, followed by the command that confirms the running containers.
void add_unknowns(MovePreview& preview, const MovePlan& move, const std::string& config_file) {
    std::map<std::string, std::vector<std::string>> names_by_text;
    std::vector<std::string> names;
    for (const Container& container : move.containers) {
        const auto found = move.unknowns.find(container.id);
        if (found == move.unknowns.end() || container.status != "running") continue;
        if (is_unapproved(container, move)) {
            preview.has_unapproved = true;
        } else {
            preview.is_ready = false;
        }
        // The operator cannot review the sites of a rejected container.
        const auto entry = std::ranges::find(move.entries, container.id, &ContainerEntry::id);
        if (entry != move.entries.end() && entry->refusal.empty()) names.push_back(container.name);
        for (const plan::Unknown& each : found->second)
            names_by_text[each.text].push_back(container.name);
    }
    for (const auto& [text, concerned] : names_by_text)
        add_line(preview, "unknown", fmt::format("for {}: {}", shortened_list(concerned, 5), text));
    if (names.empty()) return;
    add_line(preview, "next",
             "add any missing guards as scrimplb.* labels. To serve the closed containers exactly "
             "as listed, run:");
    preview.text +=
        fmt::format("{:<14}sudo scrimplb containers {}{} --confirm {}\n", "", move.host.role(),
                    config_file.empty() ? "" : " --config-file " + shell_quoted(config_file),
                    fmt::join(names, " "));
}

/// A missing evaluation stops only a move, not a machine that uses our own labels.
void add_unchecked(MovePreview& preview, const MovePlan& move,
                   std::span<const plan::Evaluation> evaluations) {
    if (move.proposal.applications.empty()) return;
    const bool is_moving = std::ranges::any_of(move.containers, [&move](const Container& each) {
        return each.status == "running" && plan::has_foreign_labels(each, move.containers);
    });
    const auto add = is_moving ? add_obstacle : add_line;
    if (evaluations.empty()) {
        add(preview, "unchecked",
            "no balancer has checked these sites. Join the cluster with `scrimplb setup backend`, "
            "without --containers, and run this command again");
    }
    for (const plan::Evaluation& each : evaluations) {
        if (each.unchecked.empty()) continue;
        add(preview, "unchecked",
            fmt::format("{} has not checked these sites, because {}", each.balancer,
                        each.unchecked));
    }
}

/// By project and service: the ports that are not published.
using MissingPorts = std::map<std::string, std::map<std::string, std::set<std::string>>>;

void add_missing_ports(MissingPorts& missing, const Container& container,
                       std::span<const Container> all, const ContainerHost& host) {
    const Container& owner = plan::network_owner(container, all);
    if (owner.service.empty() || !owner.swarm_service.empty()) return;
    for (const auto& site :
         plan::sites_of(container, all).value_or(std::vector<plan::ContainerSite>())) {
        const auto inner = plan::inner_port(site, container);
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

MovePreview preview_move(const MovePlan& move, std::span<const plan::Evaluation> evaluations,
                         const std::string& config_file) {
    MovePreview preview;
    MissingPorts missing;
    for (const Container& container : move.containers) {
        if (container.status == plan::removed_status) continue;
        const auto entry = std::ranges::find(move.entries, container.id, &ContainerEntry::id);
        const bool is_proxy = container.proxy.kind != plan::ProxyKind::None;
        if (is_proxy || container.status == plan::given_status) {
            add_old_proxy(preview, container, move);
        } else if (container.status != "running") {
            add_line(preview, "not running", container.name);
        } else if (entry == move.entries.end()) {
            add_without_site(preview, container, move.host);
        } else if (!entry->refusal.empty()) {
            add_obstacle(preview, "refused", container.name + ": " + entry->refusal);
        } else if (entry->condition.state == service::Availability::Unhealthy) {
            add_obstacle(preview, "down",
                         std::string(service::words_of_reason(entry->condition.reason)));
            add_missing_ports(missing, container, move.containers, move.host);
        } else if (const auto reasons = rejections_of(*entry, evaluations); !reasons.empty()) {
            for (const std::string& reason : reasons)
                add_obstacle(preview, "refused", container.name + ": " + reason);
        } else {
            add_served(preview, container, *entry, move);
        }
    }
    add_unknowns(preview, move, config_file);
    add_unchecked(preview, move, evaluations);
    add_line(preview, "result",
             !preview.is_ready        ? "not ready; keep the old proxy running"
             : preview.has_unapproved ? "the closed containers stay private until you approve them"
             : move.proposal.applications.empty()
                 ? "nothing to move; no running container has a site"
                 : "ready for the move");
    preview.text += overrides_text(missing);
    return preview;
}

}  // namespace scrimp::app
