// Parses an .htaccess file into directives and sections. Cost: linear.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::service {

struct ApacheDirective {
    int line = 0;
    std::string name{};  ///< In lower case. The name of a section begins with '<'.
    std::vector<std::string> arguments{};
    std::vector<ApacheDirective> children{};

    /// Returns an empty string if there is no such argument.
    [[nodiscard]] std::string argument(std::size_t index) const;
    [[nodiscard]] std::string keyword(std::size_t index) const;  ///< In lower case.
    [[nodiscard]] bool has(std::string_view keyword) const;
    /// Returns the value of a flag in the third argument, such as [R=404,L], in lower case.
    [[nodiscard]] std::optional<std::string> flag(std::string_view short_name,
                                                  std::string_view long_name) const;
    /// Returns false if Apache's usual modules do not know the directive, or reject its arguments.
    [[nodiscard]] bool is_valid() const;
};

struct ApacheFile {
    std::vector<ApacheDirective> directives{};
    int malformed_line = 0;  ///< The first line with a syntax error, or zero.
};

[[nodiscard]] ApacheFile parse_apache_file(std::string text);

}  // namespace scrimp::service
