// The configuration file: JSON, compatible with the original Scrimp LB, with additional keys.
//
// Each mistake is one sentence with file, key, value and remedy, and all are reported at once.
// Unknown keys are refused with a suggestion. Ports may be strings, as in the original, or numbers;
// durations have Go's syntax. As in Go, keys are case-insensitive and null means "not given". Keys,
// types and defaults: docs/configuration.md.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "app/config/application_files.h"
#include "app/config/fields.h"
#include "app/config/health_checks.h"
#include "app/config/keyring_file.h"
#include "base/endpoint.h"
#include "base/time.h"
#include "providers/providers.h"
#include "proxy/engines.h"
#include "proxy/generator/generator.h"
#include "proxy/rollout/rollout.h"
#include "runtime/host/log.h"
#include "service/admission/admission.h"
#include "service/application/application.h"
#include "service/application/metadata.h"
#include "service/entrance/records.h"
#include "service/members/policy.h"
#include "service/tunnel/addresses.h"
#include "service/upstreams/upstream_history.h"
#include "service/upstreams/upstream_monitor.h"
#include "swim/config.h"

namespace scrimp::app {

/// Limit for the main file, for each file of application-config-dir, and for these together. The
/// longest list that can be announced takes half of it when it is indented.
inline constexpr std::size_t config_bytes_max = 2 * service::list_bytes_max;

using runtime::LogLevel;

struct RotationSettings {
    service::RotationConfig rotation;
    service::UpstreamMonitorConfig sight;
    friend bool operator==(const RotationSettings&, const RotationSettings&) = default;
};

struct TlsSettings {
    std::string certificate_directory;  ///< Empty: tls-chain-location is used for every domain.
    friend bool operator==(const TlsSettings&, const TlsSettings&) = default;
};

inline constexpr const char* lets_encrypt = "https://acme-v02.api.letsencrypt.org/directory";

/// A placeholder stands in for it while it does not exist.
inline constexpr const char* default_chain_path = "/etc/ssl/chain.pem";

struct ChallengeSettings {
    /// Patterns of node names; "*" matches all. nullopt: the key is missing.
    std::optional<std::vector<std::string>> nodes;
    std::string socket;        ///< As configured; empty: the key is missing.
    bool answers_own = false;  ///< Whether this balancer's own are answered in any case.
    friend bool operator==(const ChallengeSettings&, const ChallengeSettings&) = default;
};

struct RolloutSettings {
    Duration check_timeout = proxy::RolloutConfig{}.check_timeout;
    Duration reload_timeout = proxy::RolloutConfig{}.reload_timeout;
    unsigned reload_burst = proxy::DebounceConfig{}.reload_burst;
    Duration reload_interval = proxy::DebounceConfig{}.reload_interval;
    std::optional<std::uint32_t> old_workers_max{};
    Duration old_workers_wait = proxy::RolloutConfig{}.crowd_longest;
    /// The proxy's runtime socket. nullopt: the generator's default; empty: none.
    std::optional<std::string> runtime_socket;
    /// The socket of scrimplb-activate, which then checks and activates configurations for the
    /// daemon. Empty: the daemon does so itself.
    std::string activation_socket;
    friend bool operator==(const RolloutSettings&, const RolloutSettings&) = default;
};

/// Where `notify` sends its messages. At most one is set.
struct NotifyTarget {
    std::string url{};
    std::vector<std::string> command{};
    [[nodiscard]] bool empty() const { return url.empty() && command.empty(); }
    friend bool operator==(const NotifyTarget&, const NotifyTarget&) = default;
};

/// `public-dns`.
struct PublicDns {
    service::DnsZone zone{};
    /// Those whose records the balancers keep. Empty: the zone is for certificates only.
    std::vector<std::string> names{};
    std::uint32_t ttl = 60;  ///< In seconds.
    /// Resolvers of this balancer's public addresses, by name and `resolver-config`. Empty: it is
    /// on an interface.
    std::vector<std::pair<std::string, Json>> resolvers{};
    friend bool operator==(const PublicDns&, const PublicDns&) = default;
};

/// `floating-address`.
struct FloatingAddress {
    Endpoint address{};
    std::vector<std::string> command{};  ///< Moves it to this machine. Empty: there is none.
    friend bool operator==(const FloatingAddress&, const FloatingAddress&) = default;
};

/// Settings of a balancer that a reload changes without a restart.
struct LiveBalancerSettings {
    service::RoutingPolicy policy;  ///< `supported-protocols`, `supported-listen-ports`.
    RotationSettings rotation;
    service::AdmissionConfig admission;
    NotifyTarget notify;
    friend bool operator==(const LiveBalancerSettings&, const LiveBalancerSettings&) = default;
};

struct LoadBalancerConfig : LiveBalancerSettings {
    Duration push_period = std::chrono::seconds{60};
    Duration push_jitter = std::chrono::seconds{5};  ///< `jitter` or `push-jitter`.
    std::string generator{proxy::default_generator};
    std::string generator_target;
    std::string stream_target;  ///< nginx's file for tcp and udp; empty: none.
    bool generator_stdout = false;
    /// The keys that generators read as they are. render_options() adds what depends on the host.
    proxy::RenderOptions render{.tls_chain_path = default_chain_path,
                                .tls_key_path = "/etc/ssl/key.pem"};
    TlsSettings tls;
    bool traffic_metrics = false;
    bool http3 = false;  ///< Whether it is wished; not every proxy was built with it.
    ChallengeSettings challenges;
    PublicDns public_dns;
    FloatingAddress floating_address;
    /// nullopt: the generator's default; empty: no check.
    std::optional<proxy::Command> check_command;
    /// nullopt: the generator's default; empty: no reload.
    std::optional<proxy::Command> reload_command;
    RolloutSettings rollout;
    friend bool operator==(const LoadBalancerConfig&, const LoadBalancerConfig&) = default;
};

/// `tunnel`.
struct TunnelSettings {
    std::string public_key{};
    Network network{};
    std::optional<Endpoint> endpoint{};  ///< Each balancer has one, and no backend.
    std::string hostname{};              ///< The DNS name of `endpoint`, if it has one.
    int mtu = service::tunnel_mtu_default;

