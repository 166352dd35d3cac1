#include "app/setup/invitation.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "admin/views/answers.h"
#include "app/setup/manner.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/unix_stream.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"
#include "service/admission/invitation_exchange.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

/// Room for all that `invite` prints, or a mail with it.
constexpr std::size_t invitation_input_bytes_max = std::size_t{64} * 1024;
constexpr Duration exchange_longest = std::chrono::seconds{5};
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

Result<std::string> invitation_input(std::string_view argument, WithoutInvitation otherwise) {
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
    const bool asks = argument == "-" || otherwise == WithoutInvitation::Asks;
    if (isatty(STDIN_FILENO) == 1) {
        return asks ? ask_person("Invitation (it is not shown):", Answer::Hidden).value_or("") : "";
    }
    if (!asks && otherwise == WithoutInvitation::GoesOn) return "";
    return standard_input(asks ? -1 : pipe_wait_milliseconds);
}

/// The error continues a sentence that begins with the balancer.
Result<std::string> exchange_with(const Endpoint& balancer, ByteView request) {
    using boost::asio::ip::tcp;
    boost::asio::io_context loop;
    tcp::socket socket(loop);
    boost::system::error_code error = boost::asio::error::timed_out;
    socket.async_connect(runtime::socket_endpoint<tcp>(balancer, false),
                         [&error](const boost::system::error_code& ended) { error = ended; });
    loop.run_for(exchange_longest);
    if (error) {
        return fail(
            "cannot be reached (" + lower(error.message()) +
            "): see whether scrimplb runs there and both machines are in one network, and " +
            "open port " + std::to_string(balancer.port) + ", TCP and UDP, between them");
    }
    runtime::UnixStream stream(socket.release(error), runtime::now() + exchange_longest);
    // A node that refuses the connection closes it, which the client reports as no answer.
    return stream.write(text_of(request))
        .and_then([&] { return stream.read(service::invitation_answer_bytes_max); })
        .value_or("");
}

}  // namespace

Result<std::vector<KnownBalancer>> living_balancers(const NodeClient& node) {
    return node.view<admin::MembersAnswer>("/v1/members").map([](const admin::MembersAnswer& view) {
        std::vector<KnownBalancer> found;
        for (const admin::MemberRow& member : view.members) {
            if (member.role != service::Role::LoadBalancer || swim::is_gone(member.state)) continue;
            const auto address = parse_endpoint(member.address);
            if (address) found.push_back({member.name, *address, member.self});
        }
        std::ranges::stable_partition(found, &KnownBalancer::is_self);
        return found;
    });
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
                    "--address ADDRESS` first");
    }
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(lifetime).count();
    service::Invitation made{
        .id = static_cast<std::uint32_t>(runtime::kernel_seed()),
        .expires = static_cast<std::uint32_t>(runtime::unix_seconds() + seconds)};
    made.secret = service::invitation_secret(config.gossip.envelope.keys, made.id, made.expires);
    for (const KnownBalancer& each : *balancers) {
        if (made.balancers.size() == service::invitation_addresses_max) break;
        made.balancers.push_back(each.address);
    }
    return made;
}

Result<std::optional<service::Invitation>> read_invitation(const std::string& argument,
                                                           WithoutInvitation otherwise) {
    const Result<std::string> text = invitation_input(argument, otherwise);
    if (!text) return tl::unexpected(text.error());
    if (!trimmed(*text).empty()) return service::parse_invitation(*text);
    if (argument.empty() && otherwise != WithoutInvitation::Asks) return std::nullopt;
    return fail(
        "an invitation is needed: run `scrimplb invite` on a balancer, and give its output on "
        "standard input, in SCRIMPLB_INVITATION or as file:PATH");
}

Result<Grant> redeem_invitation(const service::Invitation& invitation) {
    std::string first_fault;
    for (const Endpoint& balancer : invitation.balancers) {
        const service::InvitationClient client(invitation, runtime::kernel_nonces());
        Result<Grant> grant =
            exchange_with(balancer, client.request())
                .and_then(
                    [&](const std::string& answer) { return client.read_answer(view_of(answer)); })
                .and_then([](const std::string& text) { return parse_grant(text); });
        if (grant) return grant;
        if (!first_fault.empty()) continue;
        first_fault = "the balancer at " + balancer.text() + " " + grant.error().message;
    }
    return fail(first_fault);
}

}  // namespace scrimp::app
