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
    const Json record = Json::parse(text->value_or(""));
    return MoveRecord{.confirmed = record.at("confirmed").get<std::set<std::string>>(),
                      .unconfirmed = record.at("unconfirmed").get<std::set<std::string>>()};
} catch (const Json::exception&) {
    return fail(path + " is damaged; delete it, and run `scrimplb containers` again");
}

Result<void> write_move_record(const std::string& path, const MoveRecord& record) {
    const Json contents{
        {"version", 1}, {"confirmed", record.confirmed}, {"unconfirmed", record.unconfirmed}};
    return runtime::replace_file(path, json_text(contents) + "\n", runtime::everybody);
}

}  // namespace scrimp::app