    /// This machine's, with port 0.
    [[nodiscard]] Endpoint address() const { return service::tunnel_address(public_key, network); }
    friend bool operator==(const TunnelSettings&, const TunnelSettings&) = default;
};

/// A seed provider; `name` is spelled as find_provider() returns it.
using ProviderChoice = providers::ProviderConfig;

/// Settings of any node that a reload changes without a restart. Some keys of gossip-config are
/// reloaded too: see app/config/reload.h.
struct LiveSettings {
    LogLevel log_level = LogLevel::Info;
    std::string keyring_file;  ///< Empty: gossip is not encrypted.
    DrainConfig drain;
    std::string application_directory;  ///< From `application-config-dir`; empty: none.
    /// From the main file and the directory, each name and port once.
    std::vector<service::Application> applications;
    Checks checks;                    ///< For `applications`.
    std::string permit;               ///< Presented with the applications; empty: none.
    bool lacks_applications = false;  ///< See GatheredApplications::is_partial.
    ContainerReport containers;
    NotifyTarget notify;  ///< The top-level key. See Config::notify_target().
    /// How long a balancer must be gone before `notify` reports it. A slow VPS reboots sooner.
    Duration notify_delay = std::chrono::minutes{5};
    /// Ports of guarded applications that the owner does not want reported as open.
    std::vector<std::uint16_t> firewalled_ports;
    friend bool operator==(const LiveSettings&, const LiveSettings&) = default;
};

struct Config : LiveSettings {
    std::string path;  ///< The configuration file, for messages.
    bool load_balancer = false;
    /// Whether this node announces applications: each backend, and a balancer with a
    /// backend-config.
    bool has_applications = true;
    Endpoint bind;  ///< From `bind-address` and `port`.
    std::optional<Endpoint> advertise;
    std::string node_name;                 ///< Default: the host name, or the made one.
    bool is_named = false;                 ///< `node-name` is in the file.
    std::string host_name;                 ///< Only if node_name was made of it.
    std::string admin_socket;              ///< As configured: see app/config/sections.h.
    std::optional<Endpoint> admin_listen;  ///< The admin API over TCP; nullopt: off.
    std::string admin_token_file;          ///< Token for the admin API over TCP.
    std::string state_dir;                 ///< Empty: no state is kept across restarts.
    /// In the order in which they are asked; `provider` gives a list of one.
    std::vector<ProviderChoice> providers;
    std::string resolver;  ///< As find_resolver() spells it; empty: none.
    nlohmann::json resolver_config = nlohmann::json::object();
    /// From `gossip-profile`, `gossip-config`, `compression` and `delegate-versions`, with the
    /// keys.
    swim::Config gossip = swim::lan_profile();
    std::optional<TunnelSettings> tunnel;
    LoadBalancerConfig load_balancer_config;
    ApplicationFiles application_files;  ///< The source of `applications`.
    std::vector<std::string> warnings;   ///< Those of the main file come first.
    std::size_t main_warnings = 0;       ///< How many of `warnings` are from the main file.
    /// Those of the main file that are probably mistakes. `scrimplb status` shows them.
    std::vector<std::string> doubts;
    /// These warnings apply only while a balancer runs the original Go program.
    std::vector<std::string> go_warnings;
    /// The part of the file that only a restart can change, as written.
    nlohmann::json fixed = nlohmann::json::object();

