// The files in the state directory that hold what a node knows across a restart: members, an
// operator's settings, and machines that are offline. A record that cannot be read costs only
// itself, and its file is kept (runtime/host/stored_file.h). Failed writes are retried
// (runtime/host/retried_writes.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/offline.h"
#include "base/result.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"
#include "service/members/policy.h"
#include "service/queries/decisions.h"
#include "service/queries/delivery.h"
#include "service/sites/snapshot.h"

namespace scrimp::app {

// Keeps the known members in the state directory across restarts. The format is in
// service/sites/snapshot.h.
//
// The file is replaced atomically and in the background, at most once in snapshot_write_pause.
// Changes that a crash loses are learned again from the cluster. Access rules may not be, so they
// are written at once.

/// Returns true if the file reached this disk later than the node wrote it, as a backup does.
[[nodiscard]] bool is_restored_copy(const std::string& path, std::int64_t written_at);

/// Makes the directory for the node's user and group, but not its parents, so that a mistyped path
/// is noticed.
[[nodiscard]] Result<void> make_state_directory(const std::string& directory);

/// Tells the operator that a change could not be stored because of `error`, and how to fix that.
[[nodiscard]] std::string not_stored_text(const Error& error);

/// Many members that join together cause one or two writes.
inline constexpr Duration snapshot_write_pause = std::chrono::seconds{1};

class SnapshotFile {
  public:
    using Members = std::function<std::vector<service::SnapshotMember>()>;
    using Routing = std::function<service::RoutingMemory()>;

    /// `directory` empty: nothing is kept, and every call does nothing. `members` and `routing`
    /// are called for each write. `cluster` is Config::cluster_fingerprint(). The loop must not
    /// run after this object is destroyed.
    SnapshotFile(
        boost::asio::io_context& loop, runtime::FileThread& files, std::string directory,
        const std::string& node_name, Members members,
        Routing routing = [] { return service::RoutingMemory(); }, std::string cluster = {});

    /// Returns the members of the previous run, or nullopt if there is no file or it cannot be
    /// read, or is of another cluster. These two are logged. Creates the directory, but not its
    /// parents.
    [[nodiscard]] std::optional<std::vector<service::SnapshotMember>> load();
    /// The next four need load(). Of another cluster only the option changes and the access rules
    /// stay, and the rules are not passed on.
    [[nodiscard]] service::RoutingMemory take_routing() { return std::move(routing_before_); }
    /// When the previous run wrote the file, in Unix seconds; 0: not known.
    [[nodiscard]] std::int64_t written_at() const { return stamp_.at; }
    /// Whether the label has changed, or every seed provider.
    [[nodiscard]] bool is_of_other_cluster() const;
    /// Empty unless is_of_other_cluster().
    [[nodiscard]] const std::vector<Endpoint>& former_members() const { return former_members_; }
    /// Schedules a write, because the members have changed.
    void touch();
    /// Schedules a write without the pause.
    void write_soon();
    /// Writes without the pause if `revision`, of the access rules, is new.
    void handle_rules(std::uint64_t revision);
    /// Served if the access rules of the latest handle_rules() are on disk, Stuck if writing them
    /// has failed, and otherwise Pending.
    [[nodiscard]] const service::Delivery& rules_delivery() const { return rules_delivery_; }
    /// `listener` is called from the loop when a write has changed rules_delivery().
    void set_rules_listener(std::function<void()> listener) {
        rules_listener_ = std::move(listener);
    }
    /// Repeats failed writes now. Unsaved access rules are Pending until that ends.
    void retry();
    /// Writes pending changes now. Served once they are on disk, and Stuck if that fails.
    [[nodiscard]] service::DeliveryReader flush();
    /// Hands over pending changes now. Later calls do nothing.
    void close();

  private:
    void create_directory();
    void write();
    void handle_written(std::size_t rules, const Result<void>& replaced);
    void set_latest_rules(std::size_t rules);

