#include "admin/judgement/words.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>

#include "admin/judgement/typed_domain.h"
#include "base/strings.h"
#include "base/time.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

using Words = std::pair<std::string_view, std::string_view>;

/// The meaning of the codes in service/application/conditions.h.
constexpr std::array reason_table{
    Words{"Target.FailedHealthChecks", "its health check failed"},
    Words{"Target.Timeout", "no answer in time"},
    Words{"Target.ConnectionRefused", "nothing listens there"},
    Words{"Target.Unreachable", "it cannot be reached"},
    Words{"Target.TlsHandshakeFailed", "the TLS handshake fails"},
    Words{"Target.RequestsFail", "its requests fail"},
    Words{"Target.NodeMissing", "its node is gone, and another machine may have the address"},
    Words{"Target.ResponseCodeMismatch", "it answers with an unexpected status"},
    Words{"Target.CommandFailed", "its check command fails"}};

constexpr std::array states{Words{"unhealthy", "its health check fails"},
                            Words{"initial", "its first health checks are under way"},
                            Words{"draining", "it is draining and gets no new requests"},
                            Words{"maintenance", "an operator has taken it out of service"},
                            Words{"unavailable", "it fails for this balancer"}};

/// A word for the state, and what it means.
Words words_of_state(swim::State state) {
    if (state == swim::State::Suspect) return {"suspected", "other machines get no answer from it"};
    if (state == swim::State::Dead) return {"dead", "no machine gets an answer from it"};
    if (state == swim::State::Left) return {"gone", "it has left the cluster"};
    return {"alive", ""};
}

template <std::size_t Size>
std::string_view words_for(const std::array<Words, Size>& table, std::string_view word) {
    const auto found = std::ranges::find(table, word, &Words::first);
    return found == table.end() ? word : found->second;
}

/// Codes that add nothing to the state.
bool says_nothing_more(std::string_view reason) {
    return reason.empty() || reason == "Target.InitialHealthChecking" ||
           reason == "Target.DeregistrationInProgress" || reason == "Target.Maintenance";
}

using service::RefusalKind;

struct RefusalWords {
    RefusalKind kind;
    std::string_view before;  ///< Precedes the details.
    std::string_view remedy;
};
constexpr std::array refusal_table{
    RefusalWords{RefusalKind::DomainTaken, "",
                 "give it another domain, or stop the other application"},
    RefusalWords{RefusalKind::PathTaken, "", "give it other paths, or stop the other application"},
    RefusalWords{RefusalKind::ListenPort, "port ", "give it another listen-port"},
    RefusalWords{RefusalKind::Permit, "its permit: ", "give it a new permit: scrimplb token new"},
    RefusalWords{RefusalKind::Admission, "by the rules of admission: ",
                 "correct the admission rules, or what the node announces"}};

}  // namespace

std::string notice_text(const Notice& notice) {
    return notice.remedy.empty() ? notice.reason : notice.reason + "; " + notice.remedy;
}

Notice notice_of(std::string_view text) {
    const std::size_t end = text.rfind("; ");
    if (end == std::string_view::npos) return {std::string(text), ""};
    return {std::string(text.substr(0, end)), std::string(text.substr(end + 2))};
}

