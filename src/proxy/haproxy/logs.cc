#include "proxy/haproxy/logs.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/haproxy/backend.h"
#include "proxy/haproxy/haproxy.h"

namespace scrimp::proxy {
namespace {

/// What a datagram to a log daemon may have; rsyslog's limit.
constexpr int line_bytes_max = 8192;

/// What is kept of a request: a variable, its value, and how many bytes of it. Escaped, all of them
/// usually fit into a line.
struct Kept {
    std::string_view name;
    std::string_view value;
    int bytes_max;
};
constexpr std::array<Kept, 4> kept = {{{"host", "req.hdr(host)", 255},
                                       {"uri", "pathq", 2000},
                                       {"agent", "req.fhdr(user-agent)", 500},
                                       {"referer", "req.fhdr(referer)", 2000}}};

/// `%Ta` has milliseconds, which the exponent makes seconds. GoAccess needs the point.
constexpr std::string_view haproxy_access_format =
    R"({"level":"info","ts":%Ts.%ms,"logger":"http.log.access","msg":"handled request",)"
    R"("request":{"remote_ip":"%[src]","client_ip":"%[src]","proto":"%HV","method":"%HM",)"
    R"("host":"%[var(txn.scrimp_log_host),json(utf8s)]",)"
    R"("uri":"%[var(txn.scrimp_log_uri),json(utf8s)]","headers":{)"
    R"("User-Agent":["%[var(txn.scrimp_log_agent),json(utf8s)]"],)"
    R"("Referer":["%[var(txn.scrimp_log_referer),json(utf8s)]"]}},)"
    R"("upstream":"%[var(txn.scrimp_log_application)]/%si:%sp",)"
    R"("duration":%Ta.0e-3,"size":%B,"termination":"%ts","status":%ST})";

}  // namespace

void write_haproxy_access_log(Text& text, const RenderOptions& options) {
    if (options.access_log_path.empty()) return;
    // HAProxy's own notices are no JSON, and less severe than `err`. The lines go out as `info`.
    text.line(
        fmt::format("    log {} len {} local0 err info", options.access_log_path, line_bytes_max));
    text.line(fmt::format("    log-format '{}'", haproxy_access_format));
    text.line("    http-request set-log-level err");
    for (const auto& [name, value, bytes_max] : kept) {
        text.line(fmt::format("    http-request set-var(txn.scrimp_log_{}) {},bytes(0,{})", name,
                              value, bytes_max));
    }
}

void write_haproxy_application(Text& text, const service::Application& application) {
    text.line(fmt::format("    http-request set-var(txn.scrimp_log_application) str({})",
                          application.name.text()));
}

namespace {

/// The counts of backends (2) and servers (4), without spare servers.
constexpr std::string_view traffic_question = "show info;show stat -1 6 -1 no-maint";
/// An HTTP request without its last, empty line.
constexpr std::string_view statistics_request = "GET /;csv;no-maint HTTP/1.0\n";

/// Splits a line of CSV. No value that is read here has a quote.
std::vector<std::string_view> columns_of_line(std::string_view line) {
    std::vector<std::string_view> columns;
    while (true) {
        const std::size_t comma = line.find(',');
        columns.push_back(line.substr(0, comma));
        if (comma == std::string_view::npos) return columns;
        line.remove_prefix(comma + 1);
    }
}

/// A line of `show stat`, with the names of its columns.
class StatLine {
  public:
    StatLine(const std::vector<std::string_view>& names, std::string_view line)
        : names_(names), values_(columns_of_line(line)) {}

    [[nodiscard]] std::string_view text(std::string_view name) const {
        const auto at = static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
        return at < values_.size() && at < names_.size() ? values_[at] : std::string_view();
    }
    /// 0 if the column is empty, as those of responses are in the mode tcp.
    [[nodiscard]] std::uint64_t count(std::string_view name) const {
        const std::string_view digits = text(name);
        std::uint64_t number = 0;
        std::from_chars(digits.data(), digits.data() + digits.size(), number);
        return number;
    }

