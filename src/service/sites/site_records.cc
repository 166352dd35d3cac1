#include "service/sites/site_records.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/option_values.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

constexpr FieldLimits writer_limits{.chars = 16};
constexpr FieldLimits machine_limits{.chars = 255, .entries = change_writers_max};
constexpr FieldLimits history_limits{.entries = concurrent_changes_max * history_digests_max};
/// The end of the year 9999, which is the last time that can be printed.
constexpr std::int64_t change_time_max = 253'402'300'799;
/// Keeps the failovers small beside the rest of a snapshot, or of a response to a peer.
constexpr std::size_t failover_bytes_max = std::size_t{1} << 20;

struct ReplacedVersion {
    std::string writer;
    std::int64_t version = 0;
};

void visit_fields(StructFields& json, ReplacedVersion& replaced) {
    json.required("writer", replaced.writer, writer_limits);
    json.required("version", replaced.version);
}

/// JSON cannot hold every name that gossip can.
template <class Names>
void visit_members(StructFields& json, const char* key, Names& members, std::size_t most) {
    for (const std::string& each : std::exchange(members, {}))
        members.insert(members.end(), printable_message(each));
    json.unless_empty(key, members, {.entries = most});
}

}  // namespace

static void visit_fields(StructFields& json, SiteRecord& site) {
    json.optional("version", site.version);
    json.optional("since", site.since);
    json.unless_empty("ended", site.has_ended);
    json.unless_empty("maintenance", site.maintenance, {.chars = reason_bytes_max});
    visit_members(json, "members", site.members, former_members_max);
}

static void visit_fields(StructFields& json, RuleRecord& rule) {
    json.required("key", rule.key);
    json.optional("version", rule.version);
    json.unless_empty("withdrawn", rule.is_withdrawn);
    visit_members(json, "dependents", rule.dependents, former_members_max);
    visit_members(json, "dependents-around", rule.dependents_around, former_members_max);
    std::set<std::string> holders;
    for (const auto& [member, holder] : rule.holders) holders.insert(holder.digest + " " + member);
    visit_members(json, "holders", holders, remembered_sites_max);
    for (const std::string& holder : holders) {
        if (const std::size_t space = holder.find(' '); space != std::string::npos)
            rule.holders[holder.substr(space + 1)].digest = holder.substr(0, space);
    }
}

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
    const auto visit_versions = [&json](const char* key, auto& versions) {
        std::vector<ReplacedVersion> list;
        list.reserve(versions.size());
        for (const auto& [writer, version] : versions) list.push_back({writer, version});
        json.unless_empty(key, list, {.entries = change_writers_max});
        for (const auto& [writer, version] : list) versions[writer] = version;
    };
    visit_versions("replaces", change.replaces);
    visit_versions("restores", change.restores);
    json.named("source", change.source, ChangeSource::Set);
    json.unless_empty("complete", change.history.is_complete);
    json.named("dropped", change.history.dropped, ChangeSource::Set);
    json.unless_empty("earlier", change.history.replaced, history_limits);
    json.unless_empty("revoked", change.history.revoked, history_limits);
}

static void visit_fields(StructFields& json, FailoverRecord& record) {
    record.standby_member = printable_message(record.standby_member);
    record.primary_member = printable_message(record.primary_member);
    json.optional("switches", record.switches);
    json.optional("needs-standby", record.needs_standby);
    json.unless_empty("holds", record.holds);
    json.unless_empty("agrees-at", record.agrees_at);
    json.unless_empty("shared", record.is_shared);
    json.optional("standby-member", record.standby_member);
    json.optional("primary-member", record.primary_member);
    Json guards = Json::array();
    for (const Application& each : record.guards) guards.push_back(application_json(each));
    json.unless_empty("guards", guards);
    for (const Json& each : guards) {
        if (auto guard = parse_place(each)) record.guards.push_back(*std::move(guard));
    }
}

static void visit_fields(StructFields& json, SiteHolder& holder) {
    json.required("since", holder.since);
}

