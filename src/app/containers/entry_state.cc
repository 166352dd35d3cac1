#include "app/containers/entry_state.h"

#include "app/config/fields.h"
#include "base/strings.h"
#include "service/application/options_json.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

using service::Availability;

constexpr std::size_t refusal_chars_max = 400;

/// The entry has one application for each of the sites.
Result<void> add_addresses(ContainerEntry& entry, plan::Container container,
                           std::span<const plan::ContainerSite> sites,
                           std::span<const plan::Container> all, const ContainerHost& host) {
    container.network = plan::ContainerNetwork(plan::network_owner(container, all).network);
    for (std::size_t i = 0; i < entry.applications.size(); ++i) {
        Json& keys = entry.applications[i];
        if (keys.contains(service::option_key::redirect_to)) continue;
        const auto inner = plan::inner_port(sites[i], container);
        if (!inner) return tl::unexpected(inner.error());
        const auto address = host.address_of(
            container.network, *inner, plan::label_at(container.labels, "traefik.docker.network"));
        if (!address) return tl::unexpected(address.error());
        if (const auto outer = container.network.published.find(*inner);
            outer != container.network.published.end()) {
            entry.published.push_back(
                {string_at(keys, "name"), outer->second.address, outer->second.port});
        }
        keys["application-port"] = address->port;
        const std::string chosen = address->hosts.size() > 1
                                       ? host.choose(address->hosts, address->port)
                                       : address->hosts.front();
        if (!chosen.empty()) keys[service::option_key::application_host] = chosen;
    }
    return {};
}

}  // namespace

ContainerEntry make_entry(const plan::Container& container, const ResolvedSites& resolved,
                          std::span<const plan::Container> all, const ContainerHost& host) {
    ContainerEntry entry{.id = container.id,
                         .name = container.name,
                         .service = container.identity(),
                         .created = container.created,
                         .is_unconfirmed = !resolved.is_unapproved && !resolved.unknowns.empty(),
                         .is_unapproved = resolved.is_unapproved};
    if (!resolved.sites) {
        entry.refusal = printable_message(resolved.sites.error().message, refusal_chars_max);
        return entry;
    }
    for (const plan::ContainerSite& site : *resolved.sites) entry.applications.push_back(site.keys);
    const auto place = [&] { return add_addresses(entry, container, *resolved.sites, all, host); };
    if (container.status == "stopping" ||
        (container.status == "running" && host.stopping.contains(container.id))) {
        if (const auto placed = place(); !placed) take_down(entry, placed.error().message);
        entry.condition = condition_with(Availability::Draining, entry, "is stopping");
    } else if (container.status != "running") {
        take_down(entry, container.has_stopped()
                             ? "has stopped with exit code " + std::to_string(container.exit_code)
                             : "is " + container.status + ", not running");
    } else if (const auto placed = place(); !placed) {
        take_down(entry, placed.error().message);
    } else if (container.health == "starting") {
        entry.condition =
            condition_with(Availability::Initial, entry, "has not passed its HEALTHCHECK yet");
    } else if (container.health == "unhealthy") {
        entry.condition = condition_with(Availability::Unhealthy, entry, "fails its HEALTHCHECK");
    }
    return entry;
}

}  // namespace scrimp::app
