// The records of a zone at a DNS provider. Each provider reads one set and writes one change.
// records.cc decides what to write, reads back, and tries again if the set has changed meanwhile.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "helpers/http.h"
#include "helpers/settings.h"
#include "service/entrance/records.h"
#include "text/json.h"

namespace scrimp::helpers {

/// Of one set. Route 53 allows 400, and an answer must fit into the daemon's buffer.
inline constexpr std::size_t set_records_max = 400;

struct Record {
    std::string value{};  ///< Spelled as service/entrance/records.h says.
    Json native{};        ///< What the provider needs to name it, or to write it back unchanged.
};

struct FoundSet {
    std::vector<Record> records{};
    std::uint32_t ttl = 0;
};

/// What is to be done to a set that has just been read. Something is added or removed.
struct SetEdit {
    std::string name;
    std::string type;
    std::uint32_t ttl = 0;  ///< The set's own, if it has a value.
    std::vector<std::string> added{};
    std::vector<Record> removed{};
    std::vector<Record> kept{};
    bool is_conditional = false;  ///< It must not be made if the set has changed since.
};

/// What a provider has for one request.
struct ZoneAccess {
    const std::string& zone;
    const Settings& settings;
    std::chrono::steady_clock::time_point end;
    std::int64_t retry_seconds = 0;  ///< Set by a provider that is told to wait.
    std::string change{};            ///< See service::RecordsResult.

    [[nodiscard]] Duration remaining() const { return end - std::chrono::steady_clock::now(); }
    /// Waits for a random time that doubles with `attempt`, at most until `end`.
    void pause(int attempt) const;
};

class RecordStore {
  public:
    virtual ~RecordStore() = default;
    /// A set that does not exist is empty.
    [[nodiscard]] virtual Result<FoundSet> read(const std::string& name,
                                                const std::string& type) = 0;
    /// The value is empty, or a sentence with a refusal that a change by others could explain.
    [[nodiscard]] virtual Result<std::string> write(const SetEdit& edit) = 0;
    /// See service::RecordsResult::has_condition.
    [[nodiscard]] virtual bool has_condition() const = 0;
    /// Whether the value of a challenge is written although its set cannot be read.
    [[nodiscard]] virtual bool may_lack_read() const { return false; }
    /// See is_change_served().
    [[nodiscard]] virtual std::optional<bool> is_served(const std::string& /*change*/) {
        return std::nullopt;
    }
};

/// Reads the secret, and finds the zone. `access` must outlive the store.
using OpenStore = Result<std::unique_ptr<RecordStore>>(ZoneAccess& access);
OpenStore open_cloudflare;
OpenStore open_exec_records;
OpenStore open_hetzner;
OpenStore open_lexicon;
OpenStore open_rfc2136;
OpenStore open_route53;

/// A value as a zone file has it, and back. A text stands in quotation marks there, perhaps in
/// several parts.
[[nodiscard]] std::string zone_file_text(std::string_view type, std::string_view value);
[[nodiscard]] std::string record_value(std::string_view type, std::string_view text);

/// An answer of a provider's HTTP API.
struct ApiAnswer {
    int status = 0;
    std::string body{};
    std::string code{};   ///< Of a refusal, as the provider spells it.
    std::string words{};  ///< Its message.
    bool is_busy = false;
};

/// Sends requests to one provider, and repeats those that it is too busy for.
class ProviderApi {
  public:
    /// Fills `code`, `words` and perhaps `is_busy` of an answer that is no success.
    using ReadRefusal = void (*)(ApiAnswer& answer);
    /// `provider`: its name in sentences. `endpoint`: its own. `path`: what all paths begin with.
    ProviderApi(ZoneAccess& access, std::string_view provider, std::string_view endpoint,
                std::string_view path, ReadRefusal read_refusal);

    /// Switches to `endpoint` if the first request cannot connect to the provider's usual endpoint.
    /// It has no effect if the operator has configured an endpoint.
    void set_fallback_endpoint(std::string_view endpoint);
    /// Sends the token of `token-file` from now on.
    [[nodiscard]] Result<void> use_token();
    /// Signs as AWS asks from now on.
    [[nodiscard]] Result<void> use_aws_credentials(const std::string& service);
    /// A GET, or a POST of `body`. The answer has any status.
    [[nodiscard]] Result<ApiAnswer> send(const std::string& path, const std::string& body = {});
    /// The provider's words without secrets, and what to do about a missing right.
    [[nodiscard]] std::string refusal(const ApiAnswer& answer) const;
    /// The object in an answer that is a success; else the refusal.
    [[nodiscard]] Result<Json> object_in(const Result<ApiAnswer>& answer) const;

  private:
    [[nodiscard]] Result<HttpResponse> send_with_fallback(HttpRequest& request);

    ZoneAccess& access_;
    std::string provider_;
    ReadRefusal read_refusal_;
    HttpClient client_;
    HttpRequest model_;
    std::string endpoint_;           ///< The start of the URL in `model_`.
    std::string fallback_endpoint_;  ///< Empty after the first request.
    std::vector<std::string> secrets_;
};

/// Takes service::records_seconds_max at most. A TTL below the provider's least is raised to that.
[[nodiscard]] service::RecordsResult change_records(const service::RecordsRequest& request);
/// The same with both as JSON. It fails only if `request` cannot be read.
[[nodiscard]] Result<std::string> serve_records(std::string_view request);
/// Whether all name servers of the provider have a change. Nothing if it does not tell.
[[nodiscard]] std::optional<bool> is_change_served(const service::DnsZone& zone,
                                                   const std::string& change);

}  // namespace scrimp::helpers
