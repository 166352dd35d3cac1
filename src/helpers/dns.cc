// The store and the resolver `dns`: seeds from the records of a name, and our own address from our
// own name. The DNS is written to by others, so there is nothing to publish.
#include "helpers/dns.h"

#include <arpa/nameser.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <future>
#include <memory>
#include <thread>
#include <tuple>

#include "base/assert.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/rows.h"
#include "helpers/settings.h"
#include "seed/document.h"

namespace scrimp::helpers {
namespace {

/// Seconds until a question is repeated, and how often: a lost datagram costs two seconds, a server
/// that is gone six.
constexpr int retry_seconds = 2;
constexpr int retries = 2;
/// In the third byte of an answer, which libresolv stores even if it reports no data.
constexpr unsigned authoritative_flag = 0x04;

std::string source_text(const std::optional<Endpoint>& server) {
    return server ? "the name server " + server->text() : "this host's resolver";
}

tl::unexpected<Error> no_such_name(const std::string& name, const std::optional<Endpoint>& server) {
    return fail("name: " + in_quotes(name, dns_name_chars_max) + " does not exist according to " +
                source_text(server) + "; check its spelling, or add a record for it");
}

tl::unexpected<Error> no_answer(const std::string& name, const std::optional<Endpoint>& server,
                                std::string_view why) {
    return fail("no answer about " + in_quotes(name, dns_name_chars_max) + " from " +
                source_text(server) + " (" + std::string(why) + "); check " +
                (server ? "'server' and the network" : "/etc/resolv.conf and the network"));
}

/// Runs `work` until `end` at most. It must own all it uses, since it may outlive the call.
template <class Work>
auto until(std::chrono::steady_clock::time_point end, Work work)
    -> std::optional<std::invoke_result_t<Work>> {
    std::packaged_task<std::invoke_result_t<Work>()> task(std::move(work));
    auto outcome = task.get_future();
    std::thread thread(std::move(task));
    if (outcome.wait_until(end) != std::future_status::ready) {
        thread.detach();
        return std::nullopt;
    }
    // The C library frees the resolver's state when the thread ends, which must precede our exit.
    thread.join();
    return outcome.get();
}

/// libresolv's state, with the servers of /etc/resolv.conf or with one of our own.
class Resolver {
  public:
    explicit Resolver(const std::optional<Endpoint>& server) : server_(server) {
        std::memset(&state_, 0, sizeof state_);
        SCRIMP_ASSERT(res_ninit(&state_) == 0);  // Fails for want of memory only.
        state_.retrans = retry_seconds;
        state_.retry = retries;
        if (server) ask_only(*server);
    }
    ~Resolver() { res_nclose(&state_); }
    Resolver(const Resolver&) = delete;
    Resolver& operator=(const Resolver&) = delete;

    Result<DnsAnswer> ask(const std::string& name, ns_type type) {
        Bytes packet(NS_MAXMSG);
        auto* const buffer = reinterpret_cast<unsigned char*>(packet.data());
        // The domains of resolv.conf are the system's way, and no business of a server of our own.
        const int size = server_ ? res_nquery(&state_, name.c_str(), ns_c_in, type, buffer,
                                              static_cast<int>(packet.size()))
                                 : res_nsearch(&state_, name.c_str(), ns_c_in, type, buffer,
                                               static_cast<int>(packet.size()));
        is_authoritative_ = (buffer[2] & authoritative_flag) != 0;
        if (size >= 0) {
            return parse_dns_answer(
                ByteView(packet).first(std::min(static_cast<std::size_t>(size), packet.size())));
        }
        switch (state_.res_h_errno) {
            case NO_DATA:
                return DnsAnswer{};
            case HOST_NOT_FOUND:
                return no_such_name(name, server_);
            case NO_RECOVERY:
                return no_answer(name, server_, "the query was refused");
            default:
                return no_answer(name, server_, "it does not answer, or reports a server failure");
        }
    }

