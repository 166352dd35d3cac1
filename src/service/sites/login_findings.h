// What a balancer remembers about authentication services that allow anonymous requests
// (login_watch.h). The findings are stored in its snapshot, so a restart reopens no site.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include <nlohmann/json_fwd.hpp>

#include "service/application/application.h"

namespace scrimp::service {

/// A finding ends when the service rejects an anonymous request.
enum class LoginFinding : std::uint8_t {
    Closed,  ///< Requests that need authentication receive 503.
    /// The site was served before the upgrade that introduced closing. It may be public on purpose,
    /// so it is only reported.
    Exempt,
};
/// The keys are as login_sites() returns them.
using LoginFindings = std::map<Application, LoginFinding>;

/// Closes or reopens a site, after its service has allowed or rejected an anonymous request.
/// Returns true if that is a change.
inline bool note_login_check(LoginFindings& findings, const Application& site, bool is_allowed) {
    return is_allowed ? findings.emplace(site, LoginFinding::Closed).second
                      : findings.erase(site) > 0;
}

void write_login_findings(nlohmann::json& object, const LoginFindings& findings);
/// Returns nothing if write_login_findings() was not called for the object.
[[nodiscard]] std::optional<LoginFindings> read_login_findings(const nlohmann::json& object);

}  // namespace scrimp::service
