// The address at which other members reach this node: found before the node joins the cluster, and
// watched afterwards.
//
// Sources, in this order: `advertise-address`; `bind-address` if it is one address; the resolver;
// an interface. Until one of them gives an address, the node is in no cluster and retries, at once
// when this machine gets an address.
//
// A change of address means leaving the cluster and joining again, which takes a backend out of
// rotation for a moment. So there must be a reason:
//
//   configured address ─► never changes
//   resolver ───────────► a second answer, a few seconds later, confirms the first
//   interface ──────────► this machine has lost the address, or the route to the members through
//                         which the node has joined starts at another one
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/cluster/log_text.h"
#include "app/config/config.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "problems/problem.h"
#include "providers/providers.h"
#include "runtime/host/directory_watch.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

// Chooses the address at which other members reach this machine, from its interfaces and routes.
//
// A machine with several networks has several addresses, and only the route to another member tells
// which one the others can reach. Before a member is known, the choice is a guess:
//
//   interfaces of real networks, and of the default route ─► bridges and tunnels
//   in each of the two: private IPv4 ─► other IPv4 ─► IPv6
//
// Loopback, temporary and deprecated addresses never count.

/// What the kernel tells. A test tells something else.
struct Networks {
    std::function<Result<std::vector<providers::InterfaceAddress>>()> addresses;
    /// The address from which packets go there, with port 0; nullopt: there is no route.
    std::function<std::optional<Endpoint>(const Endpoint& there)> source_to;
};
[[nodiscard]] Networks networks_of_this_machine(boost::asio::io_context& loop);

struct InterfaceChoice {
    Endpoint address;    ///< Port 0.
    std::string origin;  ///< "interface eth1", for the log.
    /// Addresses in other networks that the others may be in: "eth1 10.0.0.5". Empty: there is no
    /// doubt.
    std::vector<std::string> rivals{};
    /// On a bridge or a tunnel, as containers and VPNs have them, and not of the default route.
    bool is_aside = false;
};

/// Without knowledge of other members. Fails if there is no address; a retry makes sense, since a
/// network may come up long after the machine.
[[nodiscard]] Result<InterfaceChoice> guess_address(const Networks& networks);

/// The address towards `peers`, which are members or seeds: `own` if it is the right one for any of
/// them, else that for the first one with a route. Nullopt if they tell nothing, for example
/// because they are on this machine.
[[nodiscard]] std::optional<InterfaceChoice> address_towards(const Networks& networks,
                                                             std::span<const Endpoint> peers,
                                                             const Endpoint& own);

/// Whether this machine still has the address, and may announce it.
[[nodiscard]] bool has_address(const Networks& networks, const Endpoint& address);

/// An address that this node can announce.
struct OwnAddress {
    Endpoint endpoint{};
    std::string origin{};  ///< The source of the address, for the log.
    /// An address of this machine, where its own health checks look. It differs from `endpoint`
    /// behind a translation of addresses, which mostly does not lead back.
    Endpoint local{};
};

/// `advertise-address`, else `bind-address` if it is one address, else nullopt. `port` is the port
/// of the gossip socket.
[[nodiscard]] std::optional<OwnAddress> stated_address(const Config& config, std::uint16_t port);

struct AddressCheckTimes {
    /// Between attempts to find a first address, while an interface or a metadata service comes up.
    Duration retry = std::chrono::seconds{2};
    /// Between a different answer and the request that confirms it; longer than a short fault.
    Duration confirm = std::chrono::seconds{5};
    /// Between requests on a node that does not publish. Each publication makes a request too.
    Duration watch = std::chrono::seconds{60};
    /// After a change of an interface's address: a renewed lease may take it away for a moment.
    Duration settle = std::chrono::seconds{1};
    /// How long a node in several networks waits for a member that shows which is the right one.
    Duration doubt = std::chrono::seconds{15};
};

class AdvertisedAddress {
  public:
    /// Opens the resolver, if one is configured. The error names the key.
    [[nodiscard]] static Result<std::unique_ptr<AdvertisedAddress>> open(
        boost::asio::io_context& loop, const Config& config);

    /// `source`: the resolver, or null. `config` must outlive this object.
    AdvertisedAddress(boost::asio::io_context& loop, const Config& config,
                      std::unique_ptr<providers::AddressSource> source, AddressCheckTimes times,
                      Networks networks);

    /// Searches until an address is known and passes it to `told`, at once or later on the loop.
    /// Then watches it: each further call of `told` is a change, perhaps of `local` alone. `port`
    /// is the port of the gossip socket.
    void find(std::uint16_t port, std::function<void(const OwnAddress&)> told);
    /// Passes the address to publish as a seed to `done`. Asks the resolver, if there is one, and
    /// treats the answer like any other. If that fails, `done` gets the last known address.
    void look_up(std::function<void(const Endpoint&)> done);
    /// The node has joined through one of `peers`, the likeliest first.
    void handle_peers(std::vector<Endpoint> peers);
    /// This machine's addresses or routes have changed.
    void handle_networks_changed();
    /// Returns a problem while the address is a guess among several networks.
    [[nodiscard]] const Problem& problem() const { return problem_; }
    /// No callback is called any more.
    void stop();

  private:
    [[nodiscard]] bool resolver_decides() const;
    [[nodiscard]] bool interfaces_decide() const;
    void handle_timer();
    void try_to_find();
    void check_interfaces();
    void review();
    void adopt_choice(const InterfaceChoice& choice);
    [[nodiscard]] Endpoint local_address_of(const Endpoint& announced) const;
    void adopt(OwnAddress own);
    void ask();
    void handle_answer(const Result<Endpoint>& answer);
    [[nodiscard]] bool is_news(Instant now, const Endpoint& answer);

    const Config& config_;
    AddressCheckTimes times_;
    runtime::DeadlineTimer timer_;  ///< For the next request.
    FailureLog failures_;           ///< For the resolver or the interface search.
    Networks networks_;
    runtime::AddressWatch changes_;
    std::vector<Endpoint> peers_;  ///< Show which network the others are in.
    bool peers_are_new_ = false;
    bool is_settling_ = false;         ///< A change of the networks is about to be checked.
    std::vector<std::string> rivals_;  ///< Addresses that a guess has passed over.
    Instant doubt_at_ = never;
    Problem problem_;
    std::function<void(const OwnAddress&)> told_;
    /// Waiting for the current request.
    std::vector<std::function<void(const Endpoint&)>> waiting_;
    std::optional<OwnAddress> own_;
    std::optional<Endpoint> answer_;     ///< The last answer of the resolver.
    std::optional<Endpoint> candidate_;  ///< A different answer, not confirmed yet.
    Instant candidate_since_{};
    std::uint16_t port_ = 0;
    bool asking_ = false;
    bool stopped_ = false;
    /// Destroyed first, which cancels a pending request while the other members still exist.
    std::unique_ptr<providers::AddressSource> source_;
};

}  // namespace scrimp::app
