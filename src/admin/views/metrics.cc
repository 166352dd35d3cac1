#include "admin/views/metrics.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>

#include "admin/views/applications.h"
#include "admin/views/traffic.h"
#include "base/assert.h"
#include "base/strings.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"

namespace scrimp::admin {
namespace {

constexpr MetricKind counter = MetricKind::Counter;
constexpr MetricKind gauge = MetricKind::Gauge;

/// The label for the totals of all applications or certificates. Names of either cannot contain a
/// parenthesis.
constexpr std::string_view all_together = "(all)";

constexpr std::array roles{service::Role::LoadBalancer, service::Role::Backend,
                           service::Role::Unknown};
constexpr std::array member_states{swim::State::Alive, swim::State::Suspect, swim::State::Dead,
                                   swim::State::Left};

/// Indexed by service::Availability.
using StateCounts = std::array<std::size_t, service::availabilities_count>;

constexpr std::size_t place_of(service::Availability state) {
    return static_cast<std::size_t>(state);
}

std::string_view state_at(std::size_t place) {
    return service::name_of(static_cast<service::Availability>(place));
}

void write_node(Exposition& out, const MetricsView& view) {
    const StatusView& status = view.status;
    out.family("scrimplb_build_info", gauge, "Always 1; the version that runs.");
    out.sample({{"version", status.version}}, 1);
    out.family("scrimplb_node_info", gauge, "Always 1; the node and its role.");
    out.sample({{"node", status.node_name}, {"role", service::name_of(status.role)}}, 1);
    out.single("scrimplb_warnings", gauge, "Warnings that scrimplb status shows.",
               warnings_of(status.judged).size());
    out.family("scrimplb_events_total", counter, "Log lines of level info and above.");
    for (std::size_t i = 0; i < severities_count; ++i) {
        out.sample({{"severity", name_of(static_cast<Severity>(i))}}, view.events[i]);
    }
    out.family("scrimplb_admin_answers_total", counter,
               "Responses of the admin API, by HTTP status.");
    for (const auto& [code, count] : view.answers) {
        out.sample({{"code", std::to_string(code)}}, count);
    }
}

/// These names are the same in all Prometheus client libraries.
void write_process(Exposition& out, const MetricsView& view) {
    const ProcessUsage& process = view.process;
    out.single("process_start_time_seconds", gauge, "When the node started, in Unix time.",
               view.status.started);
    out.single("process_cpu_seconds_total", counter, "Processor time, user and system.",
               process.cpu_seconds);
    out.single("process_resident_memory_bytes", gauge, "Resident memory.", process.resident_bytes);
    out.single("process_open_fds", gauge, "Open file descriptors.", process.open_files);
    out.single("process_max_fds", gauge, "Limit of open file descriptors.", process.open_files_max);
}

void write_judgement(Exposition& out, const Judgement& judged) {
    const SiteCounts counts = counts_of(judged.sites);
    out.family("scrimplb_sites", gauge, "Sites, by state.");
    out.sample({{"state", "up"}}, counts.up);
    out.sample({{"state", "degraded"}}, counts.degraded);
    out.sample({{"state", "down"}}, counts.down);
    out.sample({{"state", "maintenance"}}, counts.planned);
    out.single("scrimplb_machines_offline", gauge,
               "Machines that went offline without leaving the cluster, and are not replaced.",
               static_cast<std::size_t>(
                   std::ranges::count(judged.offline, false, &OfflineRow::is_replaced)));
}

void write_problem_counts(Exposition& out, const Judgement& judged) {
    std::map<std::pair<std::string_view, ProblemSeverity>, std::size_t> counts;
    for (const ReportedProblem& each : judged.problems)
        ++counts[{each.problem.code(), each.severity}];
    out.family("scrimplb_problems", gauge, "Current problems, by code and severity.");
    for (const auto& [key, count] : counts) {
        out.sample({{"code", key.first}, {"severity", name_of(key.second)}}, count);
    }
}

void write_members(Exposition& out, const MetricsView& view) {
    std::map<std::pair<service::Role, swim::State>, std::size_t> counts;
    for (const MemberRow& member : view.members.members) ++counts[{member.role, member.state}];
    out.family("scrimplb_members", gauge, "Members as this node sees them, itself included.");
    for (const service::Role role : roles) {
        for (const swim::State state : member_states) {
            out.sample({{"role", service::name_of(role)}, {"state", swim::name_of(state)}},
                       counts[{role, state}]);
        }
    }
    out.family("scrimplb_member_changes_total", counter, "State changes of other members.");
    for (std::size_t i = 0; i < swim::changes_count; ++i) {
        out.sample({{"change", swim::name_of(static_cast<swim::Change>(i))}},
                   view.gossip.changes[i]);
    }
}

void write_gossip(Exposition& out, const MetricsView& view) {
    const swim::Stats& gossip = view.gossip;
    out.family("scrimplb_gossip_packets_total", counter, "Packets of gossip.");
    out.sample({{"direction", "received"}}, gossip.packets_received);
    out.sample({{"direction", "sent"}}, gossip.packets_sent);
    out.family("scrimplb_gossip_bytes_total", counter,
               "Bytes of packets and connections, without headers of IP.");
    out.sample({{"direction", "received"}}, gossip.bytes_received);
    out.sample({{"direction", "sent"}}, gossip.bytes_sent);
    out.single("scrimplb_gossip_connections_total", counter, "Gossip connections accepted.",
               gossip.streams_accepted);
    out.family("scrimplb_gossip_unreadable_total", counter,
               "Packets and messages that could not be understood, by reason.");
    for (std::size_t i = 0; i < wire::reasons_count; ++i) {
        out.sample({{"reason", wire::name_of(static_cast<wire::Reason>(i))}}, gossip.refused[i]);
    }
    out.family("scrimplb_gossip_refused_total", counter,
               "Well-formed gossip that was refused: over a limit, from a non-member, or invalid.");
    const std::array<std::pair<std::string_view, std::uint64_t>, 6> refused{
        {{"packet", gossip.packets_refused},
         {"connection", gossip.streams_refused},
         {"merge", gossip.merges_refused},
         {"announcement", gossip.announcements_refused},
         {"member", gossip.members_refused},
         {"request", gossip.requests_refused}}};
    for (const auto& [what, count] : refused) out.sample({{"what", what}}, count);
    out.single("scrimplb_gossip_probes_total", counter, "Liveness probes sent to members.",
               gossip.probes_started);
    out.single("scrimplb_gossip_probe_failures_total", counter, "Probes without any answer.",
               gossip.probes_failed);
    out.single("scrimplb_gossip_refutations_total", counter,
               "Times this node refuted a report that it had failed.", gossip.refutations);
    out.single(
        "scrimplb_gossip_health_score", gauge,
        "Local health score: 0 is healthy; probe timeouts are multiplied by the score plus 1.",
        gossip.health_score);
    out.single("scrimplb_gossip_missing_lists", gauge,
               "Application lists that are announced and not fetched yet.", view.missing_lists);
}

void write_own_applications(Exposition& out, const MetricsView& view) {
    StateCounts counts{};
    for (const WithheldRow& row : view.status.withheld) ++counts[place_of(row.state)];
    counts[place_of(service::Availability::Healthy)] +=
        view.status.applications - std::min(view.status.applications, view.status.withheld.size());
    out.family("scrimplb_own_applications", gauge, "Applications of this backend, as announced.");
    for (std::size_t i = 0; i < counts.size(); ++i) {
        out.sample({{"state", state_at(i)}}, counts[i]);
    }
    out.family("scrimplb_health_checks_total", counter, "Completed health checks.");
    out.sample({{"outcome", "well"}}, view.checks->well);
    out.sample({{"outcome", "failed"}}, view.checks->failed);
    out.sample({{"outcome", "hindered"}}, view.checks->hindered);
}

/// The upstreams of one application, counted.
struct UpstreamPool {
    StateCounts states{};
    std::size_t in_rotation = 0;

