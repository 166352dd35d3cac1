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
    Words{"Target.UntrustedCertificate", "its certificate is not trusted"},
    Words{"Target.RequestsFail", "its requests fail"},
    Words{"Target.NodeMissing",
          "its node is gone, and its IP address may now belong to another machine"},
    Words{"Target.ResponseCodeMismatch", "it answers with an unexpected status"},
    Words{"Target.CommandFailed", "its check command fails"}};

constexpr std::array states{
    Words{"unhealthy", "its health check fails"},
    Words{"initial", "its first health checks are under way"},
    Words{"draining", "it is draining and gets no new requests"},
    Words{"maintenance", "an operator has taken it out of service"},
    Words{"unavailable", "requests or connections from this balancer to it fail"}};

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

}  // namespace

std::string release_subject(const RouteRow& site) {
    const bool is_path = !site.domains.empty() && !site.paths.empty() && site.paths.front() != "/";
    return is_path ? site.domains.front() + site.paths.front() : site.application;
}

std::string with_age(std::string text, std::int64_t now, std::optional<std::int64_t> since) {
    if (!since) return text;
    text.insert(text.size() - (text.ends_with('.') ? 1 : 0), " (" + age_text(now, *since) + ")");
    return text;
}

std::string reason_words(std::string_view reason) {
    constexpr std::string_view from_operator = "Target.Maintenance: ";
    if (reason.starts_with(from_operator)) reason.remove_prefix(from_operator.size());
    const std::string_view code = reason.substr(0, reason.find(':'));
    if (code == service::reason::container)
        return "the container " + std::string(service::words_of_reason(reason));
    const std::string_view words = words_for(reason_table, code);
    const std::string details(service::words_of_reason(reason));
    if (words == code)
        return code.starts_with("Target.") && !details.empty() ? details : std::string(reason);
    return std::string(words) + (details.empty() ? "" : " (" + details + ")");
}

std::string state_words(service::Availability state, std::string_view reason) {
    if (reason == service::reason::node_stopping) return "its node is stopping";
    if (service::is_deploying({state, std::string(reason)})) return "a deployment is restarting it";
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
