// The store `http`: a seeds document at a URL, read by GET and, where load balancers are to publish
// there, written back by PUT.
//
// Two that write at once: where the server names the document's version (ETag), the PUT is for that
// version only (If-Match; If-None-Match: * for the first), and who is refused reads again. A weak
// ETag matches nothing by definition, and a server may know neither: then the last writer wins, and
// who was lost puts itself back when it publishes next.

#include <chrono>

#include "helpers/http.h"
#include "helpers/rows.h"
#include "helpers/settings.h"
#include "runtime/loop/kernel_random.h"
#include "seed/document.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// Each lost race means that another balancer got in: so many do not start at one moment.
constexpr int web_attempts_max = 16;
/// About what a read and a write take: who lost waits up to so long, so that two do not meet again.
constexpr Duration web_pause_max = 200ms;

struct WebSettings {
    std::string url{};
    bool publish = false;
    std::string publish_url{};
    HttpHeaders headers{};
    std::string ca_file{};
    Duration expiry{};
    Duration budget{};
};

Result<WebSettings> read_web_settings(const Settings& settings) {
    WebSettings web{.url = settings.text("url"),
                    .publish = settings.flag("publish"),
                    .publish_url = settings.text("publish-url"),
                    .ca_file = settings.text("ca-file"),
                    .expiry = settings.duration("expiry"),
                    .budget = budget_of(settings)};
    if (web.publish_url.empty()) web.publish_url = web.url;
    for (const auto& [name, value] : settings.value("headers").items()) {
        web.headers.emplace_back(name, value.get<std::string>());
    }
    const auto token = read_secret(settings, "token-file");
    if (!token) return tl::unexpected(token.error());
    if (!token->empty()) web.headers.emplace_back("Authorization", "Bearer " + *token);
    return web;
}

/// What a status that is no success means, for the operator.
Error refusal(const std::string& url, int status) {
    const std::string said = site_of(url) + " answers " + std::to_string(status);
    if (status == status::unauthorized || status == status::forbidden) {
        return {said + ": credentials are missing or wrong; check 'token-file' and 'headers'"};
    }
    if (status == status::not_found || status == status::gone) {
        return {said + ": nothing is at this URL; check its path"};
    }
    if (status::is_redirect(status)) {
        return {said + ": the document has moved; write its new URL into the configuration"};
    }
    if (status == status::method_not_allowed || status == status::not_implemented) {
        return {said +
                ": this URL does not accept PUT; set 'publish-url' to a URL that does, or publish "
                "elsewhere"};
    }
    return {said + "; it is tried again"};
}

/// A document, and which version of it, as one GET found it.
struct Version {
    std::vector<seed::Seed> seeds{};
    std::int64_t now = 0;  ///< By the server's clock if it tells, so that ages are one clock's.
    std::string etag{};
    bool exists = false;
};

class WebStore {
  public:
    explicit WebStore(WebSettings settings)
        : settings_(std::move(settings)), client_(settings_.budget) {}

    Result<seed::HelperAnswer> fetch() {
        const auto response = send("GET", settings_.url, {}, {});
        if (!response) return tl::unexpected(response.error());
        // Where balancers write the document themselves, the first of them has not yet.
        if (is_missing(response->status) && settings_.publish) return seed::HelperAnswer{};
        if (response->status == status::no_content) return seed::HelperAnswer{};
        if (response->status != status::ok) {
            return tl::unexpected(refusal(settings_.url, response->status));
        }
        if (response->body.empty()) return seed::HelperAnswer{};
        return seed::parse_seeds(response->body)
            .map([&](const std::vector<seed::Seed>& seeds) {
                const std::int64_t now = time_of(*response);
                return seed::HelperAnswer{
                    .seeds = seed::fresh_endpoints(seeds, now, settings_.expiry),
                    .ages = seed::ages_of(seeds, now)};
            })
            .map_error([&](const Error& error) {
                return Error{site_of(settings_.url) + ": " + error.message};
            });
    }

