#include "helpers/s3_bucket.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <map>
#include <optional>

#include <nettle/sha2.h>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/md5.h"
#include "base/sha256.h"
#include "base/strings.h"
#include "helpers/http.h"
#include "helpers/s3_answer.h"
#include "runtime/loop/kernel_random.h"
#include "text/url.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// What S3 asks its clients to do when it is busy: again, a little later, then leave it.
constexpr int bucket_attempts_max = 3;
constexpr Duration bucket_pause_min = 20ms;
constexpr Duration bucket_pause_max = 1s;

/// A page has a thousand objects. Where nobody may remove what dead balancers left, ten thousand
/// are years of a balancer replaced twice a day, and read within seconds.
constexpr int pages_max = 10;

bool is_momentary(int status) {
    return status == status::too_many_requests ||
           (status >= status::server_error && status != status::not_implemented);
}

constexpr std::string_view algorithm = "AWS4-HMAC-SHA256";

std::string sha256_hex(std::string_view text) {
    return to_hex(to_bytes(sha256(text)));
}

std::string canonical_query(std::string_view query) {
    QueryParameters parameters = parse_query(query).value_or(QueryParameters());
    for (auto& [name, value] : parameters) {
        name = percent_encoded(name);
        value = percent_encoded(value);
    }
    std::ranges::sort(parameters);
    std::string out;
    for (const auto& [name, value] : parameters) {
        out.append(out.empty() ? "" : "&").append(name).append("=").append(value);
    }
    return out;
}

/// "20130524T000000Z".
std::string timestamp(std::int64_t now) {
    const std::time_t seconds = now;
    std::tm time{};
    gmtime_r(&seconds, &time);
    std::array<char, sizeof "20130524T000000Z"> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &time)};
}

struct CanonicalHeaders {
    std::string lines{};  ///< "host:example.com\nrange:bytes=0-9\n"
    std::string names{};  ///< "host;range"
};

CanonicalHeaders canonical(const HttpHeaders& headers) {
    std::map<std::string, std::string> sorted;
    for (const auto& [name, value] : headers) {
        const auto [at, is_new] = sorted.emplace(lower(name), trimmed(value));
        if (!is_new) at->second.append(",").append(trimmed(value));
    }
    CanonicalHeaders out;
    for (const auto& [name, value] : sorted) {
        out.lines.append(name).append(":").append(value).append("\n");
        out.names.append(out.names.empty() ? "" : ";").append(name);
    }
    return out;
}

}  // namespace

S3Bucket::S3Bucket(HttpClient& client, S3Place place, Credentials credentials)
    : client_(client),
      place_(std::move(place)),
      credentials_(std::move(credentials)),
      now_(unix_seconds()),
      random_(runtime::kernel_seed()) {}

S3Result<HttpResponse> S3Bucket::send(const S3Attempt& attempt, HttpRequest request) {
    request.signing = Signing{credentials_.key, place_.region, "s3"};
    request.ca_file = place_.ca_file;
    bool redirected = false;
    for (int tries = 1;; ++tries) {
        auto response = client_.send(request);
        if (!response) return tl::unexpected(S3Error{.message = response.error().message});
        if (const auto date = parse_http_date(std::string(response->header("date")))) now_ = *date;
        if (status::is_success(response->status)) return *std::move(response);
        const std::string target(response->header("location"));
        if (response->status == status::temporary_redirect && !redirected &&
            may_redirect_to(place_, target)) {
            redirected = true;
            request.url = target;
        } else if (is_momentary(response->status) && tries < bucket_attempts_max) {
            pause(tries + bucket_attempts_max);
        } else {
            return tl::unexpected(
                explain(place_, credentials_, attempt, *response, unix_seconds()));
        }
    }
}

/// If the host names the bucket already, the store takes the name in the path for an object.
void S3Bucket::find_host() {
    if (!place_.may_name_bucket) return;
    std::vector<S3Listed> listed;
    const auto page = list_page(own_prefix_of(place_), "", listed);
    if (!page && page.error().fault == S3Fault::Missing) {
        place_ = with_bucket_in_host(std::move(place_));
    }
}

S3Result<S3Object> S3Bucket::read(const std::string& key) {
    auto response = send({"s3:GetObject", key}, {.url = url_of(place_, key)});
    if (!response) return tl::unexpected(response.error());
    const auto modified = parse_http_date(std::string(response->header("last-modified")));
    return S3Object{std::move(response->body), std::string(response->header("etag")),
                    modified.value_or(now_)};
}

