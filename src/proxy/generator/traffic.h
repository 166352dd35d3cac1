// Counts the requests that a proxy has served, by application and by backend.
//
// Errors are answers with a status of 5xx, and requests without an answer. The latency is the time
// until the backend's answer begins. Only applications and backends of the present table are
// counted, which bounds the memory: 1 kB for each that has had requests. Cost of a request:
// O(log n).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "proxy/generator/table_diff.h"
#include "service/upstreams/outliers.h"

namespace scrimp::proxy {

/// What the cache has done with a request. The values from SetCookie on say why the response did
/// not result in a fresh copy.
enum class CacheOutcome : std::uint8_t {
    Unknown,  ///< The request says nothing about the cache, for example because it is a POST.
    Cached,   ///< The response was a fresh copy, or has become one.
    SetCookie,
    Private,
    NoStore,
    NoCache,
    NoLifetime,
    Status,
    Size,
    Vary,
    Age,
    DiskFull,
    Cookie,
    Header,
};
/// Returns the outcome for a value of the header X-Cache-Reason, or Unknown.
[[nodiscard]] CacheOutcome cache_reason_named(std::string_view word);

/// Requests that have ended: one, or all since the proxy was asked last.
struct ServedRequests {
    std::uint64_t requests = 1;
    std::uint64_t errors = 0;
    std::optional<double> latency{};  ///< In seconds; nothing: not known.
    bool is_mean = false;             ///< The latency is a mean, which tells no percentile.
    std::uint64_t client_errors = 0;  ///< Responses with a status of 4xx.
    std::uint64_t bytes = 0;          ///< Sent to clients.
    std::uint64_t cached = 0;         ///< Responses that came from the proxy's cache.
    CacheOutcome cache_outcome = CacheOutcome::Unknown;
    std::uint64_t writes = 0;  ///< With a method other than GET and HEAD. Only nginx reports it.
    /// Turned away by a ban, by `bots` or for lack of a link. The other counts exclude these.
    std::uint64_t blocked = 0;
};

/// One request with this HTTP status. 0 and 499 say that the client has gone, 504 that the proxy
/// has given up.
[[nodiscard]] service::RequestOutcomes outcome_of_status(unsigned status);

/// Requests in one step of a history.
struct TrafficStep {
    std::uint32_t requests = 0;
    std::uint32_t errors = 0;
    friend bool operator==(const TrafficStep&, const TrafficStep&) = default;
};
inline constexpr std::chrono::seconds traffic_step{10};
inline constexpr std::size_t traffic_steps = 60;

struct TrafficFigures {
    std::uint64_t requests = 0;  ///< In all, like the next two.
    std::uint64_t errors = 0;
    double latencies = 0;  ///< Their sum, in seconds.
    // In the last minute:
    double per_second = 0;
    double error_share = 0;   ///< 0 to 1.
    bool ended_well = false;  ///< The latest request, or the latest count, had no error.
    bool is_sample = false;   ///< The proxy told of a part of the successes, but of each error.
    /// In seconds. Nothing without requests; the last two also if the proxy tells means only.
    std::optional<double> mean{};
    std::optional<double> median{};
    std::optional<double> p95{};       ///< The 95th percentile.
    std::vector<TrafficStep> steps{};  ///< The latest traffic_steps, the oldest first.
    // Further totals:
    std::uint64_t client_errors = 0;
    std::uint64_t bytes = 0;
    std::uint64_t timed = 0;  ///< The requests that `latencies` covers.
    std::uint64_t cached = 0;
    std::uint64_t blocked = 0;
    // Since the cache was last emptied:
    /// The most frequent reason if the cache serves or stores next to nothing, otherwise Unknown.
    CacheOutcome uncached_reason = CacheOutcome::Unknown;
    std::optional<std::chrono::seconds> since_copy{};  ///< The time since a copy was served.
    std::uint64_t successes_since_error = 0;
    friend bool operator==(const TrafficFigures&, const TrafficFigures&) = default;
};

/// The counts of one application or backend. Takes memory from its first request on.
class TrafficMeter {
  public:
    void add(Instant now, const ServedRequests& served);
    /// Adds errors to the totals only, so that they are not blamed on a backend that returns.
    void add_unrouted(std::uint64_t requests);
    /// Forgets everything but the totals.
    void forget_recent();
    /// Forgets what the cache has done so far.
    void handle_emptied_cache();
    /// `began`: when counting began. Without `with_steps`, the history is left out.
    [[nodiscard]] TrafficFigures figures(Instant now, Instant began, bool with_steps) const;

  private:
    struct Counts;
    std::shared_ptr<Counts> counts_;  ///< Shared with nobody.
};

class TrafficCounts {
  public:
    explicit TrafficCounts(Instant now) : began_(now) {}

    /// `names`: what the proxy calls each route. Figures of routes and backends that are no longer
    /// there are dropped. The sites of `closed` keep their totals.
    void set_routes(const Routes& routes, const std::vector<std::string>& names,
                    std::span<const service::Application> closed = {});

    /// Counts 503 responses for the closed site of a host. Ignored if there is none.
    void add_unrouted(std::string_view host, std::uint64_t requests);

    /// Counts for an application. Ignored if no route has the name.
    void add(Instant now, std::string_view name, const ServedRequests& served);
    /// Counts for a backend alone. One request may have been tried on several.
    void add(Instant now, std::string_view name, std::string_view endpoint,
             const ServedRequests& served);