    void add(const RouteRow& route) {
        for (const UpstreamRow& upstream : route.upstreams) {
            ++states[place_of(upstream.state)];
            in_rotation += upstream.in_rotation ? 1U : 0U;
        }
    }
};

/// By application name, which several applications may claim. One total if `rows_each` samples for
/// each name would exceed metric_rows_max.
std::map<std::string_view, UpstreamPool> pools_of(const RoutesView& routes, std::size_t rows_each) {
    std::map<std::string_view, UpstreamPool> pools;
    for (const RouteRow& route : routes.routes) pools[route.application].add(route);
    if (pools.size() * rows_each <= metric_rows_max) return pools;
    pools.clear();
    for (const RouteRow& route : routes.routes) pools[all_together].add(route);
    return pools;
}

/// Counts applications by the states of `scrimplb apps`. Those that an operator took out of service
/// count as "maintenance", because alerts fire on "unserved" and "failing-open".
void write_applications(Exposition& out, const RoutesView& routes, const StatusView& status) {
    std::map<std::string, std::size_t> counts{{"served", 0},   {"failing-open", 0},
                                              {"unserved", 0}, {"refused", 0},
                                              {"left-out", 0}, {"maintenance", 0}};
    const ApplicationsView view =
        routed_applications(routes, status.rollout->left_out, status.judged);
    for (const RoutedApplication& each : view.routed) {
        const bool is_planned =
            each.site.is_planned && is_well(each.site) && each.state != "served";
        ++counts[is_planned ? "maintenance" : each.state];
    }
    out.family("scrimplb_applications", gauge, "Applications of the cluster, by their traffic.");
    for (const auto& [state, count] : counts) out.sample({{"state", state}}, count);
}

void write_upstreams(Exposition& out, const RoutesView& routes) {
    out.family("scrimplb_application_upstreams", gauge, "Backends of an application, by state.");
    for (const auto& [name, pool] : pools_of(routes, service::availabilities_count)) {
        for (std::size_t i = 0; i < pool.states.size(); ++i) {
            out.sample({{"application", name}, {"state", state_at(i)}}, pool.states[i]);
        }
    }
    out.family("scrimplb_application_upstreams_in_rotation", gauge,
               "Backends of an application that get traffic.");
    for (const auto& [name, pool] : pools_of(routes, 1)) {
        out.sample({{"application", name}}, pool.in_rotation);
    }
    out.single("scrimplb_refusals", gauge, "Refused announcements and applications.",
               routes.refusals.size());
}

void write_rollouts(Exposition& out, const RolloutStatus& rollout, const BalancerCounts& counts) {
    out.family("scrimplb_rollouts_total", counter, "Rollouts, by outcome.");
    for (std::size_t i = 0; i < proxy::verdicts_count; ++i) {
        std::string word(proxy::name_of(static_cast<proxy::Verdict>(i)));
        std::ranges::replace(word, ' ', '-');
        out.sample({{"outcome", word}}, counts.rollouts[i]);
    }
    out.single("scrimplb_rollout_last_success_timestamp_seconds", gauge,
               "Time of the last successful rollout, in Unix time; 0: none since the start.",
               counts.rolled_out_at);
    out.single("scrimplb_rollout_failing", gauge, "1 if the last rollout failed.",
               rollout.failure.empty() ? 0 : 1);
    out.single("scrimplb_rollout_pinned", gauge, "1 while a generation is pinned.",
               rollout.pinned.empty() ? 0 : 1);
    out.single("scrimplb_rollout_revisions_behind", gauge,
               "Changes of the routing table that the proxy does not serve yet.",
               rollout.latest - std::min(rollout.latest, rollout.revision));
    out.single("scrimplb_rollout_left_out_applications", gauge,
               "Applications that are left out because the proxy rejects them.",
               rollout.left_out.size());
    out.single("scrimplb_proxy_reloads_total", counter, "Reloads of the proxy.", rollout.reloads);
    out.single("scrimplb_proxy_patches_total", counter, "Changes applied without a reload.",
               counts.patches);
    out.single("scrimplb_proxy_log_lines_lost_total", counter,
               "Lines of the proxy's logs that a stalled or full disk did not accept.",
               counts.lost_log_lines);
    out.single("scrimplb_proxy_old_workers", gauge,
               "Workers from earlier reloads that still have open connections.",
               rollout.old_workers);
}

void write_certificates(Exposition& out, const std::vector<CertificateRow>& certificates) {
    const bool is_listed = certificates.size() <= metric_rows_max;
    std::map<std::string_view, const CertificateRow*> earliest;
    for (const CertificateRow& row : certificates) {
        std::string_view name = is_listed ? std::string_view(row.name) : all_together;
        if (name.empty()) name = "(tls-chain-location)";
        const auto [place, is_new] = earliest.emplace(name, &row);
        if (row.not_after < place->second->not_after) place->second = &row;
    }
    out.family("scrimplb_certificate_not_after_timestamp_seconds", gauge,
               "When a certificate expires, in Unix time; for (all), the earliest.");
    for (const auto& [name, row] : earliest) out.sample({{"certificate", name}}, row->not_after);
    out.family("scrimplb_certificate_not_before_timestamp_seconds", gauge,
               "When that certificate became valid, in Unix time.");
    for (const auto& [name, row] : earliest) out.sample({{"certificate", name}}, row->not_before);
}

/// The value is never cut, so that different values stay different.
std::string quoted(std::string_view value) {
    std::string text = "\"";
    for (const char letter : printable(value)) {
        if (letter == '"' || letter == '\\') text += '\\';
        text += letter;
    }
    return text + '"';
}

}  // namespace

std::string metrics_text(const MetricsView& view) {
    Exposition out;
    write_node(out, view);
    write_problem_counts(out, view.status.judged);
    write_process(out, view);
    write_members(out, view);
    write_gossip(out, view);
    if (view.checks) write_own_applications(out, view);
    if (view.routes && view.balancer && view.status.rollout) {
        write_judgement(out, view.status.judged);
        write_applications(out, *view.routes, view.status);
        write_upstreams(out, *view.routes);
        write_request_metrics(out, *view.routes);
        write_rollouts(out, *view.status.rollout, *view.balancer);
        write_certificates(out, view.status.certificates);
    }
    if (view.balancer && view.balancer->published_at) {
        out.single("scrimplb_seeds_published_timestamp_seconds", gauge,
                   "When this node's address was published in the seeds last, in Unix time; 0: not "
                   "since the start.",
                   *view.balancer->published_at);
    }
    return std::move(out).take();
}

void Exposition::family(std::string_view name, MetricKind kind, std::string_view help) {
    name_ = name;
    text_.append("# HELP ").append(name).append(" ").append(help);
    text_.append("\n# TYPE ").append(name);
    constexpr std::array<std::string_view, 3> kinds = {" counter\n", " gauge\n", " summary\n"};
    text_.append(kinds[static_cast<std::size_t>(kind)]);
}

void Exposition::sample(std::initializer_list<Label> labels, double number) {
    sample_of({}, labels, number);
}

void Exposition::sample_of(std::string_view suffix, std::initializer_list<Label> labels,
                           double number) {
    std::array<char, 32> digits{};  // The shortest form of any double has at most 24 characters.
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
    append(labels, {digits.data(), static_cast<std::size_t>(end - digits.data())}, suffix);
}

void Exposition::append(std::initializer_list<Label> labels, std::string_view number,
                        std::string_view suffix) {
    text_.append(name_).append(suffix);
    char before = '{';
    for (const Label& label : labels) {
        text_ += before;
        text_.append(label.name).append("=").append(quoted(label.value));
        before = ',';
    }
    if (labels.size() > 0) text_ += '}';
    text_.append(" ").append(number).append("\n");
}

}  // namespace scrimp::admin
