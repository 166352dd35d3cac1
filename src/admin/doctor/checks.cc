#include "admin/doctor/checks.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "admin/judgement/words.h"
#include "problems/own_paths.h"
#include "service/tunnel/addresses.h"
#include "text/text_format.h"

namespace scrimp::admin {

Diagnoses judge_configuration(const std::string& path, bool load_balancer,
                              const std::vector<std::string>& mistakes,
                              const std::vector<std::string>& warnings) {
    constexpr std::string_view check = "configuration";
    Diagnoses found;
    for (const std::string& mistake : mistakes) {
        found.push_back(
            {check, Verdict::Problem, mistake,
             "correct it, then run doctor again: the checks that depend on it were skipped"});
    }
    for (const std::string& warning : warnings) {
        found.push_back({check, Verdict::Warning, warning,
                         "if this is not intended, see docs/configuration.md"});
    }
    if (found.empty()) {
        found.push_back({check, Verdict::Ok,
                         path + " is a " + (load_balancer ? "load balancer's" : "backend's") +
                             " configuration and has no errors"});
    }
    return found;
}

Diagnoses judge_node(const NodeFacts& node) {
    constexpr std::string_view check = "node";
    if (node.socket.empty()) {
        return {{check, Verdict::Unknown, "the configuration gives the node no admin socket",
                 "set admin-socket, so that doctor can query the node"}};
    }
    switch (node.answer) {
        case NodeFacts::Answer::Nobody:
            return {{check, Verdict::Ok,
                     "no node runs, so its sites were not checked: there is no " + node.socket}};
        case NodeFacts::Answer::Denied:
            return {{check, Verdict::Unknown, "you may not open " + node.socket,
                     "run doctor as root, or add yourself to the socket's group"}};
        case NodeFacts::Answer::Left:
            return {{check, Verdict::Warning,
                     "no process is listening on " + node.socket + ": the node was killed",
                     "start it again; its log says what happened"}};
        case NodeFacts::Answer::Yes:
            break;
    }
    Diagnoses found;
    if (!node.version.empty() && node.version != node.own_version) {
        found.push_back({check, Verdict::Warning,
                         "the node runs version " + node.version + ", and " + node.own_version +
                             " is installed",
                         "restart the node to run the installed version"});
    }
    for (const auto& [problem, severity, impact] : node.problems) {
        if (severity == ProblemSeverity::Note) continue;
        const bool affects_visitors = severity == ProblemSeverity::Error || !impact.empty();
        found.push_back({impact.empty() ? check : "site",
                         affects_visitors ? Verdict::Problem : Verdict::Warning,
                         join_sentences(impact, problem.cause), problem.fix, problem.code()});
    }
    if (found.empty()) {
        found.push_back({check, Verdict::Ok,
                         "the node runs, version " + node.version + ", and reports no problem"});
    }
    return found;
}

Diagnosis judge_seeds(const SeedFacts& seeds) {
    constexpr std::string_view check = "seeds";
    const std::string named = "provider " + seeds.provider;
    if (!seeds.fault.empty()) {
        return {check, Verdict::Problem, named + " cannot be read: " + seeds.fault,
                "see docs/seeds.md for its settings and the rights it needs"};
    }
    const std::string holds = named + " holds " + counted(seeds.seeds, "seed");
    if (!seeds.write_fault.empty()) {
        return {check, Verdict::Problem,
                holds + ", but this node cannot publish its own address: " + seeds.write_fault,
                "give the node's user write access there; backends only need to read"};
    }
    if (!seeds.load_balancer) {
        if (seeds.seeds > 0) return {check, Verdict::Ok, holds};
        return {check, Verdict::Warning, holds + ": this backend cannot find the cluster",
                "start a load balancer that publishes there, or correct the settings"};
    }
    if (!seeds.publishes) {
        return {check, Verdict::Ok, holds};
    }
    if (seeds.has_ours) {
        const std::string age = seeds.our_age_seconds
                                    ? ", published " + age_text(*seeds.our_age_seconds, 0) + " ago"
                                    : "";
        return {check, Verdict::Ok, holds + ", including this node's address" + age};
    }
    if (!seeds.node_answers) {
        return {check, Verdict::Ok, holds + "; this balancer adds its address when it starts"};
    }
    return {check, Verdict::Problem, holds + ", but not the address of this running balancer",
            "its log says why: scrimplb events"};
}

Diagnoses judge_public_dns(const PublicDnsFacts& dns) {
    Diagnoses found = {{"public-dns", Verdict::Ok,
                        dns.provider + " added and removed a TXT record at " + dns.name}};
    if (!dns.may_try) {
        found[0] = {"public-dns", Verdict::Unknown,
                    "you may not read the secret for " + dns.provider, "run doctor as root"};
    } else if (!dns.fault.empty()) {
        found[0] = {"public-dns", Verdict::Problem,
                    "cannot change a TXT record at " + dns.name + ": " + dns.fault,
                    "see docs/dns-providers.md"};
    }
    for (const Result<Endpoint>& address : dns.addresses) {
        if (address) {
            found.push_back(
                {"public-ip", Verdict::Ok, "visitors are sent to " + address->ip_text()});
        } else {
            found.push_back(
                {"public-ip", Verdict::Problem,
                 "this balancer's public address is unknown: " + address.error().message,
                 "set 'address' in public-dns"});
        }
    }
    return found;
}

Diagnosis judge_address(const AddressFacts& address) {
    constexpr std::string_view check = "address";
    if (address.resolver.empty()) {
        return {check, Verdict::Ok, "others reach this node at " + address.address};
    }
    const std::string named = "resolver " + address.resolver;
    if (address.fault.empty()) {
        return {check, Verdict::Ok,
                named + " says that others reach this node at " + address.address};
    }
    return {check, Verdict::Problem,
            named + " cannot determine this node's address: " + address.fault,
            "see docs/seeds.md, or set advertise-address"};
}

Diagnosis judge_folder(std::string_view check, const FolderFacts& folder,
                       const std::string& found_without) {
    if (folder.path.empty()) return {check, Verdict::Ok, found_without};
    if (!folder.exists) {
        return {check, Verdict::Problem, folder.path + " is not there",
                "make it: install -d -o " + folder.user + " " + folder.path};
    }
    if (!folder.is_writable) {
        return {check, Verdict::Problem,
                folder.user + " (the node's user) may not write in " + folder.path,
                (is_own_path(folder.path) ? "run: chown " + folder.user + " " + folder.path
                                          : "use a folder that only the node needs, and make " +
                                                folder.user + " its owner") +
                    "; under systemd, a read-only folder also needs ReadWritePaths= in the unit"};
    }
    return {check, Verdict::Ok, folder.user + " may write in " + folder.path};
}

Diagnosis judge_helper(const HelperFacts& helper) {
    constexpr std::string_view check = "activation";
    if (!helper.exists) {
        return {check, Verdict::Problem,
                helper.socket + " does not exist, so the root helper cannot update the proxy",
                "systemctl enable --now scrimplb-activate.socket; without systemd, remove "
                "activation-socket from the configuration"};
    }
    if (!helper.may_ask) {
        return {check, Verdict::Problem,
                helper.user + " (the node's user) may not connect to " + helper.socket,
                "give the socket to its group: SocketGroup= in scrimplb-activate.socket"};
    }
    return {check, Verdict::Ok,
            helper.user + " may connect to the root helper at " + helper.socket};
}

Diagnosis judge_keyring(const KeyringFacts& keyring) {
    constexpr std::string_view check = "keyring";
    if (!keyring.fault.empty()) {
        return {check, Verdict::Problem, keyring.fault,
                "keep " + keyring.path +
                    " readable only by the node's user (mode 0600), and make sure that it contains "
                    "the same keys as on the other nodes"};
    }
    if (!keyring.path.empty()) {
        return {check, Verdict::Ok, keyring.path + " holds the keys " + keyring.keys};
    }
    if (!keyring.allowed_networks.empty()) {
        return {check, Verdict::Ok,
                "gossip is not encrypted; members are admitted from " +
                    shortened_list(keyring.allowed_networks, 3) + " only"};
    }
    if (keyring.public_address.empty()) {
        return {check, Verdict::Ok, "gossip is not encrypted; this machine has no public address"};
    }
    if (keyring.refuses_public_members) {
        return {
            check, Verdict::Warning,
            "gossip is not encrypted, so members from other public networks are refused",
            "create a key with scrimplb keygen --output FILE, and set gossip-config.keyring-file "
            "to that file on all nodes; or list the members' networks in "
            "gossip-config.allowed-cidrs"};
    }
    return {check, Verdict::Warning,
            "gossip is not encrypted, and this machine has the public address " +
                keyring.public_address + ": anybody who reaches it can announce an application",
            "create a key with scrimplb keygen --output FILE, and set gossip-config.keyring-file "
            "to that file on all nodes"};
}

Diagnosis judge_certificate(const CertificateFacts& certificate) {
    constexpr std::string_view check = "certificate";
    if (certificate.is_hidden) {
        return {check, Verdict::Unknown, "cannot tell: " + certificate.fault, "run doctor as root"};
    }
    if (!certificate.fault.empty()) {
        return {check, Verdict::Problem, certificate.fault,
                "put a certificate with its chain at " + certificate.chain_path +
                    " and its own key at " + certificate.key_path};
    }
    const std::string told = certificate.chain_path + ", for " +
                             shortened_list(certificate.domains, 3) + ", " +
                             certificate_words(certificate.not_after, certificate.now);
    if (certificate.not_after <= certificate.now) {
        return {check, Verdict::Problem, told, "renew it"};
    }
    if (proxy::is_overdue(certificate.not_before, certificate.not_after, certificate.now)) {
        return {check, Verdict::Warning, told,
                "renew it, and check your ACME client: it should have renewed it earlier"};
    }
    if (!certificate.missing_issuer.empty()) {
        return {check, Verdict::Warning,
                told + "; the certificate of its issuer, " + certificate.missing_issuer +
                    ", is not in the file, so clients that do not have it refuse the sites",
                "use the whole chain, such as fullchain.pem. Nothing is wrong if that issuer is a "
                "root authority which all clients trust"};
    }
    return {check, Verdict::Ok, told};
}

namespace {

/// A balancer with thousands of applications needs some 14 MB. The check of a proxy needs as much
/// memory as the proxy itself: 74 MB.
constexpr std::uint64_t memory_least = std::uint64_t{128} << 20;

/// 128 streams of gossip, 16 requests on the admin socket, and a check with two pipes for each of a
/// hundred applications. The kernel's usual limit is 1024.
constexpr std::uint64_t files_least = 4096;

constexpr std::string_view unit_name = "scrimplb.service";

}  // namespace

Diagnosis judge_clock(std::optional<bool> synchronised) {
    constexpr std::string_view check = "clock";
    if (!synchronised) {
        return {check, Verdict::Unknown,
                "the kernel does not report whether the clock is synchronised"};
    }
    if (*synchronised) return {check, Verdict::Ok, "the clock is synchronised"};
    return {
        check, Verdict::Warning,
        "the clock is not synchronised: seeds, permits and certificates may expire at the wrong "
        "time",
        "apt install systemd-timesyncd, or chrony; in a container, synchronise the host's clock"};
}

Diagnoses judge_resources(const ResourceFacts& resources) {
    Diagnoses found;
    const std::string megabytes = std::to_string(resources.memory_bytes >> 20) + " MB";
    if (resources.memory_bytes < memory_least) {
        found.push_back({"memory", Verdict::Warning,
                         "only " + megabytes + " of memory are available to a process",
                         "find out what uses the memory: free -m, ps aux --sort -rss"});
    } else {
        found.push_back({"memory", Verdict::Ok, megabytes + " of memory are left"});
    }
    const std::string files = std::to_string(resources.files_max) + " open files";
    if (resources.files_max < files_least) {
        found.push_back({"open-files", Verdict::Warning, "the node may have only " + files,
                         "raise the limit: LimitNOFILE=16384 in the unit, or ulimit -n 16384"});
    } else {
        found.push_back({"open-files", Verdict::Ok, "the node may have " + files});
    }
    return found;
}

Diagnoses judge_ipv6(const Ipv6Facts& ipv6) {
    constexpr std::string_view check = "ipv6";
    if (ipv6.needed_by.empty()) return {};
    const std::string why = shortened_list(ipv6.needed_by, 3);
    if (ipv6.has_address) return {{check, Verdict::Ok, why + ", and this host has IPv6"}};
    return {{check, Verdict::Problem, why + ", and this host has no IPv6 address except loopback",
             "give it one, or use IPv4 addresses throughout the cluster"}};
}

Diagnosis judge_unit(const UnitFacts& unit) {
    constexpr std::string_view check = "service";
    const std::string name(unit_name);
    if (!unit.is_systemd) {
        return {check, Verdict::Ok,
                "this machine has no systemd: make sure that something restarts the node"};
    }
    if (!unit.is_loaded || !unit.is_for_file) {
        const std::string found =
            unit.is_loaded ? name + " uses a different configuration file" : "there is no " + name;
        if (!unit.node_answers) return {check, Verdict::Ok, found};
        return {check, Verdict::Warning, found + ", so this node is not restarted automatically",
                "run it as a systemd service: packaging/systemd has a unit"};
    }
    if (!unit.is_active) {
        return {check, Verdict::Problem, name + " does not run",
                "systemctl start scrimplb; if it fails, journalctl -u scrimplb says why"};
    }
    if (!unit.is_enabled) {
        return {check, Verdict::Warning, name + " is not enabled to start at boot",
                "systemctl enable scrimplb"};
    }
    return {check, Verdict::Ok, name + " is running, and is enabled to start at boot"};
}

namespace {

constexpr std::string_view own_program = "scrimplb";

bool stands_for(const Endpoint& wide, const Endpoint& narrow) {
    if (wide.ip == narrow.ip) return true;
    return wide.is_unspecified() && (!wide.is_ipv4() || narrow.is_ipv4());
}

/// "nc (process 12)", "a process that only root can name".
std::string holder_text(const Listener& listener) {
    if (listener.process == 0) return "another user's process";
    return listener.program + " (process " + std::to_string(listener.process) + ")";
}

/// Whether the socket belongs to the node, as far as that is known.
bool is_nodes(const GossipPortFacts& facts, const Listener& listener) {
    if (listener.program == own_program) return true;
    return facts.node_answers && (listener.process == 0 || listener.process == facts.node_process);
}

Diagnosis judge_proxy_port(const ProxyPortFacts& facts, std::string_view check,
                           std::uint16_t port) {
    const std::string named = "port " + std::to_string(port);
    const std::string proxy = facts.proxy.empty() ? "the proxy" : facts.proxy;
    std::vector<Listener> holders;
    for (const Listener& each : facts.listeners) {
        if (!each.udp && each.address.port == port) holders.push_back(each);
    }
    const auto is_proxy = [&facts](const Listener& each) {
        return each.process != 0 && (facts.proxy.empty() || each.program == facts.proxy);
    };
    const auto ours = std::ranges::find_if(holders, is_proxy);
    if (ours != holders.end())
        return {check, Verdict::Ok, named + " is held by " + holder_text(*ours)};
    const auto other =
        std::ranges::find_if(holders, [](const Listener& each) { return each.process != 0; });
    if (other != holders.end()) {
        return {
            check, Verdict::Problem,
            named + " is held by " + holder_text(*other) + ", so " + proxy + " cannot listen there",
            "stop " + other->program + ", or name another port in load-balancer-config." +
                std::string(check)};
    }
    if (!holders.empty()) {
        return {check, Verdict::Unknown, named + " is held by " + holder_text(holders.front()),
                "run doctor as root"};
    }
    if (!facts.node_answers) return {check, Verdict::Ok, named + " is free for " + proxy};
    if (facts.proxy_runs) {
        return {check, Verdict::Problem, proxy + " runs and does not listen on " + named,
                "check with scrimplb status whether the proxy has loaded the last change"};
    }
    return {check, Verdict::Problem, "nobody listens on " + named + ": " + proxy + " does not run",
            "start " + proxy + ", and enable it to start at boot"};
}

}  // namespace

bool collide(const Endpoint& a, const Endpoint& b) {
    return a.port == b.port && (stands_for(a, b) || stands_for(b, a));
}

Diagnosis judge_gossip_port(const GossipPortFacts& facts) {
    constexpr std::string_view check = "gossip-port";
    const std::string where = facts.bind.text();
    bool held_by_node[2] = {false, false};  // By TCP and by UDP.
    for (const Listener& each : facts.listeners) {
        if (!collide(each.address, facts.bind)) continue;
        if (!is_nodes(facts, each)) {
            if (each.process == 0) {
                return {check, Verdict::Unknown, where + " is held by " + holder_text(each),
                        "run doctor as root"};
            }
            return {check, Verdict::Problem,
                    (each.udp ? "UDP at " : "TCP at ") + where + " is held by " + holder_text(each),
                    "stop it, or give all nodes of the cluster another port"};
        }
        held_by_node[each.udp ? 1 : 0] = true;
    }
    if (held_by_node[0] && held_by_node[1]) {
        return {check, Verdict::Ok, "the node listens at " + where + ", UDP and TCP"};
    }
    if (!facts.node_answers) return {check, Verdict::Ok, where + " is free, UDP and TCP"};
    return {check, Verdict::Warning,
            "the running node does not listen at " + where + ", the address in its configuration",
            "restart it: a changed port needs a restart"};
}

Diagnoses judge_proxy_ports(const ProxyPortFacts& facts) {
    return {judge_proxy_port(facts, "http-port", facts.http_port),
            judge_proxy_port(facts, "https-port", facts.https_port)};
}

Diagnosis judge_firewall(const FirewallFacts& facts) {
    constexpr std::string_view check = "firewall";
    if (!facts.surveyed) {
        return {check, Verdict::Unknown, "not tested, because the node is not running",
                "start the node; then `scrimplb reachability` tests the connections"};
    }
    const std::string remedy =
        facts.has_only_tunnel
            ? std::string("allow the interface ") + service::tunnel_interface + " in the firewall"
            : "open port " + std::to_string(facts.gossip_port) + ", UDP and TCP";
    if (!facts.blocked.empty()) {
        return {check, Verdict::Problem,
                "gossip is blocked between this node and " + shortened_list(facts.blocked),
                remedy + "; `scrimplb reachability` shows on which side it is closed"};
    }
    if (!facts.silent.empty() || facts.reached == 0) {
        return {check, Verdict::Unknown,
                facts.silent.empty() ? "not tested, because no other machine has joined yet"
                                     : "no answer from " + shortened_list(facts.silent),
                remedy + ", on every node"};
    }
    return {check, Verdict::Ok,
            "gossip passes between this node and " + counted(facts.reached, "member"), ""};
}

namespace {

constexpr std::string_view proxy_check = "proxy";

/// Removes a number and the point after it from the front of `text`. 0 if there is no number.
int take_number(std::string_view& text) {
    int number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || !text.starts_with('.')) {
        text = {};
    } else {
        text.remove_prefix(1);
    }
    return number;
}

void judge_include(const ProxyFacts& facts, Diagnoses& found) {
    if (!facts.reads_target) {
        found.push_back({"include", Verdict::Unknown,
                         "cannot tell whether " + facts.name + " reads " + facts.target,
                         "start " + facts.name + ", or run doctor as root"});
    } else if (*facts.reads_target) {
        found.push_back({"include", Verdict::Ok, facts.main + " reads " + facts.target});
    } else if (facts.is_told) {
        found.push_back({"include", Verdict::Warning,
                         facts.main + " was not started with " + facts.target +
                             ": after a restart it comes up without the generated configuration",
                         facts.include_remedy});
    } else {
        found.push_back({"include", Verdict::Problem,
                         facts.main + " does not read " + facts.target +
                             ", so the generated configuration is not used",
                         facts.include_remedy});
    }
}

}  // namespace

