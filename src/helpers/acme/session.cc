#include "helpers/acme/session.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/bytes.h"
#include "base/quoting.h"
#include "base/replace.h"
#include "base/sha256.h"
#include "base/strings.h"
#include "helpers/credentials.h"
#include "text/edited_text.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::helpers {
namespace {

using service::StepFate;

constexpr int nonce_tries = 10;
constexpr std::size_t problem_bytes_max = 500;
constexpr Duration poll_pause_least = std::chrono::milliseconds{100};
constexpr Duration poll_pause_most = std::chrono::seconds{3};

tl::unexpected<AcmeFault> unavailable(std::string reason, std::int64_t retry_seconds = 0) {
    return tl::unexpected(AcmeFault{StepFate::Unavailable, std::move(reason), "", retry_seconds});
}

/// Retry-After has seconds or a date.
std::int64_t retry_seconds_of(const HttpResponse& response) {
    const std::string text(response.header("retry-after"));
    if (const auto seconds = ascii::parse_integer<std::uint32_t>(text)) return *seconds;
    const auto date = parse_http_date(text);
    return date ? std::max<std::int64_t>(*date - unix_seconds(), 0) : 0;
}

/// Authorities print it in base64url, mostly without padding.
Result<std::string> read_eab_key(const std::string& path) {
    constexpr std::size_t bytes_max = 4096;
    const std::string subject = "automatic-https.eab-key-file: " + path + " ";
    const auto file = read_whole_file(path, bytes_max);
    if (!file) return fail(subject + file.error().message);
    std::string text(trimmed(without_quotes(without_outer_space(*file)), "="));
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    auto key = base64_decode(text.append((4 - text.size() % 4) % 4, '='));
    if (key && !key->empty()) return key;
    return fail(subject + "must hold the HMAC key alone, as the authority shows it");
}

}  // namespace

AcmeFault fault_of(const Json& problem) {
    const std::string urn = string_at(problem, "type");
    const std::string type = readable(urn.substr(urn.rfind(':') + 1), problem_bytes_max);
    std::string detail = string_at(problem, "detail");
    for (const Json& each : list_at(problem, "subproblems"))
        detail += "; " + string_at(each, "detail");
    const bool is_passing = type == "serverInternal" || type == "badNonce";
    return {.fate = type == "rateLimited" ? StepFate::Limited
                    : is_passing          ? StepFate::Unavailable
                                          : StepFate::Refused,
            .reason = "the authority says \"" +
                      readable(one_line(detail, problem_bytes_max), problem_bytes_max) + "\" (" +
                      type + ")",
            .type = type};
}

AcmeSession::AcmeSession(service::Authority authority, std::string account)
    : authority_(std::move(authority)),
      account_(std::move(account)),
      client_(std::chrono::seconds{service::order_step_seconds_max}, TimeLimit::Fixed) {}

AcmeResult<AcmeAnswer> AcmeSession::send(HttpRequest request) {
    if (!request.url.starts_with("https://")) {
        return unavailable(site_of(authority_.directory) +
                           " is not an ACME server: check automatic-https.directory");
    }
    request.ca_file = authority_.ca_file;
    request.timeout = std::chrono::seconds{30};
    auto response = client_.send(request);
    if (!response) {
        std::string reason = response.error().message;
        replace_all(reason, "'ca-file'", "automatic-https.ca-location");
        return unavailable(std::move(reason));
    }
    if (const auto nonce = response->header("replay-nonce"); !nonce.empty()) nonce_ = nonce;
    const int code = response->status;
    const std::int64_t retry_seconds = retry_seconds_of(*response);
    Json body = parse_json(response->body).value_or(Json());
    if (status::is_success(code))
        return AcmeAnswer{*std::move(response), std::move(body), retry_seconds};
    AcmeFault fault =
        body.contains("type")
            ? fault_of(body)
            : AcmeFault{StepFate::Unavailable,
                        site_of(request.url) + " answers with status " + std::to_string(code)};
    if (code == status::not_found || fault.type == "orderNotReady" ||
        fault.type == "accountDoesNotExist")
        fault.fate = StepFate::Lagging;
    // Let's Encrypt says rateLimited with 503 when it is overloaded.
    if (code >= status::server_error) fault.fate = StepFate::Unavailable;
    fault.retry_seconds = retry_seconds;
    return tl::unexpected(std::move(fault));
}

AcmeResult<AcmeAnswer> AcmeSession::get(const std::string& url) {
    return send({.url = url});
}

AcmeResult<std::string> AcmeSession::url_of(std::string_view name) {
    if (directory_.is_null()) {
        auto answer = get(authority_.directory);
        if (!answer) return unavailable(answer.error().reason, answer.error().retry_seconds);
        directory_ = std::move(answer->body);
    }
    return string_at(directory_, lower(name));
}

AcmeResult<void> AcmeSession::check_profile() const {
    const Json& offered = value_at(value_at(directory_, "meta"), "profiles");
    if (authority_.profile.empty() || offered.contains(lower(authority_.profile))) return {};
    std::vector<std::string> names;
    for (const auto& each : offered.items()) names.push_back(printable(each.key()));
    return unavailable(
        "automatic-https.profile: the authority does not offer " + in_quotes(authority_.profile) +
        (names.empty() ? "; remove that key" : "; take one of " + shortened_list(names)));
}

