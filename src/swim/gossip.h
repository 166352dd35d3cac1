// Sends packets: gossip by itself, and gossip added to pings and their answers.
//
// Every interval a few random members, living or lately dead, get a packet of what waits. A tick
// that would have nothing to say does not happen, and the first news after such quiet goes at once:
// later news of the same burst then share packets at the pace of the interval. While more waits
// than a packet holds, rounds follow faster.
// Source: memberlist state.go (gossip); the early start and the haste are ours.
#pragma once

#include "swim/context.h"

namespace scrimp::swim {

// Everything a node says by packet: one answer or question with news on its back, or news alone.
//
// Source: memberlist net.go (sendMsg, rawSendMsgPacket), state.go (gossip).

class PacketSender {
  public:
    explicit PacketSender(Context& body) : body_(body) {}

    /// Sends `message`, and in the room it leaves news that wait.
    void send(const Endpoint& to, const wire::Message& message);
    /// Sends `message` to somebody who may be dead: news told to him would count as told.
    void send_alone(const Endpoint& to, const wire::Message& message);
    /// Sends just these, as one packet, with a CRC if the member understands it.
    void send_to_member(const Member& member, const std::vector<wire::Message>& messages);
    /// Sends what news wait to a member; false if there were none.
    bool send_news(const Member& member);

    /// Fails for a user message that does not fit into a packet of its own.
    [[nodiscard]] Result<void> check_user_bytes(ByteView payload) const;

  private:
    void draw(std::size_t room, std::vector<Bytes>& parts);
    void post(const Endpoint& to, const std::vector<Bytes>& parts, bool with_crc);

    Context& body_;
};

class Gossip {
  public:
    Gossip(Instant now, Context& body, PacketSender& sender);

    void handle_deadline(Instant now);
    /// `never` while nothing waits, or nobody is there to hear it.
    [[nodiscard]] Instant next_deadline() const;
    /// We stood still for `stall`.
    void shift(Duration stall) { next_round_ += stall; }
    /// See Node::broadcast.
    [[nodiscard]] Result<void> broadcast(ByteView payload);
    /// Our goodbye, or that of one who cannot say it, to as many as can be told directly, and the
    /// first round of its gossip.
    void say_goodbye(Instant now, const wire::Dead& goodbye);

  private:
    void spread(Instant now);
    /// Until the next round, as things stand.
    [[nodiscard]] Duration pace() const;

    Context& body_;
    PacketSender& sender_;
    Instant next_round_;
};

}  // namespace scrimp::swim
