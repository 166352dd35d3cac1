// What the parts of one node share: plain data, no decisions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "base/endpoint.h"
#include "base/machine.h"
#include "base/random.h"
#include "base/time.h"
#include "swim/config.h"
#include "swim/gossip_queue.h"
#include "swim/hubs.h"
#include "swim/roster.h"
#include "swim/types.h"

namespace scrimp::swim {

/// Members that were lost and never said goodbye, remembered beyond their forgetting.
///
/// When a network falls apart for long, each side declares the other dead and then forgets it; with
/// nobody left to gossip to, the halves would never meet again, as memberlist's do not. So one of
/// the lost is called on now and then. Source: Serf's reconnect (serf.go), with its day of
/// patience.
class FailedMembers {
  public:
    /// `incarnation`: that it died with.
    void note(const std::string& name, const Endpoint& endpoint, std::uint32_t incarnation,
              Instant now);
    /// Where it was, if it was among them.
    std::optional<Endpoint> forget(const std::string& name);
    /// Nothing if it is not among them.
    [[nodiscard]] std::optional<std::uint32_t> incarnation_of(const std::string& name) const;
    [[nodiscard]] bool empty() const { return lost_.empty(); }
    [[nodiscard]] std::size_t size() const { return lost_.size(); }
    /// One of them by chance; those lost for more than a day are dropped first.
    [[nodiscard]] std::optional<Endpoint> pick(Instant now, Random& random);

  private:
    struct Sight {
        Endpoint endpoint;
        std::uint32_t incarnation;
        Instant at;
    };
    std::map<std::string, Sight> lost_;
};

/// Our own health as Lifeguard counts it (awareness.go): missed answers and refutations raise the
/// score, answered probes lower it, and the higher it is the longer we wait before we accuse
/// others.
class Health {
  public:
    /// The score stays below `max`, which is at least 1.
    explicit Health(int max) : max_(max) {}

    void apply(int delta) { score_ = std::clamp(score_ + delta, 0, max_ - 1); }
    [[nodiscard]] int score() const { return score_; }
    [[nodiscard]] Duration scaled(Duration timeout) const { return timeout * (score_ + 1); }

  private:
    int max_;
    int score_ = 0;
};

/// How long answers take, learnt from those that came: a mean of all members' round trips and their
/// spread, as TCP keeps them for one peer. One estimate for the whole cluster costs nothing for
/// each member, and where members are unequally far the spread grows and the patience with it.
/// Source: RFC 6298 section 2, with its gains.
class RoundTrips {
  public:
    /// An answer came after `took`. One that came through others, or after we had asked again,
    /// counts too: it may have been slower than we think, never quicker, and that is the safe side.
    void add(Duration took) {
        if (!known_) {
            known_ = true;
            mean_ = took;
            spread_ = took / 2;
            return;
        }
        spread_ += (std::max(mean_ - took, took - mean_) - spread_) / 4;
        mean_ += (took - mean_) / 8;
    }

    /// How long to wait for the next: between `least` and `most`, and `most` until something is
    /// known.
    [[nodiscard]] Duration patience(Duration least, Duration most) const {
        if (!known_ || least >= most) return most;
        return std::clamp(mean_ + 4 * spread_, least, most);
    }

  private:
    bool known_ = false;
    Duration mean_{};
    Duration spread_{};
};

struct Context {
    const Config config;  ///< But for the envelope, which changes.
    const wire::NonceSource nonces;
    Random random;
    Roster roster;
    Health health;
    /// Label, keys and compression of everything that begins now. Whatever began before keeps its
    /// own.
    std::shared_ptr<const wire::Envelope> envelope =
        std::make_shared<const wire::Envelope>(config.envelope);
    GossipQueue news{};           ///< Alive, suspect and dead, by member.
    GossipQueue user_messages{};  ///< Of the layer above; sent in the room that news leaves.
    FailedMembers lost{};
    Hubs hubs{roster};
    RoundTrips round_trips{};
    Stats stats{};
    ActionQueue<Action> actions{};

    /// Where members may live now; empty: anywhere.
    [[nodiscard]] const std::vector<Network>& networks() const {
        const bool is_open = config.allowed_networks.empty() && wire::accepts_plaintext(*envelope);
        return is_open ? config.plaintext_networks : config.allowed_networks;
    }
    /// Our own address is always one of a member: what others say of us has to reach us.
    [[nodiscard]] bool admits(const Endpoint& address) const {
        return is_allowed(address, networks()) || address.ip == roster.self().profile->endpoint.ip;
    }

    void report_doubt(std::string_view name) {
        if (!config.tells_doubts) return;
        const Member* const member = roster.find(name);
        const bool is_here = member != nullptr && !is_gone(member->state);
        if (is_here && !roster.is_self(*member)) actions.add(Doubted{*member});
    }
    /// Names a question, ours or one we relay, until its answer. Starts by chance, so that a
    /// restarted node does not take answers to its former life for its own.
    std::uint32_t last_question = 0;
};

}  // namespace scrimp::swim
