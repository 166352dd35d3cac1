#include "admin/history/history_view.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include <fmt/format.h>

#include "admin/judgement/typed_domain.h"
#include "admin/views/applications.h"
#include "admin/views/problems.h"
#include "admin/views/subject_lookup.h"
#include "base/strings.h"
#include "service/table/places.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t day_hours = 24;
constexpr std::int64_t week_hours = 7 * day_hours;
constexpr std::int64_t uptime_segments_max = 30;
constexpr std::size_t history_events_max = 1000;
/// Limits the memory of a view in which many sites have failed often.
constexpr std::size_t event_places_max = 20'000;

std::string_view path_in_place(std::string_view place) {
    return place.substr(std::min(place.find('/'), place.size()));
}

std::string place_name(const std::string& place) {
    const std::size_t colon = std::min(place.find(':'), place.size());
    const std::string_view path = path_in_place(place);
    const std::string rest = place.substr(colon);
    return typed_domain(place.substr(0, colon))
        .append(rest == fmt::format(":443{}", path) ? path : rest);
}

/// Rounds down, so that a site with an outage never shows 100.
std::string uptime_percent(const SiteFigures& figures) {
    if (figures.up + figures.down == 0) return "null";
    return fmt::format("{:g}", std::floor(1e4 * static_cast<double>(figures.up) /
                                          static_cast<double>(figures.up + figures.down)) /
                                   100);
}

std::string seconds_text(std::uint64_t seconds) {
    return age_text(static_cast<std::int64_t>(seconds), 0);
}

std::string uptime_text(const SiteFigures& figures, std::int64_t seconds) {
    constexpr std::int64_t unknown_shown_min = 60;
    std::vector<std::string> parts;
    if (figures.up + figures.down > 0) parts.push_back(uptime_percent(figures) + "% up");
    if (figures.down > 0) parts.push_back("down for " + seconds_text(figures.down));
    if (figures.planned > 0) parts.push_back("maintenance for " + seconds_text(figures.planned));
    const std::int64_t unknown = seconds - static_cast<std::int64_t>(figures.known_seconds());
    if (unknown >= unknown_shown_min) parts.push_back("unknown for " + age_text(unknown, 0));
    return shortened_list(parts);
}

/// For example, "12.5 kB" or "3.2 GB".
std::string size_text(std::uint64_t bytes) {
    constexpr double step = 1000;
    double size = static_cast<double>(bytes) / step;
    for (const char* const unit : {"kB", "MB", "GB"}) {
        if (size < step) return fmt::format("{:.1f} {}", size, unit);
        size /= step;
    }
    return fmt::format("{:.1f} TB", size);
}

std::string volume_text(const SiteFigures& figures, bool has_cache) {
    return fmt::format(
        "{}{}{}, {} 4xx, {} 5xx, {}{}", counted(figures.requests, "request"),
        figures.estimated > 0 ? " (estimated)" : "",
        figures.cached == 0 && !has_cache
            ? ""
            : fmt::format(", {}% from the cache", 100 * figures.cached / figures.requests),
        figures.client_errors, figures.errors, size_text(figures.bytes),
        figures.timed == 0 ? "" : fmt::format(", mean {} ms", figures.latency_ms / figures.timed));
}

void write_figures(JsonWriter& json, const SiteFigures& figures) {
    json.field("up_seconds", figures.up);
    json.field("down_seconds", figures.down);
    json.field("planned_seconds", figures.planned);
    json.field("requests", figures.requests);
    json.field("status_4xx", figures.client_errors);
    json.field("status_5xx", figures.errors);
    if (figures.cached > 0) json.field("cached", figures.cached);
    if (figures.blocked > 0) json.field("blocked", figures.blocked);
    json.field("bytes", figures.bytes);
    if (figures.timed > 0) json.field("mean_ms", figures.latency_ms / figures.timed);
    if (figures.estimated > 0) json.field("estimated", true);
}

void write_site_event(JsonWriter& json, const SiteEvent& event, bool is_ongoing) {
    json.begin_object();
    json.field("kind", name_of(event.kind));
    json.field("at", rfc3339(event.at));
    if (event.until != 0) json.field("until", rfc3339(event.until));
    if (!event.code.empty()) json.field("code", event.code);
    if (is_ongoing) json.field("ongoing", true);
    json.field("text", as_logged(event, is_ongoing).text);
    json.list_field("places", event.places);
    json.end_object();
}

}  // namespace

HistoryView::HistoryView(std::int64_t now, std::int64_t hours, std::set<std::string> places,
                         bool counts_requests)
    : now_(now),
      first_hour_((now / hour_seconds) - hours + 1),
      segment_hours_((hours + uptime_segments_max - 1) / uptime_segments_max),
      places_(std::move(places)),
      counts_requests_(counts_requests),
      hours_(static_cast<std::size_t>(hours)) {}

