// The readers of the configuration's sections, each in a file of its own, which is named above its
// functions; and what follows from the keys there.
//
// A section has a table with one row for each key (app/config/rows.h). A function that begins with
// check_ compares keys of several sections: call it after the whole file has been read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "base/result.h"
#include "problems/problem.h"
#include "service/admission/admission.h"
#include "service/members/policy.h"
#include "service/queries/acme.h"
#include "text/json.h"

namespace scrimp::app {

// balancer.cc

/// Reads load-balancer-config into config.load_balancer_config and config.warnings.
void read_balancer_config(Json& object, Config& config, scrimp::Mistakes& mistakes);

/// Checks keys that depend on each other, and adds warnings. `fields`: the top level of the file.
void check_balancer(Fields& fields, Config& config);

/// Adds fingerprints of the template and the error page to config.fixed: new contents need a
/// restart, as a new path does.
void fix_file_contents(Config& config);

// rollout.cc

/// Checks `runtime-socket` and `activation-socket` against other keys.
void check_rollout(Fields& fields, const Config& config);

// tls.cc

/// Whether the balancer is the ACME client. A proxy that can be one is so, unless the activation
/// helper keeps the keys, or there is a zone, a profile or an account binding.
[[nodiscard]] bool orders_certificates(const LoadBalancerConfig& given);
/// Checks `certificate-directory` and `automatic-https` against other keys and the generator.
void check_tls(Fields& fields, const Config& config);

// balancer.cc: `error-page` and `maintenance-page`

/// Replaces the paths of pages in an application's object with the files' contents, as they are
/// announced. The error begins with the key.
[[nodiscard]] Result<void> load_pages(Json& application);

// balancer.cc: `traffic-metrics`

/// The daemon's socket for the proxy's lines: traffic.sock beside the challenge socket, or in the
/// directory of the admin socket. A proxy that takes_udp gets a port on generation_address, which
/// differs from that of other balancers on this machine. Empty, which means none, if the proxy
/// sends no lines, if figures are off, or if proxies cannot parse the path.
[[nodiscard]] std::string traffic_socket_of(const Config& config);

/// The daemon's socket for requests that wait for a deployment: hold.sock, in the same directory as
/// traffic.sock. Empty if the proxy cannot hold requests, or cannot parse the path.
[[nodiscard]] std::string hold_socket_of(const Config& config);

// overrides.cc

/// Overrides are for exceptions; a longer list is a mistake.
inline constexpr std::size_t overrides_max = 1000;

/// Entries of `weight` for one application; a pattern matches any number of nodes.
inline constexpr std::size_t weighed_nodes_max = 1000;

/// Reads `applications` into the overrides, protocols and weights of `policy`. An option that the
/// configured proxy does not support (`policy.lacks`) is a mistake.
void read_overrides(Fields& balancer_config, service::RoutingPolicy& policy);

// admission.cc

/// Reads `permit` or `permit-file` of backend-config into config.permit. Warns if the permit has
/// expired or is for another node.
void read_own_permit(Fields& fields, Config& config);

// acme.cc

/// Whether every proxy can read the path of a socket.
[[nodiscard]] bool is_plain_path(std::string_view path);

/// Without the key `challenges` a balancer accepts the challenges of every node. With admission
/// rules or required permits it accepts none, because a certificate would let a node bypass the
/// limits on its domains.
[[nodiscard]] service::ChallengePolicy challenge_policy(const ChallengeSettings& given,
                                                        const service::AdmissionConfig& admission);

/// The path of `challenge-socket`, else challenges.sock in the directory of the admin socket.
/// Empty if there is no admin socket either, or if proxies cannot parse the path.
[[nodiscard]] std::string challenge_socket_path(const ChallengeSettings& given,
                                                const std::string& admin_socket);

/// The same, but empty, which means no socket, if no challenges are accepted.
[[nodiscard]] std::string challenge_socket_of(const ChallengeSettings& given,
                                              const service::AdmissionConfig& admission,
                                              const std::string& admin_socket);

// backend.cc

/// Reads backend-config into `config`. config.applications and config.checks then hold only the
/// list of the main file.
void read_backend_config(Json& object, Config& config, scrimp::Mistakes& mistakes);

/// Reads application-config-dir, if it is configured, and merges its files into
/// config.applications. This is for a node that starts: any mistake is an error.
void read_applications(const Environment& environment, Config& config, Mistakes& mistakes);

/// Copies the merged applications and their warnings into `config`. Fails, without a change to
/// `config`, if the applications exceed what a node can announce.
[[nodiscard]] Result<void> adopt_applications(const GatheredApplications& gathered, Config& config);

/// Fails if a node would not read so many application files. The error names `subject`.
[[nodiscard]] Result<void> check_directory_size(const std::string& subject, std::size_t files,
                                                std::size_t bytes);

/// The application files of a directory, sorted by path. Fails if the directory
/// cannot be read, or has too many files or bytes. A file that cannot be read has the error in
/// place of its text.
[[nodiscard]] Result<std::vector<TextFile>> read_application_files(const std::string& directory);

// gossip.cc

/// The state of gossip encryption, for the log: "encrypted, 2 keys: 9f9f5111 (encrypts), 46c2a1b0"
/// or "not encrypted".
[[nodiscard]] std::string sealing_text(const wire::Envelope& envelope);

/// Describes how a balancer that accepts plaintext treats members at public addresses. Returns no
/// problem if the balancer has a key or allowed networks.
[[nodiscard]] Problem plaintext_problem(const swim::Config& gossip);

// tunnel.cc

/// Returns the network of the tunnel, if the node has one.
[[nodiscard]] inline std::optional<Network> tunnel_network(const Config& config) {
    return config.tunnel ? std::optional(config.tunnel->network) : std::nullopt;
}

/// Accepts an address with or without a port; `port` is the default.
[[nodiscard]] Result<Endpoint> parse_tunnel_endpoint(std::string_view text, std::uint16_t port);

// admin_socket.cc

/// The path of `admin-socket`. Without the key, /run/scrimplb/admin.sock if a service manager has
/// created that directory, else admin.sock in the state directory. Empty, which means no socket, if
/// the key is "none" or no directory is known.
[[nodiscard]] std::string admin_socket_of(const Config& config);

/// The socket that a verb connects to, the first that applies: `socket`; the socket of the
/// configuration file at `config_path`; the socket in /run/scrimplb; the socket of
/// configuration_in_question(). The error names the remedy.
[[nodiscard]] Result<std::string> find_admin_socket(const std::string& socket,
                                                    const std::string& config_path);

// public_dns.cc

/// Makes a cloud in `resolver` the default source of the public address. A source that names the
/// same cloud gets the keys of `resolver-config`, but for scope and family.
void fit_public_resolvers(Config& config);

// seeds.cc

/// Makes seed stores keep the entry of a balancer from one publication to the next. An `expiry`
/// that is too short for the publication period is a mistake; a missing one is set to a sufficient
/// value. Call it after both sections have been read.
void fit_expiries(Fields& fields, Config& config);

}  // namespace scrimp::app
