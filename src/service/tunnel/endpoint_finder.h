// Finds the current address of each balancer that has a DNS name.
//
// DNS is not trusted. A name is looked up only while its balancer does not respond, and the result
// only adds candidates. They are tried in turn with the last working address and the address in the
// balancer's record. A candidate becomes the working address when WireGuard has authenticated a
// packet from it. So a wrong or missing response can delay a reconnection, but not prevent it.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/time.h"
#include "service/tunnel/helper_protocol.h"
#include "service/tunnel/peers.h"

namespace scrimp::service {

/// The address from which a balancer last responded. It is stored for the next start.
struct WorkingEndpoint {
    std::string key{};
    std::optional<Endpoint> endpoint{};
    friend bool operator==(const WorkingEndpoint&, const WorkingEndpoint&) = default;
};
void visit_fields(StructFields& json, WorkingEndpoint& working);

class EndpointFinder {
  public:
    /// How long the first address is tried. WireGuard repeats a handshake after 5 s.
    static constexpr Duration first_attempt = std::chrono::seconds{6};
    /// How long each further address is tried: two handshakes and a report of the helper.
    static constexpr Duration attempt = std::chrono::seconds{15};

    /// `network` is the tunnel's own, which never contains an endpoint.
    EndpointFinder(const Network& network, const std::vector<WorkingEndpoint>& stored);

    /// Takes all peers. Those without a DNS name are ignored.
    void set_peers(const std::vector<TunnelPeer>& peers);
    /// Takes the helper's report. Returns the names to look up; each needs a handle_lookup().
    [[nodiscard]] std::vector<std::string> handle_report(Instant now,
                                                         const std::vector<PeerReport>& reports);
    /// `addresses` is empty if the lookup has failed.
    void handle_lookup(Instant now, const std::string& hostname,
                       const std::vector<Endpoint>& addresses);

    /// Where WireGuard should send to. No value for a backend.
    [[nodiscard]] std::optional<Endpoint> endpoint_to_try(const TunnelPeer& peer) const;
    /// The last working address, or else that of the record. It is never an unconfirmed candidate.
    [[nodiscard]] std::optional<Endpoint> known_endpoint(const TunnelPeer& peer) const;
    [[nodiscard]] std::vector<WorkingEndpoint> working_endpoints() const;

  private:
    struct Balancer {
        std::string hostname{};
        Endpoint recorded{};
        std::optional<Endpoint> working{};
        std::optional<Endpoint> candidate{};
        std::vector<Endpoint> resolved{};
        std::optional<Instant> next_attempt{};  ///< No value while the balancer responds.
        bool is_looking_up = false;

        [[nodiscard]] Endpoint known() const { return working.value_or(recorded); }
        void try_next_address(Instant now);
    };

    Network network_;
    std::map<std::string, Balancer> balancers_;  ///< By key.
};

}  // namespace scrimp::service
