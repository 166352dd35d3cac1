#include "app/balancer/connection_sweep.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <iterator>
#include <set>
#include <utility>

#include "app/balancer/long_lived.h"
#include "app/engines/common/processes.h"
#include "runtime/host/process_sockets.h"
#include "runtime/host/socket_table.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

using runtime::OutgoingConnection;

bool is_unix_target(const service::SiteTarget& target) {
    return target.address.starts_with('/');
}

bool has_sweep_target(const ConnectionSweep& sweep) {
    return !sweep.target.address.empty();
}

/// Returns the connections of ConnectionSweep::clients, whichever process holds them.
Result<std::vector<runtime::IncomingConnection>> client_connections(const ConnectionSweep& sweep) {
    const std::set<Network> clients(sweep.clients.begin(), sweep.clients.end());
    std::set<std::pair<bool, int>> prefixes;
    for (const Network& each : clients) prefixes.emplace(each.base.is_ipv4(), each.prefix);
    const auto is_other = [&](const runtime::IncomingConnection& connection) {
        return std::ranges::none_of(prefixes, [&](const auto& each) {
            return each.first == connection.peer.is_ipv4() &&
                   clients.contains(network_of(connection.peer, each.second));
        });
    };
    auto connections = runtime::list_incoming_connections(sweep.ports);
    if (connections) std::erase_if(*connections, is_other);
    return connections;
}

/// Returns the sockets of the processes that may hold old connections, or nothing if this user may
/// not see them. A process that still listens is never an old worker.
std::optional<runtime::SocketsByInode> old_sockets(const ConnectionSweep& sweep,
                                                   const SweptProxy& proxy) {
    if (proxy.program.empty()) return std::nullopt;
    const auto listeners = runtime::tcp_listeners().value_or(std::vector<runtime::TcpListener>());
    runtime::SocketsByInode all;
    for (const std::filesystem::path& process : find_local_processes(proxy.program)) {
        auto sockets = runtime::sockets_of_process(process);
        if (!sockets) return std::nullopt;
        const auto is_held = [&sockets](const runtime::TcpListener& each) {
            return sockets->contains(each.inode);
        };
        if (proxy.reloads_in_place || !has_sweep_target(sweep) ||
            (runtime::process_started_at(process) <= sweep.started_by &&
             std::ranges::none_of(listeners, is_held)))
            all.merge(*sockets);
    }
    return all;
}

/// One run of sweep_connections().
class TargetSweeper {
  public:
    TargetSweeper(const ConnectionSweep& sweep, const SweptProxy& proxy)
        : sweep_(sweep), knows_proxy_(!proxy.program.empty()), sockets_(old_sockets(sweep, proxy)) {
        const std::uint64_t now = milliseconds_since_boot();
        swept_ = {.traffic = sweep.target.traffic,
                  .is_unix = is_unix_target(sweep.target),
                  .is_marked = proxy.marks_long_lived,
                  .is_retired = sockets_ && !proxy.reloads_in_place,
                  .since_lockout = std::chrono::milliseconds(now - std::min(now, sweep.locked_at))};
        if (sweep.sockets && !swept_.is_retired)
            first_found_.emplace(sweep.sockets->begin(), sweep.sockets->end());
        if (sockets_ || !knows_proxy_) return;
        const auto user = worker_user(proxy.program);
        proxy_user_ = user ? user->id : 0;
    }

    SweepResult run(std::vector<OutgoingConnection> connections,
                    const std::vector<runtime::IncomingConnection>& incoming) {
        std::set<std::uint32_t> clients;
        for (const runtime::IncomingConnection& each : incoming) {
            if (is_held(each.inode, each.user)) clients.insert(each.inode);
        }
        if (!sweep_.clients.empty() && clients.empty()) return result_;
        std::set<std::uint32_t> long_lived;
        for (OutgoingConnection& each : connections) {
            if (!is_old(each)) continue;
            read_mark(each);
            if (is_long_lived(each, swept_)) {
                long_lived.insert(each.inode);
            } else {
                result_.remaining.push_back(each.inode);
            }
        }
        if (sweep_.is_dry_run) {
            result_.long_lived.assign(long_lived.begin(), long_lived.end());
        } else if (!has_sweep_target(sweep_) ||
                   (!long_lived.empty() && !clients.empty() && swept_.is_retired)) {
            close_all(clients, runtime::destroy_incoming_connections);
        } else if (!long_lived.empty()) {
            close_all(long_lived, [this](const auto& inodes) {
                return parse_endpoint(sweep_.target.address).and_then([&](const Endpoint& to) {
                    return runtime::destroy_outgoing_connections(to, inodes);
                });
            });
        }
        return result_;
    }

