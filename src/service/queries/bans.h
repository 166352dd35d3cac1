// The addresses that `scrimplb ban` keeps out of every site.
//
// Balancers exchange these records, and the one with the higher version wins. A lifted or expired
// ban stays as a record for a month, so that a balancer which was offline cannot bring it back.
//
// Cost: O(log n) for a change, and O(changes) for a peer that has fetched before.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// A proxy needs about 0.5 kB for each banned IPv4 address, and 3 kB for each IPv6 address.
inline constexpr std::size_t bans_max = 20'000;
inline constexpr std::size_t ban_records_max = 2 * bans_max;
/// So many networks fit into one HTTP request, which is applied completely or not at all.
inline constexpr std::size_t bans_per_command_max = 1000;
inline constexpr Duration ban_duration_max = std::chrono::days{3650};

struct Ban {
    Network network{};
    bool is_lifted = false;
    std::int64_t expires = 0;  ///< In Unix seconds. Zero means never.
    std::int64_t version = 0;  ///< The time of the command, in Unix milliseconds.

    [[nodiscard]] bool applies(std::int64_t now) const {
        return !is_lifted && (expires == 0 || now < expires);
    }
    friend bool operator==(const Ban&, const Ban&) = default;
};
void visit_fields(StructFields& json, Ban& ban);

/// What a balancer stores, and what it sends to a peer.
struct BanRecords {
    std::int64_t run = 0;  ///< A random number for each start, after which revisions begin again.
    std::int64_t revision = 0;
    std::vector<Ban> bans{};
};
void visit_fields(StructFields& json, BanRecords& records);

/// The arguments of `ban` or `unban`.
struct BanRequest {
    std::vector<std::string> networks{};
    bool lifts = false;
    std::int64_t seconds = 0;  ///< Zero means until `unban`.
    /// The time of the command in Unix milliseconds, which becomes the version on all balancers.
    std::int64_t at = 0;
};
void visit_fields(StructFields& json, BanRequest& request);

/// A balancer's response to a BanRequest.
struct BanResponse {
    bool is_stored = false;  ///< The balancer has accepted the change, so the others must get it.
    bool is_done = false;    ///< The change is in effect, or only waits for its reload.
    std::string detail{};    ///< A sentence for the user.
};
void visit_fields(StructFields& json, BanResponse& response);

/// A network that no ban may overlap.
struct ProtectedNetwork {
    Network network;
    std::string role;  ///< For example "a trusted proxy".
};

/// Returns the networks that the proxy must reject. They omit the addresses that have become
/// protected since a ban, or that only this balancer protects. The rest of that ban still applies.
[[nodiscard]] std::vector<Network> banned_networks(
    std::span<const Ban> in_force, std::span<const ProtectedNetwork> protected_networks);
/// Returns the single addresses among the networks, whose bans need no reload.
[[nodiscard]] std::vector<Endpoint> single_addresses(std::span<const Network> banned);

/// Says where the bans of single addresses are known to apply without a reload.
struct BanCoverage {
    bool by_files = false;     ///< At the HTTP sites.
    bool by_firewall = false;  ///< At the TCP and UDP sites.
};

/// The bans that must be part of the proxy's configuration.
struct TableBans {
    std::vector<Network> usual{};
    std::vector<Network> with_streams{};  ///< For a table with TCP or UDP sites.
};
[[nodiscard]] TableBans table_bans(std::span<const Network> banned, BanCoverage coverage);

/// Returns a table of the bans for people.
[[nodiscard]] std::string bans_text(std::span<const Ban> bans);

/// All times are Unix seconds.
class BanList {
  public:
    /// Applies the whole request, or nothing if it fails. Returns a sentence for the user. Lifting
    /// a network also lifts the bans within it. A new ban never shortens an earlier one.
    [[nodiscard]] Result<std::string> change(std::int64_t now, const BanRequest& request,
                                             std::span<const ProtectedNetwork> protected_networks);
    /// Takes stored records, or those of a peer.
    void merge(std::int64_t now, std::span<const Ban> bans);

    /// Returns a number that grows with each change.
    [[nodiscard]] std::uint64_t revision() const { return revision_; }
    [[nodiscard]] std::vector<Ban> changed_after(std::uint64_t revision) const;
    /// Returns the bans that apply, sorted by network.
    [[nodiscard]] std::vector<Ban> in_force(std::int64_t now) const;

  private:
    struct Entry {
        Ban ban;
        std::uint64_t revision;
    };

    [[nodiscard]] std::vector<Network> bans_within(std::int64_t now,
                                                   std::span<const Network> networks) const;
    [[nodiscard]] Result<void> check_lifted(std::int64_t now,
                                            std::span<const Network> networks) const;
    [[nodiscard]] Result<void> check_room(std::int64_t now,
                                          std::span<const Network> networks) const;
    [[nodiscard]] bool is_banned(std::int64_t now, const Network& network) const;
    void store(const Ban& ban);
    void prune(std::int64_t now);

    std::map<Network, Entry> entries_;
    std::map<std::uint64_t, Network> by_revision_;
    std::uint64_t revision_ = 0;
    std::int64_t pruned_at_ = 0;
};

/// Spaces the reloads that bans cause. The first few changes are applied at once. The pause then
/// doubles up to a minute, and starts again after a quiet time.
class BanPace {
  public:
    [[nodiscard]] Instant next_allowed() const { return next_allowed_; }
    void handle_applied(Instant now);

  private:
    Instant next_allowed_{};
    int recent_ = 0;
};

/// Decides when a balancer stores its bans, and when it reviews which of them apply. Each
/// `revision` is the current BanList::revision().
class BanSchedule {
  public:
    explicit BanSchedule(std::uint64_t stored_revision = 0) : saved_revision_(stored_revision) {}

    /// Returns `never` if all changes are stored.
    [[nodiscard]] Instant save_at(std::uint64_t revision) const;
    [[nodiscard]] Instant review_at(std::uint64_t revision) const;

    void handle_saved(Instant now, std::uint64_t revision);
    void handle_reviewed(Instant now, std::int64_t unix_now, std::uint64_t revision,
                         std::span<const Ban> in_force);

  private:
    std::uint64_t saved_revision_;
    std::uint64_t reviewed_revision_ = 0;
    Instant next_save_{};
    Instant next_review_ = never;
};

}  // namespace scrimp::service
