#include "admin/judgement/offline.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t format_version = 1;

std::optional<RouteRow> read_served(const Json& entry) {
    RouteRow route{.application = plain_text_at(entry, "application"),
                   .listen_port = read_port(value_at(entry, "port")).value_or(0),
                   .protocol = plain_text_at(entry, "protocol"),
                   .domains = texts_at(entry, "domains", offline_places_max),
                   .paths = texts_at(entry, "paths", offline_places_max),
                   .backends_before = static_cast<std::size_t>(count_at(entry, "backends"))};
    if (route.application.empty() || route.listen_port == 0) return std::nullopt;
    return route;
}

service::Role role_named(std::string_view name) {
    constexpr std::array roles{service::Role::Backend, service::Role::LoadBalancer};
    const auto* const found =
        std::ranges::find(roles, name, [](service::Role role) { return service::name_of(role); });
    return found == roles.end() ? service::Role::Unknown : *found;
}

std::optional<OfflineRow> read_machine(const Json& entry) {
    const Json& since = value_at(entry, "since");
    OfflineRow machine{.name = plain_text_at(entry, "name"),
                       .address = plain_text_at(entry, "address"),
                       .role = role_named(plain_text_at(entry, "role"))};
    if (machine.name.empty() || !since.is_number_integer()) return std::nullopt;
    machine.since = since.get<std::int64_t>();
    machine.peers_before = static_cast<std::size_t>(count_at(entry, "peers"));
    for (const Json& each : list_at(entry, "served")) {
        if (auto route = read_served(each)) machine.served.push_back(*std::move(route));
    }
    return machine;
}

template <class Item>
void shorten(std::vector<Item>& items, std::size_t most) {
    if (items.size() > most)
        items.erase(items.begin() + static_cast<std::ptrdiff_t>(most), items.end());
}

void add_row(std::vector<OfflineRow>& rows, OfflineRow machine) {
    shorten(machine.served, offline_served_max);
    for (RouteRow& route : machine.served) {
        shorten(route.domains, offline_places_max);
        shorten(route.paths, offline_places_max);
    }
    const auto place = std::ranges::lower_bound(rows, machine.name, {}, &OfflineRow::name);
    if (place != rows.end() && place->name == machine.name) {
        machine.since = std::min(machine.since, place->since);
        *place = std::move(machine);
        return;
    }
    rows.insert(place, std::move(machine));
    if (rows.size() > offline_max) {
        rows.erase(std::ranges::min_element(rows, {}, &OfflineRow::since));
    }
}

bool remove_row(std::vector<OfflineRow>& rows, std::string_view name) {
    return std::erase_if(rows, [name](const OfflineRow& row) { return row.name == name; }) > 0;
}

Json rows_json(const std::vector<OfflineRow>& rows) {
    Json machines = Json::array();
    for (const OfflineRow& row : rows) {
        Json served = Json::array();
        for (const RouteRow& route : row.served) {
            served.push_back({{"application", route.application},
                              {"port", route.listen_port},
                              {"protocol", route.protocol},
                              {"domains", route.domains},
                              {"paths", route.paths},
                              {"backends", route.backends_before}});
        }
        machines.push_back({{"name", row.name},
                            {"address", row.address},
                            {"role", service::name_of(row.role)},
                            {"since", row.since},
                            {"peers", row.peers_before},
                            {"served", std::move(served)}});
    }
    return machines;
}

}  // namespace

void OfflineMachines::add(OfflineRow machine) {
    add_row(rows_, std::move(machine));
}

bool OfflineMachines::remove(std::string_view name) {
    return remove_row(rows_, name);
}

void OfflineMachines::add_balancer(OfflineRow balancer) {
    balancer.served.clear();
    add_row(balancers_, std::move(balancer));
}

bool OfflineMachines::remove_balancer(std::string_view name) {
    return remove_row(balancers_, name);
}

bool OfflineMachines::expire(std::int64_t now) {
    const auto is_old = [now](const OfflineRow& row) {
        return now - row.since >= offline_kept_seconds;
    };
    return std::erase_if(rows_, is_old) + std::erase_if(balancers_, is_old) > 0;
}

std::string OfflineMachines::render() const {
    Json all{{"version", format_version}, {"machines", rows_json(rows_)}};
    if (!balancers_.empty()) all["balancers"] = rows_json(balancers_);
    return json_text(all) + "\n";
}

Result<OfflineMachines> OfflineMachines::parse(std::string_view text, std::size_t* unreadable) {
    const Result<Json> json = parse_json(text, {.bytes_max = offline_bytes_max});
    if (!json) return tl::unexpected(json.error());
    if (value_at(*json, "version") != format_version) {
        return fail("its format is not known; a later version may have written it");
    }
    OfflineMachines machines;
    const auto read = [&](std::string_view key, std::vector<OfflineRow>& rows) {
        for (const Json& entry : list_at(*json, key)) {
            if (auto machine = read_machine(entry)) {
                add_row(rows, *std::move(machine));
            } else if (unreadable != nullptr) {
                ++*unreadable;
            }
        }
    };
    read("machines", machines.rows_);
    read("balancers", machines.balancers_);
    return machines;
}

}  // namespace scrimp::admin
