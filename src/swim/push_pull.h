// Whole states over streams: to join, now and then to mend what gossip missed, and to find again
// who was lost.
//
// When the answer makes us refute (we restarted, or a healed network brings us our own death), the
// same peer is called once more: the first exchange told us, the second tells them. So a restarted
// node is a member again after two round trips instead of when gossip gets round.
// Source: memberlist state.go (pushPull, pushPullNode), memberlist.go (Join); the second call and
// those to the lost (see swim/context.h) and to strangers are ours.
#pragma once

#include <set>
#include <span>

#include "swim/membership.h"
#include "swim/streams.h"

namespace scrimp::swim {

/// Each push/pull carries it, in a large cluster every few seconds somewhere.
inline constexpr std::size_t user_state_bytes_max = std::size_t{1} << 20;

class PushPull {
  public:
    PushPull(Instant now, Context& body, Membership& membership, Streams& streams);

    /// See Node::join.
    [[nodiscard]] Result<void> join(Instant now, std::span<const Endpoint> seeds);
    /// See Node::reconnect.
    void reconnect(Instant now, std::span<const Endpoint> endpoints);
    /// See Node::call.
    [[nodiscard]] Result<void> call_on(Instant now, const Endpoint& peer);
    /// See Node::force_leave. Gossip is not told to those who left, so we call on one that may live
    /// after all: it hears of it, and refutes.
    [[nodiscard]] Result<wire::Dead> force_leave(Instant now, std::string_view name);
    /// Somebody at `from` asks whether we live. A stranger is called on once in a stranger_interval
    /// at most. O(n), in a large cluster only now and then.
    void handle_asked(Instant now, const Endpoint& from);
    /// Exchanges states with a hub, unless that was done just before. Spokes do not pass news on to
    /// each other, so a hub's gossip misses some of them. Returns false if no hub is reachable.
    bool sync_with_hub(Instant now);
    /// A peer sent us its state: ours goes back, theirs is merged.
    void answer(Instant now, StreamId stream, wire::PushPull theirs);
    /// For the purposes Join, Call, PushPull and FollowUp: our state, as it is now.
    void handle_opened(StreamId stream, Purpose purpose);
    /// For the same purposes.
    void handle_outcome(Instant now, StreamOutcome outcome);
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    /// See Node::set_user_state.
    [[nodiscard]] Result<void> set_user_state(ByteView state);
    /// We stood still for `stall`.
    void shift(Duration stall);
    /// The next call of our own comes at any time within an interval as long as this cluster's.
    void draw_next_call(Instant now);
    /// No more exchanges of our own; a join under way ends as not reached.
    void stop();

  private:
    struct Joining {
        int attempted = 0;
        int reached = 0;
        int answered = 0;
        std::string last_error{};
    };

    [[nodiscard]] wire::PushPull own_state(bool join) const;
    [[nodiscard]] Result<void> merge(Instant now, wire::PushPull theirs, bool join);
    void push_pull_with(Instant now, const Endpoint& peer, Purpose purpose);
    [[nodiscard]] Result<void> take(Instant now, StreamOutcome outcome);
    void count_joined(const Result<void>& outcome);
    void call_someone(Instant now);
    void call_someone_lost(Instant now);

    Context& body_;
    Membership& membership_;
    Streams& streams_;
    std::optional<Joining> joining_;
    std::set<StreamId> listening_;  ///< Joins that bring nothing: see Config::hears_first.
    Bytes user_state_;
    Instant next_call_;
    Instant next_reconnect_;
    Instant next_stranger_{};  ///< Before that nobody is looked at.
    Instant next_hub_sync_{};
};

}  // namespace scrimp::swim
