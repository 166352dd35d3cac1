#include "helpers/rows.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include "base/bytes.h"
#include "helpers/http.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

/// The daemon kills a check that is late; this is for the case that the daemon is gone.
constexpr Duration time_beyond = std::chrono::seconds{1};

constexpr Duration post_longest = std::chrono::seconds{15};

std::string text_at(const Json& object, std::string_view key) {
    return read_text(value_at(object, key)).value_or("");
}

HttpHeaders headers_at(const Json& object) {
    HttpHeaders headers;
    for (const Json& line : list_at(object, "headers")) {
        const std::string text = read_text(line).value_or("");
        const std::size_t colon = text.find(": ");
        if (colon != std::string::npos) {
            headers.emplace_back(text.substr(0, colon), text.substr(colon + 2));
        }
    }
    return headers;
}

}  // namespace

Result<std::string> make_check(std::string_view request) {
    const Result<Json> json = parse_json(request);
    if (!json || !json->is_object()) return fail("not a request for a check");
    const Json* const milliseconds = find_member(*json, "milliseconds");
    if (milliseconds == nullptr || !milliseconds->is_number_unsigned()) {
        return fail("not a request for a check: 'milliseconds' is missing");
    }
    const Duration timeout = std::chrono::milliseconds{milliseconds->get<std::uint32_t>()};
    auto body = base64_decode(text_at(*json, "body"));
    if (!body) return tl::unexpected(body.error());
    const bool has_body = !body->empty();
    HttpClient client(timeout + time_beyond);
    const auto response = client.send({.method = has_body ? "POST" : "GET",
                                       .url = text_at(*json, "url"),
                                       .headers = headers_at(*json),
                                       .body = *std::move(body),
                                       .connect_to = text_at(*json, "to"),
                                       .target = text_at(*json, "target"),
                                       .trusts_anybody = true,
                                       .head_only = !has_body,
                                       .connects_only = text_at(*json, "target").empty(),
                                       .http2 = has_body,
                                       .direct = true,
                                       .connect_timeout = timeout + time_beyond});
    if (!response) return tl::unexpected(response.error());
    return "HTTP/1.1 " + std::to_string(response->status) + "\r\n\r\n" + response->body;
}

Result<std::string> make_post(std::string_view request) {
    const Result<Json> json = parse_json(request, {.bytes_max = seed::helper_request_bytes_max});
    if (!json || !json->is_object()) return fail("not a request to post a message");
    auto body = base64_decode(text_at(*json, "body"));
    if (!body) return tl::unexpected(body.error());
    const std::string url = text_at(*json, "url");
    HttpClient client(post_longest, TimeLimit::Fixed);
    const auto response = client.send(
        {.method = "POST", .url = url, .headers = headers_at(*json), .body = *std::move(body)});
    if (!response) return tl::unexpected(response.error());
    if (status::is_success(response->status)) return "";
    return fail(site_of(url) + " answers with status " + std::to_string(response->status));
}

Result<std::string> read_presented(std::string_view request) {
    const Result<Json> json = parse_json(request);
    if (!json) return tl::unexpected(json.error());
    HttpClient client(post_longest, TimeLimit::Fixed);
    Json chains = Json::array();
    for (const Json& site : list_at(*json, "sites")) {
        const auto response =
            client.send({.url = "https://" + text_at(site, "name"),
                         .connect_to = text_at(site, "to"),
                         .trusts_anybody = true,
                         .connects_only = true,
                         .direct = true,
                         .sends_proxy_protocol = flag_at(*json, "proxy_protocol")});
        chains.push_back(response ? response->chain : "");
    }
    return json_text(chains);
}

}  // namespace scrimp::helpers
