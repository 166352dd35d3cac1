#include "admin/views/requests.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "admin/views/explain.h"
#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/table/route_matcher.h"
#include "text/canonical.h"
#include "text/dates.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

std::int64_t milliseconds_at(const Json& line, std::string_view key) {
    constexpr double seconds_max = 1e11;  // Before the year 9999.
    const Json& seconds = value_at(line, key);
    return seconds.is_number()
               ? std::llround(std::clamp(seconds.get<double>(), 0.0, seconds_max) * 1000)
               : 0;
}

std::string logged_text(const Json& object, std::string_view key) {
    return printable_message(string_at(object, key), logged_chars_max);
}

/// Proxies list each try, and have other words for a try without a backend.
std::string last_backend(std::string_view tries) {
    std::string_view last;
    while (!tries.empty()) {
        const std::string_view each = trimmed(take_word(tries), ",");
        if (parse_endpoint(each) || each.find('/') != std::string_view::npos) last = each;
    }
    return std::string(last);
}

Result<std::vector<Network>> visitor_networks(const std::string& typed) {
    return typed.empty() ? std::vector<Network>() : canonical::networks(typed);
}

/// Returns "404" and "5" for "404,5xx". An empty text gives one prefix that matches every status.
Result<std::vector<std::string>> status_prefixes(const std::string& typed) {
    if (typed.empty()) return std::vector<std::string>{""};
    std::vector<std::string> prefixes;
    for (const Json& each : canonical::list_of_words(typed, canonical::text).value_or(Json())) {
        const std::string status = lower(read_text(each).value_or(""));
        prefixes.push_back(status.ends_with("xx") ? status.substr(0, 1) : status);
        if (status.size() != 3 || !std::ranges::all_of(prefixes.back(), ascii::is_digit))
            return fail("must be a code such as 404, or a class such as 4xx");
    }
    return prefixes;
}

/// Returns the text that follows `key` in the line. A visitor cannot forge a key, because the log
/// escapes quotes.
std::string_view text_after_key(std::string_view line, std::string_view key) {
    const std::size_t at = line.find(key);
    return at == std::string_view::npos ? "" : line.substr(at + key.size());
}

bool is_request_from(std::span<const Network> networks, std::string_view line) {
    std::string_view rest = text_after_key(line, R"("client_ip":")");
    if (rest.empty()) rest = text_after_key(line, R"("remote_ip":")");
    const Result<Endpoint> address = parse_ip(take_until(rest, '"'));
    return address && is_allowed(*address, networks);
}

}  // namespace

void visit_fields(StructFields& json, RequestQuery& query) {
    json.required("site", query.site, any_text);
    json.required("failures", query.failures_only);
    json.required("lines", query.lines);
    json.required("after", query.after);
    json.unless_empty("visitor", query.visitor);
    json.unless_empty("status", query.status);
    json.check(query.lines <= listed_requests_max && check_filters(query));
}

Result<void> check_filters(const RequestQuery& query) {
    if (const auto visitors = visitor_networks(query.visitor); !visitors)
        return fail("visitor: " + visitors.error().message);
    if (const auto statuses = status_prefixes(query.status); !statuses)
        return fail("status: " + statuses.error().message);
    return {};
}

static void visit_fields(StructFields& json, LoggedRequest& request) {
    json.required("at_ms", request.at_ms);
    json.required("visitor", request.visitor);
    json.required("method", request.method);
    json.required("host", request.host);
    json.required("uri", request.uri);
    json.required("status", request.status);
    json.required("application", request.application);
    json.required("backend", request.backend);
    json.required("duration_ms", request.duration_ms);
    json.unless_empty("cause", request.cause);
}

void visit_fields(StructFields& json, RequestList& list) {
    json.required("requests", list.requests);
    json.required("position", list.position);
    json.unless_empty("fault", list.fault, {FieldLimits::Text::Escaped});
    json.unless_empty("begins_at_ms", list.begins_at_ms);
}

