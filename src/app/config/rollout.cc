#include "app/config/sections.h"

#include "app/config/config.h"
#include "app/config/fields.h"
#include "base/strings.h"
#include "proxy/engines.h"
#include "runtime/http/server.h"

namespace scrimp::app {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

/// With a shorter limit, a healthy nginx with thousands of applications would time out on a busy
/// machine. A command that runs for longer than the maximum certainly hangs.
constexpr Duration command_timeout_min = seconds{1};
constexpr Duration command_timeout_max = minutes{10};

constexpr int reload_burst_max = 1000;
constexpr Duration reload_interval_min = milliseconds{10};
constexpr Duration reload_interval_max = hours{1};

constexpr int old_workers_most = 1000;
constexpr Duration old_workers_wait_max = hours{24};

/// Returns what is wrong with a runtime-socket, or "". An empty `socket` means "off".
std::string fault_of_socket(const std::string& socket, const std::string& generator) {
    const proxy::Generator* const row = proxy::find_generator(generator);
    if (row == nullptr || row->socket_fault == nullptr) {
        const auto has = [](const proxy::Generator& each) { return each.socket_fault != nullptr; };
        return "is for the generators " + proxy::generator_names(has) + " only, and it is '" +
               generator + "'";
    }
    if (socket.starts_with('/') && socket.size() > runtime::socket_path_bytes_max) {
        return "is longer than the " + std::to_string(runtime::socket_path_bytes_max) +
               " bytes that a socket's path may have";
    }
    return std::string(row->socket_fault(socket));
}

}  // namespace

RolloutSettings read_rollout(Fields& fields) {
    RolloutSettings read;
    const auto duration = [&fields](const char* key, Duration& value, Duration least,
                                    Duration most) {
        value = fields.duration(key, least, most).value_or(value);
    };
    duration("check-timeout", read.check_timeout, command_timeout_min, command_timeout_max);
    duration("reload-timeout", read.reload_timeout, command_timeout_min, command_timeout_max);
    if (const auto burst = fields.number("reload-burst", 1, reload_burst_max)) {
        read.reload_burst = static_cast<unsigned>(*burst);
    }
    duration("reload-interval", read.reload_interval, reload_interval_min, reload_interval_max);
    if (const auto most = fields.number("old-workers-max", 0, old_workers_most)) {
        read.old_workers_max = static_cast<std::uint32_t>(*most);
    }
    duration("old-workers-wait", read.old_workers_wait, Duration::zero(), old_workers_wait_max);
    if (const auto socket = fields.text("runtime-socket"); socket && !socket->empty()) {
        read.runtime_socket = equal_but_for_case(*socket, "off") ? "" : *socket;
    }
    read.activation_socket = fields.text("activation-socket").value_or("");
    return read;
}

void check_rollout(Fields& fields, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    constexpr const char* key = "load-balancer-config";
    if (const auto& socket = given.rollout.runtime_socket) {
        const std::string fault = fault_of_socket(*socket, given.generator);
        if (!fault.empty()) fields.refuse_below(key, "runtime-socket: " + fault);
    }
    if (given.rollout.activation_socket.empty()) return;
    const auto is_served = [](const proxy::Generator& row) { return row.serves_generation; };
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row == nullptr || !is_served(*row) || given.generator_target.empty()) {
        fields.refuse_below(
            key, "activation-socket: is for " + proxy::generator_names(is_served) +
                     ", and needs a generator-target, which the helper behind it writes");
    }
    if (config.state_dir.empty()) {
        fields.refuse_below(key,
                            "activation-socket: needs a state-dir, where our own copy of the "
                            "target is kept");
    }
}

}  // namespace scrimp::app
