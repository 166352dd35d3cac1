// Connects the commands that write a site's file to the cluster's option changes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "plan/sites/application_file.h"
#include "problems/problem.h"
#include "service/sites/site_records.h"

namespace scrimp::plan {

/// The body of POST /v1/options. See service::ChangeRecorder.
struct OptionsRequest {
    enum class Action : std::uint8_t { Read, Begin, Undo, Leave };
    Action action = Action::Read;
    service::OptionCommand command{};         ///< For Begin.
    std::vector<service::SiteKey> ended{};    ///< For Leave, the sites whose changes are cleared.
    std::vector<service::SiteKey> planned{};  ///< For Read, sites that the node will serve.
};
[[nodiscard]] std::string_view name_of(OptionsRequest::Action action);
void visit_fields(StructFields& json, OptionsRequest& request);

/// The response, which is empty except for Read.
struct OptionsState {
    std::vector<service::OptionChange> changes{};
    std::vector<service::FileValue> values{};
};
void visit_fields(StructFields& json, OptionsState& state);

/// A change that applies to an application. `path` is empty unless it is for an inner path.
struct PlacedChange {
    std::string path;
    const service::OptionInForce* in_force;
};
[[nodiscard]] std::vector<PlacedChange> changes_of(const service::Application& application,
                                                   const std::string& domain,
                                                   const service::SiteMemory& changes);

/// Gives the application's entry the value in force, and returns false if it already has that
/// value. If the option names a file, the value is only a label.
bool write_in_force(const service::Application& application, const PlacedChange& change,
                    ApplicationEntry& entry);

/// Returns an entry with the domains, the port and the options of an application that has no file
/// of its own. An option that names a file has that file's contents.
[[nodiscard]] ApplicationEntry announced_entry(const service::Application& application);

/// Returns the values that `set` records for the cluster if it changes this key at `path`, which is
/// empty for the whole site.
[[nodiscard]] std::vector<service::FileValue> shared_values(const service::Application& before,
                                                            const service::Application& after,
                                                            const std::string& path,
                                                            const std::string& key,
                                                            const service::SiteMemory& changes);

/// Returns the conflicts, and the values in this machine's files that are superseded. A balancer
/// reports the conflicts of all sites.
[[nodiscard]] std::vector<Problem> option_problems(const std::vector<service::Application>& files,
                                                   const service::SiteMemory& changes,
                                                   bool is_balancer);

/// Returns a sentence for each guard in these files that a change has replaced with a weaker one.
[[nodiscard]] std::vector<std::string> guards_not_in_force(
    const std::vector<service::Application>& files, const service::SiteMemory& changes);

}  // namespace scrimp::plan