void HistoryView::follow_domains(std::span<const Site> sites) {
    for (const Site& site : sites) {
        if (site.domains.empty() || !site.place.starts_with(site.domains.front() + ":")) continue;
        const std::string rest = site.place.substr(site.domains.front().size());
        for (const std::string& domain : std::span(site.domains).subspan(1))
            aliases_.emplace(domain + rest, site.place);
    }
    for (const Site& site : sites) aliases_.erase(site.place);
}

const std::string& HistoryView::present_place(const std::string& place) const {
    const auto found = aliases_.find(place);
    return found == aliases_.end() ? place : found->second;
}

/// A site also shows the events of its paths, which may no longer exist.
bool HistoryView::includes_event_of(const std::string& place) const {
    return places_.empty() || places_.contains(place) ||
           places_.contains(place.substr(0, place.find('/')));
}

void HistoryView::add(std::int64_t hour, const HourRecord& record) {
    if (!covers(hour)) return;
    const std::int64_t index = hour - first_hour_;
    const std::int64_t age = (now_ / hour_seconds) - hour;
    for (const auto& [recorded, figures] : record.sites) {
        const std::string& place = present_place(recorded);
        if (!places_.empty() && !places_.contains(place)) continue;
        hours_[static_cast<std::size_t>(index)].add(figures);
        if (sites_.size() == 2 * history_sites_max && !sites_.contains(place)) continue;
        SiteHistory& site = sites_[place];
        site.total.add(figures);
        if (age < week_hours) site.week.add(figures);
        if (age < day_hours) site.day.add(figures);
        site.segments.resize(
            static_cast<std::size_t>(((std::ssize(hours_) - 1) / segment_hours_) + 1));
        Segment& segment = site.segments[static_cast<std::size_t>(index / segment_hours_)];
        segment.up += static_cast<std::uint32_t>(figures.up);
        segment.down += static_cast<std::uint32_t>(figures.down);
        segment.planned += static_cast<std::uint32_t>(figures.planned);
    }
    for (SiteEvent event : record.events) {
        for (std::string& place : event.places) place = present_place(place);
        std::erase_if(event.places,
                      [this](const std::string& each) { return !includes_event_of(each); });
        unmerged_places_ += event.places.size();
        if (!event.places.empty()) events_.push_back(std::move(event));
    }
    omitted_events_ += record.omitted_events;
    if (unmerged_places_ > event_places_max) finish();
}

void HistoryView::finish() {
    merge_events(events_);
    unmerged_places_ = 0;
    // Access changes are kept first, so that a site with many outages cannot displace them.
    std::vector<SiteEvent> kept;
    std::size_t places = 0;
    using enum SiteEvent::Kind;
    for (const SiteEvent::Kind kind : {Access, Deployment, Outage}) {
        for (const SiteEvent& each : std::views::reverse(events_)) {
            if (each.kind != kind || kept.size() == history_events_max ||
                places >= event_places_max)
                continue;
            places += each.places.size();
            kept.push_back(each);
        }
    }
    omitted_events_ += events_.size() - kept.size();
    std::ranges::sort(kept);
    events_ = std::move(kept);
}

bool HistoryView::is_ongoing(const SiteEvent& event) const {
    return event.kind == SiteEvent::Kind::Outage &&
           std::ranges::any_of(event.places, [&](const std::string& place) {
               const auto found = ongoing_.find(place);
               return found != ongoing_.end() && found->second == event.at;
           });
}

void HistoryView::add_fault(const std::string& fault) {
    if (unreadable_hours_++ == 0) first_fault_ = fault;
}

std::string HistoryView::fault_text() const {
    if (unreadable_hours_ == 0) return "";
    return fmt::format("The history of {} is incomplete: {}", counted(unreadable_hours_, "hour"),
                       as_sentence(first_fault_));
}

std::string HistoryView::omission_text() const {
    if (omitted_events_ == 0) return fault_text();
    return join_sentences(
        fmt::format("This list omits {}. It prefers access changes and recent events.",
                    counted(omitted_events_, "event")),
        fault_text());
}

std::string HistoryView::json(std::span<const Site> current) const {
    JsonWriter json;
    json.begin_object();
    json.field("from", rfc3339(first_hour_ * hour_seconds));
    json.field("segment_seconds", segment_hours_ * hour_seconds);
    json.field("counts_requests", counts_requests_);
    json.begin_list("current");
    for (const Site& each : current) {
        json.begin_object();
        write_site(json, each);
        json.end_object();
    }
    json.end_list();
    json.begin_list("sites");
    for (const auto& [place, site] : sites_) {
        json.begin_object();
        json.field("place", place);
        json.raw_field("uptime_percent", uptime_percent(site.total));
        json.begin_object("total");
        write_figures(json, site.total);
        json.end_object();
        json.begin_list("segments");
        for (const auto& [up, down, planned] : site.segments)
            json.raw(fmt::format("[{},{},{}]", up, down, planned));
        json.end_list();
        json.end_object();
    }
    json.end_list();
    json.begin_list("hours");
    for (const SiteFigures& each : hours_) {
        json.begin_object();
        if (each != SiteFigures()) write_figures(json, each);
        json.end_object();
    }
    json.end_list();
    json.begin_list("events");
    for (const SiteEvent& each : events_) write_site_event(json, each, is_ongoing(each));
    json.end_list();
    json.field("omitted_events", omitted_events_);
    if (unreadable_hours_ > 0) json.field("fault", fault_text());
    json.end_object();
    return std::move(json).take();
}