Notice upstream_fault(const std::string& application, const UpstreamRow& upstream) {
    const std::string& node = upstream.member_name;
    const std::string it = application + " on " + node;
    const std::string_view code =
        std::string_view(upstream.reason).substr(0, upstream.reason.find(':'));
    const std::string details(service::words_of_reason(upstream.reason));
    if (upstream.state == service::Availability::Initial) {
        return {it + " has not passed its first health check yet", "wait, or look at its log"};
    }
    if (upstream.reason == service::reason::only_local) {
        return {it + " listens on 127.0.0.1 only, where no balancer reaches it",
                "make it listen on 0.0.0.0, or on the machine's private address"};
    }
    if (upstream.reason == service::reason::only_ipv6_local) {
        return {it + " listens on ::1 only, and the tunnel forwards only to IPv4",
                "make it listen on 127.0.0.1"};
    }
    if (upstream.reason == service::reason::local) {
        return {it + " is local to that machine, so other balancers answer 503",
                "serve it on each balancer, or make it listen on the private address and run "
                "`scrimplb serve` again"};
    }
    if (code == service::reason::container) {
        return {"on " + node + ", the container " +
                    std::string(service::words_of_reason(upstream.reason)),
                ""};
    }
    if (code == service::reason::refused) {
        return {
            "nothing listens at " + upstream.endpoint + " on " + node,
            "start " + it +
                (upstream.is_outlier ? ", or open that port in its firewall, for the balancers only"
                                     : "")};
    }
    // A balancer adds details to a timeout only if its probe has connected.
    if (code == service::reason::timeout && upstream.is_outlier && !details.empty()) {
        return {it + " accepts connections and sends " + details,
                "see whether it hangs, and restart it"};
    }
    if (code == service::reason::timeout) {
        return {it + " does not answer in time",
                "see whether it hangs, or a firewall blocks " + upstream.endpoint};
    }
    if (code == service::reason::unreachable) {
        return {"no connection to " + upstream.endpoint + " on " + node +
                    (details.empty() ? "" : ": " + details),
                "check the network of " + node +
                    ", and open that port in its firewall, for the balancers only"};
    }
    if (code == service::reason::handshake_failed) {
        return {"the TLS handshake with " + it + " at " + upstream.endpoint + " fails",
                "if it speaks plain HTTP, set its \"protocol\" to \"http\""};
    }
    if (code == service::reason::requests_fail) {
        const bool is_status = !details.empty() && details.front() == '5';
        return {is_status ? it + " answers requests with status " + details
                          : "requests to " + it + " fail" + (details.empty() ? "" : ": " + details),
                "look at the log of " + it};
    }
    if (code == service::reason::node_missing) {
        return {upstream.endpoint + " answers, but the node of " + node + " does not run there",
                "start scrimplb on " + node + "; another machine may have its address"};
    }
    const bool is_status = !details.empty() && details.front() >= '0' && details.front() <= '9';
    if (code == service::reason::code_mismatch && is_status) {
        return {it + " answers its health check with status " + details, "look at its log"};
    }
    if (code == service::reason::command_failed) {
        return {"the check command of " + it + " " + (details.empty() ? "fails" : details),
                "run that command there to see why"};
    }
    return {it + " fails its health check" + (details.empty() ? "" : ": " + details),
            "look at its log"};
}

Notice planned_notice(const std::string& application, const UpstreamRow& upstream) {
    const std::string it = application + " on " + upstream.member_name;
    if (upstream.state == service::Availability::Draining) {
        return {it + " is draining and gets no new requests", ""};
    }
    const std::string_view words = service::words_of_reason(upstream.reason);
    return {it + " is in maintenance" + (words.empty() ? "" : ": " + std::string(words)), ""};
}

Notice upstream_notice(const std::string& application, const UpstreamRow& upstream) {
    const bool is_planned = upstream.state == service::Availability::Draining ||
                            upstream.state == service::Availability::Maintenance;
    return is_planned ? planned_notice(application, upstream)
                      : upstream_fault(application, upstream);
}

Notice refusal_notice(const RefusalRow& refusal) {
    if (refusal.kind == RefusalKind::UnreadableFile) {
        return {refusal.reason + " on " + refusal.member_name,
                "see which, on that machine: scrimplb status"};
    }
    if (refusal.is_served) {
        return {refusal.application + " on " + refusal.member_name +
                    " is served, but with stricter access rules: " + refusal.reason,
                ""};
    }
    Notice notice{.reason =
                      refusal.application.empty()
                          ? "what " + refusal.member_name + " announces is refused: "
                          : refusal.application + " on " + refusal.member_name + " is refused: "};
    const auto words = std::ranges::find(refusal_table, refusal.kind, &RefusalWords::kind);
    if (words == refusal_table.end()) {
        notice.reason += refusal.reason;
        return notice;
    }
    notice.reason.append(words->before)
        .append(service::refusal_details(refusal.kind, refusal.reason));
    notice.remedy = words->remedy;
    return notice;
}

Notice own_refusal_notice(const RefusalRow& refusal) {
    Notice notice = refusal_notice(
        {"this machine", refusal.application, refusal.reason, refusal.is_served, refusal.kind});
    notice.reason = "not in force on " + refusal.member_name + ": " + notice.reason;
    return notice;
}

