#include "app/cluster/invitations.h"

#include <memory>
#include <string>
#include <utility>

#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/admission/invitation_exchange.h"

namespace scrimp::app {
namespace {

void log_verdict(runtime::LineBudget& budget, const Endpoint& from,
                 service::InvitationVerdict verdict) {
    using enum service::InvitationVerdict;
    const std::string machine = "invitation: " + from.ip_text();
    // The budget must not hide who has the key.
    if (verdict == Accepted) return runtime::log_info(machine + " is accepted");
    budget.warning(machine + " is refused: " +
                   (verdict == Expired ? "its invitation has expired"
                    : verdict == Unknown
                        ? "its invitation was not created with this node's gossip key"
                        : "there were too many attempts"));
}

}  // namespace

runtime::SideProtocol invitation_protocol(const LiveConfig& live, runtime::LineBudget& budget,
                                          std::function<std::string(const Endpoint& from)> grant) {
    const auto answer = [&live, &budget, grant = std::move(grant),
                         server = std::make_shared<service::InvitationServer>(
                             runtime::kernel_nonces())](const Endpoint& from, ByteView request) {
        auto made = server->answer({runtime::now(), runtime::unix_seconds()}, from, request,
                                   live.config().gossip.envelope.keys, [&] { return grant(from); });
        log_verdict(budget, from, made.verdict);
        return std::move(made.bytes);
    };
    return {service::invitation_mark, service::invitation_request_bytes, answer};
}

}  // namespace scrimp::app
