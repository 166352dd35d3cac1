// Finds peers from which nothing comes, and lines that lose large packets.
//
// A handshake is made only every two minutes, so silence is told by the bytes received. Balancers
// get a small echo request in each round. That also makes WireGuard notice a balancer that has
// restarted, and the balancer notice our new address. Once a minute a peer also gets a request of
// the full MTU, and again in each round while only the small one is answered.
//
// If a firewall blocks only the direction towards a balancer, its bytes still arrive. So a balancer
// is also silent while neither an echo reply nor a new handshake shows that our packets reach it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "service/tunnel/helper_protocol.h"

namespace scrimp::service {

class PeerWatch {
  public:
    /// An echo has this long to come back.
    static constexpr Duration round_shortest = std::chrono::seconds{3};
    /// Twice the time after which WireGuard answers any packet with a keepalive.
    static constexpr Duration silent_after = std::chrono::seconds{20};
    /// WireGuard discards a session after three minutes, so a working peer has a new one by then.
    static constexpr Duration handshake_overdue_after = std::chrono::minutes{3} + silent_after;
    static constexpr Duration large_interval = std::chrono::minutes{1};
    /// Rounds in a row. Fewer may be packet loss.
    static constexpr int large_losses_max = 3;

    struct Echo {
        std::string key;
        bool is_large = false;
        friend bool operator==(const Echo&, const Echo&) = default;
    };

    void set_peers(Instant now, const std::vector<WantedPeer>& peers);
    /// Takes the output of `wg show INTERFACE dump`. Returns the requests to send.
    [[nodiscard]] std::vector<Echo> handle_dump(Instant now, std::string_view dump);
    void handle_answer(const Echo& echo);
    [[nodiscard]] std::vector<PeerReport> report(Instant now) const;

  private:
    struct Peer {
        bool is_balancer = false;
        std::optional<Endpoint> configured{};  ///< The endpoint that was given to WireGuard.
        /// True if `configured` has changed since the last dump. The next dump then shows that
        /// endpoint, even if the new bytes came from another.
        bool is_redirected = false;
        std::optional<Endpoint> heard_from{};
        std::int64_t handshake = 0;
        std::uint64_t received = 0;  ///< Bytes.
        Instant heard_at{};          ///< Or when it was added.
        Instant large_at{};          ///< When the next large request is due.
        bool is_asked = false;       ///< A large request of this round is not answered yet.
        bool has_answered = false;   ///< The small one of this round is.
        int large_losses = 0;
        /// When the first request since the last reply or handshake was sent to this balancer.
        std::optional<Instant> unconfirmed_since{};
        bool replies_to_echoes = false;  ///< Its firewall may drop them.

        [[nodiscard]] bool is_unreached(Instant now) const;
    };

    std::map<std::string, Peer, std::less<>> peers_;
    Instant round_at_{};
};

}  // namespace scrimp::service
