#include "wire/packet.h"

#include <zlib.h>

#include "base/assert.h"
#include "wire/compression.h"

namespace scrimp::wire {
namespace {

/// Messages of a compound that are made room for: as many announcements as one packet holds.
constexpr std::size_t usual_parts = 8;

class Flattener final : public PacketVisitor {
  public:
    void enter(Layer layer) override {
        if (std::holds_alternative<CompoundLayer>(layer)) contents_.messages.reserve(usual_parts);
    }
    void message(Message message) override { contents_.messages.push_back(std::move(message)); }
    void refuse(Refusal refusal, ByteView) override {
        contents_.refusals.push_back(std::move(refusal));
    }
    [[nodiscard]] PacketContents take() { return std::move(contents_); }

  private:
    PacketContents contents_;
};

constexpr std::size_t header_size = 2;
constexpr std::size_t label_bytes_max = 255;

/// Honest packets hold one compression around one compound; Go takes any depth.
constexpr int compressions_max = 2;
constexpr int compounds_max = 2;
/// Messages and refusals of one packet: two full compounds of 255. Nested compounds could name
/// 65,025 parts in one datagram.
constexpr int parts_max = 2 * 255;

constexpr std::size_t crc_header_size = 1 + 4;

class Walk {
  public:
    Walk(const Envelope& envelope, PacketVisitor& visitor)
        : envelope_(envelope), visitor_(visitor) {}

    void run(ByteView packet) {
        const auto header = read_label(packet);
        if (!header) return refuse(packet, header.error());
        if (auto ours = check_label(header->label, envelope_.label); !ours)
            return refuse(packet, ours.error());
        const ByteView rest = packet.subspan(header->size);
        if (header->size == 0) return unseal(rest);
        visitor_.enter(LabelLayer{std::string(header->label)});
        unseal(rest);
        visitor_.leave();
    }

  private:
    void refuse(ByteView bytes, Refusal refusal) {
        ++parts_;
        visitor_.refuse(std::move(refusal), bytes);
    }
    void refuse(ByteView bytes, Reason reason, std::string detail) {
        refuse(bytes, {reason, std::move(detail)});
    }

    void unseal(ByteView bytes) {
        if (bytes.empty()) return refuse(bytes, Reason::Empty, "nothing there");
        unopened_ = bytes;
        if (envelope_.keys.empty()) return check_crc(bytes);
        const auto opened = envelope_.keys.open_sealed(bytes, view_of(envelope_.label));
        if (opened) {
            visitor_.enter(SealLayer{opened->sealing});
            check_crc(opened->plain);
            return visitor_.leave();
        }
        if (!envelope_.verify_incoming) return check_crc(bytes);
        // What starts like a seal may be a question in plain.
        if (!may_be_sealed(bytes) || is_question(bytes))
            return refuse(bytes, Reason::NotEncrypted,
                          "an unencrypted packet where encryption is required");
        refuse(bytes, Reason::Undecryptable, "encrypt: " + opened.error().message);
    }

    /// A sealed packet starts with its version. 0 and 1 are also the types of a ping and of an
    /// indirect ping.
    static bool may_be_sealed(ByteView bytes) {
        return bytes.size() >= seal_overhead && std::to_integer<unsigned>(bytes[0]) <= 1;
    }

    /// Whether it reads as a question to somebody. To nobody one foreign seal in 256 does, where
    /// the nonce begins like an empty map.
    static bool is_question(ByteView bytes) {
        const auto message = decode_message(bytes);
        if (!message) return false;
        const auto* ping = std::get_if<Ping>(&*message);
        const auto* indirect = std::get_if<IndirectPing>(&*message);
        return (ping != nullptr && !ping->node.empty()) ||
               (indirect != nullptr && !indirect->node.empty());
    }

    void check_crc(ByteView bytes) {
        if (bytes.empty()) return refuse(bytes, Reason::Empty, "encrypt: nothing inside");
        if (static_cast<MessageType>(bytes[0]) != MessageType::HasCrc) return open(bytes, 0, 0);
        if (bytes.size() < crc_header_size)
            return refuse(bytes, Reason::Truncated, "hasCrc: the checksum is cut off");
        const ByteView rest = bytes.subspan(crc_header_size);
        if (rest.empty()) return refuse(bytes, Reason::Empty, "hasCrc: a checksum over nothing");
        if (read_u32be(bytes, 1) != crc32(rest))
            return refuse(bytes, Reason::BadCrc, "hasCrc: the checksum does not match");
        visitor_.enter(CrcLayer{});
        open(rest, 0, 0);
        visitor_.leave();
    }

