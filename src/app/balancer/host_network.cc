#include "app/balancer/host_network.h"

#include <fstream>
#include <iterator>
#include <sstream>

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

std::vector<std::string> default_route_interfaces() {
    constexpr std::size_t ipv4_mask_column = 7;
    std::vector<std::string> names;
    for (const auto& row : read_proc_table("/proc/net/route")) {
        if (row.size() > ipv4_mask_column && row[ipv4_mask_column] == "00000000")
            names.push_back(row.front());
    }
    // The second column is the prefix length. The kernel's route that rejects packets is on `lo`.
    for (const auto& row : read_proc_table("/proc/net/ipv6_route")) {
        if (row.size() > 1 && row[1] == "00" && row.back() != "lo") names.push_back(row.back());
    }
    return names;
}

}  // namespace

service::HostNetwork read_host_network() {
    service::HostNetwork host{.default_interfaces = default_route_interfaces()};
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
