// Finds this machine's php-fpm, and checks a folder with PHP files before a command serves it.
#pragma once

#include <optional>
#include <string>

#include "app/setup/command_options.h"
#include "runtime/host/scoped_user.h"
#include "service/application/application.h"

namespace scrimp::app {

/// Returns the only socket of php-fpm in the usual folders, unless service::default_php_fpm exists.
[[nodiscard]] std::optional<std::string> find_other_php_fpm();

/// Fails if serving the PHP application would publish private files, or if php-fpm cannot run its
/// front page. `proxy_user` is the user of the proxy's workers, if that is known.
[[nodiscard]] Result<void> check_php_site(const service::Application& application,
                                          const std::optional<runtime::User>& proxy_user,
                                          const CommandOptions& command);

/// Warns if a static folder contains PHP files. Fails if it is a PHP application whose private
/// files it would publish.
[[nodiscard]] Result<void> check_static_folder(const std::string& folder,
                                               const CommandOptions& command);

}  // namespace scrimp::app
