#include "helpers/records/tsig.h"

#include <arpa/nameser.h>

#include <algorithm>
#include <array>
#include <sstream>

#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <nettle/nettle-meta.h>

#include "base/host_name.h"
#include "base/strings.h"

namespace scrimp::helpers {
namespace {

/// By how many seconds the server's clock may differ, as RFC 8945 recommends.
constexpr std::uint16_t tsig_fudge = 300;
constexpr std::uint16_t update_flags = ns_o_update << 11;
constexpr std::size_t additional_count_at = 10;
/// Time (48 bits) and fudge.
constexpr std::size_t tsig_time_bytes = 8;

const nettle_hash* tsig_hash(std::string_view name) {
    for (const nettle_hash* hash :
         {&nettle_sha1, &nettle_sha224, &nettle_sha256, &nettle_sha384, &nettle_sha512}) {
        if (name == std::string("hmac-") + hash->name) return hash;
    }
    return nullptr;
}

const std::uint8_t* octets(ByteView bytes) {
    return reinterpret_cast<const std::uint8_t*>(bytes.data());
}

void append_name(Bytes& out, std::string_view name) {
    while (!name.empty()) {
        const std::string_view label = name.substr(0, name.find('.'));
        append_u8(out, static_cast<std::uint8_t>(label.size()));
        append(out, view_of(label));
        name.remove_prefix(std::min(label.size() + 1, name.size()));
    }
    append_u8(out, 0);
}

void append_with_length(Bytes& out, ByteView data) {
    append_u16be(out, static_cast<std::uint16_t>(data.size()));
    append(out, data);
}

void append_record(Bytes& out, const WireRecord& record) {
    append_name(out, record.name);
    append_u16be(out, record.type);
    append_u16be(out, record.record_class);
    append_u32be(out, record.ttl);
    append_with_length(out, record.data);
}

void set_additional_count(std::span<std::byte> message, int count) {
    message[additional_count_at] = static_cast<std::byte>(count >> 8);
    message[additional_count_at + 1] = static_cast<std::byte>(count);
}

/// `covered`: all that precedes the signature's own fields. `rest`: its error and other data.
Bytes tsig_mac(const TsigKey& key, Bytes covered, ByteView time, ByteView rest) {
    append_name(covered, key.name);
    append_u16be(covered, ns_c_any);
    append_u32be(covered, 0);
    append_name(covered, key.algorithm);
    append(covered, time);
    append(covered, rest);
    const nettle_hash* const hash = tsig_hash(key.algorithm);
    hmac_sha512_ctx room;  // The largest.
    HMAC_SET_KEY(&room, hash, key.secret.size(), octets(view_of(key.secret)));
    hmac_update(&room.state, hash, covered.size(), octets(covered));
    Bytes mac(hash->digest_size);
    HMAC_DIGEST(&room, hash, mac.size(), reinterpret_cast<std::uint8_t*>(mac.data()));
    return mac;
}

/// `signature` is the data of the last record, and `signed_part` is all before that record. The
/// time is not compared with ours: the request's MAC shows that the answer is new.
void verify_answer(ByteView signed_part, ByteView signature, ByteView request_mac,
                   const TsigKey& key, SignedAnswer& answer) {
    const std::uint8_t* behind_name = octets(signature);
    if (ns_name_skip(&behind_name, behind_name + signature.size()) != 0) return;
    const ByteView fields =
        signature.subspan(static_cast<std::size_t>(behind_name - octets(signature)));
    if (fields.size() < tsig_time_bytes + 2) return;
    const std::size_t mac_size = read_u16be(fields, tsig_time_bytes);
    const ByteView from_mac = fields.subspan(tsig_time_bytes + 2);
    if (from_mac.size() < mac_size + 6) return;  // Id, error, and the length of other data.
    const ByteView rest = from_mac.subspan(mac_size + 2);
    answer.tsig_error = read_u16be(rest, 0);

    Bytes message = to_bytes(signed_part);
    set_additional_count(message, read_u16be(message, additional_count_at) - 1);
    std::ranges::copy(from_mac.subspan(mac_size, 2), message.begin());  // The original id.
    Bytes covered;
    append_with_length(covered, request_mac);
    append(covered, message);
    const Bytes mac = tsig_mac(key, std::move(covered), fields.first(tsig_time_bytes), rest);
    answer.is_authentic =
        mac.size() == mac_size && memeql_sec(mac.data(), from_mac.data(), mac_size) != 0;
}

/// The words of a key file, without its comments and punctuation.
std::vector<std::string> key_file_words(std::string_view text) {
    std::vector<std::string> words;
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);) {
        if (trimmed(line).starts_with("//")) continue;
        line.resize(std::min(line.find('#'), line.size()));
        std::ranges::replace_if(
            line, [](char c) { return std::string_view("\"';:{}").find(c) != std::string::npos; },
            ' ');
        std::istringstream parts(line);
        for (std::string word; parts >> word;) words.push_back(word);
    }
    return words;
}

}  // namespace

