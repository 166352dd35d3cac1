// Recognises the files of a served folder that may contain PHP source code. The source
// often contains passwords, so these files return 404.
//
// A path is PHP source if it matches the first pattern and not the second. Both patterns are
// case-insensitive, and work in PCRE and RE2.
#pragma once

#include <string_view>

namespace scrimp::proxy {

/// Also matches backups and templates, such as config.php.bak, config.php~ and config.php-dist.
inline constexpr std::string_view php_name_pattern =
    "[.](?:php[0-9s]*|pht|phtml?|phar|inc)(?:[^a-z0-9/][^/]*)?$";

/// Matches web assets, such as highlight.php.min.js or a mirrored page index.php.html.
inline constexpr std::string_view web_asset_pattern =
    "[.](?:html?|css|m?js|map|png|jpe?g|gif|svg|webp|avif|ico|pdf)$";

}  // namespace scrimp::proxy
