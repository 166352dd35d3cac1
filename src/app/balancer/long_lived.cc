#include "app/balancer/long_lived.h"

#include <algorithm>
#include <cstdint>

namespace scrimp::app {
namespace {

/// An ordinary response does not pause for this long once it has begun.
constexpr Duration stream_silence = std::chrono::seconds{5};
/// Within this time after a reload, an old worker has sent the requests that it had accepted.
constexpr Duration last_requests_time = std::chrono::seconds{3};
/// A WebSocket's peer replies to a message or a ping within this time.
constexpr Duration message_reply_time = std::chrono::seconds{2};
/// A later acknowledgement belongs to a keepalive probe.
constexpr Duration acknowledgement_delay_max = std::chrono::seconds{1};
/// A download is faster than this, unless the client is slow, which leaves data unread.
constexpr std::uint64_t stream_bytes_per_second_max = 10'000;
/// A response that is even slower consists of occasional events, which is clear much sooner.
constexpr std::uint64_t events_bytes_per_second_max = 1'000;

bool has_server_sent_last(const runtime::OutgoingConnection& connection) {
    if (connection.since_received != connection.since_sent)
        return connection.since_received < connection.since_sent;
    // The last data of both sides falls into one tick of the kernel's clock. A delayed
    // acknowledgement then shows that the server has received a request and not responded yet.
    const Duration delay = connection.since_sent - connection.since_acknowledged;
    return delay <= Duration::zero() || delay > acknowledgement_delay_max;
}

bool is_paused_response(const runtime::OutgoingConnection& connection) {
    return has_server_sent_last(connection) && connection.since_received >= stream_silence;
}

/// Returns true if both sides have sent data after the lockout.
bool is_conversation(const runtime::OutgoingConnection& connection, const SweptTraffic& swept) {
    // A connection that the proxy reuses looks the same, so it is spared while a request waits.
    const bool may_await_response = !swept.is_retired && !has_server_sent_last(connection) &&
                                    swept.since_lockout < lockout_long_grace;
    return !may_await_response &&
           connection.since_sent + last_requests_time < swept.since_lockout &&
           std::chrono::abs(connection.since_sent - connection.since_received) < message_reply_time;
}

bool is_trickling_response(const runtime::OutgoingConnection& connection, Duration since_lockout) {
    const Duration observed = std::min(since_lockout, connection.since_sent);
    const std::uint64_t rate_max =
        observed >= lockout_long_grace ? stream_bytes_per_second_max : events_bytes_per_second_max;
    const auto seconds = std::chrono::floor<std::chrono::seconds>(connection.since_sent).count();
    return observed >= lockout_short_grace && connection.since_received < connection.since_sent &&
           connection.bytes_received < rate_max * static_cast<std::uint64_t>(seconds);
}

}  // namespace

bool is_long_lived(const runtime::OutgoingConnection& connection, const SweptTraffic& swept) {
    using enum service::TargetTraffic;
    if (swept.traffic == Tcp) return true;
    if (swept.traffic == Grpc) return swept.since_lockout >= lockout_short_grace;
    if (swept.is_marked && connection.has_keepalive.value_or(false)) return true;
    if (swept.is_unix) return !swept.is_marked && swept.since_lockout >= lockout_long_grace;
    if (connection.bytes_received == 0 || connection.has_unread_data) return false;
    // A TLS session ticket looks like the beginning of a response.
    const bool is_doubtful = swept.is_marked || swept.traffic == Https;
    if (swept.since_lockout < (is_doubtful ? lockout_long_grace : lockout_short_grace))
        return false;
    return is_paused_response(connection) || is_conversation(connection, swept) ||
           is_trickling_response(connection, swept.since_lockout);
}

}  // namespace scrimp::app
