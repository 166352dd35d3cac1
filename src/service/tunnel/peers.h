// The machines of a tunnel. A balancer knows all of them, and a backend knows the balancers.
//
// Lists are merged record by record. An address stays with its first key. A revoked key stays
// revoked. Of two other records of one key, the higher version wins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Revoked keys count too. Beyond it the oldest of these is forgotten.
inline constexpr std::size_t tunnel_peers_max = 1024;

struct TunnelPeer {
    std::string key{};
    std::string name{};  ///< For people only: a change of it is no new version.
    /// Only balancers have these two: their public address, and the one that they announce.
    std::optional<Endpoint> endpoint{};
    std::optional<Endpoint> gossip{};
    bool is_revoked = false;
    std::int64_t version = 0;  ///< Unix seconds, by the clock of the machine that made it.
    /// The DNS name of `endpoint`, if it has one.
    std::string hostname{};

    [[nodiscard]] bool is_balancer() const { return endpoint.has_value(); }
    friend bool operator==(const TunnelPeer&, const TunnelPeer&) = default;
};
void visit_fields(StructFields& json, TunnelPeer& peer);

class TunnelPeers {
  public:
    enum class Merged : std::uint8_t {
        Unchanged,
        Changed,
        Refused,  ///< The key is revoked, another key has its address, or the list is full.
    };

    /// `own_key` is that of this machine.
    TunnelPeers(const Network& network, std::string own_key, const std::vector<TunnelPeer>& stored);

    Merged merge(const TunnelPeer& peer);
    /// Makes this machine's record say what `own` says. Returns whether that is a change.
    bool set_own(std::int64_t unix_now, TunnelPeer own);
    /// The member that announces `gossip` has this name. Returns whether that is a change.
    bool rename(const Endpoint& gossip, const std::string& name);

    [[nodiscard]] Endpoint address_of(const TunnelPeer& peer) const;
    [[nodiscard]] const TunnelPeer& own() const { return by_address_.at(own_address_); }
    /// Those that are not revoked, without this machine.
    [[nodiscard]] std::vector<TunnelPeer> others() const;
    /// Those of others() with this name or tunnel address.
    [[nodiscard]] std::vector<TunnelPeer> find(std::string_view name_or_address) const;
    /// All records, or only those of balancers.
    [[nodiscard]] std::vector<TunnelPeer> records(bool of_backends_too = true) const;

  private:
    [[nodiscard]] bool make_room();

    Network network_;
    Endpoint own_address_;
    std::map<Endpoint, TunnelPeer> by_address_;
};

}  // namespace scrimp::service
