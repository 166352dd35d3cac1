#include "service/sites/snapshot.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "base/ascii.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/sites/cache_records.h"
#include "service/sites/site_records.h"
#include "service/table/places.h"
#include "swim/types.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, LostGuards& lost) {
    json.required("since", lost.since);
    json.required("record", lost.record, any_text);
    json.unless_empty("closes-all", lost.closes_all);
}

static void visit_fields(StructFields& json, SnapshotStamp& stamp) {
    json.optional("at", stamp.at);
    json.optional("cluster", stamp.cluster);
}

namespace {

constexpr std::uint64_t snapshot_version = 1;
constexpr std::size_t member_name_bytes_max = 255;  // As in swim::Identity.

bool can_be_remembered(const SnapshotMember& member) {
    const std::string& name = member.member_name;
    return !name.empty() && name.size() <= member_name_bytes_max && ascii::is_printable(name) &&
           member.endpoint.port != 0 && member.metadata.size() <= swim::metadata_bytes_max;
}

struct StoredMember {
    std::string name;
    std::string address;
    std::uint16_t port = 0;
    Role role = Role::Unknown;  ///< For people who read the file.
    std::string metadata;       ///< Hexadecimal.
    std::vector<std::string> waiting;
};

void visit_fields(StructFields& json, StoredMember& member) {
    json.required("name", member.name);
    json.required("address", member.address);
    json.required("port", member.port);
    json.named("role", member.role, Role::Unknown);
    json.required("metadata", member.metadata);
    json.unless_empty("waiting", member.waiting);
}

Json to_json(const SnapshotMember& member, Role role) {
    return struct_json(StoredMember{member.member_name, member.endpoint.ip_text(),
                                    member.endpoint.port, role, to_hex(member.metadata),
                                    member.waiting});
}

Json closed_to_json(const std::vector<Application>& closed) {
    Json entries = Json::array();
    std::size_t bytes = 0;
    for (const Application& place : closed) {
        Json entry = application_json(place_with(place));
        bytes += json_text(entry).size();
        const bool full = bytes > remembered_closed_bytes_max;
        if (full || entries.size() == remembered_closed_max) break;
        entries.push_back(std::move(entry));
    }
    return entries;
}

RoutingMemory read_routing(const Json& memory, std::size_t& unreadable) {
    RoutingMemory routing{.records = read_stored_site_records(memory, unreadable)};
    for (const Json& entry : list_at(memory, "closed")) {
        if (routing.closed.size() == remembered_closed_max) break;
        const auto application = parse_place(entry);
        unreadable += application ? 0U : 1U;
        if (application) routing.closed.push_back(place_of(*application));
    }
    if (const Json* const lost = find_member(memory, "lost-guards")) {
        routing.lost_guards = read_struct<LostGuards>(*lost);
        unreadable += routing.lost_guards ? 0U : 1U;
        routing.lacks_changes = !routing.lost_guards;
    }
    if (const Json* const changes = find_member(memory, "changes"))
        routing.lacks_changes |=
            !changes->is_array() || changes->size() > routing.records.changes.size();
    routing.is_incomplete = unreadable > 0 || value_at(memory, "truncated") == true;
    routing.failovers = read_failovers(memory);
    routing.caches = read_cache_records(memory);
    routing.logins = read_login_findings(memory);
    routing.targets = read_target_records(memory);
    for (const Json& entry : list_at(memory, "file-values")) {
        if (auto value = read_struct<FileValue>(entry))
            routing.file_values.push_back(*std::move(value));
    }
    return routing;
}

std::optional<SnapshotMember> read_member(const Json& entry) {
    auto stored = read_struct<StoredMember>(entry);
    if (!stored) return std::nullopt;
    const auto endpoint = parse_ip(stored->address, stored->port);
    auto metadata = parse_hex(stored->metadata);
    if (!endpoint || endpoint->is_unspecified() || !metadata) return std::nullopt;
    SnapshotMember member{std::move(stored->name), *endpoint, *std::move(metadata)};
    if (stored->waiting.size() <= waiting_max) member.waiting = std::move(stored->waiting);
    if (!can_be_remembered(member)) return std::nullopt;
    return member;
}

/// The lists by digest.
ListTexts read_lists(const Json& memory) {
    ListTexts lists;
    for (const Json& value : list_at(memory, "lists")) {
        if (!value.is_string()) continue;
        const auto& text = value.get_ref<const std::string&>();
        if (text.empty() || text.size() > list_bytes_max) continue;
        lists.emplace(digest_of(text), std::make_shared<const std::string>(text));
    }
    return lists;
}

void give_list(SnapshotMember& member, const ListTexts& lists) {
    const Result<Announcement> announcement = decode_metadata(member.metadata);
    if (!announcement || !announcement->rest) return;
    const auto found = lists.find(announcement->rest->digest);
    if (found != lists.end()) member.list_text = found->second;
}

}  // namespace