Notice left_out_notice(const LeftOutRow& out, const std::string& proxy) {
    return {out.reason + ", so " + proxy + " refuses its configuration",
            "correct " + out.application + " on " + out.nodes};
}

std::string release_subject(const RouteRow& site) {
    const bool is_path = !site.domains.empty() && !site.paths.empty() && site.paths.front() != "/";
    return is_path ? site.domains.front() + site.paths.front() : site.application;
}

Notice vacant_notice(const VacantRow& site, bool is_offline) {
    const std::string& node = site.last_backend;
    const std::string gone =
        node.empty() ? "it has no backend"
        : is_offline ? node + " is offline"
                     : "its last backend, " + node + ", has stopped or no longer announces it";
    if (site.maintenance) {
        return {"in maintenance" + (site.maintenance->empty() ? "" : ": " + *site.maintenance) +
                    "; " + gone,
                ""};
    }
    return {gone, "start " +
                      (is_offline ? node : "scrimplb and " + site.route.application + " there") +
                      ", or if the site is gone for good: scrimplb release " +
                      release_subject(site.route)};
}

Notice unserved_notice(const std::string& proxy, const RolloutStatus& rollout) {
    const std::string it = proxy + " does not serve it";
    if (!rollout.pinned.empty()) {
        return {"generation " + rollout.pinned + " is pinned, so " + it,
                "follow the backends again: scrimplb config unpin"};
    }
    if (!rollout.failure.empty()) {
        return {rollout.failure + ", so " + it,
                "correct that; the change is retried automatically"};
    }
    return {it + " yet" + (rollout.waits_for.empty() ? "" : ": " + rollout.waits_for), ""};
}

Notice silent_proxy(const std::string& proxy) {
    if (proxy.empty()) return {"the proxy on this machine does not answer", "start it"};
    return {proxy + " on this machine does not answer",
            "start it; with systemd: systemctl restart " + proxy};
}

Notice offline_notice(const std::string& machine) {
    return {machine + " is offline",
            "start it, or if it is gone for good: scrimplb force-leave " + machine};
}

std::string reason_words(std::string_view reason) {
    constexpr std::string_view from_operator = "Target.Maintenance: ";
    if (reason.starts_with(from_operator)) reason.remove_prefix(from_operator.size());
    const std::string_view code = reason.substr(0, reason.find(':'));
    if (code == service::reason::container)
        return "the container " + std::string(service::words_of_reason(reason));
    const std::string_view words = words_for(reason_table, code);
    if (words == code) return std::string(reason);
    return std::string(words) + " (" + std::string(reason) + ")";
}

std::string state_words(service::Availability state, std::string_view reason) {
    std::string words(words_for(states, service::name_of(state)));
    if (!says_nothing_more(reason)) words += ": " + reason_words(reason);
    return words;
}

std::string member_words(swim::State state) {
    const auto [word, meaning] = words_of_state(state);
    return std::string(word).append(meaning.empty() ? "" : ": ").append(meaning);
}

std::string member_state_meaning(swim::State state) {
    return std::string(words_of_state(state).second);
}

std::string share_words(const RouteRow& route, const UpstreamRow& upstream) {
    int most = 100;
    for (const UpstreamRow& each : route.upstreams) most = std::max(most, each.weight);
    if (upstream.weight == most) return {};
    return ", " + std::to_string(upstream.weight * 100 / most) + "% of a full share";
}

std::string closed_words(const ClosedRow& row, std::int64_t now) {
    std::string words = row.why;
    if (row.since) words += ", " + age_text(now, *row.since) + " ago";
    if (!row.release.empty()) words += "; " + row.release;
    // age_text() with swapped arguments gives the time that is left.
    if (row.until) words += "; it is forgotten in " + age_text(*row.until, now);
    return words;
}

std::string certificate_words(std::int64_t not_after, std::int64_t now) {
    if (not_after <= now) return "has expired: clients refuse it";
    if (not_after - now < 2 * day_seconds) return "expires in " + age_text(not_after, now);
    return "expires in " +
           counted(static_cast<std::size_t>((not_after - now) / day_seconds), "day");
}

}  // namespace scrimp::admin
