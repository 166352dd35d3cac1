#include "helpers/rows.h"

#include <chrono>
#include <utility>

#include "base/bytes.h"
#include "helpers/http.h"
#include "service/health/check.h"
#include "service/health/fetch_requests.h"
#include "service/health/visitor_request.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

/// The daemon kills a check that is late; this is for the case that the daemon is gone.
constexpr Duration time_beyond = std::chrono::seconds{1};

constexpr Duration post_longest = std::chrono::seconds{15};

HttpHeaders headers_in(const service::PostRequest& request) {
    HttpHeaders headers;
    for (const std::string& text : request.headers) {
        const std::size_t colon = text.find(": ");
        if (colon != std::string::npos) {
            headers.emplace_back(text.substr(0, colon), text.substr(colon + 2));
        }
    }
    return headers;
}

}  // namespace

Result<std::string> make_check(std::string_view request) {
    const auto asked = parse_struct<service::TlsCheckRequest>(request);
    if (!asked) return fail("not a request for a check");
    const Duration timeout = std::chrono::milliseconds{asked->milliseconds};
    auto body = base64_decode(asked->body);
    if (!body) return tl::unexpected(body.error());
    const bool has_body = !body->empty();
    const bool verifies = !asked->ca_file.empty();
    HttpClient client(timeout + time_beyond);
    const auto response = client.send({.method = has_body ? "POST" : "GET",
                                       .url = asked->url,
                                       .headers = headers_in(*asked),
                                       .body = *std::move(body),
                                       .ca_file = asked->ca_file,
                                       .connect_to = asked->to,
                                       .target = asked->target,
                                       .trusts_anybody = !verifies,
                                       .verifies_like_proxy = verifies,
                                       .head_only = !has_body,
                                       .connects_only = asked->target.empty(),
                                       // A gRPC server may reject a handshake without HTTP/2.
                                       .http2 = has_body || (verifies && asked->target.empty()),
                                       .direct = true,
                                       .sends_proxy_protocol = asked->proxy_protocol,
                                       .connect_timeout = timeout + time_beyond});
    if (const std::string& error = client.certificate_error(); !error.empty())
        return fail(std::string(service::reason::untrusted) + ": " + error);
    if (client.got_nothing()) return fail(std::string(service::closed_without_response));
    if (!response) return tl::unexpected(response.error());
    std::string head = "HTTP/1.1 " + std::to_string(response->status) + "\r\n";
    for (const auto& [name, value] : response->headers) {
        if (name == "location" || name == "set-cookie" || name == "x-cache-reason")
            head.append(name).append(": ").append(value).append("\r\n");
    }
    return head + "\r\n" + response->body;
}

Result<std::string> make_post(std::string_view request) {
    const auto asked = parse_struct<service::PostRequest>(request);
    if (!asked) return fail("not a request to post a message");
    auto body = base64_decode(asked->body);
    if (!body) return tl::unexpected(body.error());
    const std::string& url = asked->url;
    HttpClient client(post_longest, TimeLimit::Fixed);
    if (asked->connects_only) {
        return client.send({.url = url, .connects_only = true}).map([](const HttpResponse&) {
            return std::string();
        });
    }
    const auto response = client.send(
        {.method = "POST", .url = url, .headers = headers_in(*asked), .body = *std::move(body)});
    if (!response) return tl::unexpected(response.error());
    if (status::is_success(response->status)) return "";
    return fail(site_of(url) + " answers with status " + std::to_string(response->status));
}

Result<std::string> read_presented(std::string_view request) {
    const auto asked = parse_struct<service::PresentedRequest>(request);
    if (!asked) return tl::unexpected(asked.error());
    HttpClient client(post_longest, TimeLimit::Fixed);
    Json chains = Json::array();
    for (const auto& site : asked->sites) {
        const auto response = client.send({.url = "https://" + site.name,
                                           .connect_to = site.to,
                                           .trusts_anybody = true,
                                           .connects_only = true,
                                           .direct = true,
                                           .sends_proxy_protocol = asked->proxy_protocol});
        const bool is_internal =
            !response && response.error().message.find("alert internal error") != std::string::npos;
        chains.push_back(response      ? response->chain
                         : is_internal ? std::string(service::server_error_chain)
                                       : "");
    }
    return json_text(chains);
}

}  // namespace scrimp::helpers