    void open(ByteView bytes, int compressions, int compounds) {
        if (parts_ > parts_max) return;
        if (bytes.empty()) return refuse(bytes, Reason::Empty, "compound: a part of no bytes");
        switch (static_cast<MessageType>(bytes[0])) {
            case MessageType::Compress:
                return inflate(bytes, compressions + 1, compounds);
            case MessageType::Compound:
                return split(bytes, compressions, compounds + 1);
            default:
                return decode(bytes);
        }
    }

    void inflate(ByteView message, int compressions, int compounds) {
        if (compressions > compressions_max)
            return refuse(message, Reason::TooDeep, "compress: nested too deep");
        const auto inflated = decompress(message.subspan(1), inflated_bytes_left_);
        if (!inflated) {
            // What failed may have cost the whole allowance; nothing else gets one.
            inflated_bytes_left_ = 0;
            return refuse(message, inflated.error());
        }
        inflated_bytes_left_ -= inflated->size();
        visitor_.enter(CompressionLayer{});
        open(*inflated, compressions, compounds);
        visitor_.leave();
    }

    /// count (u8), count times a length (u16), then the parts.
    void split(ByteView message, int compressions, int compounds) {
        if (compounds > compounds_max)
            return refuse(message, Reason::TooDeep, "compound: nested too deep");
        const ByteView body = message.subspan(1);
        if (body.empty())
            return refuse(message, Reason::Truncated, "compound: the count is cut off");
        const auto count = std::to_integer<std::size_t>(body[0]);
        const ByteView lengths = body.subspan(1);
        if (lengths.size() < 2 * count)
            return refuse(message, Reason::Truncated, "compound: the lengths are cut off");
        ByteView rest = lengths.subspan(2 * count);
        visitor_.enter(CompoundLayer{});
        for (std::size_t i = 0; i < count && parts_ <= parts_max; ++i) {
            const std::size_t length = read_u16be(lengths, 2 * i);
            if (length > rest.size()) {
                refuse(rest, Reason::Truncated,
                       "compound: " + std::to_string(count - i) + " parts are cut off");
                break;
            }
            open(rest.first(length), compressions, compounds);
            rest = rest.subspan(length);
        }
        visitor_.leave();
    }

    void decode(ByteView bytes) {
        const auto type = static_cast<MessageType>(bytes[0]);
        if (!travels_in_packets(type))
            return refuse(bytes, Reason::UnknownType,
                          "type " + std::to_string(static_cast<unsigned>(type)) + " (" +
                              std::string(name_of(type)) + ") does not belong in a packet here");
        if (parts_ == parts_max)
            return refuse(bytes, Reason::TooLarge, "more messages than a packet may hold");
        auto message = decode_message(bytes);
        if (!message && bytes.data() == unopened_.data() && may_be_sealed(bytes))
            return refuse(bytes, Reason::Undecryptable,
                          envelope_.keys.empty()
                              ? "encrypt: no message; it seems to be encrypted, and there is no key"
                              : "encrypt: no message, and no key decrypts it");
        if (!message) return refuse(bytes, Reason::BadBody, std::move(message.error().message));
        ++parts_;
        visitor_.message(*std::move(message));
    }

