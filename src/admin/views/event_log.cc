#include "admin/views/event_log.h"

#include <algorithm>
#include <ranges>
#include <utility>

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

void write(JsonWriter& json, const Event& event) {
    json.begin_object();
    json.field("number", event.number);
    json.field("at", rfc3339(event.at));
    json.field("severity", name_of(event.severity));
    json.field("text", event.text);
    for (const auto& [key, value] : event.fields) json.field(key, value);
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
    if (events_.size() == events_max) events_.pop_front();
    for (EventField& field : fields) field.value = shortened_event_text(field.value);
    events_.push_back({++latest_, at, severity, shortened_event_text(text), std::move(fields)});
    return events_.back();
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
