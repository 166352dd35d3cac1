// Left out: what needs more than a look (assumed roles, single sign-on, web identities, credential
// processes). Where one of these is set, where AWS_PROFILE names a profile that is not there, and
// where a profile has half of its keys, that is said, and the instance's role not taken in their
// place. Nothing is kept: a helper lives for one request, and a secret that is stored nowhere is
// found nowhere.
#include "helpers/credentials.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/http.h"
#include "helpers/settings.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_fields.h"
#include "text/text_format.h"
#include "text/url.h"

namespace scrimp::helpers {
namespace {

/// Dozens of profiles; a file that is larger holds something else.
constexpr std::size_t file_bytes_max = std::size_t{256} * 1024;
/// A document of a few keys, the session token among them some 1.5 KiB long.
constexpr std::size_t credentials_answer_bytes_max = std::size_t{16} * 1024;
/// The services answer from the machine itself or its neighbour; where there is none, packets
/// vanish, and a second and two are what AWS's own tools wait.
constexpr Duration service_connect_timeout = std::chrono::seconds{1};
constexpr Duration service_timeout = std::chrono::seconds{2};

constexpr std::string_view container_service = "http://169.254.170.2";

/// The second is an earlier name of the first.
std::optional<std::string> either(const Environment& environment, const char* variable,
                                  const char* earlier) {
    auto value = environment(variable);
    return value ? value : environment(earlier);
}

Result<Credentials> from_environment(const Environment& environment) {
    const auto id = environment("AWS_ACCESS_KEY_ID");
    if (!id) return fail("AWS_ACCESS_KEY_ID is not set");
    const auto secret = environment("AWS_SECRET_ACCESS_KEY");
    if (!secret) return fail("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not");
    const auto token = either(environment, "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN");
    return Credentials{{*id, *secret, token.value_or("")}, "the environment"};
}

/// Why a place has no credentials.
struct Absence {
    std::string why;
    bool no_profile = false;
    /// The place says where credentials are, and we cannot use them. Those of the next place may
    /// belong to another role, so the search ends here.
    bool is_final = false;
};
using Found = Result<Credentials, Absence>;

tl::unexpected<Absence> absent(std::string why) {
    return tl::unexpected(Absence{.why = std::move(why)});
}

tl::unexpected<Absence> no_profile(const std::string& path, const std::string& why) {
    return tl::unexpected(Absence{.why = in_quotes(path) + ": " + why, .no_profile = true});
}

struct ProfilePlace {
    std::string path;
    AwsFile file;
    std::string profile;
};

std::string why_no_profile(const AwsProfiles& profiles, const std::string& wanted) {
    if (profiles.empty()) return "is empty";
    std::vector<std::string> names;
    for (const auto& [name, keys] : profiles) names.push_back(in_quotes(name));
    return "there is no profile " + in_quotes(wanted) + ", but " + shortened_list(names);
}

/// The name that another program has for aws_access_key_id.
std::string other_key_in(const AwsProfile& profile) {
    for (const char* key : {"access_key", "access_key_id", "accesskeyid", "awsaccesskeyid",
                            "aws_access_key", "key_id"}) {
        if (profile.contains(key)) return ", but " + in_quotes(key);
    }
    return "";
}

Found from_file(const ProfilePlace& place) {
    const auto text = read_whole_file(place.path, file_bytes_max);
    if (!text) return no_profile(place.path, text.error().message);
    const auto profiles = parse_aws_profiles(*text, place.file);
    if (!profiles) {
        return tl::unexpected(Absence{
            .why = in_quotes(place.path) + ": " + profiles.error().message, .is_final = true});
    }
    if (!profiles->contains(place.profile))
        return no_profile(place.path, why_no_profile(*profiles, place.profile));
    const AwsProfile& profile = profiles->at(place.profile);
    const std::string source =
        "profile " + in_quotes(place.profile) + " of " + in_quotes(place.path);
    auto key = keys_of(profile);
    if (!key) {
        return tl::unexpected(Absence{.why = source + " " + key.error().message, .is_final = true});
    }
    if (!*key) return absent(source + " has no aws_access_key_id" + other_key_in(profile));
    return Credentials{**std::move(key), source};
}

/// As a shell expands it, and AWS's tools do.
std::string with_home(std::string path, const Environment& environment) {
    const auto home = environment("HOME");
    return home && path.starts_with("~/") ? *home + path.substr(1) : path;
}

/// `variable`, else ~/.aws/`name`; empty if there is no home.
std::string path_of(const Environment& environment, const char* variable, const char* name) {
    if (auto path = environment(variable)) return with_home(*std::move(path), environment);
    return environment("HOME") ? with_home(std::string("~/.aws/") + name, environment) : "";
}

/// The shared credentials, then the configuration of AWS's tools, where keys may stand too.
Found from_files(const CredentialsPlace& place, const Environment& environment) {
    const auto named = either(environment, "AWS_PROFILE", "AWS_DEFAULT_PROFILE");
    const std::string profile = place.profile.empty() ? named.value_or("default") : place.profile;
    if (!place.file.empty()) {
        return from_file({with_home(place.file, environment), AwsFile::Credentials, profile});
    }

    const std::string shared = path_of(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials");
    auto found = shared.empty() ? absent("neither AWS_SHARED_CREDENTIALS_FILE nor HOME is set")
                                : from_file({shared, AwsFile::Credentials, profile});
    if (found || found.error().is_final) return found;
    const std::string config = path_of(environment, "AWS_CONFIG_FILE", "config");
    if (config.empty()) return found;
    auto configured = from_file({config, AwsFile::Config, profile});
    if (configured || configured.error().is_final) return configured;
    if (!configured.error().no_profile) return configured;
    // AWS's tools fail here too.
    found.error().is_final = found.error().no_profile && named.has_value();
    return found;
}

Result<std::string> ask(HttpClient& client, HttpRequest request) {
    request.response_bytes_max = credentials_answer_bytes_max;
    request.connect_timeout = service_connect_timeout;
    request.timeout = service_timeout;
    request.direct = true;
    auto response = client.send(request);
    if (!response) return tl::unexpected(response.error());
    if (response->status == status::ok) return std::move(response->body);
    return fail(site_of(request.url) + " answered " + std::to_string(response->status));
}

Result<Credentials> from_container(HttpClient& client, const Environment& environment) {
    HttpRequest request;
    if (const auto path = environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")) {
        request.url = std::string(container_service) + (path->starts_with('/') ? "" : "/") + *path;
    } else if (const auto url = environment("AWS_CONTAINER_CREDENTIALS_FULL_URI")) {
        if (!is_fit_for_credentials(*url)) {
            return fail(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI must be https, or http to a loopback "
                "or link-local address");
        }
        request.url = *url;
    } else {
        return fail("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI and _FULL_URI are not set");
    }
    if (const auto path = environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")) {
        const auto token = read_whole_file(*path, credentials_answer_bytes_max);
        if (!token) return fail(in_quotes(*path) + ": " + token.error().message);
        request.headers.emplace_back("Authorization", without_outer_space(*token));
    } else if (const auto token = environment("AWS_CONTAINER_AUTHORIZATION_TOKEN")) {
        request.headers.emplace_back("Authorization", *token);
    }
    const auto answer = ask(client, request);
    if (!answer) return tl::unexpected(answer.error());
    auto key = parse_credentials_answer(*answer);
    if (!key) return fail(site_of(request.url) + ": " + key.error().message);
    return Credentials{*std::move(key), "the container's service at " + site_of(request.url)};
}

Result<Credentials> from_instance(HttpClient& client, const Environment& environment) {
    if (lower(environment("AWS_EC2_METADATA_DISABLED").value_or("")) == "true") {
        return fail("AWS_EC2_METADATA_DISABLED is true");
    }
    const std::string service = instance_service(environment);
    const auto token = ask(client, {.method = "PUT",
                                    .url = service + "/latest/api/token",
                                    // We are done within seconds.
                                    .headers = {{"X-aws-ec2-metadata-token-ttl-seconds", "60"}}});
    if (!token) return tl::unexpected(token.error());
    const HttpHeaders headers = {{"X-aws-ec2-metadata-token", std::string(trimmed(*token))}};
    const std::string roles = service + "/latest/meta-data/iam/security-credentials/";
    const auto list = ask(client, {.url = roles, .headers = headers});
    if (!list) return fail(list.error().message + " when asked for a role; attach one");
    const std::string role(trimmed(std::string_view(*list).substr(0, list->find('\n'))));
    if (role.empty()) return fail("this instance has no role; attach one that may use the bucket");
    const auto answer = ask(client, {.url = roles + percent_encoded(role), .headers = headers});
    if (!answer) return tl::unexpected(answer.error());
    auto key = parse_credentials_answer(*answer);
    if (!key) return fail("role " + in_quotes(role) + ": " + key.error().message);
    return Credentials{*std::move(key), "the instance's role " + in_quotes(role)};
}

/// AWS's begin so; those of other stores may look like anything.
bool is_key_id(std::string_view text) {
    constexpr std::size_t chars = 20;
    return text.size() == chars && (text.starts_with("AKIA") || text.starts_with("ASIA"));
}

}  // namespace

std::optional<std::string> process_environment(const char* name) {
    const char* const value = std::getenv(name);
    // Docker's --env-file leaves quotation marks around values, and Windows a line end behind them.
    const std::string_view text =
        value == nullptr ? "" : without_quotes(without_outer_space(value));
    if (text.empty()) return std::nullopt;
    return std::string(text);
}

std::string instance_service(const Environment& environment) {
    const bool is_ipv6 =
        lower(environment("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE").value_or("")) == "ipv6";
    return without_last_slashes(
        environment("AWS_EC2_METADATA_SERVICE_ENDPOINT")
            .value_or(is_ipv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254"));
}

Result<Credentials> find_credentials(HttpClient& client, const CredentialsPlace& place,
                                     const Environment& environment) {
    if (!place.profile.empty() || !place.file.empty()) {
        auto meant = from_files(place, environment);
        if (meant) return *std::move(meant);
        return fail("no credentials: " + meant.error().why);
    }
    auto variables = from_environment(environment);
    if (variables) return variables;
    auto file = from_files(place, environment);
    if (file) return *std::move(file);
    if (file.error().is_final) return fail("no credentials: " + file.error().why);
    auto container = from_container(client, environment);
    if (container) return container;
    // The instance's role is not meant where a role of one's own is, and may do other things.
    if (environment("AWS_WEB_IDENTITY_TOKEN_FILE")) {
        return fail(
            "no credentials: AWS_WEB_IDENTITY_TOKEN_FILE is set, a role of a Kubernetes service "
            "account (IRSA), which is not supported; use EKS Pod Identity, or keys in the "
            "environment or a file");
    }
    auto instance = from_instance(client, environment);
    if (instance) return instance;
    return fail("no credentials; environment: " + variables.error().message +
                "; file: " + file.error().why + "; container: " + container.error().message +
                "; instance role: " + instance.error().message);
}

Result<std::optional<SigningKey>> keys_of(const AwsProfile& profile) {
    const auto text_at = [&](std::string_view key) {
        const auto found = profile.find(key);
        return found == profile.end() ? std::string() : found->second;
    };
    SigningKey key{text_at("aws_access_key_id"), text_at("aws_secret_access_key"),
                   text_at("aws_session_token")};
    if (key.session_token.empty()) key.session_token = text_at("aws_security_token");
    for (const std::string& each : {key.access_key_id, key.secret_access_key}) {
        if (each.starts_with("${") || each.starts_with("$AWS_") || each.starts_with('<')) {
            return fail("has a placeholder for a key; write the key itself");
        }
    }
    if (is_key_id(key.secret_access_key) && !is_key_id(key.access_key_id)) {
        return fail("has aws_access_key_id and aws_secret_access_key the wrong way round");
    }
    if (!key.access_key_id.empty() && !key.secret_access_key.empty()) return key;
    if (!key.access_key_id.empty() || !key.secret_access_key.empty()) {
        return fail("lacks aws_access_key_id or aws_secret_access_key");
    }
    for (const char* other : {"role_arn", "source_profile", "credential_process", "sso_session",
                              "sso_start_url", "login_session", "web_identity_token_file"}) {
        if (profile.contains(other)) {
            return fail("has '" + std::string(other) +
                        "', which is not supported; give it keys, or choose another profile");
        }
    }
    return std::nullopt;
}

Result<SigningKey> parse_credentials_answer(std::string_view text) {
    const auto answer = parse_json(text, {.bytes_max = credentials_answer_bytes_max});
    // What stands where is not told: it may be half of a secret.
    if (!answer || !answer->is_object()) return fail("the answer is not a JSON object");
    const auto text_at = [&](std::string_view key) {
        return read_text(value_at(*answer, key)).value_or("");
    };
    SigningKey key{text_at("accesskeyid"), text_at("secretaccesskey"), text_at("token")};
    if (!key.access_key_id.empty() && !key.secret_access_key.empty()) return key;
    const std::string code = text_at("code");
    return fail("the response contains no access keys" +
                (code.empty() ? "" : " (" + in_quotes(code) + ")"));
}

bool is_fit_for_credentials(const std::string& url) {
    if (url.starts_with("https://")) return true;
    if (!url.starts_with("http://")) return false;
    const std::string host = host_of(url);
    if (host == "localhost") return true;
    const auto address = parse_ip(host);
    if (!address) return false;
    // EC2 has its services at the last two.
    return address->is_loopback() || address->is_link_local() || host == "fd00:ec2::23" ||
           host == "fd00:ec2::254";
}

}  // namespace scrimp::helpers
