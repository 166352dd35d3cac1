// Checks folders before they are served, and finds this machine's php-fpm.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "app/setup/command_options.h"
#include "runtime/host/scoped_user.h"
#include "service/application/application.h"

namespace scrimp::app {

/// Returns the only socket of php-fpm in the usual folders, unless service::default_php_fpm exists.
[[nodiscard]] std::optional<std::string> find_other_php_fpm();

/// Returns what the balancer would report about the folders of these applications, as far as a
/// search of a bounded part shows.
[[nodiscard]] std::vector<Problem> folder_problems(
    const std::vector<service::Application>& applications, const Config& config);

/// Returns true if a static site would publish the private files of a PHP application.
[[nodiscard]] bool is_php_project(const std::string& folder);

/// Fails if the balancer would close the application's folder, or if php-fpm cannot run its front
/// page. `proxy_user` is the user of the proxy's workers, if that is known.
[[nodiscard]] Result<void> check_folder(const service::Application& application,
                                        const Config& config,
                                        const std::optional<runtime::User>& proxy_user,
                                        const CommandOptions& command);

}  // namespace scrimp::app