    /// Unlike ask(), this also reads a negative response.
    std::string ask_for_primary(const std::string& name) {
        std::array<unsigned char, NS_PACKETSZ> query{};
        const int query_size =
            res_nmkquery(&state_, ns_o_query, name.c_str(), ns_c_in, ns_t_soa, nullptr, 0, nullptr,
                         query.data(), static_cast<int>(query.size()));
        if (query_size < 0) return "";
        Bytes packet(NS_MAXMSG);
        const int size = res_nsend(&state_, query.data(), query_size,
                                   reinterpret_cast<unsigned char*>(packet.data()), NS_MAXMSG);
        packet.resize(static_cast<std::size_t>(std::clamp(size, 0, NS_MAXMSG)));
        return parse_dns_answer(packet).value_or(DnsAnswer()).zone_primary;
    }

    /// Whether the last question failed because the name does not exist.
    [[nodiscard]] bool found_no_name() const { return state_.res_h_errno == HOST_NOT_FOUND; }
    [[nodiscard]] bool was_authoritative() const { return is_authoritative_; }

  private:
    void ask_only(const Endpoint& server) {
        state_.nscount = 1;
        if (server.is_ipv4()) {
            sockaddr_in& address = state_.nsaddr_list[0];
            address = {};
            address.sin_family = AF_INET;
            address.sin_port = htons(server.port);
            std::memcpy(&address.sin_addr, server.ip.data() + 12, sizeof address.sin_addr);
            return;
        }
        // The list has room for IPv4 only; glibc keeps the others behind it, on the heap, and frees
        // them in res_nclose.
        state_.nsaddr_list[0].sin_family = 0;
        auto& extension = state_._u._ext;
        if (extension.nsaddrs[0] == nullptr) {
            extension.nsaddrs[0] = static_cast<sockaddr_in6*>(std::malloc(sizeof(sockaddr_in6)));
            SCRIMP_ASSERT(extension.nsaddrs[0] != nullptr);
        }
        sockaddr_in6& address = *extension.nsaddrs[0];
        address = {};
        address.sin6_family = AF_INET6;
        address.sin6_port = htons(server.port);
        std::memcpy(&address.sin6_addr, server.ip.data(), sizeof address.sin6_addr);
        extension.nscount = 1;
        extension.nssocks[0] = -1;
    }

    std::optional<Endpoint> server_;
    struct __res_state state_;
    bool is_authoritative_ = false;
};

std::optional<Endpoint> endpoint_of(const sockaddr& address) {
    if (address.sa_family == AF_INET) {
        const auto& ip = reinterpret_cast<const sockaddr_in&>(address).sin_addr;
        return *endpoint_from_bytes(std::as_bytes(std::span(&ip, 1)), 0);
    }
    if (address.sa_family == AF_INET6) {
        const auto& ip = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
        return *endpoint_from_bytes(std::as_bytes(std::span(&ip, 1)), 0);
    }
    return std::nullopt;
}

Result<std::vector<Endpoint>> ask_system(const std::string& name, std::optional<Family> family) {
    addrinfo hints{};
    hints.ai_family = !family ? AF_UNSPEC : *family == Family::Ipv4 ? AF_INET : AF_INET6;
    hints.ai_socktype = SOCK_STREAM;  // Else each address comes three times.
    addrinfo* list = nullptr;
    const int code = getaddrinfo(name.c_str(), nullptr, &hints, &list);
    const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owned(list, &freeaddrinfo);
    switch (code) {
        case 0:
            break;
        case EAI_NODATA:
            return std::vector<Endpoint>();
        case EAI_NONAME:
            return no_such_name(name, std::nullopt);
        default:
            return no_answer(name, std::nullopt, gai_strerror(code));
    }
    std::vector<Endpoint> addresses;
    for (const addrinfo* each = list; each != nullptr; each = each->ai_next) {
        const auto address = endpoint_of(*each->ai_addr);
        if (address && !address->is_unspecified()) addresses.push_back(*address);
    }
    return addresses;
}

Result<std::vector<Endpoint>> ask_server(const Endpoint& server, const std::string& name,
                                         std::optional<Family> family) {
    Resolver resolver(server);
    std::vector<Endpoint> addresses;
    std::optional<Error> complaint;
    for (const Family each : {Family::Ipv4, Family::Ipv6}) {
        if (family && *family != each) continue;
        const auto answer = resolver.ask(name, each == Family::Ipv4 ? ns_t_a : ns_t_aaaa);
        if (!answer) {
            complaint = answer.error();
            continue;
        }
        addresses.insert(addresses.end(), answer->addresses.begin(), answer->addresses.end());
    }
    if (addresses.empty() && complaint) return tl::unexpected(*complaint);
    return addresses;
}

/// As many as there are seeds, and as many aliases on the way to them.
constexpr int records_max = 128;
constexpr std::size_t srv_fixed_bytes = 6;

const unsigned char* raw(ByteView bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

ByteView data_of(const ns_rr& record) {
    return {reinterpret_cast<const std::byte*>(ns_rr_rdata(record)),
            static_cast<std::size_t>(ns_rr_rdlen(record))};
}

Result<void> take_service(const ns_msg& message, ByteView data, DnsAnswer& answer) {
    if (data.size() <= srv_fixed_bytes) return fail("an SRV record is cut short");
    std::array<char, NS_MAXDNAME> target{};
    if (ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), raw(data) + srv_fixed_bytes,
                           target.data(), target.size()) < 0) {
        return fail("an SRV record has a malformed target");
    }
    const std::string_view host = target.data();
    const Service service{.priority = read_u16be(data, 0),
                          .weight = read_u16be(data, 2),
                          .port = read_u16be(data, 4),
                          .target = std::string(host)};
    if (!host.empty() && host != "." && service.port != 0) answer.services.push_back(service);
    return {};
}

/// Returns the name with which the record's data begins, in lower case.
std::optional<std::string> leading_name(const ns_msg& message, const ns_rr& record) {
    std::array<char, NS_MAXDNAME> name{};
    if (ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), ns_rr_rdata(record),
                           name.data(), name.size()) < 0) {
        return std::nullopt;
    }
    return lower(name.data());
}