  private:
    const std::vector<std::string_view>& names_;
    std::vector<std::string_view> values_;
};

/// The latency of a server's latest requests. HAProxy tells only a moving average over some hundred
/// of them, in whole milliseconds. The estimate holds until it no longer explains that average.
class LatencyEstimate {
  public:
    /// Takes HAProxy's count of requests and its average, and returns seconds.
    double update(std::uint64_t requests, double average) {
        if (requests <= requests_) return estimate_ / 1000;
        // The share of the average that is still from before. At first it is a plain mean.
        const auto all = static_cast<double>(requests);
        const auto before = static_cast<double>(requests_);
        const double old_share =
            std::min(before, window) / std::min(all, window) *
            std::pow(1 - 1 / window, std::max(all, window) - std::max(before, window));
        if (std::abs(average_ * old_share + estimate_ * (1 - old_share) - average) > 1) {
            estimate_ = std::max(0.0, (average - average_ * old_share) / (1 - old_share));
            requests_ = requests;
            average_ = average;
        }
        return estimate_ / 1000;
    }

  private:
    static constexpr double window = 512;  ///< HAProxy's TIME_STATS_SAMPLES.

    std::uint64_t requests_ = 0;  ///< When the estimate was made, like the next.
    double average_ = 0;
    double estimate_ = 0;
};

struct StatCounts {
    std::uint64_t requests = 0;
    std::uint64_t errors = 0;
    std::uint64_t answers = 0;  ///< With a status below 500.
    std::uint64_t broken = 0;   ///< Among the errors: no answer came, or it was cut off.
    bool is_waiting = false;    ///< Requests have begun since the question before, and none ended.
    LatencyEstimate latency{};
    std::uint64_t client_errors = 0;
    std::uint64_t bytes = 0;
    std::uint64_t pages = 0;
    std::uint64_t upgrades = 0;
};

StatCounts counts_of(const StatLine& line, bool is_backend) {
    // A request that is tried again elsewhere failed here, and not for its client.
    constexpr std::array<std::string_view, 4> failures = {"econ", "eresp", "wretr", "wredis"};
    StatCounts counts{.requests = line.count("stot"),
                      .errors = line.count("hrsp_5xx"),
                      .client_errors = line.count("hrsp_4xx"),
                      .bytes = line.count("bout"),
                      .pages = line.count("hrsp_1xx") + line.count("hrsp_2xx"),
                      .upgrades = line.count("hrsp_1xx")};
    if (is_backend) {
        if (line.text("mode") == "tcp") counts.errors = line.count("econ");
        return counts;
    }
    for (const std::string_view each : failures) counts.errors += line.count(each);
    for (const std::string_view each : {"hrsp_1xx", "hrsp_2xx", "hrsp_3xx", "hrsp_4xx"}) {
        counts.answers += line.count(each);
    }
    counts.broken = line.count("eresp");
    return counts;
}

/// What happened on one server between two questions.
service::RequestOutcomes outcomes_between(const StatCounts& had, StatCounts& counts, bool is_tcp) {
    const auto more = [](std::uint64_t now, std::uint64_t before) {
        return now - std::min(now, before);
    };
    const std::uint64_t begun = more(counts.requests, had.requests);
    const std::uint64_t errors = more(counts.errors, had.errors);
    if (is_tcp) return {.answered = more(begun, errors), .failed = errors};
    // HAProxy counts a timeout as a broken answer, so these only lead to a probe.
    const std::uint64_t broken = more(counts.broken, had.broken);
    service::RequestOutcomes outcomes{more(counts.answers, had.answers), more(errors, broken),
                                      broken};
    outcomes.pages = more(counts.pages, had.pages);
    outcomes.upgrades = more(counts.upgrades, had.upgrades);
    const bool none_ended = outcomes.answered + errors == 0;
    counts.is_waiting = none_ended && begun > 0;
    if (none_ended && had.is_waiting) outcomes.unanswered = 1;
    return outcomes;
}

/// Removes the sizes of chunks from an HTTP answer, since one may stand inside a line. The
/// statistics themselves have no carriage return.
std::string without_chunk_sizes(std::string_view answer) {
    std::string joined;
    while (!answer.empty()) {
        joined += take_until(answer, '\r');
        const std::size_t size_end = answer.find_first_not_of("0123456789ABCDEFabcdef", 1);
        if (size_end > 1 && size_end < answer.size() && answer[size_end] == '\r') {
            answer.remove_prefix(std::min(size_end + 2, answer.size()));
        }
    }
    return joined;
}

class HaproxyTrafficReader final : public TrafficReader {
  public:
    void read(Instant now, std::string_view text, TrafficCounts& traffic) override {
        const std::string joined = text.starts_with("HTTP/") ? without_chunk_sizes(text) : "";
        if (!joined.empty()) text = joined;
        // Counts from before our first question have no time.
        const bool is_first = process_.empty();
        std::vector<std::string_view> names;
        auto before = std::exchange(seen_, {});
        while (!text.empty()) {
            const std::string_view line = take_line(text);
            if (line.starts_with("Pid: ") || line.starts_with("pid: ")) {
                if (process_ != line) before.clear();
                process_ = line;
            } else if (line.starts_with("# ")) {
                names = columns_of_line(line.substr(2));
            } else if (!names.empty() && !line.empty()) {
                read_line(now, StatLine(names, line), is_first, before, traffic);
            }
        }
    }