namespace {

/// Appends records to a list until `room` bytes are used, and returns the room that is left.
template <class Records>
std::size_t write_places(Json& object, const char* key, const Records& records, auto place,
                         std::size_t room = SIZE_MAX) {
    for (const auto& each : records) {
        Json entry = struct_json(each, application_json(each.*place));
        const std::size_t bytes = json_text(entry).size();
        if (bytes > room) {
            object["truncated"] = true;
            return 0;
        }
        room -= bytes;
        object[key].push_back(std::move(entry));
    }
    return room;
}

bool is_single_site(const Application& application) {
    return application.domains.size() == 1 && paths_of(application).size() == 1;
}

/// A record with a malformed field still counts, because its site would open without it.
template <class Record>
std::optional<Record> read_record(const Json& entry, Result<Application> application) {
    if (!application || !is_single_site(*application)) return std::nullopt;
    Record record{*std::move(application)};
    StructFields::read(entry, record);
    return record;
}

/// Whether the record has the rule of its key, and nothing else.
bool is_consistent(const RuleRecord& rule) {
    const Options& options = *rule.application.options;
    Options alone = only_rule(options, rule.key);
    // `satisfy` also concerns another rule, which has its own record.
    if (has_guard(alone) && options.satisfy == Satisfy::Any) alone.satisfy = Satisfy::Any;
    return alone == options &&
           (has_guard(alone) || rule.key == unreadable_rule ||
            rule.key == std::string(named_rule_prefix) + rule.application.name.folded());
}

template <class Record>
std::vector<Record> read_places(const Json& object, const char* key, std::size_t most) {
    std::vector<Record> records;
    for (const Json& entry : list_at(object, key) | std::views::take(most)) {
        if (const auto place = parse_place(entry))
            StructFields::read(entry, records.emplace_back(Record{place_of(*place)}));
    }
    return records;
}

}  // namespace

SiteRecords read_site_records(const Json& object, std::size_t* unreadable) {
    const auto salvage = [unreadable](const Json& entry) -> Result<Application> {
        if (unreadable == nullptr) return fail("malformed");
        ++*unreadable;
        return parse_place(entry).map(place_of);
    };
    SiteRecords records;
    for (const Json& entry : list_at(object, "sites")) {
        auto site = read_record<SiteRecord>(entry, parse_application(entry));
        if (!site) site = read_record<SiteRecord>(entry, salvage(entry));
        if (site) records.sites.push_back(*std::move(site));
    }
    for (const Json& entry : list_at(object, "rules")) {
        auto rule = read_record<RuleRecord>(entry, parse_application(entry));
        if (!rule || !is_consistent(*rule)) {
            rule = read_record<RuleRecord>(entry, salvage(entry));
            if (!rule || rule->is_withdrawn) continue;
            rule->key = unreadable_rule;
            rule->version = 0;
        }
        records.rules.push_back(*std::move(rule));
    }
    return records;
}

Json application_json(const Application& application) {
    return parse_json(render_list({application}))->front();
}

void write_site_records(Json& object, const SiteRecords& records) {
    const std::size_t used =
        SIZE_MAX - write_places(object, "changes", records.changes, &OptionChange::application);
    std::size_t room = site_records_bytes_max - std::min(used, site_records_bytes_max);
    room = write_places(object, "rules", records.rules, &RuleRecord::application, room);
    write_places(object, "sites", records.sites, &SiteRecord::application, room);
}

void write_changes(Json& object, std::span<const OptionChange> changes) {
    write_places(object, "changes", changes, &OptionChange::application);
}

void write_failovers(Json& object, const std::vector<FailoverRecord>& records) {
    write_places(object, "failovers", records, &FailoverRecord::place, failover_bytes_max);
}

void write_holders(Json& object, const std::vector<SiteHolder>& holders) {
    write_places(object, "holders", holders, &SiteHolder::place);
}

SiteRecords read_stored_site_records(const Json& object, std::size_t& unreadable) {
    for (const char* const key : {"sites", "rules", "changes"}) {
        if (object.contains(key) && !object[key].is_array()) ++unreadable;
    }
    SiteRecords records = read_site_records(object, &unreadable);
    records.changes = read_changes(object);
    unreadable += list_at(object, "changes").size() - records.changes.size();
    return records;
}

std::vector<OptionChange> read_changes(const Json& object) {
    std::vector<OptionChange> changes;
    for (const Json& entry : list_at(object, "changes")) {
        Result<Application> application = parse_application(entry);
        if (!application || !is_single_site(*application)) continue;
        OptionChange change{*std::move(application), ""};
        if (StructFields::read(entry, change) && is_shared_key(change.key) &&
            change.at <= change_time_max &&
            place_with(change.application, change.alone()).options == change.application.options)
            changes.push_back(std::move(change));
    }
    return changes;
}

std::vector<FailoverRecord> read_failovers(const Json& object) {
    return read_places<FailoverRecord>(object, "failovers", failover_records_max);
}

std::vector<SiteHolder> read_holders(const Json& object) {
    auto holders = read_places<SiteHolder>(object, "holders", site_holders_max);
    std::erase_if(holders, [](const SiteHolder& each) { return each.since == 0; });
    return holders;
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
    json.unless_empty("absent", value.is_absent);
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
