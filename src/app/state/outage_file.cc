#include "app/state/outage_file.h"

#include <algorithm>

#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

struct StoredOutage {
    std::int64_t version = 1;
    bool is_down = false;
    std::int64_t at = 0;  ///< Unix seconds.
};

void visit_fields(StructFields& json, StoredOutage& stored) {
    json.required("version", stored.version);
    json.required("down", stored.is_down);
    json.required("at", stored.at);
    json.check(stored.version == 1 && stored.at >= 0);
}

}  // namespace

OutageFile::OutageFile(runtime::FileThread& files, const std::string& directory,
                       const std::string& node_name)
    : files_(files), path_(runtime::state::outage.path(directory, node_name)) {}

admin::OutageStatus OutageFile::load() const {
    const auto parse = [](std::string_view text, std::size_t*) {
        return parse_struct<StoredOutage>(text);
    };
    const auto loaded = runtime::load_stored<StoredOutage>(runtime::state::outage, path_, parse);
    const std::optional<StoredOutage>& stored = loaded.value;
    if (!stored) return {};
    const std::int64_t age = std::max<std::int64_t>(runtime::unix_seconds() - stored->at, 0);
    return {admin::OutageMessage{stored->is_down, age * 1000}};
}

void OutageFile::save(const admin::OutageStatus& status) {
    if (path_.empty()) return;
    const StoredOutage stored{.is_down = status.last->is_down,
                              .at = runtime::unix_seconds() - status.last->age_milliseconds / 1000};
    files_.writes().replace(path_, json_text(struct_json(stored)) + "\n");
}

}  // namespace scrimp::app
