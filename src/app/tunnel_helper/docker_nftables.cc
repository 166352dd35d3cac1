#include "app/tunnel_helper/docker_nftables.h"

#include <cstdint>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "runtime/host/command.h"
#include "service/tunnel/addresses.h"

namespace scrimp::app {
namespace {

constexpr const char* docker_table = "docker-bridges";
constexpr const char* docker_forward_chain = "filter-FORWARD";
constexpr std::string_view docker_rule_comment = R"(comment "scrimplb tunnel")";

std::optional<std::uint64_t> docker_rule_handle(std::string_view listing) {
    const std::string marker = std::string(docker_rule_comment) + " # handle ";
    const std::size_t found = listing.find(marker);
    if (found == std::string_view::npos) return std::nullopt;
    listing.remove_prefix(found + marker.size());
    return ascii::parse_integer<std::uint64_t>(take_line(listing));
}

}  // namespace

std::string list_docker_table() {
    return runtime::ask_program_for({"nft", "--handle", "list", "table", "ip", docker_table},
                                    runtime::program_answer_bytes_max)
        .value_or("");
}

bool is_docker_bridge(const std::string& listing, const std::string& interface) {
    return listing.find(fmt::format(R"("{}")", interface)) != std::string::npos;
}

Result<void> add_docker_table_rule(const std::string& listing) {
    if (docker_rule_handle(listing)) return {};
    const std::string command =
        fmt::format(R"(insert rule ip {} {} iifname "{}" ct status dnat accept {})", docker_table,
                    docker_forward_chain, service::tunnel_interface, docker_rule_comment);
    return runtime::ask_program({"nft", command}).map([](const std::string&) {});
}

void remove_docker_table_rule() {
    const auto handle = docker_rule_handle(list_docker_table());
    if (!handle) return;
    (void)runtime::ask_program({"nft", "delete", "rule", "ip", docker_table, docker_forward_chain,
                                "handle", std::to_string(*handle)});
}

}  // namespace scrimp::app
