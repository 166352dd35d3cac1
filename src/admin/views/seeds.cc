#include "admin/views/lists.h"

#include <utility>

#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {

std::string seeds_json(const SeedsView& view) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("seeds");
    for (const SeedRow& seed : view.seeds) {
        json.begin_object();
        json.field("provider", seed.provider);
        json.field("address", seed.address);
        if (seed.age) json.field("age_seconds", seed.age->count());
        json.field("expired", seed.expired);
        json.end_object();
    }
    json.end_list();
    json.begin_list("faults");
    for (const SeedFault& fault : view.faults) {
        json.begin_object();
        json.field("provider", fault.provider);
        json.field("reason", fault.reason);
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string seed_json(std::string_view address) {
    JsonWriter json;
    json.begin_object();
    json.field("address", address);
    json.end_object();
    return std::move(json).take();
}

std::string seeds_text(const SeedsView& view) {
    TextTable table({"PROVIDER", "ADDRESS", "AGE", "STATE"});
    for (const SeedRow& seed : view.seeds) {
        table.add({seed.provider, seed.address, seed.age ? age_text(seed.age->count(), 0) : "-",
                   seed.expired ? "expired" : "good"});
    }
    return table.empty() ? "no seed is published\n" : table.text();
}

}  // namespace scrimp::admin