  private:
    [[nodiscard]] bool is_old(const OutgoingConnection& connection) const {
        if (first_found_ && !first_found_->contains(connection.inode)) return false;
        return is_held(connection.inode, connection.user.value_or(proxy_user_));
    }

    [[nodiscard]] bool is_held(std::uint32_t inode, std::uint32_t user) const {
        if (sockets_) return sockets_->contains(inode);
        return !knows_proxy_ || user == proxy_user_;
    }

    [[nodiscard]] Result<runtime::Descriptor> borrow(std::uint32_t inode) const {
        if (!knows_proxy_) return fail("it does not know the processes of a custom proxy");
        if (!sockets_) return fail("that needs the root helper, or CAP_NET_ADMIN for a TCP port");
        return runtime::borrow_socket(inode, sockets_->at(inode));
    }

    /// Asks the socket itself if the kernel's table does not show whether it uses keepalive.
    void read_mark(OutgoingConnection& connection) {
        if (!swept_.is_marked || connection.has_keepalive) return;
        const auto socket = borrow(connection.inode);
        if (socket) {
            connection.has_keepalive = runtime::uses_keepalive(*socket);
        } else if (swept_.is_unix && swept_.since_lockout >= lockout_short_grace) {
            result_.error = socket.error().message;
        }
    }

    void close_all(const std::set<std::uint32_t>& inodes, const auto& destroy) {
        if (knows_proxy_) {
            if (const Result<std::size_t> closed = destroy(inodes)) {
                result_.closed = *closed;
                return;
            }
        }
        // No kernel can destroy a Unix socket, and some lack that function for TCP. But any holder
        // of a socket can shut it down.
        for (const std::uint32_t inode : inodes) {
            if (const auto socket = borrow(inode)) {
                runtime::shut_down_socket(*socket);
                ++result_.closed;
            } else {
                result_.error = socket.error().message;
                result_.remaining.push_back(inode);
            }
        }
    }

    const ConnectionSweep& sweep_;
    bool knows_proxy_;
    std::optional<runtime::SocketsByInode> sockets_;
    SweptTraffic swept_;
    std::optional<std::set<std::uint32_t>> first_found_;
    std::uint32_t proxy_user_ = 0;
    SweepResult result_;
};

}  // namespace

void visit_fields(StructFields& json, ConnectionSweep& sweep) {
    json.required("target", sweep.target.address, any_text);
    json.required("traffic", sweep.target.traffic);
    json.required("started-by", sweep.started_by);
    json.required("locked-at", sweep.locked_at);
    json.unless_empty("sockets", sweep.sockets);
    json.unless_empty("dry-run", sweep.is_dry_run);
    std::vector<std::string> clients;
    std::ranges::transform(sweep.clients, std::back_inserter(clients), &Network::text);
    json.unless_empty("clients", clients);
    json.unless_empty("ports", sweep.ports);
    if (!sweep.clients.empty()) return;
    for (const std::string& text : clients) {
        const Result<Network> network = parse_network(text);
        json.check(network.has_value());
        if (network) sweep.clients.push_back(*network);
    }
}

void visit_fields(StructFields& json, SweepResult& result) {
    json.required("closed", result.closed);
    json.required("remaining", result.remaining);
    json.unless_empty("error", result.error, {FieldLimits::Text::Escaped});
    json.unless_empty("long-lived", result.long_lived);
}

std::uint64_t milliseconds_since_boot() {
    timespec time{};
    clock_gettime(CLOCK_BOOTTIME, &time);
    return static_cast<std::uint64_t>(time.tv_sec) * 1000 +
           static_cast<std::uint64_t>(time.tv_nsec) / 1'000'000;
}

bool is_target_in_use(const service::SiteTarget& target) {
    const auto connections = runtime::list_connections_to(target.address);
    return !connections || !connections->empty();
}

bool may_find_connections(const ConnectionSweep& sweep) {
    if (has_sweep_target(sweep) && !is_target_in_use(sweep.target)) return false;
    if (sweep.clients.empty()) return true;
    const auto incoming = client_connections(sweep);
    return !incoming || !incoming->empty();
}

Result<SweepResult> sweep_connections(const ConnectionSweep& sweep, const SweptProxy& proxy) {
    Result<std::vector<OutgoingConnection>> outgoing;
    if (has_sweep_target(sweep) || sweep.clients.empty()) {
        outgoing = runtime::list_connections_to(sweep.target.address);
        if (!outgoing || outgoing->empty())
            return outgoing.map([](const auto&) { return SweepResult(); });
    }
    if (sweep.clients.empty()) return TargetSweeper(sweep, proxy).run(*outgoing, {});
    return client_connections(sweep).map([&](const auto& incoming) {
        return incoming.empty() ? SweepResult()
                                : TargetSweeper(sweep, proxy).run(*outgoing, incoming);
    });
}

}  // namespace scrimp::app
