#include "app/monitor/history_routes.h"

#include <algorithm>
#include <memory>

#include "base/quoting.h"
#include "text/time_span.h"

namespace scrimp::app {
namespace {

using HistoryReply = std::shared_ptr<runtime::HttpReply>;

struct HistoryQuery {
    bool wants_json;
    std::int64_t seconds;
    std::string site;

    [[nodiscard]] std::int64_t hours() const {
        return std::clamp<std::int64_t>((seconds + admin::hour_seconds - 1) / admin::hour_seconds,
                                        1, admin::history_hours_max);
    }
    [[nodiscard]] admin::Response response(std::string body) const {
        return {.content_type = std::string(wants_json ? admin::json_type : admin::text_type),
                .body = std::move(body)};
    }
};

Result<HistoryQuery> read_history_query(const admin::Request& request) {
    auto given = request.query;
    const Result<admin::Format> format = admin::format_of(request);
    if (!format) return tl::unexpected(format.error());
    const std::int64_t now = runtime::unix_seconds();
    const auto since = parse_since(given.try_emplace("since", "30d").first->second, now);
    if (!since) return fail("since: " + since.error().message);
    return HistoryQuery{*format == admin::Format::Json, now - *since, given["site"]};
}

void send_history(const HistoryQuery& query, const AdminSources& sources, HistoryDriver* history,
                  const HistoryReply& reply) {
    if (std::chrono::seconds{query.seconds} > std::chrono::hours{admin::history_hours_max})
        return reply->send(admin::problem(400, "since: must be at most 30d"));
    std::vector<admin::Site> sites = NodeViews(sources).status().judged.sites;
    std::set<std::string> places;
    if (!query.site.empty()) {
        sites = admin::sites_named(query.site, sites);
        if (sites.empty()) {
            return reply->send(admin::problem(404, "this node knows no site " +
                                                       in_quotes(query.site) +
                                                       "; `scrimplb apps` lists its sites"));
        }
        for (const admin::Site& each : sites) places.insert(each.place);
    }
    const std::int64_t now = runtime::unix_seconds();
    admin::HistoryView empty(now, history == nullptr ? 0 : query.hours(), std::move(places),
                             history != nullptr && sources.balancer->traffic() != nullptr);
    empty.follow_domains(sites);
    if (query.site.empty() && query.wants_json) sites.clear();
    const auto send = [query, reply,
                       sites = std::move(sites)](const Result<admin::HistoryView>& view) {
        if (!view) return reply->send(admin::problem(503, view.error().message));
        admin::Response response =
            query.response(query.wants_json ? view->json(sites) : view->text(sites));
        response.degraded = !std::ranges::all_of(sites, admin::is_well);
        reply->send(response);
    };
    history == nullptr ? send(empty) : history->read(std::move(empty), read_only_step(reply, send));
}

/// Sends the stored events that are older than those of GET /v1/events.
void send_earlier_events(const HistoryQuery& query, const admin::EventLog& log,
                         HistoryDriver& history, const HistoryReply& reply) {
    const std::int64_t now = runtime::unix_seconds();
    const std::vector<admin::Event> logged = log.behind(0);
    const std::int64_t end = logged.empty() ? now : logged.front().at;
    const auto send = [=](const Result<admin::HistoryView>& view) {
        if (!view) return reply->send(admin::problem(503, view.error().message));
        std::vector<admin::Event> events;
        if (std::string omitted = view->omission_text(); !omitted.empty()) {
            events.push_back({.at = now - query.seconds,
                              .severity = admin::Severity::Warning,
                              .text = std::move(omitted)});
        }
        for (const admin::SiteEvent& each : view->events()) {
            admin::Event event = admin::as_logged(each, view->is_ongoing(each));
            // The end of an outage from before a restart is logged too.
            const bool may_be_logged =
                each.at == end || (each.until >= end && !view->is_ongoing(each));
            const bool is_earlier =
                each.at <= end && (!may_be_logged || std::ranges::count(logged, event.text,
                                                                        &admin::Event::text) == 0);
            if (is_earlier && std::max(each.at, each.until) >= now - query.seconds)
                events.push_back(std::move(event));
        }
        reply->send(query.response(query.wants_json ? admin::events_json(events)
                                                    : admin::events_text(events)));
    };
    history.read({now, query.hours() + 1, {}, false}, read_only_step(reply, send));
}

}  // namespace

void add_history_routes(HttpRouter& router, const AdminSources& sources, HistoryDriver* history) {
    router.get_later("/v1/history",
                     [sources, history](const admin::Request& request, const HistoryReply& reply) {
                         const Result<HistoryQuery> query = read_history_query(request);
                         query ? send_history(*query, sources, history, reply)
                               : reply->send(admin::problem(400, query.error().message));
                     });
    if (history == nullptr) return;
    router.get_later(
        "/v1/history/events",
        [&log = sources.events, history](const admin::Request& request, const HistoryReply& reply) {
            const Result<HistoryQuery> query = read_history_query(request);
            query ? send_earlier_events(*query, log, *history, reply)
                  : reply->send(admin::problem(400, query.error().message));
        });
}

}  // namespace scrimp::app
