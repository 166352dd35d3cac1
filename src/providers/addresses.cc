#include "providers/addresses.h"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/if_addr.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/bytes.h"
#include "providers/providers.h"
#include "runtime/host/descriptor.h"
#include "seed/setting_rows.h"
#include "text/fields.h"

namespace scrimp::providers {
namespace {

bool fits(const InterfaceAddress& each, Family family) {
    return each.up && each.lasting &&
           (family == Family::Any || each.address.is_ipv4() == (family == Family::Ipv4));
}

std::string_view name_of(Family family) {
    switch (family) {
        case Family::Ipv4:
            return "IPv4 address";
        case Family::Ipv6:
            return "IPv6 address";
        case Family::Any:
            break;
    }
    return "address";
}

/// "lo 127.0.0.1, eth0 10.0.0.5 (down)", at most a screenful.
std::string list_of(std::span<const InterfaceAddress> addresses) {
    constexpr std::size_t listed_max = 16;
    std::string text;
    for (const InterfaceAddress& each : addresses.first(std::min(addresses.size(), listed_max))) {
        if (!text.empty()) text += ", ";
        text += each.interface + " " + each.address.ip_text() + (each.up ? "" : " (down)") +
                (each.lasting ? "" : " (temporary)");
    }
    if (addresses.size() > listed_max) text += ", …";
    return text.empty() ? "none" : text;
}

template <class Predicate>
Result<Endpoint> first_of(std::span<const InterfaceAddress> addresses, Predicate wanted,
                          const std::string& complaint) {
    const auto found = std::ranges::find_if(addresses, wanted);
    if (found == addresses.end()) return fail(complaint + "; found: " + list_of(addresses));
    return found->address;
}

/// A source that chooses anew from what the kernel lists each time.
template <class Choice>
std::unique_ptr<AddressSource> make_chooser(Choice choose, boost::asio::io_context& loop) {
    return make_source(
        [choose = std::move(choose)]() -> Result<Endpoint> {
            const auto addresses = enumerate_network();
            if (!addresses) return tl::unexpected(addresses.error());
            return choose(*addresses);
        },
        loop);
}

OpenSourceResult open_family(const Json& config, Family family, boost::asio::io_context& loop) {
    if (const auto good = seed::Settings::read(config, {}); !good)
        return tl::unexpected(good.error());
    return make_chooser([family](const auto& all) { return choose_address(all, family); }, loop);
}

}  // namespace

bool is_global(const Endpoint& address) {
    return !address.is_loopback() && !address.is_unspecified() && !address.is_link_local() &&
           !address.is_multicast_or_broadcast();
}

Result<Endpoint> choose_address(std::span<const InterfaceAddress> addresses, Family family) {
    return first_of(
        addresses, [&](const InterfaceAddress& each) { return each.global && fits(each, family); },
        "no interface that is up has a global " + std::string(name_of(family)));
}

Result<Endpoint> choose_address_of(std::span<const InterfaceAddress> addresses,
                                   std::string_view interface, Family family) {
    const auto is_ours = [&](const InterfaceAddress& each) { return each.interface == interface; };
    if (std::ranges::none_of(addresses, is_ours)) {
        std::vector<std::string_view> names;
        for (const InterfaceAddress& each : addresses) names.push_back(each.interface);
        return fail("interface: no interface '" + std::string(interface) + "'" +
                    suggestion(interface, names) + " (found: " + list_of(addresses) + ")");
    }
    const auto global = std::ranges::find_if(addresses, [&](const InterfaceAddress& each) {
        return is_ours(each) && each.global && fits(each, family);
    });
    if (global != addresses.end()) return global->address;
    return first_of(
        addresses,
        [&](const InterfaceAddress& each) {
            return is_ours(each) && each.address.is_loopback() && fits(each, family);
        },
        "interface: '" + std::string(interface) + "' has no " + std::string(name_of(family)) +
            " that others could use");
}

Result<Endpoint> choose_public_address(std::span<const InterfaceAddress> addresses,
                                       const Endpoint& shared) {
    for (const bool is_ipv4 : {true, false}) {
        for (const InterfaceAddress& each : addresses) {
            if (each.address.is_ipv4() == is_ipv4 && each.global && each.up && each.lasting &&
                each.address.ip != shared.ip && !is_allowed(each.address, private_networks())) {
                return each.address;
            }
        }
    }
    return fail("no interface has a public address");
}

OpenSourceResult open_ipv4_source(const Json& config, boost::asio::io_context& loop) {
    return open_family(config, Family::Ipv4, loop);
}

OpenSourceResult open_ipv6_source(const Json& config, boost::asio::io_context& loop) {
    return open_family(config, Family::Ipv6, loop);
}

OpenSourceResult open_interface_source(const Json& config, boost::asio::io_context& loop) {
    const auto settings = seed::Settings::read(config, seed::interface_rows);
    if (!settings) return tl::unexpected(settings.error());
    Family family = Family::Any;
    if (settings->is_given("family")) {
        family = settings->text("family") == "ipv4" ? Family::Ipv4 : Family::Ipv6;
    }
    return make_chooser([interface = settings->text("interface"), family](
                            const auto& all) { return choose_address_of(all, interface, family); },
                        loop);
}

// The kernel's list of addresses, in its order.

namespace {

Result<Endpoint> address_in(const sockaddr& socket_address) {
    if (socket_address.sa_family == AF_INET) {
        sockaddr_in four{};
        std::memcpy(&four, &socket_address, sizeof four);
        return endpoint_from_bytes(std::as_bytes(std::span(&four.sin_addr, 1)), 0);
    }
    if (socket_address.sa_family == AF_INET6) {
        sockaddr_in6 six{};
        std::memcpy(&six, &socket_address, sizeof six);
        return endpoint_from_bytes(std::as_bytes(std::span(&six.sin6_addr, 1)), 0);
    }
    return fail("not an IP address");
}

int prefix_in(const sockaddr* netmask) {
    if (netmask == nullptr) return 0;
    const auto mask = address_in(*netmask);
    if (!mask) return 0;
    int bits = 0;
    for (const std::byte each : mask->ip_bytes())
        bits += std::popcount(std::to_integer<unsigned>(each));
    return bits;
}

/// IPv6 addresses that will not last, or that may still turn out to be another machine's.
/// getifaddrs does not tell.
std::set<decltype(Endpoint::ip)> passing_addresses() {
    constexpr unsigned passing =
        IFA_F_TEMPORARY | IFA_F_DADFAILED | IFA_F_DEPRECATED | IFA_F_TENTATIVE;
    std::set<decltype(Endpoint::ip)> found;
    std::ifstream in("/proc/net/if_inet6");
    // "20010db8000100000000000000000006 02 40 00 01 eth0"
    for (std::string line; std::getline(in, line);) {
        std::istringstream fields(line);
        std::string digits;
        unsigned index = 0;
        unsigned prefix = 0;
        unsigned scope = 0;
        unsigned flags = 0;
        fields >> digits >> std::hex >> index >> prefix >> scope >> flags;
        const auto bytes = parse_hex(digits);
        decltype(Endpoint::ip) ip{};
        if (!fields || (flags & passing) == 0 || !bytes || bytes->size() != ip.size()) continue;
        std::memcpy(ip.data(), bytes->data(), ip.size());
        found.insert(ip);
    }
    return found;
}

/// Asks the interface's driver for its name, through any `socket`.
bool is_virtual(const ifaddrs& entry, const runtime::Descriptor& socket) {
    constexpr std::array<std::string_view, 4> kinds = {"bridge", "tun", "wireguard", "dummy"};
    if ((entry.ifa_flags & IFF_POINTOPOINT) != 0) return true;
    ethtool_drvinfo driver{};
    driver.cmd = ETHTOOL_GDRVINFO;
    ifreq request{};
    std::strncpy(request.ifr_name, entry.ifa_name, sizeof request.ifr_name - 1);
    request.ifr_data = reinterpret_cast<char*>(&driver);
    if (::ioctl(socket.number(), SIOCETHTOOL, &request) != 0) return false;
    const std::string_view name(driver.driver, ::strnlen(driver.driver, sizeof driver.driver));
    return std::ranges::find(kinds, name) != kinds.end();
}

}  // namespace

Result<std::vector<InterfaceAddress>> enumerate_network() {
    ifaddrs* list = nullptr;
    if (getifaddrs(&list) != 0) {
        return fail("cannot list the network interfaces: " +
                    std::error_code(errno, std::generic_category()).message());
    }
    const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(list, freeifaddrs);
    const runtime::Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const auto passing = passing_addresses();
    std::vector<InterfaceAddress> found;
    for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr) continue;
        const auto address = address_in(*entry->ifa_addr);
        if (!address) continue;
        found.push_back({.interface = entry->ifa_name,
                         .address = *address,
                         .up = (entry->ifa_flags & IFF_UP) != 0,
                         .loopback = (entry->ifa_flags & IFF_LOOPBACK) != 0,
                         .global = is_global(*address),
                         .prefix = prefix_in(entry->ifa_netmask),
                         .lasting = !passing.contains(address->ip),
                         .is_virtual = is_virtual(*entry, socket)});
    }
    return found;
}

}  // namespace scrimp::providers