    const Envelope& envelope_;
    PacketVisitor& visitor_;
    ByteView unopened_;  ///< As it came, but for the label.
    std::size_t inflated_bytes_left_ = packet_inflated_bytes_max;
    int parts_ = 0;
};

}  // namespace

bool seals(const Envelope& envelope) {
    return !envelope.keys.empty() && envelope.verify_outgoing;
}

bool accepts_plaintext(const Envelope& envelope) {
    return envelope.keys.empty() || !envelope.verify_incoming;
}

std::string_view name_of(Reason reason) {
    switch (reason) {
        case Reason::Empty:
            return "empty";
        case Reason::LabelMismatch:
            return "label-mismatch";
        case Reason::NotEncrypted:
            return "not-encrypted";
        case Reason::Undecryptable:
            return "undecryptable";
        case Reason::BadCrc:
            return "bad-crc";
        case Reason::BadCompression:
            return "bad-compression";
        case Reason::TooDeep:
            return "too-deep";
        case Reason::TooLarge:
            return "too-large";
        case Reason::Truncated:
            return "truncated";
        case Reason::UnknownType:
            return "unknown-type";
        case Reason::BadBody:
            return "bad-body";
        case Reason::Elsewhere:
            return "elsewhere";
    }
    return "unknown";
}

PacketContents decode_packet(ByteView packet, const Envelope& envelope) {
    Flattener flattener;
    walk_packet(packet, envelope, flattener);
    return flattener.take();
}

std::size_t packet_room(const Envelope& envelope, std::size_t packet_bytes_max) {
    const std::size_t label = envelope.label.empty() ? 0 : 2 + envelope.label.size();
    const std::size_t taken = label + (seals(envelope) ? seal_overhead : 0);
    return packet_bytes_max > taken ? packet_bytes_max - taken : 0;
}

void append_compound(Bytes& out, std::span<const Bytes> parts) {
    SCRIMP_ASSERT(parts.size() <= 255);
    append_u8(out, static_cast<std::uint8_t>(MessageType::Compound));
    append_u8(out, static_cast<std::uint8_t>(parts.size()));
    for (const Bytes& part : parts) {
        SCRIMP_ASSERT(part.size() <= compound_part_bytes_max);
        append_u16be(out, static_cast<std::uint16_t>(part.size()));
    }
    for (const Bytes& part : parts) append(out, part);
}

Bytes encode_packet(std::span<const Bytes> messages, const Envelope& envelope, bool with_crc,
                    const NonceSource& nonces) {
    SCRIMP_ASSERT(!messages.empty() && messages.size() <= compound_parts_max_sent);
    Bytes compound;
    if (messages.size() > 1) append_compound(compound, messages);
    ByteView content = messages.size() > 1 ? compound : messages.front();

    std::optional<Bytes> compressed;
    if (envelope.compress) compressed = compress_if_smaller(content);
    if (compressed) content = *compressed;

    Bytes plain;
    plain.reserve(content.size() + packet_envelope_overhead_max);
    if (!seals(envelope)) append_label(plain, envelope.label);
    if (with_crc) {
        append_u8(plain, static_cast<std::uint8_t>(MessageType::HasCrc));
        append_u32be(plain, crc32(content));
    }
    append(plain, content);
    if (!seals(envelope)) return plain;

    Bytes packet;
    packet.reserve(plain.size() + packet_envelope_overhead_max);
    append_label(packet, envelope.label);
    envelope.keys.seal_to(packet, plain, view_of(envelope.label), nonces);
    return packet;
}

Result<LabelHeader, Refusal> read_label(ByteView bytes) {
    if (bytes.empty() || static_cast<MessageType>(bytes[0]) != MessageType::HasLabel)
        return LabelHeader{};
    const auto cut_off = Refusal{Reason::Truncated, "label: the header is cut off"};
    if (bytes.size() < header_size) return tl::unexpected(cut_off);
    const auto length = std::to_integer<std::size_t>(bytes[1]);
    if (length == 0)
        return tl::unexpected(Refusal{Reason::LabelMismatch, "label: a header without a label"});
    if (bytes.size() - header_size < length) return tl::unexpected(cut_off);
    return LabelHeader{text_of(bytes.subspan(header_size, length)), header_size + length};
}

Result<void, Refusal> check_label(std::string_view theirs, std::string_view ours) {
    if (theirs == ours) return {};
    if (theirs.empty())
        return tl::unexpected(Refusal{Reason::LabelMismatch, "label: none where one is wanted"});
    return tl::unexpected(Refusal{Reason::LabelMismatch, ours.empty()
                                                             ? "label: one where none is wanted"
                                                             : "label: of another cluster"});
}

void append_label(Bytes& out, std::string_view label) {
    if (label.empty()) return;
    SCRIMP_ASSERT(label.size() <= label_bytes_max);
    append_u8(out, static_cast<std::uint8_t>(MessageType::HasLabel));
    append_u8(out, static_cast<std::uint8_t>(label.size()));
    append(out, view_of(label));
}

void walk_packet(ByteView packet, const Envelope& envelope, PacketVisitor& visitor) {
    Walk(envelope, visitor).run(packet);
}

std::uint32_t crc32(ByteView bytes) {
    return static_cast<std::uint32_t>(::crc32_z(
        ::crc32_z(0, nullptr, 0), reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

}  // namespace scrimp::wire
