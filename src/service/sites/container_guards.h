// Keeps the guards that commands have given to containers, under each container's service.
//
// A change belongs to a site, and no label repeats it. Without this record, a container would lose
// its guards when its domain, path or port changes, or when the node loses its state. The record is
// stored in application-config-dir (app/commands/guard_file.h):
//
//   {"guards":[{"service":"wiki/web","sites":[{"port":443,"domain":"wiki.example","path":""}],
//               "changes":[…]}],"digest":"9f86d081…","version":1}
//
// The changes are written as in site_records.h. A change that has lost its value looks like an
// `unset`, so the digest covers all of "guards".
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "service/sites/change_recorder.h"

namespace scrimp::service {

/// A container that is running, stopped or recently removed.
struct ListedContainer {
    std::string service;                 ///< Identifies the container and its replacements.
    std::set<std::string> applications;  ///< The names of its applications.
};

struct ServiceGuards {
    /// The service's sites, including former ones whose guards have not moved yet.
    std::set<SiteKey> sites{};
    /// The changes of those sites, and of former sites that another application has taken over.
    std::vector<OptionChange> changes{};
};
using StoredGuards = std::map<std::string, ServiceGuards>;  ///< By service.

[[nodiscard]] std::string render_stored_guards(const StoredGuards& guards);
/// Fails if any record is malformed, because its container would be served without a guard.
[[nodiscard]] Result<StoredGuards> parse_stored_guards(std::string_view text);

class ContainerGuards {
  public:
    /// Adds the services that are not known yet. The caller must merge the result into its memory
    /// before the next update().
    [[nodiscard]] std::vector<OptionChange> restore(const StoredGuards& stored);
    /// Gives each container's new sites the guards of its service, then records the guards that are
    /// in force. `files` has all applications of the machine. The caller must merge the result.
    [[nodiscard]] std::vector<OptionChange> update(std::int64_t unix_now,
                                                   std::span<const Application> files,
                                                   std::span<const ListedContainer> containers,
                                                   SiteMemory memory, ChangeRecorder& recorder);

    /// Call before a command changes the machine's files.
    void begin_command() { listed_before_ = listed_; }
    /// Forgets the guards of the sites that this command has removed.
    void forget_removed();

    [[nodiscard]] const StoredGuards& stored() const { return services_; }

  private:
    StoredGuards services_;
    std::set<SiteKey> listed_;  ///< All sites of the machine.
    std::set<SiteKey> listed_before_;
};

}  // namespace scrimp::service
