#include "app/tunnel/helper_client.h"

#include <algorithm>
#include <utility>

#include "runtime/host/log.h"
#include "runtime/host/single_request.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr Duration report_interval = std::chrono::seconds{5};
/// While the helper is away or a first handshake is awaited, for which `setup` waits.
constexpr Duration eager_report_interval = std::chrono::seconds{1};

}  // namespace

TunnelHelperClient::TunnelHelperClient(boost::asio::io_context& loop, std::string socket)
    : loop_(loop), socket_(std::move(socket)), timer_(loop, [this](Instant) { send(); }) {}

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
        for (const Applied& applied : waiting) applied(report_.fault);
    };
    runtime::send_request(loop_, socket_, to_bytes(json_text(struct_json(*wanted_)) + "\n"),
                          service::tunnel_message_bytes_max, lifetime_.guard(answered));
}

void TunnelHelperClient::take(const Result<Bytes>& answer) {
    const auto read = answer.and_then(
        [](const Bytes& bytes) { return parse_struct<service::TunnelReport>(text_of(bytes)); });
    const std::string before = report_.fault;
    report_ = read.value_or(service::TunnelReport{
        .fault = "the tunnel is down, since scrimplb-tunnel does not answer; see why: journalctl "
                 "-u scrimplb-tunnel. Then: systemctl start scrimplb-tunnel"});
    if (report_.fault != before) {
        report_.fault.empty() ? runtime::log_info("the tunnel works again")
                              : runtime::log_warning(report_.fault);
    }
    const auto is_awaited = [](const service::PeerReport& peer) {
        return peer.handshake == 0 && !peer.is_silent;
    };
    const bool is_eager = !read || std::ranges::any_of(report_.peers, is_awaited);
    timer_.arm(runtime::now() + (is_eager ? eager_report_interval : report_interval));
}

}  // namespace scrimp::app
