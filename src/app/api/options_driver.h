// Runs service::ChangeRecorder and service::ContainerGuards for this node's files, and serves
// POST /v1/options and GET /v1/container-guards.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/api/records_driver.h"
#include "app/api/router.h"
#include "app/config/reload.h"
#include "plan/sites/shared_options.h"
#include "service/sites/container_guards.h"

namespace scrimp::app {

class OptionsDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        HttpRouter& router;
        const LiveConfig& live;
        RecordsDriver& records;
        std::function<void()> store;  ///< Saves the changes and file_values().
        std::function<void()> announce;
    };

    OptionsDriver(Parts parts, std::span<const service::FileValue> known);

    /// Call when the configuration has changed, before it is announced.
    void handle_files();
    [[nodiscard]] std::vector<service::FileValue> file_values() const { return recorder_.values(); }
    /// Describes how edits since the previous call have changed who can reach this machine's sites.
    /// The node loads a file as soon as it is written, which is usually before `reload` asks.
    [[nodiscard]] std::vector<std::string> take_access_changes();

  private:
    void read_containers();
    void record();
    void update_container_guards();
    void announce_changes();
    void handle_request(const plan::OptionsRequest& request,
                        const std::shared_ptr<runtime::HttpReply>& reply);

    Parts parts_;
    service::ChangeRecorder recorder_;
    service::ContainerGuards container_guards_;
    std::vector<service::Application> files_;
    ContainerReport containers_;
    std::optional<std::vector<service::Application>> before_edits_;
    std::optional<std::uint64_t> announced_hash_;
};

}  // namespace scrimp::app
