#include "app/setup/invitation.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "admin/views/answers.h"
#include "app/setup/address.h"
#include "app/setup/command_options.h"
#include "app/setup/tunnel_lookup.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/single_request.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/admission/invitation_exchange.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

/// Room for all that `invite` prints, or a mail with it.
constexpr std::size_t invitation_input_bytes_max = std::size_t{64} * 1024;
/// For the command before the pipe, such as ssh. An open input may also stay silent for ever.
constexpr int pipe_wait_milliseconds = 5000;

/// Reads up to the end of the invitation, which may come before the end of the input.
std::string standard_input(int wait_milliseconds) {
    std::string text;
    std::array<char, 4096> some{};
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    while (text.size() < invitation_input_bytes_max && !service::parse_invitation(text) &&
           poll(&input, 1, wait_milliseconds) > 0) {
        const ssize_t got = read(STDIN_FILENO, some.data(), some.size());
        if (got <= 0) break;
        text.append(some.data(), static_cast<std::size_t>(got));
    }
    return decode_text(text).value_or(text);
}

/// The user may paste a wrapped invitation line by line.
std::string ask_for_invitation() {
    std::string text = ask_person("Invitation (it is not shown):", Answer::Pasted).value_or("");
    while (text.find("scrimp_") != std::string::npos && !service::parse_invitation(text)) {
        const auto rest =
            ask_person("It is incomplete. Paste the rest, or press Enter:", Answer::Pasted);
        if (!rest) break;
        text.append("\n").append(*rest);
    }
    return text;
}

Result<std::string> invitation_input(std::string_view argument, plan::SetupInvitationNeed need) {
    const char* const variable = std::getenv("SCRIMPLB_INVITATION");
    if (argument.empty() && variable != nullptr) argument = variable;
    if (skip(argument, "file:")) {
        const std::string path(argument);
        const auto text = runtime::read_edited_file(path, invitation_input_bytes_max);
        if (!text) return tl::unexpected(text.error());
        if (!*text) return fail("there is no file " + path + ": name the one with the invitation");
        return **text;
    }
    if (!argument.empty() && argument != "-") return std::string(argument);
    const bool asks = argument == "-" || need == plan::SetupInvitationNeed::Required;
    if (isatty(STDIN_FILENO) == 1) {
        return asks ? ask_for_invitation() : "";
    }
    if (!asks && need == plan::SetupInvitationNeed::None) return "";
    return standard_input(asks ? -1 : pipe_wait_milliseconds);
}

std::string unreachable_text(const Endpoint& balancer, const Error& error) {
    const std::string port = "open port " + std::to_string(balancer.port) + ", TCP and UDP, ";
    return "cannot be reached (" + error.message + "): check that scrimplb is running there" +
           (is_private(balancer)
                ? " and that both machines are on the same network, and " + port +
                      "between them. Without such a network, run `scrimplb setup balancer "
                      "--tunnel` there, and create a new invitation"
                : ", and " + port + "in its firewalls");
}

void note_tunnel(const admin::StatusAnswer& status, std::vector<KnownBalancer>& balancers) {
    const admin::TunnelStatus& tunnel = *status.tunnel;
    const bool has_only_tunnel = status.address.starts_with(tunnel.address + ":");
    for (KnownBalancer& each : balancers) {
        const auto peer =
            std::ranges::find(tunnel.peers, each.address.text(), &admin::TunnelPeerRow::gossip);
        if (!each.is_self && peer == tunnel.peers.end()) continue;
        const auto endpoint = parse_endpoint(each.is_self ? tunnel.endpoint : peer->endpoint);
        if (!endpoint) continue;
        each.tunnel_endpoint = *endpoint;
        each.is_tunnelled =
            !each.is_self && (has_only_tunnel || peer->address == each.address.ip_text());
    }
}

}  // namespace

Result<std::vector<KnownBalancer>> listed_balancers(const NodeClient& node) {
    return node.view<admin::MembersAnswer>("/v1/members")
        .map([&](const admin::MembersAnswer& view) {
            std::vector<KnownBalancer> found;
            for (const admin::MemberRow& member : view.members) {
                if (member.role != service::Role::LoadBalancer || swim::is_gone(member.state))
                    continue;
                const auto address = parse_endpoint(member.address);
                if (address) found.push_back({member.name, *address, member.self});
            }
            std::ranges::stable_partition(found, &KnownBalancer::is_self);
            return found;
        });
}

