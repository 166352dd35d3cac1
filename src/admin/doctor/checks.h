// The checks of `scrimplb doctor`: pure functions from facts to a result (admin/doctor/doctor.h).
// app/doctor gathers the facts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/doctor/doctor.h"
#include "admin/views/answers.h"
#include "base/endpoint.h"

namespace scrimp::admin {

// Checks what a node needs to find the cluster: the node itself, its configuration, its address and
// the seeds.

/// Each mistake or warning is a sentence that begins with the file and the key.
[[nodiscard]] Diagnoses judge_configuration(const std::string& path, bool load_balancer,
                                            const std::vector<std::string>& mistakes,
                                            const std::vector<std::string>& warnings);

/// The local node, as its admin socket reports it.
struct NodeFacts {
    enum class Answer : std::uint8_t { Yes, Nobody, Denied, Left };
    Answer answer = Answer::Nobody;  ///< Left: the socket file exists, but no process listens.
    std::string socket{};            ///< Empty: none is configured.
    std::string version{};           ///< Of the running node.
    std::string own_version{};       ///< Of the program that runs the checks.
    std::vector<StatusAnswer::Entry> problems{};
};
[[nodiscard]] Diagnoses judge_node(const NodeFacts& node);

/// One store of seeds and what reading it showed.
struct SeedFacts {
    std::string provider{};
    std::string fault{};  ///< Why it could not be read; a sentence.
    std::size_t seeds = 0;
    /// A load balancer should be among the seeds if it publishes.
    bool load_balancer = false;
    bool publishes = false;
    bool has_ours = false;
    std::optional<std::int64_t> our_age_seconds{};  ///< If the store records it.
    std::string write_fault{};  ///< Why our entry could not be written; a sentence.
    bool node_answers = false;
};
[[nodiscard]] Diagnosis judge_seeds(const SeedFacts& seeds);

struct PublicDnsFacts {
    std::string provider{};
    std::string name{};   ///< Where a TXT value was added and removed.
    bool may_try = true;  ///< False: the user who runs the checks may not read the secret.
    std::string fault{};  ///< Why that failed; a sentence.
    std::vector<Result<Endpoint>> addresses{};  ///< What each source of a public address says.
};
[[nodiscard]] Diagnoses judge_public_dns(const PublicDnsFacts& dns);

struct AddressFacts {
    std::string resolver{};  ///< Empty: no resolver is configured.
    std::string fault{};
    std::string address{};
};
[[nodiscard]] Diagnosis judge_address(const AddressFacts& address);

// Checks files and folders that a node or its proxy needs: whether they exist, with the right
// permissions and contents.

/// A folder, and what the user that runs the node may do with it.
struct FolderFacts {
    std::string path{};  ///< Empty: none is configured.
    bool exists = false;
    bool is_writable = false;
    std::string user{};  ///< "scrimplb": the user that runs the node.
};
/// `found_without`: the consequence if no folder is configured.
[[nodiscard]] Diagnosis judge_folder(std::string_view check, const FolderFacts& folder,
                                     const std::string& found_without);

/// The activation helper, which writes the target and reloads the proxy for an unprivileged node.
struct HelperFacts {
    std::string socket{};
    std::string user{};
    bool exists = false;
    bool may_ask = false;
};
[[nodiscard]] Diagnosis judge_helper(const HelperFacts& helper);

struct KeyringFacts {
    std::string path{};   ///< Empty: gossip is not encrypted.
    std::string fault{};  ///< Why it yields no key; a sentence.
    std::string keys{};   ///< Fingerprints.
    /// Where the gossip port may be reachable from the internet, if anywhere.
    std::string public_address{};
    std::vector<std::string> allowed_networks{};  ///< Empty: none are configured.
    bool refuses_public_members = false;          ///< For want of a key.
};
[[nodiscard]] Diagnosis judge_keyring(const KeyringFacts& keyring);

/// A certificate and its key, as the proxy is configured to read them.
struct CertificateFacts {
    std::string chain_path{};
    std::string key_path{};
    std::string fault{};         ///< Why they are unusable; a sentence.
    bool is_hidden = false;      ///< They exist, but this process may not read them.
    std::int64_t not_after = 0;  ///< Unix seconds.
    std::int64_t now = 0;
    std::vector<std::string> domains{};
    std::string missing_issuer{};  ///< The issuer whose certificate the chain lacks.
    std::int64_t not_before = 0;
};
[[nodiscard]] Diagnosis judge_certificate(const CertificateFacts& certificate);

// Checks the machine: its clock, the resources for a process, IPv6, and whether systemd restarts
// the node.

/// `synchronised`: as the kernel reports it; nothing if unknown.
[[nodiscard]] Diagnosis judge_clock(std::optional<bool> synchronised);

struct ResourceFacts {
    std::uint64_t memory_bytes = 0;  ///< Available to a process.
    std::uint64_t files_max = 0;     ///< Limit of the node, or of this process if no node runs.
};
[[nodiscard]] Diagnoses judge_resources(const ResourceFacts& resources);

struct Ipv6Facts {
    /// "bind-address is fd00::7", "2 members are reached by IPv6"; empty: IPv6 is not needed.
    std::vector<std::string> needed_by{};
    bool has_address = false;  ///< An address that other hosts can reach.
};
/// Empty if IPv6 is not needed.
[[nodiscard]] Diagnoses judge_ipv6(const Ipv6Facts& ipv6);

struct UnitFacts {
    bool is_systemd = false;   ///< The machine runs systemd.
    bool is_loaded = false;    ///< There is a unit for the node.
    bool is_for_file = false;  ///< The unit uses the configuration that is checked.
    bool is_active = false;
    bool is_enabled = false;  ///< The unit starts at boot.
    bool node_answers = false;
};
[[nodiscard]] Diagnosis judge_unit(const UnitFacts& unit);

// Checks which processes hold the ports that a node and its proxy need.

/// A local socket that accepts packets or connections.
struct Listener {
    Endpoint address{};
    bool udp = false;
    int process = 0;        ///< 0: unknown; only root can see it.
    std::string program{};  ///< The kernel's name for it; empty if the process is unknown.
    friend bool operator==(const Listener&, const Listener&) = default;
};

/// Whether two sockets cannot have these addresses at the same time: the ports are equal, and one
/// address covers the other. `::` also covers IPv4, which is the default.
[[nodiscard]] bool collide(const Endpoint& a, const Endpoint& b);

struct GossipPortFacts {
    Endpoint bind{};
    std::vector<Listener> listeners{};
    bool node_answers = false;
    int node_process = 0;  ///< 0: unknown.
};
[[nodiscard]] Diagnosis judge_gossip_port(const GossipPortFacts& facts);

struct ProxyPortFacts {
    std::string proxy{};  ///< "nginx"; empty: it may be any program.
    std::uint16_t http_port = 0;
    std::uint16_t https_port = 0;
    std::vector<Listener> listeners{};
    bool proxy_runs = false;
    bool node_answers = false;  ///< The node runs, so the proxy should listen.
};
/// One diagnosis for each port.
[[nodiscard]] Diagnoses judge_proxy_ports(const ProxyPortFacts& facts);

// Checks whether firewalls pass gossip between this node and the others. The result comes from
// packets, not from rules: no command on this machine shows a cloud's security groups.

/// The result of the running node's survey of the other members (GET /v1/survey).
struct FirewallFacts {
    bool surveyed = false;  ///< False: no node answers here, and the other fields are empty.
    std::uint16_t gossip_port = 0;
    std::size_t reached = 0;  ///< Number of members that answered.
    std::vector<std::string> silent{};
    /// Members for which one of UDP and TCP is open and the other is blocked: "b2 (UDP)".
    std::vector<std::string> blocked{};
    bool has_only_tunnel = false;
};
[[nodiscard]] Diagnosis judge_firewall(const FirewallFacts& facts);

// Checks whether the proxy is installed, supports the generated configuration and reads it.

struct ProxyFacts {
    std::string name{};     ///< Of its program.
    std::string version{};  ///< Empty: it is not installed.
    /// The oldest version that the generated text supports; empty: any.
    std::string version_least{};
    std::vector<std::string> missing_modules{};  ///< Required by the generated text.
    std::string modules_remedy{};
    std::string target{};                ///< The file that the node writes.
    std::string main{};                  ///< The file or command that should include it.
    std::optional<bool> reads_target{};  ///< Nothing: unknown.
    /// The node sends the text to the running proxy, which reads the file only at its next start.
    bool is_told = false;
    std::string include_remedy{};  ///< What to do if `main` does not read `target`.
    Diagnoses conflicts{};  ///< Parts of the operator's configuration that work against the target.
    bool bounds_old_workers = true;  ///< Old workers exit some time after a reload.
    std::string old_workers_remedy{};
    /// Connections that the proxy will end because of a reload; empty: none.
    std::string ending_connections{};
    std::string ending_remedy{};
};

/// The faults of the proxy, or one diagnosis that it is well.
[[nodiscard]] Diagnoses judge_proxy(const ProxyFacts& facts);

/// Compares versions such as "2.6.12" and "2.10" by their numbers; text after a number is ignored.
[[nodiscard]] bool is_older(std::string_view version, std::string_view least);

}  // namespace scrimp::admin
