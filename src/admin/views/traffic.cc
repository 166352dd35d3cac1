#include "admin/views/traffic.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace scrimp::admin {
namespace {

using proxy::TrafficFigures;

std::string fixed_text(double number, int digits) {
    std::array<char, 64> text{};
    const auto end = std::to_chars(text.data(), text.data() + text.size(), number,
                                   std::chars_format::fixed, digits);
    return end.ec == std::errc() ? std::string(text.data(), end.ptr) : "0";
}

/// "120", "4.1", "0.05".
std::string rough(double number) {
    return fixed_text(number, number >= 10 ? 0 : number >= 1 ? 1 : 2);
}

std::string latency_words(double seconds) {
    return fixed_text(std::max(seconds * 1000, 1.0), 0) + " ms";
}

std::string error_words(const TrafficFigures& figures) {
    return figures.error_share > 0 ? ", " + rough(figures.error_share * 100) + "% errors" : "";
}

void write_milliseconds(JsonWriter& json, std::string_view key, std::optional<double> seconds) {
    if (!seconds) return;
    json.raw_field(key, fixed_text(*seconds * 1000, 1));
}

void write_steps(JsonWriter& json, std::string_view key, const TrafficFigures& figures,
                 std::uint32_t proxy::TrafficStep::* count) {
    json.begin_list(key);
    for (const proxy::TrafficStep& step : figures.steps) json.value(step.*count);
    json.end_list();
}

void write_history(JsonWriter& json, const TrafficFigures& figures) {
    const bool any = std::ranges::any_of(
        figures.steps, [](const proxy::TrafficStep& step) { return step.requests > 0; });
    if (!any) return;
    json.begin_object("history");
    json.field("step_seconds", proxy::traffic_step.count());
    write_steps(json, "requests", figures, &proxy::TrafficStep::requests);
    write_steps(json, "errors", figures, &proxy::TrafficStep::errors);
    json.end_object();
}

/// The label for totals of too many rows. Neither an application nor a backend has this name.
constexpr std::string_view of_all = "(all)";

/// An application's name and, of a backend, its endpoint.
using RowName = std::pair<std::string_view, std::string_view>;
using RowTotals = std::map<RowName, TrafficFigures>;

/// Several applications may have one name: counts are added, of percentiles the largest counts.
void add_to(RowTotals& totals, const RowName& name, const TrafficFigures& figures) {
    TrafficFigures& total = totals[name];
    total.requests += figures.requests;
    total.errors += figures.errors;
    total.latencies += figures.latencies;
    total.median = std::max(total.median, figures.median);
    total.p95 = std::max(total.p95, figures.p95);
}

/// One row for all if there would be more than metric_rows_max.
RowTotals within_limit(RowTotals totals, std::size_t rows_each) {
    if (totals.size() * rows_each <= metric_rows_max) return totals;
    RowTotals all;
    for (const auto& [name, figures] : totals) add_to(all, {of_all, of_all}, figures);
    return all;
}

void write_latencies(Exposition& out, const RowTotals& totals) {
    out.family(
        "scrimplb_application_latency_seconds", MetricKind::Summary,
        "Time to the first byte of a backend's response; quantiles are those of the last minute.");
    for (const auto& [name, figures] : totals) {
        const Label application{"application", name.first};
        if (figures.median) out.sample({application, {"quantile", "0.5"}}, *figures.median);
        if (figures.p95) out.sample({application, {"quantile", "0.95"}}, *figures.p95);
        out.sample_of("_sum", {application}, figures.latencies);
        out.sample_of("_count", {application}, static_cast<double>(figures.requests));
    }
}

}  // namespace

std::string short_traffic_words(const TrafficFigures& figures) {
    if (figures.per_second == 0) return "";
    return rough(figures.per_second) + "/s" + error_words(figures);
}

std::string traffic_words(const TrafficFigures& figures) {
    if (figures.per_second == 0) return "";
    std::string words = rough(figures.per_second) + " requests/s" + error_words(figures);
    if (figures.median) {
        words += ", median " + latency_words(*figures.median);
        if (figures.p95) words += ", 95% within " + latency_words(*figures.p95);
    } else if (figures.mean) {
        words += ", mean " + latency_words(*figures.mean);
    }
    return words;
}

void write_requests(JsonWriter& json, const TrafficFigures& figures) {
    json.begin_object("requests");
    json.field("total", figures.requests);
    json.field("errors", figures.errors);
    if (figures.cached > 0) json.field("cached", figures.cached);
    if (figures.blocked > 0) json.field("blocked", figures.blocked);
    json.raw_field("per_second", fixed_text(figures.per_second, 3));
    json.raw_field("error_percent", fixed_text(figures.error_share * 100, 2));
    write_milliseconds(json, "mean_ms", figures.mean);
    write_milliseconds(json, "median_ms", figures.median);
    write_milliseconds(json, "p95_ms", figures.p95);
    write_history(json, figures);
    json.end_object();
}

void write_request_metrics(Exposition& out, const RoutesView& routes) {
    RowTotals applications;
    RowTotals upstreams;
    for (const RouteRow& route : routes.routes) {
        if (!route.traffic) continue;
        add_to(applications, {route.application, {}}, *route.traffic);
        for (const UpstreamRow& upstream : route.upstreams) {
            if (!upstream.traffic) continue;
            add_to(upstreams, {route.application, upstream.endpoint}, *upstream.traffic);
        }
    }
    if (applications.empty()) return;
    constexpr std::size_t rows_of_summary = 4;
    write_latencies(out, within_limit(applications, rows_of_summary));
    applications = within_limit(std::move(applications), 1);
    upstreams = within_limit(std::move(upstreams), 1);
    out.family("scrimplb_application_requests_total", MetricKind::Counter,
               "Requests that the proxy served.");
    for (const auto& [name, total] : applications) {
        out.sample({{"application", name.first}}, total.requests);
    }
    out.family("scrimplb_application_request_errors_total", MetricKind::Counter,
               "Of these, answers with a status of 5xx.");
    for (const auto& [name, total] : applications) {
        out.sample({{"application", name.first}}, total.errors);
    }
    out.family("scrimplb_upstream_requests_total", MetricKind::Counter,
               "Requests that a backend got.");
    for (const auto& [name, total] : upstreams) {
        out.sample({{"application", name.first}, {"upstream", name.second}}, total.requests);
    }
    out.family("scrimplb_upstream_request_errors_total", MetricKind::Counter,
               "Of these, answers with a status of 5xx, and those without an answer.");
    for (const auto& [name, total] : upstreams) {
        out.sample({{"application", name.first}, {"upstream", name.second}}, total.errors);
    }
}

}  // namespace scrimp::admin
