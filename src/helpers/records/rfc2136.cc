// The DNS provider `rfc2136`: signed queries and updates, over TCP to the zone's primary server.
#include <arpa/nameser.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "base/quoting.h"
#include "helpers/dns.h"
#include "helpers/records/records.h"
#include "helpers/records/tsig.h"
#include "runtime/host/descriptor.h"
#include "runtime/loop/kernel_random.h"
#include "seed/setting_rows.h"

namespace scrimp::helpers {
namespace {

/// For a connection, and for each part of an answer. A server writes to its disk in between.
constexpr Duration primary_timeout = std::chrono::seconds{5};

std::uint16_t wire_type(std::string_view type) {
    return type == "A" ? ns_t_a : type == "AAAA" ? ns_t_aaaa : ns_t_txt;
}

Bytes wire_data(std::string_view type, const std::string& value) {
    if (type != "TXT") {
        const Endpoint address = *parse_ip(value);
        return address.ip_bytes();
    }
    return to_bytes(static_cast<char>(value.size()) + value);
}

std::string value_in(const WireRecord& record) {
    if (record.type != ns_t_txt) {
        return endpoint_from_bytes(record.data, 0).map(&Endpoint::ip_text).value_or("");
    }
    std::string value;
    for (std::string_view rest = text_of(record.data); !rest.empty();) {
        const std::string_view part = rest.substr(1, static_cast<unsigned char>(rest.front()));
        value += part;
        rest.remove_prefix(part.size() + 1);
    }
    return value;
}

/// One message and its answer, on a connection of their own. The error is the system's.
Result<Bytes> exchange_over_tcp(const Endpoint& server, ByteView message,
                                const ZoneAccess& access) {
    sockaddr_in four{AF_INET, htons(server.port), {}, {}};
    sockaddr_in6 six{AF_INET6, htons(server.port), 0, {}, 0};
    std::memcpy(&four.sin_addr, server.ip.data() + 12, sizeof four.sin_addr);
    std::memcpy(&six.sin6_addr, server.ip.data(), sizeof six.sin6_addr);
    const runtime::Descriptor stream(
        ::socket(server.is_ipv4() ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
    // Limits the next call. Zero would mean no limit.
    const auto limited = [&] {
        const std::int64_t micros = std::max<std::int64_t>(
            1, std::min(primary_timeout, access.remaining()) / std::chrono::microseconds{1});
        const timeval limit{static_cast<time_t>(micros / 1'000'000),
                            static_cast<suseconds_t>(micros % 1'000'000)};
        (void)::setsockopt(stream.number(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
        (void)::setsockopt(stream.number(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        errno = 0;
        return stream.number();
    };
    const auto receive = [&](Bytes& into) {
        return ::recv(limited(), into.data(), into.size(), MSG_WAITALL) == std::ssize(into);
    };
    Bytes framed;
    append_u16be(framed, static_cast<std::uint16_t>(message.size()));
    append(framed, message);
    Bytes answer(2);
    if (stream.valid() &&
        (server.is_ipv4()
             ? ::connect(limited(), reinterpret_cast<const sockaddr*>(&four), sizeof four)
             : ::connect(limited(), reinterpret_cast<const sockaddr*>(&six), sizeof six)) == 0 &&
        ::send(limited(), framed.data(), framed.size(), MSG_NOSIGNAL) == std::ssize(framed) &&
        receive(answer)) {
        answer.resize(read_u16be(answer, 0));
        if (receive(answer)) return answer;
    }
    if (errno == EAGAIN || errno == EINPROGRESS) return fail("timed out");
    return fail(errno == 0 ? "it broke off" : std::generic_category().message(errno));
}

class PrimaryServer final : public RecordStore {
  public:
    PrimaryServer(ZoneAccess& access, TsigKey key, std::vector<Endpoint> addresses)
        : access_(access), key_(std::move(key)), addresses_(std::move(addresses)) {}

    Result<FoundSet> read(const std::string& name, const std::string& type) override {
        auto set = query(name, type);
        if (!set || set->records.empty()) return set;
        // The answer may come from a wildcard. Then a name below has it too, and only the
        // condition of an update tells for sure.
        const auto below = query("*." + name, type);
        if (below && below->records.empty()) return set;
        const auto answer = ask({.is_update = true,
                                 .name = access_.zone,
                                 .type = ns_t_soa,
                                 .conditions = {{name, wire_type(type), ns_c_any}}});
        if (!answer) return tl::unexpected(answer.error());
        return answer->code == ns_r_nxrrset ? FoundSet{} : set;
    }

    Result<std::string> write(const SetEdit& edit) override {
        const std::uint16_t type = wire_type(edit.type);
        // Servers ignore an addition beside a CNAME, and report success.
        DnsRequest request{.is_update = true,
                           .name = access_.zone,
                           .type = ns_t_soa,
                           .conditions = {{edit.name, ns_t_cname, ns_c_none}}};
        for (const std::string& value : edit.added) {
            request.updates.push_back(
                {edit.name, type, ns_c_in, edit.ttl, wire_data(edit.type, value)});
        }
        for (const auto* records : {&edit.kept, &edit.removed}) {
            for (const Record& record : *records) {
                const Bytes data = to_bytes(record.native.get_ref<const std::string&>());
                if (edit.is_conditional) {
                    request.conditions.push_back({edit.name, type, ns_c_in, 0, data});
                }
                if (records == &edit.removed) {
                    request.updates.push_back({edit.name, type, ns_c_none, 0, data});
                }
            }
        }
        const auto answer = ask(request);
        if (!answer) return tl::unexpected(answer.error());
        if (answer->code == ns_r_yxrrset) {
            return fail(edit.name + " has a CNAME record, so it can have no " + edit.type +
                        " record; remove the CNAME, or choose another name");
        }
        return answer->code == ns_r_noerror ? ""
                                            : subject() + " says that the records have changed";
    }

    [[nodiscard]] bool has_condition() const override { return true; }

  private:
    [[nodiscard]] std::string subject() const {
        return "the name server " + access_.settings.text("server");
    }

    Result<FoundSet> query(const std::string& name, const std::string& type) {
        const auto answer = ask({.name = name, .type = wire_type(type)});
        if (!answer) return tl::unexpected(answer.error());
        if (!answer->is_authoritative) {
            return fail(subject() + " is not authoritative for " + name +
                        "; check 'server' and 'zone'");
        }
        FoundSet set;
        for (const WireRecord& record : answer->records) {
            // Others are a CNAME, and what it points to.
            if (record.name != name || record.type != wire_type(type)) continue;
            set.records.push_back({value_in(record), std::string(text_of(record.data))});
            set.ttl = record.ttl;
        }
        return set;
    }

    /// An authentic answer that is a success, or says that a name or a set is missing or there.
    Result<SignedAnswer> ask(const DnsRequest& request) {
        const auto id = static_cast<std::uint16_t>(runtime::kernel_seed());
        const SignedRequest sent = sign_request(request, id, key_, unix_seconds());
        if (sent.message.size() > NS_MAXMSG) return fail("the change exceeds one DNS message");
        auto bytes = exchange_over_tcp(addresses_.front(), sent.message, access_);
        while (!bytes && addresses_.size() > 1) {
            addresses_.erase(addresses_.begin());
            bytes = exchange_over_tcp(addresses_.front(), sent.message, access_);
        }
        if (!bytes) {
            return fail("no answer from " + subject() + " (" + bytes.error().message +
                        "); check that it runs and that no firewall blocks TCP");
        }
        auto answer = parse_signed_answer(*bytes, sent.mac, key_);
        if (!answer) return fail(subject() + " " + answer.error().message + "; check 'server'");
        const std::string fault = fault_of(
            *answer, request.updates.empty() ? request.name : request.updates.front().name);
        if (!fault.empty()) return fail(subject() + " " + fault);
        return answer;
    }

    /// Empty if there is none.
    [[nodiscard]] std::string fault_of(const SignedAnswer& answer, const std::string& name) const {
        const std::string key = "the key " + in_quotes(key_.name);
        if (answer.tsig_error == ns_r_badsig) {
            return "has another secret for " + key + " (BADSIG); copy it to 'key-file'";
        }
        if (answer.tsig_error == ns_r_badtime) {
            return "has a clock that differs from ours by more than 5 minutes (BADTIME); "
                   "synchronize both clocks";
        }
        const std::string remedy = "; check that it has the zone " + access_.zone + " and " + key +
                                   ", and that this key may update " + name;
        if (answer.tsig_error == ns_r_badkey) return "refuses the key (BADKEY)" + remedy;
        switch (answer.code) {
            case ns_r_noerror:
            case ns_r_nxdomain:
            case ns_r_yxrrset:
            case ns_r_nxrrset:
                if (answer.is_authentic && answer.tsig_error == 0) return "";
                return "sent an answer that " + key + " has not signed; check 'server'";
            case ns_r_refused:
                return "answers REFUSED" + remedy;
            case ns_r_notauth:
            case ns_r_notzone:
                return (answer.code == ns_r_notauth ? "answers NOTAUTH" : "answers NOTZONE") +
                       remedy;
            default:
                return "answers " +
                       (answer.code == ns_r_servfail ? "SERVFAIL"
                                                     : "error " + std::to_string(answer.code)) +
                       "; its log has the cause";
        }
    }

    ZoneAccess& access_;
    TsigKey key_;
    std::vector<Endpoint> addresses_;  ///< Not empty. One that does not answer is dropped.
};

}  // namespace

Result<std::unique_ptr<RecordStore>> open_rfc2136(ZoneAccess& access) {
    const auto text = read_secret(access.settings, "key-file");
    if (!text) return tl::unexpected(text.error());
    auto key = parse_tsig_key(*text);
    if (!key) {
        return fail("key-file: " + in_quotes(access.settings.text("key-file")) + " " +
                    key.error().message);
    }
    const auto [host, port] = *seed::parse_primary_server(access.settings.text("server"));
    const auto literal = parse_ip(host);
    auto addresses = literal ? std::vector{*literal}
                             : look_up_addresses({.end = access.end}, host, std::nullopt)
                                   .value_or(std::vector<Endpoint>());
    if (addresses.empty()) {
        return fail("server: " + in_quotes(host) + " cannot be resolved; check its spelling");
    }
    for (Endpoint& address : addresses) address.port = port;
    return std::make_unique<PrimaryServer>(access, *std::move(key), std::move(addresses));
}

}  // namespace scrimp::helpers
