// Local applications: those that only the proxy on their own machine can reach.
#pragma once

#include <vector>

#include "service/application/application.h"
#include "service/application/conditions.h"

namespace scrimp::service {

/// Its folder or its socket; empty if it has neither.
[[nodiscard]] inline const std::string& local_path(const Options& options) {
    return options.folder.empty() ? options.application_socket : options.folder;
}

/// The key of that path.
[[nodiscard]] inline std::string local_path_key(const Options& options) {
    return std::string(options.folder.empty() ? option_key::application_socket
                                              : option_key::folder);
}

/// Debian and Ubuntu link this path to the socket of the newest PHP version.
inline constexpr std::string_view default_php_fpm = "/run/php/php-fpm.sock";

/// Returns the path or IP:PORT of the application's php-fpm, or an empty string without PHP.
[[nodiscard]] inline std::string php_fpm_address(const Options& options) {
    if (!runs_php(options)) return "";
    return options.php_fpm.empty() ? std::string(default_php_fpm) : options.php_fpm;
}

/// Returns local_path(), and for PHP also the php-fpm. Only a balancer's own files may set these.
[[nodiscard]] inline std::string local_target(const Options& options) {
    return local_path(options) + (runs_php(options) ? " with " + php_fpm_address(options) : "");
}

/// Whether the proxy connects to its application-port.
[[nodiscard]] inline bool uses_port(const Options& options) {
    return options.redirect_to.empty() && local_path(options).empty();
}

/// Whether it has a local_path(), or its application-host is 127.0.0.1 or ::1.
[[nodiscard]] bool is_local(const Application& application);

/// Changes the local applications into what other members are told: they keep their sites and
/// guards, but have discard_port and are not healthy. So no other balancer sends requests there,
/// whatever its version and its `on-all-unhealthy`.
void conceal_local(std::vector<Application>& applications, Conditions& conditions);

}  // namespace scrimp::service
