#include "admin/views/event_log.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "text/dates.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

/// Reduces the event of a failed rollout to its reason. The log has its revision and generation.
Event without_rollout_figures(Event event) {
    bool is_rollout = false;
    std::string reason;
    for (const auto& [key, value] : event.fields) {
        if (key == "kind") is_rollout = value == "rollout";
        if (key == "why") reason = value;
    }
    if (is_rollout && !reason.empty()) event.text = std::move(reason);
    return event;
}

constexpr std::int64_t repeated_warning_seconds = 3600;

std::string field_of(const Event& event, std::string_view key) {
    const auto found = std::ranges::find(event.fields, key, &EventField::key);
    return found == event.fields.end() ? "" : found->value;
}

std::string news_of(const Event& event) {
    const std::string kind = field_of(event, "kind");
    if (kind == "member") {
        const std::string outcome = field_of(event, "outcome");
        const std::string role = field_of(event, "role");
        return fmt::format("The {} {} {}.",
                           role == "load-balancer" ? "balancer"
                           : role == "backend"     ? role
                                                   : "machine",
                           field_of(event, "member"),
                           outcome == "joined" ? "has joined"
                           : outcome == "left" ? "has left the cluster"
                                               : "is offline");
    }
    if (kind.empty() || kind == "rollout")
        return event.severity == Severity::Info ? "" : without_rollout_figures(event).text;
    return kind == "routine" ? "" : event.text;
}

void write(JsonWriter& json, const Event& event) {
    json.begin_object();
    json.field("number", event.number);
    json.field("at", rfc3339(event.at));
    json.field("severity", name_of(event.severity));
    json.field("text", event.text);
    for (const auto& [key, value] : event.fields) json.field(key, value);
    if (!event.news.empty()) json.field("news", event.news);
    json.end_object();
}

std::string shortened_event_text(std::string_view text) {
    std::string kept(text.substr(0, event_text_bytes_max));
    if (text.size() > event_text_bytes_max) kept.replace(event_text_bytes_max - 3, 3, "...");
    return kept;
}

std::string_view mark_of(Severity severity) {
    switch (severity) {
        case Severity::Info:
            return "";
        case Severity::Warning:
            return "WARNING ";
        case Severity::Error:
            return "ERROR ";
    }
    return "";
}

}  // namespace

std::string_view name_of(Severity severity) {
    switch (severity) {
        case Severity::Info:
            return "info";
        case Severity::Warning:
            return "warning";
        case Severity::Error:
            return "error";
    }
    return "";
}

const Event& EventLog::record(std::int64_t at, Severity severity, std::string_view text,
                              EventFields fields) {
    ++counts_[static_cast<std::size_t>(severity)];
    if (events_.size() == events_max) {
        const auto middle = events_.begin() + (events_max / 2);
        const auto line = std::ranges::find(events_.begin(), middle, "", &Event::news);
        events_.erase(line == middle ? events_.begin() : line);
    }
    for (EventField& field : fields) field.value = shortened_event_text(field.value);
    Event event{++latest_, at, severity, shortened_event_text(text), std::move(fields)};
    event.news = news_of(event);
    const std::string kind = field_of(event, "kind");
    const auto is_repeated_by_it = [&event](const Event& each) {
        return each.at > event.at - repeated_warning_seconds && each.news == event.news;
    };
    if (severity != Severity::Info && (kind.empty() || kind == "rollout") &&
        std::ranges::any_of(events_, is_repeated_by_it))
        event.news.clear();
    return events_.emplace_back(std::move(event));
}

std::vector<Event> EventLog::behind(std::uint64_t number) const {
    if (number > latest_) number = 0;
    std::vector<Event> later;
    for (const Event& event : events_) {
        if (event.number > number) later.push_back(event);
    }
    return later;
}

std::uint64_t EventLog::number_before(std::int64_t at) const {
    const auto first =
        std::ranges::find_if(events_, [at](const Event& event) { return event.at >= at; });
    return first == events_.end() ? latest_ : first->number - 1;
}

std::vector<Event> EventLog::warnings(std::int64_t since, std::size_t most) const {
    std::vector<Event> found;
    for (const Event& event : std::views::reverse(events_)) {
        if (event.at < since || found.size() == most) break;
        if (event.severity == Severity::Info) continue;
        Event shown = without_rollout_figures(event);
        if (std::ranges::count(found, shown.text, &Event::text) == 0)
            found.push_back(std::move(shown));
    }
    return found;
}

std::string event_json(const Event& event) {
    JsonWriter json;
    write(json, event);
    return std::move(json).take_without_newline();
}

std::string event_text(const Event& event) {
    return rfc3339(event.at) + " " + std::string(mark_of(event.severity)) + event.text;
}

std::vector<Event> only_news(std::vector<Event> events) {
    std::erase_if(events, [](const Event& each) { return each.news.empty(); });
    for (Event& each : events) each.text = each.news;
    return events;
}

std::string events_json(const std::vector<Event>& events) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("events");
    for (const Event& event : events) write(json, event);
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string events_text(const std::vector<Event>& events) {
    std::string text;
    for (const Event& event : events) text += event_text(event) + '\n';
    return text;
}

}  // namespace scrimp::admin
