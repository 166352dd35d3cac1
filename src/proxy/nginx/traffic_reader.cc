#include "proxy/nginx/traffic_reader.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "proxy/generator/early_hints.h"
#include "proxy/generator/traffic.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/loopback.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/upstream_names.h"
#include "text/url.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view log_tag = "scrimp: ";

/// Takes the text before the next `end`, and drops both.
std::string_view take_value(std::string_view& text, std::string_view end) {
    const std::size_t at = text.find(end);
    const std::string_view taken = text.substr(0, at);
    text.remove_prefix(at == std::string_view::npos ? text.size() : at + end.size());
    return taken;
}

/// Takes the value of the next attempt: "A, B : C" has three.
std::string_view take_attempt(std::string_view& values) {
    const std::size_t comma = values.find(", ");
    const std::size_t colon = values.find(" : ");
    return take_value(values, comma < colon ? ", " : " : ");
}

template <class Number>
std::optional<Number> number_of(std::string_view text) {
    Number number{};
    const auto read = std::from_chars(text.begin(), text.end(), number);
    if (read.ec != std::errc() || read.ptr != text.end()) return std::nullopt;
    return number;
}

/// `scale`: how many requests it stands for.
ServedRequests served_with(std::uint32_t scale, std::string_view status,
                           std::optional<double> latency) {
    const bool is_error = number_of<unsigned>(status).value_or(0) >= 500;
    return {.requests = scale, .errors = is_error ? scale : 0U, .latency = latency};
}

bool is_backend_address(std::string_view address) {
    return !address.starts_with(nginx_inner_network) && !address.starts_with(nginx_cache_network) &&
           !address.starts_with("scrimp-");
}

/// `status` is the backend's, or 0 if it has sent none. A WebSocket can write at any time. The
/// application has rejected a request with a status of 4xx, such as a scanner's POST.
bool may_have_written(std::string_view method, unsigned status) {
    if (status == 101) return true;
    const bool is_rejected = status >= 400 && status < 499;
    return method != "GET" && method != "HEAD" && method != "OPTIONS" && !is_rejected;
}

/// `source` is $upstream_cache_status. Errors and the copies in an outage do not show whether the
/// site's pages can be cached.
CacheOutcome cache_outcome_of(std::string_view status, std::string_view source,
                              std::string_view reason) {
    if (source == "HIT" || source == "UPDATING") return CacheOutcome::Cached;
    if (source == "STALE" || status >= "400") return CacheOutcome::Unknown;
    const bool is_stored = reason.empty() && (source == "MISS" || source == "EXPIRED");
    return is_stored ? CacheOutcome::Cached : cache_reason_named(reason);
}

class NginxTrafficReader final : public TrafficReader {
  public:
    void read(Instant now, std::string_view text, TrafficCounts& traffic) override {
        if (text.ends_with(nginx_own_request_mark)) return;
        const std::size_t begin = text.find(log_tag);
        if (begin == std::string_view::npos) return;
        text.remove_prefix(begin + log_tag.size());
        std::string_view request = take_value(text, "|");  // Such as "1 POST 3".
        const std::uint32_t scale = std::clamp(
            number_of<std::uint32_t>(take_value(request, " ")).value_or(0), 0U, sample_scale);
        if (scale == 0) return;
        const std::string_view method = take_value(request, " ");
        if (scale > 1) traffic.note_sample(now);
        std::string_view host = take_value(text, "|");
        std::string_view site = take_value(host, " ");
        take_scheme(site);
        const std::string_view status = take_value(text, "|");
        if (site.empty() && status == "503") return traffic.add_unrouted(host, scale);
        if (status.ends_with(nginx_blocked_mark))
            return traffic.add(now, site, {.requests = 0, .blocked = scale});
        std::string_view endpoints = take_value(text, "|");
        std::string_view statuses = take_value(text, "|");
        std::string_view latencies = take_value(text, "|");
        const auto bytes = number_of<std::uint64_t>(take_value(text, "|"));
        const std::string_view cache = take_value(text, " ");
        std::optional<double> latency;
        while (!endpoints.empty()) {
            std::string_view endpoint = take_attempt(endpoints);
            if (endpoint.find(relay_folder_suffix) != std::string_view::npos)
                take_value(endpoint, relay_folder_suffix);
            latency = number_of<double>(take_attempt(latencies));
            const std::string_view attempt = take_attempt(statuses);
            if (!is_backend_address(endpoint)) continue;
            traffic.add(now, site, endpoint, served_with(scale, attempt, latency));
            const unsigned code = number_of<unsigned>(attempt).value_or(0);
            service::RequestOutcomes outcomes = outcome_of_status(code);
            outcomes.may_have_written = may_have_written(method, code);
            traffic.observe(now, site, endpoint, outcomes);
        }
        if (cache == nginx_origin_word) return;
        ServedRequests served = served_with(scale, status, latency);
        served.cached = cache == "HIT" || cache == "STALE" || cache == "UPDATING" ? scale : 0;
        served.cache_outcome = cache_outcome_of(status, cache, text);
        served.client_errors = status.starts_with('4') ? scale : 0;
        served.writes = method == "GET" || method == "HEAD" ? 0 : scale;
        if (served.writes > 0 && number_of<std::uint64_t>(request) > 1U)
            traffic.note_kept_write(now);
        served.bytes = scale * bytes.value_or(0);
        traffic.add(now, site, served);
    }
};

}  // namespace

TrafficSource nginx_traffic() {
    return {.make_reader = [] { return std::unique_ptr<TrafficReader>(new NginxTrafficReader); },
            .names = nginx_upstream_names,
            .is_default = true,
            .reports_writes = true};
}

}  // namespace scrimp::proxy
