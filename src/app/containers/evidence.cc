#include "app/containers/evidence.h"

#include <arpa/inet.h>
#include <linux/if_bridge.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/container_addresses.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "service/application/application.h"

namespace scrimp::app {
namespace {

/// Room for a bridge that has learned 65,536 addresses.
constexpr std::size_t sysfs_bytes_max = std::size_t{1} << 20;

std::string sysfs_text(const std::filesystem::path& path) {
    return runtime::read_file(path, sysfs_bytes_max).value_or("").value_or("");
}

std::vector<std::filesystem::path> veth_bridge_ports() {
    std::vector<std::filesystem::path> ports;
    std::error_code error;
    for (std::filesystem::directory_iterator each("/sys/class/net", error), end;
         !error && each != end; each.increment(error)) {
        if (each->path().filename().string().starts_with("veth") &&
            access((each->path() / "brport").c_str(), F_OK) == 0)
            ports.push_back(each->path());
    }
    return ports;
}

/// Whether the port's bridge has learned one of the addresses on that port.
bool leads_to_any(const std::filesystem::path& port, const std::vector<std::string>& macs) {
    const std::string number(trimmed(sysfs_text(port / "brport/port_no"), "\n"));
    const std::string table = sysfs_text(port / "brport/bridge/brforward");
    __fdb_entry entry{};
    for (std::size_t at = 0; at + sizeof entry <= table.size(); at += sizeof entry) {
        std::memcpy(&entry, &table[at], sizeof entry);
        if (fmt::format("{:#x}", entry.port_hi << 8 | entry.port_no) == number &&
            std::ranges::count(macs, fmt::format("{:02x}", fmt::join(entry.mac_addr, ":"))) > 0)
            return true;
    }
    return false;
}

/// A bridge learns an address only from a frame, so this makes the container respond to ARP. The
/// datagram is empty, and is not sent through a router.
void wake_bridge(const std::string& ip) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(service::discard_port);
    if (inet_pton(AF_INET, ip.c_str(), &address.sin_addr) != 1) return;
    const int sender = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (sender < 0) return;
    sendto(sender, "", 0, MSG_DONTROUTE, reinterpret_cast<sockaddr*>(&address), sizeof address);
    close(sender);
}

std::vector<AddressEvidence> interface_evidence(const plan::ContainerNetwork& network) {
    const std::vector<std::filesystem::path> ports = veth_bridge_ports();
    if (ports.empty() || network.mac_addresses.empty()) return {};
    for (const auto& [name, ip] : network.addresses) wake_bridge(ip);
    std::vector<AddressEvidence> found;
    for (const std::filesystem::path& port : ports) {
        if (leads_to_any(port, network.mac_addresses))
            found.push_back({port / "uevent", "IFINDEX=" + sysfs_text(port / "ifindex")});
    }
    return found;
}

}  // namespace

std::vector<AddressEvidence> find_evidence(const plan::Container& container,
                                           const plan::ContainerNetwork& network) {
    const std::string process = fmt::format("/proc/{}/", container.process_id);
    std::vector<AddressEvidence> found{{process + "cgroup", container.id}};
    if (!evidence_holds(found.front())) return interface_evidence(network);
    // `docker network disconnect` releases an address while the process keeps running.
    for (const auto& [name, ip] : network.addresses) {
        const AddressEvidence address{process + "net/fib_trie", "-- " + ip + "\n"};
        if (evidence_holds(address)) found.push_back(address);
    }
    return found;
}

}  // namespace scrimp::app
