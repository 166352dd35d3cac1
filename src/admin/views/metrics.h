// The metrics of this node for Prometheus: GET /metrics. packaging/monitoring lists them;
// packaging/monitoring has alerts and a dashboard.
//
// Names follow Prometheus' conventions: a prefix, base units, `_total` for counters. Ages are
// exported as start times, so that they are correct at any scrape. Every family of the node's role
// exists from the start, with zeros, since a missing series raises no alert.
//
// Label values are fixed words and names of applications or certificates. A family that would
// exceed metric_rows_max has only totals, under the name "(all)", which no application can have.
// Members have no series of their own; `scrimplb members` lists them.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "admin/judgement/facts.h"
#include "admin/views/event_log.h"
#include "admin/views/status.h"
#include "proxy/rollout/view.h"
#include "service/health/health.h"
#include "swim/types.h"

namespace scrimp::admin {

/// Samples in one family. Prometheus needs some 3 KB of memory for each.
inline constexpr std::size_t metric_rows_max = 600;

/// Resource usage as the kernel reports it.
struct ProcessUsage {
    std::uint64_t resident_bytes = 0;
    double cpu_seconds = 0;
    std::size_t open_files = 0;
    std::uint64_t open_files_max = 0;
};

/// A balancer's metrics beside its routes.
struct BalancerCounts {
    std::array<std::uint64_t, proxy::verdicts_count> rollouts{};  ///< By verdict.
    std::uint64_t patches = 0;       ///< Changes that the proxy applied without a reload.
    std::int64_t rolled_out_at = 0;  ///< The last success, in Unix seconds; 0: none yet.
    /// When our address was last published, in Unix seconds. 0: not yet; nothing: publishing is
    /// off.
    std::optional<std::int64_t> published_at{};
    std::uint64_t lost_log_lines = 0;
};

struct MetricsView {
    StatusView status{};
    MembersView members{};
    ProcessUsage process{};
    swim::Stats gossip{};           ///< Since the node took its current address.
    std::size_t missing_lists = 0;  ///< Application lists that are announced but not received yet.
    std::array<std::uint64_t, severities_count> events{};  ///< By Severity.
    std::map<int, std::uint64_t> answers{};                ///< To HTTP requests, by status.
    std::optional<service::CheckCounts> checks{};          ///< On a backend.
    std::optional<RoutesView> routes{};                    ///< On a balancer, like the next.
    std::optional<BalancerCounts> balancer{};
};

/// The content type is exposition_type.
[[nodiscard]] std::string metrics_text(const MetricsView& view);

// Writes Prometheus' text exposition format, version 0.0.4.
//
// Prometheus rejects the whole text if one sample is malformed. So values of labels are made
// printable, and names of families are always constants of this program.

/// Prometheus 3 rejects a response without this content type.
inline constexpr std::string_view exposition_type = "text/plain; version=0.0.4; charset=utf-8";

enum class MetricKind : std::uint8_t { Counter, Gauge, Summary };

struct Label {
    std::string_view name;
    std::string_view value;
};

class Exposition {
  public:
    /// Starts a family, to which the next samples belong. Each family may occur once. `help`: a
    /// sentence in plain ASCII, without a line break.
    void family(std::string_view name, MetricKind kind, std::string_view help);

    /// The labels of a sample must be unique within its family.
    template <std::integral Number>
    void sample(std::initializer_list<Label> labels, Number number) {
        append(labels, std::to_string(number));
    }
    void sample(std::initializer_list<Label> labels, double number);
    /// A sample whose name ends with "_sum" or "_count", of a summary.
    void sample_of(std::string_view suffix, std::initializer_list<Label> labels, double number);

    /// A family with one sample without labels.
    template <class Number>
    void single(std::string_view name, MetricKind kind, std::string_view help, Number number) {
        family(name, kind, help);
        sample({}, number);
    }

    [[nodiscard]] std::string take() && { return std::move(text_); }

  private:
    void append(std::initializer_list<Label> labels, std::string_view number,
                std::string_view suffix = {});

    std::string text_;
    std::string_view name_;
};

}  // namespace scrimp::admin
