// The HTTP routes of a node. Above each group stand its paths and its file;
// src/admin/http/openapi.json describes them for clients. Whatever a function gets must outlive the
// router.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/views/metrics.h"
#include "app/api/await_delivery.h"
#include "app/api/router.h"
#include "app/api/views.h"
#include "app/cluster/session.h"
#include "base/result.h"
#include "base/strings.h"
#include "base/time.h"
#include "runtime/drivers/peer_calls.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

class AcmeDriver;
class Backend;
class Deliveries;
class Generations;
class RegistryDriver;
class DeploymentDriver;
class OfflineDriver;
class RecordsDriver;
class TunnelDriver;

/// The range of `timeout` in the body of an action.
inline constexpr Duration step_timeout_min = std::chrono::seconds{1};
inline constexpr Duration step_timeout_max = std::chrono::hours{24};

/// A member's name as an operator types it, in the escaped form in which the node keeps it.
[[nodiscard]] inline std::string as_shown(const std::string& typed) {
    return printable_message(typed);
}

// view_routes.cc: GET /healthz, /readyz, /v1/members, /v1/status, /v1/routes, /v1/applications,
// /v1/explain, /v1/requests and the dashboard, on every node.

/// Adds the routes of config_routes.cc too.
void add_pages(HttpRouter& router, AdminSources sources);

/// GET /v1 is the index of this node's routes, GET /v1/openapi.json their description. `role`:
/// "load-balancer" or "backend".
void add_index_page(HttpRouter& router, const std::string& role);

// challenge_routes.cc: POST /v1/challenges/add and /v1/challenges/remove, on every node.

void add_challenge_pages(HttpRouter& router, AcmeDriver& acme);

// config_routes.cc, about the proxy's configuration on a balancer: GET /v1/config/history,
// /v1/config/diff, /v1/config/render and /v1/config/redacted, POST /v1/config/rollback and
// /v1/config/unpin.

/// The parts of the balancer are null on a backend, where these routes answer 404. The loop must
/// not run on after they are destroyed.
void add_config_pages(HttpRouter& router, Generations* generations, Deliveries* deliveries);

// node_routes.cc: GET and POST /v1/name; POST /v1/leave, /v1/join, /v1/force-leave, /v1/revoke,
// /v1/reload and /v1/served, on any node.

/// Addresses in one join request. Each costs a connection and the merge of a whole state.
inline constexpr std::size_t joined_max = 16;

struct NodeActions {
    boost::asio::io_context& loop;
    /// Returns null while this node is in no cluster.
    std::function<ClusterSession*()> session;
    PendingSyncs& syncs;
    std::uint16_t port;  ///< Our own port, the default for addresses without one.
    /// Leaves the cluster as on SIGTERM, and reports the progress to the reply.
    std::function<void(const std::shared_ptr<runtime::HttpReply>&)> leave;
    using Told = std::function<void(const Result<std::vector<std::string>>& sentences)>;
    /// Reloads the configuration, and tells what was logged meanwhile, one sentence each. It is an
    /// error if any part of the files is not in force afterwards.
    std::function<void(const Told& told)> reload;
    /// Whether this node misses the machine, or remembers a site of it.
    std::function<bool(const std::string& name)> misses;
    RecordsDriver& records;
    /// Null on a backend.
    Deliveries* deliveries;
    /// Null if this node has no applications.
    BalancerReports* refusals;
    /// Null if this node has none.
    TunnelDriver* tunnel = nullptr;
    std::function<std::vector<Problem>()> option_problems = [] { return std::vector<Problem>(); };
    /// Null if this node has no applications.
    const Backend* backend = nullptr;
};

void add_node_pages(HttpRouter& router, NodeActions acts);

// backend_routes.cc: POST /v1/drain, /v1/ready, /v1/deploy and /v1/maintenance on a backend. The
// body is a JSON object. `application` limits the request to one, by its name or its site. The
// first two may have `wait`; maintenance has `on`, and may have `reason`.
//
// A deployment answers with a line that has `run` and a ticket. The client then runs its command,
// and posts `ticket`, with `failure` if it failed, on another connection. The deployment ends when
// the first connection does.

