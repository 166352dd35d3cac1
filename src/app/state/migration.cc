#include "app/state/migration.h"

#include <utility>
#include <vector>

#include "app/state/state_directory.h"
#include "runtime/host/files.h"
#include "runtime/host/state_layout.h"
#include "service/application/access_control.h"
#include "service/sites/site_records.h"
#include "service/sites/snapshot.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// The records have the version 0, so that those of any other balancer replace them.
void add_reservation(const Json& entry, service::SiteRecords& records) {
    std::vector<std::string> members = texts_at(entry, "others", service::former_members_max - 1);
    members.push_back(plain_text_at(entry, "member"));
    const std::int64_t since = count_at(entry, "since");
    const auto place = service::parse_place(entry);
    if (!place || members.back().empty() || since == 0) return;
    const service::Application whole = service::parse_application(entry).value_or(*place);
    for (service::Application& site : service::split_by_site(service::place_of(whole)))
        records.sites.push_back({std::move(site), 0, since, false, members});
    // A value that cannot be read counts as guarded.
    const bool is_unreadable =
        value_at(entry, "guarded") != false && !service::has_guard(*place->options);
    for (service::RuleRecord& rule : service::rules_of(*place, is_unreadable)) {
        for (const std::string& member : members) rule.holders[member];
        records.rules.push_back(std::move(rule));
    }
}

}  // namespace

std::optional<std::string> migrated_snapshot(std::string_view text) {
    if (text.find("\"member\"") == std::string_view::npos) return std::nullopt;
    Result<Json> snapshot = parse_json(text, service::snapshot_limits);
    if (!snapshot || value_at(*snapshot, "version") != 1) return std::nullopt;
    service::SiteRecords records;
    for (const Json& entry : list_at(*snapshot, "closed")) add_reservation(entry, records);
    if (records.sites.empty()) return std::nullopt;
    for (Json& entry : (*snapshot)["closed"]) {
        if (entry.is_object()) entry.erase("member");
    }
    service::write_site_records(*snapshot, records);
    return json_text(*snapshot) + "\n";
}

Result<void> migrate_state(const std::string& directory, const std::string& node_name) {
    if (directory.empty()) return {};
    // Earlier releases let everybody read some files that contain password hashes.
    for (const auto& paths : {rewritten_state_files(directory, node_name),
                              paths_in_folder(runtime::state::generations.path(directory)),
                              paths_in_folder(runtime::state::certificates.path(directory))}) {
        for (const std::string& path : paths) runtime::restrict_file(path);
    }
    // The node also reads the files of its former names.
    for (const std::string& path : paths_in_folder(directory)) {
        if (!path.ends_with(".members.json")) continue;
        const auto text = runtime::read_file(path, service::memory_bytes_max).value_or("");
        const auto migrated = migrated_snapshot(text.value_or(""));
        if (!migrated) continue;
        if (const Result<void> written = runtime::replace_file(path, *migrated); !written) {
            return fail("cannot convert the state of an earlier version: " +
                        written.error().message);
        }
    }
    return {};
}

}  // namespace scrimp::app
