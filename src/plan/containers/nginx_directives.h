// Finds directives in the custom nginx files of nginx-proxy that may restrict access.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::plan {

/// Converts a file to the form of NginxProxyConfig::files, which has no comments.
[[nodiscard]] std::string nginx_lines(std::string_view text);

/// Splits the result of nginx_lines() into directives, and those into words. The end of a block is
/// the directive "}".
[[nodiscard]] std::vector<std::vector<std::string>> directives_in(std::string_view text);

/// Whether the directive is known not to restrict access. `words` contains its name and arguments.
[[nodiscard]] bool allows_every_client(const std::vector<std::string>& words);

/// The names of all directives in the file, except those that are known to allow every client.
/// `lines` has the form of NginxProxyConfig::files.
[[nodiscard]] std::set<std::string> restricting_directives(std::string_view lines);

}  // namespace scrimp::plan