Result<void> take_record(const ns_msg& message, const ns_rr& record, DnsAnswer& answer) {
    const ByteView data = data_of(record);
    switch (ns_rr_type(record)) {
        case ns_t_a:
        case ns_t_aaaa: {
            const auto address = endpoint_from_bytes(data, 0);
            const bool wide = ns_rr_type(record) == ns_t_aaaa;
            if (!address || data.size() != (wide ? 16U : 4U)) {
                return fail("an address record of " + std::to_string(data.size()) + " bytes");
            }
            if (!address->is_unspecified()) answer.addresses.push_back(*address);
            return {};
        }
        case ns_t_srv:
            return take_service(message, data, answer);
        case ns_t_cname:
        case ns_t_ns:
            if (auto target = leading_name(message, record))
                answer.names.push_back(*std::move(target));
            return {};
        case ns_t_txt:
            if (!data.empty()) answer.texts.emplace_back(text_of(data).substr(1, *raw(data)));
            return {};
        default:  // A signature, for example.
            return {};
    }
}

}  // namespace

Result<std::vector<Endpoint>> look_up_addresses(const NameSource& source, const std::string& name,
                                                std::optional<Family> family) {
    const auto answer = until(source.end, [server = source.server, name, family] {
        return server ? ask_server(*server, name, family) : ask_system(name, family);
    });
    return answer ? *answer : no_answer(name, source.server, "timed out");
}

Result<std::vector<Service>> look_up_services(const NameSource& source, const std::string& name) {
    const auto answer = until(source.end, [server = source.server, name] {
        return Resolver(server).ask(name, ns_t_srv);
    });
    if (!answer) return no_answer(name, source.server, "timed out");
    return answer->map([](DnsAnswer found) {
        sort_best_last(found.services);
        return std::move(found.services);
    });
}

Result<DnsAnswer> look_up_records(const NameSource& source, const std::string& name,
                                  RecordType type) {
    const auto answer = until(source.end, [server = source.server, name, type] {
        Resolver resolver(server);
        auto found = resolver.ask(name + ".", static_cast<ns_type>(type));
        if (!found && resolver.found_no_name()) found = DnsAnswer{};
        if (found) found->is_authoritative = resolver.was_authoritative();
        return found;
    });
    return answer ? *answer : no_answer(name, source.server, "timed out");
}

std::string look_up_zone_primary(const NameSource& source, const std::string& name) {
    const auto ask = [server = source.server, name] {
        return Resolver(server).ask_for_primary(name);
    };
    return until(source.end, ask).value_or("");
}