    runtime::FileThread& files_;
    std::string node_name_;
    std::string directory_;
    std::string path_;
    Members members_;
    Routing routing_;
    std::string cluster_;
    service::RoutingMemory routing_before_;
    service::SnapshotStamp stamp_;
    std::vector<Endpoint> former_members_;
    runtime::DeadlineTimer timer_;
    /// Hash of the file's text, which may have megabytes. A collision would only skip one write.
    std::optional<std::size_t> written_;
    std::uint64_t rules_revision_ = 0;
    Duration pause_ = snapshot_write_pause;  ///< Before the next write.
    std::size_t stored_rules_ = 0;           ///< Hash of the access rules that are on disk.
    std::size_t latest_rules_ = 0;           ///< Hash of the access rules that apply now.
    service::Delivery rules_delivery_{};
    std::function<void()> rules_listener_ = [] {};
    bool dirty_ = false;
    bool writing_ = false;
};

// Keeps an operator's manual settings in the state directory, so that they survive a restart. On a
// backend these are maintenance, drains and weights; an entry without `application` is for the
// whole node.
// On a balancer they are the upstreams that it keeps out of service; an entry without `application`
// is for all applications of the member.
//
//   {"version":1,"maintenance":[{"application":"shop","reason":"new disk"},{"reason":"reboot"}],
//    "weights":[{"application":"blog","weight":30}],"drains":[{"application":"blog","boot":"…"}]}
//   {"version":1,"maintenance":[{"node":"b1","application":"shop","reason":"new disk"}]}
//
// The file is NODE.maintenance.json, although it has the weights too.

/// Application → reason; the empty name stands for the whole node.
using Maintenance = std::map<std::string, std::string>;
/// Application → weight, 1 to service::announced_weight_max.
using Weights = std::map<std::string, std::uint8_t>;

/// Application or instance → the boot in which it was drained; the empty name stands for all.
using Drains = std::map<std::string, std::string>;

/// One entry for each application, and one for the node. Longer lists are neither saved nor loaded;
/// entries of applications that are no longer configured count too. Ample for the members of a
/// balancer.
inline constexpr std::size_t maintenance_max = service::applications_max + 1;
inline constexpr std::size_t weights_max = service::applications_max;

struct OperatorSettings {
    Maintenance maintenance{};
    Weights weights{};
    service::MaintenanceList upstream_maintenance{};
    Drains drains{};
    friend bool operator==(const OperatorSettings&, const OperatorSettings&) = default;
};

[[nodiscard]] std::string render_words(const OperatorSettings& words);
/// With `unreadable`, a malformed entry is skipped and counted there.
[[nodiscard]] Result<OperatorSettings> parse_words(std::string_view text,
                                                   std::size_t* unreadable = nullptr);

class OperatorFile {
  public:
    /// `directory` must exist; empty: nothing is kept.
    OperatorFile(const std::string& directory, const std::string& node_name);

    [[nodiscard]] bool is_kept() const { return !path_.empty(); }
    [[nodiscard]] OperatorSettings load() const;
    /// Asserts maintenance_max and weights_max. The error has the path.
    [[nodiscard]] Result<void> save(const OperatorSettings& words) const;
    /// Saves in the background, then calls `said` with `sentence`, which tells what is in force. It
    /// adds that a restart will not know of it if there is no directory, or fails with the reason.
    void save(runtime::FileThread& files, const OperatorSettings& words, std::string sentence,
              std::function<void(const Result<std::string>&)> said) const;

  private:
    std::string path_;
};

// Keeps the machines that are offline in the state directory, as NODE.offline.json. The format is
// in admin/judgement/offline.h.

/// The loop must not run on after this object is destroyed.
class OfflineFile {
  public:
    /// A rack that fails causes one or two writes.
    static constexpr Duration write_pause = std::chrono::seconds{1};

    /// `directory` empty: nothing outlasts a restart.
    OfflineFile(boost::asio::io_context& loop, runtime::FileThread& files,
                const std::string& directory, const std::string& node_name);

    /// Reads the list of the previous run. The directory must exist.
    void load();
    [[nodiscard]] const admin::OfflineMachines& machines() const { return machines_; }
    void add(admin::OfflineRow machine);
    /// See OfflineMachines::remove.
    bool remove(const std::string& name);
    void add_balancer(admin::OfflineRow balancer);
    void remove_balancer(const std::string& name);
    void expire(std::int64_t now);
    /// Hands over pending changes now. Later ones are not kept.
    void close();

  private:
    void touch();
    void write();

    runtime::FileThread& files_;
    std::string path_;
    admin::OfflineMachines machines_;
    runtime::DeadlineTimer timer_;
    bool dirty_ = false;
};

// Keeps the decisions about machines as NODE.decisions.json (service/queries/decisions.h).

/// The loop must not run on after this object is destroyed.
class DecisionsFile {
  public:
    /// `directory` empty: nothing outlasts a restart.
    DecisionsFile(runtime::FileThread& files, const std::string& directory,
                  const std::string& node_name);

    [[nodiscard]] std::vector<service::Decision> load();
    /// Writes in the background. Of many calls during one write, the last counts.
    void save(const std::vector<service::Decision>& decisions);
    /// Served once the latest save() is on disk, and Stuck if another attempt fails.
    [[nodiscard]] service::DeliveryReader flush();

  private:
    runtime::FileThread& files_;
    std::string path_;
};

}  // namespace scrimp::app
