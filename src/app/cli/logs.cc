// `scrimplb events` and `scrimplb logs`.
#include <algorithm>
#include <cstdio>
#include <memory>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "admin/history/hour_record.h"
#include "admin/views/requests.h"
#include "app/cli/ask_node.h"
#include "app/cli/verb.h"
#include "base/ascii.h"
#include "runtime/loop/timer.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/time_span.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* events_footer =
    "The node keeps its recent events until it restarts. With --since TIME, a balancer also\n"
    "shows outages, deployments and access changes of up to 30 days ago.\n"
    "`scrimplb logs` and --format json show the last 500 log lines of level info or higher.\n"
    "Example:\n"
    "  scrimplb events --since 10m\n";

constexpr const char* logs_footer =
    "Run this on a balancer. Without a site or a filter, the command shows the node's recent log.\n"
    "Examples:\n"
    "  scrimplb logs shop.example.com -f\n"
    "  scrimplb logs shop.example.com/api --failures --since 2h\n";

constexpr std::chrono::milliseconds follow_pause{500};

struct LogWords : AdminOptions {
    bool follow = false;
    std::string since = "0";
    admin::RequestQuery query{};
};

/// The error for an invalid `since`; empty if it is valid.
std::string since_complaint(const std::string& text) {
    const bool is_number = !text.empty() && std::ranges::all_of(text, ascii::is_digit);
    const auto duration = parse_time_span(text);
    if (is_number || (duration && *duration > Duration::zero())) return {};
    return "must be a time such as 10m, 2h or 7d, or the number of an event";
}

/// Prints the stored and the recent events as one JSON document.
int print_joined(Json events, const Result<runtime::AdminAnswer>& recent) {
    const auto parsed = recent.and_then([](const auto& answer) {
        return parse_json(answer.body, {.bytes_max = answer.body.size()});
    });
    if (!parsed) return report_error(parsed.error().message);
    for (const Json& each : list_at(*parsed, "events")) events.push_back(each);
    std::puts(json_text({{"events", std::move(events)}}).c_str());
    return 0;
}

int print_events(const LogWords& words, bool only_news) {
    const std::string since = "?since=" + percent_encoded(words.since);
    const bool is_number = std::ranges::all_of(words.since, ascii::is_digit);
    const auto earlier =
        is_number ? Result<std::string>() : ask_optional(words, "/v1/history/events" + since);
    if (!earlier) return report_error(earlier.error().message);
    if (!is_number && *parse_time_span(words.since) > std::chrono::hours{admin::history_hours_max})
        report_error("outages, deployments and access changes are kept for only 30 days");
    Json stored =
        list_at(parse_json(*earlier, {.bytes_max = earlier->size()}).value_or(Json()), "events");
    if (!stored.empty() && !words.follow)
        return print_joined(std::move(stored), ask_node(words, "/v1/events" + since));
    for (const Json& each : stored) std::puts(json_text(each).c_str());
    if (words.format == "text") std::fputs(earlier->c_str(), stdout);
    std::fflush(stdout);
    const std::string query = since + (only_news ? "&news=true" : "");
    return words.follow ? follow_and_print(words, "/v1/events/follow" + query)
                        : ask_and_print(words, "/v1/events" + query);
}

Result<admin::RequestList> ask_requests(AdminOptions node, const admin::RequestQuery& query) {
    node.format = "json";
    auto list =
        ask_node(
            node,
            fmt::format("/v1/requests?site={}&failures={}&lines={}&after={}&visitor={}&status={}",
                        subject_in_query(query.site), query.failures_only, query.lines,
                        percent_encoded(query.after), percent_encoded(query.visitor), query.status))
            .and_then(
                [](const auto& answer) { return parse_struct<admin::RequestList>(answer.body); });
    return !list || list->fault.empty() ? list : fail(list->fault);
}

int print_requests(LogWords words) {
    const Duration span = parse_time_span(words.since).value_or(Duration::zero());
    const std::int64_t first_second =
        span == Duration::zero() ? 0 : runtime::unix_seconds(runtime::now() - span);
    while (std::ferror(stdout) == 0) {
        auto list = ask_requests(words, words.query);
        if (!list) return report_error(list.error().message);
        std::erase_if(list->requests,
                      [=](const auto& each) { return each.at_ms / 1000 < first_second; });
        const std::string note = admin::coverage_note(*list, first_second);
        if (!note.empty() && (!words.follow || !list->requests.empty())) report_error(note);
        if (!list->requests.empty() || !words.follow) {
            std::fputs((words.format == "json" ? admin::requests_json : admin::requests_text)(*list)
                           .c_str(),
                       stdout);
        }
        std::fflush(stdout);
        if (!words.follow) return 0;
        words.query.after = list->position;
        words.query.lines = admin::listed_requests_max;
        std::this_thread::sleep_for(follow_pause);
    }
    return 0;
}

int run_logs(LogWords words, bool has_lines) {
    admin::RequestQuery& query = words.query;
    if (query.site.empty() && !query.failures_only && query.status.empty() &&
        query.visitor.empty()) {
        return has_lines ? report_error("--lines requires site, or a filter", exit_usage)
                         : print_events(words, false);
    }
    if (const Result<void> valid = admin::check_filters(query); !valid)
        return report_error("--" + valid.error().message, exit_usage);
    if (!has_lines && words.since != "0") query.lines = admin::listed_requests_max;
    return print_requests(std::move(words));
}

}  // namespace

void add_log_verbs(CLI::App& cli, Verbs& verbs) {
    const auto words = std::make_shared<LogWords>();
    const auto add = [&](const char* verb, const char* what, const char* footer) {
        CLI::App* const command = cli.add_subcommand(verb, what);
        command->footer(footer);
        command->add_flag("-f,--follow", words->follow, "Keep printing new lines");
        command
            ->add_option(
                "--since", words->since,
                "How far back to start, such as 10m, 2h or 7d, or an event number to start after")
            ->type_name("TIME")
            ->check(since_complaint);
        add_where(*command, words);
        add_format(*command, words->format);
        return command;
    };
    verbs.push_back({add("events", "Show recent events, such as failed machines and changed sites",
                         events_footer),
                     [words] { return print_events(*words, words->format == "text"); }});

    CLI::App* const logs = add("logs", "Show a site's access log", logs_footer);
    logs->add_option("site", words->query.site, "A domain, a URL or an application")
        ->type_name("SITE");
    logs->add_flag("--failures", words->query.failures_only,
                   "Show only responses with status 500 or higher");
    logs->add_option("--status", words->query.status,
                     "Show only responses with this status, such as 404 or 4xx")
        ->type_name("CODE");
    logs->add_option("--visitor", words->query.visitor,
                     "Show only requests from this IP address or network")
        ->type_name("ADDRESS");
    const CLI::Option* const lines =
        logs->add_option("-n,--lines", words->query.lines,
                         "The number of requests to show (default: 20)")
            ->type_name("N")
            ->transform(decimal_number);
    verbs.push_back({logs, [words, lines] { return run_logs(*words, !lines->empty()); }});
}

}  // namespace scrimp::app