/// Its members are sorted, as the thumbprint of RFC 7638 needs.
Json AcmeSession::public_key() const {
    const std::string point = key_.value().point();
    return {{"crv", "P-256"},
            {"kty", "EC"},
            {"x", base64url(point.substr(0, point.size() / 2))},
            {"y", base64url(point.substr(point.size() / 2))}};
}

std::string AcmeSession::key_authorization(const std::string& token) const {
    return token + "." + base64url(sha256(json_text(public_key())));
}

AcmeResult<AcmeAnswer> AcmeSession::send_signed(const std::string& url, const Json& payload) {
    for (int tries = 1;; ++tries) {
        if (nonce_.empty()) {
            auto fresh = url_of("newNonce").and_then([this](const std::string& at) {
                return send({.method = "HEAD", .url = at});
            });
            if (!fresh) return fresh;
        }
        Json header{{"alg", "ES256"}, {"nonce", std::exchange(nonce_, "")}, {"url", url}};
        account_.empty() ? header["jwk"] = public_key() : header["kid"] = account_;
        const std::string head = base64url(json_text(header));
        const std::string body = payload.is_null() ? "" : base64url(json_text(payload));
        const std::string signature =
            base64url(key_.value().sign(std::string(head).append(".").append(body)));
        auto answer =
            send({.method = "POST",
                  .url = url,
                  .headers = {{"Content-Type", "application/jose+json"}},
                  .body = json_text(
                      {{"protected", head}, {"payload", body}, {"signature", signature}})});
        if (answer || answer.error().type != "badNonce" || tries == nonce_tries) return answer;
    }
}

AcmeResult<Json> AcmeSession::account_binding(const std::string& url) const {
    const auto key = read_eab_key(authority_.eab_key_path);
    if (!key) return unavailable(key.error().message);
    const std::string head =
        base64url(json_text({{"alg", "HS256"}, {"kid", authority_.eab_key_id}, {"url", url}}));
    const std::string body = base64url(json_text(public_key()));
    return Json{{"protected", head},
                {"payload", body},
                {"signature", base64url(hmac_sha256(*key, head + "." + body))}};
}

/// A key that has an account already gets that one.
AcmeResult<void> AcmeSession::sign_in() {
    Json contact{{"contact", Json::array()}};
    if (!authority_.email.empty()) contact["contact"].push_back("mailto:" + authority_.email);
    Json wish = contact;
    wish["termsOfServiceAgreed"] = true;
    account_.clear();
    auto answer = url_of("newAccount").and_then([&](const std::string& url) {
        if (authority_.eab_key_id.empty()) return send_signed(url, wish);
        return account_binding(url).and_then([&](const Json& binding) {
            wish["externalAccountBinding"] = binding;
            return send_signed(url, wish);
        });
    });
    if (answer) account_ = answer->response.header("location");
    if (answer && answer->response.status == status::ok && !authority_.email.empty()) {
        answer = send_signed(account_, contact);
    }
    if (answer) return {};
    if (authority_.eab_key_id.empty() &&
        value_at(value_at(directory_, "meta"), "externalaccountrequired") == true)
        answer.error().reason += "; set eab-key-id and eab-key-file in automatic-https";
    // No domain is to blame, and a corrected e-mail address is to count at once.
    return unavailable("there is no account: " + answer.error().reason,
                       answer.error().retry_seconds);
}

/// Let's Encrypt reads from replicas, which may not have yet what was just made.
AcmeResult<AcmeAnswer> AcmeSession::post(const std::string& url, const Json& payload) {
    for (Duration pause = poll_pause_least;; pause *= 2) {
        auto answer = post_once(url, payload);
        if (answer || answer.error().fate != StepFate::Lagging || pause > 2 * poll_pause_most)
            return answer;
        client_.sleep(pause);
    }
}

AcmeResult<AcmeAnswer> AcmeSession::post_once(const std::string& url, const Json& payload) {
    if (!key_) {
        const bool is_lost = access(authority_.account_key_path.c_str(), F_OK) != 0;
        auto key = runtime::SigningKey::read_or_make(authority_.account_key_path);
        if (!key) return unavailable(key.error().message);
        key_ = *std::move(key);
        if (is_lost) account_.clear();
    }
    if (!account_.empty()) {
        auto answer = send_signed(url, payload);
        // Boulder says "malformed" if the account has another key.
        const std::string type = answer ? "" : answer.error().type;
        const bool is_malformed = type == "malformed" && answer.error().fate == StepFate::Refused;
        if (type != "accountDoesNotExist" && !is_malformed) return answer;
        const std::string before = account_;
        if (sign_in() && account_ == before) return answer;
    }
    const AcmeResult<void> ready = account_.empty() ? sign_in() : AcmeResult<void>();
    return ready.and_then([&] { return send_signed(url, payload); });
}

AcmeResult<AcmeAnswer> AcmeSession::await(const std::string& url, std::string_view status) {
    for (Duration pause = poll_pause_least;; pause = std::min(2 * pause, poll_pause_most)) {
        auto answer = post(url);
        if (!answer || string_at(answer->body, "status") != status) return answer;
        const Duration wait =
            std::max<Duration>(pause, std::chrono::seconds{answer->retry_seconds});
        if (wait >= client_.remaining()) {
            return unavailable("the authority is still busy with the order", answer->retry_seconds);
        }
        client_.sleep(wait);
    }
}

}  // namespace scrimp::helpers
