// The metadata services of clouds: a plain HTTP server at a link-local address, which tells a
// machine its own addresses. Timeouts are short, since it answers at once, and no proxy is asked.
// An answer is one line, which must be an address.
//
// Each service has its own questions for an address of one family and scope. choose_family()
// decides which family is asked for.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "base/result.h"
#include "helpers/http.h"
#include "helpers/settings.h"
#include "seed/helper_protocol.h"
#include "text/json.h"

namespace scrimp::helpers {

/// Whether the address is to be reached from the same private network only, or from everywhere.
enum class Scope : std::uint8_t { Private, Public };
/// "private", "public".
[[nodiscard]] std::string_view name_of(Scope scope);

/// What all these resolvers are told by `resolver-config`.
struct MetadataSettings {
    std::optional<Family> family{};  ///< IPv4, and IPv6 where there is none, if not given.
    Scope scope = Scope::Private;
    std::string endpoint{};  ///< "http://169.254.169.254", no slash behind it.
    Duration budget{};
};
/// `endpoint`: the cloud's own, for settings that name none.
[[nodiscard]] MetadataSettings metadata_settings(const Settings& settings,
                                                 std::string_view endpoint);

class Metadata {
  public:
    /// `service` for sentences: "EC2".
    Metadata(std::string_view service, const MetadataSettings& settings);

    /// Any answer. That nobody answers is an error in words.
    [[nodiscard]] Result<HttpResponse> ask(std::string_view method, std::string_view path,
                                           const HttpHeaders& headers);
    /// What is at `path`; nothing where the service says that there is nothing (404).
    [[nodiscard]] Result<std::optional<std::string>> find(std::string_view path,
                                                          const HttpHeaders& headers);
    /// What find() makes of an answer.
    [[nodiscard]] Result<std::optional<std::string>> read(std::string_view path,
                                                          const HttpResponse& response) const;

    /// Whether the last question got as far as a connection.
    [[nodiscard]] bool connected() const { return client_.connected(); }
    [[nodiscard]] const std::string& endpoint() const { return endpoint_; }

  private:
    std::string service_;
    std::string endpoint_;
    HttpClient client_;
};

/// The first line of `text` as an address of that family; nothing if the text is empty. What is no
/// such address is an error.
[[nodiscard]] Result<std::optional<Endpoint>> parse_metadata_address(std::string_view text,
                                                                     Family family);

/// One question for an address; nothing if the machine has no such address.
using AskAddress = std::function<Result<std::optional<Endpoint>>(Family)>;
/// Asks for the family wanted, or for one after the other.
[[nodiscard]] Result<seed::HelperAnswer> choose_family(std::string_view service,
                                                       const MetadataSettings& settings,
                                                       const AskAddress& ask);

// The two answers that are more than an address.

/// Out of Google's description of a network interface, JSON:
///   {"ip":"10.128.0.2","accessConfigs":[{"externalIp":"203.0.113.7"}],"ipv6s":["2600:…"]}
/// IPv6 addresses are the same in both scopes.
[[nodiscard]] Result<std::optional<Endpoint>> gcp_address(std::string_view interface, Family family,
                                                          Scope scope);

/// Out of Hetzner's list of private networks, YAML of one fixed shape, the address in the first:
///   - ip: 10.0.0.2
///     alias_ips: []
/// Empty if there is none.
[[nodiscard]] std::string hetzner_private_address(std::string_view networks);

}  // namespace scrimp::helpers
