// Who signs our requests to S3: the places AWS's own tools look at, in their order.
//
//   environment   AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN
//   file          the profile (AWS_PROFILE, else "default") of AWS_SHARED_CREDENTIALS_FILE, else
//                 ~/.aws/credentials, then that of AWS_CONFIG_FILE, else ~/.aws/config
//   container     AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or _FULL_URI, with
//                 AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE or _TOKEN: ECS and EKS
//   instance      the role of the EC2 instance, by IMDSv2 (a token first);
//                 AWS_EC2_METADATA_SERVICE_ENDPOINT, _ENDPOINT_MODE, AWS_EC2_METADATA_DISABLED
//
// A profile or a file that the configuration names is meant: then it alone is looked at. If none
// has credentials, one sentence says of each why not.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "helpers/http.h"

namespace scrimp::helpers {

// The files of AWS's tools, ~/.aws/credentials and ~/.aws/config, read as botocore reads them,
// which is by the grammar of Python's configparser:
//
//   [default]  # What follows the bracket says nothing.
//   AWS_Access_Key_Id: AKIA…
//   s3 =
//     addressing_style = path
//
// Names of keys are in any case and end at "=" or ":", a line that is indented deeper than its key
// goes on with the value, and lines that begin with "#" or ";" are comments. As in the other SDKs
// of AWS, and unlike in botocore, " #" and " ;" begin one behind a value too: no key of AWS has a
// space. Quotation marks around a value are left out, as is `export` before a name. Of a key that
// is there twice, the last counts.
//
// What can mean one thing only is understood: keys before the first bracket are those of [default],
// and a profile may be called as in the other of the two files.

/// A value of several lines has "\n" between them.
using AwsProfile = std::map<std::string, std::string, std::less<>>;

enum class AwsFile : std::uint8_t {
    Credentials,  ///< Sections are called as their profiles.
    Config,       ///< [profile NAME], but for [default].
};

/// Nothing if there is no such profile.
[[nodiscard]] std::optional<AwsProfile> find_profile(std::string_view text, AwsFile file,
                                                     std::string_view name);
/// The names of all profiles, in the order of the file.
[[nodiscard]] std::vector<std::string> profile_names(std::string_view text, AwsFile file);

/// The keys in a table that the console of AWS or a spreadsheet saved: a line of titles, and one of
/// values. Nothing if the text is no such table.
[[nodiscard]] std::optional<AwsProfile> read_key_table(std::string_view text);

/// Without the quotation marks of a shell, JSON or a word processor, which no value of AWS has.
[[nodiscard]] std::string_view without_quotes(std::string_view text);

/// A variable of the environment; nothing if it is not set or empty.
using Environment = std::function<std::optional<std::string>(const char* name)>;
[[nodiscard]] std::optional<std::string> process_environment(const char* name);

/// The URL of EC2's metadata service, no slash behind it: AWS_EC2_METADATA_SERVICE_ENDPOINT, else
/// the service's address in the family that AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE names.
[[nodiscard]] std::string instance_service(const Environment& environment);

struct CredentialsPlace {
    std::string profile{};  ///< Empty: AWS_PROFILE, else "default".
    std::string file{};     ///< Empty: AWS_SHARED_CREDENTIALS_FILE, else ~/.aws/credentials.
};

struct Credentials {
    SigningKey key;
    std::string source;  ///< For sentences: "the environment", "profile 'x' of /path" …
};

/// Takes at most a few seconds of the client's budget. The error names every place and what was
/// wrong there, and never holds what was read.
[[nodiscard]] Result<Credentials> find_credentials(HttpClient& client,
                                                   const CredentialsPlace& place,
                                                   const Environment& environment);

/// Nothing if the profile has no credentials; an error if it has some that cannot be used, worded
/// to follow the profile's name.
[[nodiscard]] Result<std::optional<SigningKey>> keys_of(const AwsProfile& profile);

/// What the container's and the instance's services answer.
[[nodiscard]] Result<SigningKey> parse_credentials_answer(std::string_view text);

/// Whether credentials may be asked for at this URL: https anywhere, http only within the machine
/// and its link, since the answer is a secret.
[[nodiscard]] bool is_fit_for_credentials(const std::string& url);

}  // namespace scrimp::helpers