bool is_older(std::string_view version, std::string_view least) {
    while (!version.empty() || !least.empty()) {
        const int ours = take_number(version);
        const int theirs = take_number(least);
        if (ours != theirs) return ours < theirs;
    }
    return false;
}

Diagnoses judge_proxy(const ProxyFacts& facts) {
    if (facts.version.empty()) {
        return {
            {proxy_check, Verdict::Problem, facts.name + " is not installed",
             "apt install " + facts.name + ", or name another generator in load-balancer-config"}};
    }
    Diagnoses found;
    const std::string named = facts.name + " " + facts.version;
    if (is_older(facts.version, facts.version_least)) {
        found.push_back({proxy_check, Verdict::Problem,
                         named + " is older than " + facts.version_least +
                             ", which the generated configuration requires",
                         "install a later one"});
    }
    if (!facts.missing_modules.empty()) {
        found.push_back({proxy_check, Verdict::Problem,
                         named + " is built without " + shortened_list(facts.missing_modules),
                         facts.modules_remedy});
    }
    if (found.empty()) found.push_back({proxy_check, Verdict::Ok, named + " is installed"});
    judge_include(facts, found);
    found.insert(found.end(), facts.conflicts.begin(), facts.conflicts.end());
    if (!facts.bounds_old_workers) {
        found.push_back({"old-workers", Verdict::Warning,
                         facts.main + " does not limit how long old workers stay after a reload: "
                                      "one open WebSocket keeps a worker and its memory",
                         facts.old_workers_remedy});
    }
    if (!facts.ending_connections.empty()) {
        found.push_back(
            {"old-workers", Verdict::Warning, facts.ending_connections, facts.ending_remedy});
    }
    return found;
}

}  // namespace scrimp::admin
