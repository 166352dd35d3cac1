#include "service/routing/change_records.h"

#include <optional>
#include <string>
#include <utility>

#include "service/application/option_values.h"
#include "service/application/single_option.h"
#include "service/routing/places.h"
#include "service/routing/site_records.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr FieldLimits writer_limits{.chars = 16};
constexpr FieldLimits machine_limits{.chars = 255, .entries = change_writers_max};
constexpr FieldLimits history_limits{.entries = concurrent_changes_max * history_digests_max};
/// The end of the year 9999, which is the last time that can be printed.
constexpr std::int64_t change_time_max = 253'402'300'799;

struct ReplacedVersion {
    std::string writer;
    std::int64_t version = 0;
};

void visit_fields(StructFields& json, ReplacedVersion& replaced) {
    json.required("writer", replaced.writer, writer_limits);
    json.required("version", replaced.version);
}

}  // namespace

static void visit_fields(StructFields& json, PastDigest& entry) {
    json.required("digest", entry.digest, writer_limits);
    json.named("by", entry.source, ChangeSource::Set);
}

static void visit_fields(StructFields& json, OptionChange& change) {
    json.required("key", change.key);
    json.unless_empty("inner", change.is_inner);
    json.unless_empty("within", change.within);
    json.unless_empty("cleared", change.is_cleared);
    json.unless_empty("all-new", change.is_all_new);
    json.required("machine", change.machine, machine_limits);
    json.required("at", change.at);
    json.required("writer", change.writer, writer_limits);
    json.required("version", change.version);
    json.unless_empty("relays", change.relays, machine_limits);
    std::vector<ReplacedVersion> replaces;
    replaces.reserve(change.replaces.size());
    for (const auto& [writer, version] : change.replaces) replaces.push_back({writer, version});
    json.unless_empty("replaces", replaces, {.entries = change_writers_max});
    for (const auto& [writer, version] : replaces) change.replaces[writer] = version;
    json.named("source", change.source, ChangeSource::Set);
    json.unless_empty("complete", change.history.is_complete);
    json.unless_empty("earlier", change.history.replaced, history_limits);
    json.unless_empty("revoked", change.history.revoked, history_limits);
}

static std::optional<OptionChange> read_change(const Json& entry) {
    Result<Application> application = parse_application(entry);
    if (!application || application->domains.size() != 1 || paths_of(*application).size() != 1)
        return std::nullopt;
    OptionChange change{*std::move(application), ""};
    if (!StructFields::read(entry, change) || !is_shared_key(change.key) ||
        change.at > change_time_max)
        return std::nullopt;
    Options alone = change.alone();
    alone.paths = change.value().paths;
    return alone == change.value() ? std::optional(std::move(change)) : std::nullopt;
}

void write_changes(Json& object, std::span<const OptionChange> changes) {
    for (const OptionChange& each : changes) {
        object["changes"].push_back(struct_json(each, application_json(each.application)));
    }
}

std::vector<OptionChange> read_changes(const Json& object, std::size_t* skipped) {
    std::vector<OptionChange> changes;
    for (const Json& entry : list_at(object, "changes")) {
        if (auto change = read_change(entry)) {
            changes.push_back(*std::move(change));
        } else if (skipped != nullptr) {
            ++*skipped;
        }
    }
    return changes;
}

void visit_changes(StructFields& json, std::vector<OptionChange>& changes) {
    Json object = Json::object();
    write_changes(object, changes);
    json.unless_empty("changes", object["changes"]);
    if (changes.empty()) changes = read_changes(object);
}

void visit_fields(StructFields& json, SiteKey& site) {
    json.required("port", site.port);
    json.required("domain", site.domain);
    json.required("path", site.path);
    json.check(site.path.empty() || site.path.starts_with('/'));
}

void visit_fields(StructFields& json, FileValue& value) {
    visit_fields(json, value.place.option.site);
    json.required("key", value.place.option.key);
    json.unless_empty("inner", value.place.is_inner);
    json.unless_empty("within", value.within);
    json.required("digest", value.digests.value, writer_limits);
    json.unless_empty("entries", value.digests.entries,
                      {.chars = 16, .entries = guard_networks_max});
    json.check(value.place.option.key.empty() || is_shared_key(value.place.option.key));
}

void visit_fields(StructFields& json, OptionCommand& command) {
    json.unless_empty("values", command.set);
    json.unless_empty("served", command.served);
    visit_changes(json, command.imposed);
    json.unless_empty("replaced", command.replaced);
    json.unless_empty("drop_guards", command.drops_guards);
    json.unless_empty("serve", command.is_serve);
}

}  // namespace scrimp::service
