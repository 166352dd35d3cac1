#include <algorithm>
#include <charconv>
#include <utility>

#include "base/ascii.h"
#include "base/strings.h"
#include "helpers/credentials.h"
#include "helpers/records/records.h"

namespace scrimp::helpers {
namespace {

constexpr int api_attempts_max = 4;
constexpr Duration api_answer_longest = std::chrono::seconds{28};
/// A longer Retry-After is left to the caller, up to the limit.
constexpr std::int64_t retry_here_seconds_max = 2;
constexpr std::int64_t retry_after_seconds_max = 3600;
constexpr std::size_t api_words_chars_max = 250;

/// Retry-After is a number of seconds, or a date. 0 if it is neither.
std::int64_t retry_after_of(const HttpResponse& response) {
    const std::string text(response.header("retry-after"));
    std::int64_t seconds = 0;
    if (const auto date = parse_http_date(text); date && text.ends_with("GMT")) {
        seconds = *date - unix_seconds();
    } else {
        (void)std::from_chars(text.data(), text.data() + text.size(), seconds);
    }
    return std::clamp<std::int64_t>(seconds, 0, retry_after_seconds_max);
}

}  // namespace

ProviderApi::ProviderApi(ZoneAccess& access, std::string_view provider, std::string_view endpoint,
                         std::string_view path, ReadRefusal read_refusal)
    : access_(access),
      provider_(provider),
      read_refusal_(read_refusal),
      client_(access.remaining(), TimeLimit::Fixed) {
    const std::string given = without_last_slashes(access.settings.text("endpoint"));
    endpoint_ = given.empty() ? endpoint : given;
    model_.url.append(endpoint_).append(path);
    model_.ca_file = access.settings.text("ca-file");
    model_.timeout = api_answer_longest;
}

void ProviderApi::set_fallback_endpoint(std::string_view endpoint) {
    if (access_.settings.text("endpoint").empty()) fallback_endpoint_ = endpoint;
}

Result<HttpResponse> ProviderApi::send_with_fallback(HttpRequest& request) {
    const std::string fallback = std::exchange(fallback_endpoint_, {});
    Result<HttpResponse> response = client_.send(request);
    // Without a connection nothing was sent, so even a change can be repeated safely.
    if (response || fallback.empty() || client_.connected()) return response;
    request.url.replace(0, endpoint_.size(), fallback);
    model_.url.replace(0, endpoint_.size(), fallback);
    endpoint_ = fallback;
    return client_.send(request).map_error([&response](const Error& error) {
        return Error{response.error().message + "; " + error.message};
    });
}

Result<void> ProviderApi::use_token() {
    const auto text = read_secret(access_.settings, "token-file");
    if (!text) return tl::unexpected(text.error());
    // It may have been copied with "Bearer", with a variable's name, or with quotation marks.
    const std::string token(without_quotes(
        std::string_view(*text).substr(text->find_last_of(" =") + 1)));  // npos + 1 is 0.
    if (token.empty() || !ascii::is_printable(*text)) {
        return fail("token-file: " + access_.settings.text("token-file") +
                    " must hold the token alone, on one line");
    }
    model_.headers.emplace_back("Authorization", "Bearer " + token);
    secrets_.push_back(token);
    return {};
}

Result<void> ProviderApi::use_aws_credentials(const std::string& service) {
    const Settings& settings = access_.settings;
    const auto credentials =
        find_credentials(client_, {settings.text("profile"), settings.text("credentials-file")},
                         process_environment);
    if (!credentials) return tl::unexpected(credentials.error());
    const SigningKey& key = credentials->key;
    model_.signing = Signing{key, "us-east-1", service};  // The region of global services.
    secrets_ = {key.access_key_id, key.secret_access_key, key.session_token};
    return {};
}

Result<ApiAnswer> ProviderApi::send(const std::string& path, const std::string& body) {
    HttpRequest request = model_;
    request.url += path;
    request.body = body;
    if (!body.empty()) request.method = "POST";
    if (body.starts_with('<')) request.headers.emplace_back("Content-Type", "application/xml");
    for (int attempt = 1;; ++attempt) {
        auto response = send_with_fallback(request);
        if (!response) return tl::unexpected(response.error());
        ApiAnswer answer{.status = response->status, .body = std::move(response->body)};
        if (status::is_success(answer.status)) return answer;
        answer.is_busy =
            answer.status == status::too_many_requests || answer.status >= status::server_error;
        read_refusal_(answer);
        if (!answer.is_busy) return answer;
        const std::int64_t seconds = retry_after_of(*response);
        if (attempt == api_attempts_max || seconds > retry_here_seconds_max) {
            access_.retry_seconds = seconds;
            return fail(refusal(answer));
        }
        client_.sleep(std::chrono::seconds{seconds});
        access_.pause(attempt);
    }
}

std::string ProviderApi::refusal(const ApiAnswer& answer) const {
    std::string said = answer.words;
    if (!answer.code.empty()) said += (said.empty() ? "(" : " (") + answer.code + ")";
    for (const std::string& secret : secrets_) {
        for (std::size_t at = 0; !secret.empty() && (at = said.find(secret)) != said.npos;) {
            said.erase(at, secret.size());
        }
    }
    const bool is_denied =
        answer.status == status::unauthorized || answer.status == status::forbidden;
    return provider_ + " answers " + std::to_string(answer.status) + (said.empty() ? "" : ": ") +
           printable(said, api_words_chars_max) +
           (is_denied
                ? "; check that the credentials are valid and may change the zone " + access_.zone
                : "");
}

Result<Json> ProviderApi::object_in(const Result<ApiAnswer>& answer) const {
    if (!answer) return tl::unexpected(answer.error());
    if (!status::is_success(answer->status)) return fail(refusal(*answer));
    auto object = parse_json(answer->body);
    if (object && object->is_object()) return object;
    return fail(site_of(model_.url) + " does not answer as " + provider_ + " does: no JSON object");
}

}  // namespace scrimp::helpers