Result<DnsAnswer> parse_dns_answer(ByteView packet) {
    ns_msg message;
    if (packet.size() > NS_MAXMSG ||
        ns_initparse(raw(packet), static_cast<int>(packet.size()), &message) != 0) {
        return fail("the name server's answer is malformed");
    }
    DnsAnswer answer;
    const int count = std::min<int>(ns_msg_count(message, ns_s_an), records_max);
    for (int i = 0; i < count; ++i) {
        ns_rr record;
        if (ns_parserr(&message, ns_s_an, i, &record) != 0) {
            return fail("the name server's answer is malformed");
        }
        if (const auto taken = take_record(message, record, answer); !taken) {
            return fail("the name server's answer is malformed: " + taken.error().message);
        }
    }
    if (ns_rr record;
        ns_parserr(&message, ns_s_ns, 0, &record) == 0 && ns_rr_type(record) == ns_t_soa)
        answer.zone_primary = leading_name(message, record).value_or("");
    return answer;
}

void sort_best_last(std::vector<Service>& services) {
    std::ranges::stable_sort(services, [](const Service& a, const Service& b) {
        return std::tuple(b.priority, a.weight) < std::tuple(a.priority, b.weight);
    });
}

namespace {

/// What Debian enters in /etc/hosts beside the host's own name.
constexpr std::string_view debian_own_name = "127.0.1.1";

NameSource name_source_of(const Settings& settings) {
    return {.server = seed::parse_name_server(settings.text("server")),
            .end = std::chrono::steady_clock::now() + budget_of(settings)};
}

void add(std::vector<Endpoint>& seeds, Endpoint address, std::uint16_t port) {
    address.port = port;
    if (seeds.size() < seed::seeds_max && std::ranges::find(seeds, address) == seeds.end()) {
        seeds.push_back(address);
    }
}

Result<std::vector<Endpoint>> seeds_of_services(const NameSource& source, const std::string& name) {
    const auto services = look_up_services(source, name);
    if (!services) return tl::unexpected(services.error());
    std::vector<Endpoint> seeds;
    std::optional<Error> complaint;
    // Of too many the best are kept, which stand last.
    const std::size_t skipped = services->size() - std::min(services->size(), seed::seeds_max);
    for (auto service = services->begin() + static_cast<std::ptrdiff_t>(skipped);
         service != services->end(); ++service) {
        const auto addresses = look_up_addresses(source, service->target, std::nullopt);
        if (!addresses) {
            complaint = addresses.error();
            continue;
        }
        for (const Endpoint& address : *addresses) add(seeds, address, service->port);
    }
    if (seeds.empty() && complaint) return tl::unexpected(*complaint);
    return seeds;
}

}  // namespace

Answer fetch_dns(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const std::string name = settings.text("name");
    const std::string type = settings.text("type");
    const std::uint16_t port = settings.port("port");
    const NameSource source = name_source_of(settings);
    if (type == "srv" || (type == "auto" && name.starts_with('_'))) {
        return seeds_of_services(source, name).map([](std::vector<Endpoint> seeds) {
            return seed::HelperAnswer{.seeds = std::move(seeds)};
        });
    }
    return look_up_addresses(source, name, std::nullopt)
        .map([&](const std::vector<Endpoint>& addresses) {
            seed::HelperAnswer answer;
            for (const Endpoint& address : addresses) add(answer.seeds, address, port);
            return answer;
        });
}

Answer resolve_dns(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const std::string name = settings.text("name");
    const std::optional<Family> family = family_of(settings);
    const auto addresses = look_up_addresses(name_source_of(settings), name, family);
    if (!addresses) return tl::unexpected(addresses.error());
    const std::string quoted = in_quotes(name, dns_name_chars_max);
    if (addresses->empty()) {
        return fail("name: " + quoted + " has no " +
                    (family ? std::string(name_of(*family)) + " address" : "address"));
    }
    // Name servers turn the order of several about; IPv4 before IPv6, and the smallest, stays the
    // same for as long as they do. (IPv4 is held as ::ffff:a.b.c.d.)
    const auto chosen = *std::ranges::min_element(*addresses, {}, [](const Endpoint& address) {
        return std::pair(!address.is_ipv4(), address.ip);
    });
    if (chosen.ip_text() == debian_own_name) {
        return fail("name: " + quoted +
                    " is 127.0.1.1, a loopback address that Debian puts in /etc/hosts and other "
                    "machines cannot reach; put the host's real address in that file");
    }
    return seed::HelperAnswer{.address = chosen};
}

}  // namespace scrimp::helpers
