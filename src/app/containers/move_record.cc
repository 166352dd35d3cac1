#include "app/containers/move_record.h"

#include "runtime/host/files.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::size_t move_record_bytes_max = std::size_t{4} << 20;

}  // namespace

Result<MoveRecord> read_move_record(const std::string& path) try {
    const auto text = runtime::read_file(path, move_record_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return MoveRecord();
    using Identities = std::set<std::string>;
    const Json contents = Json::parse(text->value_or(""));
    MoveRecord record{.confirmed = contents.at("confirmed").get<Identities>(),
                      .unconfirmed = contents.at("unconfirmed").get<Identities>(),
                      .known = contents.value("known", Identities())};
    if (const auto first = contents.find("first-run"); first != contents.end()) {
        record.first_run = {.migrated = first->at("migrated").get<Identities>(),
                            .upgraded = first->at("upgraded").get<Identities>(),
                            .known = first->at("known").get<Identities>(),
                            .is_pending = first->value("pending", false)};
    }
    return record;
} catch (const Json::exception&) {
    return fail(path + " is damaged; delete it, and run `scrimplb containers` again");
}

Result<void> write_move_record(const std::string& path, const MoveRecord& record) {
    Json contents{{"version", 1},
                  {"confirmed", record.confirmed},
                  {"unconfirmed", record.unconfirmed},
                  {"known", record.known}};
    if (const auto& first = record.first_run) {
        contents["first-run"] = {{"migrated", first->migrated},
                                 {"upgraded", first->upgraded},
                                 {"known", first->known},
                                 {"pending", first->is_pending}};
    }
    return runtime::replace_file(path, json_text(contents) + "\n", runtime::everybody);
}

}  // namespace scrimp::app
