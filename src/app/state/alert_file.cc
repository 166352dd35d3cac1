#include "app/state/alert_file.h"

#include <utility>
#include <vector>

#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

struct StoredAlerts {
    struct Entry {
        std::string key;
        bool is_degraded = false;
    };
    std::vector<Entry> open{};
    std::string failure{};
    std::int64_t version = 1;
};

void visit_fields(StructFields& json, StoredAlerts::Entry& entry) {
    json.required("key", entry.key, any_text);
    json.unless_empty("degraded", entry.is_degraded);
}

void visit_fields(StructFields& json, StoredAlerts& stored) {
    json.required("open", stored.open);
    json.unless_empty("failure", stored.failure, any_text);
    json.required("version", stored.version);
    json.check(stored.version == 1);
}

}  // namespace

AlertFile::AlertFile(runtime::FileThread& files, const std::string& directory,
                     const std::string& node_name)
    : files_(files), path_(runtime::state::alerts.path(directory, node_name)) {
    const auto parse = [](std::string_view text, std::size_t*) {
        return parse_struct<StoredAlerts>(text);
    };
    const auto loaded = runtime::load_stored<StoredAlerts>(runtime::state::alerts, path_, parse);
    if (!loaded.value) return;
    for (const auto& [key, is_degraded] : loaded.value->open) state_.open[key] = is_degraded;
    state_.failure = loaded.value->failure;
}

void AlertFile::save(AlertState state) {
    if (state == state_) return;
    state_ = std::move(state);
    if (path_.empty()) return;
    StoredAlerts stored{.failure = state_.failure};
    for (const auto& [key, is_degraded] : state_.open) stored.open.push_back({key, is_degraded});
    files_.writes().replace(path_, json_text(struct_json(std::move(stored))) + "\n");
}

}  // namespace scrimp::app
