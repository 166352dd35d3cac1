#include "app/state/alert_file.h"

#include <utility>
#include <vector>

#include "app/state/state_files.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/stored_file.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

constexpr std::size_t alert_file_bytes_max = std::size_t{16} << 20;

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
    : files_(files),
      path_(directory.empty() ? "" : state_file_path(directory, node_name, "alerts.json")) {
    const auto parse = [](std::string_view text, std::size_t*) {
        return parse_struct<StoredAlerts>(text);
    };
    const auto loaded = runtime::read_stored<StoredAlerts>(path_, alert_file_bytes_max, parse);
    if (!loaded.fault.empty())
        runtime::log_warning(loaded.fault + "; the end of an outage may not be reported");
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
