#include "app/tunnel_helper/handover_file.h"

#include <unistd.h>

#include <cstdint>
#include <utility>

#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// The removal of the package deletes it.
constexpr const char* handover_path = "/run/scrimplb-tunnel.json";
/// After a longer stop, peers may have been revoked, and routers have forgotten their mappings.
constexpr std::int64_t handover_seconds_max = 60;

}  // namespace

void write_handover_file(service::TunnelHandover handover) {
    const Result<void> written =
        runtime::replace_file(handover_path, json_text(struct_json(std::move(handover))));
    if (!written) runtime::log_warning(written.error().message);
}

std::optional<service::TunnelHandover> take_handover_file(const std::string& public_key) {
    const auto text = runtime::read_file(handover_path, service::tunnel_message_bytes_max);
    (void)unlink(handover_path);
    if (!text || !*text) return std::nullopt;
    auto handover = parse_struct<service::TunnelHandover>(**text);
    if (!handover || handover->public_key != public_key) return std::nullopt;
    const std::int64_t age = runtime::unix_seconds() - handover->stopped_at;
    if (age < 0 || age > handover_seconds_max) return std::nullopt;
    return *std::move(handover);
}

}  // namespace scrimp::app
