// Finds directives in the custom nginx files of nginx-proxy that may restrict access.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace scrimp::plan {

/// Converts a file to the form of NginxProxyConfig::files, which has no comments.
[[nodiscard]] std::string nginx_lines(std::string_view text);

/// The names of all directives in the file, except those that are known to allow every client.
/// `lines` has the form of NginxProxyConfig::files.
[[nodiscard]] std::set<std::string> restricting_directives(std::string_view lines);

}  // namespace scrimp::plan
