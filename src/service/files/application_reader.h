// Reads applications as people write them in files, with defaults, health checks and path options.
//
// The JSON receives the canonical spelling of each value. All mistakes are collected, and only the
// valid applications are returned.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "service/files/file_access.h"
#include "service/files/health_checks.h"

namespace scrimp::service {

/// The member of a file's object that contains a list of applications.
inline constexpr std::string_view applications_key = "applications";

struct ReadApplications {
    std::vector<Application> applications{};
    Checks checks{};
    friend bool operator==(const ReadApplications&, const ReadApplications&) = default;
};

/// Reads one application, a list, or an object with a list. `path` is only used in messages.
[[nodiscard]] ReadApplications read_applications(Json& json, const std::string& path,
                                                 Mistakes& mistakes, const FileAccess& access);
/// Reads the list that is at `key` of `file`.
[[nodiscard]] ReadApplications read_application_list(Json& list, const std::string& file,
                                                     const std::string& key, Mistakes& mistakes,
                                                     const FileAccess& access);
/// Gives all values of an application their canonical spelling. The error begins with the key.
[[nodiscard]] Result<void> spell_application(Json& object, const ToPunycode& to_punycode);

/// Returns the keys of an application's object, followed by its options.
[[nodiscard]] std::vector<KeySpec> file_application_keys();
/// Returns true if the application's object has a target other than a port.
[[nodiscard]] bool needs_no_port(const Json& object);

/// Of an application whose file names none.
inline constexpr std::uint16_t default_listen_port = 443;

/// The name of an application whose file gives none: its first domain, shortened if that is no
/// valid name. Backends of all versions must arrive at the same one.
[[nodiscard]] std::string name_for_domain(std::string_view domain);

/// The instance, in lower case: nginx treats names that differ only in case as one.
[[nodiscard]] std::string application_key(const Application& application);

}  // namespace scrimp::service
