#include "app/tunnel/helper_client.h"

#include <algorithm>
#include <utility>

#include "problems/cluster_kinds.h"
#include "runtime/host/log.h"
#include "runtime/host/single_request.h"
#include "service/tunnel/addresses.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr Duration report_interval = std::chrono::seconds{5};
/// While the helper is away or a first handshake is awaited, for which `setup` waits.
constexpr Duration eager_report_interval = std::chrono::seconds{1};

}  // namespace

TunnelHelperClient::TunnelHelperClient(boost::asio::io_context& loop, std::string socket,
                                       std::function<void()> reported)
    : loop_(loop),
      socket_(std::move(socket)),
      reported_(std::move(reported)),
      timer_(loop, [this](Instant) { send(); }) {}

void TunnelHelperClient::want(service::WantedTunnel wanted) {
    if (wanted_ == wanted) return;
    wanted_ = std::move(wanted);
    send();
}

void TunnelHelperClient::confirm(Applied applied) {
    waiting_.push_back(std::move(applied));
    send();
}

void TunnelHelperClient::send() {
    is_outdated_ = std::exchange(is_asking_, true);
    if (is_outdated_) return;
    const auto answered = [this,
                           waiting = std::exchange(waiting_, {})](const Result<Bytes>& answer) {
        is_asking_ = false;
        take(answer);
        if (is_outdated_) send();
        const bool is_applied = report_.problem.is(problems::ip_forwarding_off) ||
                                report_.problem.is(problems::docker_blocks_tunnel);
        for (const Applied& applied : waiting) applied(is_applied ? "" : report_.problem.text());
        reported_();
    };
    runtime::send_request(loop_, socket_, to_bytes(json_text(struct_json(*wanted_)) + "\n"),
                          service::tunnel_message_bytes_max, lifetime_.guard(answered));
}

void TunnelHelperClient::take(const Result<Bytes>& answer) {
    const auto read = answer.and_then(
        [](const Bytes& bytes) { return parse_struct<service::TunnelReport>(text_of(bytes)); });
    const Problem before = report_.problem;
    report_ = read.value_or(service::TunnelReport{
        .problem = {&problems::tunnel_down, service::tunnel_interface,
                    "The tunnel is down because the service scrimplb-tunnel is not running.",
                    "Run `systemctl start scrimplb-tunnel`. If that fails, read `journalctl -u "
                    "scrimplb-tunnel`."}});
    if (report_.problem != before) {
        report_.problem ? runtime::log_warning(report_.problem.text())
                        : runtime::log_info("the tunnel works again");
    }
    const auto is_awaited = [](const service::PeerReport& peer) {
        return peer.handshake == 0 && !peer.is_silent;
    };
    const bool is_eager = !read || std::ranges::any_of(report_.peers, is_awaited);
    timer_.arm(runtime::now() + (is_eager ? eager_report_interval : report_interval));
}

}  // namespace scrimp::app