  private:
    using Seen = std::map<std::string, StatCounts, std::less<>>;

    void read_line(Instant now, const StatLine& line, bool is_first, const Seen& before,
                   TrafficCounts& traffic) {
        const std::string_view name = line.text("pxname");
        const std::string_view server = line.text("svname");
        const bool is_backend = server == "BACKEND";
        const std::string key = std::string(name) + "/" + std::string(server);
        StatCounts& counts = seen_[key] = counts_of(line, is_backend);
        const auto found = before.find(key);
        const StatCounts had = found == before.end() ? StatCounts{} : found->second;
        counts.latency = had.latency;
        const std::uint64_t ended = counts.requests - std::min(counts.requests, line.count("scur"));
        const double latency =
            counts.latency.update(ended, static_cast<double>(line.count("rtime")));
        if (is_first) return;
        if (!is_backend) {
            traffic.observe(now, name, line.text("addr"),
                            outcomes_between(had, counts, line.text("mode") == "tcp"));
        }
        if (counts.requests < had.requests) return;
        ServedRequests served{.requests = counts.requests - had.requests, .is_mean = true};
        served.errors =
            std::min(counts.errors - std::min(counts.errors, had.errors), served.requests);
        served.client_errors =
            counts.client_errors - std::min(counts.client_errors, had.client_errors);
        served.bytes = counts.bytes - std::min(counts.bytes, had.bytes);
        if (line.text("mode") != "tcp") served.latency = latency;
        is_backend ? traffic.add(now, name, served)
                   : traffic.add(now, name, line.text("addr"), served);
    }

    std::string process_;  ///< The line that names it.
    Seen seen_;
};

}  // namespace

void write_haproxy_statistics(Text& text, const RenderOptions& options) {
    if (options.traffic_socket.empty()) return;
    text.blank();
    text.line(fmt::format("frontend scrimp:statistics from {}", haproxy_defaults));
    text.line(fmt::format("    bind unix@{} mode 660 gid {}", options.traffic_socket,
                          options.traffic_group));
    text.line("    no log");
    text.line("    stats uri /");
    text.line("    stats show-legends");  // For the addresses of servers.
    text.line("    http-after-response set-header Pid %pid");
}

TrafficSource haproxy_traffic() {
    return {.make_reader = [] { return std::unique_ptr<TrafficReader>(new HaproxyTrafficReader); },
            .names = haproxy_backend_names,
            .question = traffic_question,
            .unprivileged_question = statistics_request,
            .is_default = true};
}

}  // namespace scrimp::proxy
