#include "app/balancer/host_network.h"

#include <algorithm>
#include <bit>
#include <fstream>
#include <iterator>
#include <sstream>

#include "base/bytes.h"
#include "providers/providers.h"

namespace scrimp::app {
namespace {

/// Returns the words of each line of a file in /proc.
std::vector<std::vector<std::string>> read_proc_table(const char* path) {
    std::vector<std::vector<std::string>> rows;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        std::istringstream words(line);
        rows.emplace_back(std::istream_iterator<std::string>(words),
                          std::istream_iterator<std::string>());
    }
    return rows;
}

/// The kernel prints an IPv4 address as a number in the machine's byte order.
void add_router(service::HostNetwork& host, const std::string& hex) {
    Bytes bytes = parse_hex(hex).value_or(Bytes());
    if (bytes.size() == 4 && std::endian::native == std::endian::little)
        std::ranges::reverse(bytes);
    if (const auto router = endpoint_from_bytes(bytes, 0)) host.routers.push_back(*router);
}

service::HostNetwork read_default_routes() {
    constexpr std::size_t ipv4_gateway_column = 2;
    constexpr std::size_t ipv4_mask_column = 7;
    constexpr std::size_t ipv6_prefix_column = 1;
    constexpr std::size_t ipv6_gateway_column = 4;
    service::HostNetwork host;
    for (const auto& row : read_proc_table("/proc/net/route")) {
        if (row.size() <= ipv4_mask_column || row[ipv4_mask_column] != "00000000") continue;
        host.default_interfaces.push_back(row.front());
        add_router(host, row[ipv4_gateway_column]);
    }
    for (const auto& row : read_proc_table("/proc/net/ipv6_route")) {
        // The kernel's route that rejects packets is on `lo`.
        if (row.size() <= ipv6_gateway_column || row[ipv6_prefix_column] != "00" ||
            row.back() == "lo")
            continue;
        host.default_interfaces.push_back(row.back());
        add_router(host, row[ipv6_gateway_column]);
    }
    return host;
}

}  // namespace

service::HostNetwork read_host_network() {
    service::HostNetwork host = read_default_routes();
    for (const providers::InterfaceAddress& each :
         providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>())) {
        if (each.up && each.global && each.lasting)
            host.addresses.push_back({each.interface, each.address, each.prefix});
    }
    for (const char* const name : {"sys_vendor", "product_name", "chassis_asset_tag"}) {
        std::ifstream file(std::string("/sys/class/dmi/id/") + name);
        std::string line;
        std::getline(file, line);
        host.vendor.append(line).append("\n");
    }
    return host;
}

}  // namespace scrimp::app
