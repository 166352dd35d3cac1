// The file in application-config-dir that scrimplb-containers writes (docs/containers.md). Each
// container has its applications there, and what the engine says of it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "service/application/conditions.h"
#include "text/json.h"

namespace scrimp::app {

inline constexpr const char* usual_container_file = "containers.json";
/// Has the guards that commands have given to containers (service/sites/container_guards.h).
inline constexpr const char* container_guards_file = "containers.guards";

/// A host port that leads to the container port of an application.
struct PublishedApplication {
    std::string application{};  ///< The name of the application.
    std::string address{};      ///< Empty if the port is published on all addresses of the machine.
    std::uint16_t port = 0;
    friend bool operator==(const PublishedApplication&, const PublishedApplication&) = default;
};

/// A file in /proc or /sys that contains `text` only while a container keeps its addresses.
struct AddressEvidence {
    std::string path{};
    std::string text{};
    friend bool operator==(const AddressEvidence&, const AddressEvidence&) = default;
};

struct ContainerEntry {
    std::string id{};
    std::string name{};
    std::string service{};        ///< What its replacement has too: "project/service", or its name.
    std::string created{};        ///< RFC 3339.
    std::int64_t removed_at = 0;  ///< In Unix seconds; 0: the engine still has it.
    service::Condition condition{};
    std::string refusal{};  ///< Why its labels are not honoured.
    Json applications = Json::array();
    std::vector<PublishedApplication> published{};
    /// Its sites are closed or limited until the operator confirms the move.
    bool is_unconfirmed = false;
    /// Only another proxy's labels ask for its sites, and the operator has not approved them.
    bool is_unapproved = false;
    std::vector<AddressEvidence> evidence{};
    friend bool operator==(const ContainerEntry&, const ContainerEntry&) = default;
};

struct ContainerFile {
    std::vector<ContainerEntry> containers{};
    std::string fault{};  ///< Why the list may be out of date.
    std::string boot{};   ///< The kernel's boot_id when the engine told the addresses.
    /// Whether version 0.2.0 already served another proxy's labels on this machine. Unset in files
    /// that 0.2.0 wrote.
    std::optional<bool> moved_unchecked{};
    bool uses_lock = false;  ///< Its writer holds a WatcherLock while the file is up to date.
    /// The services that the upgrade from 0.5.0 approved. They are listed for a week.
    std::vector<std::string> upgraded{};
    std::int64_t upgraded_at = 0;  ///< In Unix seconds.
};

/// Returns a condition whose reason is the container's name, followed by `why`.
[[nodiscard]] service::Condition condition_with(service::Availability state,
                                                const ContainerEntry& entry,
                                                const std::string& why);
/// Marks the container as unhealthy, and removes its addresses, which another container may
/// receive. Its sites and guards remain.
void take_down(ContainerEntry& entry, const std::string& why);

/// The value of ContainerFile::boot for the running kernel; empty if it cannot be read.
[[nodiscard]] std::string current_boot();
/// Takes down all containers of a file from an earlier boot.
void withdraw_unconfirmed(ContainerFile& file);

[[nodiscard]] bool is_container_file(const Json& contents);
/// What cannot be read is left out.
[[nodiscard]] ContainerFile parse_container_file(const Json& contents);
/// Empty if there is no such file.
[[nodiscard]] ContainerFile read_container_file(const std::string& path);
/// Only its owner and the daemon may read it. A file that has this text is left alone, unless
/// `is_forced`.
[[nodiscard]] Result<void> write_container_file(const std::string& path, const ContainerFile& file,
                                                bool is_forced = false);

/// Replaces a file that only its owner and the daemon may read.
[[nodiscard]] Result<void> write_for_node(const std::string& path, const std::string& text);

/// What a node shows of a container.
struct ContainerStatus {
    std::string name;
    std::string why;  ///< It is not served, by the engine or by its labels; empty: no such reason.
    std::vector<std::string> applications;
    std::vector<PublishedApplication> published{};  ///< Empty unless the container is running.
    bool is_unhealthy = false;  ///< The container is running, but fails its health check.
    std::string service{};      ///< See ContainerEntry::service.
    friend bool operator==(const ContainerStatus&, const ContainerStatus&) = default;
};
/// What is needed to verify the addresses in one container file again (container_addresses.h).
struct AddressCheck {
    std::string path{};
    /// By ID, for each container that has an address.
    std::map<std::string, std::vector<AddressEvidence>> evidence{};
    std::set<std::string> unverified{};  ///< The IDs that failed the check.
    friend bool operator==(const AddressCheck&, const AddressCheck&) = default;
};
struct ContainerReport {
    std::vector<ContainerStatus> containers{};
    std::vector<std::string> faults{};      ///< Sentences.
    std::vector<std::string> unapproved{};  ///< The names of the containers that await approval.
    std::vector<std::string> upgraded{};    ///< As in ContainerFile.
    std::vector<AddressCheck> checks{};
    /// The last valid text of container_guards_file, which is empty if there is no such file. It is
    /// unset if the file was never valid, and no container is served then.
    std::optional<std::string> guards = std::string();
    friend bool operator==(const ContainerReport&, const ContainerReport&) = default;
};

}  // namespace scrimp::app