Role role_of(ByteView metadata) {
    // Each snapshot needs the role of every member. Decoding them all takes longer than writing it.
    thread_local std::map<ListDigest, Role> known;
    const ListDigest digest = digest_of(text_of(metadata));
    if (const auto found = known.find(digest); found != known.end()) return found->second;
    if (known.size() == remembered_max) known.clear();
    const Result<Announcement> announcement = decode_metadata(metadata);
    return known[digest] = announcement ? announcement->role : Role::Unknown;
}

std::string render_snapshot(const std::vector<SnapshotMember>& members,
                            const RoutingMemory& routing) {
    struct Kept {
        const SnapshotMember* member;
        Role role;
    };
    std::vector<Kept> kept;
    for (const SnapshotMember& member : members) {
        if (can_be_remembered(member)) kept.push_back({&member, role_of(member.metadata)});
    }
    // Balancers first: they are few, and a node rejoins through them.
    std::ranges::sort(kept, {}, [](const Kept& each) {
        return std::tuple<bool, const std::string&>(each.role != Role::LoadBalancer,
                                                    each.member->member_name);
    });
    if (kept.size() > remembered_max) kept.erase(kept.begin() + remembered_max, kept.end());
    Json entries = Json::array();
    Json lists = Json::array();
    std::set<ListDigest> written;
    std::size_t lists_bytes = 0;
    for (const auto& [member, role] : kept) {
        entries.push_back(to_json(*member, role));
        if (!member->list_text) continue;
        const Result<Announcement> announcement = decode_metadata(member->metadata);
        if (!announcement || !announcement->rest) continue;
        if (!written.insert(announcement->rest->digest).second) continue;
        const std::string& text = *member->list_text;
        if (lists_bytes + text.size() > remembered_lists_bytes_max || !ascii::is_printable(text))
            continue;
        lists_bytes += text.size();
        lists.push_back(text);
    }
    Json memory{{"version", snapshot_version}, {"members", std::move(entries)}};
    if (!lists.empty()) memory["lists"] = std::move(lists);
    if (!routing.closed.empty()) memory["closed"] = closed_to_json(routing.closed);
    write_site_records(memory, routing.records);
    write_failovers(memory, routing.failovers);
    write_cache_records(memory, routing.caches);
    if (routing.logins) write_login_findings(memory, *routing.logins);
    write_target_records(memory, routing.targets);
    if (routing.lost_guards) memory["lost-guards"] = struct_json(*routing.lost_guards);
    for (const FileValue& each : routing.file_values)
        memory["file-values"].push_back(struct_json(each));
    return json_text(memory) + "\n";
}

std::string stamped(std::string snapshot, const SnapshotStamp& stamp) {
    // The stamp's closing brace and the snapshot's opening one become a comma.
    std::string head = json_text(struct_json(stamp));
    head.back() = ',';
    return std::move(snapshot.replace(0, 1, head));
}

Result<std::vector<SnapshotMember>> parse_snapshot(std::string_view text, RoutingMemory* routing,
                                                   SnapshotStamp* stamp, std::size_t* unreadable) {
    const Result<Json> json = parse_json(text, snapshot_limits);
    if (!json) return tl::unexpected(json.error());
    if (value_at(*json, "version") != snapshot_version) {
        return fail("is not a list of members in format version " +
                    std::to_string(snapshot_version));
    }
    const Json* list = find_member(*json, "members");
    if (list == nullptr || !list->is_array()) return fail("members: must be a list");
    std::size_t skipped = 0;
    if (routing != nullptr) *routing = read_routing(*json, skipped);
    if (stamp != nullptr) *stamp = read_struct<SnapshotStamp>(*json).value_or(SnapshotStamp{});
    const ListTexts lists = read_lists(*json);
    std::vector<SnapshotMember> members;
    for (const Json& entry : *list) {
        if (members.size() == remembered_max) break;
        auto member = read_member(entry);
        skipped += member ? 0U : 1U;
        if (!member) continue;
        if (!lists.empty()) give_list(*member, lists);
        members.push_back(*std::move(member));
    }
    if (unreadable != nullptr) *unreadable += skipped;
    return members;
}

void complete_from(const RoutingTable& served, std::int64_t now, RoutingMemory& routing) {
    const auto add = [&](const Application& application) {
        std::ranges::move(rules_of(application, false), std::back_inserter(routing.records.rules));
        for (Application& site : split_by_site(place_of(application)))
            routing.records.sites.push_back({std::move(site), 0, now});
    };
    for (const Route& route : served.routes) {
        if (has_guard(*route.application.options)) add(route.application);
    }
    std::ranges::for_each(served.closed, add);
}

ListTexts lists_of(const std::vector<SnapshotMember>& members) {
    ListTexts lists;
    std::set<const std::string*> seen;  // Avoids computing the digest of a shared text again.
    for (const SnapshotMember& member : members) {
        const auto& text = member.list_text;
        if (text && seen.insert(text.get()).second) lists.emplace(digest_of(*text), text);
    }
    return lists;
}

RoutingTable without_secrets(RoutingTable table) {
    for (auto* const routes : {&table.routes, &table.offline}) {
        for (Route& route : *routes)
            route.application.options = SharedOptions(without_secrets(*route.application.options));
    }
    return table;
}

}  // namespace scrimp::service
