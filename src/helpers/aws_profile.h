// Reads the INI files of AWS's tools, ~/.aws/credentials and ~/.aws/config.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp::helpers {

/// The keys are in lower case.
using AwsProfile = std::map<std::string, std::string, std::less<>>;
using AwsProfiles = std::map<std::string, AwsProfile, std::less<>>;

enum class AwsFile : std::uint8_t {
    Credentials,  ///< A profile's section is [NAME].
    Config,       ///< A profile's section is [profile NAME].
};

/// Accepts both forms of a section, and prefers that of `file`. Comments and quotes around a value
/// are removed. The error names the line, and quotes nothing.
[[nodiscard]] Result<AwsProfiles> parse_aws_profiles(std::string_view text, AwsFile file);

/// Removes the quotes of a shell, JSON or a word processor, which no value of AWS contains.
[[nodiscard]] std::string_view without_quotes(std::string_view text);

}  // namespace scrimp::helpers
