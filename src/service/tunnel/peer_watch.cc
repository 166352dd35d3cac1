#include "service/tunnel/peer_watch.h"

#include <array>
#include <utility>

#include "base/ascii.h"
#include "base/lines.h"

namespace scrimp::service {

bool PeerWatch::Peer::is_unreached(Instant now) const {
    const Duration limit = replies_to_echoes ? silent_after : handshake_overdue_after;
    return unconfirmed_since && now >= *unconfirmed_since + limit;
}

void PeerWatch::set_peers(Instant now, const std::vector<WantedPeer>& peers) {
    auto before = std::exchange(peers_, {});
    for (const WantedPeer& each : peers) {
        peers_.insert(before.extract(each.key));
        Peer& peer =
            peers_.try_emplace(each.key, Peer{.configured = each.endpoint, .heard_at = now})
                .first->second;
        peer.is_balancer = each.endpoint.has_value();
        if (std::exchange(peer.configured, each.endpoint) == each.endpoint) continue;
        peer.is_redirected = true;
        peer.heard_from.reset();
    }
}

std::vector<PeerWatch::Echo> PeerWatch::handle_dump(Instant now, std::string_view dump) {
    while (!dump.empty()) {
        // Key, preshared key, endpoint, allowed addresses, handshake, bytes received.
        std::array<std::string_view, 6> words;
        std::string_view line = take_line(dump);
        for (std::string_view& word : words) word = take_until(line, '\t');
        const auto found = peers_.find(words[0]);
        if (found == peers_.end()) continue;
        Peer& peer = found->second;
        const auto handshake = ascii::parse_integer<std::int64_t>(words[4]).value_or(0);
        if (std::exchange(peer.handshake, handshake) != handshake) {
            // Both directions work, so the missing replies may be due to a new firewall rule.
            if (peer.is_unreached(now)) peer.replies_to_echoes = false;
            peer.unconfirmed_since.reset();
        }
        const auto received = ascii::parse_integer<std::uint64_t>(words[5]).value_or(0);
        const bool is_redirected = std::exchange(peer.is_redirected, false);
        if (std::exchange(peer.received, received) == received) continue;
        peer.heard_at = now;
        const Result<Endpoint> source = parse_endpoint(words[2]);
        if (source && !is_redirected) peer.heard_from = *source;
    }
    std::vector<Echo> echoes;
    if (now < round_at_) return echoes;
    round_at_ = now + round_shortest;
    for (auto& [key, peer] : peers_) {
        if (peer.is_asked && peer.has_answered) ++peer.large_losses;
        // Its firewall drops all echoes, or it is gone.
        if (peer.is_asked && !peer.has_answered) peer.large_at = now + silent_after;
        peer.has_answered = false;
        peer.is_asked =
            peer.handshake != 0 && now >= peer.large_at && now < peer.heard_at + silent_after;
        if (peer.is_asked || peer.is_balancer) echoes.push_back({key, false});
        if (peer.is_asked) echoes.push_back({key, true});
        if (peer.is_balancer && !peer.unconfirmed_since) peer.unconfirmed_since = now;
    }
    return echoes;
}

void PeerWatch::handle_answer(const Echo& echo) {
    const auto found = peers_.find(echo.key);
    if (found == peers_.end()) return;
    Peer& peer = found->second;
    peer.has_answered = true;
    peer.replies_to_echoes = true;
    peer.unconfirmed_since.reset();
    if (!echo.is_large) return;
    peer.is_asked = false;
    peer.large_losses = 0;
    peer.large_at = round_at_ + large_interval;
}

std::vector<PeerReport> PeerWatch::report(Instant now) const {
    std::vector<PeerReport> reports;
    for (const auto& [key, peer] : peers_) {
        const bool is_silent = now >= peer.heard_at + silent_after || peer.is_unreached(now);
        reports.push_back({key, peer.handshake, is_silent,
                           !is_silent && peer.large_losses >= large_losses_max, peer.heard_from});
    }
    return reports;
}

}  // namespace scrimp::service