/// `backend` is null on a balancer without applications, where these routes answer 404. `of_node`
/// is null on a backend; on a balancer it answers a request for maintenance that names a node.
void add_backend_pages(HttpRouter& router, Backend* backend, DeploymentDriver* deployments,
                       BalancerReports* reports, HttpRouter::Action of_node,
                       const std::function<std::vector<service::Application>()>& in_force);
/// Reports the effect of a drain or of maintenance on the result of plan::drained_caches().
void report_drained_caches(AdminProgress& progress, const std::string& sites);

/// POST /v1/weight sets the share of an application's new traffic that this backend gets. The body
/// has `application` and `weight`. Without `weight`, the configured weight applies again. GET tells
/// both weights.
void add_weight_page(HttpRouter& router, Backend* backend, BalancerReports* reports);

// maintenance_routes.cc: POST /v1/maintenance on a balancer takes a backend, or one application on
// it, out of service. The body has `on` and `node`, and may have `application`, `reason` and
// `all-balancers`.
//
// POST /v1/release forgets the sites of `application`, a name or a domain, whose backends are gone.

[[nodiscard]] HttpRouter::Action maintenance_of_node(boost::asio::io_context& loop,
                                                     RegistryDriver& routes, Deliveries& deliveries,
                                                     RecordsDriver& records,
                                                     const OfflineDriver& offline);
void add_release(HttpRouter& router, RegistryDriver& routes, Deliveries& deliveries,
                 RecordsDriver& records);
/// An application's name as it is; a domain or a URL as the table has it. "DOMAIN/" is the site at
/// the root alone.
[[nodiscard]] std::string site_subject(std::string_view typed);

// purge_route.cc: POST /v1/purge empties the cache of `application` on every balancer, on any node.

void add_purge_route(HttpRouter& router, const service::BalancerList& balancers,
                     runtime::PeerCalls& calls,
                     const std::function<std::vector<admin::OfflineRow>()>& absent_balancers);
/// Lets this balancer respond to the calls of that route.
void serve_purges(runtime::PeerCalls& calls, RegistryDriver& routes, Deliveries& deliveries);

// failback_route.cc: POST /v1/failback returns `application` to its primary on every balancer, on
// any node.

void add_failback_route(HttpRouter& router, const service::BalancerList& balancers,
                        runtime::PeerCalls& calls,
                        const std::function<std::vector<admin::OfflineRow>()>& absent_balancers);
/// Lets this balancer respond to the calls of that route.
void serve_failbacks(runtime::PeerCalls& calls, RegistryDriver& routes, Deliveries& deliveries);

// subcommand_routes.cc runs subcommands of scrimplb that block for seconds, because they ask remote
// stores or local programs. Each runs in its own process with the node's configuration file.
//
//   GET /v1/doctor         scrimplb doctor
//   GET /v1/debug          scrimplb debug, the archive itself
//   GET /v1/seeds          scrimplb seed list
//   GET /v1/seeds/living   scrimplb seed get
//   POST /v1/seeds/push    scrimplb seed push

/// Destroying the router ends the subcommands that still run.
void add_verb_pages(HttpRouter& router, const std::string& config_path);

// site_route.cc: GET /v1/site asks every balancer which applications have a domain, on any node.

void add_site_route(HttpRouter& router, const AdminSources& sources,
                    const service::BalancerList& balancers, runtime::PeerCalls& calls);

// connections_route.cc: GET /v1/connections asks every balancer for its connections to this
// machine's applications, on any node.

void add_connections_route(HttpRouter& router, const AdminSources& sources,
                           runtime::FileThread& files, const service::BalancerList& balancers,
                           runtime::PeerCalls& calls);

// metrics_route.cc: GET /metrics.

void add_metrics_page(HttpRouter& router, AdminSources sources);

/// What this process uses, as the kernel reports it. A value that cannot be read is 0: /proc may be
/// hidden from this process.
[[nodiscard]] admin::ProcessUsage process_usage();

}  // namespace scrimp::app
