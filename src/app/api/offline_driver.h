// Notices machines that go without leaving the cluster in order, and those that are missing after a
// restart of this node. app/state/state_files.h keeps them.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "app/state/state_files.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"
#include "service/routing/registry.h"
#include "service/routing/snapshot.h"
#include "swim/types.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class OfflineDriver {
  public:
    /// Time from the first contact with the cluster until a remembered member that nobody has
    /// mentioned counts as offline. By then the balancer has probed it too.
    static constexpr Duration missing_after =
        service::confirmation_grace + std::chrono::seconds{10};

    /// Returns what a member announces, as far as this node knows.
    using Served =
        std::function<std::span<const service::Application>(const std::string& member_name)>;

    OfflineDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                  const std::string& directory, const std::string& node_name);

    /// Call once, before the first event. `remembered`: the members of the previous run.
    void begin(const std::vector<service::SnapshotMember>& remembered, Served served);
    /// Call before the balancer gets the event, since `served` must still know the member.
    void handle_event(const swim::MemberEvent& event);
    /// An operator gives the machine up. Returns whether it was in the list.
    bool forget(const std::string& name) { return file_.remove(name); }
    [[nodiscard]] std::vector<admin::OfflineRow> rows();
    void close() { file_.close(); }

  private:
    [[nodiscard]] admin::OfflineRow row_of(const std::string& name, const Endpoint& endpoint,
                                           ByteView metadata) const;
    void add_missing();

    OfflineFile file_;
    Served served_;
    std::vector<admin::OfflineRow> unheard_;  ///< Remembered members that nobody has mentioned.
    runtime::DeadlineTimer timer_;            ///< Ends the wait for them.
    bool met_ = false;
};

}  // namespace scrimp::app
