#include "app/api/offline_driver.h"

#include <utility>

#include "app/api/views.h"
#include "app/cluster/log_text.h"
#include "runtime/loop/timer.h"
#include "service/application/metadata.h"

namespace scrimp::app {

OfflineDriver::OfflineDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                             const std::string& directory, const std::string& node_name)
    : file_(loop, files, directory, node_name), timer_(loop, [this](Instant) { add_missing(); }) {}

void OfflineDriver::begin(const std::vector<service::SnapshotMember>& remembered, Served served) {
    served_ = std::move(served);
    file_.load();
    for (const service::SnapshotMember& member : remembered) {
        unheard_.push_back(row_of(member.member_name, member.endpoint, member.metadata));
    }
}

void OfflineDriver::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    const std::string name = shown(profile.name);
    std::erase_if(unheard_, [&name](const admin::OfflineRow& row) { return row.name == name; });
    if (!std::exchange(met_, true)) timer_.arm(runtime::now() + missing_after);
    if (event.change == swim::Change::Failed) {
        file_.add(row_of(profile.name, profile.endpoint, profile.metadata));
    } else {
        file_.remove(name);
    }
}

std::vector<admin::OfflineRow> OfflineDriver::rows() {
    file_.expire(runtime::unix_seconds());
    return file_.machines().rows();
}

admin::OfflineRow OfflineDriver::row_of(const std::string& name, const Endpoint& endpoint,
                                        ByteView metadata) const {
    admin::OfflineRow row{.name = shown(name),
                          .address = endpoint.text(),
                          .role = service::role_of(metadata),
                          .since = runtime::unix_seconds()};
    for (const service::Application& application : served_(name)) {
        row.served.push_back(route_row(application));
    }
    return row;
}

void OfflineDriver::add_missing() {
    for (admin::OfflineRow& row : std::exchange(unheard_, {})) file_.add(std::move(row));
}

}  // namespace scrimp::app