Result<TsigKey> parse_tsig_key(std::string_view text) {
    const std::vector<std::string> words = key_file_words(text);
    TsigKey key;
    if (words.size() == 3) key = {.name = words[1], .algorithm = words[0], .secret = words[2]};
    for (std::size_t i = 0; words.size() > 3 && i + 1 < words.size(); ++i) {
        const std::string word = lower(words[i]);
        if (word == "secret" && !key.secret.empty()) {
            return fail("holds several keys; give this balancer a file with one");
        }
        // In Knot's form "key:" begins a list, whose entry has an id.
        if (word == "id" || (word == "key" && words[i + 1] != "-")) key.name = words[++i];
        if (word == "algorithm") key.algorithm = words[++i];
        if (word == "secret") key.secret = words[++i];
    }
    const auto secret = base64_decode(key.secret);
    if (!secret || secret->empty() || !is_host_name(key.name)) {
        return fail("holds no TSIG key; save there what tsig-keygen or keymgr -t prints");
    }
    if (key.name.ends_with('.')) key.name.pop_back();
    key = {.name = lower(key.name), .algorithm = lower(key.algorithm), .secret = *secret};
    if (key.algorithm.ends_with('.')) key.algorithm.pop_back();
    if (tsig_hash(key.algorithm) == nullptr) {
        return fail("holds a key of an unsupported algorithm; make one for hmac-sha256");
    }
    return key;
}

SignedRequest sign_request(const DnsRequest& request, std::uint16_t id, const TsigKey& key,
                           std::int64_t now) {
    Bytes message;
    append_u16be(message, id);
    append_u16be(message, request.is_update ? update_flags : 0);
    append_u16be(message, 1);
    append_u16be(message, static_cast<std::uint16_t>(request.conditions.size()));
    append_u16be(message, static_cast<std::uint16_t>(request.updates.size()));
    append_u16be(message, 0);
    append_name(message, request.name);
    append_u16be(message, request.type);
    append_u16be(message, ns_c_in);
    for (const WireRecord& record : request.conditions) append_record(message, record);
    for (const WireRecord& record : request.updates) append_record(message, record);

    Bytes time;
    append_u16be(time, static_cast<std::uint16_t>(now >> 32));
    append_u32be(time, static_cast<std::uint32_t>(now));
    append_u16be(time, tsig_fudge);
    const Bytes no_error(4);
    Bytes mac = tsig_mac(key, message, time, no_error);
    WireRecord signature{.name = key.name, .type = ns_t_tsig, .record_class = ns_c_any};
    append_name(signature.data, key.algorithm);
    append(signature.data, time);
    append_with_length(signature.data, mac);
    append_u16be(signature.data, id);
    append(signature.data, no_error);
    append_record(message, signature);
    set_additional_count(message, 1);
    return {std::move(message), std::move(mac)};
}

Result<SignedAnswer> parse_signed_answer(ByteView message, ByteView request_mac,
                                         const TsigKey& key) {
    const auto malformed = [] { return fail("sent a malformed answer"); };
    ns_msg parsed;
    if (message.size() < NS_HFIXEDSZ || message.size() > NS_MAXMSG ||
        ns_initparse(octets(message), static_cast<int>(message.size()), &parsed) != 0 ||
        ns_msg_getflag(parsed, ns_f_qr) == 0) {
        return malformed();
    }
    SignedAnswer answer{.code = ns_msg_getflag(parsed, ns_f_rcode),
                        .is_authoritative = ns_msg_getflag(parsed, ns_f_aa) != 0};
    const auto offset_of = [&](const std::uint8_t* place) {
        return static_cast<std::size_t>(place - octets(message));
    };
    for (const ns_sect section : {ns_s_an, ns_s_ar}) {
        const int count = ns_msg_count(parsed, section);
        const std::uint8_t* begin = parsed._sections[section];
        for (int i = 0; i < count; ++i) {
            ns_rr record;
            if (ns_parserr(&parsed, section, i, &record) != 0) return malformed();
            const ByteView data = message.subspan(offset_of(record.rdata), record.rdlength);
            if (section == ns_s_an) {
                answer.records.push_back(
                    {lower(record.name), record.type, record.rr_class, record.ttl, to_bytes(data)});
            } else if (i + 1 == count && record.type == ns_t_tsig) {
                verify_answer(message.first(offset_of(begin)), data, request_mac, key, answer);
            }
            begin = record.rdata + record.rdlength;
        }
    }
    return answer;
}

}  // namespace scrimp::helpers
