#include "admin/history/hour_record.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

static void visit_fields(StructFields& json, SiteEvent& event) {
    constexpr std::int64_t year_9999 = 253'370'764'800;
    json.required("at", event.at);
    json.unless_empty("order", event.order);
    json.check(json.named("kind", event.kind, SiteEvent::Kind::Access));
    json.unless_empty("until", event.until);
    bool is_open = !event.has_ended;
    json.unless_empty("open", is_open);
    event.has_ended = !is_open;
    json.unless_empty("code", event.code);
    json.required("text", event.text, any_text);
    json.required("places", event.places);
    json.check(event.at < year_9999 && event.until < year_9999);
}

namespace {

constexpr std::array figure_columns{
    &SiteFigures::up,       &SiteFigures::down,          &SiteFigures::planned,
    &SiteFigures::requests, &SiteFigures::client_errors, &SiteFigures::errors,
    &SiteFigures::bytes,    &SiteFigures::latency_ms,    &SiteFigures::timed,
    &SiteFigures::estimated};
/// The events of an hour may use this many bytes, and more for each site.
constexpr std::size_t hour_event_bytes = 3500;
constexpr std::size_t site_event_bytes = 50;

std::string stored_event_line(const SiteEvent& event) {
    return "event " + json_text(struct_json(event)) + "\n";
}

/// Takes the latest event of each kind in turn, so that a flapping site displaces no access change.
void limit_events(HourRecord& record) {
    std::array<std::size_t, 3> counts{};
    std::multimap<std::size_t, SiteEvent> ranked;
    for (auto each = record.events.rbegin(); each != record.events.rend(); ++each) {
        const std::size_t rank = counts.at(static_cast<std::size_t>(each->kind))++;
        ranked.emplace(rank, std::move(*each));
    }
    record.events.clear();
    std::size_t left = hour_event_bytes + (site_event_bytes * record.sites.size());
    for (auto& [rank, event] : ranked) {
        const std::size_t bytes = stored_event_line(event).size();
        if (bytes > left) {
            ++record.omitted_events;
            continue;
        }
        left -= bytes;
        record.events.push_back(std::move(event));
    }
    std::ranges::sort(record.events);
}

void read_site_line(std::string_view line, HourRecord& record) {
    SiteFigures figures;
    for (const auto column : figure_columns) {
        const auto number = ascii::parse_integer<std::uint64_t>(take_word(line));
        if (!number) return;
        figures.*column = *number;
    }
    if (!line.empty()) record.sites.emplace_hint(record.sites.end(), line, figures);
}

/// These figures have their own lines, which earlier versions skip. They would read another column
/// as a part of the place.
constexpr std::array figure_lines{std::pair("cached ", &SiteFigures::cached),
                                  std::pair("blocked ", &SiteFigures::blocked)};

void read_figure_line(std::string_view line, HourRecord& record) {
    for (const auto& [word, figure] : figure_lines) {
        if (!skip(line, word)) continue;
        const auto count = ascii::parse_integer<std::uint64_t>(take_word(line));
        const auto site = record.sites.find(line);
        if (count && site != record.sites.end()) site->second.*figure = *count;
        return;
    }
}

}  // namespace

void SiteFigures::add(const SiteFigures& other) {
    for (const auto column : figure_columns) this->*column += other.*column;
    for (const auto& [word, figure] : figure_lines) this->*figure += other.*figure;
}

std::string_view name_of(SiteEvent::Kind kind) {
    constexpr std::array names{"outage", "deployment", "access"};
    return names.at(static_cast<std::size_t>(kind));
}

void merge_events(std::vector<SiteEvent>& events) {
    std::ranges::sort(events, std::greater());
    std::set<std::pair<std::int64_t, std::string>> outages;
    std::map<SiteEvent, std::set<std::string>> joined;
    for (SiteEvent& event : events) {
        for (std::string& place : std::exchange(event.places, {})) {
            if (event.kind != SiteEvent::Kind::Outage || outages.emplace(event.at, place).second)
                joined[event].insert(std::move(place));
        }
    }
    events.clear();
    for (const auto& [event, places] : joined)
        events.emplace_back(event).places.assign(places.begin(), places.end());
}

void HourRecord::add(const HourRecord& other) {
    for (const auto& [place, figures] : other.sites) {
        if (sites.size() < history_sites_max || sites.contains(place)) sites[place].add(figures);
    }
    events.insert(events.end(), other.events.begin(), other.events.end());
    omitted_events += other.omitted_events;
    merge_events(events);
    limit_events(*this);
}

std::string render_hour(const HourRecord& record) {
    std::string text = "version 1\n";
    for (const auto& [place, figures] : record.sites) {
        text += "site ";
        for (const auto column : figure_columns)
            text.append(std::to_string(figures.*column)).append(" ");
        text.append(place).append("\n");
        for (const auto& [word, figure] : figure_lines) {
            if (figures.*figure > 0) text += fmt::format("{}{} {}\n", word, figures.*figure, place);
        }
    }
    for (const SiteEvent& each : record.events) text += stored_event_line(each);
    if (record.omitted_events > 0)
        text += "omitted " + std::to_string(record.omitted_events) + "\n";
    return text;
}

HourRecord parse_hour(std::string_view text) {
    HourRecord record;
    text = text.substr(0, text.rfind('\n') + 1);
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (skip(line, "site ")) {
            read_site_line(line, record);
        } else if (skip(line, "omitted ")) {
            record.omitted_events = ascii::parse_integer<std::uint64_t>(line).value_or(0);
        } else if (skip(line, "event ")) {
            if (auto event = parse_struct<SiteEvent>(line))
                record.events.push_back(*std::move(event));
        } else {
            read_figure_line(line, record);
        }
    }
    return record;
}

std::vector<std::int64_t> expired_hours(std::vector<std::int64_t> stored, std::int64_t now) {
    std::ranges::sort(stored, std::greater(),
                      [now](std::int64_t hour) { return std::abs(hour - now); });
    stored.resize(stored.size() - std::min(stored.size(), history_hours_max));
    return stored;
}

}  // namespace scrimp::admin