    /// Passes on how the requests to one backend ended, for service::Outliers.
    using Observer =
        std::function<void(const service::InstanceKey&, const service::RequestOutcomes&)>;
    void set_observer(Observer observer) { observer_ = std::move(observer); }
    void observe(Instant now, std::string_view name, std::string_view endpoint,
                 service::RequestOutcomes outcomes) const;

    /// A line stood for more than one request.
    void note_sample(Instant now) { sampled_ = now; }

    /// Nothing if there is no such route.
    [[nodiscard]] std::optional<TrafficFigures> figures(Instant now, const std::string& application,
                                                        std::uint16_t listen_port) const;
    /// Those of a backend, without steps.
    [[nodiscard]] std::optional<TrafficFigures> figures(Instant now, const std::string& application,
                                                        std::uint16_t listen_port,
                                                        std::string_view endpoint) const;
    /// Returns a count of the application's requests that is halved every day. Unlike the figures,
    /// it is kept while the application has no route.
    [[nodiscard]] std::uint64_t recent_requests(const service::Name& application) const;

    /// A client has sent a write on a kept connection that a reload would close.
    void note_kept_write(Instant now) { kept_write_ = now; }
    /// Whether further such writes are likely.
    [[nodiscard]] bool has_kept_writes(Instant now) const;

  private:
    using NameOnPort = std::pair<std::string_view, std::uint16_t>;
    struct Site {
        service::Name application;
        std::uint16_t listen_port = 0;
        TrafficMeter all{};
        std::uint64_t epochs = 0;  ///< The sum of its routes' cache epochs.

        [[nodiscard]] NameOnPort key() const { return {application.text(), listen_port}; }
    };
    /// A site is identified by its index in `sites_`.
    using SiteBackend = std::pair<std::uint32_t, Endpoint>;
    struct Backend {
        SiteBackend key;
        TrafficMeter meter{};
    };
    struct ProxyName {
        std::string name;
        std::uint32_t site = 0;

        [[nodiscard]] std::string_view text() const { return name; }
    };

    [[nodiscard]] TrafficFigures figures_of(Instant now, const TrafficMeter& meter,
                                            bool with_steps) const;

    [[nodiscard]] bool is_sample(Instant now) const;
    void add_recent(Instant now, const service::Name& application, std::uint64_t requests);

    Observer observer_;
    Instant began_;
    std::optional<Instant> sampled_{};
    std::optional<Instant> kept_write_{};
    // Sorted vectors need less than half of the memory of maps.
    std::vector<Site> sites_;
    std::vector<Backend> backends_;
    std::vector<ProxyName> names_;
    std::map<service::Name, std::uint64_t> recent_;
    Instant halved_at_ = began_;
};

/// Reads what one kind of proxy tells of its requests.
class TrafficReader {
  public:
    virtual ~TrafficReader() = default;
    /// Takes a line of the log, or the answer to the question.
    virtual void read(Instant now, std::string_view text, TrafficCounts& traffic) = 0;
};

/// How a kind of proxy tells of its requests.
struct TrafficSource {
    std::unique_ptr<TrafficReader> (*make_reader)();
    /// What the proxy calls each route.
    std::vector<std::string> (*names)(const Routes&);
    /// The question for the proxy's runtime socket; empty: the proxy sends lines to
    /// RenderOptions::traffic_socket.
    std::string_view question = {};
    /// The same question for RenderOptions::traffic_socket.
    std::string_view unprivileged_question = {};
    bool takes_udp = false;   ///< It sends them to a UDP port, not to a Unix socket.
    bool is_default = false;  ///< Whether it costs so little that it is on unless switched off.
    /// It reports each request's method, and the node notices lost lines.
    bool reports_writes = false;
};

// The link by which the daemon says what a proxy is to tell of its requests.
//
// It lies beside the socket for the lines, and leads into /proc:
//
//   /proc/PID/comm, a file     each request
//   /proc/PID, a directory     errors, and a sample of the others (TrafficVolume)
//   nothing                    none: the daemon has ended, in whatever way

/// The path of the link for lines to the Unix socket at `socket_path`.
[[nodiscard]] inline std::string traffic_link_of(const std::string& socket_path) {
    return socket_path + ".tell";
}

// Decides whether a proxy tells of each request, or of errors and a sample of the others.
//
// To tell of a request takes some 7 us of a processor. That is much beside the 40 us of the request
// itself, and nothing while there are few of them. So small sites have exact figures, and those of
// busy ones are extrapolated.

/// With more requests in a second, a sample is enough.
inline constexpr std::uint64_t told_each_max = 200;
/// A request of the sample stands for so many.
inline constexpr std::uint32_t sample_scale = 100;

class TrafficVolume {
  public:
    /// Takes the number of requests that were told since the last call. While is_high(), call it
    /// with 0 if there were none.
    void add(Instant now, std::uint64_t told) {
        constexpr std::chrono::seconds span{1};
        requests_ += is_high_ ? told * sample_scale : told;
        if (requests_ > told_each_max) is_high_ = true;
        if (now < began_ + span) return;
        is_high_ = requests_ > told_each_max;
        requests_ = 0;
        began_ = now;
    }
    [[nodiscard]] bool is_high() const { return is_high_; }

  private:
    Instant began_{};  ///< Of the second that is counted.
    std::uint64_t requests_ = 0;
    bool is_high_ = false;
};

}  // namespace scrimp::proxy