std::string coverage_note(const RequestList& list, std::int64_t since) {
    if (list.requests.size() == listed_requests_max)
        return "earlier requests may be left out: these are the last 1,000";
    std::string none = list.requests.empty() ? "the log has no matching requests" : "";
    const std::int64_t begin = list.begins_at_ms / 1000;
    if (begin <= since || (since == 0 && none.empty())) return none;
    return (none.empty() ? "the log" : none + ", but it") + " only goes back to " + rfc3339(begin);
}

Json parse_log_line(std::string_view line) {
    // Else a visitor could hide a request by a byte that is not UTF-8.
    std::string plain;
    for (const char c : line) {
        if (static_cast<unsigned char>(c) >= 0x80) {
            plain.append("\\").append(printable({&c, 1}));
        } else {
            plain += c;
        }
    }
    return parse_json(plain).value_or(Json());
}

std::optional<LoggedRequest> read_request(const Json& line) {
    const Json& request = value_at(line, "request");
    if (!request.is_object()) return std::nullopt;
    const std::string upstream = logged_text(line, "upstream");
    std::string_view tries = upstream;
    const std::string_view application = trimmed(take_until(tries, '/'), "-");
    return LoggedRequest{
        .at_ms = milliseconds_at(line, "ts"),
        .visitor = logged_text(request, request.contains("client_ip") ? "client_ip" : "remote_ip"),
        .method = logged_text(request, "method"),
        .host = subject_of(logged_text(request, "host")).name,
        .uri = logged_text(request, "uri"),
        .status = static_cast<int>(count_at(line, "status") % 1000),
        .application = std::string(application),
        .backend = last_backend(tries),
        .duration_ms = milliseconds_at(line, "duration"),
        .cause = logged_text(line, "termination")};
}

RequestFilter::RequestFilter(const RequestQuery& query)
    : failures_only_(query.failures_only),
      named_visitors_(visitor_networks(query.site).value_or(std::vector<Network>())),
      visitors_(visitor_networks(query.visitor).value()),
      status_prefixes_(status_prefixes(query.status).value()) {
    const Subject subject = subject_of(query.site);
    name_ = subject.name;
    path_ = subject.path.substr(0, subject.path.find_last_not_of('/') + 1);
}

std::optional<LoggedRequest> RequestFilter::operator()(std::string_view line) const {
    // Cheap searches spare most lines the parser.
    if (failures_only_ && line.rfind("\"status\":5") == std::string_view::npos) return std::nullopt;
    const std::string_view status = text_after_key(line, R"("status":)");
    const auto is_its_status = [status](const auto& each) { return status.starts_with(each); };
    if (std::ranges::none_of(status_prefixes_, is_its_status)) return std::nullopt;
    if (!visitors_.empty() && !is_request_from(visitors_, line)) return std::nullopt;
    // An address can also be a site's name.
    if (!named_visitors_.empty() && is_request_from(named_visitors_, line))
        return read_request(parse_log_line(line));
    if (lower(line).find(trimmed(name_, "*")) == std::string::npos) return std::nullopt;
    std::optional<LoggedRequest> request = read_request(parse_log_line(line));
    if (!request) return std::nullopt;
    const bool is_of_site = name_.empty() || service::covers_host(name_, request->host) ||
                            equal_but_for_case(name_, request->application);
    const std::string path =
        service::normalized_request_path(request->uri.substr(0, request->uri.find('?')));
    return is_of_site && service::RouteMatcher{.path = path_}.contains(path) ? request
                                                                             : std::nullopt;
}

std::string request_text(const LoggedRequest& request) {
    return fmt::format("{} {} {} {} ms {} {}{}{}", request.visitor, request.status,
                       request.backend.empty() ? "-" : request.backend, request.duration_ms,
                       request.method, request.host, request.uri,
                       request.cause.empty() ? "" : " (" + request.cause + ")");
}

std::string requests_text(const RequestList& list) {
    std::string text = list.fault.empty() ? "" : list.fault + "\n";
    for (const LoggedRequest& each : list.requests)
        text += fmt::format("{} {}\n", rfc3339(each.at_ms / 1000), request_text(each));
    return text;
}

std::string requests_json(const RequestList& list) {
    return json_text(struct_json(list)) + "\n";
}

}  // namespace scrimp::admin
