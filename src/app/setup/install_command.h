// The command that installs the package on the next machine, which is shown with an invitation.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scrimp::app {

/// Returns the shell command that installs a backend from the release at `release_url`. Returns
/// nullopt unless that is a single HTTP or HTTPS URL without credentials, a query, or characters
/// that a shell would interpret. White space around the URL is ignored.
[[nodiscard]] std::optional<std::string> install_command_for(std::string_view release_url);

/// Returns that command for the URL that install.sh has saved on this machine, or nullopt if there
/// is no saved URL. An unreadable or invalid file also causes a warning on standard error.
[[nodiscard]] std::optional<std::string> find_install_command();

}  // namespace scrimp::app
