// Notices machines that go without leaving the cluster in order, and those that are missing after a
// restart of this node. app/state/state_files.h keeps them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "app/state/state_files.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"
#include "service/routing/registry.h"
#include "service/sites/snapshot.h"
#include "swim/types.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class OfflineDriver {
  public:
    /// Time from the first contact with the cluster until a remembered member that nobody has
    /// mentioned counts as offline. By then the balancer has probed it too.
    static constexpr Duration missing_after =
        service::confirmation_grace + std::chrono::seconds{10};

    /// Returns the sites of a member, as far as this node knows them.
    using Served = std::function<std::vector<admin::RouteRow>(const std::string& member_name)>;

    OfflineDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                  const std::string& directory, const std::string& node_name);

    /// Call once, before the first event. `remembered`: the members of the previous run, at the
    /// Unix time `known_at`.
    void begin(const std::vector<service::SnapshotMember>& remembered, std::int64_t known_at,
               Served served);
    /// Call before the balancer gets the event, since `served` must still know the member.
    void handle_event(const swim::MemberEvent& event);
    /// Machines that have left or were given up, each with a Unix time. They are not listed, unless
    /// they were alive after that time.
    void set_gone(std::map<std::string, std::int64_t> gone);
    /// Whether a machine is offline, or not heard of since the start.
    [[nodiscard]] bool misses_any() const {
        return !unheard_.empty() || !file_.machines().rows().empty();
    }
    [[nodiscard]] bool has(const std::string& name) const;
    void clear();
    [[nodiscard]] std::vector<admin::OfflineRow> rows();
    /// The balancers that have left, have failed, or are not heard of since the start.
    [[nodiscard]] const std::vector<admin::OfflineRow>& absent_balancers() const {
        return file_.machines().balancers();
    }
    void close() { file_.close(); }

  private:
    [[nodiscard]] admin::OfflineRow row_of(const std::string& name, const Endpoint& endpoint,
                                           ByteView metadata) const;
    void note_absent(const admin::OfflineRow& machine);
    void add_missing();
    void drop_gone();
    [[nodiscard]] std::size_t living(service::Role role) const;

    OfflineFile file_;
    Served served_;
    std::vector<admin::OfflineRow> unheard_;  ///< Remembered members that nobody has mentioned.
    runtime::DeadlineTimer timer_;            ///< Ends the wait for them.
    std::map<std::string, std::int64_t> gone_;
    std::map<std::string, std::int64_t> known_at_;  ///< Of the remembered members not heard of.
    std::map<std::string, service::Role> living_;
    bool met_ = false;
};

}  // namespace scrimp::app
