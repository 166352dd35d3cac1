#include "admin/views/lists.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/words.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

const OfflineRow* offline_row(const MembersView& view, const std::string& name) {
    const auto found = std::ranges::lower_bound(view.offline, name, {}, &OfflineRow::name);
    return found == view.offline.end() || found->name != name ? nullptr : &*found;
}

/// Those that gossip has forgotten, as the dead members that they are.
std::vector<MemberRow> forgotten(const MembersView& view) {
    std::vector<MemberRow> rows;
    for (const OfflineRow& machine : view.offline) {
        if (std::ranges::find(view.members, machine.name, &MemberRow::name) != view.members.end()) {
            continue;
        }
        rows.push_back({.name = machine.name,
                        .address = machine.address,
                        .role = machine.role,
                        .state = swim::State::Dead,
                        .since = machine.since,
                        .applications = machine.served.size()});
    }
    return rows;
}

/// What the state means, or what to do; empty if there is nothing to tell.
std::string state_remark(const MemberRow& member, bool is_offline) {
    return is_offline ? machine_offline_problem(member.name).fix
                      : member_state_meaning(member.state);
}

void write_member(JsonWriter& json, const MemberRow& member, bool is_offline) {
    json.begin_object();
    json.field("name", member.name);
    json.field("address", member.address);
    json.field("role", service::name_of(member.role));
    json.field("state", swim::name_of(member.state));
    json.field("since", rfc3339(member.since));
    json.field("incarnation", member.incarnation);
    json.field("applications", member.applications);
    json.field("self", member.self);
    json.field("offline", is_offline);
    json.end_object();
}

}  // namespace

std::string members_json(const MembersView& view) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("members");
    for (const MemberRow& member : view.members) {
        write_member(json, member, offline_row(view, member.name) != nullptr);
    }
    for (const MemberRow& member : forgotten(view)) write_member(json, member, true);
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string members_text(const MembersView& view) {
    TextTable table({"NAME", "ADDRESS", "ROLE", "STATE", "SINCE", "APPLICATIONS", "REMARK"});
    const auto add = [&](const MemberRow& member, bool is_offline) {
        table.add({member.name + (member.self ? " (this node)" : ""), member.address,
                   std::string(service::name_of(member.role)),
                   is_offline ? "offline" : std::string(swim::name_of(member.state)),
                   age_text(view.now, member.since), std::to_string(member.applications),
                   state_remark(member, is_offline)});
    };
    for (const MemberRow& member : view.members) {
        add(member, offline_row(view, member.name) != nullptr);
    }
    for (const MemberRow& member : forgotten(view)) add(member, true);
    return table.text();
}

}  // namespace scrimp::admin
