#include "swim/node.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/assert.h"
#include "swim/deadlines.h"
#include "swim/gossip.h"
#include "swim/prober.h"
#include "swim/push_pull.h"
#include "swim/roster.h"

namespace scrimp::swim {
namespace {

/// An honest packet asks one question; answering hundreds would make us a cannon.
constexpr int questions_per_packet_max = 8;

}  // namespace

/// The parts of a node, and the way of each message to the one it is for.
struct Node::Impl {
    Impl(Instant start, const Config& config, const Identity& identity, wire::NonceSource nonces,
         std::uint64_t seed)
        : now(start),
          body{config, std::move(nonces), Random(seed),
               Roster(self_of(start, config, identity), config.steady_walk),
               Health(config.awareness_max)} {
        body.last_question = static_cast<std::uint32_t>(body.random.next());
    }

    Instant now;
    Context body;
    Membership membership{body};
    PacketSender sender{body};
    Gossip gossip{now, body, sender};
    IndirectPings relay{body, sender};
    UndecodableMembers unreadable{body};
    Streams streams{body, unreadable};
    Prober prober{now, body, membership, sender, streams};
    NameCheck name_check{body, streams};
    PushPull push_pull{now, body, membership, streams};
    SuspicionCheck suspicion_check{body, membership, sender, prober, push_pull};
    PauseDetector stalls;
    Instant goodbye_by = never;  ///< While leaving.
    bool finished = false;
    bool asked = false;  ///< The packet being handled holds a question.

    /// Whether there is still a node to do something.
    bool advance(Instant to) {
        SCRIMP_ASSERT(to >= now);
        if (finished) return false;
        // A deadline that had passed when it was set, like that of news after quiet, was asked for
        // at that moment.
        const Instant asked_for = std::max(now, next_deadline());
        now = to;
        if (asked_for != never) shift(stalls.handle_call(asked_for, now));
        return true;
    }

    [[nodiscard]] Instant next_deadline() const {
        return std::min({streams.next_deadline(), membership.next_deadline(), relay.next_deadline(),
                         prober.next_deadline(), suspicion_check.next_deadline(),
                         push_pull.next_deadline(), gossip.next_deadline(), goodbye_by});
    }

    void shift(Duration stall) {
        if (stall == Duration::zero()) return;
        streams.shift(stall);
        membership.shift(stall);
        relay.shift(stall);
        prober.shift(stall);
        suspicion_check.shift(stall);
        push_pull.shift(stall);
        gossip.shift(stall);
        if (goodbye_by != never) goodbye_by += stall;
    }

    [[nodiscard]] bool leaving() const { return membership.has_left(); }

    [[nodiscard]] Result<const Member*> addressee(Instant at, std::string_view name) {
        advance(at);
        if (leaving()) return fail("this node is leaving the cluster");
        if (const Member* const member = body.roster.find(name)) return member;
        return fail("no member is called '" + std::string(name) + "'");
    }

    /// At the end of each call: a goodbye may have been told.
    void finish_call() {
        if (leaving()) {
            membership.forget_suspected();
        } else {
            suspicion_check.handle_suspicions(now);
        }
        body.stats.health_score = body.health.score();
        const bool done = leaving() && (membership.goodbye_told() || now >= goodbye_by);
        if (finished || !done) return;
        finished = true;
        streams.close_all();
        body.actions.add(LeaveFinished{});
    }

