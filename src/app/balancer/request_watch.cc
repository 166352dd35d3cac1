#include "app/balancer/request_watch.h"

#include <algorithm>

namespace scrimp::app {
namespace {

/// Within this time, a connection has finished its handshakes and begun to send its request.
constexpr Duration handshake_time = std::chrono::seconds{3};
/// Within this time after a drain, the proxy has sent the requests that it had accepted.
constexpr Duration accepted_requests_time = std::chrono::seconds{1};
/// Data that follows a request sooner may be a TLS session ticket, and not the response.
constexpr Duration session_ticket_time = std::chrono::seconds{1};
/// Without marks, a response that pauses for this long is a stream.
constexpr Duration paused_response_time = std::chrono::seconds{5};
/// `100 Continue` is shorter, and the response that opens a WebSocket is longer.
constexpr std::uint64_t interim_response_bytes_max = 64;
/// A slow TLS handshake takes fewer turns.
constexpr int encrypted_conversation_turns = 3;
/// A faster response is a download. In bytes per second, like the next limit.
constexpr std::uint64_t download_rate_min = 10'000;
/// Without marks, a slower response is an event stream.
constexpr std::uint64_t event_rate_max = 1'000;

}  // namespace

RequestCounts RequestWatch::count(Instant now,
                                  std::span<const runtime::OutgoingConnection> connections) {
    RequestCounts counts;
    const auto before = std::exchange(followed_, {});
    for (const runtime::OutgoingConnection& each : connections) {
        if (each.has_server_closed) continue;
        const auto known = before.find(each.inode);
        Followed followed =
            known == before.end() ? Followed{now, each.bytes_received, each} : known->second;
        follow(now, followed, each);
        followed_.emplace(each.inode, followed);
        // Another site's requests keep arriving, so only those from before the drain count.
        const bool is_from_before = followed.since <= began_ + accepted_requests_time &&
                                    each.bytes_received == followed.first_bytes;
        if (!target_.is_shared || is_from_before) ++(counts.*classify(now, followed));
    }
    return counts;
}

void RequestWatch::handle_mark(std::uint32_t inode) {
    const auto found = followed_.find(inode);
    if (found != followed_.end()) found->second.is_marked = true;
}

void RequestWatch::follow(Instant now, Followed& followed,
                          const runtime::OutgoingConnection& next) const {
    const runtime::OutgoingConnection last = std::exchange(followed.last, next);
    // The mark is hidden while data is unacknowledged, so it is remembered.
    if (has_marks_ && next.has_keepalive.value_or(false)) followed.is_marked = true;
    if (now - followed.since < handshake_time) return;
    const bool has_received = next.bytes_received != last.bytes_received &&
                              next.bytes_received > interim_response_bytes_max;
    const bool has_sent = next.segments_sent != last.segments_sent;
    const bool has_replied = has_received && next.since_sent < next.since_received;
    if (has_sent && (followed.has_received || has_replied)) ++followed.turns;
    followed.has_received = has_received || (followed.has_received && !has_sent);
}

bool RequestWatch::has_server_spoken_last(const runtime::OutgoingConnection& connection) const {
    if (connection.segments_sent == 0) return true;
    if (connection.bytes_received == 0) return false;
    if (connection.since_received != connection.since_sent)
        return connection.since_received < connection.since_sent;
    // Both have sent within one tick of the kernel's clock. The order is certain for the first
    // request. A later one is acknowledged with a delay, unless its response follows at once.
    return connection.segments_sent == 1 ||
           (!has_marks_ && connection.since_acknowledged >= connection.since_sent);
}

RequestWatch::Kind RequestWatch::classify(Instant now, const Followed& followed) const {
    using enum service::TargetTraffic;
    const runtime::OutgoingConnection& connection = followed.last;
    if (target_.traffic == Grpc) return &RequestCounts::undecided;
    if (target_.address.starts_with('/'))
        return followed.is_marked ? &RequestCounts::streams : &RequestCounts::running;
    if (target_.traffic != Tcp) return classify_http(now, followed);
    const bool is_idle = !target_.passes_tls && has_server_spoken_last(connection) &&
                         connection.since_received >= stream_observation;
    return is_idle ? &RequestCounts::streams : &RequestCounts::undecided;
}

RequestWatch::Kind RequestWatch::classify_http(Instant now, const Followed& followed) const {
    const runtime::OutgoingConnection& connection = followed.last;
    const Duration observed = now - followed.since;
    const bool is_encrypted = target_.traffic == service::TargetTraffic::Https;
    // Some servers delay the headers of an event stream until its first event.
    if (followed.is_marked) {
        const bool has_begun = connection.bytes_received > 0 || observed >= stream_observation;
        return has_begun ? &RequestCounts::streams : &RequestCounts::undecided;
    }
    // The proxy sends no new requests, so only a WebSocket can take turns with the server.
    if (!target_.has_queue && followed.turns >= (is_encrypted ? encrypted_conversation_turns : 1))
        return &RequestCounts::streams;
    const bool may_be_ticket =
        is_encrypted && connection.since_sent - connection.since_received < session_ticket_time;
    if (!has_server_spoken_last(connection) || may_be_ticket || connection.has_unread_data)
        return &RequestCounts::running;
    const auto seconds = std::chrono::floor<std::chrono::seconds>(observed).count();
    const std::uint64_t rate = (connection.bytes_received - followed.first_bytes) /
                               std::max<std::uint64_t>(1, static_cast<std::uint64_t>(seconds));
    if (rate >= download_rate_min) return &RequestCounts::running;
    const bool is_stream = connection.since_received >= paused_response_time ||
                           (observed >= stream_observation && rate < event_rate_max);
    return is_stream && !has_marks_ ? &RequestCounts::streams : &RequestCounts::undecided;
}

}  // namespace scrimp::app