std::string HistoryView::site_text(const Site& site) const {
    std::string text = status_line(word_of(site), site.name);
    if (site.problem)
        text += status_line("", fmt::format("{} [{}]", site.reason_and_fix(), site.problem.code()));
    if (!site.cache_note.empty()) text += status_line("cache", site.cache_note);
    if (hours_.empty()) {
        return text +
               status_line("history", "Run this command on a balancer to see uptime and outages.");
    }
    const auto found = sites_.find(site.place);
    const SiteHistory history = found == sites_.end() ? SiteHistory() : found->second;
    const auto add_period = [&](std::int64_t hours, const SiteFigures& figures) {
        const bool is_in_days = hours > day_hours && hours % day_hours == 0;
        text +=
            status_line(counted(static_cast<std::size_t>(is_in_days ? hours / day_hours : hours),
                                is_in_days ? "day" : "hour"),
                        uptime_text(figures, ((hours - 1) * hour_seconds) + (now_ % hour_seconds)));
        if (figures.requests > 0) text += status_line("", volume_text(figures, site.has_cache));
        if (figures.blocked > 0)
            text += status_line("", counted(figures.blocked, "request") + " turned away");
    };
    if (std::ssize(hours_) > day_hours) add_period(day_hours, history.day);
    if (std::ssize(hours_) > week_hours) add_period(week_hours, history.week);
    add_period(std::ssize(hours_), history.total);
    const auto last =
        std::find_if(events_.rbegin(), events_.rend(), [&site](const SiteEvent& each) {
            return each.kind == SiteEvent::Kind::Outage &&
                   std::ranges::count(each.places, site.place) > 0;
        });
    if (last == events_.rend()) return text + status_line("last outage", "none recorded");
    if (is_ongoing(*last)) {
        return text + status_line("down since", fmt::format("{} ({} ago)", rfc3339(last->at),
                                                            age_text(now_, last->at)));
    }
    return text +
           status_line("last outage", fmt::format("{} ({} ago), for {}: {}", rfc3339(last->at),
                                                  age_text(now_, last->at),
                                                  age_text(last->until, last->at), last->text));
}

std::string HistoryView::text(std::span<const Site> current) const {
    std::string text;
    for (const Site& each : current) text.append(text.empty() ? "" : "\n").append(site_text(each));
    return unreadable_hours_ == 0 ? text : text + status_line("history", fault_text());
}

Event as_logged(const SiteEvent& event, bool is_ongoing) {
    std::vector<std::string> names;
    std::ranges::transform(event.places, std::back_inserter(names), place_name);
    std::string text = shortened_list(names, 3);
    const bool is_one = names.size() == 1;
    if (event.kind != SiteEvent::Kind::Outage) {
        text = fmt::format(
            "{} {}:", event.kind == SiteEvent::Kind::Access ? "Access to" : "Deployment of", text);
    } else if (event.until == 0 || is_ongoing) {
        text += is_one ? " is down." : " are down.";
    } else {
        text += fmt::format(" {} down for {}.", is_one ? "was" : "were",
                            age_text(event.until, event.at));
    }
    text = join_sentences(text, event.text);
    return {.at = event.at,
            .text = text,
            .fields = {{"kind", std::string(name_of(event.kind))}},
            .news = text};
}

std::vector<Site> sites_named(std::string_view typed, std::span<const Site> sites) {
    const Subject subject = subject_of(typed);
    std::vector<std::string> domains = service::wildcards_around(subject.name);
    domains.insert(domains.begin(), subject.name);
    const std::string_view path = service::without_slash(subject.path);
    std::vector<Site> found;
    for (const std::string& domain : domains) {
        for (const Site& site : sites) {
            const bool is_named =
                site.place == typed || (path.empty() && !subject.port &&
                                        equal_but_for_case(site.application, subject.name));
            const bool has_url =
                std::ranges::count(site.domains, domain) > 0 &&
                subject.port.value_or(site.listen_port) == site.listen_port &&
                (path.empty() || service::is_path_within(path, path_in_place(site.place)));
            if (!site.is_rival && (is_named || has_url)) found.push_back(site);
        }
        if (!found.empty()) break;
    }
    std::size_t longest = 0;
    for (const Site& each : found) longest = std::max(longest, path_in_place(each.place).size());
    std::erase_if(found, [&](const Site& each) {
        return !path.empty() && path_in_place(each.place).size() < longest;
    });
    return found;
}

}  // namespace scrimp::admin