    Result<void> publish(const Endpoint& self) {
        bool folder_doubted = false;
        for (int attempt = 0; attempt < web_attempts_max; ++attempt) {
            auto version = read();
            if (!version) return tl::unexpected(version.error());
            if (!seed::put_seed(version->seeds, self, version->now, settings_.expiry)) return {};
            const auto response = send("PUT", settings_.publish_url, condition_for(*version),
                                       seed::render_seeds(version->seeds));
            if (!response) return tl::unexpected(response.error());
            if (status::is_success(response->status)) return {};
            if (response->status != status::precondition_failed &&
                response->status != status::conflict) {
                return tl::unexpected(refusal(settings_.publish_url, response->status));
            }
            // WebDAV says the same of a document whose folder is missing (RFC 4918, 9.7.1) as
            // others of a lost race; after a race there is a document.
            if (response->status == status::conflict && !version->exists) {
                if (folder_doubted) return tl::unexpected(no_folder());
                folder_doubted = true;
            }
            client_.sleep(random_pause());
        }
        return fail(site_of(settings_.publish_url) + " refused " +
                    std::to_string(web_attempts_max) +
                    " times to write what was just read; others write at the same time, and it is "
                    "tried again");
    }

  private:
    Result<HttpResponse> send(const std::string& method, const std::string& url,
                              const HttpHeaders& more, std::string body) {
        HttpRequest request{.method = method, .url = url, .headers = settings_.headers};
        request.headers.insert(request.headers.end(), more.begin(), more.end());
        request.body = std::move(body);
        request.ca_file = settings_.ca_file;
        request.response_bytes_max = seed::document_bytes_max;
        return client_.send(request);
    }

    /// A document that is none is overwritten, as the original does; nobody joins by it anyway.
    Result<Version> read() {
        // A cache on the way may keep a version that is no longer the server's.
        const auto response =
            send("GET", settings_.publish_url, {{"Cache-Control", "no-cache"}}, {});
        if (!response) return tl::unexpected(response.error());
        Version version{.now = time_of(*response)};
        if (is_missing(response->status)) return version;
        if (response->status != status::ok && response->status != status::no_content) {
            return tl::unexpected(refusal(settings_.publish_url, response->status));
        }
        version.exists = true;
        version.etag = response->header("etag");
        version.seeds = seed::parse_seeds(response->body).value_or(std::vector<seed::Seed>());
        return version;
    }

    static HttpHeaders condition_for(const Version& version) {
        if (!version.exists) return {{"If-None-Match", "*"}};
        if (version.etag.empty() || version.etag.starts_with("W/")) return {};
        return {{"If-Match", version.etag}};
    }

    /// The path is not shown: it may be the secret of whoever may write.
    Error no_folder() const {
        return {site_of(settings_.publish_url) +
                " answers 409: the folder for the document is missing on the server; create it, "
                "or correct the path in 'publish-url' or 'url'"};
    }

    static bool is_missing(int status) {
        return status == status::not_found || status == status::gone;
    }

    static std::int64_t time_of(const HttpResponse& response) {
        return parse_http_date(std::string(response.header("date"))).value_or(unix_seconds());
    }

    static Duration random_pause() {
        return web_pause_max * static_cast<int>(runtime::kernel_seed() % 1024) / 1024;
    }

    WebSettings settings_;
    HttpClient client_;
};

}  // namespace

Answer fetch_http(const seed::HelperRequest& /*request*/, const Settings& settings) {
    auto web = read_web_settings(settings);
    if (!web) return tl::unexpected(web.error());
    return WebStore(*std::move(web)).fetch();
}

Answer publish_http(const seed::HelperRequest& request, const Settings& settings) {
    auto web = read_web_settings(settings);
    if (!web) return tl::unexpected(web.error());
    return WebStore(*std::move(web)).publish(*request.self).map([] {
        return seed::HelperAnswer{};
    });
}

}  // namespace scrimp::helpers