    void handle_message(const Endpoint& from, wire::Message message, int& questions);
    void handle_outcome(StreamOutcome outcome);
    void serve(StreamOutcome request);
    [[nodiscard]] bool is_for_us(const std::string& name) const {
        return name.empty() || name == body.roster.self().profile->name;
    }
};

Node::Node(Instant now, Config config, Identity self, wire::NonceSource nonces, std::uint64_t seed)
    : impl_(std::make_unique<Impl>(now, config, self, std::move(nonces), seed)) {}

Node::~Node() = default;

void Node::handle_packet(Instant now, const Endpoint& from, ByteView packet) {
    if (!impl_->advance(now)) return;
    Stats& stats = impl_->body.stats;
    if (!impl_->body.admits(from)) {
        ++stats.packets_refused;
        impl_->unreadable.note_elsewhere(now, from);
        return;
    }
    ++stats.packets_received;
    stats.bytes_received += packet.size();
    wire::PacketContents contents = wire::decode_packet(packet, *impl_->body.envelope);
    for (const wire::Refusal& refusal : contents.refusals) {
        ++stats.refused[static_cast<std::size_t>(refusal.reason)];
        impl_->unreadable.note(now, from, refusal.reason);
    }
    // Questions last: the answer then carries what we have to say to the rest, above all that we
    // live, to who asks us and suspects us in one packet.
    const auto asks = [](const wire::Message& message) {
        return std::holds_alternative<wire::Ping>(message);
    };
    const auto questions_at = std::stable_partition(contents.messages.begin(),
                                                    contents.messages.end(), std::not_fn(asks));
    impl_->asked = questions_at != contents.messages.end();
    int questions = 0;
    for (wire::Message& message : contents.messages) {
        impl_->handle_message(from, std::move(message), questions);
    }
    impl_->finish_call();
}

void Node::handle_packet_refused(Instant now, const Endpoint& to) {
    if (!impl_->advance(now) || impl_->leaving()) return;
    if (!impl_->body.config.heeds_refused_packets) return;
    impl_->relay.handle_packet_refused(to);
    impl_->prober.handle_packet_refused(now, to);
    impl_->finish_call();
}

void Node::Impl::handle_message(const Endpoint& from, wire::Message message, int& questions) {
    const auto may_ask = [&] {
        if (++questions <= questions_per_packet_max) return true;
        ++body.stats.requests_refused;
        return false;
    };
    std::visit(
        Overloaded{
            [&](const wire::Ping& ping) {
                if (!is_for_us(ping.node) || !may_ask()) return;
                const Endpoint asker = answer_address(ping.source, from, body.networks());
                sender.send(asker, wire::Ack{ping.seq_no, std::nullopt});
                push_pull.handle_asked(now, asker);
            },
            [&](const wire::IndirectPing& ping) {
                if (may_ask()) relay.handle_request(now, from, ping);
            },
            [&](const wire::Ack& ack) {
                prober.handle_ack(now, from, ack.seq_no);
                relay.handle_ack(now, ack.seq_no);
            },
            [&](const wire::Nack& nack) { prober.handle_nack(now, nack.seq_no); },
            [&](const wire::Suspect& news) {
                membership.handle_suspect(now, news);
                const bool to_our_face = asked && news.node == body.roster.self().profile->name;
                if (to_our_face) membership.handle_asked_and_accused(news.incarnation);
            },
            [&](const wire::Alive& news) { membership.handle_alive(now, news); },
            [&](const wire::Dead& news) { membership.handle_dead(now, news); },
            [&](wire::User& user) { body.actions.add(UserMessage{std::move(user.payload)}); },
        },
        message);
}

StreamId Node::handle_stream_accepted(Instant now, const Endpoint& from) {
    const bool works = impl_->advance(now);
    const StreamId stream = impl_->streams.accept(now, from);
    if (!works) impl_->streams.close(stream);
    return stream;
}

void Node::handle_stream_opened(Instant now, StreamId stream) {
    if (!impl_->advance(now)) return;
    // Only push/pulls have something to say that depends on the moment.
    const std::optional<Purpose> purpose = impl_->streams.handle_opened(stream);
    if (purpose) impl_->push_pull.handle_opened(stream, *purpose);
}

void Node::handle_stream_bytes(Instant now, StreamId stream, ByteView bytes) {
    if (!impl_->advance(now)) return;
    if (auto outcome = impl_->streams.handle_bytes(now, stream, bytes)) {
        impl_->handle_outcome(std::move(*outcome));
    }
    impl_->finish_call();
}

void Node::handle_stream_closed(Instant now, StreamId stream, StreamEnd end) {
    if (!impl_->advance(now)) return;
    if (auto outcome = impl_->streams.handle_closed(stream, end)) {
        impl_->handle_outcome(std::move(*outcome));
    }
    impl_->finish_call();
}

void Node::Impl::handle_outcome(StreamOutcome outcome) {
    switch (outcome.purpose) {
        case Purpose::Serve:
            serve(std::move(outcome));
            break;
        case Purpose::Join:
        case Purpose::Call:
        case Purpose::PushPull:
        case Purpose::FollowUp:
            push_pull.handle_outcome(now, std::move(outcome));
            break;
        case Purpose::Ping:
            prober.handle_outcome(now, outcome);
            break;
        case Purpose::Name:
            name_check.handle_outcome(now, outcome);
            break;
        case Purpose::UserBytes:
            break;  // Best we can: memberlist has no answer that could be missed.
    }
}

void Node::Impl::serve(StreamOutcome request) {
    const StreamId stream = request.stream;
    auto& message = std::get<wire::StreamMessage>(request.result);
    if (auto* theirs = std::get_if<wire::PushPull>(&message)) {
        push_pull.answer(now, stream, std::move(*theirs));
    } else if (auto* user = std::get_if<wire::User>(&message)) {
        body.actions.add(UserMessage{std::move(user->payload)});
    } else if (const auto* ping = std::get_if<wire::Ping>(&message);
               ping && is_for_us(ping->node)) {
        name_check.handle_ping(ping->seq_no);
        streams.respond(stream, wire::Ack{ping->seq_no, std::nullopt});
    }
    streams.close(stream);
}

void Node::handle_deadline(Instant now) {
    if (!impl_->advance(now)) return;
    while (auto outcome = impl_->streams.take_expired(now)) {
        impl_->handle_outcome(std::move(*outcome));
    }
    impl_->membership.handle_deadline(now);
    impl_->relay.handle_deadline(now);
    impl_->suspicion_check.handle_deadline(now);
    impl_->prober.handle_deadline(now);
    impl_->push_pull.handle_deadline(now);
    impl_->gossip.handle_deadline(now);
    impl_->finish_call();
}

Instant Node::next_deadline() const {
    return impl_->finished ? never : impl_->next_deadline();
}

Result<void> Node::join(Instant now, std::span<const Endpoint> seeds) {
    impl_->advance(now);
    if (impl_->leaving()) return fail("this node is leaving the cluster");
    return impl_->push_pull.join(now, seeds);
}

void Node::adopt(Instant now, std::span<const Member> known) {
    if (!impl_->advance(now) || impl_->leaving()) return;
    Context& body = impl_->body;
    body.roster.adopt(now, known, body.config.members_max, body.random);
    impl_->push_pull.draw_next_call(now);
}

void Node::reconnect(Instant now, std::span<const Endpoint> endpoints) {
    if (impl_->advance(now) && !impl_->leaving()) impl_->push_pull.reconnect(now, endpoints);
}

Result<void> Node::push_pull_with(Instant now, const Endpoint& peer) {
    impl_->advance(now);
    return impl_->push_pull.call_on(now, peer);
}

void Node::ask_name(Instant now, const std::string& name, const Endpoint& endpoint) {
    if (!impl_->advance(now) || impl_->leaving()) return;
    impl_->name_check.ask(now, name, endpoint);
    // A packet may pass where no stream does.
    const Member* const member = impl_->body.roster.find(name);
    if (member != nullptr && member->probed == Probed::NotYet && !is_gone(member->state) &&
        member->profile->endpoint == endpoint) {
        impl_->prober.check(now, *member);
    }
}

Result<void> Node::force_leave(Instant now, std::string_view name) {
    impl_->advance(now);
    return impl_->push_pull.force_leave(now, name).map([&](const wire::Dead& goodbye) {
        impl_->gossip.say_goodbye(now, goodbye);
        impl_->finish_call();
    });
}

void Node::set_hub(const std::string& name, bool is_hub) {
    impl_->body.hubs.set(name, is_hub);
}

Result<void> Node::set_metadata(Instant now, ByteView metadata) {
    impl_->advance(now);
    if (impl_->leaving()) return fail("this node is leaving the cluster");
    if (metadata.size() > metadata_bytes_max) {
        return fail("metadata of " + std::to_string(metadata.size()) + " bytes exceeds " +
                    std::to_string(metadata_bytes_max));
    }
    impl_->membership.set_metadata(metadata);
    return {};
}

void Node::set_envelope(Instant now, wire::Envelope envelope) {
    impl_->advance(now);
    impl_->body.envelope = std::make_shared<const wire::Envelope>(std::move(envelope));
    impl_->unreadable.forget();
}

void Node::leave(Instant now) {
    if (!impl_->advance(now) || impl_->leaving()) return;
    impl_->prober.stop();
    impl_->suspicion_check.stop();
    impl_->push_pull.stop();
    const bool is_heard = alive_count() > 1;
    impl_->membership.leave(now);
    impl_->goodbye_by = now;
    if (is_heard) {
        impl_->goodbye_by += impl_->body.config.leave_timeout;
        const std::string& name = self().profile->name;
        impl_->gossip.say_goodbye(now, {self().incarnation, name, name});
    }
    impl_->finish_call();
}

Result<void> Node::broadcast(Instant now, ByteView payload) {
    impl_->advance(now);
    if (impl_->leaving()) return fail("this node is leaving the cluster");
    return impl_->gossip.broadcast(payload);
}

Result<void> Node::send_best_effort(Instant now, std::string_view name, ByteView payload) {
    const Result<const Member*> member = impl_->addressee(now, name);
    if (!member) return tl::unexpected(member.error());
    if (Result<void> fits = impl_->sender.check_user_bytes(payload); !fits) return fits;
    impl_->sender.send_to_member(**member, {wire::User{to_bytes(payload)}});
    return {};
}

Result<void> Node::introduce_to(Instant now, std::string_view name) {
    return impl_->addressee(now, name).map([this](const Member* member) {
        impl_->sender.send_to_member(*member, {alive_of(self())});
    });
}

Result<void> Node::send_reliable(Instant now, std::string_view name, ByteView payload) {
    const Result<const Member*> member = impl_->addressee(now, name);
    if (!member) return tl::unexpected(member.error());
    return impl_->streams.send(now, (*member)->profile->endpoint, payload);
}

Result<void> Node::set_user_state(ByteView state) {
    return impl_->push_pull.set_user_state(state);
}

std::optional<Action> Node::poll_action() {
    return impl_->body.actions.take();
}

std::span<const Member> Node::members() const {
    return impl_->body.roster.members();
}
std::size_t Node::alive_count() const {
    return impl_->body.roster.alive_count();
}
const Member& Node::self() const {
    return impl_->body.roster.self();
}
const wire::Envelope& Node::envelope() const {
    return *impl_->body.envelope;
}
const Stats& Node::stats() const {
    return impl_->body.stats;
}
std::vector<HeardUnreadable> Node::unreadable() const {
    return impl_->unreadable.heard();
}

}  // namespace scrimp::swim
