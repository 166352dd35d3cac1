#include "app/engines/common/listening_ports.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "runtime/host/socket_table.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

/// Sockets by "socket:[INODE]", the target of the links in /proc/PID/fd. Their processes are not
/// filled in. Several sockets of the kernel may have the inode 0.
using Sockets = std::multimap<std::string, admin::Listener>;

/// Parses "0100007F:0050": the address as 32-bit words in the processor's byte order, then the
/// port.
Endpoint local_address(std::string_view text) {
    constexpr std::size_t word_digits = 8;
    const std::size_t colon = std::min(text.find(':'), text.size());
    std::array<std::byte, 16> bytes{};
    const std::size_t words = std::min(colon / word_digits, bytes.size() / 4);
    for (std::size_t i = 0; i < words; ++i) {
        const char* const digits = text.data() + i * word_digits;
        std::uint32_t word = 0;
        std::from_chars(digits, digits + word_digits, word, 16);
        std::memcpy(bytes.data() + i * sizeof word, &word, sizeof word);
    }
    std::uint16_t port = 0;
    std::from_chars(text.data() + std::min(colon + 1, text.size()), text.data() + text.size(), port,
                    16);
    return endpoint_from_bytes(ByteView(bytes).first(words * 4), port).value_or(Endpoint{});
}

void read_table(const char* table, bool udp, Sockets& sockets) {
    // TCP_LISTEN, or the state of a UDP socket that is not connected.
    const std::string_view waiting = udp ? "07" : "0A";
    std::ifstream in(table);
    std::string line;
    std::getline(in, line);  // The column headings.
    while (std::getline(in, line)) {
        std::istringstream fields(line);
        std::string slot, local, remote, state, queues, timer, retransmits, user, timeout, inode;
        fields >> slot >> local >> remote >> state >> queues >> timer >> retransmits >> user >>
            timeout >> inode;
        if (state != waiting) continue;
        sockets.emplace("socket:[" + inode + "]",
                        admin::Listener{.address = local_address(local), .udp = udp});
    }
}

Sockets all_listening(bool with_udp) {
    Sockets sockets;
    if (const auto listeners = runtime::tcp_listeners()) {
        for (const auto& [address, inode] : *listeners) {
            sockets.emplace("socket:[" + std::to_string(inode) + "]",
                            admin::Listener{.address = address});
        }
    } else {
        // These tables have every connection, too, and take milliseconds even without any.
        read_table("/proc/net/tcp", false, sockets);
        read_table("/proc/net/tcp6", false, sockets);
    }
    if (with_udp) {
        read_table("/proc/net/udp", true, sockets);
        read_table("/proc/net/udp6", true, sockets);
    }
    return sockets;
}

Sockets find_listening(const std::vector<ListenPort>& ports) {
    Sockets sockets = all_listening(std::ranges::any_of(ports, &ListenPort::udp));
    std::erase_if(sockets, [&ports](const auto& each) {
        const auto& [address, udp, process, program] = each.second;
        return std::ranges::none_of(ports, [&address, udp](const ListenPort& port) {
            return port.number == address.port && port.ipv6 != address.is_ipv4() && port.udp == udp;
        });
    });
    return sockets;
}

std::string program_of(const fs::path& process) {
    std::ifstream in(process / "comm");
    std::string name;
    std::getline(in, name);
    return name;
}

void find_holders(const fs::path& process, pid_t pid, const Sockets& sockets,
                  std::vector<admin::Listener>& held, std::set<std::string>& with_holder) {
    std::error_code ignored;
    for (fs::directory_iterator at(process / "fd", ignored), end; at != end;
         at.increment(ignored)) {
        std::error_code gone;
        const std::string link = fs::read_symlink(at->path(), gone).string();
        const auto found = sockets.find(link);
        if (found == sockets.end()) continue;
        held.push_back(found->second);
        held.back().process = pid;
        held.back().program = program_of(process);
        with_holder.insert(link);
    }
}

/// One entry for each socket and process. Sockets without a known process are included.
std::vector<admin::Listener> with_holders(const Sockets& sockets) {
    std::vector<admin::Listener> held;
    if (sockets.empty()) return held;
    std::set<std::string> with_holder;
    std::error_code ignored;
    for (fs::directory_iterator at("/proc", ignored), end; at != end; at.increment(ignored)) {
        const std::string name = at->path().filename().string();
        pid_t pid = 0;
        if (std::from_chars(name.data(), name.data() + name.size(), pid).ec != std::errc())
            continue;
        find_holders(at->path(), pid, sockets, held, with_holder);
    }
    for (const auto& [link, socket] : sockets) {
        if (!with_holder.contains(link)) held.push_back(socket);
    }
    return held;
}

}  // namespace

bool is_listened_on(const ListenPort& port) {
    return !find_listening({port}).empty();
}

std::vector<Endpoint> listened_addresses(const ListenPort& port) {
    std::vector<Endpoint> addresses;
    for (const auto& [link, socket] : find_listening({port})) addresses.push_back(socket.address);
    return addresses;
}

std::vector<PortHolder> find_port_holders(const std::vector<ListenPort>& ports) {
    std::vector<PortHolder> holders;
    for (admin::Listener& each : with_holders(find_listening(ports))) {
        if (each.process == 0) continue;
        holders.push_back({each.address.port, each.process, std::move(each.program), each.udp});
    }
    return holders;
}

std::vector<admin::Listener> list_sockets(bool with_udp) {
    std::vector<admin::Listener> sockets;
    for (auto& [link, socket] : all_listening(with_udp)) sockets.push_back(std::move(socket));
    return sockets;
}

std::vector<admin::Listener> find_listeners() {
    return with_holders(all_listening(true));
}

std::vector<admin::Listener> find_listeners(const std::vector<ListenPort>& ports) {
    return with_holders(find_listening(ports));
}

}  // namespace scrimp::app