S3Result<std::string> S3Bucket::write(const std::string& key, const std::string& text,
                                      const HttpHeaders& condition) {
    HttpHeaders headers = condition;
    // Buckets with Object Lock take nothing without a checksum, and this one every store knows.
    headers.emplace_back("Content-MD5", base64_encode(md5(text)));
    const auto response = send(
        {"s3:PutObject", key},
        {.method = "PUT", .url = url_of(place_, key), .headers = std::move(headers), .body = text});
    if (!response) return tl::unexpected(response.error());
    return std::string(response->header("etag"));
}

S3Result<void> S3Bucket::remove(const std::string& key) {
    const auto response =
        send({"s3:DeleteObject", key}, {.method = "DELETE", .url = url_of(place_, key)});
    if (!response && response.error().fault != S3Fault::Missing) {
        return tl::unexpected(response.error());
    }
    return {};
}

S3Result<std::vector<S3Listed>> S3Bucket::list(const std::string& prefix) {
    std::vector<S3Listed> listed;
    std::string continuation;
    for (int page = 0; page < pages_max; ++page) {
        auto next = list_page(prefix, continuation, listed);
        if (!next) return tl::unexpected(next.error());
        if (next->empty()) break;
        continuation = *std::move(next);
    }
    return listed;
}

/// Adds to `listed`; what the next page continues from, empty if this was the last.
S3Result<std::string> S3Bucket::list_page(const std::string& prefix,
                                          const std::string& continuation,
                                          std::vector<S3Listed>& listed) {
    const auto response =
        send({"s3:ListBucket", ""}, {.url = list_url_of(place_, prefix, continuation)});
    if (!response) return tl::unexpected(response.error());
    const auto leaves = parse_xml(response->body);
    if (!leaves) {
        return tl::unexpected(S3Error{.message = site_of(place_.endpoint) +
                                                 " sent a list that cannot be read: " +
                                                 leaves.error().message + "; check 'endpoint'"});
    }
    // The key stands before what is told of it.
    for (const XmlLeaf& leaf : *leaves) {
        if (leaf.path == "ListBucketResult/Contents/Key") listed.push_back({leaf.text, now_});
        if (leaf.path != "ListBucketResult/Contents/LastModified" || listed.empty()) continue;
        if (const auto time = parse_s3_time(leaf.text)) listed.back().modified = *time;
    }
    return std::string(find_text(*leaves, "ListBucketResult/NextContinuationToken"));
}

void S3Bucket::pause(int attempt) {
    const Duration bound = Backoff{bucket_pause_min, bucket_pause_max}.doubled(attempt);
    client_.sleep(bucket_pause_min / 4 + random_.below(bound));
}

std::optional<std::int64_t> parse_s3_time(const std::string& text) {
    std::tm time{};
    int read = 0;
    if (std::sscanf(text.c_str(), "%4d-%2d-%2dT%2d:%2d:%2d%n", &time.tm_year, &time.tm_mon,
                    &time.tm_mday, &time.tm_hour, &time.tm_min, &time.tm_sec, &read) != 6 ||
        !text.ends_with('Z') || read != 19) {
        return std::nullopt;
    }
    time.tm_year -= 1900;
    time.tm_mon -= 1;
    return timegm(&time);
}

HttpHeaders sign(SignedParts parts, const Signing& signing, std::int64_t now) {
    const std::string time = timestamp(now);
    const std::string body_digest = sha256_hex(parts.body);
    HttpHeaders added = {{"x-amz-date", time}, {"x-amz-content-sha256", body_digest}};
    if (!signing.key.session_token.empty()) {
        added.emplace_back("x-amz-security-token", signing.key.session_token);
    }
    parts.headers.insert(parts.headers.end(), added.begin(), added.end());
    const CanonicalHeaders headers = canonical(parts.headers);

    const std::string path =
        parts.path.empty() ? "/" : percent_decoded(parts.path).value_or(std::string(parts.path));
    const std::string request = std::string(parts.method) + "\n" + percent_encoded(path, true) +
                                "\n" + canonical_query(parts.query) + "\n" + headers.lines + "\n" +
                                headers.names + "\n" + body_digest;

    const std::string day = time.substr(0, time.find('T'));
    const std::string scope = day + "/" + signing.region + "/" + signing.service + "/aws4_request";
    std::string key = "AWS4" + signing.key.secret_access_key;
    for (const std::string_view part :
         {std::string_view(day), std::string_view(signing.region),
          std::string_view(signing.service), std::string_view("aws4_request")}) {
        key = hmac_sha256(key, part);
    }
    const std::string signature = hmac_sha256(
        key, std::string(algorithm) + "\n" + time + "\n" + scope + "\n" + sha256_hex(request));
    added.emplace_back("Authorization", std::string(algorithm) +
                                            " Credential=" + signing.key.access_key_id + "/" +
                                            scope + ", SignedHeaders=" + headers.names +
                                            ", Signature=" + to_hex(view_of(signature)));
    return added;
}

}  // namespace scrimp::helpers
