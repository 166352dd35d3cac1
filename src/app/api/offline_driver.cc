#include "app/api/offline_driver.h"

#include <algorithm>
#include <utility>

#include "app/cluster/log_text.h"
#include "runtime/loop/timer.h"
#include "service/application/metadata.h"

namespace scrimp::app {

OfflineDriver::OfflineDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                             const std::string& directory, const std::string& node_name)
    : file_(loop, files, directory, node_name), timer_(loop, [this](Instant) { add_missing(); }) {}

void OfflineDriver::begin(const std::vector<service::SnapshotMember>& remembered,
                          std::int64_t known_at, Served served) {
    served_ = std::move(served);
    file_.load();
    std::map<service::Role, std::size_t> peers;
    for (const service::SnapshotMember& member : remembered) {
        unheard_.push_back(row_of(member.member_name, member.endpoint, member.metadata));
        known_at_[unheard_.back().name] = known_at;
        ++peers[unheard_.back().role];
    }
    for (admin::OfflineRow& row : unheard_) row.peers_before = peers[row.role];
    for (const admin::OfflineRow& row : rows()) note_absent(row);
    for (const admin::OfflineRow& row : unheard_) note_absent(row);
}

void OfflineDriver::note_absent(const admin::OfflineRow& machine) {
    if (machine.role == service::Role::LoadBalancer) file_.add_balancer(machine);
}

void OfflineDriver::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    const std::string name = shown(profile.name);
    std::erase_if(unheard_, [&name](const admin::OfflineRow& row) { return row.name == name; });
    known_at_.erase(name);
    if (!std::exchange(met_, true)) timer_.arm(runtime::now() + missing_after);
    if (event.change == swim::Change::Failed) {
        admin::OfflineRow row = row_of(profile.name, profile.endpoint, profile.metadata);
        row.peers_before = living(row.role);
        file_.add(std::move(row));
        drop_gone();
    } else {
        file_.remove(name);
    }
    if (event.change == swim::Change::Failed || event.change == swim::Change::Left) {
        admin::OfflineRow row = row_of(profile.name, profile.endpoint, profile.metadata);
        row.peers_before = living(row.role);
        living_.erase(name);
        note_absent(row);
    } else if (!living_.contains(name)) {
        file_.remove_balancer(name);
        living_[name] = service::role_of(profile.metadata);
    }
}

void OfflineDriver::set_gone(std::map<std::string, std::int64_t> gone) {
    gone_ = std::move(gone);
    drop_gone();
}

void OfflineDriver::drop_gone() {
    std::vector<std::string> names;
    for (const admin::OfflineRow& row : file_.machines().rows()) {
        const auto gone = gone_.find(row.name);
        const auto known = known_at_.find(row.name);
        const std::int64_t alive_at = known == known_at_.end() ? row.since : known->second;
        if (gone != gone_.end() && alive_at <= gone->second) names.push_back(row.name);
    }
    for (const std::string& name : names) file_.remove(name);
}

bool OfflineDriver::has(const std::string& name) const {
    return known_at_.contains(name) ||
           std::ranges::count(absent_balancers(), name, &admin::OfflineRow::name) > 0 ||
           std::ranges::count(file_.machines().rows(), name, &admin::OfflineRow::name) > 0;
}

void OfflineDriver::clear() {
    for (const admin::OfflineRow& row : rows()) file_.remove(row.name);
    for (const admin::OfflineRow& row : std::vector(absent_balancers()))
        file_.remove_balancer(row.name);
}

std::size_t OfflineDriver::living(service::Role role) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(living_, [role](const auto& each) { return each.second == role; }));
}

std::vector<admin::OfflineRow> OfflineDriver::rows() {
    file_.expire(runtime::unix_seconds());
    std::vector<admin::OfflineRow> rows = file_.machines().rows();
    for (admin::OfflineRow& row : rows) {
        row.is_replaced = row.peers_before > 0 && living(row.role) >= row.peers_before;
    }
    return rows;
}

admin::OfflineRow OfflineDriver::row_of(const std::string& name, const Endpoint& endpoint,
                                        ByteView metadata) const {
    return {.name = shown(name),
            .address = endpoint.text(),
            .role = service::role_of(metadata),
            .since = runtime::unix_seconds(),
            .served = served_(name)};
}

void OfflineDriver::add_missing() {
    for (admin::OfflineRow& row : std::exchange(unheard_, {})) file_.add(std::move(row));
    drop_gone();
}

}  // namespace scrimp::app
