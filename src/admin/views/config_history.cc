#include "admin/views/lists.h"

#include "text/dates.h"
#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {

std::string generations_json(const GenerationsView& view) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("generations");
    for (const GenerationRow& row : view.generations) {
        json.begin_object();
        json.field("generation", row.name);
        json.field("at", rfc3339(row.at));
        json.field("revision", row.revision);
        json.field("bytes", row.bytes);
        json.field("why", row.why);
        json.field("served", row.served);
        json.field("pinned", row.pinned);
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string generations_text(const GenerationsView& view) {
    if (view.generations.empty()) return "no configuration has been saved yet\n";
    TextTable table({"GENERATION", "AGE", "BYTES", "STATE", "WHY"});
    for (const GenerationRow& row : view.generations) {
        const std::string state = row.pinned ? "pinned" : row.served ? "served" : "-";
        table.add(
            {row.name, age_text(view.now, row.at), std::to_string(row.bytes), state, row.why});
    }
    return table.text();
}

}  // namespace scrimp::admin
