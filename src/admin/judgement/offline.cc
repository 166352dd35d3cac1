#include "admin/judgement/offline.h"

#include <algorithm>
#include <utility>

#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

static void visit_fields(StructFields& json, RouteRow& route) {
    json.required("application", route.application);
    json.required("port", route.listen_port);
    json.optional("protocol", route.protocol);
    json.optional("domains", route.domains, {.entries = offline_places_max});
    json.optional("paths", route.paths, {.entries = offline_places_max});
    json.optional("backends", route.backends_before);
    json.check(!route.application.empty() && route.listen_port != 0);
}

static void visit_fields(StructFields& json, OfflineRow& machine) {
    json.required("name", machine.name);
    json.optional("address", machine.address);
    json.named("role", machine.role, service::Role::Unknown);
    json.required("since", machine.since);
    json.optional("peers", machine.peers_before);
    json.optional("served", machine.served);
    json.check(!machine.name.empty());
}

namespace {

constexpr std::int64_t format_version = 1;

struct OfflineFile {
    std::int64_t version = 0;
    std::vector<OfflineRow> machines{};
    std::vector<OfflineRow> balancers{};
};

void visit_fields(StructFields& json, OfflineFile& file) {
    json.required("version", file.version);
    json.optional("machines", file.machines);
    json.unless_empty("balancers", file.balancers);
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
    return json_text(struct_json(OfflineFile{format_version, rows_, balancers_})) + "\n";
}

Result<OfflineMachines> OfflineMachines::parse(std::string_view text, std::size_t* unreadable) {
    const Result<Json> json = parse_json(text, {.bytes_max = offline_bytes_max});
    if (!json) return tl::unexpected(json.error());
    auto file = read_struct<OfflineFile>(*json, unreadable);
    if (!file || file->version != format_version) {
        return fail("its format is not known; a later version may have written it");
    }
    OfflineMachines machines;
    for (OfflineRow& row : file->machines) machines.add(std::move(row));
    for (OfflineRow& row : file->balancers) machines.add_balancer(std::move(row));
    return machines;
}

}  // namespace scrimp::admin
