// Checks of php-fpm, which speaks FastCGI (version 1.0 of the specification).
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "service/application/options.h"
#include "service/health/check.h"

namespace scrimp::service {

/// Begins the words of reason::refused if php-fpm does not listen. Its address follows.
inline constexpr std::string_view php_fpm_is_stopped = "php-fpm is not running at ";

/// Returns the check, directed at the php-fpm of a PHP application.
[[nodiscard]] Check at_php_fpm(Check check, const Options& options);

/// Returns the records of a GET that runs `check.script`. The URL of the script's folder is
/// `check.path`.
[[nodiscard]] std::string fastcgi_request(const Check& check);

/// Returns a record to which one of php-fpm's workers responds without running a script.
[[nodiscard]] std::string fastcgi_ping();

/// Returns the CGI variable of a request header, such as HTTP_USER_AGENT.
[[nodiscard]] std::string cgi_variable(std::string_view header);

/// Converts the records received so far to an HTTP status line and an empty line. Returns an empty
/// string if it needs more records. Fails if the server is not php-fpm, or cannot open the script.
[[nodiscard]] Result<std::string> fastcgi_response_head(const Check& check,
                                                        std::string_view received);

}  // namespace scrimp::service
