#include "service/health/check.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "service/application/conditions.h"
#include "service/health/fastcgi_check.h"
#include "service/health/fetch_requests.h"
#include "service/health/grpc_check.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

/// The range of HTTP status codes.
constexpr int status_least = 100;
constexpr int status_most = 599;

std::optional<int> parse_status(std::string_view text) {
    const int status = ascii::parse_integer<int>(text).value_or(0);
    return status >= status_least && status <= status_most ? std::optional(status) : std::nullopt;
}

CheckOutcome mismatch(const std::string& words) {
    return {.well = false, .reason = std::string(reason::code_mismatch) + ": " + words};
}

std::optional<CheckOutcome> judge_http(const Check& check, std::string_view received) {
    constexpr std::string_view version = "HTTP/1.";
    constexpr std::size_t status_at = 9;
    constexpr std::size_t status_end = 12;
    while (true) {
        if (!version.starts_with(received.substr(0, version.size()))) return mismatch("no HTTP");
        if (received.size() <= status_end) return std::nullopt;
        const std::string_view digits = received.substr(status_at, status_end - status_at);
        const int status = ascii::parse_integer<int>(digits).value_or(0);
        const char after = received[status_end];
        const bool is_status = status >= 100 && (after == ' ' || after == '\r' || after == '\n');
        if (!is_status || received[status_at - 1] != ' ') return mismatch("no HTTP");
        const bool is_well = std::ranges::any_of(check.statuses, [&](const StatusRange& range) {
            return status >= range.first && status <= range.last;
        });
        if (is_well && !check.keeps_head) return CheckOutcome{.well = true};
        if (!is_well && status >= 200) return mismatch(std::to_string(status));
        const std::size_t last_line = std::min(received.find("\n\r\n"), received.find("\n\n"));
        if (last_line == std::string_view::npos) return std::nullopt;
        if (is_well)
            return CheckOutcome{.well = true, .head = std::string(received.substr(0, last_line))};
        // An interim response (1xx): the final one follows its head.
        received.remove_prefix(received.find('\n', last_line + 1) + 1);
    }
}

}  // namespace

std::string_view name_of(CheckKind kind, bool tls) {
    switch (kind) {
        case CheckKind::Tcp:
            return "tcp";
        case CheckKind::Http:
            return tls ? "https" : "http";
        case CheckKind::Grpc:
            return tls ? "grpcs" : "grpc";
        case CheckKind::Exec:
            break;
    }
    return "exec";
}

std::optional<StatusRange> parse_status_range(std::string_view text) {
    const std::size_t hyphen = text.find('-');
    const auto first = parse_status(text.substr(0, hyphen));
    const auto last =
        hyphen == std::string_view::npos ? first : parse_status(text.substr(hyphen + 1));
    if (!first || !last || *first > *last) return std::nullopt;
    return StatusRange{.first = *first, .last = *last};
}

std::string authority_of(const Check& check, const Endpoint& to) {
    return check.host.empty() ? to.text() : check.host;
}

std::vector<CheckHeader> headers_of(const Check& check) {
    std::vector<CheckHeader> headers = check.headers;
    for (const auto& [name, value] :
         {std::pair("User-Agent", "scrimplb-health"), std::pair("Accept", "*/*")}) {
        const auto has_name = [&wanted = name](const CheckHeader& each) {
            return equal_but_for_case(each.name, wanted);
        };
        if (std::ranges::none_of(headers, has_name)) {
            headers.push_back({name, value});
        }
    }
    return headers;
}

std::string check_request(const Check& check, const Endpoint& to) {
    SCRIMP_ASSERT(!check.tls);
    switch (check.kind) {
        case CheckKind::Tcp:
            return "";
        case CheckKind::Http: {
            if (!check.script.empty()) return fastcgi_request(check);
            if (!check.php_fpm.empty()) return fastcgi_ping();
            std::string request =
                "GET " + check.path + " HTTP/1.1\r\nHost: " + authority_of(check, to) + "\r\n";
            for (const CheckHeader& header : headers_of(check)) {
                request.append(header.name).append(": ").append(header.value).append("\r\n");
            }
            return request + "Connection: close\r\n\r\n";
        }
        case CheckKind::Grpc:
            return grpc_health_request(authority_of(check, to), check.service);
        case CheckKind::Exec:
            break;
    }
    SCRIMP_ASSERT(false);
    return "";
}

std::optional<CheckOutcome> judge_check_answer(const Check& check, std::string_view received) {
    if (check.kind == CheckKind::Tcp) return CheckOutcome{.well = true};
    std::optional<CheckOutcome> outcome;
    if (check.kind != CheckKind::Http) {
        outcome = judge_grpc_health(received);
    } else if (check.script.empty() && !check.php_fpm.empty()) {
        if (!received.empty()) outcome = {.well = true};
    } else if (check.script.empty()) {
        outcome = judge_http(check, received);
        if (outcome) outcome->has_early_hints = received.starts_with("HTTP/1.1 103");
    } else {
        const Result<std::string> head = fastcgi_response_head(check, received);
        outcome = head ? judge_http(check, *head) : mismatch(head.error().message);
    }
    if (!outcome && received.size() >= check_answer_bytes_max) return mismatch("it does not end");
    return outcome;
}

namespace {

/// "shop.example" of "shop.example:8443".
std::string without_port(const std::string& authority) {
    const std::size_t colon = authority.rfind(':');
    if (colon == std::string::npos || authority.find(']', colon) != std::string::npos) {
        return authority;
    }
    return authority.substr(0, colon);
}

}  // namespace

std::string tls_check_request(const Check& check, const Endpoint& to) {
    SCRIMP_ASSERT(check.tls);
    const std::string authority = authority_of(check, to);
    const std::string host = without_port(check.tls_name.empty() ? authority : check.tls_name);
    TlsCheckRequest request{
        {"https://" + host + ":" + std::to_string(to.port) + "/"},
        to.text(),
        check.path,
        static_cast<std::uint32_t>(check.timeout / std::chrono::milliseconds{1}),
        check.ca_file,
        check.sends_proxy_protocol};
    const auto add = [&request](const std::string& name, const std::string& value) {
        request.headers.push_back(name + ": " + value);
    };
    add("Host", authority);
    for (const CheckHeader& header : headers_of(check)) add(header.name, header.value);
    if (check.kind == CheckKind::Grpc) {
        add("Content-Type", "application/grpc");
        add("TE", "trailers");
        request.target = grpc_health_path;
        request.body = base64_encode(grpc_health_body(check.service));
    }
    return json_text(struct_json(std::move(request)));
}

int CheckOutcome::status() const {
    const std::size_t space = head.find(' ');
    if (space == std::string::npos) return 0;
    return ascii::parse_integer<int>(head.substr(space + 1, 3)).value_or(0);
}

CheckOutcome judge_tls_check(const Check& check, std::string_view printed) {
    Check status = check;
    if (check.kind == CheckKind::Grpc) status = {.kind = CheckKind::Http, .statuses = {{200, 200}}};
    CheckOutcome outcome =
        judge_check_answer(status, printed)
            .value_or(CheckOutcome{.reason = std::string(reason::code_mismatch) + ": no HTTP"});
    if (check.kind != CheckKind::Grpc || !outcome.well) return outcome;
    constexpr std::string_view head_end = "\r\n\r\n";
    const std::size_t end = printed.find(head_end);
    return judge_grpc_body(end == std::string_view::npos ? ""
                                                         : printed.substr(end + head_end.size()));
}

}  // namespace scrimp::service