    /// A fingerprint of each seed provider with the label, separated by spaces. They say which
    /// cluster the node joins.
    [[nodiscard]] std::string cluster_fingerprint() const;
    /// The node listens at its address in the tunnel, and at no other.
    [[nodiscard]] bool has_only_tunnel() const { return tunnel && tunnel->network.contains(bind); }
    /// A balancer may have `notify` in load-balancer-config instead of at the top level.
    [[nodiscard]] const NotifyTarget& notify_target() const {
        return load_balancer && notify.empty() ? load_balancer_config.notify : notify;
    }
    /// With this the names of files in state_dir begin. It outlasts a change of a made name.
    [[nodiscard]] const std::string& state_name() const {
        return host_name.empty() ? node_name : host_name;
    }
};

/// The inputs of a configuration besides its text.
struct Environment {
    std::string host_name;
    std::string state_directory;  ///< Default for `state-dir`.
    /// Returns the application files of a directory, sorted by path. Fails if it cannot be read.
    std::function<Result<std::vector<TextFile>>(const std::string& directory)> read_directory;
    /// Reads the keyring file at `path`. The error begins with the path.
    std::function<Result<wire::Keyring>(const std::string& path)> read_keyring = app::read_keyring;
    /// The name that this node has made for itself (app/config/made_name.h); empty: none.
    std::function<std::string(const std::string& state_dir, const std::string& host_name)>
        made_name = [](const std::string&, const std::string&) { return std::string(); };
    /// A node starts with the good files of application-config-dir, and reports the others.
    bool skips_bad_files = false;
    std::vector<Endpoint> engine_addresses{};  ///< See service::RoutingPolicy.
};

[[nodiscard]] Environment environment_of_this_host();

/// The keys of each section of a file, by its prefix: "" at the top, "gossip-config." and so on.
[[nodiscard]] KeysBySection keys_by_section();

/// The configuration file that a verb refers to: `named` if it is not empty, else ./scrimp.json if
/// it exists, else /etc/scrimplb/scrimp.json even if it does not.
[[nodiscard]] std::string configuration_in_question(const std::string& named);

/// Reads the file at `path` and the files of its application-config-dir. The error has one line for
/// each mistake, which begins with the name of its file. Opens no socket and resolves no name.
[[nodiscard]] Result<Config> load_config(const std::string& path);
[[nodiscard]] Result<Config> load_config(const std::string& path, const Environment& environment);

/// Like load_config(), from a text; `path` is for messages only.
[[nodiscard]] Result<Config> parse_config(std::string_view text, const std::string& path,
                                          const Environment& environment);

/// A main file as canonical_text() writes it, without its comments. It means the same. Fails like
/// parse_config().
[[nodiscard]] Result<std::string> canonical_config(std::string_view text, const std::string& path,
                                                   const Environment& environment);
[[nodiscard]] Result<std::string> load_canonical(const std::string& path);

/// Reads the file at `path` without the files of its application-config-dir. `applications` is the
/// list of the main file, and `application_files` is empty.
[[nodiscard]] Result<Config> load_main_file(const std::string& path);

// paths.cc finds paths that the node will not be able to use. They may appear before it starts,
// so they are no mistakes: `scrimplb validate` warns of them.

/// One line for each, "KEY: why". Looks at the files with the rights of the caller.
[[nodiscard]] std::vector<std::string> unusable_paths(const Config& config);

}  // namespace scrimp::app
