#include "swim/gossip.h"

#include "swim/config.h"

namespace scrimp::swim {
namespace {

/// Type byte and checksum: memberlist adds them beyond its budget, we keep to ours.
constexpr std::size_t crc_bytes = 5;
constexpr std::size_t type_bytes = 1;

/// From this protocol version a peer understands a CRC (ProtocolVersion5 in config.go).
bool understands_crc(const Member& member) {
    return member.profile->versions[1] >= 5;
}

}  // namespace

void PacketSender::send(const Endpoint& to, const wire::Message& message) {
    std::vector<Bytes> parts{wire::encode_message(message)};
    const std::size_t taken =
        wire::compound_overhead + wire::compound_part_overhead + parts[0].size();
    const std::size_t room = wire::packet_room(*body_.envelope, body_.config.packet_bytes_max);
    if (taken < room) draw(room - taken, parts);
    post(to, parts, false);
}

void PacketSender::send_alone(const Endpoint& to, const wire::Message& message) {
    post(to, {wire::encode_message(message)}, false);
}

void PacketSender::send_to_member(const Member& member,
                                  const std::vector<wire::Message>& messages) {
    std::vector<Bytes> parts;
    for (const wire::Message& message : messages) parts.push_back(wire::encode_message(message));
    post(member.profile->endpoint, parts, understands_crc(member));
}

bool PacketSender::send_news(const Member& member) {
    std::vector<Bytes> parts;
    draw(wire::packet_room(*body_.envelope, body_.config.packet_bytes_max) -
             wire::compound_overhead - crc_bytes,
         parts);
    if (parts.empty()) return false;
    post(member.profile->endpoint, parts, understands_crc(member));
    return true;
}

Result<void> PacketSender::check_user_bytes(ByteView payload) const {
    // As though sealed: what waits to be told must still fit when keys come in the meantime.
    const std::size_t room = wire::packet_room(*body_.envelope, body_.config.packet_bytes_max) -
                             (wire::seals(*body_.envelope) ? 0 : wire::seal_overhead);
    const std::size_t most =
        room - wire::compound_overhead - wire::compound_part_overhead - crc_bytes - type_bytes;
    if (payload.size() <= most) return {};
    return fail("a message of " + std::to_string(payload.size()) +
                " bytes does not fit into one packet");
}

void PacketSender::draw(std::size_t room, std::vector<Bytes>& parts) {
    const std::size_t members = body_.roster.size();
    const int limit = retransmit_limit(retransmit_mult_among(members, body_.config), members);
    const std::size_t before = parts.size();
    body_.news.draw(room, wire::compound_parts_max_sent - parts.size(), limit, parts);
    for (std::size_t i = before; i < parts.size(); ++i) {
        room -= parts[i].size() + wire::compound_part_overhead;
    }
    body_.user_messages.draw(room, wire::compound_parts_max_sent - parts.size(), limit, parts);
}

void PacketSender::post(const Endpoint& to, const std::vector<Bytes>& parts, bool with_crc) {
    Bytes packet = wire::encode_packet(parts, *body_.envelope, with_crc, body_.nonces);
    ++body_.stats.packets_sent;
    body_.stats.bytes_sent += packet.size();
    body_.actions.add(SendPacket{to, std::move(packet)});
}

namespace {

/// Members told that one leaves, or is declared gone, without waiting for rumour: in a cluster of
/// this size everybody knows one packet later. It costs that many small packets once in a life, and
/// Go members would pass on no word about one who is dead already.
constexpr std::size_t goodbyes_max = 64;

/// Broadcasts the layer above may have waiting: memberlist's depth for user messages.
constexpr std::size_t user_messages_max = 1024;

}  // namespace

Gossip::Gossip(Instant now, Context& body, PacketSender& sender)
    : body_(body), sender_(sender), next_round_(now) {}

Instant Gossip::next_deadline() const {
    const bool quiet = body_.news.empty() && body_.user_messages.empty();
    return quiet || body_.roster.size() == 1 ? never : next_round_;
}

void Gossip::handle_deadline(Instant now) {
    if (now < next_deadline()) return;
    spread(now);
    next_round_ = now + pace();
}

Duration Gossip::pace() const {
    const std::size_t waits = body_.news.bytes() + body_.user_messages.bytes();
    const Config& config = body_.config;
    const int haste = waits > config.packet_bytes_max ? config.gossip_haste : 1;
    return config.gossip_interval / haste;
}

void Gossip::spread(Instant now) {
    const auto hears = [&](const Member& member) {
        // A dead member that is not dead learns so from what is told to it, and can refute.
        return member.state == State::Alive || member.state == State::Suspect ||
               (member.state == State::Dead &&
                now - member.changed_at <= body_.config.gossip_to_the_dead);
    };
    const auto count = static_cast<std::size_t>(body_.config.gossip_nodes);
    const Hubs& hubs = body_.hubs;
    const auto first = hubs.is_spoke() ? hubs.pick(body_.random) : std::vector<const Member*>();
    for (const Member* member : hubs.pick_after(first, count, body_.random, hears)) {
        if (!sender_.send_news(*member)) return;
    }
}

Result<void> Gossip::broadcast(ByteView payload) {
    if (Result<void> fits = sender_.check_user_bytes(payload); !fits) return fits;
    if (body_.user_messages.size() >= user_messages_max) {
        return fail("too many broadcasts are queued");
    }
    body_.user_messages.add("", wire::encode_message(wire::User{to_bytes(payload)}));
    return {};
}

void Gossip::say_goodbye(Instant now, const wire::Dead& goodbye) {
    const auto lives = [](const Member& member) {
        return member.state == State::Alive || member.state == State::Suspect;
    };
    for (const Member* member : body_.roster.pick(goodbyes_max, body_.random, lives)) {
        sender_.send_to_member(*member, {goodbye});
    }
    next_round_ = now + body_.config.gossip_interval;
    spread(now);
}

}  // namespace scrimp::swim