void add_tunnel_facts(const NodeClient& node, std::vector<KnownBalancer>& balancers) {
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    if (status && status->tunnel) note_tunnel(*status, balancers);
}

Result<std::vector<KnownBalancer>> living_balancers(const NodeClient& node) {
    Result<std::vector<KnownBalancer>> balancers = listed_balancers(node);
    if (balancers) add_tunnel_facts(node, *balancers);
    return balancers;
}

service::Invitation invitation_to(std::vector<Endpoint> balancers, const wire::Keyring& keys,
                                  Duration lifetime) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(lifetime).count();
    balancers.resize(std::min(balancers.size(), service::invitation_addresses_max));
    service::Invitation made{
        .id = static_cast<std::uint32_t>(runtime::kernel_seed()),
        .expires = static_cast<std::uint32_t>(runtime::unix_seconds() + seconds),
        .balancers = std::move(balancers)};
    made.secret = service::invitation_secret(keys, made.id, made.expires);
    return made;
}

Result<service::Invitation> make_invitation(const Config& config, const NodeClient& node,
                                            Duration lifetime) {
    const auto balancers = living_balancers(node);
    if (!balancers) return tl::unexpected(balancers.error());
    if (!config.load_balancer) {
        return fail("this machine is a backend: run `scrimplb invite` on a balancer" +
                    (balancers->empty() ? "" : ", such as " + balancers->front().name));
    }
    if (balancers->empty()) {
        return fail("this balancer does not know its address yet: `scrimplb status` says why");
    }
    if (const Endpoint& own = balancers->front().address; own == own.on_loopback()) {
        return fail("this node listens on " + own.ip_text() +
                    " only, where no other machine reaches it: run `scrimplb setup balancer " +
                    "--tunnel` first, or with --address for a private network");
    }
    // The private address first: a machine that reaches it needs no tunnel.
    std::vector<Endpoint> addresses;
    for (const KnownBalancer& each : *balancers) {
        if (!config.tunnel || !config.tunnel->network.contains(each.address))
            addresses.push_back(each.address);
        if (each.tunnel_endpoint) addresses.push_back(*each.tunnel_endpoint);
    }
    service::Invitation invitation =
        invitation_to(std::move(addresses), config.gossip.envelope.keys, lifetime);
    if (const auto& tunnel = config.tunnel; tunnel && !tunnel->hostname.empty()) {
        invitation.hostname =
            service::TunnelHostname{tunnel->hostname, tunnel->endpoint->port}.text();
    }
    return invitation;
}

Result<std::optional<service::Invitation>> read_invitation(const std::string& argument,
                                                           plan::SetupInvitationNeed need) {
    const Result<std::string> text = invitation_input(argument, need);
    if (!text) return tl::unexpected(text.error());
    if (!trimmed(*text).empty()) return service::parse_invitation(*text);
    if (argument.empty() && need != plan::SetupInvitationNeed::Required) return std::nullopt;
    return fail(
        "an invitation is needed: run `scrimplb invite` on a balancer, and give its output on "
        "standard input, in SCRIMPLB_INVITATION or as file:PATH");
}

Result<Grant> redeem_invitation(const service::Invitation& invitation) {
    std::string fault;
    int fault_rank = -1;
    for (const Endpoint& balancer :
         with_resolved_addresses(invitation.balancers, {invitation.hostname})) {
        const service::InvitationClient client(invitation, runtime::kernel_nonces());
        // A node that refuses the connection closes it, which the client reports as no answer.
        const Result<Bytes> answer =
            runtime::await_answer(balancer, client.request(), service::invitation_answer_bytes_max);
        Result<Grant> grant = answer ? client.read_answer(*answer).and_then(parse_grant)
                                     : fail(unreachable_text(balancer, answer.error()));
        if (grant) {
            grant->answered_at = balancer;
            if (auto& offer = grant->tunnel)
                offer->endpoints = with_resolved_addresses(offer->endpoints, offer->hostnames);
            return grant;
        }
        const int rank = answer ? 2 : is_private(balancer) ? 0 : 1;
        if (rank <= fault_rank) continue;
        fault_rank = rank;
        fault = "the balancer at " + balancer.text() + " " + grant.error().message;
    }
    return fail(fault);
}

}  // namespace scrimp::app
