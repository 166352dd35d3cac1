// `scrimplb events` and `scrimplb logs`.
#include <cstdio>
#include <memory>
#include <optional>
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
#include "text/dates.h"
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
    std::uint64_t after_event = 0;
    std::optional<std::int64_t> first_second{};  ///< In Unix time.
    admin::RequestQuery query{};
};

void read_since(const std::string& typed, LogWords& words) {
    const auto number = ascii::parse_integer<std::uint64_t>(typed);
    const Result<std::int64_t> time = parse_since(typed, runtime::unix_seconds());
    if (!number && !time) throw CLI::ValidationError("--since", time.error().message);
    if (time && number != 0) {
        words.first_second = *time;
    } else {
        words.after_event = number.value_or(0);
    }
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
    const std::optional<std::int64_t> first = words.first_second;
    const std::string since =
        "?since=" + (first ? percent_encoded(rfc3339(*first)) : std::to_string(words.after_event));
    const auto earlier =
        first ? ask_optional(words, "/v1/history/events" + since) : Result<std::string>();
    if (!earlier) return report_error(earlier.error().message);
    if (first && std::chrono::seconds{runtime::unix_seconds() - *first} >=
                     std::chrono::hours{admin::history_hours_max + 1})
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
                        percent_encoded(query.after), percent_encoded(query.visitor),
                        percent_encoded(query.status)))
            .and_then(
                [](const auto& answer) { return parse_struct<admin::RequestList>(answer.body); });
    return !list || list->fault.empty() ? list : fail(list->fault);
}

int print_requests(LogWords words) {
    const std::int64_t first_second = words.first_second.value_or(0);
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
    if (words.after_event != 0) {
        return report_error("--since: requests have no numbers; give a time such as 10m",
                            exit_usage);
    }
    if (!has_lines && words.first_second) query.lines = admin::listed_requests_max;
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
            ->add_option_function<std::string>(
                "--since", [words](const std::string& typed) { read_since(typed, *words); },
                "Where to start: 10m, 7d, a date, a timestamp, or the number of the previous event")
            ->type_name("TIME");
        add_where(*command, words);
        add_format(*command, words->format);
        return command;
    };
    verbs.push_back({add("events", "Show recent events, such as failed machines and changed sites",
                         events_footer),
                     [words] { return print_events(*words, words->format == "text"); }});

    CLI::App* const logs = add("logs", "Show a site's access log", logs_footer);
    logs->add_option("site", words->query.site,
                     "A domain, a URL, an application, or a visitor's address")
        ->type_name("SITE");
    logs->add_flag("--failures", words->query.failures_only,
                   "Show only responses with status 500 or higher");
    const auto add_filter = [logs](const char* flag, std::string& list, const char* help) {
        const auto add_value = [&list](const std::string& value) {
            list.append(list.empty() ? "" : ",").append(value);
        };
        return logs->add_option_function<std::string>(flag, add_value, help)->trigger_on_parse();
    };
    add_filter("--status", words->query.status,
               "Show only responses with these statuses, such as 403,404 or 4xx")
        ->type_name("CODE");
    add_filter("--visitor", words->query.visitor,
               "Show only requests from these IP addresses or networks")
        ->type_name("ADDRESS");
    const CLI::Option* const lines =
        logs->add_option("-n,--lines", words->query.lines,
                         "The number of requests to show (default: 20)")
            ->type_name("N")
            ->transform(decimal_number);
    verbs.push_back({logs, [words, lines] { return run_logs(*words, !lines->empty()); }});
}

}  // namespace scrimp::app
