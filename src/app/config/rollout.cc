#include "app/config/sections.h"

#include "app/config/config.h"
#include "app/config/fields.h"
#include "app/config/rows.h"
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
constexpr ValueType command_timeout = takes::duration(seconds{1}, minutes{10});

/// Returns what is wrong with a runtime-socket, or "". An empty `socket` means "off".
std::string fault_of_socket(const std::string& socket, const std::string& generator) {
    const proxy::Generator* const row = proxy::find_generator(generator);
    if (row == nullptr || row->socket_fault == nullptr) {
        const auto has = [](const proxy::Generator& each) { return each.socket_fault != nullptr; };
        return "is for the generators " + proxy::generator_names(has) +
               " only, but the generator is '" + generator + "'";
    }
    if (socket.starts_with('/') && socket.size() > runtime::socket_path_bytes_max) {
        return "is longer than the " + std::to_string(runtime::socket_path_bytes_max) +
               " bytes that a socket's path may have";
    }
    return std::string(row->socket_fault(socket));
}

void read_runtime_socket(const Setting& key, LoadBalancerConfig& to) {
    std::string socket;
    key.into(socket);
    if (socket.empty()) return;
    to.rollout.runtime_socket = equal_but_for_case(socket, "off") ? "" : socket;
}

constexpr auto rollout_table = std::to_array<BalancerRow>({
    {"check-command", takes::command, in_words("the generator's"), Shown::Program, Needs::Restart,
     "the command that checks a new configuration; `[]` disables the check",
     [](const Setting& key, auto& to) { key.into(to.check_command); }},
    {"reload-command", takes::command, in_words("the generator's"), Shown::Program, Needs::Restart,
     "the command that reloads the proxy; `[]` disables the reload",
     [](const Setting& key, auto& to) { key.into(to.reload_command); }},
    {"check-timeout", command_timeout, R"("30s")", Shown::All, Needs::Restart,
     "the timeout of `check-command`",
     [](const Setting& key, auto& to) { key.into(to.rollout.check_timeout); }},
    {"reload-timeout", command_timeout, R"("30s")", Shown::All, Needs::Restart,
     "the timeout of `reload-command`",
     [](const Setting& key, auto& to) { key.into(to.rollout.reload_timeout); }},
    {"reload-burst", takes::number(1, 1000), "10", Shown::All, Needs::Restart,
     "how many reloads can follow each other without a pause; urgent changes can use twice as many",
     [](const Setting& key, auto& to) { key.into(to.rollout.reload_burst); }},
    {"reload-interval", takes::duration(milliseconds{10}, hours{1}), R"("1s")", Shown::All,
     Needs::Restart, "the minimum time between further reloads",
     [](const Setting& key, auto& to) { key.into(to.rollout.reload_interval); }},
    {"old-workers-max", takes::number(0, 1000), in_words("depends on free memory"), Shown::All,
     Needs::Restart,
     "delay new backends while proxy workers from this many reloads are still running; `0` for no "
     "limit",
     [](const Setting& key, auto& to) {
         if (const auto most = key.number()) to.rollout.old_workers_max = *most;
     }},
    {"old-workers-wait", takes::duration(Duration::zero(), hours{24}), R"("5m")", Shown::All,
     Needs::Restart, "the maximum delay that old workers can cause for new backends",
     [](const Setting& key, auto& to) { key.into(to.rollout.old_workers_wait); }},
    {"runtime-socket", takes::path, in_words("the generator's"), Shown::All, Needs::Restart,
     "the proxy's stats socket or admin API, or `off` to apply every change with a reload",
     read_runtime_socket},
    {"activation-socket", takes::path, no_default, Shown::All, Needs::Restart,
     "the socket of the [root helper](security.md#a-node-without-root). Requires `state-dir`",
     [](const Setting& key, auto& to) { key.into(to.rollout.activation_socket); }},
});

}  // namespace

std::span<const BalancerRow> rollout_rows() {
    return rollout_table;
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
                     ", and needs a generator-target, the file that the root helper writes");
    }
    if (config.state_dir.empty()) {
        fields.refuse_below(key,
                            "activation-socket: needs a state-dir, where the node keeps its copy "
                            "of the generator-target file");
    }
}

}  // namespace scrimp::app
