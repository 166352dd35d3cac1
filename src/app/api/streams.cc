#include "app/api/streams.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "admin/http/http.h"
#include "base/ascii.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/time_span.h"

namespace scrimp::app {
namespace {

admin::Severity severity_of(runtime::LogLevel level) {
    if (level == runtime::LogLevel::Error) return admin::Severity::Error;
    return level == runtime::LogLevel::Warning ? admin::Severity::Warning : admin::Severity::Info;
}

/// Returns the number after which the client wants events. `since` of the query is that number, or
/// a time that parse_since() accepts. Without it, the Last-Event-ID counts that a browser sends
/// when it reconnects, else 0. Fails if it is neither.
Result<std::uint64_t> wanted_since(const admin::Request& request, const admin::EventLog& journal) {
    std::string_view text = "0";
    if (const auto last = request.headers.find("last-event-id"); last != request.headers.end()) {
        text = last->second;
    }
    if (const auto since = request.query.find("since"); since != request.query.end()) {
        text = since->second;
    }
    if (const auto number = ascii::parse_integer<std::uint64_t>(text)) return *number;
    const Result<std::int64_t> first_second = parse_since(text, runtime::unix_seconds());
    if (!first_second) {
        return fail(
            "since: must be the number of an event, 0 for all that are known, or a time "
            "such as 10m");
    }
    return journal.number_before(*first_second);
}

bool wants_only_news(const admin::Request& request) {
    const auto news = request.query.find("news");
    return news != request.query.end() && news->second == "true";
}

bool wants_server_sent(const admin::Request& request) {
    const auto accept = request.headers.find("accept");
    return accept != request.headers.end() &&
           accept->second.find(admin::event_stream_type) != std::string::npos;
}

}  // namespace

Events::Events(boost::asio::io_context& loop)
    : keepalive_(loop, [this](Instant) { send_keepalive(); }) {
    runtime::set_event_listener(
        [this](runtime::LogLevel level, std::string_view line, EventFields fields) {
            record(severity_of(level), line, std::move(fields));
        });
}

Events::~Events() {
    runtime::set_event_listener({});
}

void Events::add_pages(HttpRouter& router) {
    router.get("/v1/events", [this](const admin::Request& request) {
        const Result<admin::Format> format = admin::format_of(request);
        if (!format) return admin::problem(400, format.error().message);
        const Result<std::uint64_t> since = wanted_since(request, journal_);
        if (!since) return admin::problem(400, since.error().message);
        std::vector<admin::Event> events = journal_.behind(*since);
        if (wants_only_news(request)) events = admin::only_news(std::move(events));
        if (*format == admin::Format::Json) {
            return admin::Response{.body = admin::events_json(events)};
        }
        return admin::Response{.content_type = std::string(admin::text_type),
                               .body = admin::events_text(events)};
    });
    router.get_later("/v1/events/follow",
                     [this](const auto& request, const auto& reply) { follow(request, reply); });
}

std::vector<std::string> Events::told_since(std::uint64_t number) const {
    std::vector<std::string> lines;
    // EventLog::behind() returns all events for a number that does not exist yet.
    if (journal_.latest() == number) return lines;
    for (admin::Event& event : journal_.behind(number)) {
        if (std::ranges::count(event.fields, EventField{"kind", "rollout"}) == 0)
            lines.push_back(std::move(event.text));
    }
    return lines;
}

void Events::record(admin::Severity severity, std::string_view text, EventFields fields) {
    const admin::Event& event =
        journal_.record(runtime::unix_seconds(), severity, text, std::move(fields));
    for (const Follower& follower : followers_) send_event(follower, event);
}

void Events::follow(const admin::Request& request,
                    const std::shared_ptr<runtime::HttpReply>& reply) {
    const Result<admin::Format> format = admin::format_of(request);
    if (!format) return reply->send(admin::problem(400, format.error().message));
    const Result<std::uint64_t> since = wanted_since(request, journal_);
    if (!since) return reply->send(admin::problem(400, since.error().message));
    forget_gone();
    if (followers_.size() >= event_followers_max) {
        return reply->send(
            admin::problem(503,
                           std::to_string(followers_.size()) +
                               " clients are already following the events, which is the limit",
                           admin::reason::too_many_followers));
    }
    Follower follower{reply, *format == admin::Format::Text ? Form::Text : Form::Lines};
    follower.wants_only_news = wants_only_news(request);
    if (wants_server_sent(request)) follower.form = Form::ServerSent;
    switch (follower.form) {
        case Form::Text:
            reply->begin_lines(admin::text_type);
            break;
        case Form::Lines:
            reply->begin_lines(admin::lines_type);
            break;
        case Form::ServerSent:
            reply->begin_lines(admin::event_stream_type);
    }
    for (const admin::Event& event : journal_.behind(*since)) send_event(follower, event);
    followers_.push_back(std::move(follower));
    if (followers_.size() == 1) send_keepalive();
}

void Events::send_event(const Follower& follower, admin::Event event) {
    if (follower.wants_only_news) event.text = event.news;
    if (event.text.empty()) return;
    switch (follower.form) {
        case Form::Text:
            return follower.reply->line(admin::event_text(event));
        case Form::Lines:
            return follower.reply->line(admin::event_json(event));
        case Form::ServerSent:
            // line() appends a newline, which makes the empty line that ends an event.
            return follower.reply->line("id: " + std::to_string(event.number) +
                                        "\ndata: " + admin::event_json(event) + "\n");
    }
}

void Events::forget_gone() {
    std::erase_if(followers_, [](const Follower& each) { return each.reply->gone(); });
}

void Events::send_keepalive() {
    forget_gone();
    for (const Follower& each : followers_) {
        if (each.form == Form::ServerSent) each.reply->line(":\n");
    }
    if (!followers_.empty()) keepalive_.arm(runtime::now() + event_silence_longest);
}

namespace {

/// Time between two checks whether the clients have received the last line.
constexpr Duration hearing_glance = std::chrono::milliseconds{5};

}  // namespace

LeaveProgress::LeaveProgress(boost::asio::io_context& loop)
    : timer_(loop, [this](Instant) { check_progress(); }) {}

void LeaveProgress::attend(std::shared_ptr<runtime::HttpReply> reply) {
    attending_.emplace_back(std::move(reply));
}

void LeaveProgress::report(const std::string& sentence) {
    for (AdminProgress& each : attending_) each.report(sentence);
}

void LeaveProgress::conclude(bool well, const std::string& sentence) {
    well_ = well;
    conclusion_ = sentence;
}

void LeaveProgress::end(std::function<void()> then) {
    const std::string left = "this node has left the cluster and is stopping";
    for (AdminProgress& each : attending_) {
        each.finish(well_, conclusion_.empty() ? left : left + "; " + conclusion_);
    }
    then_ = std::move(then);
    until_ = runtime::now() + last_word_longest;
    check_progress();
}

void LeaveProgress::check_progress() {
    const bool all_heard = std::ranges::all_of(attending_, &AdminProgress::gone);
    if (all_heard || runtime::now() >= until_) return then_();
    timer_.arm(runtime::now() + hearing_glance);
}

}  // namespace scrimp::app
