#include "app/cluster/public_members.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "app/state/state_directory.h"
#include "app/state/state_files.h"
#include "base/endpoint.h"
#include "providers/providers.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "service/sites/snapshot.h"
#include "wire/packet.h"

namespace scrimp::app {
namespace {

constexpr std::string_view accepted = "accepted\n";
constexpr std::string_view refused = "refused\n";

std::string answer_path(const Config& config) {
    return runtime::state::public_members.path(config.state_dir, config.state_name());
}

runtime::Stored<bool> read_public_answer(const Config& config) {
    const auto parse = [](std::string_view text, std::size_t*) -> Result<bool> {
        if (text != accepted && text != refused) return fail("it has no known answer");
        return text == accepted;
    };
    auto stored =
        runtime::read_stored<bool>(runtime::state::public_members, answer_path(config), parse);
    if (stored.state == runtime::FileState::Missing &&
        was_recorded(config.state_dir, config.state_name(), answer_path(config)))
        stored.fault = answer_path(config) + " was deleted";
    return stored;
}

bool remembers_public_members(const Config& config) {
    const auto members =
        runtime::read_stored<std::vector<service::SnapshotMember>>(
            runtime::state::members,
            runtime::state::members.path(config.state_dir, config.state_name()),
            [](std::string_view text, std::size_t*) { return service::parse_snapshot(text); })
            .value;
    const std::vector<Network> internal = private_networks();
    return members && std::ranges::any_of(*members, [&](const service::SnapshotMember& member) {
               return !is_allowed(member.endpoint, internal);
           });
}

}  // namespace

bool accepts_public_members(const Config& config) {
    const bool is_needed =
        config.gossip.allowed_networks.empty() && wire::accepts_plaintext(config.gossip.envelope);
    if (!is_needed || config.state_dir.empty()) return false;
    const runtime::Stored<bool> found = read_public_answer(config);
    return found.value ? *found.value : found.fault.empty() && remembers_public_members(config);
}

void decide_public_members(Config& config) {
    if (!config.load_balancer) return;
    const bool accepts = accepts_public_members(config);
    if (accepts) config.gossip.plaintext_networks.clear();
    if (config.state_dir.empty()) return;
    runtime::report_loss(runtime::state::public_members, answer_path(config),
                         read_public_answer(config));
    auto written = make_state_directory(config.state_dir);
    if (written) written = runtime::replace_file(answer_path(config), accepts ? accepted : refused);
    if (!written && accepts) runtime::log_warning("memory: " + written.error().message);
}

void accept_neighbours(swim::Config& gossip, const Endpoint& own) {
    if (gossip.plaintext_networks.empty()) return;
    const auto found = providers::enumerate_network();
    for (const auto& each : found.value_or(std::vector<providers::InterfaceAddress>())) {
        if (each.address.ip != own.ip || each.prefix == 0) continue;
        gossip.plaintext_networks.push_back(network_of(each.address, each.prefix));
    }
}

}  // namespace scrimp::app
